#include "node/host/core/verdict.h"

#include <array>

namespace shoal::host {
namespace {

using membership::Reach;

// "n1", "n1 and n2", "n1, n2 and n3"
std::string listed(const std::vector<std::string>& names) {
    std::string out;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (i > 0) out += i + 1 == names.size() ? " and " : ", ";
        out += names[i];
    }
    return out;
}

std::string found_by(const Verdict& verdict, Reach reach) {
    std::vector<std::string> names;
    for (const auto& vote : verdict.votes) {
        if (vote.found == reach) names.push_back(vote.witness);
    }
    return listed(names);
}

std::string missing_votes(const Jury& jury) {
    if (jury.needed == 0) return "there are no other nodes to ask";
    const auto count = std::to_string(jury.needed);
    auto out = jury.witnesses.size() == 1
                   ? "its witness " + jury.witnesses.front() + " has to agree"
                   : count + " of its witnesses " + listed(jury.witnesses) + " have to agree";
    if (!jury.away.empty()) out += ", and " + listed(jury.away) + " cannot be asked";
    return out;
}

}  // namespace

std::string to_sentence(const Verdict& verdict) {
    std::string out = "accused by " + verdict.accuser;
    const std::array<std::pair<Reach, const char*>, 3> findings{{{Reach::Silent, ", silent to "},
                                                                 {Reach::Refused, ", refused "},
                                                                 {Reach::Answered, ", answered "}}};
    for (const auto& [reach, words] : findings) {
        const auto names = found_by(verdict, reach);
        if (!names.empty()) out += words + names;
    }
    return out;
}

nlohmann::json to_json(const Verdict& verdict) {
    auto votes = nlohmann::json::array();
    for (const auto& vote : verdict.votes) {
        votes.push_back({{"witness", vote.witness}, {"found", std::string{to_string(vote.found)}}});
    }
    return {{"accuser", verdict.accuser}, {"votes", std::move(votes)}};
}

std::string detail_of(Standing standing, const std::optional<Verdict>& verdict,
                      const std::optional<Jury>& jury) {
    const bool voted = verdict && !verdict->votes.empty();
    switch (standing) {
        case Standing::Suspect:
            return (verdict ? to_sentence(*verdict) : "accused of silence") + ", may still refute";
        case Standing::AgentDown:
            return voted ? to_sentence(*verdict) : "its host refuses our connection";
        case Standing::Unreachable:
            return "silent to us, which is our opinion alone" +
                   (jury ? ": " + missing_votes(*jury) : "");
        case Standing::Dead:
            return voted ? to_sentence(*verdict) : "certified by other nodes";
        case Standing::Alive:
        case Standing::Left:
            break;
    }
    return {};
}

}  // namespace shoal::host

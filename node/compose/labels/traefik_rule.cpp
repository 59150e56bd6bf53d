// The matchers Host, Path and PathPrefix of Traefik's rules, with &&, || and parentheses.
#include "node/base/ascii.h"
#include "node/compose/labels/label_translation.h"
#include "node/job/route_rules.h"

namespace shoal::compose {
namespace {

using Matches = std::vector<Json>;  // alternatives

std::unexpected<Error> unreadable_rule() {
    return fail(Errc::Malformed,
                "only Host, Path and PathPrefix with &&, || and parentheses are translated");
}

Result<Matches> both_of(const Matches& left, const Matches& right) {
    if (left.size() * right.size() > job::kRoutesMax) return unreadable_rule();
    Matches out;
    for (const Json& first : left) {
        for (const Json& second : right) {
            Json& both = out.emplace_back(first);
            both.update(second);
            if (both.size() != first.size() + second.size()) {
                return fail(Errc::Malformed, "&& can join only a host and a path");
            }
        }
    }
    return out;
}

Json match_of(std::string_view matcher, std::string_view value) {
    if (matcher == "host") return {{"host", job::normalized_host(value)}};
    Json out{{"path", value}};
    if (matcher == "path") out["exact"] = true;
    if (matcher != "path" && !value.ends_with('/')) out["prefix"] = true;
    return out;
}

class RuleParser {
public:
    explicit RuleParser(std::string_view rule) : rest_(rule) {}

    Result<Matches> parse() {
        auto out = alternatives(0);
        return out && !trim(rest_, " \t\r\n").empty() ? unreadable_rule() : out;
    }

private:
    bool take(std::string_view token) {
        rest_ = trim(rest_, " \t\r\n");
        if (!rest_.starts_with(token)) return false;
        rest_.remove_prefix(token.size());
        return true;
    }

    Result<Matches> alternatives(int depth) {
        auto out = conjunction(depth);
        while (out && take("||")) {
            const auto more = conjunction(depth);
            if (!more) return fail(more.error());
            out->insert(out->end(), more->begin(), more->end());
        }
        return out;
    }

    Result<Matches> conjunction(int depth) {
        auto out = term(depth);
        while (out && take("&&")) {
            out = term(depth).and_then([&](const Matches& more) { return both_of(*out, more); });
        }
        return out;
    }

    Result<Matches> term(int depth) {
        if (!take("(")) return matcher();
        auto out = depth < 16 ? alternatives(depth + 1) : unreadable_rule();
        return out && !take(")") ? unreadable_rule() : out;
    }

    Result<Matches> matcher() {
        const auto name = lower(rest_.substr(0, rest_.find_first_of(" (")));
        rest_.remove_prefix(name.size());
        if ((name != "host" && name != "path" && name != "pathprefix") || !take("("))
            return unreadable_rule();
        Matches out;
        while (out.empty() || take(",")) {
            const char quote = take("`") ? '`' : take("\"") ? '"' : '\0';
            const auto end = rest_.find(quote);
            // Braces are a regular expression in Traefik 2.
            if (quote == '\0' || end == std::string_view::npos || end == 0 || rest_.find('{') < end)
                return unreadable_rule();
            out.push_back(match_of(name, rest_.substr(0, end)));
            rest_.remove_prefix(end + 1);
        }
        if (!take(")")) return unreadable_rule();
        return out;
    }

    std::string_view rest_;
};

}  // namespace

Result<std::vector<Json>> parse_traefik_rule(std::string_view rule) {
    return RuleParser{rule}.parse();
}

}  // namespace shoal::compose

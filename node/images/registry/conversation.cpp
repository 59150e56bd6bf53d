#include "node/images/registry/conversation.h"

#include "node/base/ascii.h"
#include "node/images/registry/challenge.h"
#include "node/images/registry/refusal.h"
#include "node/platform/http/text.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace shoal::host::registry {
namespace {

// A mirror of several registries has to be told of which. Without a repository: where a registry
// says whether it knows who asks.
std::string url_of(const Visit& visit, const std::string& path) {
    if (visit.image.repository.empty()) return visit.endpoint.url() + "/";
    const auto url = visit.endpoint.url() + "/" + visit.image.repository + "/" + path;
    return visit.endpoint.registry ? url : url + "?ns=" + url_escaped(visit.image.host);
}

bool is_authorization(const std::string& header) {
    return lower(header).starts_with("authorization:");
}

std::vector<std::string> secrets_of(const Visit& visit, const std::string& authorization) {
    auto out = visit.endpoint.headers;
    if (authorization.empty()) return out;
    std::erase_if(out, is_authorization);
    out.push_back("Authorization: " + authorization);
    return out;
}

// The one that can be met: tokens before passwords.
std::optional<Challenge> choose(const Answer& answer, bool has_password) {
    std::vector<Challenge> all;
    for (const auto header : answer.headers.all("www-authenticate")) {
        for (auto& challenge : parse_challenges(header)) {
            all.push_back(std::move(challenge));
        }
    }
    for (const auto* scheme : {"bearer", "basic"}) {
        const auto found = std::find_if(all.begin(), all.end(), [&](const auto& challenge) {
            return challenge.scheme == scheme;
        });
        if (found != all.end() && (has_password || found->scheme == "bearer")) return *found;
    }
    return std::nullopt;
}

// Before it is too late: who has none left is locked out for hours.
void warn(const Visit& visit, const Outcome<Answer>& answer) {
    if (!answer) return;
    constexpr std::uint64_t kFew = 10;
    const auto said = answer->headers.get("ratelimit-remaining");  // "9;w=21600"
    const auto left = parse_number(said.substr(0, said.find(';')));
    if (left && *left < kFew) {
        visit.say(answer->server + ": allows " + std::to_string(*left) + " more pulls for now");
    }
}

// A token that was just given may be over already, by the registry's clock; but not for ever.
bool is_worth_another(const Challenge& challenge, int tokens) {
    constexpr int kTokensMax = 2;
    return tokens < kTokensMax && challenge.word("error") == "invalid_token";
}

}  // namespace

Outcome<Answer> Conversation::ask(const std::string& path, Question question) {
    const bool has_password = visit_.login && !visit_.login->user.empty();
    question.url = url_of(visit_, path);
    auto authorization = tokens_.known(visit_);
    bool is_new = false;  // the authorization, made for this question
    for (int tokens = 0;; ++tokens) {
        visit_.login_sent |= visit_.login && !authorization.empty();
        question.secrets = secrets_of(visit_, authorization);
        auto answer = transfer_.ask(question, visit_.wanted);
        warn(visit_, answer);
        if (!answer || answer->status != 401 || answer->elsewhere) return answer;
        const auto challenge = choose(*answer, has_password);
        if (!challenge) return answer;
        if (is_new && challenge->scheme == "basic") {
            return trouble({.why = Why::Login,
                            .detail = answer->server + ": does not accept the login of " +
                                      visit_.login->user + quoted_reason(*answer),
                            .remedy = Remedy::Login});
        }
        if (is_new && !is_worth_another(*challenge, tokens)) return answer;
        visit_.login_sent = visit_.login.has_value();
        auto next = tokens_.get(transfer_, visit_, *challenge, authorization);
        if (!next) return trouble(std::move(next.error()));
        authorization = std::move(*next);
        is_new = true;
    }
}

}  // namespace shoal::host::registry

#include "node/images/registry/token_request.h"

#include "node/base/ascii.h"
#include "node/images/registry/curl_words.h"
#include "node/images/registry/refusal.h"

#include <sodium.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

namespace shoal::host::registry {
namespace {

constexpr std::size_t kAnswerMax = 256U << 10U;

Outcome<Token> read(const Answer& answer) {
    auto token = parse_token(answer.body);
    if (!token.value.empty()) return token;
    return trouble(Why::Wrong, answer.server + ": did not return a token");
}

std::string scope_of(const Visit& visit, const Challenge& challenge) {
    const auto asked = challenge.word("scope");
    // Without a repository, only the login is tried.
    if (!asked.empty() || visit.image.repository.empty()) return asked;
    return "repository:" + visit.image.repository + ":pull";
}

std::string in_query(const std::string& scope) {
    return scope.empty() ? std::string{} : "&scope=" + url_escaped(scope);
}

Outcome<Token> token_in(const Outcome<Answer>& answer, const Visit& visit) {
    if (!answer) return trouble(answer.error());
    if (answer->status == 200) return read(*answer);
    // OAuth2 refuses a grant with 400.
    const bool denied = answer->status == 400 || answer->status == 401 || answer->status == 403;
    if (!denied || !visit.login) return trouble(refusal(*answer, visit.image.repository));
    const auto& user = visit.login->user;
    return trouble({.why = Why::Login,
                    .detail = answer->server + ": does not accept the login" +
                              (user.empty() ? "" : " of " + user) + " for " + visit.image.host +
                              quoted_reason(*answer),
                    .remedy = Remedy::Login});
}

// The token specification's own way, anonymous or with a password.
Question by_get(const Visit& visit, const Challenge& challenge) {
    const auto realm = challenge.word("realm");
    auto out = visit.question();
    out.body_max = kAnswerMax;
    out.url = realm + (realm.find('?') == std::string::npos ? "?" : "&") +
              "service=" + url_escaped(challenge.word("service")) +
              in_query(scope_of(visit, challenge));
    if (!visit.login) return out;
    out.url += "&account=" + url_escaped(visit.login->user);
    out.secrets = {"Authorization: Basic " + basic(*visit.login)};
    return out;
}

// OAuth2, which not every token server knows.
Question by_post(const Visit& visit, const Challenge& challenge, const std::string& grant) {
    auto out = visit.question();
    out.body_max = kAnswerMax;
    out.method = Question::Method::Post;
    out.url = challenge.word("realm");
    out.form = grant + "&client_id=shoal&service=" + url_escaped(challenge.word("service")) +
               in_query(scope_of(visit, challenge));
    return out;
}

}  // namespace

Outcome<Token> ask_for_token(Transfer& transfer, const Visit& visit, const Challenge& challenge) {
    const auto ask = [&](const Question& question) { return transfer.ask(question, visit.wanted); };
    if (!visit.login) return token_in(ask(by_get(visit, challenge)), visit);
    const auto realm = challenge.word("realm");
    if (!may_follow(visit.endpoint.url(), realm, visit.endpoint.identity.anybody)) {
        return trouble(Why::Wrong, visit.endpoint.host + ": wants the login sent to '" +
                                       without_query(realm) + "', which is not https");
    }
    const auto& login = *visit.login;
    if (!login.identity_token.empty()) {
        const auto grant =
            "grant_type=refresh_token&refresh_token=" + url_escaped(login.identity_token);
        auto token = token_in(ask(by_post(visit, challenge, grant)), visit);
        if (token || login.user.empty()) return token;
    }
    auto answer = ask(by_get(visit, challenge));
    if (answer && (answer->status == 404 || answer->status == 405)) {
        answer = ask(by_post(visit, challenge,
                             "grant_type=password&username=" + url_escaped(login.user) +
                                 "&password=" + url_escaped(login.password)));
    }
    return token_in(answer, visit);
}

Token parse_token(std::string_view body) {
    const auto document = nlohmann::json::parse(body, nullptr, false);
    Token out;
    if (!document.is_object()) return out;
    for (const auto* name : {"token", "access_token"}) {
        const auto found = document.find(name);
        if (found == document.end() || !found->is_string() || !out.value.empty()) continue;
        const auto& text = found->get_ref<const std::string&>();
        // It becomes part of a header.
        const bool sendable =
            std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
        if (sendable) out.value = text;
    }
    const auto lasts = document.find("expires_in");
    if (lasts != document.end() && lasts->is_number()) {
        constexpr double kShortest = 60;
        constexpr double kLongest = 3600;
        out.lasts = std::chrono::seconds{
            static_cast<int>(std::clamp(lasts->get<double>(), kShortest, kLongest))};
    }
    return out;
}

std::string basic(const Login& login) {
    const auto plain = login.user + ":" + login.password;
    std::string out(sodium_base64_ENCODED_LEN(plain.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
    sodium_bin2base64(out.data(), out.size(), reinterpret_cast<const unsigned char*>(plain.data()),
                      plain.size(), sodium_base64_VARIANT_ORIGINAL);
    out.pop_back();  // its zero
    return out;
}

}  // namespace shoal::host::registry

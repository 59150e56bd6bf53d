#include "node/host/features/gateway/acme.h"

#include "node/api/json.h"
#include "node/base/ascii.h"
#include "node/host/features/gateway/credentials.h"
#include "node/host/features/gateway/x509.h"
#include "node/images/registry/transfer.h"
#include "node/network/dns/propagation.h"

#include <chrono>
#include <thread>

namespace shoal::host::gateway {
namespace {

using nlohmann::json;
using registry::Answer;
using registry::Question;

constexpr std::chrono::seconds kConnectTimeout{10};
constexpr std::chrono::seconds kOrderTimeout{120};
constexpr std::chrono::seconds kServerErrorPause{1};
constexpr std::chrono::seconds kHostTimeout{3};
// The CA's text can end with a long link, such as the one that unpauses an account.
constexpr std::size_t kProblemMax = 8192;

json json_body(const Answer& answer) {
    return json::parse(answer.body, nullptr, false);
}

// The CA's own words, from a problem document (RFC 7807).
Error ca_error(const json& problem, const std::string& otherwise) {
    auto detail = api::text_at(problem, "detail");
    if (api::text_at(problem, "type").ends_with(":externalAccountRequired")) {
        detail += "; shoal gateway set acme-eab=SECRET";
    }
    return {Errc::Refused,
            "the CA reports: " +
                (detail.empty() ? otherwise : registry::presentable(detail, kProblemMax))};
}

Result<Answer> https_request(registry::Transfer& transfer, Question question, const std::string& ca,
                             const StillWanted& wanted) {
    if (!question.url.starts_with("https://")) {
        return fail(Errc::Malformed, "the server has not named an https URL for the next step");
    }
    question.identity.authorities_text = ca;
    question.connect_in = kConnectTimeout;
    question.stalled_after = kConnectTimeout;
    auto answer = transfer.ask(question, wanted);
    if (answer) return std::move(*answer);
    if (answer.error().why != registry::Why::Untrusted) {
        return fail(Errc::Unavailable, answer.error().detail);
    }
    return fail(Errc::Refused,
                "the certificate of " + registry::presentable(question.url) +
                    " is not trusted; for a private CA: shoal gateway set acme-ca=FILE");
}

// A JSON web signature. A null payload makes a "POST-as-GET".
json signed_message(const json& header, const json& payload, const auto& sign) {
    const auto head = to_base64url(header.dump(-1, ' ', false, json::error_handler_t::replace));
    const auto body = payload.is_null() ? std::string{} : to_base64url(payload.dump());
    return {{"protected", head},
            {"payload", body},
            {"signature", to_base64url(sign(head + "." + body))}};
}

// These names belong to IANA (RFC 2606), and never lead to a cluster.
bool is_example_host(const std::string& host) {
    const auto name = "." + host;
    return name.ends_with(".example.com") || name.ends_with(".example.net") ||
           name.ends_with(".example.org");
}

class AcmeClient {
public:
    AcmeClient(CertificateOrder order, Key key) : order_(std::move(order)), key_(std::move(key)) {
        if (order_.with_replicas) names_.push_back("*." + order_.host);
    }

    Result<void> log_in(const AccountBinding& binding) {
        const auto directory = send({.url = settings_.acme_directory});
        failure_.is_local = !directory;
        if (!directory) return fail(directory.error());
        directory_ = json_body(*directory);
        if (api::text_at(directory_, "newAccount").empty()) {
            return fail(Errc::Malformed, settings_.acme_directory + " is not an ACME directory");
        }
        json account{{"termsOfServiceAgreed", true}};
        if (!settings_.acme_email.empty())
            account["contact"].push_back("mailto:" + settings_.acme_email);
        const auto url = api::text_at(directory_, "newAccount");
        if (!binding.key_id.empty()) {
            account["externalAccountBinding"] = signed_message(
                {{"alg", "HS256"}, {"kid", binding.key_id}, {"url", url}}, public_jwk(key_),
                [&](const std::string& text) { return sign_hs256(binding.hmac_key, text); });
        }
        const auto answer = post(url, account);
        if (!answer) return fail(answer.error());
        account_url_ = answer->headers.get("location");
        // An account that exists is returned unchanged.
        if (answer->status != 200 || settings_.acme_email.empty()) return {};
        return post(account_url_, {{"contact", account["contact"]}}).transform([](const auto&) {});
    }

    // Returns the TXT values that the order needs.
    Result<std::vector<std::string>> open() {
        json identifiers = json::array();
        for (const auto& name : names_) {
            identifiers.push_back({{"type", "dns"}, {"value", name}});
        }
        const auto created =
            post(api::text_at(directory_, "newOrder"), {{"identifiers", identifiers}});
        if (!created) return fail(created.error());
        order_url_ = created->headers.get("location");
        const json order = json_body(*created);
        for (const auto& url : api::member(order, "authorizations")) {
            const auto done = choose_challenge(url.is_string() ? url.get<std::string>() : "");
            if (!done) return fail(done.error());
        }
        return txt_values_;
    }

    Result<std::string> finish() {
        if (const auto published = publish_txt_values(); !published) return fail(published.error());
        for (const auto& [authorization, challenge] : challenges_) {
            const auto started = post(challenge, json::object());
            if (!started) return fail(started.error());
            if (const auto valid = await(authorization, "valid"); !valid)
                return fail(valid.error());
        }
        const auto ready = await(order_url_, "ready");
        if (!ready) return fail(ready.error());
        const auto key = generate_key();
        auto request = signing_request(key, names_);
        if (!request) return request;
        const auto sent = post(api::text_at(*ready, "finalize"), {{"csr", to_base64url(*request)}});
        if (!sent) return fail(sent.error());
        const auto valid = await(order_url_, "valid");
        if (!valid) return fail(valid.error());
        const auto chain = post(api::text_at(*valid, "certificate"), nullptr);
        if (!chain) return fail(chain.error());
        return chain->body + "\n" + private_pem(key);
    }

private:
    Result<Answer> send(Question question) {
        auto answer = https_request(transfer_, std::move(question), settings_.acme_ca, [this] {
            return order_.wanted() && std::chrono::steady_clock::now() < deadline_;
        });
        if (answer) nonce_ = answer->headers.get("replay-nonce");
        failure_.retry_after =
            answer && answer->status >= 400 ? answer->wait : std::chrono::seconds{0};
        return answer;
    }

    [[nodiscard]] std::string signed_body(const std::string& url, const json& payload) const {
        json header{{"alg", "ES256"}, {"nonce", nonce_}, {"url", url}};
        header[account_url_.empty() ? "jwk" : "kid"] =
            account_url_.empty() ? public_jwk(key_) : json(account_url_);
        const auto sign = [&](const std::string& text) { return sign_es256(key_, text); };
        return signed_message(header, payload, sign).dump();
    }

    // An internal error of the CA can be transient. For example, it occurs when two nodes create
    // the cluster's account at the same moment.
    Result<Answer> post(const std::string& url, const json& payload) {
        auto answer = post_with_valid_nonce(url, payload);
        for (int retry = 0; retry < 2 && answer && answer->status == 500; ++retry) {
            std::this_thread::sleep_for(kServerErrorPause);
            answer = post_with_valid_nonce(url, payload);
        }
        if (!answer || answer->status / 100 == 2) return answer;
        return fail(ca_error(json_body(*answer), "HTTP " + std::to_string(answer->status)));
    }

    // A CA may refuse any nonce, and then sends a new one.
    Result<Answer> post_with_valid_nonce(const std::string& url, const json& payload) {
        for (int attempts_left = 10;; --attempts_left) {
            if (nonce_.empty()) {
                auto fresh = send({.method = Question::Method::Head,
                                   .url = api::text_at(directory_, "newNonce")});
                if (!fresh) return fresh;
            }
            auto answer = send({.method = Question::Method::Post,
                                .url = url,
                                .headers = {"Content-Type: application/jose+json", "Expect:"},
                                .form = signed_body(url, payload)});
            if (!answer || answer->status / 100 == 2 || attempts_left == 0) return answer;
            if (!api::text_at(json_body(*answer), "type").ends_with(":badNonce")) return answer;
        }
    }

    Result<void> choose_challenge(const std::string& url) {
        const std::string type = order_.txt_name.empty() ? "http-01" : "dns-01";
        const auto answer = post(url, nullptr);
        if (!answer) return fail(answer.error());
        const json authorization = json_body(*answer);
        if (api::text_at(authorization, "status") == "valid") return {};
        for (const auto& challenge : api::member(authorization, "challenges")) {
            if (api::text_at(challenge, "type") != type) continue;
            challenges_[url] = api::text_at(challenge, "url");
            const auto proof = api::text_at(challenge, "token") + "." + thumbprint_of(key_);
            if (!order_.txt_name.empty()) txt_values_.push_back(to_base64url(sha256_of(proof)));
            return {};
        }
        return fail(Errc::Refused, "the CA offers no " + upper(type) + " challenge");
    }

    // All values are published before the first challenge is answered, because the CA may cache
    // them.
    Result<void> publish_txt_values() {
        if (txt_values_.empty()) return {};
        for (const auto& value : txt_values_) {
            const auto added =
                run_program(order_.provider, {"txt-add", order_.txt_name, value}, order_.wanted);
            failure_.is_local = !added;
            if (!added) return fail(added.error());
        }
        auto arrived = dns::await_txt(order_.txt_name, txt_values_, order_.wanted);
        deadline_ = std::chrono::steady_clock::now() + kOrderTimeout;
        return arrived;
    }

    // Polls an order or an authorization until it has that status.
    Result<json> await(const std::string& url, const std::string& wanted) {
        for (std::chrono::milliseconds pause{100};;
             pause = std::min(2 * pause, std::chrono::milliseconds{2000})) {
            const auto answer = post(url, nullptr);
            if (!answer) return fail(answer.error());
            json object = json_body(*answer);
            const auto status = api::text_at(object, "status");
            if (status == wanted) return object;
            if (status != "pending" && status != "processing") return fail(failure_of(object));
            if (std::chrono::steady_clock::now() + pause >= deadline_) {
                return fail(Errc::TimedOut, "the CA has not decided within two minutes");
            }
            std::this_thread::sleep_for(pause);
        }
    }

    Error failure_of(const json& object) {
        const auto status =
            "the status is '" + registry::presentable(api::text_at(object, "status")) + "'";
        for (const auto& challenge : api::member(object, "challenges")) {
            if (!challenge.contains("error")) continue;
            failure_.awaits_host = order_.txt_name.empty();
            return ca_error(challenge["error"], status);
        }
        return ca_error(api::member(object, "error"), status);
    }

    CertificateOrder order_;
    const Settings& settings_ = order_.settings;
    Key key_;
    OrderFailure& failure_ = *order_.failure;
    std::chrono::steady_clock::time_point deadline_ =
        std::chrono::steady_clock::now() + kOrderTimeout;
    registry::Transfer transfer_;
    json directory_;
    std::string nonce_;
    std::string account_url_;
    std::string order_url_;
    std::vector<std::string> names_{order_.host};
    std::map<std::string, std::string> challenges_;  // their URLs, by that of the authorization
    std::vector<std::string> txt_values_;
};

}  // namespace

Result<OpenOrder> open_order(const CertificateOrder& order) {
    auto key = read_private_key(order.account_key);
    if (!key) return fail(Errc::Malformed, "the key of the ACME account is damaged");
    if (!order.txt_name.empty()) {
        const auto program = find_program(order.provider);
        order.failure->is_local = order.failure->lacks_provider = !program;
        if (!program) return fail(program.error());
    }
    const auto client = std::make_shared<AcmeClient>(order, std::move(key));
    auto values = client->log_in(order.binding).and_then([&] { return client->open(); });
    if (!values) return fail(values.error());
    auto finish = [client, order] {
        auto pem = client->finish();
        // If the host leads here already, the challenge has failed for another reason.
        order.failure->awaits_host = order.failure->awaits_host && !is_example_host(order.host) &&
                                     !leads_to_gateway(order.host, order.account_key);
        return pem;
    };
    return OpenOrder{std::move(*values), std::move(finish)};
}

bool leads_to_gateway(const std::string& host, const std::string& account_key) {
    const auto key = read_private_key(account_key);
    const auto deadline = std::chrono::steady_clock::now() + kHostTimeout;
    const auto answer = registry::Transfer{}.ask(
        {.url = "http://" + host + "/.well-known/acme-challenge/shoal", .follows_redirects = false},
        [&] { return std::chrono::steady_clock::now() < deadline; });
    return key && answer && answer->body == "shoal." + thumbprint_of(key);
}

Result<std::string> fetch_key_set(const std::string& url, const std::string& ca,
                                  const StillWanted& wanted) {
    registry::Transfer transfer;
    const auto deadline = std::chrono::steady_clock::now() + 2 * kConnectTimeout;
    auto answer = https_request(transfer, {.url = url, .body_max = 32'768}, ca, [&] {
        return wanted() && std::chrono::steady_clock::now() < deadline;
    });
    if (!answer) return fail(answer.error());
    if (answer->status != 200)
        return fail(Errc::Unavailable, "HTTP " + std::to_string(answer->status));
    if (auto keys = read_jwt_keys(answer->body); !keys.error.empty()) {
        return fail(Errc::Malformed, std::move(keys.error));
    }
    return std::move(answer->body);
}

}  // namespace shoal::host::gateway

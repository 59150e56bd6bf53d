#include "cli/client/client.h"

#include "cli/text/text.h"
#include "cli/text/utf8_check.h"
#include "node/api/endpoints/status.h"

#include <fmt/format.h>

#include <string_view>
#include <variant>

namespace shoal::cli {
namespace {

std::string target_of(const Request& request, const std::string& node) {
    std::string out = request.path;
    char separator = '?';
    const auto add = [&](std::string_view key, std::string_view value) {
        out += separator;
        separator = '&';
        out.append(key).append("=").append(url_escaped(value));
    };
    for (const auto& [key, value] : request.query) {
        add(key, value);
    }
    if (!node.empty()) add("node", node);
    return out;
}

// What every address said; the hint is the first that has one.
struct Refusals {
    std::vector<std::string> lines{};
    std::string hint{};

    void add(const Address& address, const Silence& silence) {
        lines.push_back(to_string(address) + ": " + silence.reason);
        if (hint.empty()) hint = silence.hint;
    }
};

// Returns why this response to GET /v1/status does not show the pinned cluster.
std::optional<Silence> pin_mismatch(const Client::Settings& settings, const HttpResponse& status) {
    constexpr auto kKind = Silence::Kind::NotConnected;
    const auto body = parse_json(status.body).value_or(Json{});
    if (const auto error = api::read_response<api::ErrorResponse>(body).error) {
        return Silence{kKind, error->message, error->hint};
    }
    if (status.status != 200 || !body.is_object()) {
        return Silence{
            kKind,
            fmt::format("it answered with status {}, but not as a shoal agent", status.status),
            {}};
    }
    const auto cluster = api::read_response<api::Status>(body).cluster;
    if (cluster == settings.cluster) return std::nullopt;
    return Silence{kKind,
                   fmt::format("it is in {}, but context '{}' is for cluster {}",
                               cluster.empty() ? "no cluster" : "cluster " + cluster,
                               settings.context, settings.cluster),
                   "if the cluster was created anew, remove the context and add it again"};
}

}  // namespace

Client::Client(Settings settings)
    : settings_(std::move(settings)),
      is_verified_(settings_.addresses.size(), settings_.cluster.empty()) {
    for (const auto& address : settings_.addresses) {
        connections_.emplace_back(address, settings_.bearer, settings_.ca_file);
    }
}

Client::Settings Client::verified_settings() const {
    auto out = settings_;
    out.addresses.clear();
    for (std::size_t i = 0; i < connections_.size(); ++i) {
        if (is_verified_[i]) out.addresses.push_back(connections_[i].address());
    }
    return out;
}

std::expected<HttpResponse, Client::Rejection> Client::exchange(std::size_t index,
                                                                const HttpRequest& request) {
    auto& connection = connections_[index];
    if (!is_verified_[index]) {
        auto status =
            connection.exchange({.target = api::kShowStatus.path, .timeout = request.timeout});
        if (!status) {
            status.error().kind = Silence::Kind::NotConnected;  // The request itself was not sent.
            return std::unexpected{Rejection{status.error(), false}};
        }
        if (const auto mismatch = pin_mismatch(settings_, *status)) {
            return std::unexpected{Rejection{*mismatch, true}};
        }
        is_verified_[index] = true;
    }
    auto response = connection.exchange(request);
    if (response) return std::move(*response);
    is_verified_[index] = settings_.cluster.empty();  // Another agent may answer there next time.
    return std::unexpected{Rejection{response.error(), false}};
}

Outcome<Answer> Client::call(const Request& request) {
    return call_at(settings_.node, request);
}

Outcome<Answer> Client::call_at(const std::string& node, const Request& request) {
    HttpRequest http{.method = request.method,
                     .target = target_of(request, node),
                     .timeout = request.timeout.value_or(settings_.timeout)};
    if (request.body) {
        if (auto text = check_utf8(*request.body, request.wanted); !text)
            return failed(text.error());
        http.body = dump(*request.body);
    }
    if (request.bytes) {
        http.body = *request.bytes;
        http.content_type = "application/octet-stream";
    }
    const bool repeatable = request.repeatable || request.method == "GET";

    Refusals refusals;
    auto verdict = Exit::Unreachable;
    for (std::size_t i = 0; i < connections_.size(); ++i) {
        const auto index = (first_ + i) % connections_.size();
        const auto& connection = connections_[index];
        const auto response = exchange(index, http);
        if (response) {
            if (i > 0 && settings_.notice) {
                settings_.notice(fmt::format("{}; asked {} instead", join(refusals.lines, "; "),
                                             to_string(connection.address())));
            }
            first_ = index;
            return understand(request, *response);
        }
        const auto& silence = response.error().silence;
        if (response.error().has_answered) verdict = Exit::Failed;
        refusals.add(connection.address(), silence);
        if (silence.kind == Silence::Kind::TimedOut) {
            return failed({Exit::TimedOut, request.wanted, refusals.lines.back(),
                           repeatable ? "run the command again with a longer --timeout"
                                      : "shoal status (the request may have taken effect anyway)"});
        }
        if (silence.kind == Silence::Kind::Broken && !repeatable) {
            return failed({Exit::Unreachable, request.wanted, refusals.lines.back(),
                           "shoal status (the request may have taken effect anyway)"});
        }
    }
    return failed({verdict, request.wanted, join(refusals.lines, "\n"), refusals.hint});
}

Outcome<Answer> Client::understand(const Request& request, const HttpResponse& response) const {
    auto body = parse_json(response.body);
    if (response.status >= 200 && response.status < 300 && body) {
        return Answer{response.status, std::move(*body)};
    }
    const auto error = api::read_response<api::ErrorResponse>(body.value_or(Json{})).error;
    if (!error) {
        return failed({Exit::Failed, request.wanted,
                       fmt::format("{} answered with status {}, but not with a shoal API response",
                                   to_string(connections_[first_].address()), response.status),
                       "check that SHOAL_ADDR points to a shoal agent"});
    }
    return failed(failure_of(request.wanted, *error));
}

Failure failure_of(const std::string& wanted, const api::ErrorDetails& error) {
    const Cause cause = parse_cause(error.cause);
    return {exit_of(error.code), wanted, error.message, error.hint, cause, error.code};
}

}  // namespace shoal::cli

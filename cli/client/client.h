// Asking a node, whichever of the addresses answers first in order.
//
// The next address is tried when nobody got the request, and also when somebody may have got it but
// asking again does no harm: a query, or a write that carries a submission id. Once an address has
// answered it is asked first from then on.
#pragma once

#include "cli/client/connection.h"
#include "cli/client/request.h"

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {

class Client {
public:
    struct Settings {
        std::vector<Address> addresses{};
        std::string bearer{};
        std::string node{};  // relay everything to this node; empty: whoever answers
        std::chrono::milliseconds timeout{30'000};
        // Told in one line when an address failed and another was asked instead.
        std::function<void(const std::string&)> notice{};
        std::string ca_file{};  // for https://; empty: the system's authorities
        std::string context{};  // the name of the context that these settings come from, if any
        std::string cluster{};  // If this ID is set, an address of another cluster gets no request.
    };

    explicit Client(Settings settings);

    // An answer of 400 and above is a failure with the node's own words.
    Outcome<Answer> call(const Request& request);

    // The same, asked of another node.
    Outcome<Answer> call_at(const std::string& node, const Request& request);

    template <class Endpoint>
    auto call(const Endpoint& endpoint, CallArguments<Endpoint> arguments) {
        return response_of(endpoint, call(request_for(endpoint, std::move(arguments))));
    }

    template <class Endpoint>
    auto call_at(const std::string& node, const Endpoint& endpoint,
                 CallArguments<Endpoint> arguments) {
        return response_of(endpoint, call_at(node, request_for(endpoint, std::move(arguments))));
    }

    [[nodiscard]] const Settings& settings() const { return settings_; }

    // The settings without the addresses that are not known to be in the pinned cluster, for
    // connections that this class does not make. Call it after a successful request.
    [[nodiscard]] Settings verified_settings() const;

private:
    // Why an address has no response: it is silent, or it may not be used.
    struct Rejection {
        Silence silence{};
        bool has_answered = false;
    };

    std::expected<HttpResponse, Rejection> exchange(std::size_t index, const HttpRequest& request);
    Outcome<Answer> understand(const Request& request, const HttpResponse& response) const;

    Settings settings_;
    std::vector<Connection> connections_;
    std::vector<bool> is_verified_;  // by connection: it has reported the pinned cluster
    std::size_t first_ = 0;
};

// Converts the member "error" of a response.
[[nodiscard]] Failure failure_of(const std::string& wanted, const api::ErrorDetails& error);

}  // namespace shoal::cli

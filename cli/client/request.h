// A request to a node and its response, as JSON and with the types of an endpoint.
#pragma once

#include "cli/text/failure.h"
#include "cli/text/json.h"
#include "node/api/endpoints/common.h"
#include "node/api/fields/request.h"
#include "node/base/ascii.h"

#include <chrono>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace shoal::cli {

struct Request {
    std::string wanted{};  // what the person wanted, for a failure: "list the jobs"
    std::string method = "GET";
    std::string path{};  // escaped
    std::vector<std::pair<std::string, std::string>> query{};
    std::optional<Json> body{};
    std::optional<std::string> bytes{};                  // instead of a body in JSON
    bool repeatable = false;                             // GETs are anyway
    std::optional<std::chrono::milliseconds> timeout{};  // instead of the client's
    std::string upgrade{};                               // the protocol, for open_exec_line()
};

struct Answer {
    long status = 0;
    Json body{};
};

// The arguments of a call to an endpoint.
template <class Endpoint>
struct CallArguments {
    std::string wanted{};
    std::string name{};  // the parameter of the path, not escaped
    typename Endpoint::Query query{};
    typename Endpoint::Body body{};
    bool repeatable = false;
    std::optional<std::chrono::milliseconds> timeout{};
};

// Returns the request without a body.
[[nodiscard]] Request bare_request(const api::Operation& operation, const std::string& name,
                                   const api::Table& query);
void set_body(Request& request, const api::Table& body);

template <class Endpoint>
[[nodiscard]] Request request_for(const Endpoint& endpoint, CallArguments<Endpoint> arguments) {
    using Body = typename Endpoint::Body;
    auto out = bare_request(endpoint, arguments.name, api::table_of(arguments.query));
    out.wanted = std::move(arguments.wanted);
    out.repeatable = arguments.repeatable;
    out.timeout = arguments.timeout;
    if constexpr (!std::is_same_v<Body, api::None> && !std::is_same_v<Body, api::Octets>) {
        set_body(out, api::table_of(arguments.body));
    }
    return out;
}

// A response together with the JSON that it was read from. `-o json` prints that JSON, so it also
// shows the fields of a newer agent. A change of one does not change the other.
template <class T>
struct Received : T {
    Received() = default;

    explicit Received(Json sent) : T(api::read_response<T>(sent)), json(std::move(sent)) {}

    Json json{};  // null if nothing was received
};

template <class T>
[[nodiscard]] std::vector<T> read_list(Json list) {
    std::vector<T> out;
    for (auto& item : list) {
        if (item.is_object()) out.emplace_back(std::move(item));
    }
    return out;
}

template <class T>
[[nodiscard]] Outcome<T> received(Outcome<Answer> answer) {
    if (!answer) return failed(answer.error());
    return T(std::move(answer->body));
}

template <class T>
[[nodiscard]] Outcome<std::vector<T>> received_list(Outcome<Answer> answer) {
    if (!answer) return failed(answer.error());
    return read_list<T>(std::move(answer->body));
}

// One field of each item, as in `column(nodes, &api::Node::name)`.
template <class Field, class Owner>
[[nodiscard]] std::vector<Field> column(const auto& items, Field Owner::*field) {
    std::vector<Field> out;
    for (const auto& item : items) {
        out.push_back(item.*field);
    }
    return out;
}

template <class T>
[[nodiscard]] Json json_of(const std::vector<T>& items) {
    return column(items, &T::json);
}

// Reads the response of an endpoint as a Received<T>, or a list as a std::vector<Received<T>>.
template <class Endpoint>
[[nodiscard]] auto response_of(const Endpoint& /*endpoint*/, Outcome<Answer> answer) {
    using Response = typename Endpoint::Response;
    if constexpr (requires { typename Response::value_type; }) {
        return received_list<Received<typename Response::value_type>>(std::move(answer));
    } else {
        return received<Received<Response>>(std::move(answer));
    }
}

}  // namespace shoal::cli

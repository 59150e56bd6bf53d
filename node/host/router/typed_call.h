// A request to one endpoint, with the types that the endpoint declares.
#pragma once

#include "node/api/endpoints/common.h"
#include "node/api/fields/request.h"
#include "node/host/router/answers.h"
#include "node/host/router/call.h"

#include <type_traits>

namespace shoal::host {

// Sends the response of an endpoint. Work that answers later keeps a copy.
template <class Response>
struct Reply {
    void operator()(Response response, int status = 200) const {
        respond(answer(api::write_json(std::move(response)), status));
    }

    // Returns a callback that sends the error of a write, or the response with the write's receipt.
    [[nodiscard]] WriteCallback after_write(Response response) const {
        static_assert(std::is_same_v<decltype(response.written), api::Written>);
        return answering_write(respond, api::write_json(std::move(response)));
    }

    Respond respond;  // for errors
};

template <class Endpoint>
struct TypedCall : Call {
    explicit TypedCall(Call&& call) : Call(std::move(call)), reply{respond} {}

    [[nodiscard]] auto read_body(const api::BodyRules& rules = {}) const {
        Result<typename Endpoint::Body> out;
        const auto done = api::read_body(api::table_of(*out), body, rules);
        return done ? std::move(out) : fail(done.error());
    }

    [[nodiscard]] auto read_query() const {
        Result<typename Endpoint::Query> out;
        const auto done = api::read_query(api::table_of(*out), request.query);
        return done ? std::move(out) : fail(done.error());
    }

    Reply<typename Endpoint::Response> reply;
};

// Endpoints with the same types have the same call, so they can share a handler.
template <const auto& kEndpoint>
using CallOf = TypedCall<std::remove_cvref_t<decltype(kEndpoint)>>;

}  // namespace shoal::host

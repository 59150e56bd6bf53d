// Translates the requests of the gRPC protocol to the operations that the HTTP API uses too.
#pragma once

#include "node/compat/nacos/nacos_held.h"
#include "node/compat/nacos/nacos_push.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <nlohmann/json.hpp>
#include <string_view>

namespace shoal::host::nacos {

// What all connections of a node share. It must outlive them.
struct Clients {
    Node& node;
    Subjects subjects{node};
    HeldInstances instances{};
    std::size_t watches = 0;
    std::shared_ptr<std::size_t> buffered = std::make_shared<std::size_t>();
};

// The part of a connection that requests change.
struct Client : std::enable_shared_from_this<Client> {
    explicit Client(Clients& shared) : all(shared) {}

    // Clients ignore a list whose time is not later than that of the last one.
    std::int64_t next_list_time() {
        list_time = std::max(list_time + 1, all.node.clock().wall().ms);
        return list_time;
    }

    Clients& all;
    ConnectionId id = random_u64();
    Watches watches{all.watches};
    std::int64_t list_time = 0;
    bool has_registered = false;
};

struct RequestType {
    std::string_view name;
    const char* response;
    // The equivalent HTTP request, by which it is authorised, audited and logged.
    const char* method;
    const char* path;  // after "/nacos/v1/"
    // Responds with an error of the HTTP API, or with the fields of the response. `body` can be
    // nested deeply, so it must not be copied or printed.
    void (*run)(const FaceCall& call, const nlohmann::json& body, Client& client);
};

// Returns null for an unknown type.
[[nodiscard]] const RequestType* find_request_type(std::string_view name);

// The query of the equivalent HTTP request.
[[nodiscard]] http::Fields query_of(const nlohmann::json& body);

}  // namespace shoal::host::nacos

// One server asked for one repository, by somebody: what all questions to it have in common.
#pragma once

#include "node/images/registry/endpoint.h"
#include "node/images/registry/registry.h"
#include "node/images/registry/transfer.h"

#include <functional>
#include <optional>
#include <string>

namespace shoal::host::registry {

struct Visit {
    const Endpoint& endpoint;
    const Place& image;
    std::optional<Login> login{};  // for this server
    const std::function<bool()>& wanted;
    const std::function<void(const std::string&)>& say;
    const Settings& settings;
    bool login_sent = false;  // a login is sent only after the server has asked for one

    // With the identity and the limits that are meant for this server.
    [[nodiscard]] Question question() const {
        Question out;
        out.identity = endpoint.identity;
        out.connect_in = endpoint.connect_in.value_or(settings.connect_in);
        out.stalled_after = settings.stalled_after;
        return out;
    }
};

}  // namespace shoal::host::registry

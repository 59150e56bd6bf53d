// `shoal kv watch`: values as they are and as they change.
#pragma once

#include "cli/frame/context.h"
#include "node/api/endpoints/values.h"

#include <string>

namespace shoal::cli {

// Returns a request whose path keeps the slashes of the key, so that it is readable in logs.
template <class Endpoint>
[[nodiscard]] Request key_request(const Endpoint& endpoint,
                                  const CallArguments<Endpoint>& arguments) {
    auto out = request_for(endpoint, arguments);
    out.path = endpoint.path_for(url_escaped(arguments.name, "-._~/"));
    return out;
}

Outcome<Received<api::StoredValue>> fetch_value(Client& client, const std::string& key,
                                                const std::string& wanted);

// Prints a line for each value below the prefix, then one for each change, until it is stopped.
[[nodiscard]] Outcome<Exit> watch_values(Context& context, const std::string& prefix);

}  // namespace shoal::cli

// Asks a node to change a volume or a copy, and follows the records until that has happened.
#pragma once

#include "cli/frame/context.h"

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {

// The main rows (volume_text.h) of all volumes, without sizes; from `node` if one is given.
Outcome<std::vector<Volume>> main_volume_rows(Context& context, const std::string& wanted,
                                              const std::string& node = {});

// Those of "shop_data" or "shop_data.0". Fails if there is none, or if the agent is too old.
Outcome<std::vector<Volume>> find_volumes(Context& context, const std::string& wanted,
                                          const std::string& name);

// The same, but the name must mean one volume.
Outcome<Volume> find_one_volume(Context& context, const std::string& wanted,
                                const std::string& name);

Outcome<Answer> call_volume_holder(Context& context, const Volume& volume, Request request);

// Calls an endpoint for this volume on the node that holds it.
template <class Endpoint>
auto ask_volume_holder(Context& context, const std::string& wanted, const Volume& volume,
                       const Endpoint& endpoint, const typename Endpoint::Body& body = {}) {
    auto request = request_for(endpoint, {.wanted = wanted, .name = volume.name, .body = body});
    return response_of(endpoint, call_volume_holder(context, volume, std::move(request)));
}

// Reads the main row of a volume until `is_done` accepts it or fails, or until --timeout. The row
// is null while there is no such volume. The time is deducted from the context's timeout, so that
// all waits of a command share it.
Outcome<Volume> await_volume(Context& context, const std::string& wanted, const std::string& name,
                             const std::function<Outcome<bool>(const Volume&)>& is_done);

// Notices that the work of a node on the copies of a volume keeps failing.
class CopyTaskWatch {
public:
    CopyTaskWatch(const Context& context, std::string wanted)
        : context_(context), wanted_(std::move(wanted)) {}

    Outcome<void> check(const Volume& volume, const std::string& node_id);

private:
    const Context& context_;
    std::string wanted_;
    std::optional<std::chrono::milliseconds> failing_since_{};
};

// Waits until the copy is gone, because it was installed or deleted.
Outcome<Volume> await_copy_gone(Context& context, const std::string& wanted,
                                const std::string& name, const std::string& copy_id);

// Waits until the node holds the volume and its replicas are healthy. `copy_id` may be empty.
Outcome<Volume> await_installed(Context& context, const std::string& wanted,
                                const std::string& name, const std::string& node_id,
                                const std::string& copy_id);

}  // namespace shoal::cli

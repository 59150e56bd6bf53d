#include "cli/images/image_prune.h"

#include "cli/client/access_denial.h"
#include "cli/client/responses.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/images.h"
#include "node/api/values.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace shoal::cli {
namespace {

using Pruned = Received<api::PrunedImages>;

Outcome<Request> confirmed_prune_request(Context& context, const PruneOptions& options) {
    const std::string wanted = "remove unused images";
    const auto misuse = [&](const char* what) { return failed({Exit::Usage, wanted, what, {}}); };
    api::PruneQuery query;
    if (options.has_age) {
        if (!options.all) return misuse("--older-than requires --all");
        const auto age = api::parse_duration(options.older_than, std::chrono::days{3650});
        if (!age) return misuse("--older-than: expected a duration, such as 12h or 7d");
        query.older_than_ms = static_cast<std::uint64_t>(age->count());
    }
    auto out = request_for(api::kPruneImages, {.wanted = wanted, .query = query});
    if (!options.all) return out;
    if (!context.flags.node.empty()) {
        return misuse("--all removes names from the whole cluster, so it takes no --node");
    }
    out.timeout = context.flags.timeout.value_or(std::chrono::minutes{10});
    out.query.emplace_back("all", "true");
    const auto sure =
        confirm(context, wanted, "unused images that were loaded or built cannot be pulled again");
    if (!sure) return failed(sure.error());
    return out;
}

void add_pruned(View& view, const std::string& node, const Pruned& pruned) {
    Json one = {{"node", node}};
    one.update(pruned.json);
    view.document.push_back(std::move(one));
    for (const auto& name : or_empty(pruned.names)) {
        view.text += fmt::format("name {} removed\n", printable(name));
    }
    for (const auto& digest : pruned.removed) {
        view.names.push_back(digest);
        view.text += fmt::format("{}: {} removed\n", printable(node), short_image(digest));
    }
}

// The answering node comes first, so that it removes the names before the others are asked.
std::vector<ClusterNode> nodes_to_prune(Context& context, std::vector<ClusterNode> nodes,
                                        bool all) {
    std::erase_if(nodes, [&](const ClusterNode& node) {
        // With --node, that node itself has answered, by whichever of its names it was called.
        if (node.standing == "left" || (!context.flags.node.empty() && !node.self)) return true;
        if (node.standing == "alive") return false;
        warn(context, node.name + " is " + node.standing + ", so its images are not removed");
        return true;
    });
    const auto self = std::ranges::find_if(nodes, &api::Node::self);
    if (all && self != nodes.end()) std::iter_swap(nodes.begin(), self);
    return nodes;
}

}  // namespace

Outcome<Exit> prune_images(Context& context, const PruneOptions& options) {
    const auto request = confirmed_prune_request(context, options);
    if (!request) return failed(request.error());
    const auto nodes = fetch_nodes(context.client, request->wanted);
    if (!nodes) return failed(nodes.error());
    View view{Json::array(), {}, {}, {}};
    std::uint64_t bytes = 0;
    for (const auto& node : nodes_to_prune(context, *nodes, options.all)) {
        const auto pruned = received<Pruned>(context.client.call_at(node.name, *request));
        const bool removes_names = options.all && node.self;
        if (!pruned) {
            if (removes_names || is_access_denial(pruned.error())) return failed(pruned.error());
            warn(context, node.name + ": " + pruned.error().happened);
            continue;
        }
        add_pruned(view, node.name, *pruned);
        bytes += pruned->bytes;
    }
    view.text += fmt::format("{} removed, {} freed\n", counted(view.names.size(), "image"),
                             human_size(bytes));
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace shoal::cli

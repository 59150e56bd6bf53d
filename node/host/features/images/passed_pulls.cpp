#include "node/host/features/images/passed_pulls.h"

#include "node/api/image_name.h"
#include "node/api/json.h"
#include "node/base/rendezvous.h"
#include "node/host/core/member_images.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/features/images/pulls.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"

#include <utility>

namespace shoal::host {
namespace {

using http::Response;
using nlohmann::json;
using std::chrono::steady_clock;

// Longer than any client pauses between two questions.
constexpr std::chrono::minutes kPassedKept{15};

// The node that gets the image in place of this one, which runs no containers. It is the same for
// every name; none if no node runs containers.
std::optional<NodeId> stand_in(const ClusterView& cluster, const std::string& image) {
    const auto& view = cluster.view();
    std::optional<NodeId> out;
    for (const auto& [node, facts] : view.facts) {
        const bool able = facts.runtime && !facts.draining && view.is_present(node);
        if (!able || node == cluster.self()) continue;
        if (!out || rendezvous_score(image, node) > rendezvous_score(image, *out)) out = node;
    }
    return out;
}

Response passed_on(const ClusterView& cluster, const NodeId& node, Result<Response> got) {
    if (got) return std::move(*got);
    return error(got.error().code,
                 "node " + display_name(cluster, node) +
                     ", which pulls the image for this node: " + got.error().detail);
}

}  // namespace

bool PassedPulls::begin(const Call& call, const std::function<void()>& here) {
    Member& member = call.member();
    const auto* keeper = member.images().keeper();
    const bool able = keeper != nullptr && !keeper->is_blind();
    // What another node has passed on is not passed on again.
    if (able || call.caller.is_node() || member.images().pretends()) return false;
    const auto image = api::parse_image_name(api::text_at(call.body, "image"));
    if (!image) return false;
    const auto name = kept_name(*image);
    const auto node = stand_in(member.cluster(), name);
    if (!node) return false;
    const auto now = steady_clock::now();
    std::erase_if(all_, [&](const auto& one) { return now - one.second.touched > kPassedKept; });
    const Pull pull{*node, name, images::named(member.cluster(), name), now};
    member.peers().ask(*node, call.request,
                       [this, &member, pull, respond = call.respond, here](Result<Response> got) {
                           // It is gone, or older and knows nothing of pulls.
                           if (!got || got->status == 404) return here();
                           const auto id =
                               api::text_at(json::parse(got->body, nullptr, false), "id");
                           if (!id.empty()) all_[id] = pull;
                           respond(passed_on(member.cluster(), pull.at, std::move(got)));
                       });
    return true;
}

bool PassedPulls::tell(const Call& call) {
    const auto found = all_.find(call.name);
    if (found == all_.end()) return false;
    found->second.touched = steady_clock::now();
    Member& member = call.member();
    member.peers().ask(
        found->second.at, call.request,
        [&member, pull = found->second, respond = call.respond](Result<Response> got) {
            auto body = got ? json::parse(got->body, nullptr, false) : json{};
            if (const auto digest = api::text_at(body, "digest"); !digest.empty()) {
                // A job that is submitted here next has to find what the name means.
                const auto meant = images::named(member.cluster(), pull.name);
                const bool heard = meant && (meant->digest == digest || meant != pull.before);
                if (!heard) body["state"] = "asking";
                got->body = body.dump();
            }
            respond(passed_on(member.cluster(), pull.at, std::move(got)));
        });
    return true;
}

}  // namespace shoal::host

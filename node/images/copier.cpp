#include "node/images/copier.h"

#include "node/api/image_name.h"
#include "node/base/rendezvous.h"
#include "node/images/records.h"
#include "node/job/pod.h"
#include "node/os/architecture.h"
#include "node/platform/sys/period.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace shoal::host::images {
namespace {

using std::chrono::steady_clock;

bool could_have(const placement::View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    return view.is_present(node) && facts != view.facts.end() && facts->second.runtime &&
           !facts->second.draining;
}

bool could_run(const placement::View& view, const NodeId& node, std::string_view architecture) {
    return could_have(view, node) &&
           job::architecture_name(view.facts.at(node).architecture) == architecture;
}

std::vector<Holder> with_variant(std::vector<Holder> holders, std::string_view architecture) {
    std::erase_if(holders, [&](const Holder& one) {
        return !job::has_architecture(one.record.architectures, architecture);
    });
    return holders;
}

struct Spare {
    NodeId holder{};
    std::vector<NodeId> nodes{};  // Each of them could make the copy, and run it.
};

void add_spare_nodes(const placement::View& view, const NodeId& holder,
                     std::string_view architecture, Spare& out) {
    for (const auto& [node, facts] : view.facts) {
        if (node == holder || !could_run(view, node, architecture)) continue;
        out.holder = holder;
        out.nodes.push_back(node);
    }
}

// An image needs a spare copy if one node has it. If no registry has it, so does each variant.
Spare find_spare(const ClusterView& cluster, const std::string& image) {
    const auto& view = cluster.view();
    const std::string digest{api::digest_in(image)};
    auto holders = holders_of(cluster, digest);
    std::erase_if(holders, [&](const Holder& one) { return !view.is_present(one.node); });
    // What nobody has that is there cannot be copied; whoever runs it gets it from its registry.
    const bool can_pull = is_from_registry(cluster, image);
    if (holders.empty() || (holders.size() > 1 && can_pull)) return {};
    Spare out;
    for (const auto& architecture : job::kArchitectures) {
        const auto sources = can_pull ? holders : with_variant(holders, architecture);
        if (sources.size() != 1) continue;
        if (can_pull && !job::has_architecture(*architectures_of(cluster, digest), architecture))
            continue;
        add_spare_nodes(view, sources.front().node, architecture, out);
    }
    return out;
}

// How many nodes are to make the copy before this one; nothing if this one is not to make it.
std::optional<std::size_t> turn_of_ours(const ClusterView& cluster, const std::string& image) {
    const auto nodes = find_spare(cluster, image).nodes;
    if (std::ranges::count(nodes, cluster.self()) == 0) return std::nullopt;
    const auto digest = api::digest_in(image);
    const auto ours = rendezvous_score(digest, cluster.self());
    return static_cast<std::size_t>(std::ranges::count_if(
        nodes, [&](const NodeId& other) { return rendezvous_score(digest, other) > ours; }));
}

}  // namespace

std::map<std::string, NodeId> lone_images(const ClusterView& cluster) {
    std::map<std::string, NodeId> out;
    for (const auto& image : images_of_jobs(cluster)) {
        const auto spare = find_spare(cluster, image);
        if (!spare.nodes.empty()) out.emplace(image, spare.holder);
    }
    return out;
}

Copier::Copier(asio::io_context& loop, const ClusterView& cluster, Images& images,
               const Settings& settings, World world)
    : cluster_(cluster),
      images_(images),
      settings_(settings),
      world_(std::move(world)),
      alarm_(loop),
      alive_(std::make_shared<Copier*>(this)) {}

void Copier::begin() {
    look();
    alarm_.set_at(period_end(settings_.look_every), [this] { begin(); });
}

std::uint64_t Copier::rate(const std::string& image) const {
    const auto is_copied = [this](const std::string& one) {
        return api::digest_in(one) == api::digest_in(copying_);
    };
    if (copying_.empty() || !is_copied(image)) return 0;
    const auto& promises = cluster_.ledger().all();
    const bool waited_for = std::any_of(promises.begin(), promises.end(), [&](const auto& one) {
        return std::ranges::any_of(job::pod_images(one.second.spec.container), is_copied);
    });
    return waited_for ? 0 : settings_.rate;
}

void Copier::look() {
    const std::array state{cluster_.store().map_fingerprint(), cluster_.store().logs_fingerprint(),
                           cluster_.view().roster_version};
    if (std::exchange(state_, state) == state && alone_since_.empty()) return;
    const auto now = steady_clock::now();
    std::map<std::string, Moment> since;
    std::string due;
    for (const auto& image : of_jobs_.update(cluster_)) {
        const auto turn = turn_of_ours(cluster_, image);
        if (!turn) continue;
        const auto known = alone_since_.find(image);
        since[image] = known == alone_since_.end() ? now : known->second;
        const auto patience =
            settings_.patience + settings_.patience_for_each * static_cast<std::int64_t>(*turn);
        if (due.empty() && now - since[image] >= patience) due = image;
    }
    alone_since_ = std::move(since);
    if (!due.empty() && copying_.empty() && world_.has_room()) copy(due);
}

// Stops if another node gets the image meanwhile.
void Copier::copy(const std::string& image) {
    copying_ = image;
    const auto wanted = [this, image, weak = std::weak_ptr{alive_}] {
        return !weak.expired() && alone_since_.contains(image);
    };
    images_.get(
        image, os::architecture(), wanted,
        [this, image, weak = std::weak_ptr{alive_}](const Result<void>& how) {
            if (weak.expired()) return;
            copying_.clear();
            if (!how) {
                alone_since_[image] = steady_clock::now();  // Others have their turn meanwhile.
                return world_.log("cannot copy image " + image + ": " + how.error().detail);
            }
            world_.log("fetched a second copy of image " + image + ", which only one node had");
        });
}

}  // namespace shoal::host::images

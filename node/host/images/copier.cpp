#include "node/host/images/copier.h"

#include "node/api/image_name.h"
#include "node/base/rendezvous.h"
#include "node/host/images/records.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::host::images {
namespace {

using std::chrono::steady_clock;

bool could_have(const placement::View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    return view.is_present(node) && facts != view.facts.end() && facts->second.runtime &&
           !facts->second.draining;
}

}  // namespace

std::map<std::string, NodeId> lone_images(const ClusterView& cluster) {
    const auto& view = cluster.view();
    const auto able = std::count_if(view.facts.begin(), view.facts.end(),
                                    [&](const auto& node) { return could_have(view, node.first); });
    if (able < 2) return {};
    std::map<std::string, std::set<NodeId>> holders;
    for (const auto& held : all_held(cluster)) {
        if (view.is_present(held.node)) holders[held.record.digest].insert(held.node);
    }
    std::map<std::string, NodeId> out;
    for (const auto& image : images_of_jobs(cluster)) {
        // What nobody has that is there cannot be copied; whoever runs it gets it from its
        // registry.
        const auto found = holders.find(std::string{api::digest_in(image)});
        if (found == holders.end() || found->second.size() != 1) continue;
        out.emplace(image, *found->second.begin());
    }
    return out;
}

std::optional<std::size_t> turn_of_ours(const ClusterView& cluster, const std::string& image,
                                        const NodeId& holder) {
    const auto& view = cluster.view();
    if (cluster.self() == holder || !could_have(view, cluster.self())) return std::nullopt;
    const auto digest = api::digest_in(image);
    const auto ours = rendezvous_score(digest, cluster.self());
    return static_cast<std::size_t>(
        std::count_if(view.facts.begin(), view.facts.end(), [&](const auto& other) {
            return other.first != holder && could_have(view, other.first) &&
                   rendezvous_score(digest, other.first) > ours;
        }));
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
    alarm_.set_in(settings_.look_every, [this] { begin(); });
}

std::uint64_t Copier::rate(const std::string& image) const {
    if (copying_.empty() || api::digest_in(image) != api::digest_in(copying_)) return 0;
    const auto& promises = cluster_.ledger().all();
    const bool waited_for = std::any_of(promises.begin(), promises.end(), [&](const auto& one) {
        return api::digest_in(one.second.spec.container.image) == api::digest_in(copying_);
    });
    return waited_for ? 0 : settings_.rate;
}

void Copier::look() {
    const auto now = steady_clock::now();
    std::map<std::string, Moment> since;
    std::string due;
    for (const auto& [image, holder] : lone_images(cluster_)) {
        const auto turn = turn_of_ours(cluster_, image, holder);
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
        image, wanted, [this, image, weak = std::weak_ptr{alive_}](const Result<void>& how) {
            if (weak.expired()) return;
            copying_.clear();
            if (!how) {
                alone_since_.erase(image);  // Others have their turn meanwhile.
                return world_.log("cannot copy image " + image + ": " + how.error().detail);
            }
            world_.log("fetched a second copy of image " + image + ", which only one node had");
        });
}

}  // namespace shoal::host::images

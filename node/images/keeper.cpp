#include "node/images/keeper.h"

#include "node/agent/release_records.h"
#include "node/api/image_name.h"
#include "node/images/records.h"
#include "node/images/retention.h"
#include "node/platform/sys/period.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::host::images {
namespace {

using std::chrono::steady_clock;

bool has_our_name(const HeldImage& image) {
    return std::any_of(image.names.begin(), image.names.end(), [&](const std::string& name) {
        return api::digest_in(name) == image.target.digest;
    });
}

// Somebody may have imported it by other means, under this name or one that means the same.
const HeldImage* called(const std::vector<HeldImage>& held, const std::string& image,
                        const std::string& name) {
    for (const auto& one : held) {
        for (const auto& other : one.names) {
            const auto reference = api::parse_image_name(other);
            if (other == image || (reference && reference->name == name)) return &one;
        }
    }
    return nullptr;
}

}  // namespace

Result<std::string> pinned_by_name(const ClusterView& cluster, const std::string& image) {
    const auto reference = api::parse_image_name(image);
    if (!reference) return fail(reference.error());
    if (!reference->digest.empty()) {
        const bool known = told_of(cluster, reference->digest).has_value();
        return known ? api::pinned(reference->name, reference->digest) : std::string{};
    }
    const auto meant = named(cluster, reference->name);
    return meant ? api::pinned(reference->name, meant->digest) : std::string{};
}

Keeper::Keeper(asio::io_context& loop, const ClusterView& cluster, Images& images,
               const Settings& settings, World world)
    : cluster_(cluster),
      images_(images),
      settings_(settings),
      world_(std::move(world)),
      alarm_(loop),
      alive_(std::make_shared<Keeper*>(this)) {}

Keeper::~Keeper() = default;

void Keeper::begin() {
    look([this] { collect(); });
    look_later();
}

void Keeper::look_later() {
    alarm_.set_at(period_end(settings_.look_every), [this] { begin(); });
}

void Keeper::look(std::function<void()> then) {
    images_.list([this, weak = std::weak_ptr{alive_},
                  then = std::move(then)](Result<std::vector<HeldImage>> all) {
        if (weak.expired()) return;
        // Without containerd nothing is known, and that is no reason to say nothing is held.
        blind_ = !all;
        if (all) {
            held_ = std::move(*all);
            tell_changes();
        }
        if (then) then();
    });
}

const std::vector<std::string>& Keeper::released_images() {
    const auto state = cluster_.store().map_fingerprint();
    if (std::exchange(released_for_, state) != state) {
        released_ = agent::recorded_images(cluster_.store());
    }
    return released_;
}

void Keeper::tell_changes() {
    std::map<std::string, ImageRecord> said;
    for (const auto& record : held_in(cluster_.store().own_log())) {
        said[record.digest] = record;
    }
    agent::HostFacts news;
    for (const auto& record : records_to_publish(cluster_, held_, released_images())) {
        const auto known = said.extract(record.digest);
        if (known && known.mapped() == record) continue;
        news.facts.push_back({image_key(record.digest), encode_record(record)});
    }
    for (const auto& [digest, record] : said) {
        news.facts.push_back({image_key(digest), std::nullopt});
    }
    if (!news.facts.empty()) world_.tell(std::move(news));
}

void Keeper::resolve(const std::string& image, Images::Done<std::string> done) {
    const auto by_name = pinned_by_name(cluster_, image);
    if (!by_name || !by_name->empty()) return done(by_name);
    look([this, image, done = std::move(done)] {
        const auto reference = api::parse_image_name(image);
        if (const auto* found = called(held_, image, reference->name)) {
            return done(api::pinned(reference->name, found->target.digest));
        }
        if (blind_) return done(image);
        done(fail(Errc::NotFound, "no node of this cluster has an image '" + reference->name +
                                      "'; load it: shoal image load FILE --name " +
                                      reference->name));
    });
}

std::vector<HeldImage> Keeper::unneeded(std::vector<HeldImage> images, bool make_room) {
    // The last check before a removal reads all jobs, whose earlier versions may have arrived late.
    auto needed =
        make_room ? digests_in_use(cluster_) : digests_in_use(cluster_, of_jobs_.update(cluster_));
    for (const auto& image : all_named(cluster_)) {
        if (!image.record.pulled || !make_room) needed.insert(image.record.digest);
    }
    for (const auto& image : released_images()) {
        if (!make_room || !is_from_registry(cluster_, image)) needed.emplace(api::digest_in(image));
    }
    std::erase_if(images, [&](const HeldImage& image) {
        return !has_our_name(image) || needed.contains(image.target.digest);
    });
    return images;
}

// What goes with it: no other image here has these blobs. It may itself have been listed again just
// before it went.
std::int64_t Keeper::alone_in(const HeldImage& image) const {
    std::int64_t out = 0;
    for (const auto& blob : image.blobs) {
        const bool shared = std::any_of(held_.begin(), held_.end(), [&](const HeldImage& other) {
            return other.target.digest != image.target.digest && other.blobs.contains(blob.first);
        });
        if (!shared) out += blob.second;
    }
    return out;
}

void Keeper::collect() {
    if (removing_ || !cluster_.settled()) return;
    const auto now = steady_clock::now();
    const bool is_short = world_.is_short_of_space();
    const auto patience = is_short ? settings_.keep_at_least : settings_.keep_unused;
    // Finding the unused images reads all their names, so it is not repeated on the same state.
    const auto store = cluster_.store();
    const State state{store.map_fingerprint(), store.logs_fingerprint(), is_short};
    const auto is_due = [&](const auto& one) { return now - one.second >= patience; };
    if (std::exchange(collected_, state) == state && std::ranges::none_of(unused_since_, is_due)) {
        return;
    }
    std::vector<HeldImage> doomed;
    std::map<std::string, Moment> unused;
    for (auto& image : unneeded(held_, is_short)) {
        const auto known = unused_since_.find(image.target.digest);
        const auto since = known == unused_since_.end() ? now : known->second;
        unused[image.target.digest] = since;
        if (now - since >= patience) doomed.push_back(std::move(image));
    }
    unused_since_ = std::move(unused);
    if (doomed.empty()) return;
    removing_ = true;
    remove(std::move(doomed), std::make_shared<Pruned>(), [this](Result<Pruned> gone) {
        removing_ = false;
        if (!gone) world_.log("an unused image cannot be removed: " + gone.error().detail);
    });
}

void Keeper::prune(Images::Done<Pruned> done) {
    if (!cluster_.settled()) {
        return done(fail(Errc::Unavailable,
                         "this node has just started and does not know yet what is needed"));
    }
    look([this, done = std::move(done)] {
        remove(unneeded(held_, true), std::make_shared<Pruned>(), done);
    });
}

// One after the other; whether it is needed is asked again right before.
void Keeper::remove(std::vector<HeldImage> doomed, std::shared_ptr<Pruned> so_far,
                    Images::Done<Pruned> done) {
    doomed = unneeded(std::move(doomed), true);
    if (doomed.empty()) {
        look([so_far, done = std::move(done)] { done(std::move(*so_far)); });
        return;
    }
    const auto next = std::move(doomed.back());
    doomed.pop_back();
    std::erase_if(
        held_, [&](const HeldImage& image) { return image.target.digest == next.target.digest; });
    images_.remove(
        next.target.digest, [this, weak = std::weak_ptr{alive_}, doomed = std::move(doomed), so_far,
                             next, done = std::move(done)](Result<void> gone) mutable {
            if (weak.expired()) return;
            if (!gone) return done(fail(gone.error()));
            world_.log("image " + next.names.front() + " was removed because it is unused");
            so_far->digests.push_back(next.target.digest);
            so_far->bytes += alone_in(next);
            remove(std::move(doomed), so_far, std::move(done));
        });
}

}  // namespace shoal::host::images

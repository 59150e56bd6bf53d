#include "node/host/core/volume_trash.h"

#include "node/agent/facts.h"
#include "node/base/ascii.h"
#include "node/host/copies/copy_files.h"
#include "node/volumes/directories.h"

#include <vector>

namespace shoal::host {
namespace {

constexpr std::chrono::minutes kTrashRefreshEvery{1};
// Older entries stay on disk, but must not take the room of claims in the node's log.
constexpr std::size_t kTrashPublishedMax = 256;

struct TrashListing {
    std::vector<volumes::TrashEntry> pruned{};
    TrashSizes sizes{};
};

TrashListing prune_and_measure(const std::string& root, WallTime now, Duration elapsed,
                               const TrashSizes& known) {
    TrashListing out{.pruned = volumes::prune_trash(root, now, elapsed)};
    auto entries = volumes::list_trash(root);
    for (; !entries.empty() && out.sizes.size() < kTrashPublishedMax; entries.pop_back()) {
        const auto name = entries.back().name();
        out.sizes[name] = known.contains(name) ? known.at(name)
                                               : volumes::size_of(entries.back().path(root)).bytes;
    }
    return out;
}

Result<std::vector<volumes::TrashEntry>> trash_entries_of(const std::string& root,
                                                          const job::VolumeId& volume) {
    auto entries = volumes::list_trash(root);
    std::erase_if(entries, [&](const auto& entry) { return entry.volume != volume; });
    if (!entries.empty()) return entries;
    return fail(Errc::NotFound, "this node has no deleted volume " + to_string(volume));
}

}  // namespace

TrashSizes published_trash(const ClusterView& cluster, const NodeId& node) {
    const auto* log =
        node == cluster.self() ? &cluster.store().own_log() : cluster.store().log(node);
    TrashSizes out;
    if (log == nullptr) return out;
    const std::string prefix{agent::kTrashPrefix};
    const auto& records = log->records();
    for (auto at = records.lower_bound(prefix);
         at != records.end() && at->first.starts_with(prefix); ++at) {
        if (at->second.record.tombstone) continue;
        const auto size = parse_number<std::uint64_t>(to_text(at->second.record.value.view()));
        out[at->first.substr(prefix.size())] = size.value_or(0);
    }
    return out;
}

std::set<job::VolumeId> volumes_in_trash(const ClusterView& cluster) {
    std::set<job::VolumeId> out;
    for (const auto& [node, facts] : cluster.view().facts) {
        if (cluster.view().has_left(node)) continue;
        for (const auto& [name, size] : published_trash(cluster, node)) {
            if (const auto entry = volumes::TrashEntry::parse(name)) out.insert(entry->volume);
        }
    }
    return out;
}

void VolumeTrash::refresh() {
    const Duration elapsed = clock_.now() - refreshed_;
    refreshed_ += elapsed;
    dependencies_.disks->run(
        {dependencies_.volume_root + " (trash)", "pruning deleted volumes"},
        [root = dependencies_.volume_root, now = clock_.wall(), elapsed, known = announced_]()
            -> Result<TrashListing> { return prune_and_measure(root, now, elapsed, known); },
        [this](const Result<TrashListing>& listing) {
            if (!listing || !listing->sizes.empty())
                alarm_.set_in(kTrashRefreshEvery, [this] { refresh(); });
            if (!listing) return;
            for (const auto& entry : listing->pruned) {
                dependencies_.log_event("volume " + to_string(entry.volume) +
                                        ": its deleted data can no longer be restored");
            }
            publish(listing->sizes);
        });
}

void VolumeTrash::publish(const TrashSizes& found) {
    const auto& cluster = dependencies_.cluster();
    const auto in_log = published_trash(cluster, cluster.self());
    auto before = std::exchange(announced_, found);
    before.insert(in_log.begin(), in_log.end());
    const std::string prefix{agent::kTrashPrefix};
    agent::HostFacts news;
    for (const auto& [name, size] : before) {
        if (!found.contains(name)) news.facts.push_back({prefix + name, std::nullopt});
    }
    for (const auto& [name, size] : found) {
        if (in_log.contains(name)) continue;
        news.facts.push_back({prefix + name, Blob{to_bytes(std::to_string(size))}});
    }
    if (!news.facts.empty()) dependencies_.feed(std::move(news));
}

void VolumeTrash::change(const job::VolumeId& volume, std::function<Result<void>()> work,
                         Done done) {
    dependencies_.disks->run({volumes::place_of(volume), "renaming a deleted volume"},
                             std::move(work),
                             [this, done = std::move(done)](const Result<void>& result) {
                                 refresh();
                                 done(result);
                             });
}

void VolumeTrash::add(const job::VolumeId& volume, Done done) {
    const auto work = [root = dependencies_.volume_root, volume, now = clock_.wall()] {
        return volumes::move_to_trash(root, {volume, now});
    };
    change(volume, work, std::move(done));
}

void VolumeTrash::purge(const job::VolumeId& volume, Done done) {
    const auto work = [root = dependencies_.volume_root, volume]() -> Result<void> {
        const auto entries = trash_entries_of(root, volume);
        if (!entries) return fail(entries.error());
        for (const auto& entry : *entries) {
            if (auto gone = volumes::discard(root, entry.path(root)); !gone) return gone;
        }
        return {};
    };
    change(volume, work, std::move(done));
}

void VolumeTrash::time_left(const job::VolumeId& volume, std::function<void(std::uint64_t)> done) {
    const auto work = [root = dependencies_.volume_root, volume, now = clock_.wall()] {
        return trash_entries_of(root, volume).transform([&](const auto& entries) {
            return volumes::time_left_in_trash(root, entries.back(), now);
        });
    };
    dependencies_.disks->run({volumes::place_of(volume), "looking for a deleted volume"}, work,
                             [done = std::move(done)](const Result<std::int64_t>& ms) {
                                 done(static_cast<std::uint64_t>((ms.value_or(0) + 999) / 1000));
                             });
}

void VolumeTrash::move_into_copy(const job::VolumeId& volume, bool is_live, placement::CopyId copy,
                                 const job::VolumeId& target, Done done) {
    const auto work = [root = dependencies_.volume_root, volume, copy, target, is_live] {
        if (is_live)
            return copies::keep_as_copy(root, volumes::path_of(root, volume), copy, target);
        return trash_entries_of(root, volume).and_then([&](const auto& entries) {
            return copies::keep_as_copy(root, entries.back().path(root), copy, target);
        });
    };
    change(volume, work, std::move(done));
}

}  // namespace shoal::host

// Client writes: planned together, written together, told to all, answered when enough have them.
#include "node/base/mutant.h"
#include "store/codec.h"
#include "store/horizon.h"
#include "store/store.h"

#include <algorithm>
#include <utility>
#include <variant>

namespace shoal::store {
namespace {

constexpr std::size_t kMiB = std::size_t{1024} * 1024;
constexpr std::size_t kResendMembers = 32;

void resend(const Acks::Resend& write, const SharedMap& map, const NodeId& self,
            const std::vector<NodeId>& members, Effects& out) {
    const auto* held = map.held(write.key);
    if (held == nullptr) return;
    const auto version = held->versions.find(write.version);
    if (version == held->versions.end()) return;
    auto next = std::ranges::upper_bound(members, self);
    for (std::size_t i = 0; i < std::min(kResendMembers, members.size()); ++i, ++next) {
        if (next == members.end()) next = members.begin();
        out.push_back(Send{*next, Entry{write.key, version->second, true}});
    }
}

// Counts the members that are neither dead nor have left, this node included, up to `limit`.
std::uint32_t count_members(const Peers& peers, std::uint32_t limit) {
    std::uint32_t count = 1;
    for (auto peer = peers.begin(); peer != peers.end() && count < limit; ++peer) {
        if (peer->second != Standing::Left && peer->second != Standing::Dead) ++count;
    }
    return count;
}

bool has_valid_size(const Write& write) {
    return !write.key.empty() && write.key.size() <= kKeyBytesMax &&
           (!write.body || write.body->size() <= kValueBytesMax);
}

bool ends_batch(const Write& refused) {
    return refused.request != 0 && !SHOAL_MUTANT(WriteUntilRefused);
}

}  // namespace

void Store::on(Instant now, std::span<const Write> writes, Effects& out) {
    const auto obstacle_of = [&](const Write& write) -> std::string {
        if (!has_valid_size(write)) {
            return "a key must have 1 to " + std::to_string(kKeyBytesMax) +
                   " bytes, and a value at most " + std::to_string(kValueBytesMax);
        }
        const auto lacking = places_lacking(write.key);
        const bool has_room = write.makes_room
                                  ? lacking <= map_.deleted()
                                  : map_.has_deleted(lacking, known_to_all_before(now, write.wall));
        if (lacking > 0 && !has_room) {
            return "the cluster state has reached its limit of " +
                   std::to_string(config_.keys_max) +
                   " names; a deleted name counts until an hour after every node has seen the "
                   "deletion, and the last names are reserved for jobs";
        }
        if (has_bytes_for(write)) return {};
        return "the cluster state is full: its values, including their previous versions, use " +
               std::to_string(map_.bytes() / kMiB) + " of " +
               std::to_string(config_.bytes_max / kMiB) +
               " MiB; delete some values, and store large ones elsewhere";
    };
    const auto queued = write_queue_.size();
    for (const Write& write : writes) {
        auto why = obstacle_of(write);
        if (why.empty()) {
            write_queue_.push_back(write);
            continue;
        }
        out.push_back(WriteDone{.request = write.request,
                                .outcome = WriteOutcome::TooLarge,
                                .key = write.key,
                                .why = std::move(why)});
        if (ends_batch(write)) return write_queue_.resize(queued);
    }
}

// The version this write makes, or nothing if it is answered without making one.
std::optional<Version> Store::plan(const Write& write, Planned& planned, Effects& out) {
    auto& earlier = planned[write.key];
    const Version* winner = earlier.empty() ? find(write.key) : &earlier.back();
    const auto next_gen = winner == nullptr ? first_generation(write.wall) : winner->gen + 1;
    const Version mine{
        .gen = std::max(next_gen, write.above_gen + 1),
        .tombstone = !write.body,
        // A deletion behind the horizon would be forgotten before it has spread.
        .wall = write.body ? write.wall : std::max(write.wall, horizon_of(map_).time),
        .author = self_,
        .submission = write.submission,
        .parent = winner == nullptr || write.above_gen != 0 ? 0 : version_id(write.key, *winner),
        .body = write.body.value_or(Blob{}),
        .settles = earlier.empty() ? map_.conflicting(write.key) : std::vector<VersionId>{}};
    const VersionId id = version_id(write.key, mine);
    // A retry of a write that was done already, even if others have replaced it since.
    for (const Version& made : earlier) {
        if (version_id(write.key, made) == id) return made;
    }
    if (const auto* made = map_.made_by(write.submission, write.key)) return *made;
    if (write.only_if_absent && winner != nullptr && !winner->tombstone) {
        out.push_back(WriteDone{.request = write.request,
                                .outcome = WriteOutcome::Exists,
                                .key = write.key,
                                .version = version_id(write.key, *winner),
                                .gen = winner->gen,
                                .why = "already exists"});
        return std::nullopt;
    }
    if (!fits(write.key, mine)) {
        // All generations of the key are used up: no other node would take this version.
        out.push_back(WriteDone{.request = write.request,
                                .outcome = WriteOutcome::Failed,
                                .key = write.key,
                                .why = "the key has reached its highest possible version"});
        return std::nullopt;
    }
    earlier.push_back(mine);
    return mine;
}

void Store::stage_writes(Instant now, Effects& out) {
    WritesInFlight batch{.token = ++last_token_};
    Planned planned;
    Batch rows;
    for (Write& write : std::exchange(write_queue_, {})) {
        const auto version = plan(write, planned, out);
        if (!version) continue;
        if (!version->bare) {
            rows.push_back(version_row(write.key, version_id(write.key, *version), *version));
        }
        batch.writes.emplace_back(std::move(write), *version);
    }
    if (batch.writes.empty()) return;
    writes_ = std::move(batch);
    out.push_back(Persist{writes_->token, true, std::move(rows)});
    if (SHOAL_MUTANT(AckBeforeSync)) commit_writes(now, out);
}

void Store::commit_writes(Instant now, Effects& out) {
    const auto done = std::move(writes_->writes);
    writes_.reset();
    Batch rows;
    for (const auto& [write, version] : done) {
        // Another node may have accepted the same write, and its version has come while ours was on
        // its way to the disk. One row stands for both: the one that counts is written again.
        const Version* theirs = map_.made_by(write.submission, write.key);
        const bool is_twin = theirs != nullptr && *theirs != version;
        merge(write.key, version, rows, out);
        const Version* counts = is_twin ? map_.made_by(write.submission, write.key) : nullptr;
        if (counts != nullptr && !counts->bare) {
            rows.push_back(version_row(write.key, version_id(write.key, *counts), *counts));
        }
        // The write may be a retry whose version was replaced long ago. Then nodes that hold the
        // present winner count as having it.
        const Version& told = version.bare ? *map_.find(write.key) : version;
        // In a tree, only this node's children acknowledge the write.
        if (write.acks > config_.ack_copies) {
            overlay_.send_to_all(Entry{write.key, told, true}, out);
        } else {
            overlay_.broadcast(Entry{write.key, told, true}, out);
        }
        await_acks(now, write, version_id(write.key, told), version.gen);
    }
    persist_lazily(std::move(rows), out);
}

void Store::await_acks(Instant now, const Write& write, VersionId version, std::uint64_t gen) {
    Acks::Waiting waiting{
        .request = write.request,
        .key = write.key,
        .version = version,
        .gen = gen,
        .wanted = write.acks != 0 ? write.acks : count_members(peers_, config_.ack_copies),
        .demanded = write.acks != 0,
        .deadline = now + config_.ack_deadline};
    // In a tree, only the author's children acknowledge a write, and they may be cut off.
    if (overlay_.is_tree() && write.acks <= config_.ack_copies) {
        waiting.resend_at = now + config_.ack_deadline / 2;
    }
    acks_.wait(std::move(waiting));
}

void Store::answer_finished(Instant now, Effects& out) {
    for (auto& due : acks_.take_due(now, peers_)) {
        if (auto* done = std::get_if<WriteDone>(&due)) {
            out.push_back(std::move(*done));
        } else {
            resend(std::get<Acks::Resend>(due), map_, self_, overlay_.present(), out);
        }
    }
}

}  // namespace shoal::store

// The store's handling of the messages of large clusters: relays, announcements and sketches.
#include "store/sketch.h"
#include "store/store.h"

#include <algorithm>
#include <tuple>

namespace shoal::store {

void Store::hear(Instant now, NodeId from, const Relay& relay, Effects& out) {
    overlay_.forward(relay, out);
    std::visit([&](const auto& news) { hear(now, from, news, out); }, relay.news);
}

void Store::hear(Instant /*now*/, NodeId from, const Announcement& announcement, Effects& out) {
    for (const LogPosition& theirs : announcement.logs) {
        const OriginLog* known = log(theirs.origin);
        const Head ours = known == nullptr ? Head{} : known->head();
        const bool is_behind =
            std::tie(ours.log_epoch, ours.seq) < std::tie(theirs.log_epoch, theirs.seq);
        if (is_behind)
            out.push_back(Send{from, DeltaRequest{theirs.origin, ours.log_epoch, ours.seq}});
    }
    for (const auto& [key, version] : announcement.versions) {
        const auto* held = map_.held(key);
        if (held == nullptr || !held->versions.contains(version))
            out.push_back(Send{from, EntryRequest{key}});
    }
}

void Store::hear(Instant /*now*/, NodeId from, const EntryRequest& request, Effects& out) const {
    if (const Version* winner = find(request.key))
        out.push_back(Send{from, Entry{request.key, *winner}});
}

void Store::on(Instant now, const SyncWith& wanted, Effects& /*out*/) {
    const auto peer = peers_.find(wanted.peer);
    if (peer == peers_.end() || !present(peer->second) || rounds_.contains(wanted.peer)) return;
    if (overlay_.is_tree()) schedule_.add_soon(now, wanted.peer, random_);
}

// A peer whose log has not arrived may be too old for sketches. A cell is about twice as large as
// a position.
void Store::send_digest(NodeId to, const DigestRequest& wanted, Effects& out) const {
    VectorDigest digest = our_digest(wanted.round, wanted.answer);
    const std::size_t cells = std::max<std::size_t>(wanted.cells, config_.sketch_cells);
    if (overlay_.is_tree() && logs_.contains(to) &&
        cells < (digest.logs.size() + digest.map.size()) / 2) {
        out.push_back(Send{to, make_sketch(digest, cells)});
    } else {
        out.push_back(Send{to, std::move(digest)});
    }
}

void Store::hear(Instant now, NodeId from, const Sketch& sketch, Effects& out) {
    constexpr std::size_t kGrowth = 4;
    if (const auto theirs = read_sketch(sketch, our_digest(sketch.round, sketch.answer)))
        return hear(now, from, *theirs, out);
    out.push_back(
        Send{from, DigestRequest{sketch.round, sketch.answer, sketch.cells.size() * kGrowth}});
}

}  // namespace shoal::store

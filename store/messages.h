// What stores say to one another, all of it on streams.
#pragma once

#include "node/base/choice.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "store/records.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::store {

// Part of a log that leads from (log_epoch, from) exactly to `head`. from = 0 with `reset`: the
// whole log, replacing what the receiver had.
struct Delta {
    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
    std::uint64_t from = 0;
    bool reset = false;
    std::vector<Record> records{};
    Head head{};
    // The origin's, over the fields above and the content that they change. Older nodes ignore it.
    std::optional<Signature> signature{};
    friend bool operator==(const Delta&, const Delta&) = default;
};

auto fields(Is<Delta> auto& v) {
    return std::tie(v.from, v.reset, v.records, v.head, v.signature);
}

// "Send me this log from where I stand."
struct DeltaRequest {
    NodeId origin{};
    std::uint64_t log_epoch = 0;
    std::uint64_t after = 0;
    friend bool operator==(const DeltaRequest&, const DeltaRequest&) = default;
};

auto fields(Is<DeltaRequest> auto& v) {
    return std::tie(v.origin, v.log_epoch, v.after);
}

// A version of the shared map. `ack`: the writer waits for a synced copy. `past`: an earlier
// version; the one that wins was sent before it. A receiver that does not hold the winner ignores
// it, for it may be what was deleted.
struct Entry {
    std::string key{};
    Version version{};
    bool ack = false;
    bool past = false;
    friend bool operator==(const Entry&, const Entry&) = default;
};

auto fields(Is<Entry> auto& v) {
    return std::tie(v.key, v.version, v.ack, v.past);
}

// "That version, or a higher one of its key, is synced here."
struct EntryAck {
    std::string key{};
    VersionId version = 0;
    friend bool operator==(const EntryAck&, const EntryAck&) = default;
};

auto fields(Is<EntryAck> auto& v) {
    return std::tie(v.key, v.version);
}

// Anti-entropy, first step: fingerprints of the whole version vector and of the shared map.
struct Fingerprint {
    std::uint64_t round = 0;
    std::uint64_t logs = 0;
    std::uint64_t map = 0;
    friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
};

auto fields(Is<Fingerprint> auto& v) {
    return std::tie(v.round, v.logs, v.map);
}

struct LogPosition {
    NodeId origin{};
    std::uint64_t log_epoch = 0;
    std::uint64_t seq = 0;
    friend bool operator==(const LogPosition&, const LogPosition&) = default;
};

auto fields(Is<LogPosition> auto& v) {
    return std::tie(v.origin, v.log_epoch, v.seq);
}

struct MapPosition {
    std::uint64_t key = 0;      // hash of the key
    std::uint64_t version = 0;  // hash over all versions held of it
    friend bool operator==(const MapPosition&, const MapPosition&) = default;
};

auto fields(Is<MapPosition> auto& v) {
    return std::tie(v.key, v.version);
}

// Second step, when fingerprints differ: everything we have. The receiver sends what we lack
// (deltas and entries), asks for what it lacks, and ends with DigestDone.
struct VectorDigest {
    std::uint64_t round = 0;
    bool answer = false;  // the receiver's own digest, sent back so that both sides learn
    std::vector<LogPosition> logs{};
    std::vector<MapPosition> map{};
    friend bool operator==(const VectorDigest&, const VectorDigest&) = default;
};

auto fields(Is<VectorDigest> auto& v) {
    return std::tie(v.round, v.answer, v.logs, v.map);
}

// "You have everything I had when your digest came." (Also the answer to equal fingerprints.)
// `more`: "That was as much as I send in one go. Show me where you stand once it has all come."
struct DigestDone {
    std::uint64_t round = 0;
    bool more = false;
    friend bool operator==(const DigestDone&, const DigestDone&) = default;
};

auto fields(Is<DigestDone> auto& v) {
    return std::tie(v.round, v.more);
}

// ---- The messages of large clusters. See overlay.h and
// sketch.h.

using News = std::variant<Delta, Entry>;

// The receiver takes the change, and passes it on to the members between itself and `until`.
struct Relay {
    NodeId until{};
    News news{};
    friend bool operator==(const Relay&, const Relay&) = default;
};

auto fields(Is<Relay> auto& v) {
    return std::tie(v.until, v.news);
}

struct KeyVersion {
    std::string key{};
    VersionId version = 0;
    friend bool operator==(const KeyVersion&, const KeyVersion&) = default;
};

auto fields(Is<KeyVersion> auto& v) {
    return std::tie(v.key, v.version);
}

// The changes that the sender has received lately.
struct Announcement {
    std::vector<LogPosition> logs{};
    std::vector<KeyVersion> versions{};
    friend bool operator==(const Announcement&, const Announcement&) = default;
};

auto fields(Is<Announcement> auto& v) {
    return std::tie(v.logs, v.versions);
}

// Asks for the winning version of a key.
struct EntryRequest {
    std::string key{};
    friend bool operator==(const EntryRequest&, const EntryRequest&) = default;
};

auto fields(Is<EntryRequest> auto& v) {
    return std::tie(v.key);
}

// The XOR of some positions. That of a key has no epoch.
struct SketchCell {
    std::uint64_t name = 0;
    std::uint64_t epoch = 0;
    std::uint64_t version = 0;
    std::uint64_t checksum = 0;
    friend bool operator==(const SketchCell&, const SketchCell&) = default;
};

auto fields(Is<SketchCell> auto& v) {
    return std::tie(v.name, v.epoch, v.version, v.checksum);
}

// It is sent instead of a VectorDigest.
struct Sketch {
    std::uint64_t round = 0;
    bool answer = false;
    std::vector<SketchCell> cells{};
    friend bool operator==(const Sketch&, const Sketch&) = default;
};

auto fields(Is<Sketch> auto& v) {
    return std::tie(v.round, v.answer, v.cells);
}

// A sketch was too small. The receiver sends one with that many cells, or its whole digest.
struct DigestRequest {
    std::uint64_t round = 0;
    bool answer = false;
    std::uint64_t cells = 0;
    friend bool operator==(const DigestRequest&, const DigestRequest&) = default;
};

auto fields(Is<DigestRequest> auto& v) {
    return std::tie(v.round, v.answer, v.cells);
}

using Message =
    Choice<std::variant<Delta, DeltaRequest, Entry, EntryAck, Fingerprint, VectorDigest, DigestDone,
                        Relay, Announcement, EntryRequest, Sketch, DigestRequest>>;

}  // namespace shoal::store

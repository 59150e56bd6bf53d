// The replicated registry of one node: everybody's logs and the shared map, kept equal with
// everybody else's by eager sending and anti-entropy.
//
// A pure state machine. What always holds between steps:
//   - nothing of our own is shown, sent or acknowledged before the journal has it;
//   - a foreign log stands exactly at a head its origin signed;
//   - merging is a join: order, repetition and path do not matter;
//   - at most one batch of own facts and one of client writes is with the journal at a time, so
//     what gathers meanwhile is written together (group commit).
#pragma once

#include "node/base/id.h"
#include "node/base/random.h"
#include "node/base/signer.h"
#include "node/base/time.h"
#include "store/acks.h"
#include "store/history.h"
#include "store/origin_log.h"
#include "store/overlay.h"
#include "store/own_log.h"
#include "store/schedule.h"
#include "store/shared_map.h"
#include "store/sync_times.h"
#include "store/types.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace shoal::store {

struct Config {
    Duration anti_entropy = std::chrono::seconds{5};  // +-20 %, with one random peer
    Duration ack_deadline = std::chrono::seconds{2};
    std::uint32_t ack_copies = 3;                      // W
    Duration journal_retry = std::chrono::seconds{1};  // own facts after a failed write
    // The most that one digest is answered with, apart from the last log or key. The answer waits
    // in memory until it is sent.
    std::size_t answer_bytes = 8 * 1024 * 1024;
    std::size_t tree_above = 64;    // members; see overlay.h
    std::size_t sketch_cells = 24;  // of the first sketch of an exchange
    std::size_t origins_max = 20'000;
    std::size_t keys_max = 40'000;  // all their positions fit one frame
    // In a full registry a deleted key makes room for a new one only when every member has heard of
    // the deletion, and this much later, for clocks differ. A member that is away for longer than
    // `deletion_remembered` is not waited for: if it returns, it brings back what was deleted
    // meanwhile.
    Duration deletion_spreads = std::chrono::hours{1};
    Duration deletion_remembered = std::chrono::hours{24 * 80};
    // The most that all values may take in memory. Writes of clients beyond that are refused; what
    // other nodes and the disk hold is taken all the same.
    std::size_t bytes_max = std::size_t{144} * 1024 * 1024;
    // For keys with this prefix, some older versions keep their values on disk. For others they are
    // erased, since they may be secrets.
    std::optional<std::string> history_of{};
    // For keys with this prefix, even the value that the winner replaced is erased.
    std::optional<std::string> latest_only_of{};
    // New keys with the first of these prefixes leave a 32nd of `keys_max` to more important keys,
    // those with the second leave twice that, and so on.
    std::vector<std::string> minor_prefixes{};
    History::Limits history{};
    // The most one log may hold. A larger one would not fit into one message, so nobody could pass
    // it on.
    std::size_t log_bytes_max = 1020 * 1024;
    OwnLog::Limits own{};
    std::shared_ptr<OriginLog::Pool> log_pool{};  // only in the simulator
};

class Store {
public:
    // `rows`: what the journal holds of our tables. `signer` must outlive the store.
    Store(NodeId self, const Config& config, Random random, const Signer& signer,
          const Snapshot& rows);
    ~Store();

    // The only way in. `now` never runs backwards.
    Effects step(Instant now, const Input& input);

    [[nodiscard]] Instant wakeup() const;

    // ---- what is known here

    [[nodiscard]] const Version* find(const std::string& key) const { return map_.find(key); }

    [[nodiscard]] const SharedMap& map() const { return map_; }

    // The generation of the first version of a key that is written now.
    [[nodiscard]] std::uint64_t first_generation(WallTime wall) const;

    // Null if nothing is known of that node.
    [[nodiscard]] const OriginLog* log(const NodeId& origin) const;

    [[nodiscard]] const std::map<NodeId, OriginLog>& logs() const { return logs_; }

    [[nodiscard]] const OriginLog& own_log() const { return own_.log(); }

    // What was published last of that fact is not on the disk, and so not in own_log().
    [[nodiscard]] bool is_pending(const std::string& key) const { return own_.is_pending(key); }

    // True if that node's log was given up, and the fact is among those that stand in its place.
    [[nodiscard]] bool is_in_epitaph(const NodeId& origin, const std::string& key) const {
        const auto found = remains_.find(origin);
        return found != remains_.end() && found->second.contains(key);
    }

    // Equal on two nodes that hold the same.
    [[nodiscard]] std::uint64_t logs_fingerprint() const;

    [[nodiscard]] std::uint64_t map_fingerprint() const { return map_.fingerprint(); }

    // True after HandOver, once enough other nodes have all that was written here, or no other node
    // is left.
    [[nodiscard]] bool is_handed_over() const;

    // How many of bytes_max() the values take.
    [[nodiscard]] std::size_t bytes() const { return map_.bytes(); }

    [[nodiscard]] std::size_t bytes_max() const { return config_.bytes_max; }

    [[nodiscard]] const Config& config() const { return config_; }

    // The number of keys, without the deleted ones that new keys may replace.
    [[nodiscard]] std::size_t keys_in_use(Instant now, WallTime wall) const;

    [[nodiscard]] const SyncTimes& sync_times() const { return in_step_; }

    // Why the journal refused the last batch; empty while all is well.
    [[nodiscard]] const std::string& journal_trouble() const { return journal_trouble_; }

private:
    void on(Instant now, const Start& start, Effects& out);
    void on(Instant now, const Publish& publish, Effects& out);
    void on(Instant now, std::span<const Write> writes, Effects& out);
    void on(Instant now, const Receive& receive, Effects& out);
    void on(Instant now, const PeerChanged& changed, Effects& out);
    void on(Instant now, const PeerReset& reset, Effects& out);
    void on(Instant now, const Persisted& persisted, Effects& out);
    void on(Instant now, const PersistFailed& failed, Effects& out);
    void on(Instant now, const Tick& tick, Effects& out);
    void on(Instant now, const Bury& bury, Effects& out);
    void on(Instant now, const HandOver& hand_over, Effects& out);
    void on(Instant now, const SyncWith& wanted, Effects& out);

    void hear(Instant now, NodeId from, const Delta& delta, Effects& out);
    void hear(Instant now, NodeId from, const DeltaRequest& request, Effects& out);
    void hear(Instant now, NodeId from, const Entry& entry, Effects& out);
    void hear(Instant now, NodeId from, const EntryAck& ack, Effects& out);
    void hear(Instant now, NodeId from, const Fingerprint& theirs, Effects& out);
    void hear(Instant now, NodeId from, const VectorDigest& theirs, Effects& out);
    void hear(Instant now, NodeId from, const DigestDone& done, Effects& out);
    void hear(Instant now, NodeId from, const Relay& relay, Effects& out);
    void hear(Instant now, NodeId from, const Announcement& announcement, Effects& out);
    void hear(Instant now, NodeId from, const EntryRequest& request, Effects& out) const;
    void hear(Instant now, NodeId from, const Sketch& sketch, Effects& out);

    void lose(std::map<NodeId, OriginLog>::iterator log, Effects& out);
    void clear_remains(const OriginLog& log, Effects& out);
    // True if the log's node was given up and the log has not been started anew since.
    [[nodiscard]] bool is_buried(const Head& head) const;

    // own facts
    void stage_facts(Instant now, Effects& out);
    void commit_facts(Effects& out);
    void hear_of_own(NodeId from, const Delta& delta, Effects& out);

    // client writes
    [[nodiscard]] std::size_t places_lacking(const std::string& key) const;
    [[nodiscard]] WallTime known_to_all_before(Instant now, WallTime wall) const;
    [[nodiscard]] bool has_bytes_for(const Write& write) const;
    void stage_writes(Instant now, Effects& out);
    void commit_writes(Instant now, Effects& out);
    // The versions that the writes of one batch make: for each key, in order.
    using Planned = std::map<std::string, std::vector<Version>>;
    std::optional<Version> plan(const Write& write, Planned& planned, Effects& out);
    void await_acks(Instant now, const Write& write, VersionId version, std::uint64_t gen);
    void answer_finished(Instant now, Effects& out);

    // leaving
    [[nodiscard]] bool is_writing() const;
    void hand_over(Instant now, Effects& out);

    // anti-entropy
    void sync_with(Instant now, NodeId peer, Effects& out);
    // False if not everything fitted into this answer: the rest follows with the answer to the next
    // digest.
    [[nodiscard]] bool push_what_is_lacking(NodeId to, const VectorDigest& theirs, Effects& out);
    struct Push;
    [[nodiscard]] bool push_logs(const VectorDigest& theirs, Push& push) const;
    [[nodiscard]] bool push_keys(const VectorDigest& theirs, Push& push) const;
    [[nodiscard]] Fingerprint our_fingerprint(std::uint64_t round) const;
    [[nodiscard]] VectorDigest our_digest(std::uint64_t round, bool answer) const;
    void send_digest(NodeId to, const DigestRequest& wanted, Effects& out) const;

    // True if the version is kept. `rows`: further changes to the disk that follow from it.
    bool merge(const std::string& key, const Version& version, Batch& rows, Effects& out);
    void shed(const std::string& key, Batch& rows);
    void forget_surplus(Batch& rows);
    void show(const NodeId& origin, const OriginLog& log,
              const std::vector<OriginLog::Change>& changes, Effects& out);
    void persist_lazily(Batch rows, Effects& out);

    struct HandingOver {
        std::uint64_t from = 0;   // the first exchange that covers everything; 0: none yet
        std::set<NodeId> have{};  // peers with which such an exchange has ended
    };

    struct WritesInFlight {
        Token token = 0;
        std::vector<std::pair<Write, Version>> writes{};
    };

    struct OwedAck {  // sent when an entry from a peer is on disk
        NodeId to{};
        std::string key{};
        VersionId version = 0;
    };

    // Where an answer to a digest stopped because it was too long. The next answer goes on from
    // there; otherwise entries that the peer does not take would be sent again and again.
    struct Halt {
        NodeId log{};       // the last one that was looked at
        std::string key{};  // likewise
    };

    NodeId self_;
    Config config_;
    Random random_;
    const Signer& signer_;
    Instant last_step_ = Instant::min();
    bool started_ = false;

    OwnLog own_;
    std::map<NodeId, OriginLog> logs_;  // foreign ones
    std::uint64_t foreign_fingerprint_ = 0;
    std::map<NodeId, std::uint64_t> graves_;           // up to which log_epoch each log is given up
    std::map<NodeId, std::set<std::string>> remains_;  // facts that stand in the place of a log
    SharedMap map_;
    History history_;
    Peers peers_;
    SyncTimes in_step_;
    Acks acks_;

    Batch leftovers_;  // rows of logs that did not fit their head, to be erased
    Token last_token_ = 0;
    Token facts_token_ = 0;  // own facts with the journal; 0 = none
    Instant facts_retry_at_ = kNever;
    std::string journal_trouble_;
    std::vector<Write> write_queue_;
    std::optional<WritesInFlight> writes_;
    std::map<Token, OwedAck> owed_;

    Overlay overlay_;
    Schedule schedule_;
    std::uint64_t round_ = 0;
    std::map<NodeId, std::uint64_t> rounds_;         // the exchange we began with each peer
    std::map<NodeId, std::uint32_t> calls_in_vain_;  // exchanges that broke since it last spoke
    std::map<std::pair<NodeId, bool>, Halt> halts_;  // by peer, and whether we began the exchange
    bool ever_synced_ = false;
    std::optional<HandingOver> handing_over_;
};

// One log's share of the fingerprint of all.
[[nodiscard]] std::uint64_t position_hash(const LogPosition& position);

}  // namespace shoal::store

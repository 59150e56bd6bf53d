// The writer's side of this node's own log: what is asked to be published is gathered, staged as
// one batch with a freshly signed head, and becomes the log when it is on disk. Nothing is shown or
// sent before that, so a crash can never make one (log_epoch, seq) name two contents.
//
// A journal that was lost or rolled back shows itself when others hold a head of ours we do not
// remember signing: log_epoch is raised above theirs and everything is published anew.
//
// Every node holds all logs, so each log has a budget. A fact that does not fit waits until another
// is deleted or gets smaller. Tombstones have a budget of their own and never keep a new fact out:
// when it is used up, the oldest are forgotten early, and a node that has not heard of them gets
// the whole log.
#pragma once

#include "node/base/id.h"
#include "node/base/signer.h"
#include "node/base/time.h"
#include "store/burials.h"
#include "store/origin_log.h"
#include "store/types.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::store {

class OwnLog {
public:
    struct Limits {                     // in bytes of weight(), together less than a log may have
        std::size_t live_keys = 4'000;  // Other nodes check only the bytes.
        std::size_t live_bytes = 768 * 1024;
        std::size_t tombstone_bytes = 224 * 1024;
        Duration tombstones_for = std::chrono::minutes{15};
    };

    OwnLog(NodeId self, const Signer& signer, const Limits& limits);

    void restore(OriginLog log, std::vector<Boot> boots);
    void boot(Instant now, std::uint64_t incarnation, std::uint64_t boot_nonce);

    // Queues facts, leaving out those that change nothing. Returns the keys of facts that do not
    // fit. These wait for room, unless they are too large for any log or too many wait already.
    [[nodiscard]] std::vector<std::string> publish(const std::vector<Fact>& facts);

    [[nodiscard]] bool has_changes() const { return touched_ || !queue_.empty(); }

    // Something waits and nothing is staged.
    [[nodiscard]] bool ready() const { return !staged_ && has_changes(); }

    // What was published last of that fact is not in the log yet.
    [[nodiscard]] bool is_pending(const std::string& key) const;

    // Makes the next batch out of what waits; it is staged until `commit`.
    [[nodiscard]] Batch stage(Instant now);
    [[nodiscard]] Batch staged_rows() const;  // to ask for again after a failure

    struct Committed {
        Delta delta{};
        std::vector<OriginLog::Change> changes{};
    };

    [[nodiscard]] Committed commit();

    // `seen`: a head of this log that another node holds, with a good signature. True if this
    // node's journal has forgotten it.
    [[nodiscard]] bool forgot(const Head& seen) const;
    void raise_above(const Head& seen);

    // Others have given up this log up to that epoch: publish everything anew in a higher one.
    void rise_from(std::uint64_t buried_epoch);

    // Time to drop tombstones older than the limit; kNever if there are none.
    [[nodiscard]] Instant next_sweep() const;
    void sweep(Instant now);

    [[nodiscard]] const OriginLog& log() const { return log_; }

private:
    [[nodiscard]] bool remembers(const Head& seen) const;
    [[nodiscard]] std::optional<Blob> said(const std::string& key) const;
    [[nodiscard]] bool fits(const std::string& key, const std::optional<Blob>& value) const;
    void say(const std::string& key, const std::optional<Blob>& value);
    [[nodiscard]] bool may_wait(const std::string& key, const Blob& value) const;
    void resize(const std::string& key, std::size_t size);
    void forget_surplus_tombstones();

    struct Staged {
        Delta delta{};
        Batch rows{};
    };

    NodeId self_;
    const Signer& signer_;
    Limits limits_;
    OriginLog log_;
    std::vector<Boot> boots_;
    std::uint64_t incarnation_ = 0;
    std::uint64_t boot_ = 0;
    std::uint64_t epoch_ = 1;      // of the next head
    std::uint64_t seq_above_ = 0;  // the next seq is higher than this
    std::uint64_t floor_ = 0;      // of the next head
    bool touched_ = false;         // a head is due although no fact changed
    bool reset_ = false;           // the next batch is the whole log in a new epoch
    std::map<std::string, std::optional<Blob>> queue_;  // for the next batch
    std::map<std::string, Blob> waiting_;               // for room, the newest of each key
    std::optional<Staged> staged_;
    Burials buried_;                            // tombstones, and since when on our clock
    std::map<std::string, std::size_t> sizes_;  // of what is live once the queue is written
    std::size_t live_bytes_ = 0;                // their sum
};

}  // namespace shoal::store

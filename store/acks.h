// Client writes that wait until enough nodes have them on disk: W = min(3, members) unless the
// client names a number.
#pragma once

#include "node/base/id.h"
#include "node/base/time.h"
#include "store/records.h"
#include "store/types.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace shoal::store {

using Peers = std::map<NodeId, Standing>;

class Acks {
public:
    struct Waiting {
        std::uint64_t request = 0;
        std::string key{};
        VersionId version = 0;
        std::uint64_t gen = 0;
        std::uint32_t wanted = 1;  // copies, ours included
        bool demanded = false;     // by --acks: fewer is a failure
        Instant deadline = kNever;
        Instant resend_at = kNever;  // not after the deadline; kNever if no resend is to come
        std::set<NodeId> from{};
    };

    // A write that has too few copies, and should be sent to further members.
    struct Resend {
        std::string key{};
        VersionId version = 0;
    };

    using Due = std::variant<WriteDone, Resend>;

    void wait(Waiting waiting) { waiting_.push_back(std::move(waiting)); }

    void heard(const NodeId& from, const std::string& key, VersionId version);

    // The writes that can be answered now, each with the number of copies it reached, and those to
    // send again. A write is sent again at most once: at its `resend_at`, or when it is answered
    // before that with too few copies.
    [[nodiscard]] std::vector<Due> take_due(Instant now, const Peers& peers);

    [[nodiscard]] Instant wakeup() const;

private:
    std::vector<Waiting> waiting_;
};

}  // namespace shoal::store

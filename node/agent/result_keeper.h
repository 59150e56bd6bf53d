// Keeps the results of large batches in packs (result_pack.h), so that they do not fill the log.
//
// Placement and the driver hear only of claims. The value of a claim's key is the fact under that
// key or, if there is none, the entry in its pack. Claims move into a pack within one batch of the
// log, so no node misses a result at any time, and a crash loses none.
#pragma once

#include "node/agent/result_pack.h"
#include "placement/model/view.h"
#include "store/store.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::agent {

class ResultKeeper {
public:
    ResultKeeper(const store::Store& store, const placement::View& view)
        : store_(store), view_(view) {}

    // Returns the changes of claims that this change stands for, or nothing if it is unrelated to
    // packs.
    [[nodiscard]] std::optional<std::vector<store::FactChanged>> see(
        const store::FactChanged& changed);

    // The job may have results on this node that can be packed now.
    void review(const std::string& job) { reviews_.insert(job); }

    // Placement has removed a claim of this node, which may be in a pack.
    void retract(const placement::ContainerId& id) { due_[pack_key(id.slot)].insert(id); }

    // Returns facts that must be published at once and together. The store must have been given all
    // claims that placement has published.
    [[nodiscard]] std::vector<store::Fact> take_edits();

    // Reports when the space in this node's log falls to, or rises above, the reserve that tasks
    // may not use.
    [[nodiscard]] std::optional<placement::LogSpace> take_space_change();

private:
    using Ids = std::set<placement::ContainerId>;

    struct DecodedPack {
        std::string key{};
        Blob bytes{};
        TaskResults results{};
    };

    [[nodiscard]] std::vector<store::FactChanged> see_pack(const store::FactChanged& changed);
    // The reference is valid until the next call.
    [[nodiscard]] const TaskResults& read_pack(const NodeId& origin, const std::string& key) const;
    // Returns this node's claim under that key if it can be packed now.
    [[nodiscard]] std::optional<placement::Claim> unpacked_result(const std::string& key) const;
    [[nodiscard]] Ids unpacked_results(const std::string& job) const;
    void rewrite(const std::string& key, const Ids& ids, std::vector<store::Fact>& out) const;

    const store::Store& store_;
    const placement::View& view_;
    std::map<std::pair<NodeId, std::string>, Blob> packs_;  // as they were seen last
    mutable DecodedPack last_read_;  // The claims of one pack are deleted together.
    bool was_log_low_ = false;
    std::set<std::string> reviews_;
    std::map<std::string, Ids> due_;  // by pack: the claims that enter or leave it
};

}  // namespace shoal::agent

// Facts of one kind, out of the logs of all nodes.
#pragma once

#include "store/store_view.h"

#include <string>
#include <utility>
#include <vector>

namespace shoal::agent {

// Who says it and what, of every fact whose key begins with `prefix`.
[[nodiscard]] inline std::vector<std::pair<NodeId, Blob>> facts_below(store::StoreView store,
                                                                      const NodeId& self,
                                                                      const std::string& prefix) {
    std::vector<std::pair<NodeId, Blob>> out;
    const auto add = [&](const NodeId& node, const store::OriginLog& log) {
        const auto& records = log.records();
        for (auto at = records.lower_bound(prefix);
             at != records.end() && at->first.starts_with(prefix); ++at) {
            if (!at->second.record.tombstone) out.emplace_back(node, at->second.record.value);
        }
    };
    add(self, store.own_log());
    for (const auto& [node, log] : store.logs()) {
        add(node, log);
    }
    return out;
}

}  // namespace shoal::agent

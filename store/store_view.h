// Read access to the shared map and the logs of a store. Code that only reads uses this class, so
// it is not recompiled when the private parts of the store change.
#pragma once

#include "node/base/id.h"
#include "store/origin_log.h"
#include "store/shared_map.h"
#include "store/types.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace shoal::store {

class Store;
struct Config;

// The functions are those of Store, and what they return belongs to the store.
class StoreView {
public:
    // The view is a cheap handle, like a string_view: the store must outlive it and its copies.
    StoreView(const Store& store) : store_(&store) {}  // NOLINT(google-explicit-constructor)

    [[nodiscard]] const SharedMap& map() const;
    [[nodiscard]] const Version* find(const std::string& key) const;

    [[nodiscard]] const OriginLog* log(const NodeId& origin) const;
    [[nodiscard]] const std::map<NodeId, OriginLog>& logs() const;
    [[nodiscard]] const OriginLog& own_log() const;
    [[nodiscard]] bool is_pending(const std::string& key) const;

    [[nodiscard]] std::uint64_t logs_fingerprint() const;
    [[nodiscard]] std::uint64_t map_fingerprint() const;
    [[nodiscard]] std::size_t bytes() const;
    [[nodiscard]] std::size_t bytes_max() const;
    [[nodiscard]] const Config& config() const;
    [[nodiscard]] std::size_t keys_in_use(Instant now, WallTime wall) const;
    [[nodiscard]] const std::string& journal_trouble() const;

private:
    const Store* store_;
};

}  // namespace shoal::store

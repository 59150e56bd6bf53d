#include "store/store_view.h"

#include "store/capacity.h"
#include "store/store.h"

namespace shoal::store {

const SharedMap& StoreView::map() const {
    return store_->map();
}

const Version* StoreView::find(const std::string& key) const {
    return store_->find(key);
}

const OriginLog* StoreView::log(const NodeId& origin) const {
    return store_->log(origin);
}

const std::map<NodeId, OriginLog>& StoreView::logs() const {
    return store_->logs();
}

const OriginLog& StoreView::own_log() const {
    return store_->own_log();
}

bool StoreView::is_pending(const std::string& key) const {
    return store_->is_pending(key);
}

std::uint64_t StoreView::logs_fingerprint() const {
    return store_->logs_fingerprint();
}

std::uint64_t StoreView::map_fingerprint() const {
    return store_->map_fingerprint();
}

std::size_t StoreView::bytes() const {
    return store_->bytes();
}

std::size_t StoreView::bytes_max() const {
    return store_->bytes_max();
}

const std::string& StoreView::journal_trouble() const {
    return store_->journal_trouble();
}

const Config& StoreView::config() const {
    return store_->config();
}

std::size_t StoreView::keys_in_use(Instant now, WallTime wall) const {
    return store_->keys_in_use(now, wall);
}

Capacity capacity_of(StoreView store) {
    return {store.config().keys_max, store.config().own};
}

}  // namespace shoal::store

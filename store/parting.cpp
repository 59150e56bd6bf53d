// Leaving for good: what was written on this node while it could reach no other must not go with
// it.
#include "store/store.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace shoal::store {
namespace {

// How many other nodes have to hold everything, and how many are asked at once.
constexpr std::size_t kHeirs = 2;
constexpr std::size_t kAskedMax = 4;

}  // namespace

void Store::on(Instant /*now*/, const HandOver& /*hand_over*/, Effects& /*out*/) {
    if (!handing_over_) handing_over_.emplace(HandingOver{});
}

// True if writes are still under way here, which an exchange would not cover.
bool Store::is_writing() const {
    return writes_ || !write_queue_.empty() || facts_token_ != 0 || facts_retry_at_ != kNever ||
           own_.ready();
}

// Starts exchanges with a few present nodes. Only exchanges that begin after the last write count.
// Broken ones are repeated as usual, and a node that returns gets one at once.
void Store::hand_over(Instant now, Effects& out) {
    auto& [from, have] = *handing_over_;
    if (is_writing()) {
        from = 0;
        have.clear();
        return;
    }
    if (from != 0) return;
    from = round_ + 1;
    std::vector<NodeId> here = overlay_.present();
    random_.shuffle(std::span{here});
    if (here.size() > kAskedMax) here.resize(kAskedMax);
    for (const NodeId& peer : here) {
        sync_with(now, peer, out);
    }
}

bool Store::is_handed_over() const {
    if (!handing_over_ || handing_over_->from == 0) return false;
    std::size_t here = 0;
    std::size_t heirs = 0;
    bool alone = true;
    for (const auto& [peer, standing] : peers_) {
        alone = alone && standing == Standing::Left;
        if (!present(standing)) continue;
        ++here;
        if (handing_over_->have.contains(peer)) ++heirs;
    }
    return alone || (heirs > 0 && heirs >= std::min(here, kHeirs));
}

}  // namespace shoal::store

#include "placement/coordinator/line_places.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"

#include <algorithm>

namespace shoal::placement {
namespace {

constexpr std::size_t kKeepersPerReplica = 2;

}  // namespace

void LinePlaces::heard(const NodeId& node, const Bid& bid) {
    if (bid.in_line) {
        places_.try_emplace(node);
    } else {
        places_.erase(node);
    }
}

void LinePlaces::heard(Instant now, const NodeId& node, const NoBid& no) {
    if (!no.in_line) return forget(node);
    Place& place = places_[node];
    place.will_have_room = std::ranges::count(no.reasons, Cause::Queued, &Reason::cause) != 0;
    place.keeps_room = place.keeps_room && place.will_have_room;
    if (place.will_have_room) since_ = std::min(since_, now);
}

bool LinePlaces::ask(const NodeId& node, std::size_t missing) {
    const auto found = places_.find(node);
    if (found == places_.end()) return false;
    Place& place = found->second;
    place.is_invited = place.keeps_room = false;
    const auto others = static_cast<std::size_t>(
        std::ranges::count_if(places_, [](const auto& item) { return item.second.keeps_room; }));
    place.keeps_room = place.will_have_room && others < kKeepersPerReplica * missing;
    return place.keeps_room;
}

void LinePlaces::leave(const std::string& job, const NodeId& node, Effects& out) {
    if (places_.erase(node) != 0 && !SHOAL_MUTANT(StayInLine))
        out.push_back(Send{node, Withdrawal{job}});
}

void LinePlaces::leave_all(const std::string& job, Effects& out) {
    while (!places_.empty()) {
        const NodeId node = places_.begin()->first;
        leave(job, node, out);
    }
    since_ = kNever;
}

std::set<NodeId> LinePlaces::inviting() const {
    std::set<NodeId> out;
    for (const auto& [node, place] : places_) {
        if (place.is_invited) out.insert(node);
    }
    return out;
}

Instant LinePlaces::queued_since() const {
    const auto has_promised = [](const auto& item) { return item.second.will_have_room; };
    return std::ranges::any_of(places_, has_promised) ? since_ : kNever;
}

Instant LinePlaces::awaits_room_until(Duration patience) const {
    const Instant since = queued_since();
    return since == kNever || SHOAL_MUTANT(UpdateSkipsLine) ? Instant{} : since + patience;
}

}  // namespace shoal::placement

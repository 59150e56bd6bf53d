// Derives the events of the timeline from changes of the cluster state. Several nodes observe the
// same changes, so an event is still known when the node that it concerns is down.
#pragma once

#include "membership/types.h"
#include "node/host/features/timeline/events.h"
#include "node/host/features/timeline/replica_observer.h"
#include "placement/model/view.h"
#include "store/types.h"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::timeline {

// Whether this node records the events of other nodes. In a large cluster, only a few do.
[[nodiscard]] bool is_recorder(const placement::View& view);

class Observer {
public:
    using Record = std::function<void(const Observation&)>;

    // The view must outlive the observer. Its present content is no news.
    Observer(const placement::View& view, Record record);

    void see(const Moment& moment, const membership::MemberChanged& change);
    void see(const Moment& moment, const store::FactChanged& change);
    void see(const store::EntryChanged& change);

private:
    void see_address(const NodeId& node, const std::string& address);
    void see_volume(const NodeId& node, const placement::VolumeId& volume);
    void see_move(const Moment& moment, const placement::VolumeId& volume);
    void see_note(const Moment& moment, const std::string& name);
    void record_once(const NodeId& origin, const Observation& observation);

    const placement::View& view_;
    Record record_;
    ReplicaObserver replicas_;
    std::set<NodeId> failed_;
    std::map<placement::VolumeId, WallTime> takeovers_;  // the newest `since` of each volume
    std::map<placement::VolumeId, std::pair<NodeId, WallTime>> holders_;  // with `since`
    std::map<std::string, std::string> outcomes_;  // the last event's ID, by note
    std::set<std::string> recent_ids_;
};

}  // namespace shoal::host::timeline

// Tells people what happens on a node: in the log, in the events, and in the warnings of the
// status.
#pragma once

#include "node/api/warning.h"
#include "node/host/core/event_log.h"
#include "node/host/core/member_news.h"
#include "node/host/core/sight.h"
#include "node/host/core/warnings.h"
#include "node/platform/sys/clock.h"
#include "node/platform/sys/limited_log.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::host {

class Reporter {
public:
    // The clock and the log must outlive the reporter.
    Reporter(const Clock& clock, EventLog& log, Endpoint advertised);

    // Adds an event, and logs it.
    void tell(const std::string& kind, const std::string& subject, const std::string& text);
    // Adds an event, and keeps its text among the warnings until it is resolved.
    void warn(const std::string& about, const api::Warning& warning);
    // If there is a warning about that subject, removes it and adds an event with the text.
    void resolve(const std::string& about, const std::string& text);
    // Logs a warning that others can cause, at most once in ten seconds for each kind.
    void warn_limited(const std::string& kind, const std::string& text);

    void report(const Sight& sight, const agent::MemberChanged& effect);
    void report(const ClusterView& cluster, const agent::FactChanged& effect);
    void report(const ClusterView& cluster, const agent::EntryChanged& effect);
    void report(const agent::SlotDecided& effect);
    void report(const ClusterView& cluster, const membership::Notice& effect);
    void report(const ClusterView& cluster, const store::Notice& effect);

    // While this is set, changed members come from the database of an earlier run, and are no news.
    void set_remembering(bool remembering) { remembering_ = remembering; }

    [[nodiscard]] api::Warnings warnings(const ClusterView& cluster) const;

    // The nodes whose datagrams do not pass.
    [[nodiscard]] const std::map<NodeId, Blocked>& blocked() const { return blocked_; }

private:
    void tell_member(const std::string& name, const std::string& text);
    void tell_availability(const ClusterView& cluster, const NodeId& node);
    void tell_address(const ClusterView& cluster, const std::string& address, const NodeId& node);
    void twin_seen(const ClusterView& cluster, const Endpoint& at);
    // Datagrams to and from the node pass again, or the node has left.
    void flows(const NodeId& node);

    const Clock& clock_;
    EventLog& log_;
    Endpoint advertised_;
    LimitedLog limited_;
    Warnings warnings_;
    std::map<NodeId, Blocked> blocked_;
    std::map<NodeId, std::string> closed_;  // the nodes that are not open, as last reported
    std::set<std::pair<std::string, NodeId>> held_addresses_;
    MemberNews news_;
    bool remembering_ = false;
};

}  // namespace shoal::host

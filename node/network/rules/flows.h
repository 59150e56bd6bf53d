// Flows from containers to addresses of services, and which of them end when replicas come and go.
// Pure.
//
// The kernel decides once for each flow who answers it, and keeps to that. So a flow to a replica
// that has ended is forgotten: its next packet is refused, or goes to another.
#pragma once

#include "node/network/rules/services.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::network {

struct Flow {
    std::uint32_t id = 0;  // the kernel's; taken again once the flow is gone
    Target from{};         // who began it
    Target to{};           // the service, and its port
    Answerer answerer{};
    bool answered = false;  // at least once
    bool entered = false;   // by a shared port

    friend bool operator==(const Flow&, const Flow&) = default;
};

// The difference between two translations of all services.
class Change {
public:
    Change(const std::vector<Translation>& before, const std::vector<Translation>& after);

    // False: no flow needs to be looked at.
    [[nodiscard]] bool ends_any() const;

    // True if the flow's replica has ended, or if it gets no new connections and has not answered
    // this one yet: the caller's next packet then goes to another replica.
    [[nodiscard]] bool ends(const Flow& flow) const;

    // The TCP replicas that have ended, and that no service has any more.
    [[nodiscard]] const std::set<Answerer>& gone() const { return gone_; }

    // True for a connection that was made to the address of such a replica, without a translation.
    [[nodiscard]] bool ends_direct(const Flow& flow) const;

private:
    void find_gone(const std::vector<Translation>& after);

    struct Lost {
        std::set<Answerer> ended{};
        std::set<Answerer> staying{};
    };

    std::map<Ipv4, Lost> lost_;  // by the address of the service
    std::set<Answerer> gone_;
};

// Finds replicas on other nodes that do not answer connections. In a large cluster membership needs
// seconds to find a dead node; the caller's host sees its own packets unanswered sooner.
class Silence {
public:
    // To be told, a few times a second, of all connections that nobody has answered yet. True if
    // targets() are others than before.
    bool look(const std::vector<Flow>& unanswered);

    // Listing the flows makes the kernel walk its whole table, even an empty one. Returns true if a
    // look can be left out, because nothing waits and the number of flows has not changed. That
    // number can hide a new flow behind one that has expired, so this is never true for long.
    [[nodiscard]] bool may_skip_look(std::optional<std::uint64_t> flow_count);

    // Takes the text of /proc/net/snmp before a look. Returns true if that can be left out too,
    // because nothing waits and the host has forwarded no packet since the last one.
    [[nodiscard]] bool is_host_idle(const std::string& statistics);

    [[nodiscard]] const std::set<Target>& targets() const { return targets_; }

private:
    std::map<std::uint32_t, int> asked_;  // flow -> how many looks have found it
    std::map<Target, int> silent_;        // -> for how many looks it stays so
    std::set<Target> targets_;
    std::optional<std::uint64_t> flow_count_;
    int skipped_looks_ = 0;
    std::string forwarded_;  // the number of packets, as the kernel prints it
};

}  // namespace shoal::network

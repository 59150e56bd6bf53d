// The part of the ledger that knows which replica has which host ports, and chooses the ports that
// no job names.
//
// A port that the node chose gives way to one that a job names: it counts as free for that job, and
// its replica gets another one while it runs.
#pragma once

#include "placement/model/container.h"
#include "placement/model/free_ports.h"
#include "placement/model/gateway_ports.h"
#include "placement/model/messages.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

class PortBook {
public:
    // For each PortWish of a replica, its first host port; 0: it has none.
    using HostPorts = std::vector<std::uint16_t>;

    explicit PortBook(PortPool pool) : pool_(pool) {}

    // Ports can move only where containers have networks of their own.
    void allow_moves(bool allowed) { moves_ = allowed; }

    // The node chooses none of these ports from now on. A replica that has one keeps it.
    void set_gateway(const GatewayPorts& gateway) { gateway_ = gateway; }

    [[nodiscard]] const GatewayPorts& gateway() const { return gateway_; }

    // Returns what keeps `count` more replicas from having these ports. The ports of `instead`
    // count as free.
    [[nodiscard]] std::vector<Reason> lacking(const std::vector<PortWish>& wishes,
                                              std::uint32_t count,
                                              const ContainerId& instead) const;

    // Enters the ports of a replica, and fills in those that it does not have yet.
    void add(const ContainerId& id, const Template& container, HostPorts& ports,
             const ContainerId& instead);
    // The replica has ended. It keeps its ports until remove().
    void end(const ContainerId& id);
    void remove(const ContainerId& id);

    // Keeps the ports that a job shares free of chosen ones, because this node answers there even
    // without a replica.
    void reserve(const std::string& job, const std::vector<PortWish>& wishes);

    // Returns the replicas with a chosen port that has to give way.
    [[nodiscard]] std::set<ContainerId> displaced() const;
    // Gives such a replica other ports as far as there are any. Returns true if `ports` changed.
    bool move(const ContainerId& id, const Template& container, HostPorts& ports);

    // Returns the replicas that have or share one of these ports.
    [[nodiscard]] std::set<ContainerId> holders(const job::PortSpan& span) const;

private:
    enum class Kind : std::uint8_t {
        Fixed,     // for one replica, and it cannot move
        Chosen,    // for one replica
        Shared,    // for the replicas of one job
        Reserved,  // for a job, whose name is all that `id` says
    };

    struct Entry {
        job::PortSpan span{};
        ContainerId id{};
        Kind kind = Kind::Fixed;
        friend auto operator<=>(const Entry&, const Entry&) = default;
    };

    void choose(const ContainerId& id, const Template& container, HostPorts& ports);
    void enter(const Entry& entry);
    void enter_own(const ContainerId& id, const Template& container, const PortWish& wish,
                   std::uint16_t first);
    [[nodiscard]] std::vector<const Entry*> overlapping(const job::PortSpan& span) const;
    [[nodiscard]] bool can_move(const Entry& entry) const;
    [[nodiscard]] const Entry* obstacle(const PortWish& wish, const ContainerId& instead) const;
    [[nodiscard]] std::vector<std::uint16_t> free_within(const PortWish& wish,
                                                         const ContainerId& instead) const;
    [[nodiscard]] std::set<Entry> displaced_by(const std::vector<PortWish>& wishes,
                                               const ContainerId& instead) const;
    [[nodiscard]] std::optional<Reason> lacking_for(const PortWish& wish, std::uint32_t count,
                                                    const ContainerId& instead) const;
    [[nodiscard]] std::vector<Reason> lacking_in_pool(const std::vector<PortWish>& wishes,
                                                      std::uint32_t count,
                                                      const ContainerId& instead) const;
    [[nodiscard]] FreePorts free_beside(const std::vector<PortWish>& wishes) const;

    PortPool pool_;
    GatewayPorts gateway_;
    bool moves_ = false;
    std::uint16_t next_ = 0;
    std::set<Entry> entries_;
    std::uint32_t longest_ = 1;  // No entry has more ports, which bounds the search for overlaps.
    std::map<ContainerId, std::vector<Entry>> by_replica_;
    std::set<ContainerId> ending_;
    std::set<ContainerId> displaced_;
};

}  // namespace shoal::placement

// Services that shoal did not start and that were registered with this node. It checks them, says
// in its log how they are, and forgets those that were ill for too long.
#pragma once

#include "node/catalog/binding.h"
#include "node/catalog/leases.h"
#include "node/catalog/takeover.h"
#include "node/host/core/node.h"
#include "node/host/features/services/checker.h"
#include "node/host/features/services/registrations.h"
#include "node/host/features/services/takeover_candidates.h"
#include "node/platform/sys/alarm.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

class Leases {
public:
    // They share this node's log with its replicas, which need their room.
    static constexpr std::size_t kMost = 1'000;
    static constexpr std::size_t kBytesMost = std::size_t{480} * 1024;

    // `node` must outlive it.
    Leases(asio::io_context& loop, Node& node);

    // The node is in a cluster: resumes the registrations in its log, and starts their checks.
    void begin();
    // The node has left its cluster: forgets all registrations.
    void end();

    // Registers a service, or changes one, and returns its id. Checks that stay the same keep their
    // results, and so does maintenance unless `wish` has a reason. Malformed: says what is wrong;
    // Conflict: a job has the name; TooLarge: there are too many; Unavailable: this node is in no
    // cluster.
    [[nodiscard]] Result<std::string> take(catalog::Registration wish);

    // A service's own word of its health, for the check at that place among its checks. False:
    // nobody registered that here.
    bool hear(const std::string& id, catalog::Health health, const std::string& output,
              std::size_t check = 0);

    // Takes it out of service without forgetting it, or back in. False: nobody registered it here.
    bool set_maintenance(const std::string& id, bool on, const std::string& reason = "");

    // Deregisters it, also at the nodes that held it before. False: nobody had registered it here.
    bool drop(const std::string& id);

    // Ends a service that a silent node holds, for as long as that node is silent. False: there is
    // no room for that in this node's log.
    bool revoke(const catalog::Registration& ended);

    [[nodiscard]] const catalog::Registration* find(const std::string& id) const;

    // What was registered with this node under an ID as its client sent it or as it is listed, in
    // any service.
    [[nodiscard]] std::vector<const catalog::Registration*> with_client_id(
        const std::string& id) const;

    // The one of those that the requester means, among those that `is_eligible` accepts. Returns
    // null if there is none.
    [[nodiscard]] const catalog::Registration* find_for(
        const catalog::Requester& requester, const std::string& id,
        const std::function<bool(const catalog::Registration&)>& is_eligible) const;

    // The same as with_client_id() for the other nodes.
    [[nodiscard]] std::vector<catalog::Lease> elsewhere(const std::string& client_id) const;

    struct CheckOf {
        std::string id{};
        std::size_t check = 0;
    };

    // The checks with this ID. Clients may give the same one to checks of several services.
    [[nodiscard]] std::vector<CheckOf> with_check(const std::string& check_id) const;

private:
    using Time = std::chrono::steady_clock::time_point;

    struct Lease {
        catalog::Registration what{};
        std::vector<Probe> probes{};
        Time ill_since{};  // critical without a break
        std::size_t bytes = 0;
        Time outputs_paid{};    // limits how often new output alone is published
        WallTime registered{};  // when a client last registered it with this agent
        catalog::BoundState state = catalog::BoundState::Listed;
    };

    void tend();
    void tend(Lease& lease, std::size_t check, Time now);
    void keep(catalog::Registration what);
    [[nodiscard]] bool has_room(const catalog::Registration& what) const;
    void share();
    void share(const std::string& prefix);
    bool publish_revocations(const std::vector<catalog::Revocation>& revocations);
    void revoke_finally(const catalog::Registration& ended);
    void erase(const std::string& id);
    void judge_by_hosts();
    void resume();
    void judge(Lease& lease, std::size_t check, Finding finding);
    void publish(Lease& lease);
    [[nodiscard]] catalog::BoundState state_of(const catalog::Registration& what) const;
    [[nodiscard]] Result<void> check_binding(const catalog::Registration& wish,
                                             const std::vector<catalog::Lease>& others) const;
    void begin_binding(const catalog::Registration& what);
    void follow_replicas();
    void watch_replicas();

    Node& node_;
    Checker checker_;
    Alarm alarm_;
    catalog::TakeoverSchedule takeover_;
    TakeoverCandidates candidates_;
    std::map<std::string, Lease> all_;
    bool is_planning_ = false;
    RegistrationReader reader_;
    placement::SelfRegistrations registered_;  // what placement was last told
    std::shared_ptr<bool> watch_;              // exists while a change of the replicas is awaited
};

}  // namespace shoal::host

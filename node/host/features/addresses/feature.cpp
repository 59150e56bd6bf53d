#include "node/host/features/addresses/feature.h"

#include "node/host/core/node_names.h"
#include "node/host/features/addresses/driver.h"
#include "node/host/features/addresses/port_watch.h"
#include "node/host/features/addresses/routes.h"
#include "node/host/features/gateway/feature.h"
#include "node/host/features/gateway/supervisor.h"
#include "placement/addresses/serving_faults.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>

namespace shoal::host {
namespace {

constexpr std::array kAddressRoutes{
    route<api::kListAddresses, addresses::list_all>(),
    route<api::kTakeAddress, addresses::take_one>(),
    route<api::kPutAddress, addresses::put_one>(),
    route<api::kRemoveAddress, addresses::delete_one>(),
};

// This node's fact about a removed address shows that the host may still have it.
std::vector<std::string> addresses_to_drive(const placement::View& view) {
    std::vector<std::string> out;
    for (const auto& [name, address] : view.addresses) {
        if (address.spec || address.nodes.contains(view.self)) out.push_back(name);
    }
    return out;
}

// The fault of the holder comes first, because clients notice it.
std::string warning_about(const ClusterView& cluster, const api::FloatingAddress& address) {
    std::string fault;
    for (const auto& [node, state] : cluster.view().addresses.at(address.address).nodes) {
        const bool counts = state.fails_clients && cluster.view().is_present(node);
        if (counts && (fault.empty() || state.holds))
            fault = display_name(cluster, node) + " " + state.problem;
    }
    return fault + (fault.empty() || address.note.empty() ? "" : "; ") + address.note;
}

}  // namespace

struct AddressesFeature::Drivers {
    Alarm alarm;
    bool changes_host = false;
    std::map<std::string, std::shared_ptr<addresses::Driver>> by_name{};
    std::shared_ptr<addresses::PortWatch> ports = std::make_shared<addresses::PortWatch>();
};

AddressesFeature::AddressesFeature(asio::io_context& loop, Node& node,
                                   const GatewayFeature& gateway)
    : Feature(kAddressRoutes), loop_(loop), node_(node), gateway_(gateway) {}

AddressesFeature::~AddressesFeature() {
    if (!drivers_) return;
    for (const auto& [name, driver] : drivers_->by_name) {
        driver->stop();
    }
}

void AddressesFeature::begin(Member& member) {
    drivers_ = std::make_shared<Drivers>(Drivers{Alarm{loop_}, member.birth().facts.routes});
    poll();
}

void AddressesFeature::end() {
    const auto drivers = std::exchange(drivers_, nullptr);
    if (!drivers || !drivers->changes_host) return;
    for (const auto& [name, driver] : drivers->by_name) {
        const auto address = network::parse_ipv4(name);
        const auto removed = address ? addresses::remove_floating(*address) : Result<void>{};
        if (!removed) spdlog::warn("{}", removed.error().detail);
    }
}

void AddressesFeature::poll() {
    Member& member = *node_.member();
    const std::weak_ptr<Drivers> weak = drivers_;
    std::erase_if(drivers_->by_name, [](const auto& one) { return one.second->has_ended(); });
    if (drivers_->by_name.empty() && addresses_to_drive(member.cluster().view()).empty()) {
        drivers_->ports->rest(member);
        return node_.changes().await({std::string{placement::kAddressPrefix}},
                                     node_.changes().now(), std::chrono::years{100}, [this, weak] {
                                         if (!weak.expired()) poll();
                                     });
    }
    member.birth().disks->run(
        {addresses::kLinksPlace, "listing links"}, [] { return addresses::list_host_links(); },
        [this, weak](const Result<addresses::HostLinks>& links) {
            if (weak.expired()) return;
            drivers_->alarm.set_in(std::chrono::seconds{1}, [this] { poll(); });
            if (!links) return spdlog::warn("{}", links.error().detail);
            update(*links);
        });
}

void AddressesFeature::update(const addresses::HostLinks& links) {
    Member& member = *node_.member();
    for (const auto& name : addresses_to_drive(member.cluster().view())) {
        auto& driver = drivers_->by_name[name];
        if (!driver) driver = std::make_shared<addresses::Driver>(loop_, member, name);
    }
    for (const auto& [name, driver] : drivers_->by_name) {
        driver->update(links, gateway_fault(name, driver->state().target),
                       drivers_->ports->closed());
    }
    const auto is_candidate = [](const auto& one) { return one.second->state().candidate; };
    if (std::ranges::none_of(drivers_->by_name, is_candidate)) return drivers_->ports->rest(member);
    drivers_->ports->probe(member, gateway_.supervisor(), links);
}

std::string AddressesFeature::gateway_fault(const std::string& name,
                                            const std::string& target) const {
    const auto& report = gateway_.supervisor().report();
    const bool is_starting =
        report.snapshot->now.ms == 0 && !node_.member()->cluster().view().routed.empty();
    if (!is_starting && report.snapshot->wanted.table.empty()) return {};
    const std::string& option = node_.options().gateway;
    if (option != "on" && option != name && option != target)
        return "runs with --gateway " + option;
    if (gateway_.supervisor().is_hung()) return std::string{placement::kHungGateway};
    return report.is_running ? "" : "has no running gateway";
}

Result<void> AddressesFeature::take_over(const std::string& name) {
    const auto driver = drivers_->by_name.find(name);
    if (driver != drivers_->by_name.end()) return driver->second->take_over();
    return fail(Errc::Unavailable, "this node is still checking the address");
}

api::Warnings AddressesFeature::warnings(const Member& member) const {
    api::Warnings out;
    for (const auto& address : addresses::view_all(member.cluster())) {
        const auto text = warning_about(member.cluster(), address);
        if (text.empty()) continue;
        out.push_back({"floating-address",
                       "address " + address.address + ": " + text + "; see 'shoal address ls'"});
    }
    return out;
}

}  // namespace shoal::host

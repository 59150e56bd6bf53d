// What keeps the network as it should be, and what removes it.
#include "node/network/netlink/conntrack.h"
#include "node/network/netlink/files.h"
#include "node/network/network.h"

#include <algorithm>
#include <utility>

namespace shoal::network {
namespace {

void note(WatchReport& report, const Result<std::vector<std::string>>& step) {
    if (step) {
        report.restored.insert(report.restored.end(), step->begin(), step->end());
    } else {
        report.failed.push_back(step.error().detail);
    }
}

void note(WatchReport& report, const Result<std::string>& step) {
    if (!step) {
        report.failed.push_back(step.error().detail);
    } else if (!step->empty()) {
        report.restored.push_back(*step);
    }
}

Result<void> clear_links(const Names& names, std::vector<std::string>& cleared) {
    auto kernel = Netlink::routing();
    if (!kernel) return fail(kernel.error());
    const auto there = links(*kernel);
    if (!there) return fail(there.error());
    for (const Link& link : *there) {
        if (link.name != names.bridge && !link.name.starts_with(names.link_prefix)) continue;
        if (auto removed = remove_link(*kernel, link.name); !removed) return removed;
        cleared.push_back("link " + link.name);
    }
    return {};
}

Result<void> clear_folder(const std::string& folder, std::vector<std::string>& cleared) {
    const auto names = list_directory(folder);
    if (!names) return fail(names.error());
    for (const std::string& name : *names) {
        std::string path = folder;
        path.append("/").append(name);
        if (auto gone = RunDirectory::remove_stray(path); !gone) return gone;
        cleared.push_back(std::move(path));
    }
    return {};
}

}  // namespace

WatchReport Network::watch() {
    const std::lock_guard lock{mutex_};
    WatchReport report;
    note(report, forwarding_.ensure());
    const auto known = firewall_.notices();
    repair_rules(report);  // before the bridge, as at the start
    for (const auto& notice : firewall_.notices()) {
        if (std::ranges::count(known, notice) == 0) report.noticed.push_back(notice);
    }
    if (watch_.begin_check()) {
        note(report, ensure_bridge(kernel_, bridge_));
        repair_links(report);
        note(report, tunnel_.ensure(kernel_));
    } else {
        repair_switches(report);
    }
    entrances_.try_again();
    note(report, translate().transform([] { return std::string{}; }));
    note(report, slots_.store().transform([] { return std::string{}; }));
    report.failed = watch_.end_check(std::move(report.failed));
    return report;
}

void Network::repair_rules(WatchReport& report) {
    const auto checked = firewall_.check(mappings());
    note(report, checked);
    const bool services = checked && std::ranges::any_of(*checked, [&](const std::string& what) {
                              return what.find(names_.services) != std::string::npos;
                          });
    // What was sent meanwhile went nowhere, and would for as long as it goes on.
    if (!services) return;
    (void)forget_datagrams_within(bridge_.services);
    for (const Entrance& one : entrances_.open()) {
        (void)forget_datagrams_to({.protocol = one.port.first, .host_port = one.port.second});
    }
}

void Network::repair_links(WatchReport& report) {
    std::vector<Wire> wires;
    for (const auto& entry : records_) {
        wires.push_back(wire_of(entry.second));
    }
    for (const auto& step : repair(kernel_, bridge_, wires)) {
        note(report, step);
    }
}

// The kernel sends no notification when one of these changes.
void Network::repair_switches(WatchReport& report) const {
    note(report, ensure_switches(bridge_.name));
    for (const auto& entry : records_) {
        note(report, ensure_switches(link_name(names_, bridge_.subnet, entry.second.address)));
    }
    if (!tunnel_.routed().empty()) note(report, ensure_switches(names_.tunnel));
}

// A run killed while it attached a container may have left any part of it undone.
void Network::complete_links(WatchReport& report) {
    for (const auto& entry : records_) {
        const auto done = configure(kernel_, bridge_, wire_of(entry.second));
        if (!done) {
            report.failed.push_back("container " + entry.first + ": " + done.error().detail);
        }
    }
}

Result<std::vector<std::string>> Network::clear(const NodeId& node, const std::string& run_dir) {
    const Names names = names_of(node);
    auto cleared = Firewall::clear(names);
    if (!cleared) return cleared;
    if (auto gone = clear_links(names, *cleared); !gone) return fail(gone.error());
    for (const char* folder : {"/netns", "/containers"}) {
        if (auto gone = clear_folder(run_dir + folder, *cleared); !gone) return fail(gone.error());
    }
    const RunDirectory run{run_dir};
    if (auto gone = remove_file(run.services_path()); !gone) return fail(gone.error());
    if (auto gone = remove_file(run.tunnelled_path()); !gone) return fail(gone.error());
    // Last: until then it says what remains to be cleared.
    if (auto gone = run.forget_owner(); !gone) return fail(gone.error());
    return cleared;
}

}  // namespace shoal::network

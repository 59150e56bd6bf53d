#include "cli/deploy/project_tree.h"

#include "cli/deploy/share_plan.h"
#include "cli/deploy/volume_plan.h"
#include "cli/jobs/batches.h"
#include "cli/jobs/exited.h"
#include "cli/jobs/release.h"
#include "cli/jobs/settling.h"
#include "cli/text/human.h"
#include "cli/text/port_text.h"
#include "cli/text/text.h"
#include "node/compose/render.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>
#include <string_view>

namespace shoal::cli {
namespace {

constexpr std::size_t kPlacesMax = 20;  // nobody reads more; `shoal ps` has them all

// Ports at which there is mostly a page for a browser.
constexpr std::array<std::uint16_t, 14> kHttpPorts = {80,   3000, 4000, 4200, 5000, 5173, 8000,
                                                      8008, 8080, 8081, 8088, 8888, 9000, 9090};
constexpr std::array<std::uint16_t, 2> kHttpsPorts = {443, 8443};

std::string service_of(const Step& step) {
    return value_in(step.job.labels, compose::kServiceLabel);
}

std::string shown_source(const std::string& type, const std::string& source,
                         const std::vector<HostFolder>& folders) {
    if (type == "docker-socket") {
        return source.empty() ? "Docker socket" : fmt::format("Docker socket for {}", source);
    }
    for (const auto& folder : folders) {
        if (folder.volume != source || folder.moved) continue;
        return folder.path + (folder.node.empty() ? " on this node" : " on " + folder.node);
    }
    return source;
}

// What outlives a container or comes from outside it, "shop_data -> /data:ro"; memory does not.
std::vector<std::string> mounts_of(const Job& job, const std::vector<HostFolder>& folders) {
    std::vector<std::string> out;
    for (const auto& mount : job.mounts) {
        auto source = shown_source(mount.type, mount.source, folders);
        if (source.empty() || mount.type == "scratch") continue;
        if (!mount.subpath.empty()) source.append("/").append(mount.subpath);
        const auto line =
            fmt::format("{} -> {}{}", source, mount.target, mount.read_only ? ":ro" : "");
        if (std::ranges::count(out, line) == 0) out.push_back(line);
    }
    return out;
}

std::vector<std::string> reachable_ports(const api::Slot& slot, const std::string& host) {
    if (host.empty() || has_exited(slot)) return {};
    return host_ports_of(slot);
}

// "migrate (init)", "proxy (companion)"
std::vector<std::string> additional_containers(const Job& job) {
    std::vector<std::string> out;
    out.reserve(job.containers.size());
    for (const auto& one : job.containers) {
        out.push_back(fmt::format("{} ({})", one.name, one.role));
    }
    return out;
}

std::vector<std::string> nodes_of(const Job& job) {
    std::set<std::string> out;
    for (const auto& slot : job.slots) {
        if (!slot.node.empty()) out.insert(slot.node);
    }
    return {out.begin(), out.end()};
}

// "3 replicas", and "4 -> 1 replica" where that is a change.
std::string replicas_of(const Step& step) {
    if (is_global(step.job)) return "one replica on each node";
    const auto wanted = step.job.replicas;
    const bool same = step.kind != Step::Kind::Change || is_global(step.there) ||
                      !step.there.json.contains("replicas") || step.there.replicas == wanted;
    return (same ? "" : fmt::format("{} -> ", step.there.replicas)) + counted(wanted, "replica");
}

void branch(std::string& out, std::string_view what, const std::vector<std::string>& items) {
    if (items.empty()) return;
    out += fmt::format("    {:<8} {}\n", what, printable(join(items, ", ")));
}

void add_share_branches(std::string& out, const Job& job) {
    for (const auto& line : share_lines(job)) {
        branch(out, "share", {line});
    }
}

void add_trigger_branches(std::string& out, const Job& job) {
    if (!specifies_trigger(job)) return;
    if (job.schedule.empty()) {
        branch(out, "runs", {job.manual == "only" ? "on request" : "as a dependency"});
    } else {
        branch(out, "schedule", {api::schedules_text(nlohmann::json(Json(job.schedule)))});
    }
    std::vector<std::string> dependencies;
    for (const auto& after : job.after) {
        dependencies.push_back(fmt::format("{} is {}", after.job, after.condition));
    }
    branch(out, "after", dependencies);
}

// "restart, environment.MODE; its containers are replaced"
std::vector<std::string> changes_of(const Step& step) {
    std::vector<std::string> out;
    out.reserve(step.differences.size());
    for (const auto& change : step.differences) {
        out.push_back(change.field);
    }
    const bool has_constraints = std::ranges::find(out, "constraints") != out.end();
    if (out.size() > kPlacesMax) {
        out.resize(kPlacesMax);
        out.push_back(fmt::format("and {} more", step.differences.size() - kPlacesMax));
    }
    if (replaces_containers(step)) out.back() += "; its containers are replaced";
    if (reloads_containers(step)) out.back() += "; its containers are reloaded";
    if (has_constraints) {
        out.back() += is_global(step.job) ? "; replicas on excluded nodes stop"
                                          : "; replicas on excluded nodes move";
        const bool has_volume = !is_global(step.job) && !volume_mounts(step.job).empty();
        if (has_volume) out.back() += ", unless a volume holds them";
    }
    return out;
}

// Why an unchanged service is started, or why it is left as it is.
std::vector<std::string> exit_notes_of(const Step& step) {
    if (step.kind == Step::Kind::Change && step.there.expired) {
        return {"it has expired, and is renewed"};
    }
    if (step.kind == Step::Kind::Start) return {"its replicas have exited or failed"};
    if (step.kind != Step::Kind::Keep) return {};
    if (release_state(step.there) == "paused") return {paused_hint(step.there)};
    if (!has_exited_replicas(step.there)) return {};
    return {rerun_hint(step.there)};
}

// "10.0.0.1:7373" -> "10.0.0.1"
std::string host_of(const std::string& address) {
    return address.substr(0, address.rfind(':'));
}

bool is_among(std::uint16_t port, std::span<const std::uint16_t> ports) {
    return std::find(ports.begin(), ports.end(), port) != ports.end();
}

// "http" or "https"; empty: a browser has no business there, as far as one can tell.
std::string scheme_of(const PublishedPort& port, const std::string& said) {
    if (port.udp || port.count > 1) return {};
    if (!said.empty()) return said == "http" || said == "https" ? said : std::string{};
    if (is_among(port.container_port, kHttpPorts)) return "http";
    return is_among(port.container_port, kHttpsPorts) ? "https" : "";
}

std::string place_of(const PublishedPort& port, const std::string& said,
                     const std::string& host_port, const std::string& host) {
    const auto scheme = scheme_of(port, said);
    return fmt::format("{}{}:{}{}", scheme.empty() ? "" : scheme + "://",
                       port.host_ip.empty() ? host : port.host_ip, host_port,
                       port.udp ? "/udp" : "");
}

// What the file says is spoken at a port, by the text of the port in the job.
std::map<std::string, std::string> protocols_of(const compose::Project& project, const Job& job) {
    std::map<std::string, std::string> out;
    for (const auto& service : project.services) {
        if (compose::job_name(project.name, service.name) != job.name) continue;
        out = service.app_protocols;
    }
    return out;
}

}  // namespace

std::string project_tree(const ComposeFile& file, const std::vector<Step>& steps,
                         const std::vector<HostFolder>& folders, bool show_values) {
    auto out = printable(fmt::format("project {}, from {}", file.project.name, file.file)) + "\n";
    const auto kept = count_kept(steps);
    const bool too_many = kept > kKeptShownMax;
    for (const auto& step : steps) {
        if (too_many && step.kind == Step::Kind::Keep) continue;
        const auto& job = step.job;
        out += fmt::format("  {} {}: {} of {}\n", to_string(step.kind), printable(service_of(step)),
                           replicas_of(step), printable(short_image(job.image)));
        if (step.kind != Step::Kind::Remove) {
            branch(out, "with", additional_containers(job));
            branch(out, "ports", job.ports);
            add_trigger_branches(out, job);
            branch(out, "volumes", mounts_of(job, folders));
            add_share_branches(out, job);
        }
        branch(out, "changes", changes_of(step));
        for (const auto& change : step.differences) {
            branch(out, "", {api::change_text(change, show_values)});
        }
        branch(out, "status", exit_notes_of(step));
        branch(out, "now on", nodes_of(step.there));
    }
    if (too_many) out += fmt::format("  keep {} others unchanged\n", kept);
    return out;
}

std::string list_of_places(const compose::Project& project, const std::vector<Job>& jobs,
                           const std::vector<ClusterNode>& nodes) {
    std::map<std::string, std::string> hosts;
    for (const auto& node : nodes) {
        hosts[node.name] = host_of(node.address);
    }
    std::string out;
    std::size_t count = 0;
    for (const auto& job : jobs) {
        const auto& wishes = job.ports;
        auto protocols = protocols_of(project, job);
        for (const auto& slot : job.slots) {
            const auto& host = hosts[slot.node];
            const auto given = reachable_ports(slot, host);
            for (std::size_t i = 0; i < wishes.size() && i < given.size(); ++i) {
                const auto port = parse_published(wishes[i]);
                if (!port || ++count > kPlacesMax) continue;
                out +=
                    printable(fmt::format("{}  {}", slot_name(job.name, slot),
                                          place_of(*port, protocols[wishes[i]], given[i], host))) +
                    "\n";
            }
        }
    }
    if (count > kPlacesMax) out += fmt::format("and {} more: shoal ps\n", count - kPlacesMax);
    return out;
}

}  // namespace shoal::cli

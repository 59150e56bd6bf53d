#include "node/job/newer.h"

#include "node/base/trace.h"
#include "node/job/docker_socket.h"
#include "node/job/members.h"
#include "node/job/platform.h"
#include "node/job/pod.h"
#include "node/job/port_range.h"
#include "node/job/shares.h"
#include "node/job/stored_files.h"

#include <algorithm>

namespace shoal::job {
namespace {

struct Said {
    std::string name{};
    std::uint32_t level = kFirstLevel;
    std::uint64_t value = 0;  // a hash of it
};

// Every member, those of objects in it as "process.user".
struct Collector {
    std::vector<Said>& out;
    std::string object{};

    void operator()(const Member& member, form::Sparse /*how*/, const auto& field) const {
        each_member(field, Collector{out, object + member.name + "."});
    }

    void operator()(const Member& member, const auto& /*how*/, const auto& field) const {
        TraceHash hash;
        hash.add(field);
        out.push_back({object + member.name, member.level, hash.value()});
    }
};

std::vector<Said> members_of(const Spec& spec) {
    std::vector<Said> out;
    each_member(spec, Collector{out});
    return out;
}

void add_newer_routes(std::uint32_t level, const Spec& spec, std::vector<std::string>& out) {
    if (level < kReservationLevel) return;  // Lower levels know no routes at all.
    const auto members = [](const Route& route) {
        std::vector<Said> all;
        each_member(route, Collector{all, "routes."});
        return all;
    };
    static const auto kUsual = members({});
    for (const Route& route : spec.routes) {
        const auto said = members(route);
        for (std::size_t i = 0; i < said.size(); ++i) {
            if (said[i].level > level && said[i].value != kUsual[i].value)
                out.push_back(said[i].name);
        }
    }
    if (level < kProjectReleaseLevel && spec.route_state.moves_sticky)
        out.emplace_back("move_sticky");
}

void add_newer_containers(std::uint32_t level, const Spec& spec, std::vector<std::string>& out) {
    if (level < kReservationLevel) return;  // Lower levels know no additional containers.
    for (const PodContainer& container : spec.container.containers) {
        Spec alone;
        alone.container.process = container.process;
        for (const auto& name : members_above(level, alone)) {
            out.push_back("containers." + name);
        }
        if (level >= kCompanionOrderLevel) continue;
        if (container.restart != CompanionRestart::AsJob) out.emplace_back("containers.restart");
        if (!container.after.empty()) out.emplace_back("containers.after");
        if (container.must_complete) out.emplace_back("containers.must_complete");
    }
}

void add_newer_mounts(const std::vector<Mount>& mounts, std::vector<std::string>& out) {
    const auto is_scratch = [](const Mount& mount) { return mount.kind == MountKind::Scratch; };
    const auto has_subpath = [](const Mount& mount) { return !mount.subpath.empty(); };
    if (has_share(mounts)) out.emplace_back("NFS or CIFS share");
    if (std::ranges::any_of(mounts, is_scratch)) out.emplace_back("scratch volume");
    if (std::ranges::any_of(mounts, is_docker_socket)) out.emplace_back("Docker socket");
    if (std::ranges::any_of(mounts, has_subpath)) out.emplace_back("subpath");
}

void add_newer_probes_and_schedules(const Spec& spec, std::vector<std::string>& out) {
    const auto follows = [](const Probe& probe) { return probe.check.follow_redirects; };
    if (std::ranges::any_of(spec.container.probes, follows)) out.emplace_back("follow_redirects");
    if (std::ranges::count(spec.schedule, Concurrency::Replace, &Schedule::concurrency) != 0) {
        out.emplace_back("concurrency: replace");
    }
}

void add_newer_names_and_constraints(const Spec& spec, std::vector<std::string>& out) {
    const auto is_named = [](const ServicePort& port) { return !port.name.empty(); };
    for (const ServiceName& service : spec.naming.services) {
        if (std::ranges::any_of(service.ports, is_named)) out.emplace_back("services.ports.name");
    }
    if (std::ranges::count(spec.constraints, Constraint::Op::In, &Constraint::op) != 0) {
        out.emplace_back("a constraint with several values");
    }
}

void add_newer_network_and_owners(std::uint32_t level, const Template& container,
                                  std::vector<std::string>& out) {
    if (level < kNoNetworkLevel && container.process.no_network) {
        out.emplace_back("process.network: none");
    }
    if (level < kUserOwnedLevel &&
        (std::ranges::any_of(container.files, &File::user_owned) ||
         std::ranges::any_of(container.secrets, &SecretMount::user_owned))) {
        out.emplace_back("user_owned");
    }
}

}  // namespace

std::vector<std::string> members_above(std::uint32_t level, const Spec& spec) {
    static const std::vector<Said> kUsual = members_of(Spec{});
    const auto said = members_of(spec);
    std::vector<std::string> out;
    if (level < kReservationLevel && needs_stored_files(spec))
        out.emplace_back("files over 64 KiB");
    if (level < kReservationLevel && spec.on_volume_loss == OnVolumeLoss::Standby) {
        out.emplace_back("on_volume_node_loss: standby");
    }
    for (std::size_t i = 0; i < said.size(); ++i) {
        if (said[i].level > level && said[i].value != kUsual[i].value) out.push_back(said[i].name);
    }
    if (level < kReservationLevel) add_newer_mounts(spec.container.mounts, out);
    if (level < kProjectReleaseLevel) {
        add_newer_probes_and_schedules(spec, out);
        add_newer_names_and_constraints(spec, out);
    }
    if (level < kSafeDefaultsLevel && spec.on_partition == OnPartition::Run)
        out.emplace_back("on_partition: run");
    add_newer_network_and_owners(level, spec.container, out);
    add_newer_routes(level, spec, out);
    add_newer_containers(level, spec, out);
    const auto& ports = spec.container.ports;
    if (level < kReservationLevel && std::any_of(ports.begin(), ports.end(), is_range)) {
        out.emplace_back("port range");
    }
    if (level < kReservationLevel && std::ranges::any_of(spec.constraints, selects_architecture)) {
        out.emplace_back("platform");
    }
    // Older nodes run on amd64, so they need not know that an image has other variants too.
    if (level < kReservationLevel && !has_architecture(spec.container.architectures, kAmd64)) {
        out.emplace_back("an image without a variant for linux/amd64");
    }
    return out;
}

}  // namespace shoal::job

#include "node/compat/docker/snapshot.h"

#include "node/access/ownership.h"
#include "node/agent/facts.h"
#include "node/agent/subnets.h"
#include "node/catalog/answers.h"
#include "node/host/core/node_names.h"
#include "node/job/docker_name.h"
#include "node/job/platform.h"
#include "node/job/pod.h"
#include "node/job/words.h"
#include "node/runtime/docker_id.h"
#include "node/runtime/host_name.h"

#include <asio/ip/address_v4.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace shoal::host::docker {
namespace {

using placement::Claim;
using placement::ClaimState;
using Workloads = std::vector<std::shared_ptr<const Workload>>;

bool shows_project(const Scope& scope, const Workload& workload) {
    return scope.projects.empty() || std::ranges::all_of(workload.projects, [&](const auto& one) {
               return std::ranges::count(scope.projects, one) != 0;
           });
}

// The projects that a deploy token needs to read the logs and the variables of the job.
std::vector<std::string> projects_to_manage(const placement::View& view, const job::Spec& spec) {
    access::Grant grant{.role = access::Role::Deploy};
    grant.projects.emplace_back(job::project_of(spec.name));
    for (const auto* version : {&spec, view.wish(spec.name)}) {
        if (version == nullptr) continue;
        const auto& mounts = version->container.mounts;
        const auto socket = std::ranges::find_if(mounts, job::is_docker_socket);
        if (socket == mounts.end()) continue;
        std::ranges::copy(job::visible_projects(*socket), std::back_inserter(grant.projects));
    }
    const bool is_for_tokens = access::check_job_name(grant, view, spec.name) &&
                               access::check_host_access(grant, view, spec);
    if (!is_for_tokens) grant.projects.emplace_back();
    return grant.projects;
}

bool shows_container(const Scope& scope, const Container& container) {
    return shows_project(scope, *container.workload) &&
           (container.node->is_self || !scope.options.own_node_only);
}

std::map<std::string, std::string> networks_of(const job::Spec& spec) {
    if (spec.container.process.no_network) return {{"none", docker_id({.name = "none"})}};
    auto names = spec.naming.networks;
    const std::string project{job::project_of(spec.name)};
    if (!project.empty() && !spec.naming.isolated) names.push_back(project + "_default");
    if (names.empty()) names.emplace_back("bridge");
    std::map<std::string, std::string> out;
    for (const auto& name : names) {
        out[name] = docker_id({.name = name});
    }
    return out;
}

// The main container comes first.
Workloads workloads_of(const placement::View& view, const job::Spec& spec) {
    Workloads out;
    for (const auto& key : job::container_keys(spec.container)) {
        Workload one{.spec = spec, .key = key, .networks = networks_of(spec)};
        one.projects = projects_to_manage(view, spec);
        one.service_id = job::service_field(spec.name, {}, ".Service.ID").value_or("");
        one.service_name = job::service_field(spec.name, {}, ".Service.Name").value_or("");
        const auto& labels = spec.container.labels;
        if (const auto name = labels.find(job::docker_name_label(key)); name != labels.end()) {
            one.docker_name = name->second;
        }
        if (job::is_pod(spec.container)) {
            one.spec.container = job::container_template(spec.container, key);
            one.stats_name = one.spec.container.container_name;
        }
        // A proxy would take a sidecar with the pod's labels for a second service.
        if (const auto* own = job::find_container(spec.container, key)) {
            one.is_init = own->role == job::ContainerRole::Init;
            one.spec.container.labels.clear();
            one.spec.container.ports.clear();
            one.spec.naming.aliases.clear();
        }
        out.push_back(std::make_shared<const Workload>(std::move(one)));
    }
    return out;
}

// During a release, some replicas run another template than the one that is in force.
const job::Spec& spec_run_by(const placement::View& view, const job::Spec& spec,
                             const Claim& claim) {
    for (const auto* known :
         {&spec, view.wish(spec.name), view.release(spec.name).fallback.get()}) {
        if (known != nullptr && is_of(claim, *known)) return *known;
    }
    return spec;
}

std::string_view state_of(const Claim& claim, bool has_address, bool is_init) {
    const std::string_view waiting = claim.restarts == 0 ? "created" : "restarting";
    switch (claim.state) {
        case ClaimState::Awarded:
        case ClaimState::Pulling:
            return waiting;
        case ClaimState::Starting:
            // Clients read the address when they see the start. After a restart, the address may
            // still be that of the previous container.
            return (has_address && claim.restarts == 0) || claim.health != job::Health::None
                       ? "running"
                       : waiting;
        case ClaimState::Healthy:
        case ClaimState::Unhealthy:
        case ClaimState::Draining:
            return is_init ? "exited" : "running";
        case ClaimState::Backoff:
            return "restarting";
        case ClaimState::Lost:
            return "dead";
        case ClaimState::Stopped:
        case ClaimState::Failed:
        case ClaimState::Complete:
            break;
    }
    return "exited";
}

std::string_view health_of(const Claim& claim, bool answers) {
    if (answers) return "healthy";
    return claim.state == ClaimState::Starting ? "starting" : "unhealthy";
}

std::string replica_name_of(const Container& container) {
    const auto& spec = container.spec();
    const auto index = container.claim.slot.index;
    auto name = spec.name + "-" + (spec.global ? container.node->name : std::to_string(index));
    if (!container.is_task()) name += "-" + container.workload->key;
    std::ranges::replace(name, '/', '-');
    return name;
}

std::vector<std::string> names_of(const Container& container) {
    const auto& spec = container.spec();
    std::vector out{container.replica_name};
    if (spec.global ? !container.node->is_self : container.claim.slot.index != 0) return out;
    // The container_name of a Compose file is among the aliases too.
    out.insert(out.end(), spec.naming.aliases.begin(), spec.naming.aliases.end());
    const auto& chosen = container.workload->docker_name;
    if (!spec.global && spec.replicas <= 1 && job::is_host_name(chosen)) {
        std::erase(out, chosen);
        out.insert(out.begin(), chosen);
    }
    return out;
}

// `container` has its workload, its node and its claim. `address` is 0 if it has none of its own.
void complete(Container& container, std::uint32_t address, bool answers) {
    const Claim& claim = container.claim;
    container.id = docker_id({claim.slot, claim.epoch, container.workload->key});
    job::Template own_id{.command = {"{{.Replica.ID}}"}, .templates = true};
    job::fill_in_templates(own_id, identity_of(container));
    container.task_id = own_id.command.front();
    container.replica_name = replica_name_of(container);
    container.names = names_of(container);
    container.state = state_of(claim, address != 0, container.workload->is_init);
    if (!container.is_running()) return;
    container.health = health_of(claim, answers);
    if (container.spec().container.process.no_network) return;
    if (address != 0) {
        container.address = asio::ip::address_v4{address}.to_string();
    } else if (container.spec().container.process.host_network || !container.node->facts.routes) {
        container.address = container.node->address;
    }
}

std::set<const Claim*> answering_claims(const placement::View& view, const std::string& job) {
    const auto candidates = catalog::candidates_for(view, job);
    const auto needed = catalog::trust_needed(candidates);
    std::set<const Claim*> out;
    for (const auto& one : candidates) {
        if (one.is_healthy() && one.trust == needed) out.insert(one.claim);
    }
    return out;
}

}  // namespace

Snapshot::Snapshot(const ClusterView& cluster) : self_(cluster.self()) {
    const auto& view = cluster.view();
    for (const NodeId& id : all_nodes(cluster)) {
        NodeEntry node{.id = id,
                       .name = display_name(cluster, id),
                       .standing = standing_of(cluster, id),
                       .is_self = id == self_};
        if (node.standing == Standing::Left) continue;
        if (const auto* at = cluster.membership().endpoint_of(id)) node.address = at->ip;
        if (view.facts.contains(id)) node.facts = view.facts.at(id);
        nodes_[id] = std::make_shared<const NodeEntry>(std::move(node));
    }
    const auto owners = agent::subnet_owners(view, agent::subnet_claims(cluster.store(), self_));
    for (const auto& [name, known] : view.jobs) {
        if (known.spec) add_job(cluster, *known.spec, owners);
    }
    std::stable_sort(containers_.begin(), containers_.end(),
                     [](const auto& a, const auto& b) { return a.claim.since > b.claim.since; });
    // Both sides of a partition can have given a slot the same epoch.
    for (std::size_t i = 0; i < containers_.size(); ++i) {
        const auto [at, is_new] = by_id_.try_emplace(containers_[i].id, i);
        if (!is_new && !containers_[at->second].is_running()) at->second = i;
    }
}

void Snapshot::add_job(const ClusterView& cluster, const job::Spec& spec,
                       const std::set<NodeId>& owners) {
    const auto& view = cluster.view();
    std::map<const job::Spec*, Workloads> templates{{&spec, workloads_of(view, spec)}};
    services_.push_back(templates[&spec].front());
    const auto answering = answering_claims(view, spec.name);
    const auto add_replica = [&](const NodeId& node, const Claim& claim) {
        if (!nodes_.contains(node) || catalog::trust_in(view, node) == catalog::Trust::None) return;
        const auto& own = spec_run_by(view, spec, claim);
        if (!templates.contains(&own)) templates[&own] = workloads_of(view, own);
        // In a subnet that the node has lost, the address may be that of another container.
        const auto address =
            node == self_ || owners.contains(node)
                ? agent::container_address(cluster.store(), self_, node, {claim.slot, claim.epoch})
                : 0;
        for (const auto& workload : templates[&own]) {
            containers_.push_back({.workload = workload, .node = nodes_[node], .claim = claim});
            complete(containers_.back(), address, answering.contains(&claim));
        }
    };
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            add_replica(owner.first, claim);
        }
    }
}

Containers Snapshot::containers(const Scope& scope) const {
    Containers out;
    for (const auto& one : containers_) {
        if (container(scope, one.id) == &one) out.push_back(&one);
    }
    return out;
}

const Container* Snapshot::container(const Scope& scope, const std::string& id) const {
    const auto found = by_id_.find(id);
    if (found == by_id_.end()) return nullptr;
    const auto& one = containers_[found->second];
    return shows_container(scope, one) ? &one : nullptr;
}

std::vector<const Workload*> Snapshot::services(const Scope& scope) const {
    std::set<std::string_view> with_container;
    for (const auto* one : containers(scope)) {
        with_container.insert(one->spec().name);
    }
    std::vector<const Workload*> out;
    for (const auto& service : services_) {
        if (!shows_project(scope, *service)) continue;
        if (scope.options.own_node_only && !with_container.contains(service->spec.name)) continue;
        out.push_back(service.get());
    }
    return out;
}

// A socket that is limited to projects shows all nodes, as an access token of these projects does.
std::vector<const NodeEntry*> Snapshot::nodes(const Scope& scope) const {
    std::vector<const NodeEntry*> out;
    for (const auto& [id, node] : nodes_) {
        if (node->is_self || !scope.options.own_node_only) out.push_back(node.get());
    }
    return out;
}

const Changes::Prefixes& snapshot_prefixes() {
    static const Changes::Prefixes kPrefixes{
        std::string{agent::kClaimPrefix}, std::string{agent::kJobPrefix},
        std::string{agent::kNetworkPrefix}, std::string{placement::kNotePrefix}, "node/"};
    return kPrefixes;
}

Labels labels_of(const Container& container) {
    const auto& spec = container.spec();
    auto out = spec.container.labels;
    out["shoal.node"] = container.node->name;
    const auto project = job::project_of(spec.name);
    if (project.empty()) return out;
    out["com.docker.compose.project"] = project;
    out["com.docker.compose.service"] = container.is_task()
                                            ? job::service_of(spec.name)
                                            : std::string_view{container.workload->key};
    out["com.docker.compose.container-number"] =
        std::to_string(spec.global ? 1 : container.claim.slot.index + 1);
    out["com.docker.compose.oneoff"] = "False";
    // The hash of the template would allow guessing at the environment and at secrets.
    out["com.docker.compose.config-hash"] = std::to_string(container.claim.template_gen);
    return out;
}

job::ReplicaIdentity identity_of(const Container& container) {
    const NodeEntry& node = *container.node;
    return {.job = container.spec().name,
            .global = container.spec().global,
            .index = container.claim.slot.index,
            .epoch = container.claim.epoch,
            .node_id = to_hex(node.id),
            .node_name = node.name,
            .architecture = job::architecture_name(node.facts.architecture),
            .node_address = node.address,
            .default_hostname = hostname_of(container.claim.slot)};
}

}  // namespace shoal::host::docker

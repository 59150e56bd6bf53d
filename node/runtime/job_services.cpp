#include "node/runtime/job_services.h"

#include "node/job/image_repository.h"
#include "placement/rules/publishing.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

// What the default network of a project is called behind the project's name.
constexpr std::string_view kWhole = "_default";

void add_shared_ports(const job::Spec& spec, std::set<job::PlainPort>& ports) {
    for (const auto& wish : spec.container.ports) {
        if (!wish.shared || is_large_range(wish)) continue;
        const auto span = span_at(wish.host_port, wish);
        for (std::uint32_t port = span.first; port <= span.last; ++port) {
            ports.insert({static_cast<std::uint16_t>(port), wish.protocol});
        }
    }
}

void add_held_ports(const placement::Promise& promise, JobRoles& roles) {
    add_shared_ports(promise.spec, roles.ports);
    const auto& wishes = promise.spec.container.ports;
    for (std::size_t i = 0; i < std::min(wishes.size(), promise.host_ports.size()); ++i) {
        const auto first = promise.host_ports[i];
        if (first != 0) roles.held.push_back(span_at(first, wishes[i]));
    }
}

// A claim does not say the protocols of its published ports, but its job does.
bool is_published_port(const placement::ServedPort& served, const placement::Claim& claim,
                       const job::Spec* spec) {
    if (!publishes(claim, served.host_port)) return false;
    if (spec == nullptr || !is_of(claim, *spec)) return true;
    const auto port = job::span_of(served.port.protocol, served.port.number, 1);
    return std::ranges::any_of(spec->container.ports, [&](const job::PortWish& wish) {
        return wish.reach == job::PortReach::Published && !wish.shared &&
               span_at(wish.container_port, wish).overlaps(port);
    });
}

void add_fallback_ports(const ServiceSources& from, const NodeId& node,
                        const placement::Claim& claim, std::vector<FallbackPort>& out) {
    const job::Spec* spec = from.view.spec(claim.slot.job);
    if (!is_live(claim.state) && claim.state != placement::ClaimState::Draining) return;
    if (spec != nullptr && spec->container.process.host_network && is_of(claim, *spec)) return;
    for (const auto& served : single_served_ports(claim)) {
        if (is_published_port(served, claim, spec)) continue;
        const auto address =
            from.subnets.contains(node) ? from.address_of(node, {claim.slot, claim.epoch}) : 0;
        out.push_back(
            {node, {served.host_port, served.port.protocol}, address, served.port.number});
    }
}

void add_unlisted_ports(const placement::Promise& promise, std::vector<job::PlainPort>& out) {
    const auto& wishes = promise.spec.container.ports;
    const auto listed = served_ports(promise);
    for (std::size_t i = 0; i < std::min(wishes.size(), promise.host_ports.size()); ++i) {
        const auto first = promise.host_ports[i];
        if (first == 0 || wishes[i].reach == job::PortReach::Published) continue;
        if (std::ranges::count(listed, first, &placement::ServedPort::host_port) > 0) continue;
        for (std::uint32_t port = first; port <= span_at(first, wishes[i]).last; ++port) {
            out.push_back({static_cast<std::uint16_t>(port), wishes[i].protocol});
        }
    }
}

}  // namespace

JobServices::JobServices(const ServiceSources& from, const ServedReplicas& replicas,
                         const std::string& job)
    : from_(from),
      replicas_(replicas),
      job_(job),
      project_(job::project_of(job)),
      spec_(from.view.spec(job)),
      promises_(from.ledger.of_job(job)) {}

// A container stays where it was while it ends after its job.
const job::Naming& JobServices::naming_of(const placement::Promise& promise) const {
    return spec_ != nullptr ? spec_->naming : promise.spec.naming;
}

std::set<std::string> JobServices::projects_of(const placement::Promise& promise) const {
    std::set<std::string> out;
    if (project_.empty()) return out;
    const auto& naming = naming_of(promise);
    for (const auto& network : naming.networks) {
        out.insert("~" + network);
    }
    if (naming.isolated) {
        // A container of no project at all would reach those of all jobs without one.
        if (naming.networks.empty()) out.insert("~" + job_);
        return out;
    }
    out.insert(project_);
    // Others may have named the whole project.
    const auto whole = project_ + std::string{kWhole};
    if (from_.view.networks.contains(whole)) out.insert("~" + whole);
    return out;
}

JobRoles JobServices::roles() const {
    JobRoles out;
    for (const auto* promise : promises_) {
        out.hosted.merge(projects_of(*promise));
        for (const auto& [name, other] : naming_of(*promise).links) {
            out.links.insert(other);
        }
        add_held_ports(*promise, out);
    }
    if (spec_ == nullptr) return out;
    add_shared_ports(*spec_, out.ports);
    const auto& naming = spec_->naming;
    if (!project_.empty() && !naming.isolated) {
        out.serves = {project_, "~" + project_ + std::string{kWhole}};
    }
    for (const auto& network : naming.networks) {
        out.serves.insert("~" + network);
        if (!network.ends_with(kWhole)) continue;
        out.wholes.insert(network.substr(0, network.size() - kWhole.size()));
    }
    return out;
}

// In a network, services of several projects meet: there each is named as its job is.
NamedProject JobServices::part_of(const std::string& project,
                                  const std::set<std::string>& members) const {
    const bool is_network = project.starts_with('~');
    const auto name_of = [&](const std::string& job) {
        return is_network ? job : std::string{job::service_of(job)};
    };
    NamedProject out;
    for (const auto* promise : promises_) {
        if (!projects_of(*promise).contains(project)) continue;
        out.containers.push_back({promise->slot, promise->epoch});
        for (const auto& [name, other] : naming_of(*promise).links) {
            if (members.contains(other)) out.links[job_][name] = name_of(other);
        }
    }
    if (!members.contains(job_)) return out;
    replicas_.add_addresses(job_, out.addresses);
    if (spec_ == nullptr) return out;
    NamedService service{.name = name_of(job_), .aliases = spec_->naming.aliases};
    if (is_network) service.aliases.emplace(service.aliases.begin(), job::service_of(job_));
    service.needs_readiness = catalog::needs_readiness(from_.view, job_);
    const auto candidates = replicas_.candidates(job_);
    replicas_.add(candidates, service);
    const auto is_here = [&](const auto& one) { return *one.node == from_.view.self; };
    service.is_single =
        spec_->global ? std::ranges::all_of(candidates, is_here) : spec_->replicas == 1;
    service.round_robin = spec_->naming.round_robin;
    service.repository = job::image_repository(spec_->container.image);
    if (!spec_->global && spec_->replicas == 1) replicas_.add_addresses(job_, service.addresses);
    replicas_.add_parts(*spec_, service, out.parts);
    out.services.push_back(std::move(service));
    replicas_.add_slots(*spec_, out.slots);
    out.fallback_ports = fallback_ports();
    return out;
}

std::vector<placement::ContainerId> JobServices::internal() const {
    std::vector<placement::ContainerId> out;
    for (const auto* promise : promises_) {
        if (naming_of(*promise).internal) out.push_back({promise->slot, promise->epoch});
    }
    return out;
}

// A port counts from the award on, so it is usually closed everywhere before its replica starts.
std::vector<FallbackPort> JobServices::fallback_ports() const {
    std::vector<FallbackPort> out;
    for (const auto& [slot, claims] : from_.view.claims_of_job(job_)) {
        for (const auto& [owner, claim] : claims) {
            if (owner.first != from_.view.self) add_fallback_ports(from_, owner.first, claim, out);
        }
    }
    return out;
}

IsolationTable JobServices::isolation() const {
    IsolationTable out;
    if (from_.view.jobs.contains(job_)) out.ports = fallback_ports();
    const bool is_exempt = from_.is_exempt && from_.is_exempt(job_);
    const bool reads_metadata = from_.reads_metadata && from_.reads_metadata(job_);
    for (const auto* promise : promises_) {
        add_unlisted_ports(*promise, out.unlisted);
        if (reads_metadata) out.metadata_readers.push_back({promise->slot, promise->epoch});
        if (is_exempt) out.allowed.push_back({promise->slot, promise->epoch});
    }
    if (is_exempt && spec_ != nullptr) {
        replicas_.add_addresses(job_, out.allowed_addresses);
    }
    return out;
}

std::vector<ChosenPort> JobServices::chosen() const {
    std::vector<ChosenPort> out;
    for (const auto* promise : promises_) {
        const auto& wishes = promise->spec.container.ports;
        std::size_t index = 0;
        for (std::size_t i = 0; i < std::min(wishes.size(), promise->host_ports.size()); ++i) {
            if (uses_port_pool(wishes[i]) && promise->host_ports[i] != 0) {
                out.push_back({{promise->slot, promise->epoch},
                               index,
                               wishes[i].container_port,
                               promise->host_ports[i]});
            }
            if (needs_host_port(wishes[i])) ++index;
        }
    }
    return out;
}

}  // namespace shoal::host

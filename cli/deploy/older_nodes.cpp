#include "cli/deploy/older_nodes.h"

#include "cli/text/text.h"
#include "node/base/level.h"
#include "node/compose/pods.h"
#include "node/job/docker_name.h"
#include "node/job/newer.h"
#include "node/job/platform.h"
#include "node/job/port_range.h"
#include "node/job/templates.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

std::vector<std::string> unreleased_members(const job::Spec& spec) {
    auto out = job::members_above(kOneNetworkLevel, spec);
    std::erase(out, "user_owned");  // adapt_owners_and_names() leaves it out.
    return out;
}

// The name of a node that keeps the cluster below `level`; empty if there is
// none. A released agent tells no levels, and is such a node itself.
std::string older_node(const std::vector<ClusterNode>& nodes, std::uint32_t level) {
    for (const auto& node : nodes) {
        const bool is_older =
            node.json.contains("level") ? node.counts_for_level && node.level < level : node.self;
        if (is_older) return node.name;
    }
    return {};
}

// Whether the job got its newer fields while no older node counted. Then it keeps them.
bool is_sealed(const std::vector<JobLine>& jobs, const std::string& name) {
    return std::ranges::any_of(jobs,
                               [&](const JobLine& job) { return job.name == name && job.sealed; });
}

// Releases have one number: the limit, or else the reservation.
template <class Number>
void merge_into_limit(Number& limit, Number& reservation, std::string_view resource,
                      std::string_view consequence, std::vector<std::string>& losses) {
    const auto reserved = std::exchange(reservation, Number{0});
    if (reserved == 0 || reserved == limit) return;
    if (limit != 0) {
        losses.push_back(fmt::format("the whole {} limit is reserved", resource));
        return;
    }
    limit = reserved;
    losses.push_back(
        fmt::format("the {} reservation is the limit too, above which a container is {}", resource,
                    consequence));
}

// Changes the job to what a release made of the same service, as far as it accepted that. Returns
// what is lost.
std::vector<std::string> downgrade(job::Spec& spec) {
    std::vector<std::string> losses;
    auto& container = spec.container;
    merge_into_limit(container.need.memory_bytes, container.reservation.memory_bytes, "memory",
                     "killed", losses);
    merge_into_limit(container.need.cpu_milli, container.reservation.cpu_milli, "CPU", "throttled",
                     losses);
    if (container.templates && !job::has_fields(container.process.hostname)) {
        container.templates = false;
        losses.emplace_back("the templates in the environment are not filled in");
    }
    if (std::exchange(spec.naming.round_robin, false)) {
        losses.emplace_back("its name resolves to one virtual address instead of 'dnsrr'");
    }
    if (std::exchange(spec.update, {}) != job::UpdatePolicy{}) {
        losses.emplace_back("'update_config' is ignored");
    }
    if (std::exchange(spec.rollback, {}) != job::RollbackPolicy{}) {
        losses.emplace_back("'rollback_config' is ignored");
    }
    if (container.process.apparmor == job::kUnconfined) {
        container.process.apparmor.clear();
        losses.emplace_back("'apparmor=unconfined' is ignored on upgraded nodes");
    }
    // Releases accepted what every amd64 node meets.
    const auto allows_amd64 = [](const job::Constraint& one) {
        return job::selects_architecture(one) && job::allows_architecture(one, job::kAmd64);
    };
    if (std::erase_if(spec.constraints, allows_amd64) != 0) {
        losses.emplace_back("it runs on every platform for which its image has a variant");
    }
    (void)job::expand_port_ranges(spec);  // If they are too many, they stay and are refused.
    return losses;
}

// Adds a line for each field of the service that the node does not know.
void add_refusals(const compose::Service& service, const std::string& node,
                  std::vector<std::string>& out) {
    for (const auto& name : unreleased_members(service.job)) {
        if (name == "hooks.verify") continue;  // It never comes without a revision.
        if (name == "container_name" && !service.job.container.containers.empty()) continue;
        out.push_back(fmt::format("{}: {}: node {} runs an older shoal, which does not support it",
                                  path_in_file(service),
                                  name == "templates"        ? "a template in 'hostname'"
                                  : name == "ttl_ms"         ? "--ttl"
                                  : name == "hooks.revision" ? "pre_start or x-shoal.verify"
                                  : name == "containers" ? "more than one container in a replica"
                                                         : name,
                                  node));
    }
}

// Whether the jobs have a `container_name`, and a Docker socket on which they may look for it.
bool shows_docker_names(const std::vector<Json>& jobs) {
    bool has_name = false;
    bool has_socket = false;
    for (const Json& json : jobs) {
        const Job one(json);
        has_name = has_name || std::ranges::any_of(one.labels, [](const auto& label) {
                       return label.first.starts_with(job::kDockerNameLabel);
                   });
        has_socket = has_socket ||
                     std::ranges::count(one.mounts, "docker-socket", &api::JobMount::type) != 0;
    }
    return has_name && has_socket;
}

// These settings turn off defaults that are not in force beside an older node.
Outcome<void> drop_exceptions_to_defaults(Context& context,
                                          std::vector<compose::Service>& services) {
    const auto has_one = [](const compose::Service& service) {
        return !service.separate_volumes.empty() || service.job.backup.disabled;
    };
    if (std::ranges::none_of(services, has_one)) return {};
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    if (older_node(*nodes, kSafeDefaultsLevel).empty()) return {};
    for (auto& service : services) {
        service.separate_volumes.clear();
        service.job.backup.disabled = false;
    }
    return {};
}

bool has_user_owned_files(const Json& job) {
    return without_user_owned_files(job) != job;
}

}  // namespace

Json without_user_owned_files(Json job) {
    for (const char* list : {"files", "secrets"}) {
        if (!job.contains(list)) continue;
        for (Json& file : job[list]) {
            file.erase("user_owned");
        }
    }
    return job;
}

bool gains_user_owned_files(const Json& job, const std::vector<Job>& existing) {
    if (!has_user_owned_files(job)) return false;
    const auto stored = std::ranges::find(existing, Job(job).name, &Job::name);
    return stored == existing.end() || !has_user_owned_files(stored->json);
}

Outcome<void> adapt_owners_and_names(Context& context, std::vector<Json>& jobs,
                                     const std::vector<Job>& existing) {
    const auto gains_owners = [&](const Json& job) {
        return gains_user_owned_files(job, existing);
    };
    const bool shows_names = shows_docker_names(jobs);
    if (!shows_names && std::ranges::none_of(jobs, gains_owners)) return {};
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    const auto node = older_node(*nodes, kUserOwnedLevel);
    if (node.empty()) return {};
    if (shows_names) {
        warn(context, "node " + node +
                          " runs an older shoal, whose Docker socket shows 'container_name' only "
                          "as a further name");
    }
    for (Json& job : jobs) {
        if (!gains_owners(job)) continue;
        job = without_user_owned_files(std::move(job));
        const auto name = Job(job).name;
        warn(context, fmt::format("node {} runs an older shoal, so the configs and secrets of {} "
                                  "belong to root; if its user cannot read them, set 'uid'",
                                  node, name.empty() ? "the job" : name));
    }
    return {};
}

Outcome<void> adapt_to_older_nodes(Context& context, ComposeFile& file) {
    auto& services = file.project.services;
    if (auto done = drop_exceptions_to_defaults(context, services); !done) return done;
    const auto is_released = [](const compose::Service& service) {
        return unreleased_members(service.job).empty();
    };
    if (std::ranges::all_of(compose::assemble_pods(services), is_released)) return {};
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    const auto node = older_node(*nodes, kReservationLevel);
    if (node.empty()) return {};
    const auto jobs = fetch_jobs(context.client);
    if (!jobs) return failed(jobs.error());
    std::vector<std::string> warnings;
    std::vector<std::string> refusals;
    const auto keeps_fields = [&](const compose::Service& service) {
        return is_sealed(*jobs, compose::job_name(file.project.name, pod_name(service)));
    };
    for (auto& service : services) {
        if (keeps_fields(service)) continue;
        for (const auto& loss : downgrade(service.job)) {
            warnings.push_back(
                fmt::format("{}: node {} runs an older shoal, so {}; upgrade it and run "
                            "'shoal up' again",
                            path_in_file(service), node, loss));
        }
    }
    for (const auto& service : compose::assemble_pods(services)) {
        if (!keeps_fields(service)) add_refusals(service, node, refusals);
    }
    if (!refusals.empty()) {
        return failed({Exit::Conflict, "bring up project '" + file.project.name + "'",
                       join(refusals, "\n"), "upgrade " + node + " first, or remove the setting"});
    }
    for (const auto& line : warnings) {
        warn(context, line);
    }
    return {};
}

Outcome<void> require_current_nodes(Context& context, const std::string& wanted,
                                    const std::string& flag, std::uint32_t level) {
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return failed(nodes.error());
    const auto node = older_node(*nodes, level);
    if (node.empty()) return {};
    return failed(
        {Exit::Conflict, wanted,
         fmt::format("{}: node {} runs an older shoal, which does not support it", flag, node),
         "upgrade " + node + " first, or leave out the flag"});
}

}  // namespace shoal::cli

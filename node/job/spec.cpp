#include "node/job/spec.h"

#include "node/base/ascii.h"
#include "node/base/hash.h"
#include "node/base/trace.h"
#include "node/job/docker_socket.h"
#include "node/job/platform.h"
#include "node/job/pod.h"
#include "node/job/port_range.h"
#include "node/job/protection_rules.h"
#include "node/job/route_rules.h"
#include "node/job/templates.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::job {
namespace {

constexpr std::string_view kPrefix = "job/";
constexpr std::size_t kNameMax = 128;
constexpr std::size_t kListMax = 1024;

std::size_t text_of(const Spec& spec) {
    const Template& container = spec.container;
    std::size_t out = spec.name.size() + container.image.size();
    for (const auto* list : {&container.entrypoint, &container.command, &container.architectures}) {
        for (const auto& item : *list) {
            out += item.size();
        }
    }
    for (const auto* table : {&container.environment, &container.labels}) {
        for (const auto& [key, value] : *table) {
            out += key.size() + value.size();
        }
    }
    for (const auto& port : container.ports) {
        out += port.host_ip.size();
    }
    for (const auto& attribute : spec.spread) {
        out += attribute.size();
    }
    for (const auto& alias : spec.naming.aliases) {
        out += alias.size();
    }
    for (const auto& [name, job] : spec.naming.links) {
        out += name.size() + job.size();
    }
    for (const auto& network : spec.naming.networks) {
        out += network.size();
    }
    for (const auto& word : container.health.test) {
        out += word.size();
    }
    for (const auto* names : {&spec.standby.exclude, &spec.backup.exclude}) {
        out += join(*names, "").size();
    }
    out += text_size(container.post_start) + text_size(container.pre_stop);
    for (const auto& word : spec.on_change.check.test) {
        out += word.size();
    }
    for (const Route& route : spec.routes) {
        out += text_size(route);
    }
    for (const PodContainer& other : container.containers) {
        out += text_size(other);
    }
    out += text_size(container.probes) + text_size(spec.naming.services);
    return out + text_of(container.process) + text_size(container.mounts) +
           text_size(container.files) + text_size(container.secrets) + unknown_bytes(spec);
}

bool is_attribute(const std::string& name) {
    constexpr std::string_view kLabels = "node.labels.";
    return name == "node.name" || name == "node.zone" ||
           (name.starts_with(kLabels) && name.size() > kLabels.size());
}

Result<void> validate_spread(const Spec& spec) {
    if (spec.spread.size() > kSpreadMax) return fail(Errc::TooLarge, "spread: more than 8 entries");
    for (const auto& name : spec.spread) {
        if (is_attribute(name)) continue;
        return fail(Errc::Malformed, "spread: '" + name.substr(0, 64) +
                                         "' is not node.name, node.zone or node.labels.KEY");
    }
    return {};
}

Result<void> validate_resources(const Template& container) {
    const auto& limit = container.need;
    const auto& reservation = container.reservation;
    if (std::max(limit.cpu_milli, reservation.cpu_milli) > kNeedMax.cpu_milli ||
        std::max(limit.memory_bytes, reservation.memory_bytes) > kNeedMax.memory_bytes) {
        return fail(Errc::TooLarge, "resources: more than 10000 CPUs or 1 PiB of memory");
    }
    if (limit.cpu_milli != 0 && reservation.cpu_milli > limit.cpu_milli) {
        return fail(Errc::Malformed, "cpu_reservation: exceeds the limit in 'cpus'");
    }
    if (limit.memory_bytes != 0 && reservation.memory_bytes > limit.memory_bytes) {
        return fail(Errc::Malformed, "memory_reservation: exceeds the limit in 'memory'");
    }
    return {};
}

// Returns the first member that cannot work without a network, or null.
const char* member_that_needs_network(const Spec& spec) {
    const auto& container = spec.container;
    const auto connects = [](const Probe& probe) { return uses_network(probe.check); };
    const auto shares_it = [](const PodContainer& one) { return one.role != ContainerRole::Init; };
    if (!spec.routes.empty()) return "routes";
    if (!spec.naming.services.empty()) return "services";
    if (!container.ports.empty()) return "published or exposed ports";
    if (std::ranges::any_of(container.probes, connects)) return "HTTP, TCP or gRPC probes";
    return std::ranges::any_of(container.containers, shares_it) ? "sidecars or companions"
                                                                : nullptr;
}

Result<void> validate_process(const Spec& spec) {
    const auto& container = spec.container;
    if (const char* member =
            container.process.no_network ? member_that_needs_network(spec) : nullptr) {
        return fail(
            Errc::Malformed,
            std::string{"process.network: a job with the network 'none' cannot have "} + member);
    }
    if (!container.templates && has_fields(container.process.hostname)) {
        return fail(
            Errc::Malformed,
            "process.hostname: a template is filled in only with 'templates' (--templates)");
    }
    if (!container.templates) return validate(container.process, container.need.memory_bytes);
    auto process = container.process;
    process.hostname.clear();
    if (auto good = validate(process, container.need.memory_bytes); !good) return good;
    return validate_templates(spec);
}

Result<void> validate_after(const Spec& spec) {
    if (spec.after.size() > kAfterMax) {
        return fail(Errc::TooLarge, "after: more than 64 jobs to wait for");
    }
    std::set<std::string> named;
    for (const After& after : spec.after) {
        if (!is_name(after.job)) {
            return fail(Errc::Malformed,
                        "after: '" + after.job.substr(0, 64) + "' is not a valid job name");
        }
        if (after.job == spec.name) {
            return fail(Errc::Malformed, "after: '" + after.job + "' would wait for itself");
        }
        if (!named.insert(after.job).second) {
            return fail(Errc::Malformed, "after: '" + after.job + "' is listed twice");
        }
    }
    return {};
}

Result<void> validate_release(const Spec& spec) {
    if (auto good = validate(spec.update, spec.rollback); !good) return good;
    if (auto good = validate(spec.release); !good) return good;
    if (auto good = validate(spec.hold); !good) return good;
    if (auto good = validate_hooks(spec); !good) return good;
    if (auto good = validate(spec.on_change); !good) return good;
    if (auto good = validate_protection(spec); !good) return good;
    if (set_or(spec.linger_ms, 0) > kReleaseSpanMax) {
        return fail(Errc::Malformed, "linger_ms: expected at most 24h, such as 40s");
    }
    if (auto good = validate_marks(spec); !good) return good;
    if (!spec.before) return {};
    return validate(with_template(spec, *spec.before));
}

Result<void> validate_names(const Spec& spec) {
    const Naming& naming = spec.naming;
    if (!project_of(spec.name).empty() || (naming.services.empty() && naming.name_space.empty())) {
        return validate(naming);
    }
    return fail(Errc::Malformed, std::string{naming.services.empty() ? "namespace" : "services"} +
                                     ": only a job in a project can have this; name the job "
                                     "PROJECT/" +
                                     spec.name);
}

}  // namespace

bool is_name(const std::string& name) {
    if (name.empty() || name.size() > kNameMax) return false;
    const auto good = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '/';
    };
    if (!std::all_of(name.begin(), name.end(), good)) return false;
    return name.front() != '/' && name.back() != '/' && name.find("//") == std::string::npos;
}

Result<void> validate_constraints(const std::vector<Constraint>& constraints) {
    if (constraints.size() > kConstraintsMax)
        return fail(Errc::TooLarge, "constraints: more than 64 entries");
    for (const auto& constraint : constraints) {
        const auto& name = constraint.attribute;
        if (name.size() + constraint.value.size() > kConstraintBytesMax) {
            return fail(Errc::TooLarge, "constraints: a constraint is longer than 512 characters");
        }
        if (name != "node.name" && name != "node.zone" && name != kArchitectureAttribute &&
            !name.starts_with("node.labels.")) {
            return fail(Errc::Malformed,
                        "constraints: '" + name +
                            "' is not node.name, node.zone, node.platform.arch or node.labels.KEY");
        }
    }
    return {};
}

Result<void> validate(const Spec& spec) {
    if (!is_name(spec.name)) {
        return fail(Errc::Malformed, "name '" + spec.name.substr(0, 64) +
                                         "': expected 1 to 128 lower-case letters, digits, '-' and "
                                         "'_', in parts separated by '/'");
    }
    if (spec.container.image.empty() || spec.container.image.size() > kImageNameMax) {
        return fail(Errc::Malformed, "image: expected 1 to 512 characters");
    }
    if (spec.replicas > kReplicasMax) {
        return fail(Errc::TooLarge,
                    "replicas: " + std::to_string(spec.replicas) + " is over the limit of 10000");
    }
    const auto& container = spec.container;
    if (container.ports.size() > kPortsMax || container.command.size() > kListMax ||
        container.entrypoint.size() > kListMax || container.environment.size() > kListMax ||
        container.labels.size() > kListMax || spec.constraints.size() > kConstraintsMax) {
        return fail(Errc::TooLarge,
                    "more than 256 ports, 64 constraints or 1024 entries in another list");
    }
    for (const auto& port : container.ports) {
        if (port.container_port == 0) {
            return fail(Errc::Malformed, "ports: a container port must be 1 to 65535");
        }
        const bool chosen = port.host_port_last != 0;
        if (chosen && (port.host_port == 0 || port.host_port_last <= port.host_port ||
                       port.host_port_last - port.host_port >= int{kPortRangeMax})) {
            return fail(Errc::Malformed,
                        "ports: a range must be FIRST-LAST, with at most 1024 ports");
        }
    }
    if (auto good = validate_port_ranges(container); !good) return good;
    if (std::ranges::any_of(container.mounts, is_docker_socket)) {
        if (auto options = docker_socket_options(spec); !options) return fail(options.error());
    }
    if (spec.remove_after_ms != 0 && spec.restart == RestartPolicy::Always) {
        return fail(Errc::Malformed,
                    "remove_after_ms: with restart 'always' a job never finishes; expected "
                    "on-failure or never");
    }
    if (auto good = validate_process(spec); !good) return good;
    if (auto good = validate_spread(spec); !good) return good;
    if (auto named = validate_names(spec); !named) return named;
    if (auto fault = fault_of(container.mounts); !fault.empty()) {
        return fail(Errc::Malformed, std::move(fault));
    }
    for (const Mount& mount : container.mounts) {
        if (!spec.global || !mount.shared) continue;
        return fail(Errc::Malformed,
                    "mounts: volume '" + mount.source +
                        "' is shared and exists on one node only, but a global job runs on every "
                        "node; remove 'shared' to give each node its own volume");
    }
    if (auto fault = fault_of(container.files); !fault.empty()) {
        return fail(Errc::Malformed, std::move(fault));
    }
    if (auto fault = fault_of(container.secrets, container.files); !fault.empty()) {
        return fail(Errc::Malformed, std::move(fault));
    }
    if (text_of(spec) > kSpecTextMax) {
        return fail(Errc::TooLarge, "more than 64 KiB of text in one job");
    }
    if (auto good = validate_resources(container); !good) return good;
    if (auto good = validate_constraints(spec.constraints); !good) return good;
    if (auto good = validate(container.health); !good) return good;
    if (auto good = validate(container.probes); !good) return good;
    if (auto good = validate_pod(spec); !good) return good;
    if (auto good = validate_batch(spec); !good) return good;
    if (auto good = validate_release(spec); !good) return good;
    return validate_after(spec);
}

std::uint64_t template_hash(const Template& container) {
    // What `publish` means for a container is marked on its ports.
    Template shape = container;
    shape.publish = Publish::Usual;
    shape.architectures.clear();
    TraceHash hash;
    hash.add(shape);
    return hash.value();
}

Spec with_template(Spec spec, const Before& before) {
    spec.container = before.container;
    spec.template_gen = before.template_gen;
    spec.template_hash = before.template_hash;
    spec.release = before.release;
    spec.safe_defaults = before.safe_defaults;
    if (before.routing) {
        spec.routes = before.routing->routes;
        spec.route_state.since = before.routing->since;
    }
    spec.before.reset();
    spec.marks.reset();
    detach_hooks(spec);
    return spec;
}

std::size_t text_size(const Spec& spec) {
    return text_of(spec);
}

std::string key_of(const std::string& name) {
    return std::string{kPrefix} + name;
}

bool is_key(const std::string& key) {
    return std::string_view{key}.starts_with(kPrefix);
}

}  // namespace shoal::job

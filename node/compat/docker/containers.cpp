// The list and the details of containers.
#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/compat/docker/ambiguity.h"
#include "node/compat/docker/exit_code.h"
#include "node/compat/docker/routes.h"
#include "node/job/port_range.h"

#include <array>
#include <chrono>
#include <functional>
#include <set>
#include <tuple>
#include <utility>

namespace shoal::host::docker {
namespace {

using nlohmann::json;

// Log viewers read from this time on. An older node reports only the last change of state.
WallTime start_of(const placement::Claim& claim) {
    return claim.started.ms == 0 ? claim.since : claim.started;
}

// nginx-proxy routes by these, and without NETWORK_ACCESS it makes an internal host public.
bool is_routing_variable(std::string_view name) {
    constexpr auto kNames = std::to_array<std::string_view>(
        {"NETWORK_ACCESS", "CERT_NAME", "HSTS", "HTTPS_METHOD", "SSL_POLICY", "SERVER_TOKENS",
         "EXTERNAL_HTTP_PORT", "EXTERNAL_HTTPS_PORT", "ENABLE_HTTP_ON_MISSING_CERT",
         "ACME_HTTP_CHALLENGE_LOCATION"});
    return name.starts_with("VIRTUAL_") || std::ranges::find(kNames, name) != kNames.end();
}

struct Binding {
    std::string ip{};
    std::uint16_t port = 0;
};

using Ports = std::map<job::PlainPort, std::vector<Binding>>;

// A large range is represented by its first port. `first` is 0 if no port of the host leads to it.
void add_ports(const job::PortWish& wish, std::uint16_t first, Ports& out) {
    const std::string ip = job::is_any_address(wish.host_ip) ? "0.0.0.0" : wish.host_ip;
    const auto count = job::is_large_range(wish) ? 1 : job::port_count(wish);
    for (std::uint32_t offset = 0; offset < count; ++offset) {
        auto& bindings =
            out[{static_cast<std::uint16_t>(wish.container_port + offset), wish.protocol}];
        if (first != 0) bindings.push_back({ip, static_cast<std::uint16_t>(first + offset)});
    }
}

Ports ports_of(const Container& container) {
    Ports out;
    const auto& host_ports = container.claim.host_ports;
    std::size_t next = 0;
    for (const auto& wish : container.spec().container.ports) {
        std::uint16_t first = 0;
        if (wish.reach == job::PortReach::Published && next < host_ports.size()) {
            first = wish.shared ? wish.host_port : host_ports[next];
            ++next;
        }
        add_ports(wish, container.is_running() ? first : 0, out);
    }
    return out;
}

// Whether a list shows it without `all`.
bool is_active(const Container& container) {
    return !container.has_ended() && container.state != "created";
}

json listed_ports(const Container& container) {
    json out = json::array();
    for (const auto& [port, bindings] : ports_of(container)) {
        json one = {{"PrivatePort", port.number}, {"Type", protocol_name(port.protocol)}};
        if (bindings.empty()) out.push_back(one);
        for (const auto& binding : bindings) {
            one["IP"] = binding.ip;
            one["PublicPort"] = binding.port;
            out.push_back(one);
        }
    }
    return out;
}

// The device and the options of a share may hold a password, so they are left out.
json mounts_of(const Container& container) {
    json out = json::array();
    for (const auto& mount : container.spec().container.mounts) {
        json one = {{"Type", "volume"},
                    {"Source", ""},
                    {"Destination", mount.target},
                    {"RW", !mount.read_only}};
        if (mount.kind == job::MountKind::Tmpfs) {
            one["Type"] = "tmpfs";
        } else if (mount.kind == job::MountKind::Bind || job::is_docker_socket(mount)) {
            one["Type"] = "bind";
            one["Source"] = job::is_docker_socket(mount) ? "/var/run/docker.sock" : mount.source;
        } else {
            one["Name"] = mount.source;
        }
        out.push_back(std::move(one));
    }
    return out;
}

json endpoints_of(const Container& container) {
    json out = json::object();
    for (const auto& [name, id] : container.workload->networks) {
        out[name] = {{"NetworkID", id}, {"IPAddress", container.address}};
    }
    return out;
}

const std::string& first_network(const Container& container) {
    return container.workload->networks.begin()->first;
}

// Returns the digest if the name has one. Only the node of a replica knows the ID of its image.
std::string image_id(const std::string& image) {
    const auto at = image.find('@');
    return at == std::string::npos ? image : image.substr(at + 1);
}

// With the templates filled in, and without what the scope hides.
job::Template shown_template(const Scope& scope, const Container& container) {
    auto out = container.spec().container;
    job::fill_in_templates(out, identity_of(container));
    job::fill_in_address(out, container.address);
    if (!scope.options.shows_environment) out.entrypoint = out.command = {};
    return out;
}

std::vector<std::string> command_line(const job::Template& container) {
    auto out = container.entrypoint;
    out.insert(out.end(), container.command.begin(), container.command.end());
    return out;
}

std::string time_since(WallTime then, WallTime now) {
    constexpr std::uint64_t kLongestMs = std::uint64_t{1} << 42U;
    constexpr auto kUnits = std::to_array<std::pair<std::int64_t, const char*>>(
        {{86'400, " days"}, {3'600, " hours"}, {60, " minutes"}, {1, " seconds"}});
    const auto seconds = time_until(now, then, kLongestMs) / std::chrono::seconds{1};
    for (const auto& [size, unit] : kUnits) {
        if (seconds >= 2 * size) return std::to_string(seconds / size) + unit;
    }
    return "1 second";
}

std::int32_t exit_code_of(const Container& container) {
    return container.is_running() || container.workload->is_init ? 0 : last_exit_code(container);
}

std::string status_of(const Container& container, WallTime now) {
    if (container.state == "created") return "Created";
    if (container.state == "dead") return "Dead";
    const auto age =
        time_since(container.is_running() ? start_of(container.claim) : container.claim.since, now);
    if (!container.is_running()) {
        return (container.has_ended() ? "Exited (" : "Restarting (") +
               std::to_string(exit_code_of(container)) + ") " + age + " ago";
    }
    const std::string health{container.shown_health()};
    if (health.empty()) return "Up " + age;
    return "Up " + age + (health == "starting" ? " (health: " : " (") + health + ")";
}

// All members but Status, which changes with the time.
const std::string& listed_members(const Scope& scope, const Container& container) {
    auto& known = container.listed.at(scope.options.shows_environment ? 1 : 0);
    if (!known.empty()) return known;
    const auto shown = shown_template(scope, container);
    auto names = container.names;
    for (auto& name : names) {
        name.insert(0, "/");
    }
    known = to_json_text({{"Id", container.id},
                          {"Names", names},
                          {"Image", shown.image},
                          {"ImageID", image_id(shown.image)},
                          {"Command", join(command_line(shown), " ")},
                          {"Created", start_of(container.claim).ms / 1000},
                          {"State", container.state},
                          {"Ports", listed_ports(container)},
                          {"Labels", labels_of(container)},
                          {"Mounts", mounts_of(container)},
                          {"HostConfig", {{"NetworkMode", first_network(container)}}},
                          {"NetworkSettings", {{"Networks", endpoints_of(container)}}}});
    known = known.substr(1, known.size() - 2);
    return known;
}

bool passes_filters(const Filters& filters, const Container& container) {
    const auto health = container.shown_health();
    const auto is_named = [&](const std::string& name) {
        return filters.accept_part("name", name) || filters.accept_part("name", "/" + name);
    };
    const auto is_network = [&](const auto& one) {
        return filters.accept_object("network", one.first, one.second);
    };
    return filters.accept_prefix("id", container.id) && filters.accept("status", container.state) &&
           filters.accept("health", health.empty() ? "none" : health) &&
           std::ranges::any_of(container.names, is_named) &&
           std::ranges::any_of(container.workload->networks, is_network) &&
           (!filters.has("label") || filters.accept_labels(labels_of(container)));
}

const char* restart_name(job::RestartPolicy policy) {
    if (policy == job::RestartPolicy::Never) return "no";
    return policy == job::RestartPolicy::Always ? "always" : "on-failure";
}

// Only the detail of a claim has the cause; see oci::describe_exit().
bool is_out_of_memory(const placement::Claim& claim) {
    return status_of(claim).code.cause == Cause::OutOfMemory;
}

json state_json(const Scope& scope, const Container& container) {
    const auto& claim = container.claim;
    const bool has_stopped = !container.is_running() && container.state != "created";
    const bool has_started = container.is_running() || (has_stopped && claim.started.ms != 0);
    // The detail of a claim can quote the output of a check.
    const bool shows_output = scope.options.shows_environment;
    json out = {{"Status", container.state},
                {"Running", container.is_running()},
                {"Paused", false},
                {"Restarting", container.state == "restarting"},
                {"OOMKilled", has_stopped && is_out_of_memory(claim)},
                {"Dead", container.state == "dead"},
                {"ExitCode", exit_code_of(container)},
                {"Error", shows_output && has_stopped ? claim.detail : ""},
                {"StartedAt", docker_time(has_started ? start_of(claim) : WallTime{})},
                {"FinishedAt", docker_time(has_stopped ? claim.since : WallTime{})}};
    if (container.shown_health().empty()) return out;
    json log = json::array();
    if (shows_output && !claim.check_output.empty()) {
        log.push_back(
            {{"ExitCode", claim.check_failures == 0 ? 0 : 1}, {"Output", claim.check_output}});
    }
    out["Health"] = {
        {"Status", container.health}, {"FailingStreak", claim.check_failures}, {"Log", log}};
    return out;
}

}  // namespace

std::vector<std::string> shown_environment(const Scope& scope, const job::Template& container) {
    std::vector<std::string> out;
    for (const auto& [name, value] : container.environment) {
        if (!scope.options.shows_environment && !is_routing_variable(name)) continue;
        out.emplace_back(name).append("=").append(value);
    }
    return out;
}

const Container* find_container(const Query& query) {
    if (const auto* exact = query.snapshot->container(query.scope, query.name)) return exact;
    auto all = query.snapshot->containers(query.scope);
    // The name of a replica counts before a container_name, and that before an alias.
    const auto rank = [&](const Container* one) {
        if (one->replica_name == query.name) return 3;
        if (one->names.front() == query.name) return 2;
        return std::ranges::count(one->names, query.name) != 0 ? 1 : 0;
    };
    // Of the replicas that have one name, the one that gets connections counts.
    std::ranges::stable_sort(all, std::greater{}, [&](const Container* one) {
        return std::tuple{rank(one), one->health == "healthy", one->is_running()};
    });
    const int best = all.empty() ? 0 : rank(all.front());
    const auto has_name = [&](const Container& one) { return best != 0 && rank(&one) == best; };
    std::set<std::string_view> jobs;
    std::map<std::string, std::string> owners;
    for (const auto* one : all) {
        const auto& job = one->spec().name;
        if (has_name(*one) && jobs.insert(job).second) owners[one->id] = job;
    }
    if (refuse_ambiguous(query, owners)) return nullptr;
    return query.find("container", all, has_name,
                      [](const Container& one) { return std::string_view{one.id}; });
}

void list_containers(const Query& query) {
    const auto given = query.text("limit");
    const auto limit = parse_number<std::int64_t>(given.empty() ? "0" : given);
    if (!limit) return query.refuse(400, "limit: expected a number");
    if (!query.text("since").empty() || !query.text("before").empty()) {
        return query.refuse(400, "since and before are not supported; leave them out");
    }
    const bool shows_all = query.flag("all") || *limit > 0 || query.filters.has("status");
    std::string body = "[";
    std::int64_t count = 0;
    for (const auto* one : query.snapshot->containers(query.scope)) {
        if (!(shows_all || is_active(*one)) || !passes_filters(query.filters, *one)) continue;
        body.append(count == 0 ? "{" : ",{").append(listed_members(query.scope, *one));
        body.append(R"(,"Status":")").append(status_of(*one, query.now)).append("\"}");
        if (++count == *limit) break;
    }
    query.respond({.body = body + "]"});
}

void inspect_container(const Query& query) {
    const auto* container = find_container(query);
    if (container == nullptr) return;
    const auto shown = shown_template(query.scope, *container);
    json exposed = json::object();
    json ports = json::object();
    json bound_ports = json::object();
    for (const auto& [port, bindings] : ports_of(*container)) {
        exposed[to_string(port)] = json::object();
        auto& bound = ports[to_string(port)];
        for (const auto& binding : bindings) {
            bound.push_back({{"HostIp", binding.ip}, {"HostPort", std::to_string(binding.port)}});
        }
        if (!bindings.empty()) bound_ports[to_string(port)] = bound;
    }
    auto arguments = command_line(shown);
    const auto path = arguments.empty() ? "" : arguments.front();
    if (!arguments.empty()) arguments.erase(arguments.begin());
    const auto& hostname = shown.process.hostname;
    const json config = {
        {"Hostname", hostname.empty() ? identity_of(*container).default_hostname : hostname},
        {"Image", shown.image},
        {"Labels", labels_of(*container)},
        {"Env", shown_environment(query.scope, shown)},
        {"Entrypoint", shown.entrypoint},
        {"Cmd", shown.command},
        {"User", shown.process.user},
        {"WorkingDir", shown.process.working_dir},
        {"Tty", false},
        {"ExposedPorts", exposed}};
    const json host_config = {
        {"NetworkMode", first_network(*container)},
        {"LogConfig", {{"Type", "local"}, {"Config", json::object()}}},
        {"PortBindings", bound_ports},
        {"RestartPolicy", {{"Name", restart_name(container->spec().restart)}}},
        {"Privileged", shown.process.privileged},
        {"ReadonlyRootfs", shown.process.read_only},
        {"CapAdd", shown.process.cap_add},
        {"CapDrop", shown.process.cap_drop},
        {"Memory", shown.need.memory_bytes},
        {"NanoCpus", std::uint64_t{shown.need.cpu_milli} * 1'000'000}};
    query.reply({{"Id", container->id},
                 {"Name", "/" + container->names.front()},
                 {"Created", docker_time(start_of(container->claim))},
                 {"Path", path},
                 {"Args", arguments},
                 {"Image", image_id(shown.image)},
                 {"Platform", "linux"},
                 {"RestartCount", container->claim.restarts},
                 {"State", state_json(query.scope, *container)},
                 {"Config", config},
                 {"HostConfig", host_config},
                 {"Mounts", mounts_of(*container)},
                 {"NetworkSettings", {{"Ports", ports}, {"Networks", endpoints_of(*container)}}}});
}

}  // namespace shoal::host::docker

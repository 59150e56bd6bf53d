// Swarm's lists: a service is a job, a task is a replica, and every node is a manager.
#include "node/compat/docker/ambiguity.h"
#include "node/compat/docker/exit_code.h"
#include "node/compat/docker/routes.h"
#include "node/job/platform.h"
#include "node/job/port_range.h"

#include <utility>

namespace shoal::host::docker {
namespace {

using nlohmann::json;
using placement::ClaimState;

Containers visible_tasks(const Query& query) {
    auto out = query.snapshot->containers(query.scope);
    std::erase_if(out, [](const Container* one) { return !one->is_task(); });
    return out;
}

Labels service_labels(const job::Spec& spec) {
    auto out = spec.container.labels;
    const auto project = job::project_of(spec.name);
    if (!project.empty()) out["com.docker.stack.namespace"] = project;
    return out;
}

json task_template(const Scope& scope, const Workload& workload) {
    const auto& container = workload.spec.container;
    json own = {{"Image", container.image},
                {"Labels", service_labels(workload.spec)},
                {"Env", shown_environment(scope, container)}};
    if (scope.options.shows_environment) {
        own["Command"] = container.entrypoint;
        own["Args"] = container.command;
    }
    json networks = json::array();
    for (const auto& [name, id] : workload.networks) {
        networks.push_back({{"Target", id}});
    }
    return {{"ContainerSpec", own}, {"Networks", networks}, {"Runtime", "container"}};
}

// A large range is represented by its first port.
json published_ports(const job::Spec& spec) {
    json out = json::array();
    for (const auto& wish : spec.container.ports) {
        if (wish.reach != job::PortReach::Published) continue;
        const auto count = job::is_large_range(wish) ? 1 : job::port_count(wish);
        for (std::uint32_t offset = 0; offset < count; ++offset) {
            out.push_back({{"Protocol", protocol_name(wish.protocol)},
                           {"TargetPort", wish.container_port + offset},
                           {"PublishedPort", wish.host_port == 0 ? 0 : wish.host_port + offset},
                           {"PublishMode", wish.shared ? "ingress" : "host"}});
        }
    }
    return out;
}

struct TaskCounts {
    std::uint32_t live = 0;
    std::uint32_t running = 0;
    std::uint32_t completed = 0;
};

std::map<std::string, TaskCounts> count_tasks(const Query& query) {
    std::map<std::string, TaskCounts> out;
    for (const auto* task : visible_tasks(query)) {
        auto& counts = out[task->spec().name];
        if (is_live(task->claim.state)) ++counts.live;
        if (task->health == "healthy") ++counts.running;
        if (task->claim.state == ClaimState::Complete) ++counts.completed;
    }
    return out;
}

json service_json(const Scope& scope, const Workload& service, const TaskCounts& counts) {
    const auto& spec = service.spec;
    const auto desired = spec.global || scope.options.own_node_only ? counts.live : spec.replicas;
    const json mode = spec.global ? json{{"Global", json::object()}}
                                  : json{{"Replicated", {{"Replicas", desired}}}};
    const json endpoint = {{"Mode", spec.naming.round_robin ? "dnsrr" : "vip"},
                           {"Ports", published_ports(spec)}};
    return {{"ID", service.service_id},
            {"Version", {{"Index", spec.template_gen}}},
            {"UpdatedAt", docker_time(spec.release.at)},
            {"Spec",
             {{"Name", service.service_name},
              {"Labels", service_labels(spec)},
              {"TaskTemplate", task_template(scope, service)},
              {"Mode", mode},
              {"EndpointSpec", endpoint}}},
            {"Endpoint", {{"Spec", endpoint}, {"Ports", endpoint["Ports"]}}},
            {"ServiceStatus",
             {{"RunningTasks", counts.running},
              {"DesiredTasks", desired},
              {"CompletedTasks", counts.completed}}}};
}

// Proxies use the tasks that are "running", so only a replica that gets connections is.
const char* task_state(const Container& task) {
    switch (task.claim.state) {
        case ClaimState::Awarded:
            return "assigned";
        case ClaimState::Pulling:
            return "preparing";
        case ClaimState::Starting:
        case ClaimState::Healthy:
        case ClaimState::Unhealthy:
        case ClaimState::Backoff:
            return task.health == "healthy" ? "running" : "starting";
        case ClaimState::Draining:
        case ClaimState::Stopped:
            return "shutdown";
        case ClaimState::Complete:
            return "complete";
        case ClaimState::Failed:
        case ClaimState::Lost:
            break;
    }
    return "failed";
}

const char* desired_state(const Container& task) {
    return is_live(task.claim.state) ? "running" : "shutdown";
}

// "shop_web.1.ID", as {{.Task.Name}} gives it.
std::string task_name(const Container& task) {
    const auto slot =
        task.spec().global ? to_hex(task.node->id) : std::to_string(task.claim.slot.index + 1);
    return task.workload->service_name + "." + slot + "." + task.task_id;
}

// The ports that lead to this replica on its node, of a range only the first.
json task_ports(const Container& task) {
    json out = json::array();
    std::size_t next = 0;
    for (const auto& wish : task.spec().container.ports) {
        if (wish.reach != job::PortReach::Published || next == task.claim.host_ports.size())
            continue;
        const auto published = task.claim.host_ports[next++];
        if (wish.shared || !task.is_running()) continue;
        out.push_back({{"Protocol", protocol_name(wish.protocol)},
                       {"TargetPort", wish.container_port},
                       {"PublishedPort", published},
                       {"PublishMode", "host"}});
    }
    return out;
}

json task_json(const Scope& scope, const Container& task) {
    json attachments = json::array();
    json addresses = json::array();
    if (!task.address.empty()) addresses.push_back(task.address + "/32");
    for (const auto& [name, id] : task.workload->networks) {
        attachments.push_back(
            {{"Network", {{"ID", id}, {"Spec", {{"Name", name}}}}}, {"Addresses", addresses}});
    }
    const auto since = docker_time(task.claim.since);
    json status = {
        {"Timestamp", since},
        {"State", task_state(task)},
        {"Message", to_string(task.claim.state)},
        {"PortStatus", {{"Ports", task_ports(task)}}},
        {"ContainerStatus", {{"ContainerID", task.id}, {"ExitCode", last_exit_code(task)}}}};
    if (scope.options.shows_environment && task.claim.state == ClaimState::Failed) {
        status["Err"] = task.claim.detail;
    }
    json out = {{"ID", task.task_id},
                {"Version", {{"Index", task.claim.epoch}}},
                {"CreatedAt", since},
                {"UpdatedAt", since},
                {"Labels", json::object()},
                {"Spec", task_template(scope, *task.workload)},
                {"ServiceID", task.workload->service_id},
                {"NodeID", to_hex(task.node->id)},
                {"Status", status},
                {"DesiredState", desired_state(task)},
                {"NetworksAttachments", attachments}};
    if (!task.spec().global) out["Slot"] = task.claim.slot.index + 1;
    return out;
}

const char* availability_of(const placement::NodeFacts& facts) {
    if (facts.draining || facts.availability.is_drained()) return "drain";
    return facts.availability.is_open() && facts.runtime ? "active" : "pause";
}

json node_json(const NodeEntry& node) {
    const auto& facts = node.facts;
    const bool is_up = present(node.standing);
    return {
        {"ID", to_hex(node.id)},
        {"Spec",
         {{"Labels", facts.labels}, {"Role", "manager"}, {"Availability", availability_of(facts)}}},
        {"Description",
         {{"Hostname", node.name},
          {"Platform",
           {{"Architecture", job::architecture_name(facts.architecture)}, {"OS", "linux"}}},
          {"Resources",
           {{"NanoCPUs", std::uint64_t{facts.capacity.cpu_milli} * 1'000'000},
            {"MemoryBytes", facts.capacity.memory_bytes}}},
          {"Engine", {{"EngineVersion", facts.version}}}}},
        {"Status", {{"State", is_up ? "ready" : "down"}, {"Addr", node.address}}},
        {"ManagerStatus",
         {{"Leader", false},
          {"Reachability", is_up ? "reachable" : "unreachable"},
          {"Addr", node.address}}}};
}

}  // namespace

const Workload* find_service(const Query& query) {
    const auto all = query.snapshot->services(query.scope);
    std::map<std::string, std::string> owners;
    for (const auto* one : all) {
        if (one->service_name == query.name) owners[one->service_id] = one->spec.name;
    }
    if (refuse_ambiguous(query, owners)) return nullptr;
    return query.find(
        "service", all, [&](const Workload& one) { return one.service_name == query.name; },
        [](const Workload& one) { return one.service_id; });
}

const Container* find_task(const Query& query) {
    return query.find(
        "task", visible_tasks(query),
        [&](const Container& one) { return task_name(one) == query.name; },
        [](const Container& one) { return one.task_id; });
}

void list_services(const Query& query) {
    const auto& filters = query.filters;
    auto counts = count_tasks(query);
    json out = json::array();
    for (const auto* one : query.snapshot->services(query.scope)) {
        if (filters.accept_prefix("id", one->service_id) &&
            filters.accept_prefix("name", one->service_name) &&
            filters.accept("mode", one->spec.global ? "global" : "replicated") &&
            filters.accept_labels(service_labels(one->spec))) {
            out.push_back(service_json(query.scope, *one, counts[one->spec.name]));
        }
    }
    query.reply(out);
}

void inspect_service(const Query& query) {
    const auto* service = find_service(query);
    if (service == nullptr) return;
    query.reply(service_json(query.scope, *service, count_tasks(query)[service->spec.name]));
}

void list_tasks(const Query& query) {
    const auto& filters = query.filters;
    json out = json::array();
    for (const auto* one : visible_tasks(query)) {
        const auto& service = *one->workload;
        if (filters.accept_object("service", service.service_name, service.service_id) &&
            filters.accept_object("node", one->node->name, to_hex(one->node->id)) &&
            filters.accept_prefix("id", one->task_id) &&
            filters.accept_prefix("name", task_name(*one)) &&
            filters.accept("desired-state", desired_state(*one)) &&
            filters.accept_labels(service_labels(service.spec))) {
            out.push_back(task_json(query.scope, *one));
        }
    }
    query.reply(out);
}

void inspect_task(const Query& query) {
    if (const auto* task = find_task(query)) query.reply(task_json(query.scope, *task));
}

void list_nodes(const Query& query) {
    const auto& filters = query.filters;
    json out = json::array();
    for (const auto* one : query.snapshot->nodes(query.scope)) {
        if (filters.accept_prefix("id", to_hex(one->id)) &&
            filters.accept_prefix("name", one->name) && filters.accept("role", "manager") &&
            filters.accept_labels(one->facts.labels, "node.label")) {
            out.push_back(node_json(*one));
        }
    }
    query.reply(out);
}

void inspect_node(const Query& query) {
    const auto* node = query.find(
        "node", query.snapshot->nodes(query.scope),
        [&](const NodeEntry& one) { return one.name == query.name; },
        [](const NodeEntry& one) { return to_hex(one.id); });
    if (node != nullptr) query.reply(node_json(*node));
}

}  // namespace shoal::host::docker

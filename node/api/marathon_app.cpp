#include "node/api/marathon_app.h"

#include "node/api/marathon_fields.h"
#include "node/api/stopped.h"
#include "node/base/ascii.h"
#include "node/job/platform.h"
#include "node/job/stored_files.h"
#include "node/job/words.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <utility>

namespace shoal::api::marathon {
namespace {

using nlohmann::json;

void read_name(Fields& app, job::Spec& spec) {
    const bool is_swan = app.has("runAs");
    const auto* member = is_swan ? "name" : "id";
    if (!app.has(member) && !spec.name.empty()) return;
    app.skip({"id"});
    const auto own = app.text(member);
    const auto id = is_swan ? lower(app.text("runAs") + "/" + own) : own;
    const auto name = job_name_of(id);
    if (own.empty() || !job::is_name(name)) {
        return app.refuse(member,
                          "expected 1 to 128 lower-case letters, digits, '-', '_', '.' and '/'");
    }
    if (std::ranges::any_of(split(id, '/'),
                            [](auto part) { return part == "." || part == ".."; })) {
        return app.refuse(member, "write the path without '.' and '..'");
    }
    if (!spec.name.empty() && name != spec.name) {
        return app.refuse(member, "the request is for the app '/" + spec.name + "'");
    }
    if (id.find('.') != std::string::npos) app.remark(member, "the job is named '" + name + "'");
    spec.name = name;
}

bool uses_marathon_variables(const std::string& line) {
    const auto uses = [&](const std::string& variable) {
        return line.find("$" + variable) != std::string::npos ||
               line.find("${" + variable) != std::string::npos;
    };
    return uses("PORT") || uses("MESOS_") || uses("MARATHON_");
}

void read_command(Fields& app, job::Template& container) {
    const auto line = app.text("cmd");
    std::vector<std::string> arguments;
    for (const auto& word : app.list("args")) {
        if (!word.is_string() ||
            word.get_ref<const std::string&>().find('\0') != std::string::npos) {
            return app.refuse("args", "expected a list of strings without NUL bytes");
        }
        arguments.push_back(word.get<std::string>());
    }
    if (!line.empty() && !arguments.empty()) return app.refuse("args", "use cmd or args, not both");
    const bool had_line = has_shell_command(container);
    if (!line.empty()) {
        container.entrypoint = {"/bin/sh", "-c"};
        container.command = {line};
    } else if (!arguments.empty() || app.has(had_line ? "cmd" : "args")) {
        if (had_line) container.entrypoint.clear();
        container.command = std::move(arguments);
    }
    if (uses_marathon_variables(line)) {
        app.remark("cmd", "shoal does not set PORT, PORT0, MESOS_* or MARATHON_*; set them in env");
    }
}

template <class Number>
void lower_to_limit(Number& reservation, Number limit) {
    if (limit != 0) reservation = std::min(reservation, limit);
}

void read_limits(Fields& app, job::Template& container) {
    if (app.has("cpus")) {
        const double cpus = app.number("cpus", job::kNeedMax.cpu_milli / 1000);
        // It would be rounded to 0, which is no limit.
        if (cpus > 0 && cpus < 0.001) app.refuse("cpus", "expected 0, or at least 0.001");
        container.need.cpu_milli = static_cast<std::uint32_t>(std::lround(cpus * 1000));
    }
    if (app.has("mem")) {
        const double mebibytes = app.number("mem", job::kNeedMax.memory_bytes >> 20U);
        if (mebibytes > 0 && mebibytes < 1) app.refuse("mem", "expected 0, or at least 1 (MiB)");
        container.need.memory_bytes = static_cast<std::uint64_t>(mebibytes * (1U << 20U));
    }
    // An app has no member for a reservation, so a lower limit lowers it.
    lower_to_limit(container.reservation.cpu_milli, container.need.cpu_milli);
    lower_to_limit(container.reservation.memory_bytes, container.need.memory_bytes);
}

void read_settings(Fields& app, job::Spec& spec) {
    auto& container = spec.container;
    read_limits(app, container);
    if (app.has("env")) container.environment = app.text_map("env");
    if (app.has("labels")) {
        // Labels that begin with "shoal." are settings of the job.
        auto labels = app.text_map("labels");
        for (const auto& label : container.labels) {
            if (label.first.starts_with("shoal.")) labels.insert(label);
        }
        container.labels = std::move(labels);
    }
    if (app.has("instances")) {
        if (spec.global)
            app.refuse("instances", "the job is global, with one replica on each node");
        spec.replicas = app.count("instances", job::kReplicasMax);
        container.labels.erase(kStoppedLabel);
    }
    if (app.has("user")) container.process.user = app.text("user");
    if (app.has("tty")) container.process.tty = app.flag("tty");
    if (app.has("taskKillGracePeriodSeconds")) {
        container.stop_grace_ms = app.seconds("taskKillGracePeriodSeconds");
    }
}

std::string attribute_of(const std::string& field) {
    if (field == "hostname" || field == "@hostname") return "node.name";
    if (field == "@zone") return "node.zone";
    return "node.labels." + field.substr(field.starts_with('@') ? 1 : 0);
}

// Returns the one value that a pattern stands for. A dot inside a name, as in "n1.example.com",
// counts as a dot.
std::optional<std::string> plain_value_of(std::string_view pattern) {
    constexpr std::string_view kOperators = "\\^$|?*+()[]{}";
    const auto parts = split(pattern, '.');
    std::string out;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        auto part = parts[i];
        if (i + 1 < parts.size() && part.ends_with('\\')) part.remove_suffix(1);
        const bool is_label = !part.empty() && trim(part, "-_") == part;
        if (part.find_first_of(kOperators) != std::string_view::npos) return std::nullopt;
        if (parts.size() > 1 && !is_label) return std::nullopt;
        out.append(i == 0 ? "" : ".").append(part);
    }
    return out;
}

// Returns why the comparison is refused, or nothing.
std::string add_comparison(const std::string& attribute, const std::string& operation,
                           const std::string& written, job::Spec& spec) {
    using Op = job::Constraint::Op;
    const bool is_pattern = operation == "LIKE" || operation == "UNLIKE" || operation == "~=";
    const auto value = is_pattern ? plain_value_of(written) : written;
    if (!value) {
        return operation +
               " with a regular expression is not supported; label the nodes and use IS";
    }
    if (!is_pattern && operation != "CLUSTER" && operation != "IS" && operation != "==" &&
        operation != "!=") {
        return "expected the operator UNIQUE, MAX_PER, GROUP_BY, CLUSTER, IS, LIKE or UNLIKE";
    }
    if (value->empty()) return operation + " needs a value";
    const bool differs = operation == "UNLIKE" || operation == "!=";
    spec.constraints.push_back({attribute, differs ? Op::NotEquals : Op::Equals, *value});
    return {};
}

// Returns why the constraint is refused, or nothing.
std::string add_constraint(const std::string& field, const std::string& operation,
                           const std::string& value, job::Spec& spec) {
    const auto attribute = attribute_of(field);
    if (field.empty()) return R"(expected ["FIELD", "OPERATOR"] or ["FIELD", "OPERATOR", "VALUE"])";
    if (operation == "GROUP_BY") {
        spec.spread.push_back(attribute);
        return {};
    }
    if (operation == "UNIQUE" || operation == "MAX_PER") {
        if (attribute != "node.name") return operation + " works only for hostname; use GROUP_BY";
        spec.per_node_max =
            operation == "UNIQUE" ? 1 : parse_number<std::uint32_t>(value).value_or(0);
        return spec.per_node_max == 0 ? "MAX_PER needs a number above 0" : "";
    }
    return add_comparison(attribute, operation, value, spec);
}

// Marathon writes a constraint as a list, and Swan as an object.
std::string constraint_part(const json& item, std::size_t index, const char* name) {
    const json* part = item.is_array() && index < item.size() ? &item[index] : nullptr;
    if (item.contains(name)) part = &item[name];
    if (part == nullptr || part->is_structured() || part->is_null()) return {};
    return part->is_string() ? part->get<std::string>() : part->dump();
}

void read_constraints(Fields& app, job::Spec& spec) {
    if (!app.has("constraints")) return;
    std::erase_if(spec.constraints, is_app_constraint);
    spec.spread.clear();
    spec.per_node_max = 0;
    std::size_t index = 0;
    for (const auto& item : app.list("constraints")) {
        const auto path = "constraints[" + std::to_string(index) + "]";
        const auto field = constraint_part(item, 0, "attribute");
        const auto value = constraint_part(item, 2, "value");
        const auto fault = add_constraint(field, constraint_part(item, 1, "operator"), value, spec);
        if (!fault.empty()) app.refuse(path, fault);
        if (attribute_of(field) == "node.name" && job::is_ip_address(value)) {
            app.remark(path,
                       "hostname is the name of a node, not its address; see 'shoal node ls'");
        }
        ++index;
    }
}

void read_upgrade_strategy(Fields& app, job::UpdatePolicy& update) {
    auto strategy = app.object("upgradeStrategy");
    if (strategy.number("maximumOverCapacity", 1, 1) == 0) {
        update.order = job::UpdateOrder::StopFirst;
    } else if (strategy.has("maximumOverCapacity") && update.order == job::UpdateOrder::StopFirst) {
        update.order = job::UpdateOrder::Default;
    }
    strategy.ignore({"minimumHealthCapacity"}, "replicas are replaced in a rolling update");
    strategy.finish();
}

void read_swan_policies(Fields& app, job::Spec& spec) {
    auto kill = app.object("kill");
    if (kill.has("duration")) spec.container.stop_grace_ms = kill.seconds("duration");
    kill.finish();
    auto update = app.object("update");
    if (update.has("delay")) spec.update.delay_ms = update.seconds("delay");
    const auto action = update.text("onFailure");
    if (action == "stop") {
        spec.update.failure_action = job::FailureAction::Pause;
    } else if (action == "continue") {
        spec.update.failure_action = job::FailureAction::Continue;
    } else if (action == "rollback") {
        spec.update.failure_action = job::FailureAction::Rollback;
    } else if (!action.empty()) {
        update.refuse("onFailure", "expected stop, continue or rollback");
    }
    update.finish();
    if (app.object("proxy").flag("enabled")) {
        app.ignore({"proxy"}, "serve the app with 'routes' in a shoal job file");
    }
}

void read_unsupported(Fields& app) {
    app.refuse_set({"apps", "groups"}, "groups are not supported; apply each app by itself");
    app.refuse_set({"containers"}, "pods are not supported; use 'containers' in a shoal job file");
    app.refuse_set({"uris", "fetch", "storeUrls"},
                   "shoal downloads no files; put them into the image, and use 'shoal login' for "
                   "a private registry");
    app.refuse_set({"secrets"}, "use 'shoal secret put', and 'secrets' in a shoal job file");
    app.refuse_set({"gpus"}, "use 'process.devices' in a shoal job file");
    app.refuse_set({"executor"}, "only containers can run; remove this member");
    app.refuse_set({"ipAddress", "ips"}, "shoal chooses the addresses; use portMappings");
    app.ignore({"disk"}, "disk space is neither reserved nor limited");
    app.ignore({"resourceLimits"}, "cpus and mem are the limits");
    app.ignore({"acceptedResourceRoles", "role", "cluster", "priority"},
               "all nodes are one pool; select nodes with constraints");
    app.ignore({"backoffSeconds", "backoffFactor", "maxLaunchDelaySeconds", "restart"},
               "a container that exits is always restarted, with a growing delay");
    app.ignore({"killSelection"}, "the replicas with the highest numbers stop first");
    app.ignore({"unreachableStrategy", "residency"},
               "a replica of a lost node is replaced, unless it has a volume there");
    app.ignore({"readinessChecks", "check"},
               "only healthChecks decides whether a replica is ready");
    app.ignore({"dependencies"}, "use 'after' in a shoal job file");
    app.skip({"version", "versionInfo", "deployments", "tasks", "tasksStaged", "tasksRunning",
              "tasksHealthy", "tasksUnhealthy", "taskStats", "lastTaskFailure"});
}

}  // namespace

App read_app(const json& definition, job::Spec base) {
    App out{.spec = std::move(base)};
    auto& spec = out.spec;
    Fields app{definition, out};
    read_name(app, spec);
    read_unsupported(app);
    read_command(app, spec.container);
    read_settings(app, spec);
    read_constraints(app, spec);
    read_upgrade_strategy(app, spec.update);
    read_swan_policies(app, spec);
    const auto ports = read_container(app, spec);
    read_health_checks(app, ports, spec.container);
    app.finish();
    if (!out.refusals.empty()) return out;
    if (const auto valid = job::validate_submitted(spec); !valid) {
        out.refusals.push_back(valid.error().detail);
    }
    return out;
}

std::string job_name_of(std::string_view id) {
    std::string out{trim(id, "/")};
    std::ranges::replace(out, '.', '-');
    return out;
}

bool is_app_constraint(const job::Constraint& constraint) {
    return constraint.op != job::Constraint::Op::Exists &&
           constraint.op != job::Constraint::Op::In && !job::selects_architecture(constraint);
}

bool has_shell_command(const job::Template& container) {
    return container.entrypoint == std::vector<std::string>{"/bin/sh", "-c"} &&
           container.command.size() == 1;
}

}  // namespace shoal::api::marathon

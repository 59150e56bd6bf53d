// The health check of an app.
#include "node/api/marathon_fields.h"
#include "node/base/ascii.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace shoal::api::marathon {
namespace {

using Kind = job::HealthCheck::Kind;

std::uint16_t checked_port(Fields& from, const NamedPorts& ports) {
    const auto name = from.text("portName");
    const auto index = from.count("portIndex", job::kPortsMax);
    if (const auto port = from.port("port"); port != 0) return port;
    for (std::size_t i = 0; i < ports.size(); ++i) {
        const bool is_meant = name.empty() ? i == index : ports[i].first == name;
        if (is_meant && ports[i].second != 0) return ports[i].second;
    }
    from.refuse(name.empty() ? "portIndex" : "portName",
                "the app has no such port; add it to portMappings, or set 'port'");
    return 0;
}

// A client may not have been shown the command of `old`. It sees a program and its arguments as one
// line.
job::HealthCheck read_command_test(Fields& from, const job::HealthCheck& old) {
    // Swan writes the command as a string.
    const auto* member = from.has("cmd") ? "cmd" : "command";
    auto line =
        from.value(member).is_string() ? from.text(member) : from.object(member).text("value");
    if (job::asks(old) && (line.empty() || line == join(old.test, " "))) return old;
    if (line.empty()) from.refuse("command", R"(expected {"value": "COMMAND"})");
    return {.kind = Kind::Shell, .test = {std::move(line)}};
}

// A client may not have been shown the path of `old`, and never its headers.
job::HealthCheck read_test(Fields& from, const NamedPorts& ports, const job::HealthCheck& old) {
    auto protocol = upper(from.text("protocol"));
    if (protocol.starts_with("MESOS_")) protocol.erase(0, protocol.find('_') + 1);
    from.skip({"path", "port", "portIndex", "portName", "command", "cmd"});
    if (protocol == "COMMAND" || protocol == "CMD") return read_command_test(from, old);
    if (!protocol.empty() && protocol != "HTTP" && protocol != "HTTPS" && protocol != "TCP") {
        from.refuse("protocol", "expected HTTP, HTTPS, TCP or COMMAND");
        return {};
    }
    auto target = std::to_string(checked_port(from, ports));
    if (protocol == "TCP") return {.kind = Kind::Tcp, .test = {std::move(target)}};
    const bool was_http = old.kind == Kind::Http || old.kind == Kind::Https;
    auto path = from.text("path");
    if (was_http && !from.has("path")) {
        path = job::parse_probe_request(old).value_or(job::ProbeRequest{}).path;
    }
    auto test = was_http ? old.test : std::vector<std::string>(1);
    test.front() = target.append(path.starts_with('/') ? "" : "/").append(path);
    return {.kind = protocol == "HTTPS" ? Kind::Https : Kind::Http, .test = std::move(test)};
}

// Failures do not count during the grace period, unless the check has passed once.
job::Probe startup_probe(job::Probe probe, std::uint32_t grace_ms) {
    auto& check = probe.check;
    const auto span = grace_ms + std::uint64_t{check.interval_ms} * check.retries;
    const auto interval = std::max<std::uint64_t>(1000, span / job::kCheckRetriesMax + 1);
    probe.type = job::ProbeType::Startup;
    check.interval_ms =
        static_cast<std::uint32_t>(std::min<std::uint64_t>(interval, job::kCheckSpanMax));
    check.retries = static_cast<std::uint32_t>(span / interval + 1);
    return probe;
}

void remove_probe(job::Template& container, job::ProbeType type) {
    std::erase_if(container.probes, [type](const job::Probe& probe) {
        return probe.type == type && probe.container.empty();
    });
}

// The defaults are Marathon's.
void add_check(Fields& from, const NamedPorts& ports, const job::HealthCheck& old,
               job::Template& container) {
    job::Probe probe{.type = job::ProbeType::Liveness,
                     .check = read_test(from, ports, old),
                     .delay_ms = from.seconds("delaySeconds")};
    auto& check = probe.check;
    check.interval_ms = from.seconds("intervalSeconds", 60);
    check.timeout_ms = from.seconds("timeoutSeconds", 20);
    check.retries = from.count("maxConsecutiveFailures", job::kCheckRetriesMax,
                               from.count("consecutiveFailures", job::kCheckRetriesMax, 3));
    const auto grace_ms = from.seconds("gracePeriodSeconds", 300);
    if (check.interval_ms < job::kCheckEveryMin)
        from.refuse("intervalSeconds", "expected at least 0.1");
    if (check.timeout_ms == 0) from.refuse("timeoutSeconds", "expected more than 0");
    from.ignore({"ignoreHttp1xx"}, "a status from 200 to 399 passes");
    if (from.text("ipProtocol") != "IPv4") from.ignore({"ipProtocol"}, "checks use IPv4");
    from.finish();
    if (check.retries == 0) {  // Such a check never ends the task.
        probe.type = job::ProbeType::Readiness;
        check.retries = 1;
        remove_probe(container, probe.type);
        container.probes.push_back(std::move(probe));
    } else if (job::asks(check)) {
        check.start_period_ms = std::min(grace_ms + probe.delay_ms, job::kCheckSpanMax);
        container.health = std::move(check);
    } else {
        container.probes.push_back(startup_probe(probe, grace_ms));
        container.probes.push_back(std::move(probe));
    }
}

}  // namespace

void read_health_checks(Fields& app, const NamedPorts& ports, job::Template& container) {
    auto checks = app.objects("healthChecks");
    if (app.has("healthCheck")) checks.push_back(app.object("healthCheck"));  // Swan's
    if (checks.empty() && !app.has("healthChecks")) return;
    if (checks.size() > 1) {
        return app.refuse("healthChecks", "a job has one health check; keep the most telling one");
    }
    const auto old = app_health_check(container);
    if (old) remove_probe(container, old->type);
    remove_probe(container, job::ProbeType::Startup);
    if (job::asks(container.health)) container.health = {};
    if (checks.empty()) return;
    remove_probe(container, job::ProbeType::Liveness);
    add_check(checks.front(), ports, old.value_or(job::Probe{}).check, container);
}

std::optional<job::Probe> app_health_check(const job::Template& container) {
    if (job::asks(container.health)) {
        return job::Probe{.type = job::ProbeType::Liveness,
                          .check = job::resolve(container.health, {})};
    }
    for (const auto type : {job::ProbeType::Liveness, job::ProbeType::Readiness}) {
        for (const auto& probe : container.probes) {
            if (probe.type == type && probe.container.empty() && probe.check.kind != Kind::Grpc)
                return probe;
        }
    }
    return std::nullopt;
}

}  // namespace shoal::api::marathon

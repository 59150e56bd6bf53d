#include "node/base/ascii.h"
#include "node/job/words.h"
#include "node/manifests/container.h"

#include <algorithm>
#include <array>
#include <utility>

namespace shoal::manifests {
namespace {

using CheckKind = job::HealthCheck::Kind;

constexpr auto kProbeKeys = std::to_array<std::pair<std::string_view, job::ProbeType>>({
    {"readinessProbe", job::ProbeType::Readiness},
    {"livenessProbe", job::ProbeType::Liveness},
    {"startupProbe", job::ProbeType::Startup},
});

// Returns the number of a port, which may be given by its name in the container.
std::string probed_port(const Field& action, const Field& container) {
    action.refuse_keys("host", "a probe always connects to its own replica; remove it");
    const Field port = action["port"];
    const auto text = port.text();
    if (text.find_first_not_of("0123456789") == std::string::npos)
        return std::to_string(port.port());
    for (const Field& declared : container["ports"].items()) {
        if (declared["name"].text() == text)
            return std::to_string(declared["containerPort"].port());
    }
    port.expected("a number, or the name of a port of this container");
    return {};
}

void read_http_check(const Field& http, const Field& container, job::HealthCheck& out) {
    out.kind = http["scheme"].choice("HTTP HTTPS") == "HTTP" ? CheckKind::Http : CheckKind::Https;
    auto path = url_escaped(http["path"].text(), "-._~/?&=%:@!$'()*+,;[]");
    if (!path.starts_with('/')) path.insert(0, "/");
    out.test = {probed_port(http, container) + path};
    for (const Field& header : http["httpHeaders"].items()) {
        out.test.push_back(
            header["name"].required_text().append(": ").append(header["value"].text()));
    }
    http.refuse_keys("protocol=HTTP1", "HTTP probes use HTTP/1.1; remove it");
}

// As in Kubernetes, only the variables with a literal `value` are expanded here.
std::vector<std::string> probe_command(const Field& command, const Field& container) {
    TextMap variables;
    for (const Field& variable : container["env"].items()) {
        if (const Field value = variable["value"])
            variables[variable["name"].text()] = value.text();
    }
    std::vector<std::string> out;
    for (const Field& word : command.items()) {
        out.push_back(expand_variables(word, variables));
    }
    if (out.empty()) command.error("expected a program and its arguments");
    return out;
}

void read_check(const Field& probe, const Field& container, job::HealthCheck& out) {
    int handlers = 0;
    if (const Field exec = probe["exec"]) {
        ++handlers;
        out.kind = CheckKind::Program;
        out.test = probe_command(exec["command"], container);
    }
    if (const Field http = probe["httpGet"]) {
        ++handlers;
        read_http_check(http, container, out);
    }
    if (const Field tcp = probe["tcpSocket"]) {
        ++handlers;
        out.kind = CheckKind::Tcp;
        out.test = {probed_port(tcp, container)};
    }
    if (const Field grpc = probe["grpc"]) {
        ++handlers;
        out.kind = CheckKind::Grpc;
        out.test = {std::to_string(grpc["port"].port())};
        if (!grpc["service"].is_empty()) out.test.push_back(grpc["service"].text());
        grpc.refuse_keys("mode=Plaintext", "gRPC probes do not use TLS; use 'tcpSocket'");
    }
    if (handlers != 1) probe.error("expected exactly one of exec, httpGet, tcpSocket and grpc");
}

// Kubernetes treats 0 as unset.
void set_unless_zero(std::uint32_t value, std::uint32_t& out) {
    if (value != 0) out = value;
}

void read_hook(const Field& handler, std::uint32_t timeout_ms, std::vector<job::ExecHook>& out) {
    handler.refuse_keys("httpGet tcpSocket",
                        "only 'exec' and 'sleep' are supported; use one of them");
    const Field sleep = handler["sleep"];
    if (const Field exec = handler["exec"]) {
        out.push_back({.command = exec["command"].texts(), .timeout_ms = timeout_ms});
        if (out.back().command.empty())
            exec["command"].error("expected a program and its arguments");
    } else if (sleep) {
        out.push_back({.command = {"sleep", std::to_string(sleep["seconds"].number())},
                       .timeout_ms = timeout_ms});
        sleep.remark("it runs the program 'sleep', which the image must contain");
    }
}

}  // namespace

void read_probes(const Field& container, job::Template& out) {
    for (const auto& [key, type] : kProbeKeys) {
        const Field source = container[key];
        if (!source) continue;
        job::Probe probe{.type = type, .delay_ms = source["initialDelaySeconds"].seconds_as_ms()};
        read_check(source, container, probe.check);
        set_unless_zero(source["periodSeconds"].seconds_as_ms(), probe.check.interval_ms);
        set_unless_zero(source["timeoutSeconds"].seconds_as_ms(), probe.check.timeout_ms);
        const Field failures = source["failureThreshold"];
        set_unless_zero(std::min(failures.number(), job::kCheckRetriesMax), probe.check.retries);
        if (failures.number() > job::kCheckRetriesMax) failures.remark("it is lowered to 1000");
        const auto most = type == job::ProbeType::Readiness ? job::kCheckRetriesMax : 1;
        set_unless_zero(source["successThreshold"].number(1, most), probe.successes);
        source.ignore_keys("terminationGracePeriodSeconds", "the grace period of the pod applies");
        out.probes.push_back(std::move(probe));
    }
}

void read_lifecycle(const Field& container, const Pod& pod, job::Template& out) {
    const Field lifecycle = container["lifecycle"];
    read_hook(lifecycle["postStart"], job::kHookTimeoutMaxMs, out.post_start);
    read_hook(lifecycle["preStop"], std::max(pod.grace_ms, 1000U), out.pre_stop);
    out.process.stop_signal = lifecycle["stopSignal"].text();
}

}  // namespace shoal::manifests

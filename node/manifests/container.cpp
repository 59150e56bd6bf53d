#include "node/manifests/container.h"

#include "node/job/words.h"

#include <algorithm>

namespace shoal::manifests {
namespace {

constexpr std::uint64_t kMemoryLimitMin = 1U << 20U;

job::Resources read_amounts(const Field& amounts) {
    for (const Field& amount : amounts.members()) {
        if (!amount || is_listed(amount.key(), "cpu memory")) continue;
        if (amount.key() == "ephemeral-storage") {
            amount.ignore("shoal does not account for disk space");
        } else if (is_listed(amount.key(), "*/* hugepages-*")) {
            amount.refuse(
                "only 'cpu' and 'memory' are supported, so the container would not get it; remove "
                "it");
        } else {
            amount.error("unknown resource; expected cpu, memory or ephemeral-storage");
        }
    }
    const auto cpu = amounts.peek("cpu").quantity(1000);
    if (cpu > job::kNeedMax.cpu_milli) amounts.peek("cpu").expected("at most 10000 CPUs");
    return {static_cast<std::uint32_t>(cpu), amounts.peek("memory").quantity()};
}

void read_resources(const Field& resources, job::Template& out) {
    const Field requests = resources["requests"];
    out.need = read_amounts(resources["limits"]);
    out.reservation = read_amounts(requests);
    resources.refuse_keys("claims", "shoal does not allocate devices; remove it");
    if (out.need.cpu_milli != 0 && out.reservation.cpu_milli > out.need.cpu_milli) {
        requests.peek("cpu").error("the request exceeds the limit");
    }
    if (out.need.memory_bytes == 0) return;
    if (out.need.memory_bytes < kMemoryLimitMin) {
        resources["limits"].peek("memory").expected(
            "at least 1Mi; a number alone means bytes, and 'm' a thousandth of a byte");
    } else if (out.reservation.memory_bytes > out.need.memory_bytes) {
        requests.peek("memory").error("the request exceeds the limit");
    }
}

void read_container_port(const Field& port, Workload& workload, job::Template& out) {
    const auto protocol = port["protocol"].choice("TCP UDP SCTP");
    job::PortWish wanted{
        .host_ip = port["hostIP"].text(),
        .host_port = static_cast<std::uint16_t>(port["hostPort"].number(0, 65'535)),
        .container_port = port["containerPort"].port(),
        .protocol = protocol == "UDP" ? job::Protocol::Udp : job::Protocol::Tcp};
    const auto name = port["name"].text();
    if (protocol == "SCTP") return port.refuse("only TCP and UDP are supported; remove the port");
    if (!name.empty()) {
        workload.named_ports.try_emplace(name,
                                         job::PlainPort{wanted.container_port, wanted.protocol});
    }
    if (workload.pod["hostNetwork"].flag()) wanted.host_port = wanted.container_port;
    if (wanted.host_port == 0) wanted.reach = job::PortReach::Exposed;
    if (wanted.host_port == 0 || job::is_any_address(wanted.host_ip)) wanted.host_ip.clear();
    if (!wanted.host_ip.empty() &&
        (!job::is_ip_address(wanted.host_ip) || wanted.host_ip.find(':') != std::string::npos)) {
        port["hostIP"].expected("an IPv4 address");
    }
    out.ports.push_back(std::move(wanted));
}

}  // namespace

Field account_field(const Field& spec) {
    const Field older = spec["serviceAccount"];
    const Field name = spec["serviceAccountName"];
    return name.is_empty() && older ? older : name;
}

job::Template read_container(const Field& container, Pod& pod) {
    job::Template out;
    out.container_name = container["name"].text();
    if (!is_dns_label(out.container_name)) container["name"].expected(kDnsLabelRule);
    out.image = container["image"].text();
    if (!job::is_word(out.image)) container["image"].expected("the name of an image");
    out.process.working_dir = container["workingDir"].text();
    out.process.tty = container["tty"].flag();
    out.process.stdin_open = container["stdin"].flag();
    read_resources(container["resources"], out);
    for (const Field& port : container["ports"].items()) {
        read_container_port(port, pod.workload, out);
    }
    read_security(container, pod, out.process);
    read_environment(container, pod, out);
    read_mounts(container, pod, out);
    read_probes(container, out);
    read_lifecycle(container, pod, out);
    container.ignore_keys(
        "terminationMessagePath=/dev/termination-log terminationMessagePolicy=File",
        "'shoal logs' shows why a container ended");
    container.ignore_keys("stdinOnce", "standard input stays open");
    container.ignore_keys("resizePolicy", "a change of resources replaces the replica");
    container.refuse_keys("restartPolicyRules",
                          "all containers follow the pod's policy; remove it");
    container.refuse_keys("volumeDevices", "block volumes are not supported; use 'volumeMounts'");
    return out;
}

}  // namespace shoal::manifests

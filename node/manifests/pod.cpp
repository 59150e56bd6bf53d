#include "node/manifests/pod.h"

#include "node/base/ascii.h"
#include "node/job/image_volumes.h"
#include "node/job/pod.h"
#include "node/job/words.h"
#include "node/manifests/container.h"
#include "node/manifests/scheduling.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::manifests {
namespace {

constexpr std::uint32_t kGraceSeconds = 30;

void append_for_container(auto& items, auto& own_items, const std::string& container) {
    for (auto& item : own_items) {
        item.container = container;
        items.push_back(std::move(item));
    }
}

// Makes `own` the main container of the pod, whose settings stay.
void set_main_container(job::Template own, job::Template& pod) {
    own.process.hostname = pod.process.hostname;
    own.process.domainname = pod.process.domainname;
    own.templates = own.templates || pod.templates;
    pod = std::move(own);
}

void add_container(job::Template own, job::ContainerRole role, job::Template& pod) {
    const auto& name = own.container_name;
    append_for_container(pod.mounts, own.mounts, name);
    append_for_container(pod.files, own.files, name);
    append_for_container(pod.probes, own.probes, name);
    append_for_container(pod.post_start, own.post_start, name);
    append_for_container(pod.pre_stop, own.pre_stop, name);
    pod.ports.insert(pod.ports.end(), own.ports.begin(), own.ports.end());
    pod.templates = pod.templates || own.templates;
    pod.containers.push_back({.name = name,
                              .role = role,
                              .image = std::move(own.image),
                              .entrypoint = std::move(own.entrypoint),
                              .command = std::move(own.command),
                              .environment = std::move(own.environment),
                              .need = own.need,
                              .reservation = own.reservation,
                              .process = std::move(own.process)});
}

job::ContainerRole role_of_init_container(const Field& container) {
    if (!container["restartPolicy"]) return job::ContainerRole::Init;
    (void)container["restartPolicy"].choice("Always");
    return job::ContainerRole::Sidecar;
}

void read_containers(Pod& pod) {
    const Field& spec = pod.workload.pod;
    const auto containers = spec["containers"].items();
    const auto init_containers = spec["initContainers"].items();
    if (containers.empty() ||
        containers.size() + init_containers.size() > job::kPodContainersMax + 1) {
        spec.accept_keys("volumes securityContext");
        return spec["containers"].error(
            "expected 1 to 17 containers, including the init containers");
    }
    compose::Service& service = pod.workload.service;
    const auto policy = containers.front()["imagePullPolicy"].choice("IfNotPresent Always Never");
    if (policy != "IfNotPresent") service.pull_policy = lower(policy);
    if (policy == "Always") {
        spec.report().remark_once(containers.front()["imagePullPolicy"].mark(),
                                  "imagePullPolicy: 'shoal up' and 'shoal restart --pull' ask the "
                                  "registry; other restarts and scheduled runs keep the image");
    }
    std::set<std::string> names;
    const auto read = [&](const Field& container) {
        const Field own_policy = container["imagePullPolicy"];
        if (own_policy.text(policy) != policy) {
            own_policy.ignore("the policy of the first container applies to the whole pod");
        }
        auto own = read_container(container, pod);
        if (!names.insert(own.container_name).second) {
            container["name"].error("another container of the pod has the same name");
        }
        return own;
    };
    pod.volumes = read_volumes(pod);
    set_main_container(read(containers.front()), service.job.container);
    for (const Field& container : init_containers) {
        add_container(read(container), role_of_init_container(container), service.job.container);
    }
    for (const Field& container : containers) {
        container.refuse_keys("restartPolicy", "all containers follow the pod's policy; remove it");
        if (&container == &containers.front()) continue;
        if (service.job.restart != job::RestartPolicy::Always) {
            container.refuse(
                "the pod ends with its first container, and would stop this one early; move it to "
                "'initContainers', with 'restartPolicy: Always' if it is a sidecar");
        }
        add_container(read(container), job::ContainerRole::Companion, service.job.container);
    }
}

void read_name_resolution(const Field& spec, job::ProcessWish& out) {
    for (const Field& alias : spec["hostAliases"].items()) {
        const auto address = "=" + alias["ip"].required_text().substr(0, 64);
        for (const auto& name : alias["hostnames"].texts()) {
            out.extra_hosts.push_back(name + address);
        }
    }
    if (is_listed(spec["dnsPolicy"].choice("ClusterFirst ClusterFirstWithHostNet Default None"),
                  "Default None")) {
        spec["dnsPolicy"].ignore("the names of the project are always resolved first");
    }
    const Field config = spec["dnsConfig"];
    out.dns = config["nameservers"].texts();
    out.dns_search = config["searches"].texts();
    for (const Field& option : config["options"].items()) {
        out.dns_opt.push_back(option["name"].required_text());
        if (const Field value = option["value"])
            out.dns_opt.back().append(":").append(value.text());
    }
}

void read_network(const Inventory& inventory, Workload& workload) {
    const Field& spec = workload.pod;
    job::Template& out = workload.service.job.container;
    const auto hostname = spec["hostnameOverride"].text(spec["hostname"].text());
    const auto domain = domain_of(spec["subdomain"], inventory.name_space);
    if (workload.object->kind == "StatefulSet") {
        spec.ignore_keys("hostname hostnameOverride subdomain", "a StatefulSet names its replicas");
    } else {
        if (!hostname.empty()) out.process.hostname = hostname;
        out.process.domainname = domain;
    }
    spec.ignore_keys("setHostnameAsFQDN", "the host name is the short name");
    read_name_resolution(spec, out.process);
    out.process.host_network = spec["hostNetwork"].flag();
    if (out.process.host_network) {
        workload.service.privileges.push_back(
            spec["hostNetwork"].problem("gives access to the host's network"));
    }
    const auto is_published = [](const job::PortWish& port) { return port.host_port != 0; };
    if (std::ranges::any_of(out.ports, is_published)) out.publish = job::Publish::Host;
}

void report_account(const Inventory& inventory, const Field& spec) {
    const Field name = account_field(spec);
    const auto account = name.text("default");
    const bool has_token = spec["automountServiceAccountToken"].flag(
        !inventory.accounts_without_token.contains(account));
    const auto& bound = inventory.bound_accounts;
    if (has_token && (bound.contains(account) || bound.contains("*"))) {
        name.refuse("a role is bound to the account " + shown(account) +
                    ", so the pod uses the Kubernetes API, which shoal does not have; if it works "
                    "without the API, set 'automountServiceAccountToken: false'");
    } else if (account != "default") {
        name.ignore("there is no Kubernetes API, and the pod gets no token");
    } else if (inventory.has_empty_role) {
        (void)name.is_left_out();  // Scripts may still name the field.
    }
}

void report_unsupported(const Field& spec) {
    spec.refuse_keys("hostPID hostIPC shareProcessNamespace",
                     "each container has its own processes and IPC; remove it");
    spec.refuse_keys(
        "hostUsers=true runtimeClassName",
        "the pod would run without this isolation, as an ordinary container; remove it");
    spec.refuse_keys("resources resourceClaims", "set 'resources' in each container instead");
    spec.refuse_keys("readinessGates evictionResponders",
                     "no controller takes part in the life of a pod; remove it");
    spec["os"].refuse_keys("name=linux", "all nodes run Linux; remove it");
    spec.ignore_keys("ephemeralContainers", "use 'shoal exec' to debug a replica");
    spec.warn_keys("imagePullSecrets", "store the credentials of the registry with 'shoal login'");
}

void set_labels(Workload& workload) {
    auto& labels = workload.service.job.container.labels;
    for (const Field& label : workload.metadata["labels"].members()) {
        if (is_listed(label.key(), "shoal.*") &&
            !is_listed(label.key(), "shoal.name shoal.openapi shoal.docker-socket")) {
            label.error("labels that begin with 'shoal.' are reserved");
        }
    }
    labels = workload.labels;
    labels[job::kImageVolumesLabel] = job::kScratchImageVolumes;
    if (workload.pod["enableServiceLinks"].flag(true)) labels["shoal.service-variables"] = "true";
}

}  // namespace

std::string domain_of(const Field& service, const std::string& name_space) {
    if (service.is_empty()) return {};
    if (!is_dns_label(service.text())) service.expected(kDnsLabelRule);
    auto domain = service.text() + "." + name_space + ".svc.cluster.local";
    if (job::is_host_name(domain)) return domain;
    service.remark("the domain is longer than 64 characters, so 'hostname -f' omits it");
    return {};
}

void read_pod(const Inventory& inventory, Workload& workload) {
    const Field& spec = workload.pod;
    job::Spec& out = workload.service.job;
    read_scheduling(spec, workload.labels, out);
    read_pod_priority(spec, inventory.priority_classes, workload.service);
    Pod pod{inventory, workload};
    pod.grace_ms = spec["terminationGracePeriodSeconds"].seconds_as_ms(kGraceSeconds);
    read_containers(pod);
    out.container.stop_grace_ms = pod.grace_ms;
    out.container.health.kind = job::HealthCheck::Kind::Off;
    out.container.process.sysctls = read_sysctls(spec);
    out.naming.name_space = inventory.name_space;
    read_network(inventory, workload);
    report_account(inventory, spec);
    report_unsupported(spec);
    set_labels(workload);
    if (!out.container.templates) return;
    for (const Field& text : pod.texts_like_templates) {
        text.refuse(
            "the nodes would fill in this template, because the pod uses its own name or address; "
            "move the text into a file of a ConfigMap");
    }
}

}  // namespace shoal::manifests

#include "node/job/pod.h"

#include "node/base/ascii.h"
#include "node/job/device_limits.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace shoal::job {
namespace {

constexpr std::size_t kContainerNameMax = 63;

bool is_container_name(const std::string& name) {
    return name.size() <= kContainerNameMax && is_name(name) && name.find('/') == std::string::npos;
}

// Calls `see(field name, list)` for each list whose items name a container.
void each_container_list(auto& pod, const auto& see) {
    see("mounts", pod.mounts);
    see("files", pod.files);
    see("secrets", pod.secrets);
    see("post_start", pod.post_start);
    see("pre_stop", pod.pre_stop);
    see("probes", pod.probes);
}

Result<void> validate_container_references(const Template& pod) {
    Result<void> out;
    each_container_list(pod, [&](const std::string& field, const auto& items) {
        for (const auto& item : items) {
            if (item.container.empty() || find_container(pod, item.container) != nullptr) continue;
            out = fail(Errc::Malformed, field + ": '" + item.container.substr(0, 64) +
                                            "' is not in 'containers'; leave 'container' out for "
                                            "the main container");
        }
    });
    return out;
}

// Returns the invalid field among those that only a companion has, or an empty string.
std::string companion_field_fault(const Spec& spec, const PodContainer& container) {
    const Template& pod = spec.container;
    const bool has_policy = container.restart != CompanionRestart::AsJob;
    if (container.role != ContainerRole::Companion) {
        const bool has_any = has_policy || container.must_complete || !container.after.empty();
        return has_any ? "role: only a companion takes restart, after and must_complete" : "";
    }
    if (container.must_complete && !is_final_exit(container, 0)) {
        return "must_complete: set restart to on-failure or never";
    }
    if (container.after.size() > kPodContainersMax) return "after: more than 16 entries";
    for (const std::string& name : container.after) {
        const PodContainer* other = find_container(pod, name);
        const bool is_earlier = other == nullptr
                                    ? !name.empty() && name == pod.container_name
                                    : other < &container && other->role == ContainerRole::Companion;
        if (is_earlier) continue;
        return "after: '" + name.substr(0, 64) +
               "' is neither the job's container_name nor a companion that is listed earlier";
    }
    return {};
}

// Returns the invalid field of the container and what it expects, or an empty string.
std::string pod_container_fault(const Spec& spec, const PodContainer& container) {
    ProcessWish without_network = container.process;
    copy_network_settings({}, without_network);
    if (without_network != container.process) {
        return "process: hostname, domainname, network, extra_hosts and the DNS settings apply to "
               "the whole replica; set them in the job's 'process'";
    }
    if (container.process.attach_stdin) {
        return "process.attach_stdin: only the main container can get standard input";
    }
    if (auto fault = companion_field_fault(spec, container); !fault.empty()) return fault;
    Spec alone;
    alone.name = spec.name;
    alone.container = container_template(spec.container, container.name);
    const Template& own = alone.container;
    if (container.role == ContainerRole::Init &&
        !(own.probes.empty() && own.post_start.empty() && own.pre_stop.empty())) {
        return "role: an init container takes no probes and no hooks";
    }
    const auto good = validate(alone);
    return good ? std::string{} : good.error().detail;
}

void append_new_items(std::vector<std::string>& list, const std::vector<std::string>& items) {
    for (const std::string& item : items) {
        if (std::ranges::find(list, item) == list.end()) list.push_back(item);
    }
}

}  // namespace

std::vector<std::string> reach_of(const Template& pod) {
    auto out = reach_of(pod.process);
    for (const PodContainer& container : pod.containers) {
        append_new_items(out, reach_of(container.process));
    }
    return out;
}

bool needs_privilege(const Template& pod) {
    return !reach_of(pod).empty();
}

std::vector<std::string> devices_of(const Template& pod) {
    auto out = pod.process.devices;
    append_new_items(out, limited_disks(pod.process));
    for (const PodContainer& container : pod.containers) {
        append_new_items(out, container.process.devices);
        append_new_items(out, limited_disks(container.process));
    }
    return out;
}

void copy_network_settings(const ProcessWish& from, ProcessWish& to) {
    to.hostname = from.hostname;
    to.domainname = from.domainname;
    to.host_network = from.host_network;
    to.no_network = from.no_network;
    to.extra_hosts = from.extra_hosts;
    to.dns = from.dns;
    to.dns_search = from.dns_search;
    to.dns_opt = from.dns_opt;
}

const PodContainer* find_container(const Template& pod, std::string_view name) {
    const auto found = std::ranges::find(pod.containers, name, &PodContainer::name);
    return found == pod.containers.end() ? nullptr : &*found;
}

Template container_template(const Template& pod, const std::string& name) {
    Template out = pod;
    out.containers.clear();
    each_container_list(out, [&](const char* /*field*/, auto& items) {
        std::erase_if(items, [&](const auto& item) { return item.container != name; });
        for (auto& item : items) {
            item.container.clear();
        }
    });
    const PodContainer* own = find_container(pod, name);
    if (own == nullptr) return out;
    out.container_name = own->name;
    out.image = own->image;
    out.entrypoint = own->entrypoint;
    out.command = own->command;
    out.environment = own->environment;
    out.need = own->need;
    out.reservation = own->reservation;
    out.init = own->init;
    out.process = own->process;
    copy_network_settings(pod.process, out.process);
    out.health = {.kind = HealthCheck::Kind::Off};
    return out;
}

std::vector<std::string> pod_images(const Template& pod) {
    std::vector<std::string> out{pod.image};
    for (const PodContainer& container : pod.containers) {
        out.push_back(container.image);
    }
    return out;
}

std::vector<std::string> container_keys(const Template& pod) {
    std::vector<std::string> out(1);
    for (const PodContainer& container : pod.containers) {
        out.push_back(container.name);
    }
    return out;
}

Result<std::string> container_key(const Spec& spec, const std::string& name) {
    const Template& pod = spec.container;
    if (name.empty() || name == pod.container_name) return std::string{};
    if (find_container(pod, name) != nullptr) return name;
    auto names = container_keys(pod);
    names.front() = pod.container_name.empty() ? "an unnamed main container" : pod.container_name;
    return fail(Errc::NotFound, "job '" + spec.name + "' has no container '" + name.substr(0, 64) +
                                    "'; it has " + join(names, ", "));
}

bool is_final_exit(const PodContainer& container, std::int32_t exit_code) {
    return container.restart == CompanionRestart::Never ||
           (container.restart == CompanionRestart::OnFailure && exit_code == 0);
}

Result<void> validate_pod(const Spec& spec) {
    const Template& pod = spec.container;
    const std::string rule = "expected 1 to 63 lower-case letters, digits, '-' and '_'";
    if (!pod.container_name.empty() && !is_container_name(pod.container_name)) {
        return fail(Errc::Malformed, "container_name: " + rule);
    }
    if (pod.containers.size() > kPodContainersMax) {
        return fail(Errc::TooLarge, "containers: more than 16 entries");
    }
    if (is_pod(pod) && spec.on_change.reloads()) {
        return fail(Errc::Malformed, "on_change: not supported together with 'containers'");
    }
    std::set<std::string> names{pod.container_name};
    for (const PodContainer& container : pod.containers) {
        const auto where = "containers[" + std::to_string(names.size() - 1) + "].";
        if (!is_container_name(container.name)) {
            return fail(Errc::Malformed, std::string{where}.append("name: ").append(rule));
        }
        if (!names.insert(container.name).second) {
            return fail(Errc::Malformed, where + "name: another container has the same name");
        }
        if (const auto fault = pod_container_fault(spec, container); !fault.empty()) {
            return fail(Errc::Malformed, where + fault);
        }
    }
    if (devices_of(pod).size() > kProcessListMax) {
        return fail(Errc::TooLarge,
                    "containers: more than " + std::to_string(kProcessListMax) + " devices in all");
    }
    return validate_container_references(pod);
}

std::size_t text_size(const PodContainer& container) {
    std::size_t out = container.name.size() + container.image.size() + text_of(container.process) +
                      join(container.entrypoint, "").size() + join(container.command, "").size();
    for (const auto& [key, value] : container.environment) {
        out += key.size() + value.size();
    }
    return out;
}

}  // namespace shoal::job

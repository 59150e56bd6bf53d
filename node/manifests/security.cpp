#include "node/base/ascii.h"
#include "node/job/words.h"
#include "node/manifests/container.h"

#include <set>

namespace shoal::manifests {
namespace {

// A setting of the container overrides that of the pod.
struct SecurityContexts {
    Field container;
    Field pod;

    Field operator[](std::string_view key) const {
        const Field own = container[key];
        const Field common = pod[key];
        return own ? own : common;
    }
};

void read_user(const SecurityContexts& contexts, job::ProcessWish& out) {
    const Field user = contexts["runAsUser"];
    const Field group = contexts["runAsGroup"];
    const Field non_root = contexts["runAsNonRoot"];
    if (user) out.user = std::to_string(user.number());
    if (user && group) {
        out.user += ":" + std::to_string(group.number());
    } else if (group) {
        out.groups.push_back(std::to_string(group.number()));
        group.warn("without 'runAsUser' it is an additional group, and not the primary one");
    }
    if (non_root.flag() && user.number() == 0) {
        non_root.refuse(
            "shoal does not check the user of the image; set 'runAsUser' to a number above 0");
    }
    for (const Field& other : contexts.pod["supplementalGroups"].items()) {
        out.groups.push_back(std::to_string(other.number()));
    }
    out.fs_group = contexts.pod["fsGroup"].number();
}

std::vector<std::string> read_capabilities(const Field& list) {
    std::set<std::string> names;
    for (const Field& item : list.items()) {
        const auto name = job::capability_name(item.text());
        if (name) names.insert(*name);
        if (!name) item.expected("ALL or a Linux capability, such as NET_ADMIN");
    }
    return {names.begin(), names.end()};
}

void read_profiles(const SecurityContexts& contexts, job::ProcessWish& out) {
    constexpr std::string_view kTypes = "RuntimeDefault Unconfined Localhost";
    const Field seccomp = contexts["seccompProfile"];
    seccomp.accept_keys("localhostProfile");
    const auto filter = seccomp["type"].choice(kTypes);
    out.unfiltered = filter == "Unconfined";
    if (filter == "Localhost") {
        seccomp.refuse("only the default filter is supported; use the type RuntimeDefault");
    }
    const Field apparmor = contexts["appArmorProfile"];
    const Field name = apparmor["localhostProfile"];
    const auto profile = apparmor["type"].choice(kTypes);
    if (profile == "Unconfined") out.apparmor = job::kUnconfined;
    if (profile == "Localhost") out.apparmor = name.required_text();
    for (const Field* context : {&contexts.container, &contexts.pod}) {
        context->refuse_keys("seLinuxOptions", "shoal sets no SELinux labels; remove it");
        context->ignore_keys("windowsOptions", "all nodes run Linux");
    }
}

}  // namespace

void read_security(const Field& container, Pod& pod, job::ProcessWish& out) {
    const SecurityContexts contexts{container["securityContext"],
                                    pod.workload.pod["securityContext"]};
    const Field& own = contexts.container;
    read_user(contexts, out);
    read_profiles(contexts, out);
    out.read_only = own["readOnlyRootFilesystem"].flag();
    out.privileged = own["privileged"].flag();
    out.cap_add = read_capabilities(own["capabilities"]["add"]);
    out.cap_drop = read_capabilities(own["capabilities"]["drop"]);
    if (!own["allowPrivilegeEscalation"].flag(true)) {
        out.new_privileges = job::NewPrivileges::Never;
        if (out.privileged)
            own["privileged"].error("it contradicts 'allowPrivilegeEscalation: false'");
    }
    own.refuse_keys("procMount=Default", "parts of /proc are always masked; remove it");
    contexts.pod.refuse_keys("supplementalGroupsPolicy=Merge",
                             "the user keeps the groups that the image gives it; remove it");
    contexts.pod.ignore_keys("fsGroupChangePolicy seLinuxChangePolicy",
                             "shoal decides when it changes the files of a volume");
    if (const auto reach = job::reach_of(out); !reach.empty()) {
        pod.workload.service.privileges.push_back(
            own.problem("needs host privileges: " + join(reach, ", ")));
    }
}

TextMap read_sysctls(const Field& spec) {
    TextMap out;
    for (const Field& sysctl : spec["securityContext"]["sysctls"].items()) {
        const auto name = sysctl["name"].required_text();
        const auto value = sysctl["value"].required_text();
        if (job::is_own_sysctl(name)) {
            out[name] = value;
        } else {
            sysctl.refuse("it affects the whole node; set it on the nodes, and remove it here");
        }
    }
    return out;
}

}  // namespace shoal::manifests

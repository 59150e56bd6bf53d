#include "node/access/policy.h"

#include <array>
#include <span>

namespace shoal::access {
namespace {

struct PolicyRow {
    std::string_view method;  // "*" fits any
    std::string_view path;
    Permission permission;
};

// clang-format off

// In each of these tables, a pattern must precede the patterns that would also fit its paths.

// A key or a registration is checked again when it is known, as an endpoint of shoal's own API. Old
// clients of Consul also write with GET.
constexpr auto kConsulPolicy = std::to_array<PolicyRow>({
    {"*", "/v1/kv/{key}", Permission::ListKeys},
    {"*", "/v1/agent/service/register", Permission::Register},
    {"*", "/v1/agent/service/deregister/{id}", Permission::Register},
    {"*", "/v1/agent/service/maintenance/{id}", Permission::Register},
    {"*", "/v1/agent/check/{action}", Permission::Register},
    {"GET", "/v1/agent/{read}", Permission::ViewCatalog},
    {"GET", "/v1/catalog/{read}", Permission::ViewCatalog},
    {"GET", "/v1/health/{read}", Permission::ViewCatalog},
    {"GET", "/v1/status/{read}", Permission::ViewCatalog},
});

// The response has only the keys that the grant covers.
constexpr auto kSpringConfigPolicy = std::to_array<PolicyRow>({
    {"GET", "/{environment}", Permission::ListKeys},
});

// Eureka's paths have several optional prefixes, and its methods tell reads from writes.
constexpr auto kEurekaPolicy = std::to_array<PolicyRow>({
    {"GET", "/{read}", Permission::ViewCatalog},
    {"POST", "/{application}", Permission::Register},
    {"PUT", "/{instance}", Permission::Register},
    {"DELETE", "/{instance}", Permission::Register},
});

// The key of a configuration is checked again when it is known.
constexpr auto kNacosPolicy = std::to_array<PolicyRow>({
    {"GET", "/nacos/v1/ns/{read}", Permission::ViewCatalog},
    {"*", "/nacos/v1/ns/{write}", Permission::Register},
    {"*", "/nacos/v1/cs/{configuration}", Permission::ListKeys},
    {"POST", "/nacos/v1/auth/{login}", Permission::ViewCatalog},
    {"POST", "/nacos/v3/auth/{login}", Permission::ViewCatalog},
});

// The operation on a job checks its name and its content.
constexpr auto kMarathonPolicy = std::to_array<PolicyRow>({
    {"GET", "/ping", Permission::ViewCatalog},
    {"GET", "/{read}", Permission::ViewState},
    {"*", "/{write}", Permission::Deploy},
});

constexpr auto kPrometheusPolicy = std::to_array<PolicyRow>({
    {"GET", "/metrics", Permission::ViewState},
    {"GET", "/v1/ready", Permission::ViewCatalog},
    {"GET", "/targets", Permission::ViewCatalog},
    {"GET", "/targets/{kind}", Permission::ViewCatalog},
});

// The API itself refuses every write, in the words that Docker's clients show.
constexpr auto kDockerPolicy = std::to_array<PolicyRow>({
    {"GET", "/{read}", Permission::ViewState},
});

// clang-format on

std::span<const PolicyRow> policy_of(std::string_view api) {
    if (api == "spring-config") return kSpringConfigPolicy;
    if (api == "consul") return kConsulPolicy;
    if (api == "docker") return kDockerPolicy;
    if (api == "eureka") return kEurekaPolicy;
    if (api == "marathon") return kMarathonPolicy;
    if (api == "nacos") return kNacosPolicy;
    if (api == "prometheus") return kPrometheusPolicy;
    return {};
}

std::unexpected<Error> deny_request(const Grant& grant, const Request& request,
                                    std::string_view advice = {}) {
    return deny(grant, std::string{request.method}.append(" ").append(request.path).append(advice));
}

// A name without a slash means the job of that name if there is one, and otherwise a project.
std::string project_meant(const placement::View& view, const std::string& name) {
    const bool is_job = name.find('/') != std::string::npos || view.spec(name) != nullptr;
    return is_job ? std::string{job::project_of(name)} : name;
}

Result<void> check_project(const Grant& grant, const placement::View& view,
                           const std::string& name) {
    if (view.spec(name) != nullptr) return check_job_name(grant, view, name);
    const auto prefix = name.ends_with('/') ? name : name + "/";
    auto checked = check_job_name(grant, view, prefix);
    for (auto at = view.jobs.lower_bound(prefix);
         checked && at != view.jobs.end() && at->first.starts_with(prefix); ++at) {
        checked = check_job_name(grant, view, at->first);
    }
    return checked;
}

// `name` has the form "shop_data.0".
bool may_manage_volume(const Grant& grant, const Inventory& inventory, const std::string& name) {
    const auto volume = name.substr(0, name.rfind('.'));
    return grant.role == Role::Deploy && may_write_volume(grant, inventory, volume) &&
           !is_host_directory(inventory.view, volume);
}

bool has_permission(const Grant& grant, Permission permission, const Request& request,
                    const std::string& name) {
    const bool deploys = grant.role == Role::Deploy;
    const bool views = deploys || grant.role == Role::Read;
    const Inventory* inventory = request.inventory;
    switch (permission) {
        case Permission::ViewState:
            return views;
        case Permission::ViewProject:
            return views && inventory != nullptr &&
                   grant.covers_project(project_meant(inventory->view, name));
        case Permission::ViewCatalog:
            return true;
        case Permission::Register:
            return grant.role == Role::Service;
        case Permission::Deploy:
            return deploys;
        case Permission::ManageVolume:
            return inventory != nullptr && may_manage_volume(grant, *inventory, name);
        case Permission::ManageSecret:
            return deploys && grant.covers_project(request.project);
        case Permission::ListKeys:
            return deploys || grant.role == Role::Service;
        case Permission::Administer:
        case Permission::MountHostPath:
        case Permission::ManageJob:
        case Permission::ManageProject:
        case Permission::UseKey:
            break;
    }
    return false;
}

std::unexpected<Error> deny_permission(const Grant& grant, Permission permission,
                                       const Request& request, const std::string& name) {
    if (permission == Permission::MountHostPath) return deny(grant, "mount a host directory");
    if (permission == Permission::Administer) {
        return deny_request(grant, request, "; an administrator is needed");
    }
    if (permission == Permission::ViewProject) {
        return deny(grant,
                    "see '" + name.substr(0, name.find('/')) + "', which is outside its projects");
    }
    if (permission == Permission::ManageSecret && grant.role == Role::Deploy) {
        return deny(grant, "change a secret outside its projects; name one of them with --project");
    }
    return deny_request(grant, request);
}

// `name` is the parameter of the path. That of a replica, "shop/web.0", counts as its job.
Result<void> check_permission(const Grant& grant, Permission permission, const Request& request,
                              const std::string& name) {
    if (permission == Permission::UseKey) {
        if (grant.covers_key(name)) return {};
        if (grant.has_no_keys) return fail(Errc::Denied, kNoKeysOffered);
        const char* limits =
            request.listener.empty() ? "" : " at this listener; check its kv= and the token's --kv";
        return deny(grant, "use the key '" + name + "'" + limits);
    }
    if (grant.is_admin()) return {};
    if (permission == Permission::ManageJob && request.inventory != nullptr) {
        const auto job_name = name.substr(0, name.rfind('.'));
        if (!job::is_name(job_name)) return deny_request(grant, request);
        return check_job_name(grant, request.inventory->view, job_name);
    }
    if (permission == Permission::ManageProject && request.inventory != nullptr) {
        return check_project(grant, request.inventory->view, name);
    }
    if (has_permission(grant, permission, request, name)) return {};
    return deny_permission(grant, permission, request, name);
}

}  // namespace

Result<void> allow(const Grant& grant, const Request& request) {
    if (grant.role == Role::Service && request.listener.empty()) {
        return deny(grant, "use this API, only the compatible APIs");
    }
    if (request.permission) {
        return check_permission(grant, *request.permission, request, std::string{request.name});
    }
    if (request.is_unknown_route && grant.is_admin()) return {};
    const std::string_view method = request.method == "HEAD" ? "GET" : request.method;
    for (const PolicyRow& row : policy_of(request.api)) {
        if (row.method != method && row.method != "*") continue;
        const auto name = match_path(request.path, row.path);
        if (name) return check_permission(grant, row.permission, request, *name);
    }
    // A compatible API that asks for no token explains to anybody what it does not support.
    if (!request.api.empty() && grant.name.empty()) return {};
    return deny_request(grant, request);
}

std::optional<std::string> match_path(std::string_view path, std::string_view pattern) {
    const auto open = pattern.find('{');
    if (open == std::string_view::npos) {
        return path == pattern ? std::optional{std::string{}} : std::nullopt;
    }
    const auto before = pattern.substr(0, open);
    const auto after = pattern.substr(pattern.find('}') + 1);
    const bool fits = path.size() >= before.size() + after.size() && path.starts_with(before) &&
                      path.ends_with(after);
    if (!fits) return std::nullopt;
    return std::string{path.substr(before.size(), path.size() - before.size() - after.size())};
}

}  // namespace shoal::access

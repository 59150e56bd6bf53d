#include "node/access/shared_names.h"

#include "node/job/served_names.h"
#include "placement/rules/registered_names.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace shoal::access {
namespace {

using job::NameKind;

bool project_exists(const placement::View& view, const std::string& project) {
    const auto prefix = project + "/";
    for (auto at = view.jobs.lower_bound(prefix);
         at != view.jobs.end() && at->first.starts_with(prefix); ++at) {
        if (at->second.spec) return true;
    }
    return false;
}

// Whether a removed job of another project would get this name again with the next `up`.
bool is_name_of_removed_job(const Grant& grant, const placement::View& view,
                            const std::string& name) {
    for (auto end = name.find('-'); end != std::string::npos; end = name.find('-', end + 1)) {
        auto job = name;
        job[end] = '/';
        if (view.jobs.contains(job) && !grant.covers_job(job)) return true;
    }
    return false;
}

std::string kind_of(const job::ServedName& served) {
    return served.kind == NameKind::Service ? "service name" : "host";
}

// Whether a future job of another project would get the name by default.
bool is_foreign_default(const Grant& grant, const placement::View& view, const job::Spec& spec,
                        const job::ServedName& served) {
    const auto& name = served.name;
    if (served.kind == NameKind::Service) {
        return name != job::plain_name_of(spec.name, {}) &&
               (has_foreign_prefix(grant, view, name.substr(name.rfind('.') + 1), "-/") ||
                is_name_of_removed_job(grant, view, name));
    }
    if (!name.ends_with(job::kDefaultHostSuffix)) return false;
    const auto labels = name.substr(0, name.size() - job::kDefaultHostSuffix.size());
    const auto project = labels.substr(labels.rfind('.') + 1);
    const auto job = project + "/" + labels.substr(0, labels.find('.'));
    return !grant.covers_project(project) &&
           (project_exists(view, project) || view.jobs.contains(job));
}

// Whether the job's label `shoal.name` would hide what a replica of another project has registered.
// No registration keeps a job from its default name.
bool hides_foreign_registration(const Grant& grant, const placement::View& view,
                                const job::Spec& spec, const job::ServedName& served) {
    const auto name = job::plain_name_of(spec.name, spec.container.labels);
    if (served.kind != NameKind::Service || lower(name) != served.name ||
        name == job::plain_name_of(spec.name, {}))
        return false;
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            if (has_registered_name(claim, served.name) && !grant.covers_job(slot.job)) return true;
        }
    }
    return false;
}

// Pages of one host share its cookies, so a host stays with the projects that have it.
Result<void> check_added_name(const Grant& grant, const placement::View& view,
                              const job::Spec& spec, const job::ServedName& served) {
    const auto is_covered = [&](const std::string& name) { return grant.covers_job(name); };
    if (served.kind == NameKind::Service) {
        const auto same = view.plain_names.find(served.name);
        if (same != view.plain_names.end() && std::ranges::any_of(same->second, is_covered)) {
            return {};
        }
    } else if (served.name.starts_with('*')) {
        return deny(grant, "add a route for the wildcard '" + served.name + "'");
    }
    if (std::ranges::all_of(view.names.overlapping(served), is_covered) &&
        !is_foreign_default(grant, view, spec, served) &&
        !hides_foreign_registration(grant, view, spec, served)) {
        return {};
    }
    const std::string prefix = served.kind == NameKind::ReplicaHosts ? "N." : "";
    return deny_shared_name(grant, kind_of(served), prefix + served.name);
}

// Two ranges such as "8000-8010:80" do not compete, because each replica gets a port that is free.
bool competes_for_port(const job::Spec* spec, const job::PortWish& other) {
    const auto theirs = job::wanted_host_ports(other);
    const auto competes = [&](const job::PortWish& own) {
        const auto ours = job::wanted_host_ports(own);
        return ours && theirs && ours->overlaps(*theirs) &&
               (job::names_host_port(own) || job::names_host_port(other)) &&
               (own.host_ip == other.host_ip || job::is_any_address(own.host_ip) ||
                job::is_any_address(other.host_ip));
    };
    return spec != nullptr && std::ranges::any_of(spec->container.ports, competes);
}

// Service discovery lists these ports, and its clients keep using them for a while.
void add_fallback_ports(const placement::Claim& claim, std::vector<job::PortWish>& out) {
    for (const auto& served : single_served_ports(claim)) {
        if (publishes(claim, served.host_port)) continue;
        out.push_back({.host_port = served.host_port,
                       .container_port = served.port.number,
                       .protocol = served.port.protocol});
    }
}

// Returns the ports that nodes have chosen for the job, as wishes that name them.
std::vector<job::PortWish> chosen_ports(const placement::View& view, const job::Spec& spec) {
    auto wishes = spec.container.ports;
    std::erase_if(wishes, [](const auto& wish) { return wish.reach != job::PortReach::Published; });
    std::vector<job::PortWish> out;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (!is_live(claim.state)) continue;
            add_fallback_ports(claim, out);
            for (std::size_t i = 0; i < std::min(wishes.size(), claim.host_ports.size()); ++i) {
                if (wishes[i].host_port != 0) continue;
                out.emplace_back(wishes[i]).host_port = claim.host_ports[i];
            }
        }
    }
    return out;
}

// Returns a port of `other` that the write takes and that the stored job does not, or 0.
std::uint16_t taken_port(const placement::View& view, const job::Spec& spec,
                         const job::Spec& other) {
    const auto stored = view.versions(spec.name);
    const auto is_held = [&](const job::PortWish& port) {
        return std::ranges::any_of(stored,
                                   [&](const auto* own) { return competes_for_port(own, port); });
    };
    for (const auto& port : other.container.ports) {
        if (competes_for_port(&spec, port) && !is_held(port)) return port.host_port;
    }
    // A node may have given away the port of a job without replicas.
    const auto runs = [](const job::Spec* one) { return one->global || one->replicas > 0; };
    const bool starts = runs(&spec) && std::ranges::none_of(stored, runs);
    for (const auto& port : chosen_ports(view, other)) {
        if (competes_for_port(&spec, port) && (starts || !is_held(port))) return port.host_port;
    }
    return 0;
}

// On its own node, a replica takes a port from a job that has published it for all nodes, or for
// which the node has chosen it.
Result<void> check_host_ports(const Grant& grant, const placement::View& view,
                              const job::Spec& spec) {
    std::set<std::string> rivals;
    for (const auto& wish : spec.container.ports) {
        const auto span = job::wanted_host_ports(wish);
        if (span) rivals.merge(view.names.at_ports(*span));
    }
    for (const auto& name : rivals) {
        if (grant.covers_job(name)) continue;
        for (const job::Spec* other : view.versions(name)) {
            const auto port = taken_port(view, spec, *other);
            if (port != 0) return deny_shared_name(grant, "host port", std::to_string(port));
        }
    }
    return {};
}

// An image that an administrator has loaded belongs to the projects that run it.
bool is_image_of(const Grant& grant, const ImageUse& image) {
    const auto is_own_project = [&](const std::string& one) { return grant.covers_project(one); };
    const auto is_own_job = [&](const std::string& one) { return grant.covers_job(one); };
    if (!image.projects.empty()) return std::ranges::any_of(image.projects, is_own_project);
    return !image.from_registry && std::ranges::any_of(image.jobs, is_own_job);
}

bool shares_name(const job::Spec* other, const job::ServedName& served) {
    return std::ranges::any_of(job::served_names(*other), [&](const job::ServedName& one) {
        if (kind_of(one) != kind_of(served) || one.written.empty()) return false;
        return one.written == served.written ||
               (one.kind == NameKind::Host && one.name.starts_with("*."));
    });
}

std::optional<NameConflict> conflict_of(const placement::View& view, const job::Spec& spec) {
    for (const auto& served : job::served_names(spec)) {
        const auto shares = [&](const job::Spec* other) { return shares_name(other, served); };
        for (const auto& other : view.names.overlapping(served)) {
            if (job::project_of(other) == job::project_of(spec.name)) continue;
            if (std::ranges::any_of(view.versions(other), shares)) continue;
            return NameConflict{spec.name, kind_of(served) + " '" + served.name + "'", other};
        }
    }
    return std::nullopt;
}

}  // namespace

std::unexpected<Error> deny_shared_name(const Grant& grant, const std::string& kind,
                                        const std::string& name) {
    return deny(grant, "use the " + kind + " '" + name + "', which is outside its projects");
}

std::string project_in_prefix(const Grant& grant, const placement::View& view,
                              const std::string& name, std::string_view separators) {
    for (auto end = name.find_last_of(separators); end != std::string::npos && end != 0;
         end = name.find_last_of(separators, end - 1)) {
        auto project = name.substr(0, end);
        if (grant.covers_project(project) || project_exists(view, project)) return project;
    }
    return {};
}

bool has_foreign_prefix(const Grant& grant, const placement::View& view, const std::string& name,
                        std::string_view separators) {
    const auto project = project_in_prefix(grant, view, name, separators);
    return !project.empty() && !grant.covers_project(project);
}

Result<void> check_served_names(const Grant& grant, const placement::View& view,
                                const job::Spec& spec) {
    std::set<std::pair<NameKind, std::string>> held;
    for (const job::Spec* stored : view.versions(spec.name)) {
        for (const auto& served : job::served_names(*stored)) {
            held.emplace(served.kind, served.name);
        }
    }
    for (const auto& served : job::served_names(spec)) {
        if (!held.emplace(served.kind, served.name).second) continue;
        if (auto good = check_added_name(grant, view, spec, served); !good) return good;
    }
    return check_host_ports(grant, view, spec);
}

// `up` stores the credentials of a route as "route.PROJECT.NAME", before the project has a job.
Result<void> check_new_secret_name(const Grant& grant, const placement::View& view,
                                   const std::string& name) {
    constexpr std::string_view kOfRoute = "route.";
    const auto end = name.find('.', kOfRoute.size());
    const bool is_foreign =
        name.starts_with(kOfRoute) && end != std::string::npos
            ? !grant.covers_project(name.substr(kOfRoute.size(), end - kOfRoute.size()))
            : has_foreign_prefix(grant, view, name);
    if (is_foreign) return deny_shared_name(grant, "secret name", name);
    return {};
}

Result<void> check_new_image_name(const Grant& grant, const placement::View& view,
                                  const std::string& name,
                                  const std::vector<ImageUse>& other_tags) {
    const auto is_own = [&](const ImageUse& tag) { return is_image_of(grant, tag); };
    const auto has_owner = [](const ImageUse& tag) {
        return !tag.projects.empty() || !tag.jobs.empty();
    };
    const bool is_shared = std::ranges::any_of(other_tags, &ImageUse::from_registry) ||
                           std::ranges::any_of(other_tags, is_own);
    // The image of a `build` is called "PROJECT-SERVICE".
    const bool is_derived = name.find('/') == std::string::npos
                                ? has_foreign_prefix(grant, view, name, "-")
                                : !is_shared && has_foreign_prefix(grant, view, name, "/");
    if (!is_derived && (is_shared || std::ranges::none_of(other_tags, has_owner))) return {};
    return deny_shared_name(grant, "image name", name);
}

std::vector<NameConflict> name_conflicts(const placement::View& view) {
    std::vector<NameConflict> out;
    for (const auto& [name, known] : view.jobs) {
        if (!known.spec) continue;
        if (auto conflict = conflict_of(view, *known.spec)) out.push_back(std::move(*conflict));
    }
    return out;
}

}  // namespace shoal::access

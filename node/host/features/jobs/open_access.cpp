#include "node/host/features/jobs/open_access.h"

#include "node/base/ascii.h"
#include "node/gateway/table.h"
#include "node/host/core/isolation_policy.h"
#include "node/host/features/gateway/stored.h"
#include "node/job/docker_socket.h"
#include "node/job/route_rules.h"
#include "placement/rules/defaults/port_owners.h"
#include "placement/rules/defaults/restrictions.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace shoal::host {
namespace {

using OpenAccesses = std::vector<api::OpenAccess>;

bool has_older_nodes(const placement::View& view) {
    return std::ranges::any_of(view.older,
                               [&](const auto& node) { return view.is_present(node.first); });
}

std::string remedy_without_project(const OpenAccesses& accesses) {
    std::vector<std::string> texts;
    for (const api::OpenAccess& access : accesses) {
        texts.push_back(fmt::format("{} (to keep it, {})", access.text, access.keep));
    }
    return "'shoal job apply' of its file, or 'shoal rm' and 'shoal run', closes " +
           join(texts, ", and ");
}

class OpenAccessFinder {
public:
    explicit OpenAccessFinder(const ClusterView& cluster) : cluster_(cluster) {}

    // A hook job follows its service.
    OpenAccesses of(const job::Spec& spec) {
        OpenAccesses out;
        if (spec.safe_defaults || job::is_hook(spec) || placement::has_finished(view(), spec))
            return out;
        add_metadata(spec, out);
        add_docker_logs(spec, out);
        if (spec.routes.empty()) return out;
        for (const auto& [key, entry] : table().entries) {
            add_route(spec, entry, out);
        }
        return out;
    }

private:
    [[nodiscard]] const placement::View& view() const { return cluster_.view(); }

    const shoal::gateway::Table& table() {
        if (table_) return *table_;
        return table_.emplace(
            shoal::gateway::make_table({view(), gateway::read_settings(cluster_)}));
    }

    void add_metadata(const job::Spec& spec, OpenAccesses& out) const {
        const auto keeps_it = [&](const auto& node) {
            return placement::keeps_metadata_access(spec, node.second);
        };
        if (job::network_mode(spec.container.process) != job::NetworkMode::Own ||
            spec.naming.internal || std::ranges::none_of(view().facts, keeps_it) ||
            isolation::has_setting(cluster_, isolation::kMetadataJobPrefix + spec.name)) {
            return;
        }
        out.push_back({.kind = "metadata",
                       .text = "access to the cloud's metadata service",
                       .keep = "run 'shoal isolation allow --metadata " + spec.name + "'"});
    }

    static void add_docker_logs(const job::Spec& spec, OpenAccesses& out) {
        const auto& mounts = spec.container.mounts;
        const auto socket = std::ranges::find_if(mounts, job::is_docker_socket);
        const auto options = job::docker_socket_options(spec);
        if (socket == mounts.end() || !options || !options->shows_logs || options->shows_all_logs)
            return;
        if (!socket->source.empty() && socket->source == job::project_of(spec.name)) return;
        out.push_back({.kind = "docker-logs",
                       .text = "access to the logs of other projects at the Docker socket",
                       .keep = fmt::format("add the label '{}: all'", job::kDockerLogsLabel)});
    }

    void add_route(const job::Spec& spec, const shoal::gateway::Entry& entry,
                   OpenAccesses& out) const {
        const auto target =
            std::ranges::find(entry.targets, spec.name, &shoal::gateway::Target::job);
        if (target == entry.targets.end() || entry.safe_defaults) return;
        const auto served = job::route_label(entry.route);
        const auto add = [&](const char* kind, const std::string& how, const char* key) {
            out.push_back({.kind = kind,
                           .route = job::route_label(target->place.value_or(entry.route)),
                           .text = fmt::format("access to {} {}", served, how),
                           .keep = fmt::format("add '{}: off' to that route", key)});
        };
        if (entry.auth.is_inherited) add("auth", "without the auth of " + entry.auth.route, "auth");
        if (entry.allow.is_inherited)
            add("allow", "without the allow list of " + entry.allow.route, "allow");
        const auto certificate = gateway::kCertificateSecretPrefix + entry.route.host;
        if (entry.route.tls == job::RouteTls::Auto && !job::has_auth(entry.route) &&
            gateway::read_own_secret(cluster_, certificate).value.empty()) {
            add("http", "over HTTP while it has no certificate", "tls");
        }
    }

    const ClusterView& cluster_;
    std::optional<shoal::gateway::Table> table_;
};

}  // namespace

OpenAccesses open_access_of(const ClusterView& cluster, const job::Spec& spec) {
    auto out = OpenAccessFinder{cluster}.of(spec);
    if (out.empty() || !has_older_nodes(cluster.view())) return out;
    for (api::OpenAccess& access : out) {
        access.text += ", but on nodes of 0.5.0 not before their upgrade";
    }
    return out;
}

api::Warnings open_access_warnings(const ClusterView& cluster) {
    constexpr std::size_t kNamedMax = 8;
    OpenAccessFinder finder{cluster};
    std::map<std::string, std::vector<std::string>> by_project;
    for (const auto& [name, known] : cluster.view().jobs) {
        if (!known.spec || finder.of(*known.spec).empty()) continue;
        const std::string project{job::project_of(name)};
        by_project[project.empty() ? name : project + "/"].push_back(name);
    }
    const char* when = has_older_nodes(cluster.view()) ? "upgrade all nodes first, and then " : "";
    api::Warnings out;
    for (auto& [project, names] : by_project) {
        const auto first = names.front();
        if (names.size() > kNamedMax) {
            const auto more = fmt::format("{} more", names.size() - kNamedMax);
            names.resize(kNamedMax);
            names.push_back(more);
        }
        const auto remedy =
            project.ends_with('/')
                ? std::string{"'shoal up --dry-run' shows what closes, and 'shoal up' closes it"}
                : remedy_without_project(finder.of(*cluster.view().spec(first)));
        out.push_back(
            {.kind = "open-access",
             .text = fmt::format("the less safe defaults of 0.5.0 still apply to {}; {}{}",
                                 join(names, ", "), when, remedy),
             .job = first});
    }
    return out;
}

}  // namespace shoal::host

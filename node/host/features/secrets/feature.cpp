// The routes below /v1/secrets. No response contains a value, its size or a digest of it.
#include "node/host/features/secrets/feature.h"

#include "node/agent/secret_content.h"
#include "node/api/endpoints/secrets.h"
#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/features/secrets/secret_requests.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/provider_name.h"
#include "node/job/route_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using placement::SecretRecord;

// A job still contains its previous version after the release has proven good, but never runs it.
bool may_need_secret(const placement::View& view, const std::string& user,
                     const std::string& name) {
    using enum placement::ReleasePhase;
    const auto phase = view.release(user).phase;
    if ((phase != Proven && phase != Reverted) || view.release(user).alternative) return true;
    if (job::route_secrets(*view.spec(user)).contains(name)) return true;
    const auto& mounts = view.wish(user)->container.secrets;
    return std::any_of(mounts.begin(), mounts.end(),
                       [&](const job::SecretMount& mount) { return mount.source == name; });
}

// A job of another project that names the secret cannot mount it, and does not count.
std::vector<std::string> secret_users(const ClusterView& cluster, const std::string& name,
                                      const SecretRecord& record) {
    const auto scope = placement::scope_of(record);
    std::vector<std::string> out;
    for (const auto& user : cluster.view().secrets.users(name)) {
        if (scope.allows_job(user) && may_need_secret(cluster.view(), user, name))
            out.push_back(user);
    }
    return out;
}

// Only these have to be restarted for a new value, because the gateway follows it by itself.
std::vector<std::string> mounting_jobs(const ClusterView& cluster, const std::string& name,
                                       const SecretRecord& record) {
    auto out = secret_users(cluster, name, record);
    std::erase_if(out, [&](const std::string& user) {
        return std::ranges::none_of(cluster.view().versions(user), [&](const job::Spec* spec) {
            return std::ranges::count(spec->container.secrets, name, &job::SecretMount::source) !=
                   0;
        });
    });
    return out;
}

std::vector<std::string> secret_nodes(const ClusterView& cluster, const SecretRecord& record) {
    std::vector<std::string> nodes;
    nodes.reserve(record.boxes.size());
    for (const auto& box : record.boxes) {
        nodes.push_back(display_name(cluster, box.node));
    }
    std::sort(nodes.begin(), nodes.end());
    return nodes;
}

// Returns an empty string if the query names no project.
Result<std::string> secret_project_of(const std::optional<std::string>& project) {
    if (!project) return std::string{};
    if (job::is_name(*project) && project->find('/') == std::string::npos) return *project;
    return fail(Errc::Malformed,
                "project: expected lower-case letters, digits, '-' and '_', such as shop");
}

struct SecretWrite {
    WriteOptions options{};
    std::string project{};
};

Result<SecretWrite> secret_write_of(const Call& call,
                                    const std::optional<std::string>& named_project) {
    if (job::is_provider_secret(call.name)) {
        if (!call.caller.grant.is_admin() || named_project) {
            return fail(Errc::Denied,
                        "a provider's secret needs the role admin, and belongs to no project");
        }
    } else if (const auto why = job::secret_name_error(call.name); !why.empty()) {
        return fail(Errc::Malformed, "name: " + why);
    }
    const auto options = write_options_of(call.request);
    if (!options) return fail(options.error());
    auto project = secret_project_of(named_project);
    if (!project) return fail(project.error());
    return SecretWrite{*options, std::move(*project)};
}

void write_secret(const Call& call, std::optional<Blob> body, const WriteOptions& options,
                  WriteCallback done) {
    call.member().write({.key = agent::secret_key(call.name),
                         .body = std::move(body),
                         .submission = options.submission,
                         .wall = call.clock().wall(),
                         .acks = options.acks,
                         .only_if_absent = options.if_absent},
                        completing(call.member().cluster(), options.submission,
                                   "secret '" + call.name + "'", std::move(done)));
}

void list_secrets(const CallOf<api::kListSecrets>& call) {
    const auto project = secret_project_of(call.read_query().value().project);
    if (!project) return call.respond(error(project.error()));
    const auto& cluster = call.member().cluster();
    std::vector<api::ListedSecret> out;
    for (const auto& [name, scope] : cluster.view().secrets.all()) {
        const bool is_asked_for = project->empty() || scope.project == *project;
        if (!is_asked_for || name.starts_with(job::kReservedSecretPrefix)) continue;
        const auto record = agent::find_secret(cluster.store(), name);
        if (!record) continue;
        out.push_back({.name = name,
                       .project = record->project,
                       .constraints = secret_constraints(*record),
                       .nodes = secret_nodes(cluster, *record),
                       .used_by = secret_users(cluster, name, *record),
                       .updated = show_time(cluster.store().find(agent::secret_key(name))->wall),
                       .conflict = cluster.store().map().conflict(agent::secret_key(name))});
    }
    call.reply(std::move(out));
}

void put_secret(const CallOf<api::kPutSecret>& call) {
    const auto request = secret_write_of(call, call.read_query().value().project);
    if (!request) return call.respond(error(request.error()));
    const auto& cluster = call.member().cluster();
    const auto known = agent::find_secret(cluster.store(), call.name);
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto record = requested_secret(call, *body, request->project);
    if (!record) return call.respond(error(record.error()));
    const auto done =
        call.reply.after_write({.name = call.name,
                                .project = record->project,
                                .constraints = secret_constraints(*record),
                                .nodes = secret_nodes(cluster, *record),
                                .used_by = secret_users(cluster, call.name, *record),
                                .mounted_by = mounting_jobs(cluster, call.name, *record),
                                .replaced = known.has_value()});
    write_secret(call, Blob{placement::encode_secret(*record)}, request->options, done);
}

OperationResult<void> check_secret_removal(const Call& call, const SecretWrite& request) {
    const auto& cluster = call.member().cluster();
    if (was_written(cluster, agent::secret_key(call.name), request.options.submission)) return {};
    const auto known = agent::find_secret(cluster.store(), call.name);
    if (!known || (!request.project.empty() && known->project != request.project)) {
        const auto where = request.project.empty() ? "" : " in project " + request.project;
        return reject(Errc::NotFound, "there is no secret '" + call.name + "'" + where,
                      "shoal secret ls");
    }
    auto users = secret_users(cluster, call.name, *known);
    std::erase_if(users, [&](const std::string& user) { return cluster.view().is_retired(user); });
    if (users.empty()) return {};
    return reject(Errc::Conflict,
                  "secret '" + call.name + "' is used by " + shoal::join(users, ", "),
                  "remove the job, or deploy it without the secret and wait until that release has "
                  "succeeded");
}

void delete_secret(const CallOf<api::kRemoveSecret>& call) {
    auto request = secret_write_of(call, call.read_query().value().project);
    if (!request) return call.respond(error(request.error()));
    request->options.if_absent = false;
    if (const auto good = check_secret_removal(call, *request); !good) {
        return call.respond(error(good.error()));
    }
    write_secret(call, std::nullopt, request->options, call.reply.after_write({.name = call.name}));
}

constexpr std::array kSecretRoutes{
    route<api::kListSecrets, list_secrets>(),
    route<api::kPutSecret, put_secret>(),
    route<api::kRemoveSecret, delete_secret>(),
};

}  // namespace

SecretsFeature::SecretsFeature() : Feature(kSecretRoutes) {}

api::Warnings SecretsFeature::warnings(const Member& member) const {
    const auto& cluster = member.cluster();
    api::Warnings out;
    for (const auto& [name, scope] : cluster.view().secrets.all()) {
        if (name.starts_with(job::kReservedSecretPrefix) ||
            !cluster.store().map().conflict(agent::secret_key(name))) {
            continue;
        }
        const auto users = cluster.view().secrets.users(name);
        out.push_back(
            {.kind = "secret-conflict",
             .text = fmt::format("secret '{0}' was changed on two nodes at the same time, and one "
                                 "value is lost; store the intended one: shoal secret put {0}{1}",
                                 name, scope.project.empty() ? "" : " --project " + scope.project),
             .job = users.empty() ? std::string{} : *users.begin()});
    }
    return out;
}

}  // namespace shoal::host

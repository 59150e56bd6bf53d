// The routes below /v1/secrets. No response contains a value, its size or a digest of it.
#include "node/host/features/secrets/feature.h"

#include "node/agent/secret_content.h"
#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/features/secrets/secret_requests.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/provider_name.h"
#include "node/job/route_rules.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using nlohmann::json;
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

json secret_json(const ClusterView& cluster, const std::string& name, const SecretRecord& record) {
    std::vector<std::string> nodes;
    nodes.reserve(record.boxes.size());
    for (const auto& box : record.boxes) {
        nodes.push_back(display_name(cluster, box.node));
    }
    std::sort(nodes.begin(), nodes.end());
    return {{"name", name},
            {"project", record.project},
            {"constraints", secret_constraints(record)},
            {"nodes", nodes},
            {"used_by", secret_users(cluster, name, record)}};
}

// Returns an empty string if the query names no project.
Result<std::string> secret_project_of(const http::Request& request) {
    const auto found = request.query.find("project");
    if (found == request.query.end()) return std::string{};
    const std::string& project = found->second;
    if (job::is_name(project) && project.find('/') == std::string::npos) return project;
    return fail(Errc::Malformed,
                "project: expected lower-case letters, digits, '-' and '_', such as shop");
}

struct SecretWrite {
    WriteOptions options{};
    std::string project{};
};

Result<SecretWrite> secret_write_of(const Call& call) {
    if (job::is_provider_secret(call.name)) {
        if (!call.caller.grant.is_admin() || call.request.query.contains("project")) {
            return fail(Errc::Denied,
                        "a provider's secret needs the role admin, and belongs to no project");
        }
    } else if (const auto why = job::secret_name_error(call.name); !why.empty()) {
        return fail(Errc::Malformed, "name: " + why);
    }
    const auto options = write_options_of(call.request);
    if (!options) return fail(options.error());
    auto project = secret_project_of(call.request);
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

void list_secrets(const Call& call) {
    const auto project = secret_project_of(call.request);
    if (!project) return call.respond(error(project.error()));
    const auto& cluster = call.member().cluster();
    json out = json::array();
    for (const auto& [name, scope] : cluster.view().secrets.all()) {
        const bool is_asked_for = project->empty() || scope.project == *project;
        if (!is_asked_for || name.starts_with(job::kReservedSecretPrefix)) continue;
        const auto record = agent::find_secret(cluster.store(), name);
        if (!record) continue;
        json one = secret_json(cluster, name, *record);
        one["updated"] = show_time(cluster.store().find(agent::secret_key(name))->wall);
        out.push_back(std::move(one));
    }
    call.respond(answer(out));
}

void put_secret(const Call& call) {
    const auto request = secret_write_of(call);
    if (!request) return call.respond(error(request.error()));
    const auto& cluster = call.member().cluster();
    const auto known = agent::find_secret(cluster.store(), call.name);
    const auto record = requested_secret(call, request->project);
    if (!record) return call.respond(error(record.error()));
    json details = secret_json(cluster, call.name, *record);
    details["replaced"] = known.has_value();
    details["mounted_by"] = mounting_jobs(cluster, call.name, *record);
    write_secret(call, Blob{placement::encode_secret(*record)}, request->options,
                 [respond = call.respond, name = call.name,
                  details](const OperationResult<WriteReceipt>& written) {
                     respond(answer_write(written, "name", name, details));
                 });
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

void delete_secret(const Call& call) {
    auto request = secret_write_of(call);
    if (!request) return call.respond(error(request.error()));
    request->options.if_absent = false;
    if (const auto good = check_secret_removal(call, *request); !good) {
        return call.respond(error(good.error()));
    }
    write_secret(call, std::nullopt, request->options, answering(call, "name", call.name));
}

// clang-format off

constexpr auto kSecretShapes = std::to_array<Shape>({
    {"Secret", "name:text project:project constraints:[text] nodes:[text] used_by:[text] updated:text"},
});

constexpr auto kSecretRoutes = std::to_array<Route>({
    {"GET", "/v1/secrets", Who::Member, "project:text", "", "[Secret]", "lists the secrets, without their values", list_secrets},
    {"PUT", "/v1/secrets/{name}", Who::Member, "acks:number submission:text if_absent:number project:text", "value?:text value_base64?:text constraints?:[text]", "Written name:text project:text constraints:[text] nodes:[text] used_by:[text] mounted_by?:[text] replaced:flag", "stores or replaces a secret", put_secret},
    {"DELETE", "/v1/secrets/{name}", Who::Member, "acks:number submission:text project:text", "", "Written name:text", "removes a secret", delete_secret},
});

// clang-format on

}  // namespace

SecretsFeature::SecretsFeature() : Feature(kSecretRoutes, kSecretShapes) {}

}  // namespace shoal::host

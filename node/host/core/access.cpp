#include "node/host/core/access.h"

#include "node/access/policy.h"
#include "node/base/ascii.h"
#include "node/host/core/request_audit.h"
#include "node/host/core/volume_trash.h"

#include <spdlog/spdlog.h>

#include <cstddef>
#include <nlohmann/json.hpp>
#include <unistd.h>
#include <utility>

namespace shoal::host {
namespace {

// Returns one line of ASCII of limited length, whatever the caller has put into the text.
std::string escaped_for_log(const std::string& text) {
    using nlohmann::json;
    constexpr std::size_t kLoggedMax = 1024;
    const auto quoted =
        json(text.substr(0, kLoggedMax)).dump(-1, ' ', true, json::error_handler_t::replace);
    return quoted.substr(1, quoted.size() - 2);
}

bool is_agent_owner(const Caller& caller) {
    const auto* user = std::get_if<http::UnixPeer>(&caller.peer);
    return user != nullptr && caller.is_trusted() && (user->uid == 0 || user->uid == ::geteuid());
}

Result<void> apply_policy(const Caller& caller, access::Request request,
                          const AccessObject& object) {
    request.listener = caller.face;
    request.project = object.project;
    if (object.cluster == nullptr) return access::allow(caller.grant, request);
    const auto inventory = inventory_of(*object.cluster);
    request.inventory = &inventory;
    auto allowed = access::allow(caller.grant, request);
    if (!allowed || object.spec == nullptr) return allowed;
    return access::check_job(caller.grant, inventory, *object.spec);
}

// Whether the request can be a heartbeat. Its operation passes allow() again, as shoal's own route.
bool is_renewal(const Caller& caller, std::string_view verb, const AccessObject& object) {
    const std::string& path = object.path;
    if (!object.is_face_path) {
        // A Eureka heartbeat is passed on to the node that holds the registration.
        return verb == "POST" && path.starts_with("/v1/services/") &&
               (path.ends_with("/health") || object.is_heartbeat);
    }
    if (caller.face == "nacos") return path == "/nacos/v1/ns/instance/beat";
    if (caller.face != "eureka") return path.starts_with("/v1/agent/check/");
    const auto instance = trim(path, "/");
    return verb == "PUT" && !instance.ends_with("/status") && !instance.ends_with("/metadata");
}

OperationResult<void> apply_access_rules(const Caller& caller, const access::Request& request,
                                         const AccessObject& object) {
    const std::string_view verb = request.method;
    if (const auto allowed = apply_policy(caller, request, object); !allowed) {
        return reject(allowed.error());
    }
    if (caller.renews_only && !is_renewal(caller, verb, object)) {
        return reject(Errc::Denied,
                      "the revocation of a node has ended this token; it can only send heartbeats",
                      "an administrator creates a new one with 'shoal access add'");
    }
    if (caller.read_only && verb != "GET" && !object.is_face_path) {
        return reject(Errc::Denied, "this listener is read-only",
                      "--face " + std::string{caller.face} + "=ADDRESS,write");
    }
    if (object.audience == Audience::Clients && caller.is_node()) {
        return reject(Errc::Denied, object.path + " is not accepted from another node");
    }
    if (object.audience == Audience::Peers && !caller.is_node()) {
        return reject(Errc::Denied, object.path + " is only for other nodes of the cluster");
    }
    if (object.audience == Audience::Socket && !caller.is_trusted()) {
        return reject(Errc::Denied, object.path + " is answered on the UNIX socket only" +
                                        (caller.has_token ? ", without a token" : ""));
    }
    if (object.audience == Audience::Owner && !is_agent_owner(caller)) {
        return reject(Errc::Denied, object.path + " is available to root only");
    }
    return {};
}

OperationResult<void> decide_and_log(const Caller& caller, const access::Request& request,
                                     const AccessObject& object) {
    const std::string_view verb = request.method;
    auto allowed = apply_access_rules(caller, request, object);
    // Refusals and reads of tokens are recorded with the response, even if nothing is noted here.
    if (caller.audit && !object.is_heartbeat && !object.is_face_path) {
        caller.audit->note(verb, object.path);
    }
    // A compatible API logs its own refusals at a limited rate, and its operations log the writes.
    const bool is_plain_read = verb == "GET" && object.audience == Audience::Anybody;
    if (object.is_face_path || (allowed && is_plain_read)) return allowed;
    const auto level = allowed && object.is_heartbeat ? spdlog::level::debug : spdlog::level::info;
    if (!spdlog::should_log(level)) return allowed;
    auto line = escaped_for_log(std::string{verb} + " " + object.path) + " by " +
                http::to_string(caller.peer);
    if (!caller.grant.name.empty()) line.append(" with token ").append(caller.grant.name);
    if (!caller.face.empty()) line.append(" through ").append(caller.face);
    if (!allowed) line += ": denied";
    if (line == caller.logged) return allowed;
    spdlog::log(level, "{}", line);
    caller.logged = std::move(line);
    return allowed;
}

}  // namespace

OperationResult<void> allow(const Caller& caller, const api::Operation& operation,
                            std::string_view name, AccessObject object) {
    object.path = operation.path_for(name);
    return decide_and_log(caller, {operation.method, object.path, operation.permission, name},
                          object);
}

OperationResult<void> allow(const Caller& caller, std::string_view verb,
                            const AccessObject& object) {
    const access::Request request{.method = verb,
                                  .path = object.path,
                                  .is_unknown_route = object.is_unknown_route,
                                  .api = object.is_face_path ? caller.face : std::string_view{}};
    return decide_and_log(caller, request, object);
}

std::string volume_owner_key(const std::string& volume) {
    return "owner/volume/" + volume;
}

access::Inventory inventory_of(const ClusterView& cluster, const placement::View* view) {
    const auto volume_owner = [cluster](const std::string& volume) {
        const auto* version = cluster.store().find(volume_owner_key(volume));
        return version == nullptr || version->tombstone ? std::string{}
                                                        : to_text(version->body.view());
    };
    const auto is_in_trash = [cluster](const std::string& volume) {
        return std::ranges::count(volumes_in_trash(cluster), volume, &job::VolumeId::name) != 0;
    };
    return {view != nullptr ? *view : cluster.view(), volume_owner, is_in_trash};
}

}  // namespace shoal::host

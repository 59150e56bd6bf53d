#include "node/host/core/access.h"

#include "node/host/core/request_audit.h"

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
    return user != nullptr && (user->uid == 0 || user->uid == ::geteuid());
}

OperationResult<void> apply_access_rules(const Caller& caller, std::string_view verb,
                                         const AccessObject& object) {
    if (caller.read_only && verb != "GET") {
        return reject(Errc::Denied, "this listener is read-only",
                      "--face " + std::string{caller.face} + "=ADDRESS,write");
    }
    if (object.audience == Audience::Clients && caller.is_node()) {
        return reject(Errc::Denied, object.path + " is not accepted from another node");
    }
    if (object.audience == Audience::Socket && !caller.is_trusted()) {
        return reject(Errc::Denied, object.path + " is answered on the UNIX socket only");
    }
    if (object.audience == Audience::Owner && !is_agent_owner(caller)) {
        return reject(Errc::Denied, object.path + " is available to root only");
    }
    return {};
}

}  // namespace

OperationResult<void> allow(const Caller& caller, std::string_view verb,
                            const AccessObject& object) {
    auto allowed = apply_access_rules(caller, verb, object);
    if (caller.audit && !object.is_heartbeat) caller.audit->note(verb, object.path);
    const auto level = allowed && object.is_heartbeat ? spdlog::level::debug : spdlog::level::info;
    if (!spdlog::should_log(level)) return allowed;
    auto line = escaped_for_log(std::string{verb} + " " + object.path) + " by " +
                http::to_string(caller.peer);
    if (!caller.face.empty()) line.append(" through ").append(caller.face);
    if (!allowed) line += ": denied";
    if (line == caller.logged) return allowed;
    spdlog::log(level, "{}", line);
    caller.logged = std::move(line);
    return allowed;
}

}  // namespace shoal::host

#include "node/host/features/replicas/exec_routes.h"

#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/router/answers.h"
#include "node/job/pod.h"
#include "node/runtime/exec.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::host {
namespace {

constexpr api::BodyRules kExecBodyRules{.is_exact = true, .ignores_unknown = true};

std::unexpected<Error> malformed(const std::string& what) {
    return fail(Errc::Malformed, what);
}

// No program can be given a NUL.
bool has_nul(const std::string& text) {
    return text.find('\0') != std::string::npos;
}

// Of all that this node has promised to run in the slot, the latest.
std::optional<placement::ContainerId> find_container(const Member& member, const std::string& name,
                                                     std::optional<std::uint64_t> epoch) {
    const auto dot = name.rfind('.');
    if (dot == std::string::npos) return std::nullopt;
    const auto index = parse_number<std::uint32_t>(name.substr(dot + 1));
    std::optional<placement::ContainerId> out;
    for (const auto& [id, promise] : member.cluster().ledger().all()) {
        const bool same = id.slot.job == name.substr(0, dot) && id.slot.index == index;
        if (same && (!epoch || id.epoch == *epoch) && (!out || out->epoch < id.epoch)) out = id;
    }
    return out;
}

Result<ExecWish> read_wish(const api::ExecCommand& body) {
    if (std::ranges::any_of(body.command, has_nul))
        return malformed("command: expected a list of strings");
    if (body.command.empty() || body.command.front().empty()) {
        return malformed("command: a program and its arguments");
    }
    for (const auto& line : body.environment) {
        if (has_nul(line)) return malformed("environment: expected a list of strings");
        const auto equals = line.find('=');
        if (equals == 0 || equals == std::string::npos) return malformed("environment: NAME=value");
    }
    if (has_nul(body.user)) return malformed("user: expected a string");
    if (has_nul(body.directory)) return malformed("directory: expected a string");
    if (!body.directory.empty() && body.directory.front() != '/') {
        return malformed("directory: a path that begins with '/'");
    }
    const api::TerminalSize size{body.rows.value_or(0), body.columns.value_or(0)};
    return ExecWish{.command = body.command,
                    .user = body.user,
                    .directory = body.directory,
                    .environment = body.environment,
                    .input = body.input,
                    .terminal = body.terminal ? std::optional{size} : std::nullopt};
}

http::Response refusal(const Error& why, const std::string& slot) {
    switch (why.code) {
        case Errc::NotFound:
            return http::json_error(422, "no-program", why.detail);
        case Errc::Refused:
            return http::json_error(422, "not-started", why.detail);
        case Errc::Conflict:
            return http::json_error(409, "not-running", slot + ": " + why.detail);
        case Errc::Full:
            return http::json_error(429, "overloaded", why.detail);
        default:
            return error(why);
    }
}

// A node that is older than this route passes the request on, and leaves the offer out.
http::Response not_offered(const Call& call) {
    const auto* node = std::get_if<http::RelayPeer>(&call.request.peer);
    if (node == nullptr) {
        return http::json_error(
            426, "unsupported",
            "this route requires a protocol upgrade, which the request must offer",
            "Connection: Upgrade, Upgrade: shoal-exec");
    }
    const auto name = display_name(call.member().cluster(), node->node);
    return http::json_error(426, "unsupported",
                            "node " + name + " runs an older shoal and cannot relay this request",
                            "update shoal there, or ask another node");
}

// The container may run an earlier version of its job, with rights that the job has no longer.
Result<void> check_exec_target(const Call& call, const job::Spec& spec) {
    const auto& view = call.member().cluster().view();
    if (!call.caller.is_trusted() && placement::needs_strict_permit(view, spec, view.self)) {
        return fail(Errc::Denied,
                    "'" + spec.name +
                        "' has access to the host, and this node has --strict-permits: "
                        "run the command on the node itself, without a token");
    }
    return access::check_host_access(call.caller.grant, view, spec);
}

// Returns the replica that the call may enter. Otherwise it answers the call.
const placement::Promise* replica_to_enter(const Call& call, const api::ExecTarget& target) {
    const auto refuse = [&](http::Response response) -> const placement::Promise* {
        call.respond(std::move(response));
        return nullptr;
    };
    const auto id = find_container(call.member(), call.name, target.epoch);
    if (!id) return refuse(refusal({Errc::Conflict, "it does not run on this node"}, call.name));
    const auto& promise = call.member().cluster().ledger().all().at(*id);
    const auto allowed = check_exec_target(call, promise.spec);
    return allowed ? &promise : refuse(error(allowed.error()));
}

// During a release, the latest replica of a slot may still be starting beside the one that serves.
api::ExecTarget serving_replica(const Member& member, const std::string& name) {
    const auto latest = find_container(member, name, std::nullopt);
    if (!latest) return {};
    api::ExecTarget out;
    for (const auto& [owner, claim] : member.cluster().view().claims_at(latest->slot)) {
        const bool is_here = owner.first == member.cluster().self();
        if (is_here && placement::stands(claim) && find_container(member, name, claim.epoch))
            out.epoch = claim.epoch;
    }
    return out;
}

ExecAnswer upgrade_when_begun(const Call& call) {
    return [slot = call.name, respond = call.respond](Result<ExecBegun> begun) {
        if (!begun) return respond(refusal(begun.error(), slot));
        http::Response out{};
        out.status = 101;
        out.upgrade = std::make_shared<const http::Upgrade>(
            http::Upgrade{api::kExecProtocol, std::move(*begun)});
        respond(std::move(out));
    };
}

}  // namespace

void run_command(const CallOf<api::kRunCommand>& call) {
    if (http::offered_upgrade(call.request) != api::kExecProtocol)
        return call.respond(not_offered(call));
    const auto body = call.read_body(kExecBodyRules);
    auto wish = body.and_then(read_wish);
    if (!wish) return call.respond(error(wish.error()));
    const auto* replica = replica_to_enter(call, body->target);
    if (replica == nullptr) return;
    // The table tolerates an invalid container, because the replica is checked first.
    const bool is_text = !call.body.contains("container") || call.body["container"].is_string();
    const auto container = is_text && !has_nul(body->container)
                               ? job::container_key(replica->spec, body->container)
                               : malformed("container: expected a string");
    if (!container) return call.respond(error(container.error()));
    wish->id = {replica->slot, replica->epoch, *container};
    call.member().runtime()->exec(*wish, upgrade_when_begun(call));
}

void attach_input(const CallOf<api::kAttachInput>& call) {
    if (http::offered_upgrade(call.request) != api::kExecProtocol)
        return call.respond(not_offered(call));
    const auto body = call.read_body(kExecBodyRules);
    if (!body) return call.respond(error(body.error()));
    const auto* replica = replica_to_enter(call, *body);
    if (replica == nullptr) return;
    if (!replica->spec.container.process.attach_stdin) {
        return call.respond(
            refusal({Errc::Refused, "the job does not set process.attach_stdin"}, call.name));
    }
    call.member().runtime()->attach_input({replica->slot, replica->epoch},
                                          upgrade_when_begun(call));
}

void forward_port(const CallOf<api::kForwardPort>& call) {
    if (http::offered_upgrade(call.request) != api::kExecProtocol)
        return call.respond(not_offered(call));
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const auto port = parse_number<std::uint16_t>(query->port.value_or("")).value_or(0);
    if (port == 0)
        return call.respond(error(Errc::Malformed, "port: expected a number from 1 to 65535"));
    const auto* replica = replica_to_enter(call, serving_replica(call.member(), call.name));
    if (replica == nullptr) return;
    if (replica->spec.container.process.no_network)
        return call.respond(refusal({Errc::Refused, call.name + " has no network"}, call.name));
    const auto answer = [upgrade = upgrade_when_begun(call), slot = call.name,
                         respond = call.respond](Result<ExecBegun> begun) {
        if (begun || begun.error().code != Errc::Unavailable) return upgrade(std::move(begun));
        respond(http::json_error(422, "not-listening", slot + ": " + begun.error().detail));
    };
    call.member().runtime()->forward({replica->slot, replica->epoch}, port, answer);
}

}  // namespace shoal::host

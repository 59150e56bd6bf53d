#include "node/host/features/replicas/exec_routes.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/router/answers.h"
#include "node/job/pod.h"
#include "node/runtime/exec.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::host {
namespace {

using nlohmann::json;

tl::unexpected<Error> malformed(const std::string& what) {
    return fail(Errc::Malformed, what);
}

// No program can be given a NUL.
bool is_word(const json& value) {
    return value.is_string() && value.get_ref<const std::string&>().find('\0') == std::string::npos;
}

Result<std::vector<std::string>> words_in(const json& body, const char* name) {
    const auto found = body.find(name);
    if (found == body.end()) return std::vector<std::string>{};
    const bool good = found->is_array() && std::all_of(found->begin(), found->end(), is_word);
    if (!good) return malformed(std::string{name} + ": expected a list of strings");
    return found->get<std::vector<std::string>>();
}

Result<std::string> word_in(const json& body, const char* name) {
    const auto found = body.find(name);
    if (found == body.end()) return std::string{};
    if (!is_word(*found)) return malformed(std::string{name} + ": expected a string");
    return found->get<std::string>();
}

Result<bool> flag_in(const json& body, const char* name) {
    const auto found = body.find(name);
    if (found == body.end()) return false;
    if (!found->is_boolean()) return malformed(std::string{name} + ": true or false");
    return found->get<bool>();
}

Result<std::optional<std::uint64_t>> number_in(const json& body, const char* name,
                                               std::uint64_t max) {
    const auto found = body.find(name);
    if (found == body.end()) return std::nullopt;
    if (!found->is_number_unsigned() || found->get<std::uint64_t>() > max) {
        return malformed(std::string{name} + ": a whole number up to " + std::to_string(max));
    }
    return found->get<std::uint64_t>();
}

Result<std::optional<api::TerminalSize>> terminal_in(const json& body) {
    constexpr std::uint64_t kMost = 65'535;
    const auto wished = flag_in(body, "terminal");
    if (!wished) return fail(wished.error());
    const auto rows = number_in(body, "rows", kMost);
    if (!rows) return fail(rows.error());
    const auto columns = number_in(body, "columns", kMost);
    if (!columns) return fail(columns.error());
    if (!*wished) return std::nullopt;
    return api::TerminalSize{static_cast<std::uint16_t>(rows->value_or(0)),
                             static_cast<std::uint16_t>(columns->value_or(0))};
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

Result<ExecWish> read_wish(const json& body) {
    auto command = words_in(body, "command");
    if (!command) return fail(command.error());
    if (command->empty() || command->front().empty()) {
        return malformed("command: a program and its arguments");
    }
    auto environment = words_in(body, "environment");
    if (!environment) return fail(environment.error());
    for (const auto& line : *environment) {
        const auto equals = line.find('=');
        if (equals == 0 || equals == std::string::npos) return malformed("environment: NAME=value");
    }
    auto user = word_in(body, "user");
    if (!user) return fail(user.error());
    auto directory = word_in(body, "directory");
    if (!directory) return fail(directory.error());
    if (!directory->empty() && directory->front() != '/') {
        return malformed("directory: a path that begins with '/'");
    }
    const auto input = flag_in(body, "input");
    if (!input) return fail(input.error());
    const auto terminal = terminal_in(body);
    if (!terminal) return fail(terminal.error());
    return ExecWish{.command = std::move(*command),
                    .user = std::move(*user),
                    .directory = std::move(*directory),
                    .environment = std::move(*environment),
                    .input = *input,
                    .terminal = *terminal};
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
const placement::Promise* replica_to_enter(const Call& call) {
    const auto refuse = [&](http::Response response) -> const placement::Promise* {
        call.respond(std::move(response));
        return nullptr;
    };
    const auto epoch = number_in(call.body, "epoch", std::numeric_limits<std::uint64_t>::max());
    if (!epoch) return refuse(error(epoch.error()));
    const auto id = find_container(call.member(), call.name, *epoch);
    if (!id) return refuse(refusal({Errc::Conflict, "it does not run on this node"}, call.name));
    const auto& promise = call.member().cluster().ledger().all().at(*id);
    const auto allowed = check_exec_target(call, promise.spec);
    return allowed ? &promise : refuse(error(allowed.error()));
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

void run_command(const Call& call) {
    if (http::offered_upgrade(call.request) != api::kExecProtocol)
        return call.respond(not_offered(call));
    auto wish = read_wish(call.body);
    if (!wish) return call.respond(error(wish.error()));
    const auto* replica = replica_to_enter(call);
    if (replica == nullptr) return;
    const auto container = word_in(call.body, "container").and_then([&](const std::string& name) {
        return job::container_key(replica->spec, name);
    });
    if (!container) return call.respond(error(container.error()));
    wish->id = {replica->slot, replica->epoch, *container};
    call.member().runtime()->exec(*wish, upgrade_when_begun(call));
}

void attach_input(const Call& call) {
    if (http::offered_upgrade(call.request) != api::kExecProtocol)
        return call.respond(not_offered(call));
    const auto* replica = replica_to_enter(call);
    if (replica == nullptr) return;
    if (!replica->spec.container.process.attach_stdin) {
        return call.respond(
            refusal({Errc::Refused, "the job does not set process.attach_stdin"}, call.name));
    }
    call.member().runtime()->attach_input({replica->slot, replica->epoch},
                                          upgrade_when_begun(call));
}

}  // namespace shoal::host

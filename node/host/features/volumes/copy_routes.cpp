// The routes that pass a request to the machine in placement/copies, which validates it.
#include "node/access/volume_data.h"
#include "node/host/copies/copies.h"
#include "node/host/core/node_names.h"
#include "node/host/features/volumes/volume_routes.h"
#include "node/host/router/answers.h"
#include "placement/model/copy_index.h"
#include "placement/rules/moves/wanted_moves.h"

#include <algorithm>
#include <utility>

namespace shoal::host {
namespace {

using placement::CopyAction;
using placement::CopyRequest;
using placement::CopyStatus;

constexpr const char* kCopyIdExpected =
    "expected the ID of a copy, which has 16 hexadecimal digits";

http::Response answer_copy_request(const std::string& name, const placement::CopyResponse& result) {
    switch (result.status) {
        case CopyStatus::NotFound:
            return error(Errc::NotFound, result.message, "shoal volume ls");
        case CopyStatus::Conflict:
            return error(Errc::Conflict, result.message);
        case CopyStatus::NoPlace:
            return http::json_error(409, "no-place", result.message, "shoal node ls");
        case CopyStatus::Unavailable:
            return error(Errc::Unavailable, result.message);
        case CopyStatus::Accepted:
            break;
    }
    api::VolumeChange out{.name = name};
    if (result.history != 0) {
        out.group = placement::show_copy_id(result.history);
        out.round = result.round;
    }
    if (result.node != NodeId{}) out.to_id = to_hex(result.node);
    return answer(api::write_json(out));
}

Result<void> check_copy_access(const Call& call, placement::CopyId copy) {
    return access::check_copy(call.caller.grant, inventory_of(call.member().cluster()), copy);
}

void submit_copy_request(const Call& call, CopyRequest request) {
    call.member().copies().request(std::move(request), [name = call.name, respond = call.respond](
                                                           const placement::CopyResponse& result) {
        respond(answer_copy_request(name, result));
    });
}

void submit_for_volume(const Call& call, CopyRequest request) {
    const auto id = parse_volume_name(call.name);
    if (!id) {
        return call.respond(error(Errc::Malformed, "expected a volume name such as shop_data.0"));
    }
    const auto copies = placement::copy_index(call.member().cluster().view()).copies_of(*id);
    const auto is_meant = [&](const auto& copy) { return copy->id == request.copy; };
    if (request.copy != 0 && std::ranges::none_of(copies, is_meant)) {
        return call.respond(error(Errc::NotFound, "volume " + call.name + " has no such copy",
                                  "shoal volume inspect " + call.name));
    }
    request.volumes.insert(request.volumes.begin(), *id);
    submit_copy_request(call, std::move(request));
}

}  // namespace

void move_volume(const CallOf<api::kMoveVolume>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto to = body->to.value_or("");
    if (body->with_project && !to.empty())
        return call.respond(error(Errc::Malformed, "with_project: it cannot be combined with to"));
    const auto node = to.empty() ? NodeId{} : find_node(call.member().cluster(), to);
    if (!node) return call.respond(error(node.error()));
    CopyRequest request{.action = CopyAction::Move, .node = *node, .joins = body->with_project};
    if (const auto id = parse_volume_name(call.name); id && body->with_project) {
        request.volumes = placement::volumes_of_same_project(call.member().cluster().view(), *id);
    }
    submit_for_volume(call, std::move(request));
}

void cancel_volume_move(const CallOf<api::kCancelVolumeMove>& call) {
    submit_for_volume(call, {.action = CopyAction::CancelMove});
}

void sync_volume(const CallOf<api::kSyncVolume>& call) {
    submit_for_volume(call, {.action = CopyAction::Sync});
}

void use_volume_copy(const CallOf<api::kUseVolumeCopy>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto copy = placement::parse_copy_id(body->copy).value_or(0);
    if (copy == 0 && !body->copy.empty())
        return call.respond(error(Errc::Malformed, std::string{"copy: "} + kCopyIdExpected));
    if (const auto may = check_copy_access(call, copy); !may)
        return call.respond(error(may.error()));
    submit_for_volume(call, {.action = CopyAction::Use, .copy = copy, .force = body->force});
}

void delete_volume_copy(const CallOf<api::kDeleteVolumeCopy>& call) {
    const auto copy = placement::parse_copy_id(call.name);
    const auto may = check_copy_access(call, copy.value_or(0));
    if (!may) return call.respond(error(may.error()));
    if (!copy) return call.respond(error(Errc::Malformed, kCopyIdExpected));
    submit_copy_request(call, {.action = CopyAction::Remove, .copy = *copy});
}

}  // namespace shoal::host

#include "node/host/features/volumes/edit_routes.h"

#include "node/api/content.h"
#include "node/base/wire.h"
#include "node/host/copies/copies.h"
#include "node/host/copies/dependencies.h"
#include "node/host/copies/originals.h"
#include "node/host/features/volumes/volume_views.h"
#include "node/host/router/answers.h"
#include "node/host/router/field_reader.h"

namespace shoal::host {
namespace {

using job::VolumeId;
using nlohmann::json;
using OriginalWork = std::function<Result<json>(const std::string& root, const VolumeId& id)>;

constexpr std::size_t kListedEditsMax = 1000;

void answer_from_original(const Call& call, const OriginalWork& work) {
    const auto id = parse_volume_name(call.name);
    if (!id)
        return call.respond(error(Errc::Malformed, "expected a volume name such as shop.data.0"));
    const auto& parts = call.member().copies().dependencies();
    parts.disks->run(
        {"original " + to_string(*id), "examining a host directory"},
        [work, root = parts.volume_root, id = *id] { return work(root, id); },
        [respond = call.respond](const Result<json>& result) {
            respond(result ? answer(*result) : error(result.error()));
        });
}

json view_original_edits(const copies::OriginalEdits& found) {
    auto edits = json::array();
    for (const auto& edit : found.edits) {
        if (edits.size() == kListedEditsMax) break;
        const char* change = edit.before.mode == 0 ? "added" : "changed";
        edits.push_back({{"path", found.path + edit.file},
                         {"change", edit.after.mode == 0 ? "removed" : change}});
    }
    return {{"path", found.path}, {"count", found.edits.size()}, {"edits", edits}};
}

std::optional<copies::FileEdits> read_patch(FieldReader& body) {
    const auto text = body.text("patch");
    if (text.empty()) return std::nullopt;
    auto edits = wire::decode<copies::FileEdits>(to_bytes(api::from_base64(text).value_or("")));
    if (edits) return std::move(*edits);
    body.refuse("patch", "expected the patch of POST /v1/originals/NAME/export");
    return std::nullopt;
}

json view_patch(const copies::FileEdits& edits, std::size_t next_piece, bool more) {
    return {{"patch", api::to_base64(to_text(wire::encode(edits)))},
            {"next_piece", next_piece},
            {"more", more}};
}

Result<json> export_patch(const copies::OriginalEdits& found, std::uint32_t piece) {
    const auto edits = copies::first_patch(found.path, found.edits, piece);
    if (!edits) return fail(edits.error());
    const auto next = !edits->empty() && edits->front().is_unfinished() ? piece + 1 : 0;
    return view_patch(*edits, next, next != 0 || edits->size() < found.edits.size());
}

json export_outline(const copies::OriginalEdits& found, std::size_t first) {
    const auto edits = copies::outline_of_edits(found.edits, first);
    const bool more = first + edits.size() < found.edits.size();
    return view_patch(edits, more ? first + edits.size() : 0, more);
}

Result<void> check_editable(const ClusterView& cluster, const VolumeId& id) {
    const auto* record = cluster.volumes().find(id);
    const auto name = "volume " + to_string(id);
    if (record == nullptr || cluster.view().holder(id) != cluster.self())
        return fail(Errc::NotFound, "this node does not hold " + name);
    if (!record->path.empty()) return fail(Errc::Conflict, name + " is a host directory");
    if (record->condition == placement::VolumeCondition::Lost)
        return fail(Errc::Conflict, name + " is lost");
    if (is_volume_moving(cluster.view(), cluster.self(), id))
        return fail(Errc::Conflict, name + " is being moved");
    return {};
}

}  // namespace

void list_original_edits(const Call& call) {
    answer_from_original(call, [](const std::string& root, const VolumeId& id) {
        return copies::edits_of_original(root, id).map(view_original_edits);
    });
}

// Only a caller who could mount the directory may read its files.
void export_original_edits(const Call& call) {
    std::string wrong;
    FieldReader body{call.body, wrong};
    const auto piece = body.number("piece", UINT32_MAX);
    const bool check = body.flag("check");
    body.refuse_unread();
    if (!wrong.empty()) return call.respond(error(Errc::Malformed, wrong));
    const auto work = [piece, check, trusted = call.caller.is_trusted(),
                       allowed = call.node.options().allow_bind](
                          const std::string& root, const VolumeId& id) -> Result<json> {
        const auto found = copies::edits_of_original(root, id);
        if (!found) return fail(found.error());
        if (found->path.empty())
            return fail(Errc::NotFound, "this node has no original of volume " + to_string(id));
        const std::vector<job::Mount> wish{{.kind = job::MountKind::Bind, .source = found->path}};
        if (!trusted && !job::forbidden_bind(wish, allowed).empty()) {
            return fail(Errc::Denied, "remote callers may not read " + found->path +
                                          "; run the command on the node that has it");
        }
        if (check) return export_outline(*found, piece);
        return export_patch(*found, piece);
    };
    answer_from_original(call, work);
}

void import_original_edits(const Call& call) {
    std::string wrong;
    FieldReader body{call.body, wrong};
    const auto edits = read_patch(body);
    const bool force = body.flag("force");
    const auto work = body.flag("check") ? copies::check_volume_edits : copies::edit_volume;
    body.refuse_unread();
    const auto id = parse_volume_name(call.name);
    if (!wrong.empty()) return call.respond(error(Errc::Malformed, wrong));
    if (!id || !edits) {
        return call.respond(
            error(Errc::Malformed, "expected a volume name such as shop.data.0, and \"patch\""));
    }
    Member& member = call.member();
    if (const auto good = check_editable(member.cluster(), *id); !good)
        return call.respond(error(good.error()));
    const auto& parts = member.copies().dependencies();
    parts.disks->run(
        {volumes::place_of(*id), "editing a volume"},
        [root = parts.volume_root, id, edits, force, work] {
            return work(root, *id, *edits, force);
        },
        [&member, id, respond = call.respond](Result<void> done) {
            // A move that has begun meanwhile may have missed the edits.
            if (done) done = check_editable(member.cluster(), *id);
            respond(done ? answer({{"name", to_string(*id)}}) : error(done.error()));
        });
}

void dismiss_original_edits(const Call& call) {
    std::string wrong;
    FieldReader body{call.body, wrong};
    const auto edits = read_patch(body);
    const bool forget = body.flag("forget");
    body.refuse_unread();
    if (!wrong.empty()) return call.respond(error(Errc::Malformed, wrong));
    const auto dismiss = [edits, forget](const std::string& root, const VolumeId& id) {
        if (forget) return copies::forget_original(root, id);
        if (edits) return copies::dismiss_edits(root, id, *edits);
        return copies::edits_of_original(root, id).and_then(
            [&](const auto& found) { return copies::dismiss_edits(root, id, found.edits); });
    };
    answer_from_original(call, [dismiss](const std::string& root, const VolumeId& id) {
        return dismiss(root, id).map([&] { return json{{"name", to_string(id)}}; });
    });
}

}  // namespace shoal::host

#include "node/host/features/volumes/edit_routes.h"

#include "node/api/content.h"
#include "node/base/wire.h"
#include "node/host/copies/copies.h"
#include "node/host/copies/dependencies.h"
#include "node/host/copies/originals.h"
#include "node/host/features/volumes/volume_views.h"
#include "node/host/router/answers.h"

namespace shoal::host {
namespace {

using job::VolumeId;

constexpr std::size_t kListedEditsMax = 1000;

// `work` gets the root of the volumes and the volume's ID, and returns the response.
template <class Endpoint>
void answer_from_original(const TypedCall<Endpoint>& call, const auto& work) {
    const auto id = parse_volume_name(call.name);
    if (!id)
        return call.respond(error(Errc::Malformed, "expected a volume name such as shop.data.0"));
    const auto& parts = call.member().copies().dependencies();
    parts.disks->run(
        {"original " + to_string(*id), "examining a host directory"},
        [work, root = parts.volume_root, id = *id] { return work(root, id); },
        [reply = call.reply](const Result<typename Endpoint::Response>& result) {
            if (!result) return reply.respond(error(result.error()));
            reply(*result);
        });
}

api::OriginalEdits view_original_edits(const copies::OriginalEdits& found) {
    api::OriginalEdits out{.path = found.path, .count = found.edits.size()};
    for (const auto& edit : found.edits) {
        if (out.edits.size() == kListedEditsMax) break;
        const char* change = edit.before.mode == 0 ? "added" : "changed";
        out.edits.push_back({found.path + edit.file, edit.after.mode == 0 ? "removed" : change});
    }
    return out;
}

Result<std::optional<copies::FileEdits>> read_patch(const std::string& text) {
    if (text.empty()) return std::nullopt;
    auto edits = wire::decode<copies::FileEdits>(to_bytes(api::from_base64(text).value_or("")));
    if (edits) return std::move(*edits);
    return fail(Errc::Malformed, "patch: expected the patch of POST /v1/originals/NAME/export");
}

api::ExportedEdits view_patch(const copies::FileEdits& edits, std::size_t next_piece, bool more) {
    return {api::to_base64(to_text(wire::encode(edits))), next_piece, more};
}

Result<api::ExportedEdits> export_patch(const copies::OriginalEdits& found, std::uint32_t piece) {
    const auto edits = copies::first_patch(found.path, found.edits, piece);
    if (!edits) return fail(edits.error());
    const auto next = !edits->empty() && edits->front().is_unfinished() ? piece + 1 : 0;
    return view_patch(*edits, next, next != 0 || edits->size() < found.edits.size());
}

api::ExportedEdits export_outline(const copies::OriginalEdits& found, std::size_t first) {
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

void list_original_edits(const CallOf<api::kListOriginalEdits>& call) {
    answer_from_original(call, [](const std::string& root, const VolumeId& id) {
        return copies::edits_of_original(root, id).transform(view_original_edits);
    });
}

// Only a caller who could mount the directory may read its files.
void export_original_edits(const CallOf<api::kExportOriginalEdits>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto work =
        [piece = static_cast<std::uint32_t>(body->piece), check = body->check,
         trusted = call.caller.is_trusted(), allowed = call.node.options().allow_bind](
            const std::string& root, const VolumeId& id) -> Result<api::ExportedEdits> {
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

void import_original_edits(const CallOf<api::kPatchVolume>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto edits = read_patch(body->patch);
    if (!edits) return call.respond(error(edits.error()));
    const auto work = body->check ? copies::check_volume_edits : copies::edit_volume;
    const auto id = parse_volume_name(call.name);
    if (!id || !*edits) {
        return call.respond(
            error(Errc::Malformed, "expected a volume name such as shop.data.0, and \"patch\""));
    }
    Member& member = call.member();
    if (const auto good = check_editable(member.cluster(), *id); !good)
        return call.respond(error(good.error()));
    const auto& parts = member.copies().dependencies();
    parts.disks->run(
        {volumes::place_of(*id), "editing a volume"},
        [root = parts.volume_root, id, edits = *edits, force = body->force, work] {
            return work(root, *id, *edits, force);
        },
        [&member, id, reply = call.reply](Result<void> done) {
            // A move that has begun meanwhile may have missed the edits.
            if (done) done = check_editable(member.cluster(), *id);
            if (!done) return reply.respond(error(done.error()));
            reply({to_string(*id)});
        });
}

void dismiss_original_edits(const CallOf<api::kDismissOriginalEdits>& call) {
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    const auto edits = read_patch(body->patch);
    if (!edits) return call.respond(error(edits.error()));
    const auto dismiss = [edits = *edits, forget = body->forget](const std::string& root,
                                                                 const VolumeId& id) {
        if (forget) return copies::forget_original(root, id);
        if (edits) return copies::dismiss_edits(root, id, *edits);
        return copies::edits_of_original(root, id).and_then(
            [&](const auto& found) { return copies::dismiss_edits(root, id, found.edits); });
    };
    answer_from_original(call, [dismiss](const std::string& root, const VolumeId& id) {
        return dismiss(root, id).transform([&] { return api::EditedVolume{to_string(id)}; });
    });
}

}  // namespace shoal::host

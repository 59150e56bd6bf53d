#include "node/host/features/images/image_routes.h"

#include "node/api/image_name.h"
#include "node/api/responses/images.h"
#include "node/host/core/member_images.h"
#include "node/host/core/node_names.h"
#include "node/host/features/images/feature.h"
#include "node/host/features/images/naming.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/images/fetcher.h"
#include "node/images/records.h"
#include "node/images/retention.h"
#include "node/platform/sys/clock.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using http::Response;
using nlohmann::json;

json view_image(const ClusterView& cluster, const std::string& name,
                const images::ImageRecord& record) {
    json nodes = json::array();
    auto total = record.total;
    auto architectures = job::or_amd64(record.architectures);
    for (const auto& holder : images::holders_of(cluster, record.digest)) {
        nodes.push_back(display_name(cluster, holder.node));
        total = std::max(total, holder.record.total);
        for (const auto& architecture : job::or_amd64(holder.record.architectures)) {
            job::add_architecture(architectures, architecture);
        }
    }
    return {{"name", name},
            {"digest", record.digest},
            {"size", total},
            {"platforms", job::platform_names(architectures)},
            {"nodes", std::move(nodes)},
            {"jobs", images::jobs_using(cluster, record.digest)}};
}

// All images: first those with a name, then those that are held without one.
json view_images(const ClusterView& cluster) {
    json out = json::array();
    std::map<std::string, images::ImageRecord> nameless;
    for (auto& holder : images::all_held(cluster)) {
        nameless[holder.record.digest] = std::move(holder.record);
    }
    for (const auto& image : images::all_named(cluster)) {
        nameless.erase(image.record.digest);
        auto one = view_image(cluster, image.name, image.record);
        one["at"] = show_time(image.at);
        one["from_registry"] = image.record.pulled;
        out.push_back(std::move(one));
    }
    for (const auto& [digest, record] : nameless) {
        out.push_back(view_image(cluster, "", record));
    }
    return out;
}

json view_disk(const ClusterView& cluster) {
    json out = json::array();
    for (const auto& [node, bytes] : images::disk_use(cluster)) {
        out.push_back({{"node", display_name(cluster, node)}, {"bytes", bytes}});
    }
    return out;
}

// Why this node gets no image for who asks for a blob of it.
std::optional<Response> refuse_to_pull(const Member& member, const std::string& image) {
    if (api::digest_in(image).empty() || !images::is_from_registry(member.cluster(), image)) {
        return not_found("no registry is known to have an image '" + image + "'");
    }
    return std::nullopt;
}

// A node that is short of space starts no download for others, but shares one that is under way.
bool pulls_for_others(Member& member, const std::string& image) {
    if (member.images().has_room()) return true;
    const auto progress = member.images().supply().downloads().describe(
        std::string{api::digest_in(image)}, 0, std::chrono::steady_clock::now());
    return !progress.empty();
}

// A pull replaces an image that was loaded under the same name.
Result<void> check_pull(const Call& call) {
    const auto text = call.body.value("image", json{});
    const auto image = api::parse_image_name(text.is_string() ? text.get<std::string>() : "");
    if (!image || !image->digest.empty()) return {};
    const auto& cluster = call.member().cluster();
    const auto record = images::named(cluster, image->name);
    const bool keeps_known = call.body.value("if_unknown", json{}) == json(true);
    if (!record || record->pulled || keeps_known) return {};
    return check_image_name(cluster, call.caller, image->name);
}

void prune_held_images(Member& member, api::PrunedImages pruned, const Respond& respond) {
    auto* keeper = member.images().keeper();
    if (keeper == nullptr) return respond(typed_answer(pruned));
    keeper->prune(
        [respond, pruned = std::move(pruned)](const Result<images::Keeper::Pruned>& gone) mutable {
            if (!gone) return respond(error(gone.error()));
            pruned.removed = gone->digests;
            pruned.bytes = static_cast<std::uint64_t>(gone->bytes);
            respond(typed_answer(pruned));
        });
}

}  // namespace

void list_images(const Call& call) {
    call.respond(answer(view_images(call.member().cluster())));
}

void show_image_disk(const Call& call) {
    call.respond(answer(view_disk(call.member().cluster())));
}

void prune_images(const Call& call) {
    const auto all = flag_of(call.request, "all");
    if (!all) return call.respond(error(all.error()));
    const auto age = milliseconds_of(call.request, "older_than_ms");
    if (!age || (*age != 0 && !*all)) {
        return call.respond(
            error(Errc::Malformed, "older_than_ms: expected a duration, and all=true"));
    }
    if (call.features.get<ImagesFeature>().uploads().is_loading()) {
        return call.respond(error(Errc::Unavailable,
                                  "an image is being loaded on this node; retry when it is done"));
    }
    Member& member = call.member();
    if (!*all) return prune_held_images(member, {}, call.respond);
    auto unused = images::unused_names(member.cluster());
    std::erase_if(unused, [&](const images::NamedImage& image) {
        return *age != 0 && std::cmp_less(call.clock().wall().ms - image.at.ms, *age);
    });
    std::vector<std::string> names(unused.size());
    std::ranges::transform(unused, names.begin(), &images::NamedImage::name);
    remove_unused_names(member, unused,
                        [&member, names, respond = call.respond](const Result<void>& removed) {
                            if (!removed) return respond(error(removed.error()));
                            prune_held_images(member, {.names = names}, respond);
                        });
}

// Only the name: what runs runs on, and the blobs go when nothing needs them.
void forget_image(const Call& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto reference = api::parse_image_name(call.name);
    if (!reference) return call.respond(error(reference.error()));
    const auto& name = reference->name;
    Member& member = call.member();
    const auto key = images::key_of_name(member.cluster(), name);
    const auto meant = images::named(member.cluster(), name);
    if (!meant && !was_written(member.cluster(), key, options->submission)) {
        return call.respond(not_found("there is no image '" + name + "'", "shoal image ls"));
    }
    const auto jobs =
        meant ? images::jobs_using(member.cluster(), meant->digest) : std::vector<std::string>{};
    if (!jobs.empty()) {
        return call.respond(http::json_error(409, "conflict",
                                             "image '" + name + "' is used by job " + jobs.front() +
                                                 (jobs.size() > 1 ? " and others" : ""),
                                             "shoal rm " + jobs.front() + " first"));
    }
    member.write({.key = key,
                  .submission = options->submission,
                  .wall = call.clock().wall(),
                  .acks = options->acks},
                 completing(member.cluster(), options->submission, "name '" + name + "'",
                            answering(call, "name", name)));
}

// By another node if this one runs no containers.
void begin_pull(const Call& call) {
    if (const auto allowed = check_pull(call); !allowed)
        return call.respond(error(allowed.error()));
    auto& feature = call.features.get<ImagesFeature>();
    const auto here = [&feature, &member = call.member(), body = call.body,
                       respond = call.respond] { feature.pulls().begin(member, body, respond); };
    if (!feature.passed_pulls().begin(call, here)) here();
}

void show_pull(const Call& call) {
    auto& feature = call.features.get<ImagesFeature>();
    if (!feature.passed_pulls().tell(call)) feature.pulls().tell(call);
}

void show_blob(const Call& call) {
    const auto& digest = call.name;
    const auto offset = number_of(call.request, "offset");
    const auto length = number_of(call.request, "length");
    if (!api::is_digest(digest) || !offset || !length || *length > images::kPieceMax) {
        return call.respond(
            error(Errc::Malformed, "expected /v1/blobs/sha256:HEX?offset=N&length=N, at most " +
                                       std::to_string(images::kPieceMax) + " bytes"));
    }
    const auto send = [respond = call.respond](Result<BlobPiece> piece) {
        if (!piece) return respond(error(piece.error()));
        respond({.content_type = "application/octet-stream",
                 .body = std::move(piece->bytes),
                 .until_sent = std::move(piece->place)});
    };
    Member& member = call.member();
    const auto image = call.request.query.find("image");
    if (image == call.request.query.end() || !pulls_for_others(member, image->second)) {
        return member.images().store()->read_blob(digest, *offset, *length, send);
    }
    if (const auto refused = refuse_to_pull(member, image->second)) return call.respond(*refused);
    const auto wanted = call.request.query.find("architecture");
    const auto architecture = wanted == call.request.query.end()
                                  ? std::string{job::kAmd64}
                                  : job::architecture_of_platform(wanted->second);
    if (architecture.empty())
        return call.respond(error(Errc::Malformed, "architecture: expected amd64 or arm64"));
    member.images().supply().on_demand()->read(
        image->second, architecture, {digest, *offset, *length},
        [send, respond = call.respond](Result<BlobPiece> piece) {
            const bool comes = !piece && piece.error().code == Errc::Unavailable;
            if (!comes) return send(std::move(piece));
            respond(answer({{"message", piece.error().detail}}, images::kOnItsWay));
        });
}

}  // namespace shoal::host

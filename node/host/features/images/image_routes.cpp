#include "node/host/features/images/image_routes.h"

#include "node/api/image_name.h"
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

api::Image view_image(const ClusterView& cluster, const std::string& name,
                      const images::ImageRecord& record) {
    std::vector<std::string> nodes;
    auto total = record.total;
    auto architectures = job::or_amd64(record.architectures);
    for (const auto& holder : images::holders_of(cluster, record.digest)) {
        nodes.push_back(display_name(cluster, holder.node));
        total = std::max(total, holder.record.total);
        for (const auto& architecture : job::or_amd64(holder.record.architectures)) {
            job::add_architecture(architectures, architecture);
        }
    }
    return {.name = name,
            .digest = record.digest,
            .size = static_cast<std::uint64_t>(total),
            .nodes = std::move(nodes),
            .jobs = images::jobs_using(cluster, record.digest),
            .platforms = job::platform_names(architectures)};
}

// All images: first those with a name, then those that are held without one.
std::vector<api::Image> view_images(const ClusterView& cluster) {
    std::vector<api::Image> out;
    std::map<std::string, images::ImageRecord> nameless;
    for (auto& holder : images::all_held(cluster)) {
        nameless[holder.record.digest] = std::move(holder.record);
    }
    for (const auto& image : images::all_named(cluster)) {
        nameless.erase(image.record.digest);
        auto one = view_image(cluster, image.name, image.record);
        one.at = show_time(image.at);
        one.from_registry = image.record.pulled;
        out.push_back(std::move(one));
    }
    for (const auto& [digest, record] : nameless) {
        out.push_back(view_image(cluster, "", record));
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
    const auto body = api::read_response<api::NewPull>(call.body);  // It is validated later.
    const auto image = api::parse_image_name(body.image);
    if (!image || !image->digest.empty()) return {};
    const auto& cluster = call.member().cluster();
    const auto record = images::named(cluster, image->name);
    if (!record || record->pulled || body.if_unknown) return {};
    return check_image_name(cluster, call.caller, image->name);
}

void prune_held_images(Member& member, api::PrunedImages pruned,
                       const Reply<api::PrunedImages>& reply) {
    auto* keeper = member.images().keeper();
    if (keeper == nullptr) return reply(std::move(pruned));
    keeper->prune(
        [reply, pruned = std::move(pruned)](const Result<images::Keeper::Pruned>& gone) mutable {
            if (!gone) return reply.respond(error(gone.error()));
            pruned.removed = gone->digests;
            pruned.bytes = static_cast<std::uint64_t>(gone->bytes);
            reply(std::move(pruned));
        });
}

}  // namespace

void list_images(const CallOf<api::kListImages>& call) {
    call.reply(view_images(call.member().cluster()));
}

void show_image_disk(const CallOf<api::kShowImageDisk>& call) {
    const auto& cluster = call.member().cluster();
    std::vector<api::ImageDiskUse> out;
    for (const auto& [node, bytes] : images::disk_use(cluster)) {
        out.push_back({display_name(cluster, node), static_cast<std::uint64_t>(bytes)});
    }
    call.reply(std::move(out));
}

void prune_images(const CallOf<api::kPruneImages>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const auto age = query->older_than_ms.value_or(0);
    if (age != 0 && !query->all) {
        return call.respond(
            error(Errc::Malformed, std::string{"older_than_ms: "} + api::kExpectedPruneAge));
    }
    if (call.features.get<ImagesFeature>().uploads().is_loading()) {
        return call.respond(error(Errc::Unavailable,
                                  "an image is being loaded on this node; retry when it is done"));
    }
    Member& member = call.member();
    if (!query->all) return prune_held_images(member, {}, call.reply);
    auto unused = images::unused_names(member.cluster());
    std::erase_if(unused, [&](const images::NamedImage& image) {
        return age != 0 && std::cmp_less(call.clock().wall().ms - image.at.ms, age);
    });
    std::vector<std::string> names(unused.size());
    std::ranges::transform(unused, names.begin(), &images::NamedImage::name);
    remove_unused_names(member, unused,
                        [&member, names, reply = call.reply](const Result<void>& removed) {
                            if (!removed) return reply.respond(error(removed.error()));
                            prune_held_images(member, {.names = names}, reply);
                        });
}

// Only the name: what runs runs on, and the blobs go when nothing needs them.
void forget_image(const CallOf<api::kRemoveImage>& call) {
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
                            call.reply.after_write({.name = name})));
}

// By another node if this one runs no containers.
void begin_pull(const CallOf<api::kBeginPull>& call) {
    if (const auto allowed = check_pull(call); !allowed)
        return call.respond(error(allowed.error()));
    auto& feature = call.features.get<ImagesFeature>();
    const auto body = call.read_body({.is_exact = true, .ignores_unknown = true});
    const auto here = [&feature, &member = call.member(), body, reply = call.reply] {
        if (!body) return reply.respond(error(body.error()));
        feature.pulls().begin(member, *body, reply);
    };
    if (!feature.passed_pulls().begin(call, here)) here();
}

void show_pull(const CallOf<api::kShowPull>& call) {
    auto& feature = call.features.get<ImagesFeature>();
    if (!feature.passed_pulls().tell(call)) feature.pulls().tell(call);
}

void show_blob(const CallOf<api::kReadBlob>& call) {
    const auto& digest = call.name;
    const auto query = call.read_query();
    if (!api::is_digest(digest) || !query || query->length > images::kPieceMax) {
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
    if (!query->image || !pulls_for_others(member, *query->image)) {
        return member.images().store()->read_blob(digest, query->offset, query->length, send);
    }
    if (const auto refused = refuse_to_pull(member, *query->image)) return call.respond(*refused);
    const auto architecture = query->architecture
                                  ? job::architecture_of_platform(*query->architecture)
                                  : std::string{job::kAmd64};
    if (architecture.empty())
        return call.respond(error(Errc::Malformed, "architecture: expected amd64 or arm64"));
    member.images().supply().on_demand()->read(
        *query->image, architecture, {digest, query->offset, query->length},
        [send, respond = call.respond](Result<BlobPiece> piece) {
            const bool comes = !piece && piece.error().code == Errc::Unavailable;
            if (!comes) return send(std::move(piece));
            respond(answer({{"message", piece.error().detail}}, images::kOnItsWay));
        });
}

}  // namespace shoal::host

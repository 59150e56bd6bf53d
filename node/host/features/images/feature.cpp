#include "node/host/features/images/feature.h"

#include "node/host/features/images/image_routes.h"
#include "node/host/features/images/login_routes.h"
#include "node/host/features/images/upload_routes.h"
#include "node/images/retention.h"
#include "node/platform/sys/lowered_limit.h"

#include <array>
#include <chrono>

namespace shoal::host {
namespace {

void list_outdated(const Call& call) {
    call.features.get<ImagesFeature>().outdated().list(call);
}

// clang-format off

constexpr auto kImageShapes = std::to_array<Shape>({
    {"Image", "name:text digest:text size:number nodes:[text] jobs:[job] platforms:[text] at?:text from_registry?:flag"},
    {"LoadedImage", "name:text digest:text size:number platforms:[text]"},
    {"DiskUse", "node:text bytes:number"},
    {"Login", "user?:text password?:text identity_token?:text"},
});

constexpr auto kImageRoutes = std::to_array<Route>({
    {"GET", "/v1/images", Who::Member, "", "", "[Image]", "lists the images and the nodes that hold them", list_images},
    {"GET", "/v1/images/disk", Who::Member, "", "", "[DiskUse]", "returns the disk usage of images on each node", show_image_disk},
    {"GET", "/v1/images/outdated", Who::Member, "image!:text", "", "[ImageStatus]", "compares the images of jobs with their tags in the registries", list_outdated},
    {"POST", "/v1/images/prune", Who::Member, "all:flag|number older_than_ms:number|text", "", "PrunedImages", "removes the unused images of this node", prune_images},
    {"DELETE", "/v1/images/{name}", Who::Member, kOfWrite, "", "Written name:text", "removes the name of an image", forget_image},
    {"POST", "/v1/pulls", Who::Member, "", "image:text login?:Login insecure?:flag if_unknown?:flag", "id:text", "starts to pull an image from its registry", begin_pull},
    {"GET", "/v1/pulls/{id}", Who::Member, "", "", "state:text name:text digest:text size:number bytes:number progress:text", "returns the progress of a pull", show_pull},
    {"PUT", "/v1/logins/{registry}", Who::Member, "copy!:number", "Login insecure?:flag", "host:text nodes?:[text]", "verifies and stores a registry login", log_in},
    {"DELETE", "/v1/logins/{registry}", Who::Member, "copy!:number", "", "host:text nodes?:[text] left?:[text]", "removes a registry login", log_out},
    {"POST", "/v1/uploads", Who::Holder, "", "", "id:text", "starts the upload of an image archive", begin_upload},
    {"PUT", "/v1/uploads/{id}", Who::Holder, "offset:number", "bytes", "size:number", "appends a chunk to an upload", take_upload},
    {"POST", "/v1/uploads/{id}/load", Who::Holder, "", "name?:text combine_with?:text", "state:text", "loads the images of an uploaded archive", load_upload},
    {"GET", "/v1/uploads/{id}", Who::Holder, "", "", "state:text size?:number images?:[LoadedImage]", "returns the progress of an upload", show_upload},
    {"DELETE", "/v1/uploads/{id}", Who::Holder, "", "", "{}", "cancels an upload", drop_upload},
    {"GET", "/v1/blobs/{digest}", Who::Holder, "offset:number length:number image!:text architecture!:text", "", "bytes", "returns a part of an image blob, for transfers between nodes", show_blob},
});

// clang-format on

}  // namespace

ImagesFeature::ImagesFeature(asio::io_context& loop)
    : Feature(kImageRoutes, kImageShapes), minute_(loop) {}

void ImagesFeature::begin(Member& member) {
    pulls_.emplace(member.clock());
    passed_pulls_.emplace();
    uploads_.emplace(member.birth().spool_path, images::Uploads::Limits{}, member.birth().disks);
    every_minute(member);
}

void ImagesFeature::end() {
    pulls_.reset();
    passed_pulls_.reset();
    minute_.call_off();
    outdated_ = {};
    uploads_.reset();
}

// Nothing is refused at this limit, but images that were loaded or built stay until somebody asks.
LimitUses ImagesFeature::limits(const Member& member) const {
    const auto advised = lowered_in_tests(1000);
    if (images::all_named(member.cluster()).size() < advised / 2) return {};
    return {{"unused images are piling up", images::unused_names(member.cluster()).size(), advised,
             "names", "remove them with 'shoal image prune --all'"}};
}

// An upload that its client has abandoned would otherwise take its room for ever.
void ImagesFeature::every_minute(Member& member) {
    uploads_->expire(std::chrono::steady_clock::now());
    minute_.set_in(std::chrono::seconds(lowered_in_tests(60)), [this, &member] {
        every_minute(member);
        outdated_.check_for_alerts(member);
    });
}

}  // namespace shoal::host

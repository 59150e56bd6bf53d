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

void list_outdated(const CallOf<api::kListOutdatedImages>& call) {
    call.features.get<ImagesFeature>().outdated().list(call);
}

constexpr std::array kImageRoutes{
    route<api::kListImages, list_images>(),
    route<api::kShowImageDisk, show_image_disk>(),
    route<api::kListOutdatedImages, list_outdated>(),
    route<api::kPruneImages, prune_images>(),
    route<api::kRemoveImage, forget_image>(),
    route<api::kBeginPull, begin_pull>(),
    route<api::kShowPull, show_pull>(),
    route<api::kPutLogin, log_in>(),
    route<api::kRemoveLogin, log_out>(),
    route<api::kBeginUpload, begin_upload>(),
    route<api::kAppendToUpload, take_upload>(),
    route<api::kLoadUpload, load_upload>(),
    route<api::kShowUpload, show_upload>(),
    route<api::kCancelUpload, drop_upload>(),
    route<api::kReadBlob, show_blob>(),
};

}  // namespace

ImagesFeature::ImagesFeature(asio::io_context& loop) : Feature(kImageRoutes), minute_(loop) {}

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

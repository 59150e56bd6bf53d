#include "node/host/core/member_images.h"

#include "node/host/core/node_names.h"
#include "node/images/spool.h"
#include "node/platform/sys/heap.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <filesystem>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::minutes kTidyEvery{1};
constexpr std::chrono::hours kIdleBlobs{24};
constexpr std::chrono::minutes kIdleBlobsWhenShort{15};  // of space; longer than any pause

}  // namespace

MemberImages::MemberImages(asio::io_context& loop, std::string spool_path, images::Logins logins,
                           Dependencies dependencies)
    : loop_(loop),
      spool_path_(std::move(spool_path)),
      dependencies_(std::move(dependencies)),
      supply_(loop, spool_path_, std::move(logins), supply_world()),
      tidying_(loop) {}

images::Supply::World MemberImages::supply_world() {
    return {.cluster = dependencies_.cluster,
            .name_of =
                [this](const NodeId& node) { return display_name(dependencies_.cluster(), node); },
            .ask =
                [this](const NodeId& node, const http::Request& request, http::Forwarded done) {
                    dependencies_.peers.ask(node, request, std::move(done));
                },
            .disks = dependencies_.disks};
}

void MemberImages::begin(Runtime& runtime) {
    store_ = runtime.images();
    pretends_ = store_ == nullptr;
    if (pretends_) return;
    const auto log = [](const std::string& line) { spdlog::info("{}", line); };
    keeper_ = std::make_unique<images::Keeper>(
        loop_, dependencies_.cluster(), *store_, images::Keeper::Settings{},
        images::Keeper::World{
            .tell = [this](agent::HostFacts facts) { dependencies_.feed(std::move(facts)); },
            .log = log,
            .is_short_of_space = [this] { return !has_room(); }});
    keeper_->begin();
    supply_.begin(*store_,
                  {.has_room = [this] { return dependencies_.space.is_roomy(); }, .log = log},
                  [this](const placement::ContainerReport& report) {
                      dependencies_.feed(agent::RuntimeReported{report});
                  });
}

void MemberImages::tidy() {
    const auto idle = has_room() ? kIdleBlobs : kIdleBlobsWhenShort;
    const auto sweep = [spool = spool_path_, idle]() -> Result<void> {
        images::remove_idle_blobs(spool, idle, std::filesystem::file_time_type::clock::now());
        return {};
    };
    dependencies_.disks->run({spool_path_, "removing idle blobs"}, sweep, [](const auto&) {});
    give_back_memory();
    tidying_.set_in(kTidyEvery, [this] { tidy(); });
}

}  // namespace shoal::host

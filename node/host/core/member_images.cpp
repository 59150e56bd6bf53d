// The part of Member that looks after images and the space they take.
#include "node/host/core/member.h"
#include "node/host/core/node_names.h"
#include "node/host/images/spool.h"
#include "node/host/sys/heap.h"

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

images::Supply::World Member::supply_world() {
    return {.cluster = [this]() -> const ClusterView& { return cluster(); },
            .name_of = [this](const NodeId& node) { return display_name(cluster(), node); },
            .ask = [this](const NodeId& node, const http::Request& request,
                          http::Forwarded done) { ask(node, request, std::move(done)); },
            .disks = birth_.disks};
}

void Member::begin_housekeeping() {
    volumes_.empty();
    const auto folders = [this] {
        std::vector<WatchedFolder> out{{birth_.data_dir, birth_.state_path + "/CURRENT"}};
        if (auto* all = images()) out.push_back({all->storage()});
        return out;
    };
    space_ = std::make_unique<SpaceWatch>(
        loop_, birth_.disks,
        SpaceWatch::World{.folders = folders,
                          .changed = [this](const std::string& wrong) { space_changed(wrong); },
                          .oldest_write = [this] { return journal_->waiting_since(); }});
    space_->begin();
    tidy();
}

void Member::begin_images() {
    auto* all = images();
    if (all == nullptr) return;
    keeper_ = std::make_unique<images::Keeper>(
        loop_, cluster(), *all, images::Keeper::Settings{},
        images::Keeper::World{
            .tell = [this](agent::HostFacts facts) { machine_->feed(std::move(facts)); },
            .log = [](const std::string& line) { spdlog::info("{}", line); },
            .is_short_of_space = [this] { return space_->is_short(); }});
    keeper_->begin();
    supply_->begin(*all,
                   {.has_room = [this] { return space_->is_roomy(); },
                    .log = [](const std::string& line) { spdlog::info("{}", line); }},
                   [this](const placement::ContainerReport& report) {
                       machine_->feed(agent::RuntimeReported{report});
                   });
}

// What a client or a transfer left half way, or free, would otherwise take its room for ever.
void Member::tidy() {
    uploads_.expire(std::chrono::steady_clock::now());
    const auto idle = space_->is_short() ? kIdleBlobsWhenShort : kIdleBlobs;
    const auto sweep = [spool = birth_.spool_path, idle]() -> Result<void> {
        images::remove_idle_blobs(spool, idle, std::filesystem::file_time_type::clock::now());
        return {};
    };
    birth_.disks->run({birth_.spool_path, "removing idle blobs"}, sweep, [](const auto&) {});
    give_back_memory();
    tidying_.set_in(kTidyEvery, [this] { tidy(); });
}

void Member::space_changed(const std::string& wrong) {
    machine_->feed(agent::DiskSpace{wrong});
    if (wrong.empty()) {
        warnings_.erase("space");
        tell("notice", "", "the disks of this node answer and have room again; it bids again");
        return;
    }
    warn("space", "this node " + wrong + ": it bids for nothing more until that is over");
}

void Member::ask(const NodeId& node, const http::Request& request, http::Forwarded done) {
    open_relay(node, [this, request, done = std::move(done)](Result<std::shared_ptr<Pipe>> pipe) {
        if (!pipe) return done(fail(pipe.error()));
        http::forward(loop_, std::move(*pipe), request, {}, done);
    });
}

}  // namespace shoal::host

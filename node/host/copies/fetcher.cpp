#include "node/host/copies/fetcher.h"

#include "node/api/endpoints/volume_copies.h"
#include "node/job/pod.h"
#include "node/platform/http/upgrade.h"
#include "node/runtime/images.h"
#include "placement/model/copy_index.h"
#include "placement/rules/copy_groups.h"

#include <spdlog/spdlog.h>

#include <nlohmann/json.hpp>

namespace shoal::host::copies {
namespace {

bool is_waiting(const std::weak_ptr<Worker>& weak) {
    const auto worker = weak.lock();
    return worker && !worker->has_ended();
}

// Null if the node's runtime needs no images.
Images* images_to_unpack(const Dependencies& dependencies) {
    Runtime* runtime = dependencies.runtime();
    return runtime == nullptr ? nullptr : runtime->images();
}

std::string refusal_in(const http::Response& response) {
    const auto body = nlohmann::json::parse(response.body, nullptr, false);
    const nlohmann::json::json_pointer message{"/error/message"};
    if (body.contains(message) && body.at(message).is_string()) {
        return body.at(message).get<std::string>();
    }
    return "the holder has answered with status " + std::to_string(response.status);
}

}  // namespace

std::vector<std::string> names_of(const Volumes& ids) {
    std::vector<std::string> out;
    out.reserve(ids.size());
    for (const auto& id : ids) {
        out.push_back(to_string(id));
    }
    return out;
}

void Fetcher::fetch(const placement::CopyTask& task, const std::weak_ptr<Worker>& worker) {
    if (images_to_unpack(dependencies_) == nullptr) return connect_after({}, task, worker);
    const auto& view = dependencies_.cluster().view();
    const auto group = placement::copy_index(view).group(task.history);
    const bool moves_here =
        group && group->record->move.active && group->record->move.to == view.self;
    std::set<std::string> needed;
    for (const job::Spec* spec : placement::jobs_mounting(view, task.volumes)) {
        for (const auto& image : job::pod_images(spec->container)) {
            if (moves_here) {
                needed.insert(image);
            } else {
                prefetch(image);
            }
        }
    }
    connect_after(std::move(needed), task, worker);
}

void Fetcher::prefetch(const std::string& image) {
    if (!prefetching_->insert(image).second) return;
    const std::weak_ptr weak{prefetching_};
    images_to_unpack(dependencies_)
        ->get_unpacked(
            image, [weak] { return !weak.expired(); },
            [weak, image](const Result<void>& got) {
                if (const auto prefetching = weak.lock()) prefetching->erase(image);
                if (!got) spdlog::warn("a standby lacks image {}: {}", image, got.error().detail);
            });
}

void Fetcher::connect_after(std::set<std::string> images, const placement::CopyTask& task,
                            const std::weak_ptr<Worker>& worker) {
    if (!is_waiting(worker)) return;
    if (images.empty()) {
        const http::Request request{.method = "GET",
                                    .path = api::kServeRound.path_for(std::to_string(task.round)),
                                    .query = {{"history", placement::show_copy_id(task.history)},
                                              {"copy", placement::show_copy_id(task.copy)}},
                                    .headers = {{"upgrade", api::kRoundProtocol}}};
        return dependencies_.ask(task.holder, request, [this, task, worker](const auto& response) {
            if (is_waiting(worker)) receive(task, response, *worker.lock());
        });
    }
    const auto image = images.extract(images.begin()).value();
    images_to_unpack(dependencies_)
        ->get_unpacked(
            image, [worker] { return is_waiting(worker); },
            [this, image, images, task, worker](const Result<void>& got) {
                if (!is_waiting(worker)) return;
                if (got) return connect_after(images, task, worker);
                worker.lock()->end("fetching image " + image + ": " + got.error().detail);
            });
}

void Fetcher::receive(const placement::CopyTask& task, const Result<http::Response>& response,
                      Worker& worker) const {
    if (!response) {
        return worker.end(dependencies_.cluster().view().name_of(task.holder) +
                          " cannot be reached: " + response.error().detail);
    }
    if (!response->upgrade) return worker.end(refusal_in(*response));
    auto sockets = make_socket_pair();
    if (!sockets) return worker.end(sockets.error().detail);
    worker.start(
        copier::ReceiveOptions{.directory = copy_path(dependencies_.volume_root, task.copy),
                               .names = names_of(task.volumes),
                               .round = task.round},
        sockets->first.get());
    response->upgrade->begin(as_pipe(dependencies_.loop, std::move(sockets->second)));
}

}  // namespace shoal::host::copies

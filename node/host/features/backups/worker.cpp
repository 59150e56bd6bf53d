#include "node/host/features/backups/worker.h"

#include "node/host/copies/copies.h"
#include "node/host/core/operation.h"
#include "node/host/core/peers.h"
#include "node/platform/sys/contain.h"
#include "node/platform/sys/files.h"
#include "node/volumes/copier/copier.h"

#include <asio/post.hpp>
#include <fmt/format.h>

#include <filesystem>
#include <sys/stat.h>

namespace shoal::host::backup {
namespace {

const std::string& scratch_prefix() {
    static const std::string kOfThisProcess = fmt::format("{:x}-", random_u64());
    return kOfThisProcess;
}

}  // namespace

Worker::Worker(asio::io_context& loop, Member& member)
    : cluster(to_hex(member.birth().cluster)),
      directory(std::filesystem::absolute(member.copies().root() + "/backup")),
      loop_(loop),
      self_(member.cluster().self()),
      member_(&member) {}

void Worker::stop() {
    const std::lock_guard lock{mutex_};
    member_ = nullptr;
    changed_.notify_all();
}

bool Worker::sleep(std::chrono::milliseconds duration) {
    std::unique_lock lock{mutex_};
    return !changed_.wait_for(lock, duration, [this] { return member_ == nullptr; });
}

Result<void> Worker::run(const std::function<void(Member&)>& begin,
                         const std::function<bool()>& is_done) {
    std::optional<bool> returned;  // false: `begin` has thrown
    std::unique_lock lock{mutex_};
    if (member_ != nullptr) {
        asio::post(loop_, [self = shared_from_this(), &begin, &returned] {
            if (self->member_ == nullptr) return;
            const bool is_good = contain("a step of a backup", [&] { begin(*self->member_); });
            const std::lock_guard held{self->mutex_};
            returned = is_good;
            self->changed_.notify_all();
        });
    }
    changed_.wait(lock,
                  [&] { return member_ == nullptr || (returned && (!*returned || is_done())); });
    if (member_ == nullptr) return fail(Errc::Unavailable, "the agent is stopping");
    if (!*returned) return fail(Errc::Io, "an internal error occurred; see the agent's log");
    return {};
}

Result<void> Worker::write(const std::string& key, const Blob& value) {
    return await<void>([&](Member& member, const Reply<void>& reply) {
        const auto id = WriteOptions{}.submission;
        member.write(
            {.key = key, .body = value, .submission = id, .wall = member.clock().wall()},
            completing(member.cluster(), id, key, [reply](const auto& done) {
                reply(done ? Result<void>{} : fail(done.error().code, done.error().detail));
            }));
    });
}

Result<json> Worker::ask(const NodeId& node, const http::Request& request) {
    const auto response = await<http::Response>(
        [&](Member& member, const auto& reply) { member.peers().ask(node, request, reply); });
    if (!response) {
        return fail(Errc::Unavailable, "its node does not respond: " + response.error().detail);
    }
    auto body = json::parse(response->body, nullptr, false);
    if (!body.is_object()) return fail(Errc::Io, "the response of its node is not JSON");
    if (response->status < 400) return body;
    return fail(response->status == 409 ? Errc::Conflict : Errc::Io,
                body.value("error", json::object()).value("message", ""));
}

Result<json> Worker::run_at(const NodeId& node, const api::Operation& operation,
                            api::BackupRequest body) {
    body.here = true;
    if (node == self_) {
        return await<json>([&](Member&, const auto& reply) { run_here(operation, body, reply); });
    }
    // The body of a restore includes the fields of the other tasks of a volume.
    auto task = ask(node, {.method = operation.method,
                           .path = operation.path,
                           .headers = {{"content-type", "application/json"}},
                           .body = api::write_json(api::BackupRestore{body}).dump()});
    if (!task) return task;
    const http::Request poll{.method = "GET",
                             .path = api::kShowBackupTask.path_for(task->value("id", ""))};
    for (int failures = 0; failures < 20 && sleep(std::chrono::milliseconds{300});) {
        task = ask(node, poll);
        if (task && task->contains("result")) return task->at("result");
        if (!task && task.error().code != Errc::Unavailable) return task;
        failures = task ? 0 : failures + 1;
    }
    return fail(Errc::Unavailable, "its node no longer responds, so the result is unknown");
}

// If the directory cannot be created, its first use fails.
Scratch::Scratch(const Worker& worker)
    : path(fmt::format("{}/tmp/{}{:x}", worker.directory, scratch_prefix(), random_u64())) {
    std::filesystem::path reached;
    for (const auto& part : std::filesystem::path{path}) {
        (void)::mkdir((reached /= part).c_str(), 0700);
    }
}

Scratch::~Scratch() {
    (void)copier::remove_copy(path);
}

void Scratch::remove_stale(const Worker& worker) {
    std::error_code ignored;
    for (const auto& one :
         std::filesystem::directory_iterator{worker.directory + "/tmp", ignored}) {
        if (one.path().filename().string().starts_with(scratch_prefix())) continue;
        (void)copier::remove_copy(one.path());
    }
}

Result<void> check_room(const std::string& directory, std::uint64_t bytes, double free_percent) {
    std::error_code failure;
    const auto space = std::filesystem::space(directory, failure);
    if (failure) return fail(io_error("measuring", directory));
    const auto share = static_cast<double>(space.capacity) * free_percent / 100;
    const auto reserve = std::max(std::min(space.capacity / 10, std::uintmax_t{1} << 30U),
                                  static_cast<std::uintmax_t>(share));
    if (space.available >= reserve && space.available - reserve >= bytes) return {};
    return fail(
        Errc::Full,
        fmt::format("the disk of the volumes has {} MiB free, but needs {} MiB and a reserve "
                    "of {} MiB",
                    space.available >> 20U, bytes >> 20U, reserve >> 20U));
}

}  // namespace shoal::host::backup

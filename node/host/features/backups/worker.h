// Backups and restores are sequential code on a disk thread. This is their access to the loop.
#pragma once

#include "node/host/core/member.h"
#include "node/host/features/backups/target.h"
#include "node/platform/http/message.h"

#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

namespace shoal::host::backup {

template <class T>
using Reply = std::function<void(Result<T>)>;

class Worker : public std::enable_shared_from_this<Worker> {
public:
    Worker(asio::io_context& loop, Member& member);

    // Called on the loop when the member goes away. All waits fail from then on.
    void stop();

    // Returns false if the worker is stopped.
    [[nodiscard]] bool sleep(std::chrono::milliseconds duration);

    // Calls `begin` on the loop, and waits for its reply. `begin` may refer to the caller's
    // variables, but a callback that it leaves behind may not.
    template <class T>
    Result<T> await(const std::function<void(Member&, const Reply<T>&)>& begin) {
        const auto result = std::make_shared<std::optional<Result<T>>>();
        const Reply<T> reply = [self = shared_from_this(), result](Result<T> value) {
            const std::lock_guard lock{self->mutex_};
            result->emplace(std::move(value));
            self->changed_.notify_all();
        };
        const auto done =
            run([&](Member& member) { begin(member, reply); }, [&] { return result->has_value(); });
        if (!done) return fail(done.error());
        return std::move(**result);
    }

    template <class T>
    Result<T> on_loop(const std::function<Result<T>(Member&)>& work) {
        return await<T>([&](Member& member, const Reply<T>& reply) { reply(work(member)); });
    }

    // Writes an entry of the shared map.
    Result<void> write(const std::string& key, const Blob& value);

    // Runs the task of a volume on a node, which may be this one, and waits for its result.
    Result<json> run_at(const NodeId& node, const api::Operation& operation,
                        api::BackupRequest body);

    const std::string cluster;    // its ID
    const std::string directory;  // on the file system of the volumes
    // Answers run_at() for this node, on the loop.
    std::function<void(const api::Operation&, const api::BackupRequest&, const Reply<json>&)>
        run_here{};

private:
    Result<void> run(const std::function<void(Member&)>& begin,
                     const std::function<bool()>& is_done);
    Result<json> ask(const NodeId& node, const http::Request& request);

    asio::io_context& loop_;
    NodeId self_;
    std::mutex mutex_;
    std::condition_variable changed_;
    Member* member_;  // null once stopped
};

// A new private directory, which is removed with its content.
class Scratch {
public:
    explicit Scratch(const Worker& worker);
    ~Scratch();
    Scratch(const Scratch&) = delete;
    Scratch& operator=(const Scratch&) = delete;

    // Removes those that an earlier agent has left behind.
    static void remove_stale(const Worker& worker);

    const std::string path;
};

// Fails unless the file system keeps its reserve after that many more bytes.
[[nodiscard]] Result<void> check_room(const std::string& directory, std::uint64_t bytes,
                                      double free_percent = 0);

}  // namespace shoal::host::backup

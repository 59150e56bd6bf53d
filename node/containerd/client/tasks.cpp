#include "node/containerd/client/tasks.h"

#include "node/containerd/client/gate.h"

#include <asio/this_coro.hpp>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::ctrd {
namespace {

constexpr std::chrono::seconds kBegins{1};
constexpr std::chrono::milliseconds kLook{2};

// "runc init", as it calls itself until it becomes the program.
bool is_runc(std::uint32_t pid) {
    std::ifstream words{"/proc/" + std::to_string(pid) + "/cmdline", std::ios::binary};
    std::string name;
    std::string verb;
    std::getline(words, name, '\0');
    std::getline(words, verb, '\0');
    return verb == "init" && name.substr(name.rfind('/') + 1) == "runc";
}

}  // namespace

Awaitable<Result<std::vector<Task>>> tasks_of(const Client& client,
                                              const std::vector<ContainerRecord>& records) {
    auto tasks = co_await client.tasks();
    if (!tasks) co_return fail(tasks.error());
    std::set<std::string> listed;
    for (const Task& task : *tasks) {
        listed.insert(task.id);
    }
    for (const ContainerRecord& record : records) {
        if (listed.contains(record.id)) continue;
        auto task = co_await client.task(record.id);
        if (task) {
            tasks->push_back(std::move(*task));
        } else if (task.error().code != Errc::NotFound) {
            tasks->push_back({.id = record.id});
        }
    }
    co_return tasks;
}

Awaitable<void> begun(const Client& client, std::string id) {
    const auto task = co_await client.task(std::move(id));
    if (!task) co_return;
    const auto end = std::chrono::steady_clock::now() + kBegins;
    while (is_runc(task->pid) && std::chrono::steady_clock::now() < end) {
        co_await pause(co_await asio::this_coro::executor, kLook);
    }
}

std::vector<std::string> known_to_runc(const std::string& runc_root,
                                       const std::string& name_space) {
    std::vector<std::string> out;
    std::error_code error;
    std::filesystem::directory_iterator at{runc_root + "/" + name_space, error};
    for (const std::filesystem::directory_iterator end; !error && at != end; at.increment(error)) {
        out.push_back(at->path().filename());
    }
    return out;
}

}  // namespace shoal::host::ctrd

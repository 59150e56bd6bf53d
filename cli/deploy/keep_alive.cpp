#include "cli/deploy/keep_alive.h"

#include <csignal>
#include <utility>

namespace shoal::cli {

KeepAlive::KeepAlive(Client::Settings settings, std::chrono::milliseconds interval)
    : settings_(std::move(settings)), interval_(interval) {
    settings_.notice = nullptr;  // The streams belong to the main thread.
}

KeepAlive::~KeepAlive() {
    {
        const std::lock_guard lock{mutex_};
        is_ending_ = true;
    }
    ended_.notify_one();
    if (thread_.joinable()) thread_.join();
}

void KeepAlive::repeat(std::string node, Request request) {
    const std::lock_guard lock{mutex_};
    node_ = std::move(node);
    request_ = std::move(request);
    due_ = std::chrono::steady_clock::now() + interval_;
    if (!thread_.joinable()) thread_ = std::thread{[this] { run(); }};
}

void KeepAlive::run() {
    // Signals have to interrupt the main thread.
    sigset_t interrupt{};
    sigemptyset(&interrupt);
    for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
        sigaddset(&interrupt, signal);
    }
    ::pthread_sigmask(SIG_BLOCK, &interrupt, nullptr);
    Client client{settings_};
    std::unique_lock lock{mutex_};
    while (!is_ending_) {
        if (const auto due = due_; std::chrono::steady_clock::now() < due) {
            ended_.wait_until(lock, due);
            continue;
        }
        due_ = std::chrono::steady_clock::now() + interval_;
        const auto node = node_;
        const auto request = request_;
        lock.unlock();
        (void)client.call_at(node, request);
        lock.lock();
    }
}

}  // namespace shoal::cli

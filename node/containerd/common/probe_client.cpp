#include "node/containerd/common/probe_client.h"

#include "node/containerd/common/probe_transfer.h"
#include "node/images/registry/curl_result.h"
#include "node/os/descriptor.h"
#include "node/platform/sys/contain.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <span>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <thread>
#include <utility>

namespace shoal::host::ctrd {

// libcurl's own loop looks at every transfer after each event, so this one uses epoll.
class ProbeClient::Worker {
public:
    struct Request {
        std::string address{};
        job::HealthCheck check{};
        Done done{};
    };

    explicit Worker(std::size_t at_once) : at_once_(at_once) {
        epoll_event event{.events = EPOLLIN, .data = {.fd = wakeup_.get()}};
        if (!multi_ || ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, wakeup_.get(), &event) != 0) return;
        curl_multi_setopt(multi_.get(), CURLMOPT_SOCKETFUNCTION, watch_socket);
        curl_multi_setopt(multi_.get(), CURLMOPT_SOCKETDATA, this);
        curl_multi_setopt(multi_.get(), CURLMOPT_PIPELINING, static_cast<long>(CURLPIPE_NOTHING));
        thread_ = std::thread{[this] {
            while (!stopping_) {
                contain("probing containers", [this] { step(); });
            }
        }};
    }

    Worker(const Worker&) = delete;
    Worker& operator=(const Worker&) = delete;

    ~Worker() {
        stopping_ = true;
        (void)::eventfd_write(wakeup_.get(), 1);
        if (is_running()) thread_.join();
        for (const auto& [handle, active] : active_) {
            curl_multi_remove_handle(multi_.get(), handle);
            active.done({});
        }
        for (const auto& request : waiting_) {
            request.done({});
        }
    }

    [[nodiscard]] bool is_running() const { return thread_.joinable(); }

    void add(Request request) {
        const std::lock_guard lock{mutex_};
        waiting_.push_back(std::move(request));
        (void)::eventfd_write(wakeup_.get(), 1);
    }

private:
    struct Active {
        std::unique_ptr<ProbeTransfer> transfer{};
        Done done{};
    };

    static int watch_socket(CURL* /*handle*/, curl_socket_t socket, int what, void* self,
                            void* /*of_socket*/) {
        const int epoll = static_cast<Worker*>(self)->epoll_.get();
        epoll_event event{.events = 0, .data = {.fd = socket}};
        if ((what & CURL_POLL_IN) != 0) event.events |= EPOLLIN;
        if ((what & CURL_POLL_OUT) != 0) event.events |= EPOLLOUT;
        if (what == CURL_POLL_REMOVE) {
            (void)::epoll_ctl(epoll, EPOLL_CTL_DEL, socket, &event);
        } else if (::epoll_ctl(epoll, EPOLL_CTL_MOD, socket, &event) != 0) {
            (void)::epoll_ctl(epoll, EPOLL_CTL_ADD, socket, &event);
        }
        return 0;
    }

    // Serves the ready sockets before it starts one more probe. If a burst of probes started
    // together, the time that this thread needs for all of them would count towards the timeout of
    // each.
    void step() {
        long timeout_ms = -1;
        curl_multi_timeout(multi_.get(), &timeout_ms);
        std::array<epoll_event, 256> events{};
        const int count = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()),
                                       can_start() ? 0 : static_cast<int>(timeout_ms));
        int unfinished = 0;
        for (const auto& event :
             std::span{events}.first(static_cast<std::size_t>(std::max(count, 0)))) {
            if (event.data.fd == wakeup_.get()) {
                eventfd_t ignored = 0;
                (void)::eventfd_read(wakeup_.get(), &ignored);
            } else {
                curl_multi_socket_action(multi_.get(), event.data.fd, 0, &unfinished);
            }
        }
        if (can_start()) start_next();
        curl_multi_socket_action(multi_.get(), CURL_SOCKET_TIMEOUT, 0, &unfinished);
        report_finished();
    }

    bool can_start() {
        const std::lock_guard lock{mutex_};
        return !waiting_.empty() && active_.size() < at_once_;
    }

    Request take_next() {
        const std::lock_guard lock{mutex_};
        auto out = std::move(waiting_.front());
        waiting_.pop_front();
        return out;
    }

    void start_next() {
        auto request = take_next();
        auto transfer = std::make_unique<ProbeTransfer>(request.address, request.check);
        CURL* handle = transfer->handle();
        if (handle == nullptr) return request.done(transfer->verdict(CURLE_FAILED_INIT));
        if (curl_multi_add_handle(multi_.get(), handle) != CURLM_OK) return request.done({});
        active_[handle] = {std::move(transfer), std::move(request.done)};
    }

    void report_finished() {
        int left = 0;
        while (const CURLMsg* message = curl_multi_info_read(multi_.get(), &left)) {
            const CURLcode result =
                registry::transfer_result(message->easy_handle, message->data.result);
            auto finished = active_.extract(message->easy_handle);
            const Active& active = finished.mapped();
            curl_multi_remove_handle(multi_.get(), finished.key());
            if (!active.transfer->follow_redirect(result)) {
                active.done(active.transfer->verdict(result));
            } else if (curl_multi_add_handle(multi_.get(), finished.key()) == CURLM_OK) {
                active_.insert(std::move(finished));
            } else {
                active.done({});
            }
        }
    }

    std::size_t at_once_;
    os::Descriptor epoll_{::epoll_create1(EPOLL_CLOEXEC)};
    os::Descriptor wakeup_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
    std::unique_ptr<CURLM, CURLMcode (*)(CURLM*)> multi_{curl_multi_init(), curl_multi_cleanup};
    std::map<CURL*, Active> active_;
    std::mutex mutex_;
    std::deque<Request> waiting_;  // under the mutex
    std::atomic<bool> stopping_ = false;
    std::thread thread_;
};

ProbeClient::ProbeClient(std::size_t at_once) : at_once_(at_once) {
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return;
    at_once_ = std::min<std::size_t>(at_once_, files.rlim_cur / 4);
}

ProbeClient::~ProbeClient() = default;

void ProbeClient::probe(std::string address, job::HealthCheck check, Done done) {
    static const bool kHasCurl = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
    if (closed_ || !kHasCurl) return done({});
    if (!worker_ || !worker_->is_running()) worker_ = std::make_unique<Worker>(at_once_);
    if (!worker_->is_running())
        return done({.output = "this node cannot probe: too many open files"});
    worker_->add({std::move(address), std::move(check), std::move(done)});
}

void ProbeClient::close() {
    closed_ = true;
    worker_.reset();
}

}  // namespace shoal::host::ctrd

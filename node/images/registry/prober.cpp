#include "node/images/registry/prober.h"

#include "node/base/version.h"
#include "node/images/registry/curl_result.h"
#include "node/images/registry/curl_words.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <curl/curl.h>
#include <map>
#include <mutex>
#include <netdb.h>
#include <sys/socket.h>
#include <system_error>
#include <thread>
#include <utility>

namespace shoal::host::registry {
namespace {

// One request, through all of its redirects.
struct RunningProbe {
    ProbeRequest request{};
    std::function<void(ProbeResult)> done{};
    std::chrono::steady_clock::time_point deadline{};
    std::string url{};  // of this hop
    int redirects = 0;
    std::string forbidden{};  // what the guard said
    std::array<char, CURL_ERROR_SIZE> error{};
    std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers{nullptr,
                                                                        curl_slist_free_all};
    decltype(headers) fixed_names{nullptr, curl_slist_free_all};
    std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle{curl_easy_init(), curl_easy_cleanup};
};

curl_socket_t open_guarded(void* pointer, curlsocktype /*purpose*/, curl_sockaddr* to) {
    auto& probe = *static_cast<RunningProbe*>(pointer);
    std::array<char, NI_MAXHOST> ip{};
    if (::getnameinfo(&to->addr, to->addrlen, ip.data(), ip.size(), nullptr, 0, NI_NUMERICHOST) !=
        0) {
        return CURL_SOCKET_BAD;
    }
    if (const auto why = probe.request.guard(ip.data()); !why.empty()) {
        probe.forbidden = probe.request.secret_url ? why : std::string{ip.data()} + ": " + why;
        return CURL_SOCKET_BAD;
    }
    return ::socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol);
}

std::size_t discard_body(char* /*data*/, std::size_t size, std::size_t count, void* /*pointer*/) {
    return size * count;
}

void prepare_hop(RunningProbe& probe) {
    const auto& request = probe.request;
    CURL* handle = probe.handle.get();
    curl_easy_reset(handle);
    probe.headers.reset();
    if (is_same_server(probe.url, request.url)) {
        for (const auto& line : request.headers) {
            probe.headers.reset(curl_slist_append(probe.headers.release(), line.c_str()));
        }
    }
    probe.fixed_names.reset();
    for (const auto& name : request.names) {
        const auto rule = name + "::" + request.address_of_names + ":";
        probe.fixed_names.reset(curl_slist_append(probe.fixed_names.release(), rule.c_str()));
    }
    curl_easy_setopt(handle, CURLOPT_CONNECT_TO, probe.fixed_names.get());
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(
        probe.deadline - std::chrono::steady_clock::now());
    curl_easy_setopt(handle, CURLOPT_URL, probe.url.c_str());
    curl_easy_setopt(handle, CURLOPT_HTTPHEADER, probe.headers.get());
    curl_easy_setopt(handle, CURLOPT_USERAGENT, ("shoal/" + build_version()).c_str());
    curl_easy_setopt(handle, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_easy_setopt(handle, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(handle, CURLOPT_TIMEOUT_MS, std::max<long>(left.count(), 1));
    curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(handle, CURLOPT_DNS_CACHE_TIMEOUT, 0L);
    curl_easy_setopt(handle, CURLOPT_QUICK_EXIT, 1L);  // never waits for a slow name server
    curl_easy_setopt(handle, CURLOPT_CONNECT_ONLY, static_cast<long>(request.connect_only));
    curl_easy_setopt(handle, CURLOPT_NOBODY, static_cast<long>(request.head));
    if (!request.body.empty()) curl_easy_setopt(handle, CURLOPT_POSTFIELDS, request.body.c_str());
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, request.insecure ? 0L : 1L);
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, request.insecure ? 0L : 2L);
    // A proxy, or the connection of another check, would get round the guard.
    curl_easy_setopt(handle, CURLOPT_PROXY, "");
    curl_easy_setopt(handle, CURLOPT_FRESH_CONNECT, 1L);
    curl_easy_setopt(handle, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(handle, CURLOPT_OPENSOCKETFUNCTION, open_guarded);
    curl_easy_setopt(handle, CURLOPT_OPENSOCKETDATA, &probe);
    curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, discard_body);
    curl_easy_setopt(handle, CURLOPT_ERRORBUFFER, probe.error.data());
}

// The text has no elapsed time in it, so that it stays the same from one check to the next.
std::string failure_of(const RunningProbe& probe, CURLcode code) {
    if (code == CURLE_COULDNT_CONNECT && !probe.forbidden.empty()) return probe.forbidden;
    long number = 0;
    curl_easy_getinfo(probe.handle.get(), CURLINFO_OS_ERRNO, &number);
    if (code == CURLE_COULDNT_CONNECT && number != 0) {
        return std::system_category().message(static_cast<int>(number));
    }
    const bool is_tls = code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CONNECT_ERROR;
    const bool has_detail = is_tls && probe.error[0] != 0 && !probe.request.secret_url;
    return has_detail ? probe.error.data() : curl_easy_strerror(code);
}

// Reports the result of a hop. Returns true instead if another request is to follow.
bool end_hop(RunningProbe& probe, CURLcode code) {
    constexpr int kProbeRedirectsMax = 10;
    ProbeResult result;
    const char* next = nullptr;
    curl_easy_getinfo(probe.handle.get(), CURLINFO_RESPONSE_CODE, &result.status);
    curl_easy_getinfo(probe.handle.get(), CURLINFO_REDIRECT_URL, &next);
    // Many servers end a response by closing the connection without a TLS alert, which libcurl 8
    // reports as an error. Only the status matters here.
    const bool has_status = code == CURLE_RECV_ERROR && result.status >= 200;
    if (code != CURLE_OK && !has_status) {
        result.error = failure_of(probe, code);
    } else if (probe.request.head && (result.status == 405 || result.status == 501)) {
        // The server does not support HEAD. Release 0.2.0 sent GET for such a check, which passed.
        probe.request.head = false;
        return true;
    } else if (next != nullptr && probe.request.follow_redirects) {
        if (++probe.redirects > kProbeRedirectsMax) {
            result.error = "more than 10 redirects";
        } else if (may_follow(probe.url, next, probe.request.insecure)) {
            probe.url = next;
            return true;
        } else {
            result.error = "the redirect to '" + without_query(next) + "' is not https";
        }
    }
    probe.done(std::move(result));
    return false;
}

}  // namespace

struct Prober::State {
    CURLM* multi = nullptr;
    std::thread thread{};
    std::atomic<bool> stopping = false;
    std::mutex mutex{};
    std::vector<std::unique_ptr<RunningProbe>> queued{};       // under the mutex
    std::map<CURL*, std::unique_ptr<RunningProbe>> running{};  // of the thread

    void begin(std::unique_ptr<RunningProbe> probe) {
        CURL* handle = probe->handle.get();
        if (handle != nullptr) prepare_hop(*probe);
        if (curl_multi_add_handle(multi, handle) != CURLM_OK) {
            return probe->done({.error = "libcurl failed to initialize"});
        }
        running.emplace(handle, std::move(probe));
    }

    void collect() {
        int count = 0;
        curl_multi_perform(multi, &count);
        while (const CURLMsg* message = curl_multi_info_read(multi, &count)) {
            const auto code = transfer_result(message->easy_handle, message->data.result);
            auto probe = std::move(running.extract(message->easy_handle).mapped());
            curl_multi_remove_handle(multi, probe->handle.get());
            if (end_hop(*probe, code)) begin(std::move(probe));
        }
    }

    void run() {
        constexpr int kIdleMs = 3'600'000;
        while (!stopping) {
            std::unique_lock lock{mutex};
            auto fresh = std::exchange(queued, {});
            lock.unlock();
            for (auto& probe : fresh) {
                begin(std::move(probe));
            }
            collect();
            curl_multi_poll(multi, nullptr, 0, kIdleMs, nullptr);
        }
        for (const auto& one : running) {
            curl_multi_remove_handle(multi, one.first);
        }
    }
};

Prober::Prober() = default;

Prober::~Prober() {
    if (!state_) return;
    state_->stopping = true;
    curl_multi_wakeup(state_->multi);
    state_->thread.join();
    curl_multi_cleanup(state_->multi);
}

void Prober::start(ProbeRequest request, std::function<void(ProbeResult)> done) {
    if (!state_) {
        auto state = std::make_unique<State>();
        curl_global_init(CURL_GLOBAL_DEFAULT);
        state->multi = curl_multi_init();
        if (state->multi == nullptr) return done({.error = "libcurl failed to initialize"});
        state->thread = std::thread{[own = state.get()] { own->run(); }};
        state_ = std::move(state);
    }
    auto probe = std::make_unique<RunningProbe>();
    probe->deadline = std::chrono::steady_clock::now() + request.timeout;
    probe->url = request.url;
    probe->request = std::move(request);
    probe->done = std::move(done);
    const std::scoped_lock lock{state_->mutex};
    state_->queued.push_back(std::move(probe));
    curl_multi_wakeup(state_->multi);
}

}  // namespace shoal::host::registry

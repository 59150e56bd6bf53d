// The channel to one containerd, and what is under way on it. Internal: includes gRPC.
#pragma once

#include "node/base/result.h"
#include "node/containerd/client/await.h"

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <grpcpp/grpcpp.h>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::ctrd {

class Connection {
public:
    explicit Connection(const std::string& socket);

    [[nodiscard]] const std::shared_ptr<grpc::Channel>& channel() const { return channel_; }

    // A call begins; false: the connection is closed, do not make it.
    [[nodiscard]] bool enter(grpc::ClientContext& context);
    // Called by a call's callback when it has what it needs: the context is no longer cancelled.
    // The callback then destroys the context and calls leave() last. The order matters: a context
    // holds the channel, and gRPC crashes if one of its own threads releases a channel last.
    void retire(grpc::ClientContext& context);
    void leave();

    // Cancels what is under way and waits until the last callback has returned.
    void close();

private:
    std::shared_ptr<grpc::Channel> channel_;
    std::mutex mutex_;
    std::condition_variable idle_;
    std::set<grpc::ClientContext*> calls_;
    std::size_t under_way_ = 0;
    bool closed_ = false;
};

// Ends one call from outside, if it has not ended.
class Interrupt {
public:
    void begins(grpc::ClientContext& context);
    void ended();
    void cancel();
    [[nodiscard]] bool is_over();

private:
    std::mutex mutex_;
    grpc::ClientContext* context_ = nullptr;
    bool over_ = false;
};

// What every call of one client carries.
struct Scope {
    std::shared_ptr<Connection> connection{};
    std::string name_space{};
    std::string lease{};  // what it makes is kept as long as this lease; empty: none
    std::shared_ptr<Interrupt> interrupt{};  // of a single call; may be empty
};

inline constexpr std::chrono::milliseconds kForEver{0};

void prepare(grpc::ClientContext& context, const Scope& scope, std::chrono::milliseconds deadline);

[[nodiscard]] Error to_error(const char* doing, const grpc::Status& status);
[[nodiscard]] Error closed_error();

// A call with one request and one response.
template <class Response, class Request, class Invoke>
Awaitable<Result<Response>> call(const char* doing, Scope scope, std::chrono::milliseconds deadline,
                                 Request request, Invoke invoke) {
    struct Call {
        grpc::ClientContext context{};
        Request request{};
        Response response{};
        grpc::Status status{};
    };

    const auto state = std::make_shared<Call>();
    state->request = std::move(request);
    prepare(state->context, scope, deadline);
    const auto connection = scope.connection;
    const auto interrupt = scope.interrupt;
    if (!connection->enter(state->context)) {
        if (interrupt) interrupt->ended();
        co_return fail(closed_error());
    }
    if (interrupt) interrupt->begins(state->context);
    co_await suspend([&](Wake wake) {
        const auto shared = std::make_shared<Wake>(std::move(wake));
        std::function<void(grpc::Status)> done = [held = state, raw = connection.get(), interrupt,
                                                  shared](grpc::Status status) mutable {
            auto last = std::move(held);
            last->status = std::move(status);
            if (interrupt) interrupt->ended();
            raw->retire(last->context);
            (*shared)();
            last.reset();
            raw->leave();
        };
        invoke(&state->context, &state->request, &state->response, std::move(done));
    });
    if (!state->status.ok()) co_return fail(to_error(doing, state->status));
    co_return std::move(state->response);
}

}  // namespace shoal::host::ctrd

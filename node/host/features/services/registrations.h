// Reads the registrations of all nodes. Decoding thousands of them takes too long for the event
// loop, so that is done on a thread.
#pragma once

#include "node/catalog/revocations.h"
#include "node/host/sys/disks.h"
#include "node/host/view/cluster_view.h"

#include <asio/io_context.hpp>

#include <cstddef>
#include <string>
#include <utility>

namespace shoal::host {

// The most instances that are handled on the event loop. They take about 10 ms to render.
inline constexpr std::size_t kInstancesOnLoopMax = 200;

// The records of all registrations, not yet decoded.
[[nodiscard]] catalog::ServiceFacts registrations_in(const ClusterView& cluster);

// A copy of what interprets registrations, for another thread: the nodes, and the names of the
// jobs.
[[nodiscard]] placement::View view_for(const catalog::ServiceFacts& registrations,
                                       const placement::View& view);

class RegistrationReader {
public:
    // `purpose` names the work in errors.
    RegistrationReader(asio::io_context& loop, std::string purpose)
        : purpose_(std::move(purpose)), threads_(loop.get_executor()) {}

    // Calls `read` with a view and the registrations, and `done` on the loop with a Result of what
    // it returned. With few registrations, both are called at once. `read` must own all that it
    // uses. `done` is not called after the reader has been destroyed.
    template <class Read, class Done>
    void read(const ClusterView& cluster, Read read, Done done) {
        auto all = registrations_in(cluster);
        using Out = Result<decltype(read(cluster.view(), all))>;
        if (all.size() <= kInstancesOnLoopMax) return done(Out{read(cluster.view(), all)});
        auto view = view_for(all, cluster.view());
        threads_.run(
            {.place = purpose_, .what = purpose_},
            [view = std::move(view), all = std::move(all), read = std::move(read)]() -> Out {
                return read(view, all);
            },
            std::move(done));
    }

private:
    std::string purpose_;
    Disks threads_;
};

}  // namespace shoal::host

// Reads the registrations in the logs of all nodes. Decoding thousands of them takes too long for
// the event loop, so that is done on a thread.
#pragma once

#include "node/catalog/revocations.h"
#include "node/host/core/changes.h"
#include "node/platform/sys/disks.h"
#include "node/platform/view/cluster_view.h"

#include <asio/io_context.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

namespace shoal::host {

// The most instances that are handled on the event loop. They take about 10 ms to render.
inline constexpr std::size_t kInstancesOnLoopMax = 200;

// The records of all registrations, not yet decoded.
[[nodiscard]] catalog::ServiceFacts registrations_in(const ClusterView& cluster);

// Adds the IDs of the registrations and revocations in that node's log.
void add_registration_ids(const ClusterView& cluster, const NodeId& node,
                          std::set<std::string>& ids);

// Adds the IDs that have changed after `seen`, which begins at 0, and moves that on. If the changes
// are forgotten, it adds all IDs that still exist, and returns false.
bool add_changed_registration_ids(const ClusterView& cluster, const Changes& changes,
                                  std::uint64_t& seen, std::set<std::string>& ids);

// The records of these IDs. An ID without any is left out.
[[nodiscard]] std::map<std::string, catalog::ServiceFacts> registrations_by_id(
    const ClusterView& cluster, const std::set<std::string>& ids);

// A copy of what interprets registrations, for another thread: the nodes, and the names of the
// jobs.
[[nodiscard]] placement::View view_for(const catalog::ServiceFacts& registrations,
                                       const placement::View& view);
// The same for a task, which may be copied on its way to the thread.
[[nodiscard]] std::shared_ptr<const placement::View> shared_view_for(
    const catalog::ServiceFacts& registrations, const placement::View& view);

class RegistrationReader {
public:
    // `purpose` names the work in errors.
    RegistrationReader(asio::io_context& loop, std::string purpose)
        : purpose_(std::move(purpose)), threads_(loop.get_executor()) {}

    // Calls `read` with a view and the registrations, and `done` on the loop with a Result of what
    // it returned. With few registrations, both are called at once. `read` must own all that it
    // uses. `done` is not called after the reader has been destroyed.
    template <class Read, class Done>
    void read(const ClusterView& cluster, catalog::ServiceFacts all, Read read, Done done) {
        using Out = Result<decltype(read(cluster.view(), all))>;
        if (all.size() <= kInstancesOnLoopMax) return done(Out{read(cluster.view(), all)});
        auto view = shared_view_for(all, cluster.view());
        threads_.run(
            {.place = purpose_, .what = purpose_},
            [view = std::move(view), all = std::move(all), read = std::move(read)]() -> Out {
                return read(*view, all);
            },
            std::move(done));
    }

private:
    std::string purpose_;
    Disks threads_;
};

}  // namespace shoal::host

// Reads the registrations of all nodes. Decoding thousands of them takes too long for the event
// loop, so that is done on a thread.
#pragma once

#include "node/catalog/revocations.h"
#include "node/host/sys/disks.h"
#include "node/host/view/cluster_view.h"

#include <asio/io_context.hpp>

#include <cstddef>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace shoal::host {

// The most instances that are handled on the event loop. They take about 10 ms to render.
inline constexpr std::size_t kInstancesOnLoopMax = 200;

// The registrations at one moment. It does not refer to the cluster, so any thread may read it.
struct Registrations {
    explicit Registrations(const ClusterView& cluster);

    [[nodiscard]] std::vector<catalog::Lease> in_force() const {
        return catalog::leases_in_force(view, facts);
    }

    placement::View view;  // only the nodes, and the names of the jobs
    catalog::ServiceFacts facts;
};

class RegistrationReader {
public:
    // `purpose` names the work in errors.
    RegistrationReader(asio::io_context& loop, std::string purpose)
        : purpose_(std::move(purpose)), threads_(loop.get_executor()) {}

    // Calls `read` with the current registrations, and `done` on the loop with a Result of what it
    // returned. With few registrations, both are called at once. `read` must own all that it uses.
    // `done` is not called after the reader has been destroyed.
    template <class Read, class Done>
    void read(const ClusterView& cluster, Read read, Done done) {
        using Out = Result<std::invoke_result_t<Read&, const Registrations&>>;
        Registrations all{cluster};
        if (all.facts.size() <= kInstancesOnLoopMax) return done(Out{read(all)});
        threads_.run(
            {.place = purpose_, .what = purpose_},
            [all = std::move(all), read = std::move(read)]() -> Out { return read(all); },
            std::move(done));
    }

private:
    std::string purpose_;
    Disks threads_;
};

}  // namespace shoal::host

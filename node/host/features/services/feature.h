// The service registry: the services of jobs, and those that clients register.
#pragma once

#include "node/host/features/services/directory.h"
#include "node/host/features/services/leases.h"
#include "node/host/router/feature.h"

#include <asio/io_context.hpp>

namespace shoal::host {

class ServicesFeature : public Feature {
public:
    ServicesFeature(asio::io_context& loop, Node& node);

    void begin(Member& member) override;
    void end() override;

    [[nodiscard]] Directory& directory() { return directory_; }

    [[nodiscard]] Leases& leases() { return leases_; }

private:
    Directory directory_;
    Leases leases_;
};

}  // namespace shoal::host

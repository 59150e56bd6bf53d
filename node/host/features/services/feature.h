// The service registry: the services of jobs, and those that clients register.
#pragma once

#include "node/host/features/services/directory.h"
#include "node/host/features/services/leases.h"
#include "node/host/router/feature.h"

#include <asio/io_context.hpp>

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {

class ServicesFeature : public Feature {
public:
    // The names of registered services, each with the job that has registered it, if any.
    using Names = std::set<std::pair<std::string, std::string>>;

    ServicesFeature(asio::io_context& loop, Node& node);

    void begin(Member& member) override;
    void end() override;
    [[nodiscard]] LimitUses limits(const Member& member) const override;
    [[nodiscard]] api::Warnings warnings(const Member& member) const override;

    [[nodiscard]] Directory& directory() { return directory_; }

    [[nodiscard]] Leases& leases() { return leases_; }

private:
    Node& node_;
    mutable Names registered_;
    mutable std::optional<std::uint64_t> read_at_;  // the last change for which they were read
    mutable bool is_reading_ = false;
    mutable RegistrationReader reader_;
    Directory directory_;
    Leases leases_;
};

}  // namespace shoal::host

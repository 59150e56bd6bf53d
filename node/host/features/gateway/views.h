// The routes and the certificates as the API, the status and the metrics show them.
#pragma once

#include "node/api/endpoints/gateway.h"
#include "node/api/warning.h"
#include "node/host/features/gateway/supervisor.h"

#include <string>
#include <vector>

namespace shoal::host::gateway {

// Combines the current cluster state with what this node's gateway has reported last.
class GatewayView {
public:
    GatewayView(const Member& member, const Supervisor& supervisor)
        : member_(member), supervisor_(supervisor), snapshot_(take_snapshot(member)) {}

    [[nodiscard]] const Snapshot& snapshot() const { return snapshot_; }

    [[nodiscard]] std::vector<api::GatewayRoute> routes() const;
    [[nodiscard]] api::GatewayRoute route(const shoal::gateway::Entry& entry) const;
    [[nodiscard]] std::vector<api::RouteCertificate> certificates() const;
    [[nodiscard]] api::Warnings warnings() const;

private:
    [[nodiscard]] bool is_served(const shoal::gateway::Entry& entry) const;
    [[nodiscard]] bool has_unusable_secret(const shoal::gateway::Entry& entry) const;
    [[nodiscard]] std::string state_of(const shoal::gateway::Entry& entry) const;
    [[nodiscard]] std::vector<std::string> problems_of(const shoal::gateway::Entry& entry) const;
    [[nodiscard]] std::string certificate_problem(const std::string& host) const;
    [[nodiscard]] const Certificate* certificate_of(const std::string& host) const;
    [[nodiscard]] std::string url_of(const job::Route& route) const;

    const Member& member_;
    const Supervisor& supervisor_;
    Snapshot snapshot_;
};

// In the text format of Prometheus.
[[nodiscard]] std::string gateway_metrics(const Supervisor& supervisor, WallTime now);

}  // namespace shoal::host::gateway

// A feature is one part of the product: its routes, its warnings and its state. See
// node/host/features/README.md.
#pragma once

#include "node/api/warning.h"
#include "node/base/check.h"
#include "node/host/router/route_table.h"

#include <memory>
#include <span>
#include <string>
#include <vector>

namespace shoal::host {

// How much of a limit is used. Its warning reads "PROBLEM: USED of LIMIT UNIT; ADVICE", and every
// access token sees it.
struct LimitUse {
    std::string problem{};
    std::size_t used = 0;
    std::size_t limit = 0;
    std::string unit{};
    std::string advice{};
    NodeId node{};  // zero for a limit of the whole cluster
};

using LimitUses = std::vector<LimitUse>;

class Feature {
public:
    // The routes must outlive the feature.
    explicit Feature(std::span<const Route> routes) : routes_(routes) {}

    virtual ~Feature() = default;
    Feature(const Feature&) = delete;
    Feature& operator=(const Feature&) = delete;

    [[nodiscard]] std::span<const Route> routes() const { return routes_; }

    // The node has entered a cluster, or has started in one.
    virtual void begin(Member& /*member*/) {}

    // The node has left its cluster or was reset, and the member is already destroyed. At a
    // shutdown this is not called: the feature is destroyed before the member.
    virtual void end() {}

    // The warnings that the feature adds to the status of the node.
    [[nodiscard]] virtual api::Warnings warnings(const Member& /*member*/) const { return {}; }

    // The limits for which features/limits warns and alerts. All nodes must report the same, and
    // may leave out those of which less than half is used.
    [[nodiscard]] virtual LimitUses limits(const Member& /*member*/) const { return {}; }

private:
    std::span<const Route> routes_;
};

// All features of a node. Tells them when the node enters and leaves a cluster.
class Features {
public:
    // The node must outlive this object.
    Features(Node& node, std::vector<std::unique_ptr<Feature>> all);
    ~Features();
    Features(const Features&) = delete;
    Features& operator=(const Features&) = delete;

    [[nodiscard]] const RouteTable& table() const { return table_; }

    // The member's own warnings, followed by those of each feature.
    [[nodiscard]] api::Warnings warnings(const Member& member) const;

    // Returns the feature of that class, which must be in the list.
    template <class Wanted>
    [[nodiscard]] Wanted& get() const {
        for (const auto& feature : all_) {
            if (auto* found = dynamic_cast<Wanted*>(feature.get())) return *found;
        }
        check_failed("the feature is listed", __FILE__, __LINE__);
    }

private:
    Node& node_;
    std::vector<std::unique_ptr<Feature>> all_;
    RouteTable table_;
};

}  // namespace shoal::host

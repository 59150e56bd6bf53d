// A view with jobs and replicas, and the configuration that a gateway makes of it.
#pragma once

#include "node/gateway/render.h"
#include "node/job/route_rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::gateway {

inline constexpr NodeId kSelf{0, 100};

class GatewayTest : public testing::Test {
protected:
    GatewayTest() { view_.self = kSelf; }

    // Each job is younger than the one before.
    void submit(job::Spec spec) {
        job::carry_route_state(spec, view_.spec(spec.name), {++time_ms_});
        view_.see({.job = spec.name, .gen = static_cast<std::uint64_t>(time_ms_), .spec = spec});
    }

    void submit(const std::string& name, std::vector<job::Route> routes) {
        submit({.name = name, .replicas = 4, .routes = std::move(routes)});
    }

    void run(const std::string& name, std::uint32_t slot, std::uint64_t epoch = 1,
             placement::ClaimState state = placement::ClaimState::Healthy) {
        const NodeId node{0, slot + 1};
        view_.see(Instant{}, placement::PeerChanged{node, Standing::Alive});
        const placement::Claim claim{.slot = {name, slot}, .epoch = epoch, .state = state};
        view_.see(placement::ClaimSeen{node, claim.slot, epoch, claim});
    }

    [[nodiscard]] Table table() const { return make_table({view_, settings_}); }

    [[nodiscard]] Wanted wanted() const {
        const AddressOf address_of = [](const catalog::Candidate& one, std::uint16_t port) {
            return "10.0.0." + std::to_string(one.claim->slot.index + 1) + ":" +
                   std::to_string(port);
        };
        Wanted out{.settings = settings_, .table = table()};
        for (const auto& [key, entry] : out.table.entries) {
            out.servers[entry.id] = servers_of(view_, entry, address_of);
        }
        return out;
    }

    [[nodiscard]] Config config() const { return render(wanted(), {}, {.addresses = {"0.0.0.0"}}); }

    placement::View view_;
    Settings settings_;
    std::int64_t time_ms_ = 0;
};

}  // namespace shoal::gateway

// A service stays ended although a silent node still has it in its log.
#include "node/catalog/revocations.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::catalog {
namespace {

using testing::IsEmpty;
using testing::SizeIs;

struct Revocations : testing::Test {
    Revocations() {
        stands(Standing::Unreachable);
        facts.emplace_back(holder, Blob{encode_registration(api)});
    }

    void stands(Standing standing) {
        view.see(Instant{}, placement::PeerChanged{holder, standing, false});
    }

    void ends(const Registration& what) {
        for (const auto& one : revocations_for(view, facts, what)) {
            facts.emplace_back(view.self, Blob{encode_revocation(one)});
        }
    }

    Instant later{std::chrono::minutes{1}};
    NodeId holder{0, 2};
    placement::View view{.self = {0, 1}};
    Registration api{.id = "api", .name = "api", .address = "192.0.2.9", .port = 80};
    ServiceFacts facts;
};

TEST_F(Revocations, HoldWhileTheHolderIsSilent) {
    ends(api);
    EXPECT_THAT(leases_in_force(view, facts), IsEmpty());
    EXPECT_THAT(spent_revocations(later, view, facts), IsEmpty());
    stands(Standing::Alive);
    EXPECT_THAT(spent_revocations(Instant{}, view, facts), IsEmpty()) << "it may only seem so";
    EXPECT_THAT(leases_in_force(view, facts), SizeIs(1));
    EXPECT_THAT(spent_revocations(later, view, facts), SizeIs(1));
}

TEST_F(Revocations, OfAClientOutlastTheReturnOfTheHolderAndAChangeOfHealth) {
    auto adopted = api;
    ++adopted.moves;
    const auto revocation = final_revocations_for(view, facts, adopted, WallTime{5}).at(0);
    facts.emplace_back(view.self, Blob{encode_revocation(revocation)});
    stands(Standing::Alive);
    ++api.since.ms;
    facts.front().second = Blob{encode_registration(api)};
    EXPECT_THAT(leases_in_force(view, facts), IsEmpty());
    EXPECT_THAT(spent_revocations(later, view, facts), IsEmpty());

    adopted.owner = "another team";
    EXPECT_THAT(final_revocations_for(view, facts, adopted, WallTime{5}), IsEmpty());
}

TEST_F(Revocations, SpareAnotherHostsServiceWithTheSameId) {
    api.address = "192.0.2.10";
    ends(api);
    EXPECT_THAT(leases_in_force(view, facts), SizeIs(1));
}

TEST_F(Revocations, SpareALaterRegistration) {
    ends(api);
    ++api.since.ms;
    facts.front().second = Blob{encode_registration(api)};
    EXPECT_THAT(leases_in_force(view, facts), SizeIs(1));
    EXPECT_THAT(spent_revocations(later, view, facts), SizeIs(1));
}

}  // namespace
}  // namespace shoal::catalog

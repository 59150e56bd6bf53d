// What --strict-permits ties to one template.
#include "placement/model/permit.h"

#include "placement/model/view.h"
#include "tests/support/signer.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace shoal::placement {
namespace {

class StrictPermits : public testing::Test {
protected:
    StrictPermits() {
        view_.self = NodeId{1, 1};
        view_.facts[view_.self].strict_permits = true;
        view_.permits.use_signer(signer_);
        spec_.name = "agent";
        spec_.container.image = "first";
    }

    void submit_on_socket() {
        view_.see(JobChanged{spec_.name, 1, spec_});
        Permit permit;
        pin_templates(view_, spec_, permit);
        view_.permits.see({view_.self, spec_.name, permit});
    }

    [[nodiscard]] bool is_refused(const job::Spec& spec) const {
        return lacks_strict_permit(view_, spec, view_.self);
    }

    shoal::tests::TestSigner signer_{std::uint64_t{1}};
    View view_;
    job::Spec spec_;
};

TEST_F(StrictPermits, HoldForOneTemplateAndThePermittedOneBeforeIt) {
    spec_.container.process.privileged = true;
    EXPECT_TRUE(is_refused(spec_));
    submit_on_socket();
    const job::Spec first = spec_;
    spec_.container.image = "second";
    EXPECT_TRUE(is_refused(spec_));
    spec_.before = job::Before{.container = first.container};
    submit_on_socket();
    EXPECT_FALSE(is_refused(spec_));
    EXPECT_FALSE(is_refused(first));

    job::Spec foreign = first;
    foreign.container.image = "foreign";
    spec_.before = job::Before{.container = foreign.container};
    submit_on_socket();
    EXPECT_TRUE(is_refused(foreign));
    EXPECT_TRUE(is_refused(first));
}

TEST_F(StrictPermits, CoverTheCommandThatAReloadRuns) {
    spec_.container.process.privileged = true;
    submit_on_socket();
    const job::Spec started = spec_;
    spec_.on_change.signal = "SIGHUP";
    spec_.on_change.check.kind = job::HealthCheck::Kind::Program;
    spec_.on_change.check.test.emplace_back("validate");
    view_.see(JobChanged{spec_.name, 1, spec_});
    EXPECT_TRUE(is_refused(spec_));
    submit_on_socket();
    EXPECT_FALSE(is_refused(spec_));
    EXPECT_FALSE(is_refused(started));
}

TEST_F(StrictPermits, CoverHostDirectoriesThatAreNotAllowedToAllJobs) {
    spec_.container.mounts.push_back({.source = "shop.data", .target = "/data"});
    auto& volume = view_.volumes[job::VolumeId{"shop.data", 0}][view_.self];
    EXPECT_FALSE(is_refused(spec_));
    volume.path = "/srv/data";
    EXPECT_TRUE(is_refused(spec_));
    view_.facts[view_.self].binds.emplace_back("/srv");
    EXPECT_FALSE(is_refused(spec_));
}

}  // namespace
}  // namespace shoal::placement

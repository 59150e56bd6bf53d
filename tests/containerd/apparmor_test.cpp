// Which AppArmor profile a container gets. scripts/machine/apparmor.py tests a real kernel.
#include "node/containerd/common/apparmor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace shoal::host::ctrd {
namespace {

class AppArmorProfile : public ::testing::Test {
protected:
    AppArmorProfile() {
        host_.list = [this]() -> Result<std::string> { return listed_; };
        host_.load_default = [this]() -> Result<void> {
            ++loads_;
            return {};
        };
    }

    // The profile, or the error after "error: ".
    [[nodiscard]] std::string profile_of(const job::ProcessWish& process) {
        container_.process = process;
        const auto profile = prepare_apparmor_profile(host_, container_);
        return profile ? *profile : "error: " + profile.error().detail;
    }

    AppArmorHost host_;
    job::Template container_;
    std::string listed_ = "shoal-default (enforce)\nmy-web (enforce)\n";
    int loads_ = 0;
};

TEST_F(AppArmorProfile, IsTheDefaultOneWhichIsLoadedAgainIfItIsMissing) {
    EXPECT_EQ(profile_of({}), "shoal-default");
    EXPECT_EQ(loads_, 0);
    listed_.clear();
    EXPECT_EQ(profile_of({}), "shoal-default");
    EXPECT_EQ(loads_, 1);
}

TEST_F(AppArmorProfile, DoesNotDenyWhatTheJobWasGranted) {
    EXPECT_EQ(profile_of({.privileged = true}), "");
    EXPECT_EQ(profile_of({.cap_add = {"SYS_ADMIN"}}), "");
    EXPECT_EQ(profile_of({.unfiltered = true}), "");
    EXPECT_EQ(profile_of({.privileged = true, .apparmor = "shoal-default"}), "shoal-default");
    auto& mount = container_.mounts.emplace_back();
    mount.kind = job::MountKind::Bind;
    mount.target = "/system";
    EXPECT_EQ(profile_of({}), "shoal-default");
    mount.target = "/sys";
    EXPECT_EQ(profile_of({}), "");
}

TEST_F(AppArmorProfile, IsTheOneThatTheJobSetsOrTheStartFails) {
    EXPECT_EQ(profile_of({.apparmor = "unconfined"}), "");
    EXPECT_EQ(profile_of({.apparmor = "my-web"}), "my-web");
    for (const auto* name : {"web", "my"}) {
        EXPECT_THAT(profile_of({.apparmor = name}), ::testing::HasSubstr("is not loaded"));
    }
}

TEST_F(AppArmorProfile, IsNoneWithoutAppArmor) {
    host_ = {};
    EXPECT_EQ(profile_of({}), "");
    EXPECT_EQ(profile_of({.apparmor = "unconfined"}), "");
    EXPECT_THAT(profile_of({.apparmor = "my-web"}), ::testing::HasSubstr("is not enabled"));
}

}  // namespace
}  // namespace shoal::host::ctrd

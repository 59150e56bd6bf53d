// A change of the service table renews the names of the containers that can see it.
#include "node/containerd/names/stale_names.h"

#include <gtest/gtest.h>

namespace shoal::host::ctrd {
namespace {

TEST(StaleNames, AreThoseOfTheChangedProjects) {
    using Jobs = std::set<std::string>;
    const placement::ContainerId web{{"shop/web", 0}, 1};
    const placement::ContainerId db{{"shop/db", 0}, 1};
    const placement::ContainerId blog{{"blog/web", 0}, 1};
    const ServiceTable before{
        .projects = {{"~front", {web, blog}}, {"blog", {blog}}, {"shop", {web, db}}}};
    ServiceTable after = before;
    agent::VirtualAddresses addresses;
    const auto stale = [&](const Jobs& readdressed) {
        return jobs_with_stale_names({before, {}}, {after, addresses}, readdressed);
    };
    EXPECT_EQ(stale({}), Jobs{});
    EXPECT_EQ(stale({"shop/db"}), (Jobs{"shop/db", "shop/web"}));
    addresses["blog"]["web"] = {7};
    EXPECT_EQ(stale({}), Jobs{"blog/web"});
    after.projects.erase(after.projects.begin());
    EXPECT_EQ(stale({}), (Jobs{"blog/web", "shop/web"}));
    after.projects.back().addresses = {9};
    EXPECT_EQ(stale({}), (Jobs{"blog/web", "shop/db", "shop/web"}));
    after.members = {"192.0.2.1"};
    EXPECT_EQ(stale({}), std::nullopt);
}

}  // namespace
}  // namespace shoal::host::ctrd

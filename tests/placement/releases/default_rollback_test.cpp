// What a rollback keeps if nobody has asked for it.
#include "placement/rules/defaults/default_rollback.h"

#include "node/job/route_guards.h"
#include "placement/model/in_force.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

job::Route open_route() {
    return {.host = "a.test", .port = 80};
}

// The release has limited the site's rate, guarded /admin, and closed /debug. It has failed.
std::vector<job::Route> routes_after_failure(bool by_default) {
    job::Spec wish{.name = "web", .template_gen = 2};
    wish.routes = {open_route(), open_route(), {.host = "a.test", .path = "/debug"}};
    wish.routes[0].rate = "5/s";
    wish.routes[0].port = wish.routes[1].port = 81;
    wish.routes[1].path = "/admin";
    wish.routes[1].allow = {"10.0.0.0/8"};
    wish.routes[2].respond.status = 404;
    wish.before = {
        .template_gen = 1, .routing = job::EarlierRoutes{{open_route()}}, .by_default = by_default};
    if (!by_default) wish.update.failure_action = job::FailureAction::Rollback;
    const InForce restored = in_force(wish, {.verdicts = {{.generation = 2}}});
    EXPECT_EQ(restored.release.phase, ReleasePhase::RolledBack);
    EXPECT_EQ(job::removed_guards(wish.routes, restored.spec.routes).empty(), by_default);
    return restored.spec.routes;
}

TEST(DefaultRollback, KeepsTheAddedGuardsAndRestoresThePorts) {
    const auto routes = routes_after_failure(true);
    ASSERT_EQ(routes.size(), 3U);
    EXPECT_EQ(routes[0].port, 80);
    EXPECT_EQ(routes[1].port, 80);
    EXPECT_EQ(routes_after_failure(false), std::vector{open_route()});
}

TEST(DefaultRollback, DoesNotUndoAReleaseThatAnEarlierVersionHasPaused) {
    job::Spec wish{.name = "web", .template_gen = 2};
    wish.before = {.template_gen = 1};
    EXPECT_EQ(in_force(wish, {.verdicts = {{.generation = 2}}}).release.phase,
              ReleasePhase::Failed);
}

TEST(DefaultRollback, FearsOnlyANewImageOnWritableData) {
    job::Template earlier{.image = "db:1", .mounts = {{.source = "rows", .target = "/rows"}}};
    auto next = earlier;
    next.environment["V"] = "2";
    EXPECT_FALSE(may_convert_data(earlier, next));
    next.image = "db:2";
    EXPECT_TRUE(may_convert_data(earlier, next));
    next.mounts.front().read_only = true;
    EXPECT_FALSE(may_convert_data(earlier, next));
}

}  // namespace
}  // namespace shoal::placement

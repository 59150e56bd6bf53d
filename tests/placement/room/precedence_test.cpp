// The priority and the class of a job.
#include "placement/rules/room/precedence.h"

#include "tests/placement/room/sized_jobs.h"

#include <gmock/gmock.h>

namespace shoal::placement {
namespace {

struct Precedences : testing::Test {
    void knows(const job::Spec& spec) { view.see(JobChanged{spec.name, 1, spec}); }

    void knows(const std::string& name, std::int32_t priority, const std::string& after = {}) {
        auto spec = sized_service(name, 100, priority);
        if (!after.empty()) spec.after = {{.job = after}};
        knows(spec);
    }

    [[nodiscard]] std::int32_t priority_of(const std::string& name) const {
        return effective_priority(view, *view.spec(name));
    }

    View view{.self = kSelf};
};

TEST_F(Precedences, PassFromAJobToAllThatItNeeds) {
    knows("db", -3);
    knows("api", 0, "db");
    EXPECT_EQ(priority_of("db"), 0);
    knows("site", 7, "api");
    knows("report", 1, "site");
    EXPECT_EQ(priority_of("db"), 7);
    EXPECT_EQ(priority_of("site"), 7);
    EXPECT_EQ(priority_of("report"), 1);
    view.see(JobChanged{"site", 2, std::nullopt});
    EXPECT_EQ(priority_of("db"), 0);
}

TEST_F(Precedences, AreEqualInACircle) {
    knows("one", 2, "other");
    knows("other", 5, "one");
    EXPECT_EQ(priority_of("one"), 5);
    EXPECT_EQ(priority_of("other"), 5);
}

TEST_F(Precedences, AreEqualAmongTheUsersOfAVolumeButNotOfAHostDirectory) {
    for (const MountKind kind : {MountKind::Volume, MountKind::Bind}) {
        for (auto spec : {sized_service("writer", 100, 4), sized_service("reader", 100)}) {
            spec.container.mounts = {
                {.kind = kind, .source = "data", .target = "/data", .shared = true}};
            knows(spec);
        }
        EXPECT_EQ(priority_of("reader"), kind == MountKind::Volume ? 4 : 0);
    }
}

TEST_F(Precedences, PassAlongAChainOfVolumes) {
    const auto mounts = [&](job::Spec spec, const std::vector<std::string>& volumes) {
        for (const auto& volume : volumes) {
            spec.container.mounts.push_back({.source = volume, .target = "/" + volume});
        }
        knows(spec);
    };
    mounts(sized_service("first", 100), {"a"});
    mounts(sized_service("second", 100), {"a", "b"});
    mounts(sized_service("third", 100, 4), {"b"});
    EXPECT_EQ(priority_of("first"), 4);
}

TEST_F(Precedences, OfHooksAndOneOffCommandsAreThoseOfTheirService) {
    auto hook = sized_batch("shop/web/pre-1", 100, 1);
    hook.hooks = {.kind = job::HookKind::PreStart, .revision = 1};
    const auto command = sized_batch("shop/web/run-1f0c9a37", 100, 1);
    knows(hook);
    knows(command);
    for (const std::int32_t priority : {3, -3}) {
        knows("shop/web", priority, hook.name);
        EXPECT_EQ(priority_of(hook.name), priority);
        EXPECT_EQ(priority_of(command.name), priority);
        EXPECT_EQ(priority_of("shop/web"), priority);
    }
    EXPECT_EQ(work_class(hook), WorkClass::Service);
    EXPECT_EQ(work_class(command), WorkClass::Service);
}

TEST_F(Precedences, OrderJobsAndSortEqualsByName) {
    auto preview = sized_service("preview", 100);
    preview.ttl_ms = 1000;
    auto offered = sized_service("offered", 100);
    offered.from_offer = true;
    const auto serving = sized_service("serving", 100);
    for (const auto& spec : {preview, offered, serving, sized_batch("tasks", 100)}) {
        knows(spec);
    }
    knows("down", 0);
    knows("urgent", 1);
    view.see(ClaimSeen{kSelf, {"serving", 0}, 1, claim_of(serving, 0, 1)});
    std::vector<std::string> names{"tasks", "offered", "preview", "serving", "down", "urgent"};
    sort_by_precedence(view, names);
    EXPECT_THAT(names,
                testing::ElementsAre("urgent", "down", "serving", "preview", "offered", "tasks"));
}

}  // namespace
}  // namespace shoal::placement

// What the fake runtime runs outlives it, in a file to which changes are appended.
#include "node/runtime/fake_runtime.h"

#include "node/base/random.h"
#include "tests/support/folder.h"
#include "tests/support/seeds.h"

#include <gtest/gtest.h>

#include <fstream>
#include <set>

namespace shoal::host {
namespace {

class FakeRuntimeFile : public testing::Test {
protected:
    using Ids = std::set<placement::ContainerId>;

    FakeRuntime open() {
        return {loop_, {.file = file_}, [](const auto&) {}};
    }

    void settle() {
        loop_.restart();
        loop_.run();
    }

    Ids found_by_the_next() {
        Ids out;
        open().list([&](const std::vector<placement::ContainerReport>& all) {
            for (const auto& one : all) {
                out.insert(one.id);
            }
        });
        settle();
        return out;
    }

    shoal::tests::Folder folder_;
    std::filesystem::path file_ = folder_.path() / "containers";
    asio::io_context loop_;
};

TEST_F(FakeRuntimeFile, IsReadAsEarlierVersionsWroteItAndAfterALineWasCutShort) {
    std::ofstream{file_} << R"([{"epoch":3,"image":"app","job":"web","slot":1}])"
                         << "\n[{\"epo";
    EXPECT_EQ(found_by_the_next(), (Ids{{{"web", 1}, 3}}));
    auto runtime = open();
    runtime.start({.id = {{"db", 0}, 1}});
    EXPECT_EQ(found_by_the_next(), (Ids{{{"db", 0}, 1}, {{"web", 1}, 3}}));
}

TEST_F(FakeRuntimeFile, HoldsWhatRunsAfterAnyChangesAndStaysSmall) {
    for (const auto seed : shoal::tests::seeds(2)) {
        SCOPED_TRACE(shoal::tests::replay(seed));
        Random random{seed};
        auto runtime = open();
        Ids running = found_by_the_next();
        for (int change = 0; change < 200; ++change) {
            const placement::ContainerId id{{"web", 0}, random.below(10)};
            if (running.insert(id).second) {
                runtime.start({.id = id});
            } else {
                running.erase(id);
                runtime.stop({.id = id});
            }
            settle();
            ASSERT_EQ(found_by_the_next(), running);
            ASSERT_LT(std::filesystem::file_size(file_), 4096U);
        }
    }
}

}  // namespace
}  // namespace shoal::host

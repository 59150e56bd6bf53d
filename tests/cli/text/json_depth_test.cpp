#include "tests/cli/cli_test.h"

namespace shoal::cli {
namespace {

class DeepJson : public CliTest {};

TEST_F(DeepJson, IsAnErrorInsteadOfACrash) {
    const auto deep = std::string(100'000, '[') + std::string(100'000, ']');
    for (const std::string start : {R"({"name": "a", "labels": )", R"({"id": "/a", "labels": )"}) {
        const auto ran = run({"job", "apply", "-"}, start + deep + R"(, "cmd": "a"})");
        EXPECT_EQ(ran.exit, Exit::Failed);
        EXPECT_THAT(ran.err, ::testing::HasSubstr("more than 32 levels"));
    }
    EXPECT_FALSE(parse_json(deep));
    EXPECT_TRUE(parse_json('"' + deep + '"'));
}

}  // namespace
}  // namespace shoal::cli

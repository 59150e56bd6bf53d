// Runs the fuzz target on random bytes, so that the gate covers it too.
#include "node/base/bytes.h"
#include "node/base/random.h"
#include "tests/support/seeds.h"

#include <gtest/gtest.h>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

TEST(RandomStreams, ChangeNothingOutsideTheCopy) {
    for (const auto seed : shoal::tests::seeds(1000)) {
        shoal::Random random{seed};
        shoal::Bytes input(random.below(200));
        for (auto& byte : input) {
            byte = static_cast<std::uint8_t>(random.next());
        }
        EXPECT_EQ(LLVMFuzzerTestOneInput(input.data(), input.size()), 0);
    }
}

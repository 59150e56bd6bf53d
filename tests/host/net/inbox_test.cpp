// Bytes leave an inbox as they came, however reads and frames cut them.
#include "node/platform/net/inbox.h"

#include "node/base/random.h"

#include <gtest/gtest.h>

namespace shoal::host {
namespace {

TEST(Inbox, KeepsTheOrderOverAnyCuts) {
    Random random{1};
    Inbox inbox;
    std::size_t written = 0;
    std::size_t read = 0;
    for (int frame = 0; frame < 2000; ++frame) {
        const std::size_t size = 1 + random.below(frame % 100 == 0 ? 300'000 : 500);
        while (inbox.held().size() < size) {
            const auto room = inbox.room(size);
            const auto got = room.first(1 + random.below(room.size()));
            for (auto& byte : got) {
                byte = static_cast<std::uint8_t>(written++ % 251);
            }
            inbox.filled(got.size());
        }
        for (const auto byte : inbox.held().first(size)) {
            ASSERT_EQ(byte, read++ % 251);
        }
        inbox.used(size);
    }
}

TEST(Inbox, ReadsFarAheadOnlyWhileMuchArrives) {
    Inbox inbox;
    const auto room_after = [&](std::size_t arriving) {
        for (int i = 0; i < 20; ++i) {
            inbox.filled(std::min(arriving, inbox.room(4).size()));
            inbox.used(inbox.held().size());
        }
        return inbox.room(4).size();
    };
    EXPECT_EQ(room_after(1'000'000), 65'536U);
    EXPECT_EQ(room_after(100), 1024U);
}

}  // namespace
}  // namespace shoal::host

// Cron expressions as any user may write them, in any table of offsets that a job may carry.
#include "node/base/check.h"
#include "node/job/cron.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

// The first line is the expression. Each following pair of bytes is a change of the clocks.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace shoal::job;  // NOLINT(google-build-using-namespace)
    const std::string_view all{reinterpret_cast<const char*>(data), size};
    const auto text = all.substr(0, all.find('\n'));
    const auto cron = parse_cron(text);
    if (!cron) {
        SHOAL_CHECK(!cron.error().detail.empty());
        return 0;
    }
    ZoneTable zone{{1'800'000'000, 0}};
    for (std::size_t i = text.size() + 1; i + 1 < size && zone.size() < 8; i += 2) {
        zone.push_back({zone.back().from + 1 + std::int64_t{data[i]} * 1'799,
                        (std::int32_t{data[i + 1]} - 128) * 600});
    }
    SHOAL_CHECK(is_valid_table(zone));
    for (const ZoneOffset& change : zone) {
        const UnixSeconds time = change.from - 1;
        const UnixSeconds before = tick_at_or_before(*cron, zone, time);
        const UnixSeconds after = tick_after(*cron, zone, time);
        SHOAL_CHECK(before <= time && time < after);
        SHOAL_CHECK(tick_after(*cron, zone, before) == after);
        SHOAL_CHECK(tick_at_or_before(*cron, zone, after) == after);
        SHOAL_CHECK(tick_at_or_before(*cron, zone, after - 1) == before);
        SHOAL_CHECK(format_time(after, zone).size() >= 20);
    }
    return 0;
}

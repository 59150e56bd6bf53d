// The texts that the gateway reads: log lines of HAProxy, address ranges, settings and routes.
#include "node/base/check.h"
#include "node/gateway/access_log.h"
#include "node/gateway/settings.h"
#include "node/job/cidr.h"
#include "node/job/route_rules.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace shoal;  // NOLINT(google-build-using-namespace)
    const std::string text{data, data + size};
    gateway::AccessLog log{WallTime{}};
    log.add(text, {});
    SHOAL_CHECK(log.after(0).size() == log.last_number());
    if (const auto range = job::parse_cidr(text)) {
        SHOAL_CHECK(range->find_first_not_of("0123456789abcdef.:/") == std::string::npos);
        SHOAL_CHECK(job::parse_cidr(*range) == range);
    }
    if (const auto route = job::parse_route(text)) (void)job::validate(*route);
    for (const auto& [name, usual] : gateway::setting_texts({})) {
        gateway::Settings settings;
        if (!apply_setting(settings, name, text)) continue;
        gateway::Settings again;
        SHOAL_CHECK(apply_setting(again, name, setting_texts(settings).at(name)).has_value());
        SHOAL_CHECK(again == settings);
    }
    return 0;
}

#include "node/compose/fields/gpus.h"

#include "node/job/device.h"

#include <cstdint>

namespace shoal::compose {
namespace {

constexpr std::uint64_t kGpusMax = 64;

// "nvidia.com/gpu=all" for `{driver: nvidia, count: all}`, one for each of `device_ids`. As with
// Docker, `count: 2` is the first two, and others may have them, too.
void add_wish(const Value& wish, std::vector<std::string>& out, Problems& problems) {
    const auto& driver = at(wish, "driver");
    const std::string vendor = is_said(driver) && !driver.text.empty() ? driver.text : "nvidia";
    const auto add = [&](const std::string& device) {
        const auto name = vendor == "cdi" ? device : vendor + ".com/gpu=" + device;
        if (!job::parse_vendor_device(name)) {
            problems.unfit(wish, "gpus", "a driver, such as nvidia, with 'count' or 'device_ids'");
        }
        out.push_back(name);
    };
    const auto& ids = at(wish, "device_ids");
    for (const auto& id : read_texts(ids, "device_ids", problems)) {
        add(id);
    }
    if (!ids.items.empty()) return;
    const auto& count = at(wish, "count");
    if (!is_said(count) || count.text == "all" || count.text == "-1") return add("all");
    const auto number = read_number(count, "count", kGpusMax, problems).value_or(0);
    for (std::uint64_t i = 0; i < number; ++i) {
        add(std::to_string(i));
    }
}

}  // namespace

std::vector<std::string> read_gpus(const Value& service, Problems& problems) {
    std::vector<std::string> out;
    const auto& all = at(service, "gpus");
    if (is_said(all) && all.is_scalar()) add_wish({}, out, problems);
    const auto& reserved = at(at(at(service, "deploy"), "resources"), "reservations");
    for (const auto* list : {&all, &at(reserved, "devices")}) {
        for (const auto& wish : list->items) {
            add_wish(wish, out, problems);
        }
    }
    return out;
}

}  // namespace shoal::compose

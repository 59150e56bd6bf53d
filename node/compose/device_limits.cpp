#include "node/compose/device_limits.h"

#include "node/api/quantities.h"
#include "node/job/device_limits.h"

namespace shoal::compose {
namespace {

std::vector<std::string> read_disk_limits(const Value& config, const job::DiskSetting& setting,
                                          Problems& problems) {
    const bool is_weight = setting.name == "blkio_weight_device";
    const std::string_view key = is_weight ? "weight_device" : setting.name;
    std::vector<std::string> out;
    for (const Value& item : at(config, key).items) {
        auto number = at(item, setting.number_name).text;
        if (key.ends_with("_bps")) number = std::to_string(api::parse_memory(number).value_or(0));
        out.push_back(at(item, "path").text + ":" + number);
        if (job::parse_disk_limit(setting, out.back())) continue;
        problems.unfit(item, key,
                       is_weight ? "a 'path' in /dev, and a 'weight' from 10 to 1000"
                                 : "a 'path' in /dev, and a 'rate' of at least 2");
    }
    return out;
}

void read_block_io(const Value& config, job::ProcessWish& out, Problems& problems) {
    if (const Value& value = at(config, "weight"); is_said(value)) {
        const auto weight = read_number(value, "weight", job::kIoWeightMax, problems).value_or(0);
        if (weight != 0 && weight < job::kIoWeightMin)
            problems.unfit(value, "weight", "10 to 1000");
        out.blkio_weight = static_cast<std::uint32_t>(weight);
    }
    for (const auto& setting : job::kDiskSettings) {
        out.*setting.list = read_disk_limits(config, setting, problems);
    }
}

}  // namespace

void read_device_limits(const Value& keys, const std::vector<Path>& ignored, Service& out,
                        Problems& problems) {
    const auto applies = [&](const char* key) {
        const Value* value = keys.find(key);
        if (value == nullptr) return false;
        const auto left_out =
            left_out_on_request({"services", out.name, key}, value->mark, ignored);
        if (left_out) out.findings.push_back(*left_out);
        return !left_out;
    };
    auto& process = out.job.container.process;
    if (applies("blkio_config")) read_block_io(at(keys, "blkio_config"), process, problems);
    if (!applies("device_cgroup_rules")) return;
    const Value& rules = at(keys, "device_cgroup_rules");
    for (const Value& rule : rules.items) {
        if (!job::parse_device_rule(rule.text)) {
            problems.unfit(rule, "device_cgroup_rules", job::kDeviceRuleForm);
        }
        process.device_cgroup_rules.push_back(rule.text);
    }
    if (rules.items.empty()) return;
    out.privileges.push_back(
        {rules.mark,
         "services." + out.name + ".device_cgroup_rules: gives access to host devices"});
}

}  // namespace shoal::compose

#include "node/compose/update_config.h"

#include "node/base/ascii.h"
#include "node/compose/loader/findings.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

namespace shoal::compose {
namespace {

// Reads the keys of one of the two sections. A key that is missing or empty stays unset.
class PolicyReader {
public:
    PolicyReader(const Value& section, std::string name, Problems& problems)
        : section_(section), name_(std::move(name)), problems_(problems) {}

    job::UpdatePolicy read() {
        job::UpdatePolicy out;
        if (section_.kind != Value::Kind::Map) {
            problems_.unfit(section_, name_, "a map, such as {parallelism: 1, order: stop-first}");
            return out;
        }
        if (const Value* value = find("parallelism")) {
            const auto number =
                read_number(*value, name_ + ".parallelism", job::kReplicasMax, problems_);
            if (number) out.parallelism = static_cast<std::uint32_t>(*number);
        }
        out.order = order();
        out.delay_ms = duration("delay");
        out.monitor_ms = duration("monitor");
        out.max_failure_ratio = ratio();
        out.failure_action = action();
        return out;
    }

private:
    [[nodiscard]] const Value* find(const char* key) const {
        const Value& value = at(section_, key);
        return is_said(value) && !is_empty_text(value) ? &value : nullptr;
    }

    void refuse(const char* key, const char* allowed) {
        problems_.unfit(at(section_, key), name_ + "." + key, allowed);
    }

    job::UpdateOrder order() {
        const Value* value = find("order");
        if (value == nullptr) return job::UpdateOrder::Default;
        if (value->text == "start-first") return job::UpdateOrder::StartFirst;
        if (value->text == "stop-first") return job::UpdateOrder::StopFirst;
        refuse("order", "start-first or stop-first");
        return job::UpdateOrder::Default;
    }

    std::uint32_t duration(const char* key) {
        const Value* value = find(key);
        if (value == nullptr) return job::kUnset;
        const auto ms = parse_span(value->text);
        if (ms && *ms <= job::kReleaseSpanMax) return static_cast<std::uint32_t>(*ms);
        refuse(key, "a duration of up to 24h, such as 30s");
        return job::kUnset;
    }

    std::uint32_t ratio() {
        const Value* value = find("max_failure_ratio");
        if (value == nullptr) return job::kUnset;
        const auto millionths = job::parse_ratio(value->text);
        if (!millionths) refuse("max_failure_ratio", "a number from 0 to 1, such as 0.25");
        return millionths.value_or(job::kUnset);
    }

    job::FailureAction action() {
        const Value* value = find("failure_action");
        if (value == nullptr) return job::FailureAction::Default;
        if (value->text == "pause") return job::FailureAction::Pause;
        if (value->text == "continue") return job::FailureAction::Continue;
        if (value->text == "rollback") return job::FailureAction::Rollback;
        refuse("failure_action", "pause, continue or rollback");
        return job::FailureAction::Default;
    }

    const Value& section_;
    std::string name_;
    Problems& problems_;
};

job::UpdatePolicy read_policy_section(const Value& deploy, const std::string& name,
                                      const std::vector<Path>& ignored, Service& out,
                                      Problems& problems) {
    const Value& section = at(deploy, name);
    if (!is_said(section)) return {};
    const Path path{"services", out.name, "deploy", name};
    if (auto left_out = left_out_on_request(path, section.mark, ignored)) {
        out.findings.push_back(std::move(*left_out));
        return {};
    }
    job::UpdatePolicy policy = PolicyReader{section, name, problems}.read();
    if (!job::is_batch(out.job)) return policy;
    out.findings.push_back({path, section.mark, Treatment::Warned,
                            "a batch or scheduled job has no rolling updates or rollbacks"});
    return {};
}

// Returns nothing if the key is missing or empty.
std::optional<std::uint32_t> read_canary_number(const Value& canary, const std::string& key,
                                                std::uint32_t least, std::uint32_t most,
                                                Problems& problems) {
    const Value& value = at(canary, key);
    if (!is_said(value) || is_empty_text(value)) return std::nullopt;
    const auto number = parse_number<std::uint32_t>(value.text);
    if (number && *number >= least && *number <= most) return *number;
    problems.unfit(value, "canary." + key,
                   "a whole number from " + std::to_string(least) + " to " + std::to_string(most) +
                       ", as in {replicas: 1, weight: 10}");
    return std::nullopt;
}

}  // namespace

void read_update_config(const Value& deploy, const std::vector<Path>& ignored, Service& out,
                        Problems& problems, std::vector<Problem>& remarks) {
    out.job.update = read_policy_section(deploy, "update_config", ignored, out, problems);
    auto& rollback = out.job.rollback.settings;
    rollback = read_policy_section(deploy, "rollback_config", ignored, out, problems);
    if (rollback.failure_action == job::FailureAction::Rollback) {
        rollback.failure_action = job::FailureAction::Default;
        const Path path{"services", out.name, "deploy", "rollback_config", "failure_action"};
        out.findings.push_back({path, at(at(deploy, "rollback_config"), "failure_action").mark,
                                Treatment::Warned,
                                "a rollback is never rolled back; expected pause or continue"});
    }
    if (out.job.update.order != job::UpdateOrder::StartFirst) return;
    const auto resource = job::exclusive_resource(out.job.container);
    if (resource.empty()) return;
    remarks.push_back({at(at(deploy, "update_config"), "order").mark,
                       "services." + out.name +
                           ": replicas are replaced stop-first despite 'order: start-first', "
                           "because the old and the new one need the same " +
                           resource});
}

void read_canary(const Value& canary, Service& out, Problems& problems) {
    if (!is_said(canary)) return;
    if (canary.kind != Value::Kind::Map) {
        problems.unfit(canary, "canary", "a map, such as {replicas: 1, weight: 10}");
        return;
    }
    job::Hold& hold = out.job.hold;
    hold.canary =
        read_canary_number(canary, "replicas", 0, job::kReplicasMax, problems).value_or(1);
    hold.weight =
        read_canary_number(canary, "weight", 1, job::kCanaryWeightMax, problems).value_or(0);
    if (hold.canary == 0) return hold.clear_canary();
    if (const auto obstacle = job::canary_obstacle(out.job); !obstacle.empty()) {
        problems.add(canary.mark, "canary: " + obstacle + "; remove this key");
    }
}

}  // namespace shoal::compose

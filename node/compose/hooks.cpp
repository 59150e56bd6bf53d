#include "node/compose/hooks.h"

#include "node/base/no_words.h"
#include "node/job/words.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::compose {
namespace {

constexpr auto kHookKeys = std::to_array<std::string_view>(
    {"command", "user", "privileged", "working_dir", "environment"});
constexpr auto kPreStartKeys =
    std::to_array<std::string_view>({"image", "entrypoint", "per_replica"});

// Reads one item of a list of hooks.
class HookReader {
public:
    HookReader(const Value& item, Path path, const Surroundings& around, Service& service,
               Problems& problems)
        : item_(item),
          path_(std::move(path)),
          around_(around),
          service_(service),
          problems_(problems) {}

    job::ExecHook exec_hook() {
        check_known_keys(false);
        job::ExecHook out = common_keys(job::kDefaultHookTimeoutMs);
        if (out.command.empty() || are_none(out.command)) report_missing_command();
        if (flag("privileged") && !service_.job.container.process.privileged) {
            refuse("privileged",
                   "a hook has the privileges of its container; set 'user: root' on the hook, or "
                   "'cap_add' or 'privileged' on the service");
        }
        return out;
    }

    PreStartHook pre_start_hook() {
        check_known_keys(true);
        PreStartHook out;
        out.process = common_keys(0);
        out.entrypoint = words("entrypoint");
        out.image = text("image", is_image_name, "1 to 512 characters");
        out.privileged = flag("privileged");
        if (out.process.command.empty() && out.entrypoint.empty() && out.image.empty()) {
            report_missing_command();
        }
        if (out.privileged) {
            service_.privileges.push_back(
                {at(item_, "privileged").mark,
                 to_string(path_) + ".privileged: gives full access to the host"});
        }
        out.per_replica = flag("per_replica");
        if (out.per_replica && out.process.timeout_ms != 0) {
            refuse("x-shoal",
                   "a hook with 'per_replica' has no timeout; limit its command instead");
        }
        return out;
    }

private:
    static bool is_image_name(std::string_view name) { return name.size() <= job::kImageNameMax; }

    void refuse(const std::string& key, std::string why) {
        Path path = path_;
        path.push_back(key);
        service_.findings.push_back(
            {std::move(path), at(item_, key).mark, Treatment::Refused, std::move(why)});
    }

    void report_missing_command() {
        problems_.add(item_.mark, to_string(path_) +
                                      ": the hook has no 'command'; a valid example is "
                                      "{command: ./prepare.sh}");
    }

    void check_known_keys(bool is_pre_start) {
        for (const Member& member : item_.members) {
            const auto is_in = [&](const auto& keys) {
                return std::find(keys.begin(), keys.end(), member.key) != keys.end();
            };
            if (is_in(kHookKeys) || member.key.starts_with("x-")) continue;
            if (!is_pre_start) {
                problems_.add(member.mark,
                              ("unknown key " + shown(member.key))
                                  .append(" in a hook; valid keys are command, user, "
                                          "privileged, working_dir, environment, x-shoal.timeout"));
            } else if (!is_in(kPreStartKeys)) {
                refuse(member.key,
                       "a pre_start hook can set only command, entrypoint, image, user, "
                       "privileged, working_dir, environment, per_replica and x-shoal.timeout");
            }
        }
    }

    job::ExecHook common_keys(std::uint32_t default_timeout_ms) {
        job::ExecHook out;
        out.command = words("command");
        out.user = text("user", job::is_user, "USER or USER:GROUP, names or numbers");
        out.working_dir =
            text("working_dir", job::is_absolute_path, "an absolute path, such as /srv");
        for (const auto& [name, setting] :
             read_settings(at(item_, "environment"), "environment", problems_)) {
            const auto variable = around_.variables.find(name);
            if (setting.value) {
                out.environment[name] = *setting.value;
            } else if (variable != around_.variables.end()) {
                out.environment[name] = variable->second;
            }
        }
        out.timeout_ms = timeout(default_timeout_ms);
        return out;
    }

    std::vector<std::string> words(const char* key) {
        return read_words(at(item_, key), key, problems_);
    }

    std::string text(const char* key, bool (*is_valid)(std::string_view), const char* allowed) {
        const Value& value = at(item_, key);
        if (!is_said(value) || is_empty_text(value)) return {};
        if (!value.is_scalar() || !is_valid(value.text)) problems_.unfit(value, key, allowed);
        return value.text;
    }

    bool flag(const char* key) {
        const Value& value = at(item_, key);
        return is_said(value) && !is_empty_text(value) &&
               read_truth(value, key, problems_).value_or(false);
    }

    std::uint32_t timeout(std::uint32_t default_ms) {
        const Value& extension = at(item_, "x-shoal");
        if (!is_said(extension)) return default_ms;
        const auto ms = parse_span(at(extension, "timeout").text).value_or(0);
        if (extension.members.size() == 1 && ms != 0 && ms <= job::kHookTimeoutMaxMs) {
            return static_cast<std::uint32_t>(ms);
        }
        problems_.add(extension.mark,
                      "x-shoal: a hook takes only a 'timeout' of up to 24h; a valid example is "
                      "{timeout: 2m}");
        return default_ms;
    }

    const Value& item_;
    Path path_;
    const Surroundings& around_;
    Service& service_;
    Problems& problems_;
};

template <class Hook, Hook (HookReader::*ReadItem)()>
std::vector<Hook> read_hook_list(const Value& keys, const std::string& key,
                                 const Surroundings& around, Service& service, Problems& problems) {
    const Value& list = at(keys, key);
    if (!is_said(list)) return {};
    const Path path{"services", service.name, key};
    if (auto left_out = left_out_on_request(path, list.mark, around.ignored)) {
        service.findings.push_back(std::move(*left_out));
        return {};
    }
    const auto is_map = [](const Value& item) { return item.kind == Value::Kind::Map; };
    if (list.kind != Value::Kind::List || list.items.size() > job::kHooksMax ||
        !std::all_of(list.items.begin(), list.items.end(), is_map)) {
        problems.unfit(list, key, "a list of at most 16 hooks, such as [{command: ./prepare.sh}]");
        return {};
    }
    std::vector<Hook> out;
    out.reserve(list.items.size());
    for (std::size_t i = 0; i < list.items.size(); ++i) {
        Path item_path = path;
        item_path.push_back(std::string{"["}.append(std::to_string(i)).append("]"));
        HookReader reader{list.items[i], std::move(item_path), around, service, problems};
        out.push_back((reader.*ReadItem)());
    }
    return out;
}

}  // namespace

void read_hooks(const Value& keys, const Surroundings& around, Service& out, Problems& problems) {
    auto& container = out.job.container;
    const auto read_exec_hooks = read_hook_list<job::ExecHook, &HookReader::exec_hook>;
    container.post_start = read_exec_hooks(keys, "post_start", around, out, problems);
    container.pre_stop = read_exec_hooks(keys, "pre_stop", around, out, problems);
    out.pre_start = read_hook_list<PreStartHook, &HookReader::pre_start_hook>(
        keys, "pre_start", around, out, problems);
    const Value& verify = at(at(keys, "x-shoal"), "verify");
    if (is_said(verify)) out.verify = read_text(verify, "verify", problems).value_or("");
    const auto runs_once = [](const PreStartHook& hook) { return !hook.per_replica; };
    if (!std::ranges::is_partitioned(out.pre_start, runs_once)) {
        problems.add(at(keys, "pre_start").mark,
                     "pre_start: hooks with 'per_replica' run after all others; list them last");
    }
    if (std::ranges::none_of(out.pre_start, runs_once) && out.verify.empty()) return;
    if (job::has_trigger(out.job)) {
        problems.add(out.mark, shown(out.name) +
                                   ": a scheduled or manual job cannot have 'pre_start' or "
                                   "'x-shoal.verify'; use 'depends_on' to run another job first");
    }
    out.job.hooks.revision = 1;  // `up` replaces it with the revision of the release.
    out.job.hooks.verify = !out.verify.empty();
}

}  // namespace shoal::compose

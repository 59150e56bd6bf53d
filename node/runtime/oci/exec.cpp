#include "node/runtime/oci/exec.h"

#include "node/runtime/oci/health.h"

#include <nlohmann/json.hpp>
#include <utility>

namespace shoal::host::oci {
namespace {

using Json = nlohmann::json;

bool has_variable(const Json& environment, std::string_view name) {
    for (const auto& line : environment) {
        if (line.get_ref<const std::string&>().starts_with(name)) return true;
    }
    return false;
}

void set_variable(Json& environment, const std::string& line) {
    const auto name = line.substr(0, line.find('=') + 1);
    for (auto& known : environment) {
        if (!known.get_ref<const std::string&>().starts_with(name)) continue;
        known = line;
        return;
    }
    environment.push_back(line);
}

}  // namespace

Result<std::string> exec_process(std::string_view spec, const ExecChanges& changes) {
    const auto beside = process_beside(spec, changes.command);
    if (!beside) return beside;
    auto process = Json::parse(*beside);
    if (changes.user) {
        process["user"] = {{"uid", changes.user->uid}, {"gid", changes.user->gid}};
        if (!changes.user->groups.empty()) {
            process["user"]["additionalGids"] = changes.user->groups;
        }
    }
    if (!changes.directory.empty()) process["cwd"] = changes.directory;
    auto& environment = process["env"];
    if (!environment.is_array()) environment = Json::array();
    for (const auto& line : changes.environment) {
        set_variable(environment, line);
    }
    if (changes.terminal) {
        process["terminal"] = true;
        process["consoleSize"] = {{"height", changes.terminal->rows},
                                  {"width", changes.terminal->columns}};
        if (!has_variable(environment, "TERM=")) environment.push_back("TERM=xterm");
    }
    return process.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string pre_stop_annotation(const std::vector<job::ExecHook>& hooks) {
    auto out = Json::array();
    for (const auto& hook : hooks) {
        out.push_back(Json{{"command", hook.command},
                           {"user", hook.user},
                           {"working_dir", hook.working_dir},
                           {"environment", hook.environment},
                           {"timeout_ms", hook.timeout_ms}});
    }
    return out.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::vector<job::ExecHook> pre_stop_in_spec(std::string_view spec) {
    if (spec.find(kPreStopAnnotation) == std::string_view::npos) return {};
    try {
        const Json whole = Json::parse(spec);
        const Json items =
            Json::parse(whole.at("annotations").at(kPreStopAnnotation).get<std::string>());
        std::vector<job::ExecHook> out;
        for (const Json& item : items) {
            job::ExecHook& hook = out.emplace_back();
            item.at("command").get_to(hook.command);
            item.at("user").get_to(hook.user);
            item.at("working_dir").get_to(hook.working_dir);
            item.at("environment").get_to(hook.environment);
            item.at("timeout_ms").get_to(hook.timeout_ms);
        }
        return out;
    } catch (const Json::exception&) {
        return {};
    }
}

Error why_not_started(const Error& error, const std::string& program) {
    std::string why = error.detail;
    for (const std::string_view step : {"exec failed: ", "unable to start container process: "}) {
        if (const auto at = why.rfind(step); at != std::string::npos)
            why.erase(0, at + step.size());
    }
    if (constexpr std::string_view kTail = ": unknown"; why.ends_with(kTail)) {
        why.resize(why.size() - kTail.size());
    }
    const bool of_program = why.starts_with("exec: \"" + program + "\"");
    const bool is_missing = why.ends_with("executable file not found in $PATH") ||
                            why.ends_with("no such file or directory");
    if (of_program && is_missing) {
        return {Errc::NotFound, "the container has no program '" + program + "'"};
    }
    return {Errc::Refused, "'" + program + "' cannot be started: " + why};
}

}  // namespace shoal::host::oci

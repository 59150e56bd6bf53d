#include "node/job/hooks.h"

#include "node/job/spec.h"
#include "node/job/words.h"

#include <algorithm>

namespace shoal::job {
namespace {

constexpr std::size_t kHookItemsMax = 1024;

std::string parent_name(const std::string& name) {
    const auto slash = name.rfind('/');
    return slash == std::string::npos ? std::string{} : name.substr(0, slash);
}

// Returns the invalid field of the hook and what it expects, or null.
const char* exec_hook_fault(const ExecHook& hook) {
    const auto has_nul = [](const std::string& text) {
        return text.find('\0') != std::string::npos;
    };
    const auto is_invalid_variable = [&](const auto& variable) {
        return variable.first.empty() || variable.first.find('=') != std::string::npos ||
               has_nul(variable.first) || has_nul(variable.second);
    };
    const auto& command = hook.command;
    if (command.empty() || command.front().empty() || command.size() > kHookItemsMax ||
        std::any_of(command.begin(), command.end(), has_nul)) {
        return "command: expected a program and at most 1023 arguments, without NUL bytes";
    }
    if (!hook.user.empty() && !is_user(hook.user)) {
        return "user: expected USER or USER:GROUP, names or numbers";
    }
    if (!hook.working_dir.empty() && !is_absolute_path(hook.working_dir)) {
        return "working_dir: expected an absolute path, such as /srv";
    }
    if (hook.environment.size() > kHookItemsMax ||
        std::any_of(hook.environment.begin(), hook.environment.end(), is_invalid_variable)) {
        return "environment: expected at most 1024 variables, without '=' in names or NUL bytes";
    }
    if (hook.timeout_ms == 0 || hook.timeout_ms > kHookTimeoutMaxMs) {
        return "timeout_ms: expected 1ms to 24h, such as 30s";
    }
    return nullptr;
}

Result<void> validate_exec_hooks(const std::vector<ExecHook>& hooks, const std::string& field) {
    if (hooks.size() > kHooksMax) return fail(Errc::TooLarge, field + ": more than 16 hooks");
    const auto invalid = std::find_if(hooks.begin(), hooks.end(), [](const ExecHook& hook) {
        return exec_hook_fault(hook) != nullptr;
    });
    if (invalid == hooks.end()) return {};
    return fail(Errc::Malformed, field + "[" + std::to_string(invalid - hooks.begin()) + "]." +
                                     exec_hook_fault(*invalid));
}

const char* release_hooks_fault(const Spec& spec) {
    if (spec.hooks == ReleaseHooks{}) return nullptr;
    if (spec.hooks.revision == 0) {
        return "hooks.revision: expected the same number above 0 in a service and its hook jobs";
    }
    if (has_trigger(spec)) return "hooks: a scheduled or manual job cannot be or have a hook job";
    if (!is_hook(spec)) return nullptr;
    const auto service = parent_name(spec.name);
    const bool is_verify = spec.hooks.kind == HookKind::Verify;
    if (service.empty() || is_verify != (spec.name == verify_job_of(service))) {
        return "hooks.kind: expected the job name SERVICE/verify for verify, and another name "
               "below SERVICE/ for pre_start";
    }
    if (spec.hooks.verify) return "hooks.verify: only a service can set this field";
    if (!is_batch(spec) || spec.remove_after_ms != 0) {
        return "hooks.kind: a hook job must set 'batch.enabled', and must not set "
               "'remove_after_ms'";
    }
    return nullptr;
}

}  // namespace

bool is_hook(const Spec& spec) {
    return spec.hooks.kind != HookKind::None;
}

std::string service_of_hook(const Spec& spec) {
    return is_hook(spec) ? parent_name(spec.name) : std::string{};
}

bool is_own_hook(const Spec& spec, const std::string& other) {
    if (spec.hooks.revision == 0) return false;
    return parent_name(other) == (is_hook(spec) ? parent_name(spec.name) : spec.name);
}

std::string verify_job_of(const std::string& service) {
    return service + "/verify";
}

bool has_pre_start(const Spec& spec) {
    const auto is_own = [&](const After& after) { return is_own_hook(spec, after.job); };
    return !is_hook(spec) && std::ranges::any_of(spec.after, is_own);
}

void detach_hooks(Spec& service) {
    std::erase_if(service.after,
                  [&](const After& after) { return is_own_hook(service, after.job); });
    service.hooks = {};
}

std::size_t text_size(const std::vector<ExecHook>& hooks) {
    std::size_t out = 0;
    for (const ExecHook& hook : hooks) {
        out += hook.user.size() + hook.working_dir.size();
        for (const auto& word : hook.command) {
            out += word.size();
        }
        for (const auto& [name, value] : hook.environment) {
            out += name.size() + value.size();
        }
    }
    return out;
}

Result<void> validate_hooks(const Spec& spec) {
    if (const char* fault = release_hooks_fault(spec)) return fail(Errc::Malformed, fault);
    if (auto good = validate_exec_hooks(spec.container.post_start, "post_start"); !good) {
        return good;
    }
    return validate_exec_hooks(spec.container.pre_stop, "pre_stop");
}

}  // namespace shoal::job

#include "node/compose/fields/on_change.h"

#include <string>
#include <vector>

namespace shoal::compose {
namespace {

// A string is a shell command. A list is a program with its arguments, or has the form of a
// health check's `test`.
job::HealthCheck read_reload_check(const Value& value, Problems& problems) {
    constexpr const char* kKey = "on_change.check";
    constexpr const char* kCheckForms = "a shell command such as 'nginx -t', or [PROGRAM, ARG...]";
    job::HealthCheck out;
    if (!is_said(value) || is_empty_text(value)) return out;
    if (value.kind == Value::Kind::Map) {
        problems.unfit(value, kKey, kCheckForms);
        return out;
    }
    out.test = read_texts(value, kKey, problems);
    const std::string first = value.is_scalar() || out.test.empty() ? "" : out.test.front();
    if (first == "CMD" || first == "CMD-SHELL") out.test.erase(out.test.begin());
    const bool is_shell = value.is_scalar() || first == "CMD-SHELL";
    out.kind = is_shell ? job::HealthCheck::Kind::Shell : job::HealthCheck::Kind::Program;
    if (!job::validate(out)) problems.unfit(value, kKey, kCheckForms);
    return out;
}

}  // namespace

job::OnChange read_on_change(const Value& value, Problems& problems) {
    job::OnChange out;
    if (!is_said(value) || is_empty_text(value)) return out;
    const bool is_map = value.kind == Value::Kind::Map;
    const Value& signal = is_map ? at(value, "signal") : value;
    if (!is_said(signal)) {
        problems.add(value.mark,
                     "on_change: 'signal' is missing; write {signal: SIGHUP, check: COMMAND}");
    } else if (!signal.is_scalar() || !job::is_reload_signal(signal.text)) {
        problems.unfit(signal, is_map ? "on_change.signal" : "on_change", job::kReloadSignals);
    }
    out.signal = signal.text;
    out.check = read_reload_check(at(value, "check"), problems);
    return out;
}

}  // namespace shoal::compose

#include "node/compose/fields/health.h"

#include <array>
#include <utility>

namespace shoal::compose {
namespace {

using job::HealthCheck;
using Kind = HealthCheck::Kind;

struct Span {
    const char* key;
    std::uint32_t HealthCheck::*value;
    std::uint64_t least;
    const char* allowed;
};

constexpr const char* kEvery = "a duration from 100ms to 24h, such as 1m30s";
constexpr const char* kLong = "a duration of up to 24h, such as 1m30s";

constexpr std::array kSpans = {
    Span{"interval", &HealthCheck::interval_ms, job::kCheckEveryMin, kEvery},
    Span{"timeout", &HealthCheck::timeout_ms, 1, kLong},
    Span{"start_period", &HealthCheck::start_period_ms, 0, kLong},
    Span{"start_interval", &HealthCheck::start_interval_ms, job::kCheckEveryMin, kEvery}};

constexpr const char* kTestForms =
    "a shell command, [CMD, PROGRAM, ARG...], [CMD-SHELL, COMMAND] or [NONE]";

void read_test(const Value& value, HealthCheck& out, Problems& problems) {
    if (value.kind == Value::Kind::Null) return;
    if (value.kind == Value::Kind::Map)
        return problems.unfit(value, "healthcheck.test", kTestForms);
    const bool is_line = value.is_scalar();
    auto words = is_line ? std::vector<std::string>{"CMD-SHELL", value.text}
                         : read_texts(value, "healthcheck.test", problems);
    if (!is_line && words.size() != value.items.size()) return;  // and that was said
    const std::string first = words.empty() ? "" : words.front();
    if (first != "NONE" && first != "CMD" && first != "CMD-SHELL") {
        problems.add(
            value.mark,
            std::string{"healthcheck.test: the list must start with CMD, CMD-SHELL or NONE; "
                        "expected "} +
                kTestForms);
        return;
    }
    const bool has_words = words.size() > 1 && !words[1].empty();
    if (first == "NONE" && words.size() == 1) {
        out.kind = Kind::Off;
    } else if (first == "CMD" && has_words) {
        out.kind = Kind::Program;
    } else if (first == "CMD-SHELL" && has_words && words.size() == 2) {
        out.kind = Kind::Shell;
    } else {
        problems.unfit(value, "healthcheck.test", kTestForms);
        return;
    }
    out.test.assign(words.begin() + 1, words.end());
}

}  // namespace

HealthCheck read_health(const Value& value, Problems& problems) {
    HealthCheck out;
    if (value.kind == Value::Kind::Null) return out;
    if (value.kind != Value::Kind::Map) {
        problems.unfit(value, "healthcheck", "a map with a 'test'");
        return out;
    }
    if (const auto* test = value.find("test")) read_test(*test, out, problems);
    for (const auto& span : kSpans) {
        const auto* said = value.find(span.key);
        if (said == nullptr || said->kind == Value::Kind::Null) continue;
        const auto ms = said->is_scalar() ? parse_span(said->text) : std::nullopt;
        // Nothing is no span of time, but how the default is written.
        if (ms && (*ms == 0 || (*ms >= span.least && *ms <= job::kCheckSpanMax))) {
            out.*span.value = static_cast<std::uint32_t>(*ms);
        } else {
            problems.unfit(*said, std::string{"healthcheck."} + span.key, span.allowed);
        }
    }
    const auto* retries = value.find("retries");
    if (retries != nullptr && retries->kind != Value::Kind::Null) {
        const auto number =
            read_number(*retries, "healthcheck.retries", job::kCheckRetriesMax, problems);
        out.retries = static_cast<std::uint32_t>(number.value_or(0));
    }
    const auto* disable = value.find("disable");
    if (disable != nullptr &&
        read_truth(*disable, "healthcheck.disable", problems).value_or(false)) {
        out.kind = Kind::Off;
        out.test.clear();
    }
    return out;
}

}  // namespace shoal::compose

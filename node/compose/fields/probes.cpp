#include "node/compose/fields/probes.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

using ProbeKind = job::HealthCheck::Kind;

constexpr auto kProbeTypes = std::to_array<std::pair<std::string_view, job::ProbeType>>(
    {{"readiness", job::ProbeType::Readiness},
     {"liveness", job::ProbeType::Liveness},
     {"startup", job::ProbeType::Startup}});

constexpr auto kProbeKinds =
    std::to_array<std::pair<std::string_view, ProbeKind>>({{"http", ProbeKind::Http},
                                                           {"https", ProbeKind::Https},
                                                           {"tcp", ProbeKind::Tcp},
                                                           {"grpc", ProbeKind::Grpc},
                                                           {"cmd", ProbeKind::Shell}});

class ProbeReader {
public:
    ProbeReader(const Member& probe, Problems& problems)
        : probe_(probe), name_("probes." + probe.key), problems_(problems) {}

    job::Probe read(job::ProbeType type) {
        const auto before = problems_.size();
        out_.type = type;
        read_request();
        read_headers();
        read_duration("delay", out_.delay_ms);
        read_duration("interval", out_.check.interval_ms);
        read_duration("timeout", out_.check.timeout_ms);
        read_count("retries", out_.check.retries);
        read_count("successes", out_.successes);
        if (problems_.size() == before) validate();
        return out_;
    }

private:
    void read_request() {
        int count = 0;
        for (const auto& [key, kind] : kProbeKinds) {
            const Value& value = at(probe_.value, key);
            if (!is_said(value)) continue;
            ++count;
            request_key_ = key;
            const bool is_program = kind == ProbeKind::Shell && !value.is_scalar();
            out_.check.kind = is_program ? ProbeKind::Program : kind;
            out_.check.test = is_program
                                  ? read_texts(value, key, problems_)
                                  : std::vector{read_text(value, key, problems_).value_or("")};
        }
        if (count != 1) {
            problems_.add(probe_.mark, name_ +
                                           ": expected exactly one of http, https, tcp, grpc and "
                                           "cmd; a valid example is {http: 8080/healthz}");
        } else if (out_.check.kind == ProbeKind::Grpc) {
            const std::string target = out_.check.test.front();
            const auto slash = target.find('/');
            if (slash != std::string::npos) {
                out_.check.test = {target.substr(0, slash), target.substr(slash + 1)};
            }
        }
    }

    void read_headers() {
        const Value& headers = at(probe_.value, "headers");
        if (!is_said(headers)) return;
        if (out_.check.kind != ProbeKind::Http && out_.check.kind != ProbeKind::Https) {
            return problems_.add(headers.mark,
                                 name_ + ".headers: only http and https take headers");
        }
        for (const auto& [name, setting] : read_settings(headers, "headers", problems_)) {
            out_.check.test.push_back((name + ": ").append(setting.value.value_or("")));
        }
    }

    void read_duration(const char* key, std::uint32_t& out) {
        const Value& value = at(probe_.value, key);
        if (!is_said(value) || is_empty_text(value)) return;
        const auto ms = parse_span(value.text);
        if (!ms || *ms > job::kCheckSpanMax) {
            return problems_.unfit(value, key, "a duration of up to 24h, such as 1m30s");
        }
        out = static_cast<std::uint32_t>(*ms);
    }

    void read_count(const char* key, std::uint32_t& out) {
        const Value& value = at(probe_.value, key);
        if (!is_said(value) || is_empty_text(value)) return;
        const auto number = read_number(value, key, job::kCheckRetriesMax, problems_);
        out = static_cast<std::uint32_t>(number.value_or(out));
    }

    // Reports the job's error, such as "probes[0].interval_ms: ...", at the key of the file.
    void validate() {
        const auto valid = job::validate(std::vector{out_});
        if (valid) return;
        const auto [field, problem] = field_and_problem(valid.error());
        const auto begin = field.find('.') + 1;
        auto key = field.substr(begin, field.find('_', begin) - begin);
        if (key == "test") key = request_key_;
        problems_.add(at(probe_.value, key).mark, name_ + "." + key + ": " + problem);
    }

    const Member& probe_;
    std::string name_;
    Problems& problems_;
    std::string request_key_{};
    job::Probe out_{};
};

}  // namespace

std::vector<job::Probe> read_probes(const Value& value, Problems& problems) {
    if (is_said(value) && value.kind != Value::Kind::Map) {
        problems.unfit(value, "probes", "a map, such as {readiness: {http: 8080/healthz}}");
    }
    std::vector<job::Probe> out;
    for (const Member& member : value.members) {
        const auto* type = std::ranges::find_if(
            kProbeTypes, [&](const auto& known) { return known.first == member.key; });
        if (type == kProbeTypes.end()) {
            problems.add(member.mark, ("probes: unknown key " + shown(member.key))
                                          .append("; expected readiness, liveness or startup"));
        } else if (is_said(member.value)) {
            out.push_back(ProbeReader{member, problems}.read(type->second));
        }
    }
    std::ranges::sort(out, {}, &job::Probe::type);  // The order of keys must not replace replicas.
    return out;
}

std::vector<job::Probe> probes_like(const job::HealthCheck& health) {
    if (!job::asks(health)) return {};
    const auto check = job::resolve(health, {});
    job::Probe liveness{.type = job::ProbeType::Liveness};
    liveness.check = {.kind = check.kind,
                      .test = check.test,
                      .interval_ms = check.interval_ms,
                      .timeout_ms = check.timeout_ms,
                      .retries = check.retries};
    const auto patience_ms =
        check.start_period_ms + std::uint64_t{check.retries} * check.interval_ms;
    const auto interval_ms = std::clamp<std::uint64_t>(
        patience_ms / job::kCheckRetriesMax + 1,
        std::min(check.start_interval_ms, check.interval_ms), job::kCheckSpanMax);
    job::Probe startup = liveness;
    startup.type = job::ProbeType::Startup;
    startup.check.interval_ms = static_cast<std::uint32_t>(interval_ms);
    startup.check.retries = static_cast<std::uint32_t>(
        std::min<std::uint64_t>(patience_ms / interval_ms + 1, job::kCheckRetriesMax));
    return {liveness, startup};
}

}  // namespace shoal::compose

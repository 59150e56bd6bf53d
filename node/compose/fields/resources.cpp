#include "node/compose/fields/resources.h"

#include "node/api/quantities.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

namespace shoal::compose {
namespace {

constexpr std::uint64_t kCpuPeriod = 100'000;  // microseconds, the kernel's own
constexpr std::uint64_t kCpuTimeMax = 1'000'000'000;

class ResourceReader {
public:
    ResourceReader(const Value& service, Problems& problems)
        : from_(service), problems_(problems) {}

    job::Resources limits() {
        const auto& said = at(at(at(from_, "deploy"), "resources"), "limits");
        const auto cpus = one_of(cpus_of(at(said, "cpus"), "limits.cpus"),
                                 cpus_of(at(from_, "cpus"), "cpus"), at(from_, "cpus"), "cpus");
        return {one_of(cpus, cpus_of_quota(), at(from_, "cpu_quota"), "cpu_quota"),
                one_of(memory_of(at(said, "memory"), "limits.memory"),
                       memory_of(at(from_, "mem_limit"), "mem_limit"), at(from_, "mem_limit"),
                       "mem_limit")};
    }

    job::Resources reservations(const job::Resources& limit) {
        const auto& said = at(at(at(from_, "deploy"), "resources"), "reservations");
        const auto cpus = cpus_of(at(said, "cpus"), "reservations.cpus");
        check_within(limit.cpu_milli, cpus, at(said, "cpus"), "reservations.cpus");
        const bool new_form = is_said(at(said, "memory"));
        const auto& value = new_form ? at(said, "memory") : at(from_, "mem_reservation");
        const auto* key = new_form ? "reservations.memory" : "mem_reservation";
        const auto memory = memory_of(value, key);
        check_within(limit.memory_bytes, memory, value, key);
        return {cpus, memory};
    }

private:
    void check_within(std::uint64_t limit, std::uint64_t reserved, const Value& value,
                      const char* key) {
        if (limit == 0 || reserved <= limit) return;
        problems_.add(value.mark, std::string{key} + ": exceeds the limit");
    }

    // Nothing, or "0", which the specification has for no limit.
    std::uint32_t cpus_of(const Value& value, const char* key) {
        if (!is_said(value)) return 0;
        const auto text = value.text.starts_with('.') ? "0" + value.text : value.text;
        const auto milli = value.is_scalar() ? api::parse_cpus(text) : std::nullopt;
        if (!milli) {
            problems_.unfit(value, key,
                            "a number of CPUs with at most three decimals, such as 2 or 0.5");
        }
        return milli.value_or(0);
    }

    std::uint64_t memory_of(const Value& value, const char* key) {
        if (!is_said(value)) return 0;
        const auto bytes = value.is_scalar() ? api::parse_memory(value.text) : std::nullopt;
        if (!bytes) problems_.unfit(value, key, "a size, such as 512m or 1.5g");
        if (bytes && *bytes != 0 && *bytes < api::kLeastMemory) {
            problems_.unfit(value, key, "at least 1m; a number without a unit counts bytes");
        }
        return bytes.value_or(0);
    }

    template <class Number>
    Number one_of(Number limit, Number older, const Value& older_value, const char* key) {
        if (limit != 0 && older != 0 && limit != older) {
            problems_.add(
                older_value.mark,
                std::string{key} + ": conflicts with 'deploy.resources'; remove one of them");
        }
        return limit != 0 ? limit : older;
    }

    // The older way to say `cpus`: so many microseconds of each period.
    std::uint32_t cpus_of_quota() {
        const auto& quota = at(from_, "cpu_quota");
        const auto& period = at(from_, "cpu_period");
        const auto us = [&](const Value& value, const char* key, std::uint64_t otherwise) {
            if (!is_said(value)) return otherwise;
            return read_number(value, key, kCpuTimeMax, problems_).value_or(otherwise);
        };
        const auto whole = std::max<std::uint64_t>(1, us(period, "cpu_period", kCpuPeriod));
        if (is_said(quota) && quota.text == "-1") return 0;
        const auto part = us(quota, "cpu_quota", 0);
        return static_cast<std::uint32_t>((part * 1000 + whole - 1) / whole);
    }

    const Value& from_;
    Problems& problems_;
};

}  // namespace

void read_resources(const Value& service, job::Template& container, Problems& problems) {
    ResourceReader reader{service, problems};
    container.need = reader.limits();
    container.reservation = reader.reservations(container.need);
}

}  // namespace shoal::compose

// A value of a manifest with its path. Reading a key records it, so that every key which no reader
// asked for is reported as unknown. A reader must therefore ask for all keys of a map that it
// opens.
#pragma once

#include "node/compose/loader/findings.h"
#include "node/compose/yaml/reading.h"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace shoal::manifests {

using compose::Mark;
using compose::shown;
using compose::Treatment;
using compose::Value;
using TextMap = std::map<std::string, std::string>;

// Whether `word` is among the space-separated `words`, in which '*' may begin or end an entry.
[[nodiscard]] bool is_listed(std::string_view word, std::string_view words);

// Collects all that is reported about the files.
class Report {
public:
    compose::Problems problems{};
    std::vector<compose::Finding> findings{};
    std::vector<compose::Problem> remarks{};
    std::vector<std::string> files{};      // by the numbers in marks
    std::vector<compose::Path> ignored{};  // the paths of --allow-ignored

    // Accounts for memory or work that a small file can multiply. Once the budget is used up, it
    // reports that and returns false.
    bool charge(std::size_t bytes, Mark mark);

    // Adds the remark only the first time that it is made.
    void remark_once(Mark mark, const std::string& what);

    void report_unknown_keys();

private:
    friend class Field;

    struct OpenedMap {
        const Value* map = nullptr;
        compose::Path path{};
        std::vector<std::string_view> keys{};
    };

    std::vector<OpenedMap> opened_{};
    std::unordered_map<const Value*, std::size_t> opened_index_{};
    std::set<std::string> reported_{};  // Some fields are read once for each container.
    std::size_t charged_ = 0;
};

// An absent or null field returns the default from each function, and a field of the wrong type
// reports an error and does the same.
class Field {
public:
    static constexpr std::uint32_t kNumberMax = std::numeric_limits<std::int32_t>::max();

    Field(Report& report, const Value& value, compose::Path path, Mark mark);

    // `key` must outlive the report.
    Field operator[](std::string_view key) const;
    // Does the same without recording the key, for maps that are not checked for unknown keys.
    [[nodiscard]] Field peek(std::string_view key) const;

    explicit operator bool() const { return is_said(*value_); }

    [[nodiscard]] bool is_empty() const;  // absent, null, "", [] or {}

    [[nodiscard]] const Value& value() const { return *value_; }

    [[nodiscard]] const std::string& key() const { return path_.back(); }

    [[nodiscard]] Mark mark() const { return mark_; }

    [[nodiscard]] Report& report() const { return *report_; }

    [[nodiscard]] std::vector<Field> items() const;
    [[nodiscard]] std::vector<Field> members() const;

    [[nodiscard]] std::string text(std::string_view fallback = {}) const;
    [[nodiscard]] std::string required_text() const;
    [[nodiscard]] std::vector<std::string> texts() const;
    [[nodiscard]] TextMap text_map() const;
    // One of the space-separated words, of which the first is the default.
    [[nodiscard]] std::string choice(std::string_view words) const;
    [[nodiscard]] bool flag(bool fallback = false) const;
    // As in YAML 1.1, a leading zero makes a number octal.
    [[nodiscard]] std::uint32_t number(std::uint32_t fallback = 0,
                                       std::uint32_t max = kNumberMax) const;
    // Seconds, of at most 24 hours, as milliseconds.
    [[nodiscard]] std::uint32_t seconds_as_ms(std::uint32_t fallback = 0) const;
    [[nodiscard]] std::uint16_t port() const;  // It is required.
    // A quantity such as 128Mi or 100m, times `scale` and rounded up.
    [[nodiscard]] std::uint64_t quantity(std::uint32_t scale = 1) const;

    // "Deployment/web.spec.replicas: WHAT", at the place of the field.
    [[nodiscard]] compose::Problem problem(std::string_view what) const;
    void error(std::string_view what) const;
    void expected(std::string_view what) const;
    void remark(std::string_view what) const;
    void add_finding(Treatment treatment, std::string_view why) const;

    void ignore(std::string_view why) const { add_finding(Treatment::Harmless, why); }

    void warn(std::string_view why) const { add_finding(Treatment::Warned, why); }

    void refuse(std::string_view why) const { add_finding(Treatment::Refused, why); }

    // For a field that a release did not support: whether --allow-ignored still leaves it out. If
    // so, that is reported.
    [[nodiscard]] bool is_left_out() const;

    // These report each of the space-separated keys unless it is empty or has its default value.
    // The default is false, or VALUE for an entry KEY=VALUE.
    void ignore_keys(std::string_view keys, std::string_view why) const;
    void warn_keys(std::string_view keys, std::string_view why) const;
    void refuse_keys(std::string_view keys, std::string_view why) const;
    // Accepts keys that have no meaning outside of Kubernetes' own records.
    void accept_keys(std::string_view keys) const;

private:
    [[nodiscard]] Field child(const Value& value, std::string_view key, Mark mark) const;
    [[nodiscard]] bool has_kind(Value::Kind kind) const;
    void report_keys(std::string_view keys, Treatment treatment, std::string_view why) const;

    Report* report_;
    const Value* value_;
    compose::Path path_;
    Mark mark_;  // of the key; for an absent field, that of its parent
};

}  // namespace shoal::manifests

#include "node/manifests/field.h"

#include "node/base/ascii.h"
#include "node/compose/left_out_keys.h"
#include "node/compose/yaml/yaml.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace shoal::manifests {
namespace {

constexpr std::size_t kBudget = 4 * compose::kTreeMax;
constexpr std::uint32_t kDaySeconds = 86'400;
constexpr double kQuantityMax = 9e18;

struct Suffix {
    std::string_view text{};
    double factor = 1;
};

constexpr auto kSuffixes = std::to_array<Suffix>({{"Ki", 0x1p10},
                                                  {"Mi", 0x1p20},
                                                  {"Gi", 0x1p30},
                                                  {"Ti", 0x1p40},
                                                  {"Pi", 0x1p50},
                                                  {"Ei", 0x1p60},
                                                  {"n", 1e-9},
                                                  {"u", 1e-6},
                                                  {"m", 1e-3},
                                                  {"k", 1e3},
                                                  {"M", 1e6},
                                                  {"G", 1e9},
                                                  {"T", 1e12},
                                                  {"P", 1e15},
                                                  {"E", 1e18},
                                                  {"", 1}});

std::optional<std::uint64_t> parse_integer(std::string_view text) {
    if (text.starts_with('+')) text.remove_prefix(1);
    if (text.starts_with("0x")) return parse_number(text.substr(2), 16);
    if (text.starts_with("0o")) return parse_number(text.substr(2), 8);
    return parse_number(text, text.starts_with('0') ? 8 : 10);
}

std::optional<std::uint64_t> parse_quantity(std::string_view text, std::uint32_t scale) {
    if (text.starts_with('+')) text.remove_prefix(1);
    const Suffix& suffix = *std::ranges::find_if(
        kSuffixes, [&](const Suffix& one) { return text.ends_with(one.text); });
    const auto number = parse_number<double>(text.substr(0, text.size() - suffix.text.size()));
    const double exact = number.value_or(-1) * suffix.factor * scale;
    if (std::isnan(exact) || exact < 0 || exact > kQuantityMax) return std::nullopt;
    // A rounding error, as in 1.1 * 1000, must not add one.
    const double nearest = std::round(exact);
    const bool is_whole = std::abs(exact - nearest) <= exact * 1e-14;
    return static_cast<std::uint64_t>(is_whole ? nearest : std::ceil(exact));
}

bool matches_entry(std::string_view word, std::string_view entry) {
    const bool any_start = entry.starts_with('*');
    const bool any_end = entry.ends_with('*');
    entry = trim(entry, "*");
    if (any_start && any_end) return word.find(entry) != std::string_view::npos;
    if (any_start) return word.ends_with(entry);
    return any_end ? word.starts_with(entry) : word == entry;
}

}  // namespace

bool is_listed(std::string_view word, std::string_view words) {
    return std::ranges::any_of(split(words, ' '),
                               [&](std::string_view entry) { return matches_entry(word, entry); });
}

bool Report::charge(std::size_t bytes, Mark mark) {
    if (charged_ > kBudget) return false;
    charged_ += bytes;
    if (charged_ <= kBudget) return true;
    problems.add(mark,
                 "the manifests exceed 64 MiB after resolving their references; split the project");
    return false;
}

void Report::remark_once(Mark mark, const std::string& what) {
    if (reported_.insert(what).second) remarks.push_back({mark, what});
}

void Report::report_unknown_keys() {
    if (charged_ > kBudget) return;  // The readers have stopped halfway.
    for (const OpenedMap& opened : opened_) {
        for (const auto& member : opened.map->members) {
            if (problems.is_full()) return;
            if (!is_said(member.value) || std::ranges::count(opened.keys, member.key) != 0)
                continue;
            auto what = "unknown field " + shown(member.key);
            what.append(" in ").append(compose::to_string(opened.path));
            const auto similar = compose::suggestion(member.key, opened.keys);
            what += similar.empty() ? "; check its indentation, or remove it" : similar;
            problems.add(member.mark, std::move(what));
        }
    }
}

Field::Field(Report& report, const Value& value, compose::Path path, Mark mark)
    : report_(&report), value_(&value), path_(std::move(path)), mark_(mark) {}

Field Field::child(const Value& value, std::string_view key, Mark mark) const {
    compose::Path path;
    path.reserve(path_.size() + 1);
    path.assign(path_.begin(), path_.end());
    path.emplace_back(key);
    return {*report_, value, std::move(path), mark};
}

bool Field::has_kind(Value::Kind kind) const {
    if (*this && value_->kind != kind) expected(compose::name_of(kind));
    return value_->kind == kind;
}

Field Field::operator[](std::string_view key) const {
    if (value_->kind == Value::Kind::Map) {
        auto& opened = report_->opened_;
        const auto [index, is_new] = report_->opened_index_.try_emplace(value_, opened.size());
        if (is_new) opened.push_back({value_, path_});
        auto& keys = opened[index->second].keys;
        if (std::ranges::find(keys, key) == keys.end()) keys.push_back(key);
    }
    return peek(key);
}

Field Field::peek(std::string_view key) const {
    static const Value kAbsent{};
    if (has_kind(Value::Kind::Map)) {
        for (const auto& member : value_->members) {
            if (member.key == key) return child(member.value, key, member.mark);
        }
    }
    return child(kAbsent, key, mark_);
}

bool Field::is_empty() const {
    return !*this || (value_->text.empty() && value_->items.empty() && value_->members.empty());
}

std::vector<Field> Field::items() const {
    std::vector<Field> out;
    if (!has_kind(Value::Kind::List)) return out;
    for (const Value& item : value_->items) {
        out.push_back(child(item, "[" + std::to_string(out.size()) + "]", item.mark));
    }
    return out;
}

std::vector<Field> Field::members() const {
    std::vector<Field> out;
    if (!has_kind(Value::Kind::Map)) return out;
    for (const auto& member : value_->members) {
        out.push_back(child(member.value, member.key, member.mark));
    }
    return out;
}

std::string Field::text(std::string_view fallback) const {
    if (!value_->is_scalar()) expected("a string");
    return is_empty() || !value_->is_scalar() ? std::string{fallback} : value_->text;
}

std::string Field::required_text() const {
    if (is_empty() && value_->is_scalar()) error("this field is required");
    return text();
}

std::vector<std::string> Field::texts() const {
    std::vector<std::string> out;
    for (const Field& item : items()) {
        out.push_back(item.text());
    }
    return out;
}

TextMap Field::text_map() const {
    TextMap out;
    for (const Field& member : members()) {
        out[member.key()] = member.text();
    }
    return out;
}

std::string Field::choice(std::string_view words) const {
    const auto all = split(words, ' ');
    auto word = text(all.front());
    if (std::ranges::find(all, word) != all.end()) return word;
    expected("one of " + join({all.begin(), all.end()}, ", "));
    return std::string{all.front()};
}

bool Field::flag(bool fallback) const {
    if (value_->is_truth(!fallback)) return !fallback;
    if (*this && !value_->is_truth(fallback)) expected("true or false");
    return fallback;
}

std::uint32_t Field::number(std::uint32_t fallback, std::uint32_t max) const {
    if (!*this) return fallback;
    const auto number = parse_integer(value_->text);
    if (number && *number <= max) return static_cast<std::uint32_t>(*number);
    expected("a whole number from 0 to " + std::to_string(max));
    return fallback;
}

std::uint32_t Field::seconds_as_ms(std::uint32_t fallback) const {
    return 1000 * number(fallback, kDaySeconds);
}

std::uint16_t Field::port() const {
    const auto number = parse_integer(value_->text).value_or(0);
    if (number != 0 && number <= 65'535) return static_cast<std::uint16_t>(number);
    expected("a port from 1 to 65535");
    return 0;
}

std::uint64_t Field::quantity(std::uint32_t scale) const {
    if (!*this) return 0;
    const auto amount = parse_quantity(value_->text, scale);
    if (!amount) expected("a quantity, such as 128Mi, 1G, 0.5 or 100m");
    return amount.value_or(0);
}

compose::Problem Field::problem(std::string_view what) const {
    return {mark_, compose::to_string(path_).append(": ").append(what)};
}

void Field::error(std::string_view what) const {
    if (report_->problems.is_full()) return;
    auto found = problem(what);
    if (report_->reported_.insert(found.what).second) report_->problems.add(std::move(found));
}

void Field::expected(std::string_view what) const {
    if (!*this) return error(std::string{"this field is required; expected "}.append(what));
    auto found =
        value_->is_scalar() ? shown(value_->text) : std::string{compose::name_of(value_->kind)};
    error(found.append(" is not valid; expected ").append(what));
}

void Field::remark(std::string_view what) const {
    report_->remark_once(mark_, problem(what).what);
}

void Field::add_finding(Treatment treatment, std::string_view why) const {
    if (!report_->reported_.insert(problem(why).what).second) return;
    report_->findings.push_back({path_, mark_, treatment, std::string{why}});
}

bool Field::is_left_out() const {
    const auto finding = compose::left_out_as_before(path_, mark_, report_->ignored);
    if (finding) warn(finding->why);
    return finding.has_value();
}

void Field::report_keys(std::string_view keys, Treatment treatment, std::string_view why) const {
    for (const auto entry : split(keys, ' ')) {
        const auto parts = split(entry, '=');
        const Field field = (*this)[parts.front()];
        const auto usual = parts.size() > 1 ? parts.back() : "false";
        const bool is_usual = usual == "true" || usual == "false"
                                  ? field.value().is_truth(usual == "true")
                                  : field.value().text == usual;
        if (!field.is_empty() && !is_usual) field.add_finding(treatment, why);
    }
}

void Field::ignore_keys(std::string_view keys, std::string_view why) const {
    report_keys(keys, Treatment::Harmless, why);
}

void Field::warn_keys(std::string_view keys, std::string_view why) const {
    report_keys(keys, Treatment::Warned, why);
}

void Field::refuse_keys(std::string_view keys, std::string_view why) const {
    report_keys(keys, Treatment::Refused, why);
}

void Field::accept_keys(std::string_view keys) const {
    for (const auto key : split(keys, ' ')) {
        (void)(*this)[key];
    }
}

}  // namespace shoal::manifests

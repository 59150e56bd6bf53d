#include "node/compose/loader/findings.h"

#include "node/api/nearest.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::size_t kListedMax = 24;
constexpr std::size_t kComparedMax = 1000;

bool asks_for_nothing(const Value& value) {
    // Empty as `platform: ${P:-}` may be.
    if (value.is_scalar()) return !is_said(value) || is_empty_text(value);
    return value.items.empty() && value.members.empty();
}

bool is_among(std::string_view word, std::string_view words) {
    while (!words.empty()) {
        const auto bar = words.find('|');
        const auto one = words.substr(0, bar);
        if (one.ends_with('*') ? word.starts_with(one.substr(0, one.size() - 1)) : word == one) {
            return true;
        }
        words = bar == std::string_view::npos ? std::string_view{} : words.substr(bar + 1);
    }
    return false;
}

// In `words`, "true" and "false" stand for all their spellings.
bool is_listed_in(const Value& value, std::string_view words) {
    return (value.is_scalar() && is_among(value.text, words)) ||
           (value.is_truth(true) && is_among("true", words)) ||
           (value.is_truth(false) && is_among("false", words));
}

class Search {
public:
    Search(Path path, Problems& problems) : problems_(problems), path_(std::move(path)) {
        for (const auto& key : path_) {
            pattern_path_.push_back(key.starts_with('[') ? std::string{kItem} : key);
        }
    }

    void look(const Value& value, Mark mark, Treatment worst) {
        const auto* rule = find_rule(pattern_path_);
        if (rule == nullptr) return;  // of another form than it should be; its reader says so
        const auto treatment = treatment_of(*rule, value);
        if (treatment > worst) {
            worst = treatment;
            found_.push_back({path_, mark, treatment, std::string{rule->why}});
        }
        if (rule->pattern.ends_with("**") || rule->pattern == "x-*") return;
        for (const auto& member : value.members) {
            enter(member, worst);
        }
        for (std::size_t i = 0; i < value.items.size(); ++i) {
            pattern_path_.emplace_back(kItem);
            path_.push_back("[" + std::to_string(i) + "]");
            look(value.items[i], value.items[i].mark, worst);
            leave();
        }
    }

    [[nodiscard]] std::vector<Finding> take() { return std::move(found_); }

private:
    void enter(const Member& member, Treatment worst) {
        const auto siblings_of = pattern_path_;
        pattern_path_.push_back(member.key);
        path_.push_back(member.key);
        if (find_rule(pattern_path_) == nullptr) {
            problems_.add(member.mark, complaint(member.key, siblings_of));
        } else {
            look(member.value, member.mark, worst);
        }
        leave();
    }

    void leave() {
        pattern_path_.pop_back();
        path_.pop_back();
    }

    static Treatment treatment_of(const KeyRule& rule, const Value& value) {
        if (rule.treatment == Treatment::Honoured || asks_for_nothing(value)) {
            return Treatment::Honoured;
        }
        if (is_listed_in(value, rule.as_is)) return Treatment::Honoured;
        return is_listed_in(value, rule.harmless_as) ? Treatment::Harmless : rule.treatment;
    }

    [[nodiscard]] std::string complaint(const std::string& key, const Path& parent) const {
        auto where = path_;
        where.pop_back();
        std::string out = "unknown key " + shown(key);
        if (!where.empty()) out += " in " + to_string(where);
        const auto known = known_keys(parent);
        const auto meant = suggestion(key, known);
        if (!meant.empty()) return out + meant;
        if (known.empty()) return out + "; it takes no keys";
        if (known.size() > kListedMax) {
            return out +
                   "; docs/reference/compose.md lists the valid keys, and extension keys must "
                   "begin with "
                   "'x-'";
        }
        out += "; valid keys are ";
        for (const auto& one : known) {
            out += std::string{one} + (&one == &known.back() ? "" : ", ");
        }
        return out;
    }

    Problems& problems_;
    Path pattern_path_{};  // items are "[]"
    Path path_{};          // and here they have numbers
    std::vector<Finding> found_{};
};

}  // namespace

std::vector<Finding> find_unhonoured(const Value& root, Problems& problems) {
    Search search{{}, problems};
    search.look(root, root.mark, Treatment::Honoured);
    return search.take();
}

void check_keys(const Value& part, const Path& path, Problems& problems) {
    Search{path, problems}.look(part, part.mark, Treatment::Honoured);
}

std::string suggestion(std::string_view word, const std::vector<std::string_view>& known) {
    if (known.size() > kComparedMax) return {};
    const auto near = api::nearest(word, known);
    return near ? "; did you mean '" + std::string{*near} + "'?" : std::string{};
}

std::optional<Path> parse_path(std::string_view text) {
    Path out;
    std::string part;
    const auto finish = [&] {
        if (!part.empty()) out.push_back(std::exchange(part, {}));
    };
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '.') {
            finish();
        } else if (text[i] == '\'') {
            const auto end = text.find('\'', i + 1);
            if (end == std::string_view::npos) return std::nullopt;
            part += text.substr(i + 1, end - i - 1);
            i = end;
        } else {
            if (text[i] == '[') finish();
            part += text[i];
        }
    }
    finish();
    if (out.empty()) return std::nullopt;
    return out;
}

bool lies_within(const Path& path, const Path& area) {
    if (area.size() > path.size()) return false;
    return std::equal(
        area.begin(), area.end(), path.begin(),
        [](const std::string& a, const std::string& b) { return a == "*" || a == b; });
}

std::optional<Finding> left_out_on_request(const Path& path, Mark mark,
                                           const std::vector<Path>& areas) {
    const auto covers = [&](const Path& area) { return lies_within(path, area); };
    if (std::none_of(areas.begin(), areas.end(), covers)) return std::nullopt;
    return Finding{path, mark, Treatment::Harmless, "skipped because of --allow-ignored"};
}

}  // namespace shoal::compose

#include "node/compose/yaml/reading.h"

#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/base/no_words.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::size_t kProblemsMax = 50;

constexpr std::string_view kWhitespace = " \t\r\n";

// Takes a line apart into words, without their quotes and backslashes.
class LineWords {
public:
    explicit LineWords(std::string_view line) : rest_(line) {}

    std::optional<std::vector<std::string>> all() {
        std::vector<std::string> out;
        for (;;) {
            rest_.remove_prefix(std::min(rest_.find_first_not_of(kWhitespace), rest_.size()));
            if (rest_.empty()) return out;
            auto word = next();
            if (!word) return std::nullopt;
            out.push_back(std::move(*word));
        }
    }

private:
    std::optional<std::string> next() {
        std::string out;
        while (!rest_.empty() && kWhitespace.find(rest_.front()) == std::string_view::npos) {
            const char c = rest_.front();
            rest_.remove_prefix(1);
            if (c == '\'' || c == '"') {
                if (!take_quoted(c, out)) return std::nullopt;
            } else if (c == '\\') {
                if (!take_escaped(out)) return std::nullopt;
            } else {
                out += c;
            }
        }
        return out;
    }

    bool take_quoted(char quote, std::string& out) {
        while (!rest_.empty()) {
            const char c = rest_.front();
            rest_.remove_prefix(1);
            if (c == quote) return true;
            if (quote != '"' || c != '\\') {
                out += c;
            } else if (!take_escaped(out)) {
                return false;
            }
        }
        return false;
    }

    // The character after a backslash. As in Docker Compose, \n and \t are a line feed and a tab.
    bool take_escaped(std::string& out) {
        if (rest_.empty()) return false;
        const char c = rest_.front();
        rest_.remove_prefix(1);
        out += c == 'n' ? '\n' : c == 't' ? '\t' : c;
        return true;
    }

    std::string_view rest_;
};

void add_setting(std::map<std::string, Setting>& out, std::string name, Setting setting,
                 std::string_view key, Problems& problems) {
    if (name.empty()) {
        problems.add(setting.mark, std::string{key} + ": a name is missing before '='");
        return;
    }
    out[std::move(name)] = std::move(setting);
}

}  // namespace

void Problems::add(Mark mark, std::string what) {
    if (!is_full()) list_.push_back({mark, std::move(what)});
}

bool Problems::is_full() const {
    return list_.size() >= kProblemsMax;
}

void Problems::unfit(const Value& value, std::string_view key, std::string_view allowed) {
    const auto found = value.is_scalar() && value.kind != Value::Kind::Null
                           ? shown(value.text)
                           : std::string{name_of(value.kind)};
    add(value.mark,
        std::string{key} + ": " + found + " is not valid; expected " + std::string{allowed});
}

std::vector<Problem> Problems::take() {
    sort_by_place(list_);
    list_.erase(std::unique(list_.begin(), list_.end()), list_.end());
    return std::move(list_);
}

void sort_by_place(std::vector<Problem>& problems) {
    std::stable_sort(problems.begin(), problems.end(), [](const Problem& a, const Problem& b) {
        return std::tie(a.mark.file, a.mark.line, a.mark.column) <
               std::tie(b.mark.file, b.mark.line, b.mark.column);
    });
}

std::optional<std::string> read_text(const Value& value, std::string_view key, Problems& problems) {
    if (value.is_scalar() && value.kind != Value::Kind::Null) return value.text;
    problems.unfit(value, key, "a string");
    return std::nullopt;
}

std::optional<std::uint64_t> read_number(const Value& value, std::string_view key,
                                         std::uint64_t max, Problems& problems) {
    const auto number = value.is_scalar() ? parse_number<std::uint64_t>(value.text)
                                          : std::optional<std::uint64_t>{};
    if (number && *number <= max) return number;
    problems.unfit(value, key, "a whole number from 0 to " + std::to_string(max));
    return std::nullopt;
}

std::optional<bool> read_truth(const Value& value, std::string_view key, Problems& problems) {
    if (value.is_truth(true)) return true;
    if (value.is_truth(false)) return false;
    problems.unfit(value, key, "true or false");
    return std::nullopt;
}

std::vector<std::string> read_texts(const Value& value, std::string_view key, Problems& problems) {
    std::vector<std::string> out;
    if (value.kind == Value::Kind::Null) return out;
    if (value.is_scalar()) return {value.text};
    if (value.kind == Value::Kind::Map) problems.unfit(value, key, "a list of strings");
    for (const auto& item : value.items) {
        if (auto text = read_text(item, key, problems)) out.push_back(std::move(*text));
    }
    return out;
}

std::vector<std::string> read_words(const Value& value, std::string_view key, Problems& problems) {
    if (!is_said(value)) return {};
    if (value.kind == Value::Kind::List || value.kind == Value::Kind::Map) {
        const bool none = value.kind == Value::Kind::List && value.items.empty();
        return none ? no_words() : read_texts(value, key, problems);
    }
    auto out = split_words(value.text);
    if (!out) {
        problems.unfit(value, key, "a string with balanced quotes, or a list of arguments");
        return {};
    }
    return out->empty() ? no_words() : std::move(*out);
}

std::map<std::string, Setting> read_settings(const Value& value, std::string_view key,
                                             Problems& problems) {
    std::map<std::string, Setting> out;
    if (value.is_scalar() && value.kind != Value::Kind::Null) {
        problems.unfit(value, key, "a map NAME: VALUE or a list of NAME=VALUE");
    }
    for (const auto& member : value.members) {
        Setting setting{.mark = member.value.mark};
        if (member.value.kind != Value::Kind::Null) {
            setting.value = read_text(member.value, key, problems);
        }
        add_setting(out, member.key, std::move(setting), key, problems);
    }
    for (const auto& item : value.items) {
        const auto text = read_text(item, key, problems);
        if (!text) continue;
        const auto equals = text->find('=');
        Setting setting{.mark = item.mark};
        if (equals != std::string::npos) setting.value = text->substr(equals + 1);
        add_setting(out, text->substr(0, equals), std::move(setting), key, problems);
    }
    return out;
}

std::optional<std::uint64_t> parse_span(std::string_view text) {
    const auto duration = api::parse_duration(text);
    if (!duration) return std::nullopt;
    return static_cast<std::uint64_t>(duration->count());
}

std::optional<std::vector<std::string>> split_words(std::string_view line) {
    return LineWords{line}.all();
}

}  // namespace shoal::compose

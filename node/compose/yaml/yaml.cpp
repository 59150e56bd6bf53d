#include "node/compose/yaml/yaml.h"

#include "node/api/encoding.h"
#include "node/api/yaml_cause.h"
#include "node/base/utf8.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <sstream>
#include <utility>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

namespace shoal::compose {
namespace {

constexpr std::string_view kPlain = "?";
constexpr std::string_view kNotPlain = "!";
constexpr std::string_view kCore = "tag:yaml.org,2002:";
constexpr std::string_view kNoBreakSpace = "\u00a0";

// Leaves yaml-cpp's parser by the one way there is.
struct Stop {
    Problem problem{};
};

[[noreturn]] void stop(Mark mark, std::string what) {
    throw Stop{{mark, std::move(what)}};
}

Mark mark_of(const YAML::Mark& mark) {
    if (mark.is_null()) return {};
    return {mark.line + 1, mark.column + 1};
}

bool is_one_of(std::string_view text, std::initializer_list<std::string_view> words) {
    return std::find(words.begin(), words.end(), text) != words.end();
}

bool all_of(std::string_view text, bool (*fits)(char)) {
    return !text.empty() && std::all_of(text.begin(), text.end(), fits);
}

bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

bool is_hex(char c) {
    return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}

bool is_octal(char c) {
    return c >= '0' && c <= '7';
}

std::string_view without_sign(std::string_view text) {
    if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
    return text;
}

// [-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?
bool is_decimal(std::string_view text) {
    text = without_sign(text);
    if (is_one_of(text, {".inf", ".Inf", ".INF"})) return true;
    const auto exponent = text.find_first_of("eE");
    if (exponent != std::string_view::npos) {
        if (!all_of(without_sign(text.substr(exponent + 1)), is_digit)) return false;
        text = text.substr(0, exponent);
    }
    const auto point = text.find('.');
    const auto whole = text.substr(0, point);
    if (point == std::string_view::npos) return all_of(whole, is_digit);
    const auto rest = text.substr(point + 1);
    if (whole.empty()) return all_of(rest, is_digit);
    return all_of(whole, is_digit) && (rest.empty() || all_of(rest, is_digit));
}

// The tags of Compose alone. What stands behind one is read as if it were plain: the parser does
// not tell whether there were quotes.
Value::Earlier earlier_of(std::string_view tag) {
    if (tag == "!reset") return Value::Earlier::Removed;
    return tag == "!override" ? Value::Earlier::Replaced : Value::Earlier::Merged;
}

// Hears the parser's events and builds the tree from the inside out.
class Builder final : public YAML::EventHandler {
public:
    [[nodiscard]] Value take() { return std::exchange(root_, {}); }

    void OnDocumentStart(const YAML::Mark&) override { anchors_.clear(); }

    void OnDocumentEnd() override {}

    void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        finish({Value::Kind::Null, mark_of(mark)}, anchor, false);
    }

    void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        const auto found = anchors_.find(anchor);
        if (found == anchors_.end()) {
            stop(mark_of(mark),
                 "an alias refers to the value that contains it: circular reference");
        }
        spend(mark_of(mark), found->second.cost);
        finish(found->second.value, YAML::NullAnchor, false);
    }

    void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  const std::string& text) override {
        const auto earlier = earlier_of(tag);
        const bool plain = tag == kPlain || earlier != Value::Earlier::Merged;
        Value value{plain ? kind_of_plain(text) : kind_of(mark_of(mark), tag, text), mark_of(mark),
                    text};
        value.earlier = earlier;
        spend(value.mark, kNodeCost + text.size());
        finish(std::move(value), anchor, tag == kPlain);
    }

    void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                         YAML::EmitterStyle::value) override {
        open(mark_of(mark), tag, "seq", Value::Kind::List, anchor);
    }

    void OnSequenceEnd() override { close(); }

    void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                    YAML::EmitterStyle::value) override {
        open(mark_of(mark), tag, "map", Value::Kind::Map, anchor);
    }

    void OnMapEnd() override { close(); }

private:
    struct Open {
        Value value{};
        YAML::anchor_t anchor = YAML::NullAnchor;
        std::optional<Member> awaiting{};  // its value
        bool merges = false;               // the key awaiting is `<<`
        std::map<std::string, int> lines{};
        std::vector<Value> merged{};
    };

    struct Anchored {
        Value value{};
        std::size_t cost = 0;
    };

    void spend(Mark mark, std::size_t cost) {
        spent_ += cost;
        if (spent_ > kTreeMax) {
            stop(mark, "the document exceeds 16 MiB after expanding its aliases");
        }
    }

    static Value::Kind kind_of(Mark mark, std::string_view tag, std::string_view text) {
        if (tag == kNotPlain || tag.empty()) return Value::Kind::Text;
        const auto type = tag.starts_with(kCore) ? tag.substr(kCore.size()) : std::string_view{};
        if (type == "str") return Value::Kind::Text;
        const auto kind = kind_of_plain(text);
        const bool fits = (type == "int" && kind == Value::Kind::Integer) ||
                          (type == "float" && kind == Value::Kind::Decimal) ||
                          (type == "bool" && kind == Value::Kind::Truth) ||
                          (type == "null" && kind == Value::Kind::Null);
        if (!fits) {
            stop(mark,
                 "tag " + shown(tag) + " is not valid for " + shown(text) +
                     "; expected !!str, !!int, !!float, !!bool or !!null on a value of that type");
        }
        return kind;
    }

    void open(Mark mark, std::string_view tag, std::string_view core, Value::Kind kind,
              YAML::anchor_t anchor) {
        const auto earlier = earlier_of(tag);
        const bool known = tag == kPlain || tag == kNotPlain || tag.empty() ||
                           earlier != Value::Earlier::Merged ||
                           (tag.starts_with(kCore) && tag.substr(kCore.size()) == core);
        if (!known) stop(mark, "tag " + shown(tag) + " is not supported");
        if (stack_.size() >= kDepthMax) stop(mark, "nested deeper than 64 levels");
        if (!stack_.empty() && stack_.back().value.kind == Value::Kind::Map &&
            !stack_.back().awaiting) {
            stop(mark, "a key that is " + std::string{name_of(kind)} + "; keys must be strings");
        }
        spend(mark, kNodeCost);
        stack_.push_back({.value = {kind, mark}, .anchor = anchor});
        stack_.back().value.earlier = earlier;
    }

    void close() {
        auto done = std::move(stack_.back());
        stack_.pop_back();
        for (const auto& from : done.merged) {
            merge(done.value, from);
        }
        finish(std::move(done.value), done.anchor, false);
    }

    // What is there already wins: the map's own keys, then the first of several merged.
    void merge(Value& into, const Value& from) {
        for (const auto& member : from.members) {
            if (into.find(member.key) == nullptr) into.members.push_back(member);
        }
    }

    void finish(Value value, YAML::anchor_t anchor, bool plain) {
        if (anchor != YAML::NullAnchor) anchors_[anchor] = {value, cost_of(value)};
        if (stack_.empty()) {
            root_ = std::move(value);
            return;
        }
        auto& parent = stack_.back();
        if (parent.value.kind == Value::Kind::List) {
            parent.value.items.push_back(std::move(value));
        } else if (!parent.awaiting) {
            begin_member(parent, value, plain);
        } else if (parent.merges) {
            take_merge(parent, std::move(value));
        } else {
            // Nothing has no place of its own; the parser names that of what comes next.
            if (value.kind == Value::Kind::Null) value.mark = parent.awaiting->mark;
            parent.awaiting->value = std::move(value);
            parent.value.members.push_back(std::move(*parent.awaiting));
            parent.awaiting.reset();
        }
    }

    static void begin_member(Open& parent, const Value& key, bool plain) {
        if (key.kind == Value::Kind::Null && key.text.empty()) {
            stop(key.mark, "a key is missing before ':'; keys must be strings");
        }
        if (!key.is_scalar()) stop(key.mark, "a key that is not a string");
        if (key.text.starts_with(kNoBreakSpace)) {
            stop(key.mark,
                 "the indentation contains a no-break space; indent YAML with plain spaces");
        }
        const auto [first, fresh] = parent.lines.emplace(key.text, key.mark.line);
        if (!fresh) {
            stop(key.mark, "key " + shown(key.text) +
                               " is defined twice; the first definition is on line " +
                               std::to_string(first->second) +
                               (key.text == "apiVersion" ? "; separate objects with '---'" : ""));
        }
        parent.merges = plain && key.text == "<<";
        parent.awaiting = Member{key.text, key.mark, {}};
    }

    static void take_merge(Open& parent, Value value) {
        const auto mark = parent.awaiting->mark;
        parent.awaiting.reset();
        const bool one = value.kind == Value::Kind::Map;
        const bool several = value.kind == Value::Kind::List &&
                             std::all_of(value.items.begin(), value.items.end(),
                                         [](const auto& v) { return v.kind == Value::Kind::Map; });
        if (!one && !several) stop(mark, "'<<' requires a map or a list of maps");
        if (one) {
            parent.merged.push_back(std::move(value));
        } else {
            for (auto& item : value.items) {
                parent.merged.push_back(std::move(item));
            }
        }
    }

    Value root_{};
    std::vector<Open> stack_{};
    std::map<YAML::anchor_t, Anchored> anchors_{};
    std::size_t spent_ = 0;
};

// Returns the first line of a document that exceeds kFileMax, or 0.
int line_of_large_document(std::string_view text) {
    for (std::size_t start = 0, at = 0; at < text.size(); ++at) {
        if (text[at] == '\n' && is_one_of(text.substr(at + 1, 4), {"---\n", "---\r", "--- "}))
            start = at + 1;
        if (at < start + kFileMax) continue;
        return 1 + static_cast<int>(std::ranges::count(text.substr(0, start), '\n'));
    }
    return 0;
}

std::vector<Value> parse(const std::string& text, std::size_t documents_max) {
    std::istringstream in{text};
    YAML::Parser parser{in};
    Builder builder;  // One for all documents, so that they share its budget.
    std::vector<Value> out;
    // Empty documents count too: the parser yields them without end for some malformed files.
    for (std::size_t count = 1; parser.HandleNextDocument(builder); ++count) {
        auto document = builder.take();
        if (count > documents_max) {
            stop(document.mark, "more than " + std::to_string(documents_max) +
                                    " documents, or a stray ',' outside brackets");
        }
        if (is_said(document)) out.push_back(std::move(document));
    }
    if (out.empty()) out.emplace_back();
    return out;
}

}  // namespace

Value::Kind kind_of_plain(std::string_view text) {
    if (text.empty() || is_one_of(text, {"~", "null", "Null", "NULL"})) return Value::Kind::Null;
    if (is_one_of(text, {"true", "True", "TRUE", "false", "False", "FALSE"})) {
        return Value::Kind::Truth;
    }
    if (all_of(without_sign(text), is_digit) ||
        (text.starts_with("0o") && all_of(text.substr(2), is_octal)) ||
        (text.starts_with("0x") && all_of(text.substr(2), is_hex))) {
        return Value::Kind::Integer;
    }
    if (is_decimal(text) || is_one_of(text, {".nan", ".NaN", ".NAN"})) return Value::Kind::Decimal;
    return Value::Kind::Text;
}

Checked<std::vector<Value>> parse_yaml_documents(const std::string& file) {
    if (file.size() > kFileMax) return refuse({}, "larger than 1 MiB");
    return parse_yaml_stream(file, 256);
}

Checked<std::vector<Value>> parse_yaml_stream(const std::string& file, std::size_t documents_max) {
    if (file.size() > kStreamMax) return refuse({}, "larger than 8 MiB");
    const auto text = api::plain_text(file);
    if (const int line = file.size() > kFileMax ? line_of_large_document(text) : 0; line != 0)
        return refuse({line, 1}, "this document is larger than 1 MiB");
    if (!is_utf8(text)) return refuse({}, "not UTF-8 text; save it as UTF-8");
    if (text.find('\0') != std::string::npos)
        return refuse({}, "not a text file: it contains a NUL byte");
    try {
        return parse(text, documents_max);
    } catch (const Stop& stopped) {
        return std::unexpected<Problem>{stopped.problem};
    } catch (const YAML::Exception& error) {
        const auto mark = mark_of(error.mark);
        return refuse(mark, api::yaml_cause(text, mark.line, mark.column, error.msg));
    }
}

Checked<Value> parse_yaml(const std::string& file) {
    auto documents = parse_yaml_documents(file);
    if (!documents) return std::unexpected<Problem>{documents.error()};
    if (documents->size() > 1)
        return refuse(documents->at(1).mark, "unexpected second YAML document");
    return std::move(documents->front());
}

}  // namespace shoal::compose

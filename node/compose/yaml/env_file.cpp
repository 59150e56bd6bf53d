#include "node/compose/yaml/env_file.h"

#include "node/api/encoding.h"
#include "node/base/ascii.h"
#include "node/base/utf8.h"

#include <algorithm>
#include <string>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::string_view kBlank = " \t";

bool is_blank(char c) {
    return kBlank.find(c) != std::string_view::npos;
}

bool is_name(std::string_view name) {
    if (name.empty()) return false;
    for (const char c : name) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte <= 0x20 || byte == 0x7F || c == '=' || c == '"' || c == '\'' || c == '#') {
            return false;
        }
    }
    return true;
}

class EnvFileReader {
public:
    EnvFileReader(std::string_view text, EnvFormat format, const Variables& variables,
                  const Variables& earlier, std::vector<Problem>& remarks)
        : text_(text), format_(format), outer_(variables), known_(variables), remarks_(remarks) {
        known_.insert(earlier.begin(), earlier.end());
    }

    Checked<Variables> read() {
        while (!text_.empty()) {
            ++line_;
            if (auto done = read_line(take_line()); !done) {
                return std::unexpected<Problem>{done.error()};
            }
        }
        return std::move(out_);
    }

private:
    std::string_view take_line() {
        const auto end = text_.find('\n');
        auto line = text_.substr(0, end);
        text_.remove_prefix(end == std::string_view::npos ? text_.size() : end + 1);
        if (line.ends_with('\r')) line.remove_suffix(1);
        return line;
    }

    Checked<void> read_line(std::string_view line) {
        line.remove_prefix(std::min(line.find_first_not_of(kBlank), line.size()));
        if (line.empty() || line.starts_with('#')) return {};
        if (format_ == EnvFormat::Quoted && line.starts_with("export ")) {
            line = trim(line.substr(7));
        }
        // "NAME: VALUE" is a line of such files, too.
        const auto equals = line.find_first_of(format_ == EnvFormat::Quoted ? "=:" : "=");
        const auto name = trim(line.substr(0, equals));
        if (!is_name(name)) {
            return refuse({line_, 1}, shown(line.substr(0, equals)) +
                                          " is not a valid variable name; expected NAME=VALUE");
        }
        if (equals == std::string_view::npos) {
            const auto found = known_.find(std::string{name});
            if (found != known_.end()) out_[std::string{name}] = found->second;
            return {};
        }
        auto value = format_ == EnvFormat::Raw ? Checked<std::string>{line.substr(equals + 1)}
                                               : value_of(line.substr(equals + 1));
        if (!value) return std::unexpected<Problem>{value.error()};
        // What is set where the command runs comes first.
        if (!outer_.contains(std::string{name})) known_[std::string{name}] = *value;
        out_[std::string{name}] = std::move(*value);
        return {};
    }

    Checked<std::string> value_of(std::string_view rest) {
        const auto text = trim(rest);
        if (text.starts_with('\'') || text.starts_with('"')) return quoted_value(text);
        for (std::size_t i = 1; i < rest.size(); ++i) {
            if (rest[i] == '#' && is_blank(rest[i - 1])) {
                rest = rest.substr(0, i);
                break;
            }
        }
        if (text.starts_with('#') && trim(rest).empty()) {
            remarks_.push_back({{line_, 1},
                                "the value is empty, but Docker Compose takes the comment for the "
                                "value; put the value that you mean in quotes"});
        }
        return resolved(trim(rest), line_);
    }

    Checked<std::string> quoted_value(std::string_view rest) {
        const char quote = rest.front();
        const int first = line_;
        std::string out;
        rest.remove_prefix(1);
        for (;;) {
            for (std::size_t i = 0; i < rest.size(); ++i) {
                if (rest[i] == quote) return finish(out, quote, rest.substr(i + 1), first);
                const bool escapes = rest[i] == '\\' && i + 1 < rest.size();
                if (escapes && quote == '\'' && rest[i + 1] == quote) {
                    out += rest[++i];
                } else if (escapes && quote == '"') {
                    append_escape(out, rest[++i]);
                } else {
                    out += rest[i];
                }
            }
            if (text_.empty()) break;
            out += '\n';
            ++line_;
            rest = take_line();
        }
        return refuse({first, 1}, std::string{"a quote "} + quote + " that is never closed");
    }

    // A dollar that was escaped stays one.
    static void append_escape(std::string& out, char c) {
        switch (c) {
            case 'n':
                out += '\n';
                return;
            case 'r':
                out += '\r';
                return;
            case 't':
                out += '\t';
                return;
            case '"':
            case '\\':
                out += c;
                return;
            case '$':
                out += "$$";
                return;
            default:
                out += '\\';
                out += c;
                return;
        }
    }

    Checked<std::string> finish(const std::string& value, char quote, std::string_view rest,
                                int first) {
        rest = trim(rest);
        if (!rest.empty() && !rest.starts_with('#')) {
            return refuse({line_, 1}, "text after the closing quote; only a comment may follow");
        }
        if (quote == '\'') return value;
        return resolved(value, first);
    }

    Checked<std::string> resolved(std::string_view text, int line) {
        if (text.find('$') == std::string_view::npos) return std::string{text};
        Interpolation interpolation{known_};
        auto out = interpolation.expand(text);
        if (!out) return refuse({line, 1}, out.error().what);
        for (const auto& [name, mark] : interpolation.unset()) {
            remarks_.push_back({{line, 1},
                                "variable " + shown(name) +
                                    " is not set; defaulting to an empty string; use single quotes "
                                    "for a literal '$'"});
        }
        made_ += out->size();
        if (made_ > (4U << 20U)) return refuse({line, 1}, "variables expand to more than 4 MiB");
        return out;
    }

    std::string_view text_;
    EnvFormat format_;
    const Variables& outer_;
    Variables known_;
    std::vector<Problem>& remarks_;
    Variables out_{};
    int line_ = 0;
    std::size_t made_ = 0;
};

}  // namespace

Checked<Variables> parse_env_file(std::string_view file, EnvFormat format,
                                  const Variables& variables, std::vector<Problem>& remarks,
                                  const Variables& earlier) {
    const auto text = api::plain_text(file);
    if (!is_utf8(text)) return refuse({}, "not UTF-8 text");
    if (text.find('\0') != std::string::npos) return refuse({}, "the file contains a NUL byte");
    return EnvFileReader{text, format, variables, earlier, remarks}.read();
}

}  // namespace shoal::compose

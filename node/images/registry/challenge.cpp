#include "node/images/registry/challenge.h"

#include "node/base/ascii.h"
#include "node/platform/http/text.h"

#include <algorithm>

namespace shoal::host::registry {
namespace {

class Reader {
public:
    explicit Reader(std::string_view text) : rest_(text) {}

    // Goes to the next word; false: there is none.
    bool next() {
        skip(" \t,");
        return !rest_.empty();
    }

    std::string_view word() {
        const auto end = std::find_if_not(rest_.begin(), rest_.end(), [](char c) {
            return http::is_lower_token(lower({&c, 1}));
        });
        const auto out = rest_.substr(0, static_cast<std::size_t>(end - rest_.begin()));
        rest_.remove_prefix(out.size());
        return out;
    }

    // Over an equals sign, if there is one.
    bool equals() {
        skip(" \t");
        if (!rest_.starts_with('=')) return false;
        rest_.remove_prefix(1);
        skip(" \t");
        return true;
    }

    std::string value() {
        if (!rest_.starts_with('"')) return std::string{word()};
        std::string out;
        std::size_t at = 1;
        for (; at < rest_.size() && rest_[at] != '"'; ++at) {
            if (rest_[at] == '\\' && at + 1 < rest_.size()) ++at;
            out += rest_[at];
        }
        rest_.remove_prefix(std::min(at + 1, rest_.size()));
        return out;
    }

    void pass_over() { rest_.remove_prefix(1); }

private:
    void skip(std::string_view those) {
        rest_.remove_prefix(std::min(rest_.find_first_not_of(those), rest_.size()));
    }

    std::string_view rest_;
};

}  // namespace

std::vector<Challenge> parse_challenges(std::string_view header) {
    std::vector<Challenge> out;
    for (Reader reader{header}; reader.next();) {
        const auto word = lower(reader.word());
        if (word.empty()) {
            reader.pass_over();
        } else if (!reader.equals()) {
            out.push_back({word, {}});
        } else if (auto value = reader.value(); !out.empty()) {
            out.back().words.emplace(word, std::move(value));
        }
    }
    return out;
}

}  // namespace shoal::host::registry

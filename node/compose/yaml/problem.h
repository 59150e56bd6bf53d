// A mistake in a file, with its place. Everything that is refused on the way from a Compose file to
// a project ends as one of these.
#pragma once

#include "node/base/result.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::compose {

// A place in a file, counted from 1 as editors do. 0: there is no place, as for a file that is
// missing.
struct Mark {
    int line = 0;
    int column = 0;
    int file = 0;  // the how manieth of those a project is made of
    friend bool operator==(const Mark&, const Mark&) = default;
};

struct Problem {
    Mark mark{};
    std::string what{};  // "what; what is allowed"
    std::string file{};  // its name, where it is not the file that everybody speaks of
    friend bool operator==(const Problem&, const Problem&) = default;
};

template <class T>
using Checked = std::expected<T, Problem>;

[[nodiscard]] inline std::unexpected<Problem> refuse(Mark mark, std::string what) {
    return std::unexpected<Problem>{Problem{mark, std::move(what)}};
}

// "compose.yaml:3:7"
[[nodiscard]] std::string place(std::string_view file, Mark mark);

// "compose.yaml:3:7: what; what is allowed". `file`: for a problem that names none.
[[nodiscard]] std::string to_string(std::string_view file, const Problem& problem);

// Text of a stranger inside a sentence: cut, without control characters, with odd spaces named,
// between quotes.
[[nodiscard]] std::string shown(std::string_view text);

}  // namespace shoal::compose

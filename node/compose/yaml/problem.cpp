#include "node/compose/yaml/problem.h"

#include "node/api/yaml_cause.h"

namespace shoal::compose {
namespace {

constexpr std::size_t kShownMax = 80;

}  // namespace

std::string place(std::string_view file, Mark mark) {
    std::string out{file};
    if (mark.line != 0) {
        out += ":" + std::to_string(mark.line) + ":" + std::to_string(mark.column);
    }
    return out;
}

std::string to_string(std::string_view file, const Problem& problem) {
    return place(problem.file.empty() ? file : problem.file, problem.mark) + ": " + problem.what;
}

std::string shown(std::string_view text) {
    std::string out = "'";
    for (auto rest = text.substr(0, kShownMax); !rest.empty();) {
        if (const auto* space = api::odd_space_at(rest)) {
            out += "<" + std::string{space->name} + ">";
            rest.remove_prefix(space->bytes.size());
            continue;
        }
        const char c = rest.front();
        rest.remove_prefix(1);
        const auto byte = static_cast<unsigned char>(c);
        out.push_back(byte < 0x20 || byte == 0x7F ? '?' : c);
    }
    // Never half a character.
    if (text.size() > kShownMax) {
        while (!out.empty() && (static_cast<unsigned char>(out.back()) & 0x80U) != 0)
            out.pop_back();
        out += "...";
    }
    return out + "'";
}

}  // namespace shoal::compose

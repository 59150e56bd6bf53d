#include "node/base/result.h"

namespace shoal {

std::string_view to_string(Errc code) {
    switch (code) {
        case Errc::Malformed:
            return "malformed";
        case Errc::TooLarge:
            return "too_large";
        case Errc::NotFound:
            return "not_found";
        case Errc::Conflict:
            return "conflict";
        case Errc::Refused:
            return "refused";
        case Errc::Denied:
            return "denied";
        case Errc::Unavailable:
            return "unavailable";
        case Errc::TimedOut:
            return "timed_out";
        case Errc::Full:
            return "full";
        case Errc::Io:
            return "io";
    }
    return "unknown";
}

std::pair<std::string, std::string> field_and_problem(const Error& error) {
    const std::string& text = error.detail;
    const auto end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.[]");
    if (error.code != Errc::Malformed || end == std::string::npos || text.substr(end, 2) != ": ") {
        return {"", text};
    }
    return {text.substr(0, end), text.substr(end + 2)};
}

}  // namespace shoal

// Result<T>: a value, or the reason there is none.
//
// For everything that can go wrong without shoal being wrong: bytes from the network, the disk,
// configuration, containerd.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>

namespace shoal {

enum class Errc {
    Malformed,    // bytes or text that mean nothing
    TooLarge,     // within the grammar, over a limit
    NotFound,     //
    Conflict,     // exists already, or changed meanwhile
    Refused,      // understood and declined
    Denied,       // the caller may not
    Unavailable,  // may work later or elsewhere
    TimedOut,     //
    Full,         // no space left
    Io,           // the operating system said no
};

enum class Cause : std::uint8_t;  // see cause.h

struct Error {
    Errc code = Errc::Io;
    std::string detail{};  // For a person; code decides, never the text.
    Cause cause{};         // for callers that the code does not tell enough

    friend bool operator==(const Error&, const Error&) = default;
};

template <class T>
using Result = std::expected<T, Error>;

// `return fail(Errc::NotFound, "no such node: " + name);`
[[nodiscard]] inline std::unexpected<Error> fail(Errc code, std::string detail, Cause cause = {}) {
    return std::unexpected<Error>{Error{code, std::move(detail), cause}};
}

[[nodiscard]] inline std::unexpected<Error> fail(Error error) {
    return std::unexpected<Error>{std::move(error)};
}

// An error about one field of the input has the form "FIELD: PROBLEM", where FIELD is a path such
// as "probes[0].interval_ms". Returns both parts; FIELD is empty for any other error.
[[nodiscard]] std::pair<std::string, std::string> field_and_problem(const Error& error);

[[nodiscard]] std::string_view to_string(Errc code);

}  // namespace shoal

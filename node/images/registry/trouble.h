// Why one server did not give what it was asked for: decides whether it is asked again, or another
// one.
#pragma once

#include "node/base/result.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

namespace shoal::host::registry {

enum class Why : std::uint8_t {
    Ended,      // nobody wants it any more
    Here,       // this node's disk or settings; `here` says what
    Unreached,  // no connection
    Broken,     // a connection that broke or stalled, an error of the server's own
    Busy,       // asks to be left alone until `wait` is over
    Limited,    // had too many requests, and does not say for how long
    Absent,     // has no such thing, or does not say so to strangers
    Login,      // does not accept the login
    Untrusted,  // not proven to be who was meant
    Wrong,      // says what cannot be true, or too much of it
};

// What the user can change so that the server gives what it was asked for.
enum class Remedy : std::uint8_t { None, Login, Insecure };

struct Trouble {
    Why why = Why::Broken;
    std::string detail{};  // "registry.example: connection refused"
    std::chrono::seconds wait{0};
    Errc here = Errc::Io;
    Remedy remedy = Remedy::None;
    std::string advice{};  // the remedy as a command; see advice.h
};

template <class T>
using Outcome = std::expected<T, Trouble>;

[[nodiscard]] inline std::unexpected<Trouble> trouble(Why why, std::string detail) {
    return std::unexpected<Trouble>{Trouble{why, std::move(detail), {}, {}}};
}

[[nodiscard]] inline std::unexpected<Trouble> trouble(Trouble known) {
    return std::unexpected<Trouble>{std::move(known)};
}

// What went wrong on this node and not at a server.
[[nodiscard]] inline std::unexpected<Trouble> trouble_here(Error error) {
    return std::unexpected<Trouble>{Trouble{Why::Here, std::move(error.detail), {}, error.code}};
}

// May asking again help, without anybody changing anything?
[[nodiscard]] constexpr bool may_pass(Why why) {
    return why == Why::Unreached || why == Why::Broken || why == Why::Busy || why == Why::Limited;
}

[[nodiscard]] constexpr Errc code_of(const Trouble& trouble) {
    switch (trouble.why) {
        case Why::Here:
            return trouble.here;
        case Why::Absent:
            return Errc::NotFound;
        case Why::Login:
            return Errc::Denied;
        case Why::Untrusted:
        case Why::Wrong:
            return Errc::Refused;
        case Why::Ended:
        case Why::Unreached:
        case Why::Broken:
        case Why::Busy:
        case Why::Limited:
            break;
    }
    return Errc::Unavailable;
}

}  // namespace shoal::host::registry

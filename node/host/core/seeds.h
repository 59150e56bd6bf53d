// The addresses a node was told to join through: resolved anew each time they are asked for, with
// what became of the last try, for the person who waits.
#pragma once

#include "node/base/endpoint.h"
#include "node/base/result.h"

#include <asio/io_context.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

struct SeedTry {
    std::string address{};  // as it was given
    std::vector<Endpoint> resolved{};
    std::string error{};    // of the last try; empty: none yet, or it answered
    bool rejected = false;  // a member there turned this node away
    bool asking = false;    // the system's resolver, for the name

    [[nodiscard]] bool leads_to(const Endpoint& at) const {
        return std::find(resolved.begin(), resolved.end(), at) != resolved.end();
    }
};

// "HOST", "HOST:PORT", "[V6]:PORT" -> host and port, the default one if there is none.
struct HostPort {
    std::string host{};
    std::uint16_t port = 0;
};

[[nodiscard]] Result<HostPort> parse_host_port(const std::string& text, std::uint16_t default_port);

inline constexpr std::uint16_t kDefaultPort = 7373;

// All addresses of a name. Takes its time: half a minute where no name server answers.
[[nodiscard]] Result<std::vector<Endpoint>> ask_system(const HostPort& at);

// An address behind the first of these names that has one, if that is known soon.
[[nodiscard]] std::optional<Endpoint> look_up_soon(const std::vector<HostPort>& names,
                                                   std::chrono::milliseconds wait);

class Seeds {
public:
    using Resolved = std::function<void(const std::vector<Endpoint>&)>;
    // Looks up a name, as ask_system does. It may block, and is called on a thread of its own.
    using LookUp = std::function<Result<std::vector<Endpoint>>(const HostPort&)>;

    Seeds(asio::io_context& loop, const std::vector<std::string>& addresses,
          LookUp look_up = ask_system);
    ~Seeds();
    Seeds(const Seeds&) = delete;
    Seeds& operator=(const Seeds&) = delete;

    // Calls back later, once for each seed, with the addresses it leads to: none waits for a name
    // that takes long. One still being looked up is not asked for again.
    void resolve(const Resolved& done);

    // The result of an attempt. A rejection says more than the silence of another address of the
    // same name.
    void note_silent(const Endpoint& at, const std::string& error);
    void note_rejected(const Endpoint& at, const std::string& error);

    [[nodiscard]] const std::vector<SeedTry>& tries() const { return tries_; }

private:
    struct Door;

    void look_up(std::size_t seed, const HostPort& at, const Resolved& done);
    void take(std::size_t seed, const Result<std::vector<Endpoint>>& found, const Resolved& done);

    std::vector<SeedTry> tries_;
    LookUp look_up_;
    std::shared_ptr<Door> door_;
};

}  // namespace shoal::host

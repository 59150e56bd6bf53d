#include "node/host/core/seeds.h"

#include "node/base/ascii.h"
#include "node/platform/sys/address.h"
#include "node/platform/sys/contain.h"

#include <asio/ip/udp.hpp>
#include <asio/post.hpp>

#include <future>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

namespace shoal::host {

// Through it a thread that has looked up a name comes back to the loop, unless its Seeds are gone.
struct Seeds::Door {
    explicit Door(asio::io_context& at) : loop(at) {}

    asio::io_context& loop;
    std::mutex mutex{};
    bool open = true;
};

Result<HostPort> parse_host_port(const std::string& text, std::uint16_t default_port) {
    const std::string valid = "'" + text + "' is not HOST or HOST:PORT";
    if (text.empty() || text.size() > 260) return fail(Errc::Malformed, valid);
    HostPort out{text, default_port};
    const bool bracketed = text.front() == '[';
    const auto close = text.find(']');
    if (bracketed && close == std::string::npos) return fail(Errc::Malformed, valid);
    const auto colon = text.rfind(':');
    const bool one_colon = colon != std::string::npos && text.find(':') == colon;
    const bool has_port = bracketed ? colon > close && colon != std::string::npos : one_colon;
    if (has_port) {
        out.port = parse_number<std::uint16_t>(text.substr(colon + 1)).value_or(0);
        if (out.port == 0) {
            return fail(Errc::Malformed, valid + "; a port is 1 to 65535");
        }
        out.host = text.substr(0, colon);
    }
    if (bracketed) out.host = text.substr(1, close - 1);
    if (out.host.empty()) return fail(Errc::Malformed, valid);
    return out;
}

Result<std::vector<Endpoint>> ask_system(const HostPort& at) {
    asio::io_context unused;
    asio::error_code error;
    std::vector<Endpoint> out;
    for (const auto& result :
         asio::ip::udp::resolver{unused}.resolve(at.host, std::to_string(at.port), error)) {
        out.push_back(to_endpoint(result.endpoint()));
    }
    if (error) return fail(Errc::Unavailable, error.message());
    return out;
}

// The system's resolver cannot be called off: what is late speaks to nobody.
std::optional<Endpoint> look_up_soon(const std::vector<HostPort>& names,
                                     std::chrono::milliseconds wait) {
    if (names.empty()) return std::nullopt;
    auto found = std::make_shared<std::promise<std::optional<Endpoint>>>();
    auto answer = found->get_future();
    const bool asked = contain("looking up a name", [&] {
        std::thread{[found, names] {
            for (const auto& name : names) {
                const auto all = ask_system(name);
                if (all && !all->empty()) return found->set_value(all->front());
            }
            found->set_value(std::nullopt);
        }}.detach();
    });
    if (!asked) return std::nullopt;
    if (answer.wait_for(wait) != std::future_status::ready) return std::nullopt;
    return answer.get();
}

Seeds::Seeds(asio::io_context& loop, const std::vector<std::string>& addresses, LookUp look_up)
    : look_up_(std::move(look_up)), door_(std::make_shared<Door>(loop)) {
    for (const auto& address : addresses) {
        tries_.push_back({.address = address});
    }
}

Seeds::~Seeds() {
    const std::lock_guard lock{door_->mutex};
    door_->open = false;
}

void Seeds::resolve(const Resolved& done) {
    for (std::size_t seed = 0; seed < tries_.size(); ++seed) {
        SeedTry& one = tries_[seed];
        if (one.asking) continue;
        const auto at = parse_host_port(one.address, kDefaultPort);
        if (!at) {
            one.error = at.error().detail;
            continue;
        }
        one.asking = true;
        look_up(seed, *at, done);
    }
}

// The system's resolver takes half a minute where no name server answers, and cannot be called off:
// its thread is left to itself, so that neither the other seeds nor the end of the process wait.
void Seeds::look_up(std::size_t seed, const HostPort& at, const Resolved& done) {
    const auto ask = [this, seed, done, at, door = door_, look_up = look_up_] {
        auto found = look_up(at);
        const std::lock_guard lock{door->mutex};
        if (!door->open) return;
        asio::post(door->loop, [this, seed, done, door, found = std::move(found)] {
            if (door->open) take(seed, found, done);
        });
    };
    if (to_address(at.host)) return ask();
    try {
        std::thread{ask}.detach();
    } catch (const std::system_error& wrong) {
        const auto why = std::string{"no thread could be started: "} + wrong.what();
        asio::post(door_->loop, [this, seed, done, door = door_, why] {
            if (door->open) take(seed, fail(Errc::Unavailable, why), done);
        });
    }
}

void Seeds::take(std::size_t seed, const Result<std::vector<Endpoint>>& found,
                 const Resolved& done) {
    SeedTry& one = tries_[seed];
    one.asking = false;
    one.rejected = false;
    if (one.resolved.empty()) one.error.clear();  // of the name, not of who answers to it
    one.resolved = found ? *found : std::vector<Endpoint>{};
    if (!found) one.error = "cannot be resolved: " + found.error().detail;
    done(one.resolved);
}

void Seeds::note_silent(const Endpoint& at, const std::string& error) {
    for (SeedTry& one : tries_) {
        if (!one.rejected && one.leads_to(at)) one.error = error;
    }
}

void Seeds::note_rejected(const Endpoint& at, const std::string& error) {
    for (SeedTry& one : tries_) {
        if (!one.leads_to(at)) continue;
        one.error = error;
        one.rejected = true;
    }
}

}  // namespace shoal::host

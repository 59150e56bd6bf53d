// Made-up weather between hosts: delay, loss, doubling, corruption, and who can reach whom.
//
// It only answers questions; the cluster schedules what follows from the answers.
#pragma once

#include "node/base/random.h"
#include "node/base/time.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace shoal::chaos {

using Host = std::uint32_t;

struct Weather {
    Duration delay_min = std::chrono::microseconds{200};
    Duration delay_max = std::chrono::milliseconds{5};
    std::uint32_t spike_per_million = 2'000;  // a packet that takes up to a hundred times as long
    std::uint32_t loss_per_million = 0;
    std::uint32_t duplicate_per_million = 0;
    std::uint32_t corrupt_per_million = 0;
};

// What becomes of a connection that one host asks another for.
enum class Call : std::uint8_t { Passes, Refused, Dropped };

class Network {
public:
    Network(const Weather& weather, Random random) : weather_(weather), random_(random) {}

    // ---- who reaches whom

    // Hosts of different groups do not hear each other; hosts not named are in group 0.
    void partition(const std::map<Host, std::uint32_t>& groups) {
        groups_ = groups;
        ++changes_;
    }

    // `from` no longer reaches `to`; the way back stays.
    void block(Host from, Host to) {
        blocked_.insert({from, to});
        ++changes_;
    }

    // Firewalls between the two let datagrams pass and treat every call like this.
    void wall(Host one, Host other, Call call) {
        walls_.insert_or_assign(std::minmax(one, other), call);
        ++changes_;
    }

    // Nothing arrives at the host's own address. It only gets replies to the source of its
    // datagrams.
    void hide_behind_nat(Host host) {
        behind_nat_.insert(host);
        ++changes_;
    }

    [[nodiscard]] bool is_behind_nat(Host host) const { return behind_nat_.contains(host); }

    // How many of a million packets to and from one host are lost, besides those that the weather
    // loses.
    struct Trouble {
        std::uint32_t in = 0;
        std::uint32_t out = 0;
    };

    void trouble(Host host, const Trouble& trouble) {
        troubled_.insert_or_assign(host, trouble);
        ++changes_;
    }

    [[nodiscard]] Trouble trouble_of(Host host) const {
        const auto found = troubled_.find(host);
        return found == troubled_.end() ? Trouble{} : found->second;
    }

    void heal() {
        groups_.clear();
        blocked_.clear();
        walls_.clear();
        behind_nat_.clear();
        troubled_.clear();
        ++changes_;
    }

    void set_weather(const Weather& weather) {
        weather_ = weather;
        ++changes_;
    }

    // How many of the changes above there were so far.
    [[nodiscard]] std::uint64_t changes() const { return changes_; }

    [[nodiscard]] const Weather& weather() const { return weather_; }

    [[nodiscard]] bool reaches(Host from, Host to) const {
        return !blocked_.contains({from, to}) && group(from) == group(to);
    }

    // What the network does to a call. It does not know whether anybody listens there.
    [[nodiscard]] Call call(Host from, Host to) const {
        if (!reaches(from, to) || !reaches(to, from) || is_behind_nat(to)) return Call::Dropped;
        const auto wall = walls_.find(std::minmax(from, to));
        return wall == walls_.end() ? Call::Passes : wall->second;
    }

    [[nodiscard]] bool whole() const {
        return groups_.empty() && blocked_.empty() && walls_.empty() && troubled_.empty() &&
               behind_nat_.empty();
    }

    // ---- what happens to one packet

    struct Fate {
        std::vector<Duration> arrivals{};  // none: lost; two: doubled
        bool corrupted = false;
    };

    [[nodiscard]] Fate datagram(Host from, Host to);
    // Draws whether a single packet is lost between two hosts that reach each other.
    [[nodiscard]] bool loses(Host from, Host to);
    // A stream retransmits: it is late instead of lost.
    [[nodiscard]] Duration stream_delay();
    [[nodiscard]] Duration delay();

private:
    [[nodiscard]] std::uint32_t group(Host host) const {
        const auto found = groups_.find(host);
        return found == groups_.end() ? 0 : found->second;
    }

    Weather weather_;
    Random random_;
    std::map<Host, std::uint32_t> groups_;
    std::set<std::pair<Host, Host>> blocked_;
    std::map<std::pair<Host, Host>, Call> walls_;  // the lower host first
    std::map<Host, Trouble> troubled_;
    std::set<Host> behind_nat_;
    std::uint64_t changes_ = 0;
};

}  // namespace shoal::chaos

// Thousands of membership machines in made-up weather, and nothing else of a node.
//
// The same driver loop as chaos/cluster, without store, placement and containers. A run depends on
// its options and its seed alone.
//
// What is assumed of the world: every node holds open streams to all others up to 64 nodes, above
// that to about nine, as a broadcast tree does. A process that dies on a living host breaks them at
// once; a host that dies, when the kernels give up (10 s). A stopped process receives nothing; its
// kernel keeps the first 512 datagrams.
#pragma once

#include "chaos/crowd/events.h"
#include "chaos/crowd/shelf.h"
#include "chaos/crowd/views.h"
#include "chaos/network.h"
#include "chaos/sim_signer.h"
#include "membership/membership.h"
#include "node/base/trace.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::chaos {

struct CrowdOptions {
    Host nodes = 3;
    Host seeds = 2;  // the first nodes; each of them has the others
    Weather weather{.spike_per_million = 100};
    membership::Config membership{};
    bool wire = false;           // every message goes through the codec
    bool trace = false;          // fingerprint of every step; costs about as much as the machines
    bool disks = true;           // without, every process starts with an empty one
    std::optional<Host> tell{};  // of whom each changed belief is printed
};

enum class Power : std::uint8_t { On, AgentDown, HostDown };

struct Person {
    explicit Person(Host host) : signer(host + 1), id(signer.id_of(signer.public_key())) {}

    SimSigner signer;
    NodeId id;
    Endpoint endpoint{};
    std::unique_ptr<membership::Membership> machine{};
    Power power = Power::HostDown;
    bool paused = false;
    bool left = false;
    std::uint32_t process = 0;  // counts its processes
    membership::BootNonce boot = 0;
    Instant armed_for = kNever;
    Instant changed{};  // when it last died, woke, or was cut off or reconnected
    std::vector<Host> streams{};
    std::deque<membership::Input> backlog{};
    std::size_t datagrams = 0;  // of the backlog

    [[nodiscard]] bool runs() const { return machine != nullptr; }
};

// When a loss was known. Verdict: AGENT_DOWN or DEAD; missed: these or UNREACHABLE.
struct Vigil {
    Instant since{};
    std::optional<Duration> first_verdict{};
    std::optional<Duration> all_verdict{};
    std::optional<Duration> first_missed{};
    std::optional<Duration> all_missed{};
};

class Crowd {
public:
    Crowd(const CrowdOptions& options, std::uint64_t seed);

    // ---- time
    [[nodiscard]] Instant now() const { return now_; }

    void run_for(Duration duration);
    // Looks every `cadence`; false if it did not come true in time.
    bool run_until(const std::function<bool()>& done, Duration limit,
                   Duration cadence = std::chrono::milliseconds{100});

    // ---- processes and hosts
    void boot(Host host);
    void boot_all();
    void kill_agent(Host host);  // the host lives and refuses connections
    void kill_host(Host host);   // silence
    void pause(Host host);
    void resume(Host host);
    void leave(Host host);

    void wipe(Host host) { shelf_.wipe(host); }

    void write(Host host, const Batch& batch) { shelf_.write(host, batch); }

    void copy_disk(Host from, Host to) { shelf_.copy(from, to); }

    // ---- the network
    void partition(const std::map<Host, std::uint32_t>& groups);
    void block(Host from, Host to);
    void wall(Host one, Host other, Call call);
    // Whoever lacks a stream calls again, as a store does, and learns that it is broken.
    void call_again();
    void trouble(Host host, const Network::Trouble& trouble);

    void weather(const Weather& weather) { network_.set_weather(weather); }

    void heal();

    // ---- what came of it
    [[nodiscard]] const std::vector<Person>& people() const { return people_; }

    [[nodiscard]] const Views& views() const { return views_; }

    void forget_losses() { views_.forget_losses(); }

    // All see all that run as ALIVE, and nobody else as present.
    [[nodiscard]] bool views_are_true() const { return !untruth(); }

    // One view that is not, for people.
    [[nodiscard]] std::optional<std::string> untruth() const;

    void watch(Host host) { vigils_.insert_or_assign(host, Vigil{now_}); }

    [[nodiscard]] const std::map<Host, Vigil>& vigils() const { return vigils_; }

    void forget_vigils() { vigils_.clear(); }

    // Lives, and a majority of the others and it hear each other.
    [[nodiscard]] bool well(Host host) const;

    // Processes certified dead though they were well; counted once however many believe it.
    [[nodiscard]] std::size_t false_deaths() const { return false_deaths_; }

    // One node found one other unreachable though it was well and both reached each other.
    [[nodiscard]] std::uint64_t false_unreachables() const { return false_unreachables_; }

    // Times somebody long gone was believed present again.
    [[nodiscard]] std::uint64_t ghosts() const { return ghosts_; }

    // As datagrams and stream frames, sealed; without the headers of IP, UDP and TCP.
    [[nodiscard]] std::uint64_t bytes_sent() const { return bytes_sent_; }

    [[nodiscard]] std::uint64_t trace() const { return trace_.value(); }

    [[nodiscard]] std::uint64_t steps() const { return steps_; }

private:
    void step(Host host, const membership::Input& input);
    void arm(Host host);
    void feed(const Event& event, Parcel parcel);
    void process_died(Host host, bool host_too);

    void reconnected(Host host) { people_[host].changed = now_; }

    void carry_out(Host from, membership::Send& effect);
    void carry_out(Host from, membership::SendStream& effect);
    void carry_out(Host from, membership::ResolveSeeds& effect);
    void carry_out(Host from, membership::ProbeStream& effect);
    void carry_out(Host from, membership::Persist& effect);
    void carry_out(Host from, membership::MemberChanged& effect);
    void carry_out(Host from, membership::Notice& effect);
    void carry_out(Host from, membership::MustStop& effect);

    void judge(Host who, Host whom, const membership::MemberChanged& change);
    void note(Host whom);
    void count(const membership::Message& message, bool stream);
    [[nodiscard]] membership::Message through_the_wire(membership::Message message) const;
    [[nodiscard]] Call call(Host from, Host to) const;
    [[nodiscard]] std::optional<Host> host_at(const Endpoint& endpoint) const;
    [[nodiscard]] std::optional<Host> host_of(const NodeId& id) const;
    void answer(Host host, Duration wait, membership::Input input);

    CrowdOptions options_;
    Random random_;
    Network network_;
    Events events_;
    Shelf shelf_;
    std::vector<Person> people_;
    std::vector<std::pair<NodeId, Host>> by_id_;
    Views views_;
    Instant now_{};
    std::uint32_t minds_ = 0;  // how many processes run and are not paused
    std::map<Host, Vigil> vigils_;
    std::size_t false_deaths_ = 0;
    // Processes under an incarnation that somebody took for dead.
    std::set<std::tuple<Host, membership::BootNonce, membership::Incarnation>> judged_;
    std::uint64_t false_unreachables_ = 0;
    std::uint64_t ghosts_ = 0;
    std::uint64_t bytes_sent_ = 0;
    std::uint64_t datagrams_ = 0;
    std::uint64_t steps_ = 0;
    TraceHash trace_;
};

}  // namespace shoal::chaos

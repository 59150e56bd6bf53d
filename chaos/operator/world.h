// The World answers what is really the case on the simulated machines: which of them run and reach
// each other, where containers and data are, and which moves the holders have announced.
#pragma once

#include "chaos/cluster.h"
#include "chaos/operator/sequence.h"
#include "chaos/scenarios/volume_oracle.h"
#include "placement/model/copy_records.h"

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::chaos::ops {

using namespace std::chrono_literals;

// A side is a set of running agents that reach each other and no other agent.
using Side = std::vector<Host>;

struct Replica {
    Host host = 0;
    placement::SlotId slot{};
    const Container* container = nullptr;  // valid until the cluster runs on
};

struct Move {
    Host from = 0;
    Host to = 0;
    placement::GroupPhase phase = placement::GroupPhase::Open;
    Instant began{};
    Instant ended = kNever;
};

// This is the last complete round that a machine has fetched.
struct Round {
    Host host = 0;
    Host source = 0;
    Instant began{};
    std::uint64_t instance = 0;  // of the agent that fetched it
};

struct Outage {
    Verb cause = Verb::PowerOff;  // or Shutdown, or Cut
    Host host = 0;
    Instant began{};
    bool was_announced = false;  // The machine had begun to shut down or to leave.
    Instant ended = kNever;
};

[[nodiscard]] job::VolumeId volume_of(const Service& service);
[[nodiscard]] std::string hook_of(const std::string& service);
[[nodiscard]] bool is_hook(const std::string& job);
[[nodiscard]] std::int64_t cpus_of(const Container& container);

class World final : public Observer {
public:
    World(const Sequence& sequence, Cluster& cluster, VolumeOracle& contents);

    [[nodiscard]] const Sequence& sequence() const { return sequence_; }

    [[nodiscard]] Instant now() const { return cluster_.now(); }

    [[nodiscard]] const Machine& machine(Host host) const { return *cluster_.machines()[host]; }

    [[nodiscard]] const std::string& name(Host host) const { return machine(host).facts.name; }

    [[nodiscard]] const HostFiles& files(Host host) const { return contents_.files(host); }

    // ---- machines

    // Returns the machines that have neither left nor been forgotten.
    [[nodiscard]] std::vector<Host> members() const;
    [[nodiscard]] std::vector<Side> sides() const;
    // Returns for how long both agents have run and reached each other, if they do.
    [[nodiscard]] std::optional<Duration> linked_for(Host one, Host other) const;
    // Returns whether all members have been on one side for that long.
    [[nodiscard]] bool is_whole(Duration duration = {}) const;
    // Returns Shutdown or Leave while the machine does that.
    [[nodiscard]] std::optional<Verb> departure(Host host) const;

    [[nodiscard]] const std::vector<Outage>& outages() const { return outages_; }

    // Returns why the machine is off, or null.
    [[nodiscard]] const Outage* absence(Host host) const;
    [[nodiscard]] bool was_cut_since(Instant since) const;

    [[nodiscard]] bool rounds_fail() const { return rounds_fail_; }

    // ---- containers and data

    [[nodiscard]] std::vector<Replica> replicas(const std::string& job) const;

    // Returns when a service's container that does not crash has last started or stopped.
    [[nodiscard]] Instant last_change() const { return last_change_; }

    // Returns the machine with the volume's directory that has last written to it, or begun to
    // install it.
    [[nodiscard]] std::optional<Host> holder(const job::VolumeId& volume) const;
    // Returns the members with a complete copy that they have fetched from the present holder.
    [[nodiscard]] std::vector<Round> standbys(const job::VolumeId& volume) const;
    // Returns the present or the last move, or null.
    [[nodiscard]] const Move* last_move(const job::VolumeId& volume) const;
    [[nodiscard]] const Move* active_move(const job::VolumeId& volume) const;

    [[nodiscard]] bool crashes(const std::string& job) const { return crashing_.contains(job); }

    // ---- what the player tells

    void begin_outage(Verb cause, Host host);
    void end_absence(Host host);
    void begin_departure(Verb kind, Host host);

    void fail_rounds() { rounds_fail_ = true; }

    void crash(const std::string& job) { crashing_.insert(job); }

    // Ends cuts, crashes and failing rounds.
    void heal();

    void stepped(Instant now, const Machine& m, const agent::Input& input,
                 const agent::Effects& effects) override;
    void container_runs(Instant now, const Machine& m, const placement::ContainerId& id) override;

private:
    void note_change(const std::string& job);
    void note_exit(const Machine& m, const std::string& job);
    void note_task(const Machine& m, const agent::CopyTask& task);
    void note_result(const agent::CopyTaskDone& done);
    void note_group(const Machine& m, const placement::GroupRecord& group);
    [[nodiscard]] std::optional<Host> host_of(const NodeId& node) const;

    const Sequence& sequence_;
    Cluster& cluster_;
    VolumeOracle& contents_;
    std::vector<Outage> outages_;
    std::map<Host, std::pair<Verb, std::uint64_t>> departures_;  // with the agent's instance
    std::map<job::VolumeId, Move> moves_;
    std::map<placement::CopyId, std::pair<job::VolumeId, Round>> fetches_;  // under way
    std::map<job::VolumeId, std::map<placement::CopyId, Round>> rounds_;
    std::map<job::VolumeId, std::pair<Host, std::uint32_t>> installs_;  // with the last write then
    std::set<std::string> crashing_;
    Instant last_change_{};
    bool rounds_fail_ = false;
};

}  // namespace shoal::chaos::ops

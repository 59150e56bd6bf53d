// What the hosts do with volumes: their containers write, and they carry out each CopyTask one
// directory at a time, so that a crash or a failure can come between any two.
#pragma once

#include "chaos/scenarios/volume_oracle.h"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace shoal::chaos {

class VolumeHosts final : public Observer {
public:
    // What happens to a copy: a task begins or has changed a directory, or a record is written.
    struct Event {
        Host host = 0;
        std::optional<placement::CopyTaskKind> task{};
        bool changed_directory = false;
    };

    struct Conditions {
        std::uint64_t failure_percent = 0;  // of each step of a task
        std::uint64_t transfer_ms = 300;    // at most
        bool rounds_fail = false;
        std::optional<Host> without_gateway{};
        std::function<void(const Event&)> on_event{};  // It must not step or kill an agent.
    };

    VolumeHosts(Cluster& cluster, Oracles& oracles, VolumeOracle& contents, Random random);

    [[nodiscard]] Conditions& conditions() { return conditions_; }

    // The number of the last request that an agent has got.
    [[nodiscard]] std::uint64_t last_request() const { return requests_; }

    void request(Host host, agent::CopyRequest request);
    // Reports the directories to the agent. Returns false if a replica must not start with them.
    bool examine(Host host, const std::vector<job::VolumeId>& volumes, bool accepted = false);
    [[nodiscard]] bool has_unanswered_request() const;

    void stepped(Instant now, const Machine& m, const agent::Input& input,
                 const agent::Effects& effects) override;
    void container_runs(Instant now, const Machine& m, const placement::ContainerId& id) override;

private:
    struct Task {
        Host host = 0;
        std::uint64_t instance = 0;
        agent::CopyTask order{};
        std::optional<Directories> round{};  // Fetch: what the holder has sent
        bool arrived = false;
        bool aborted = false;
    };

    // Nothing while the task goes on, and then its error, which is empty on success.
    using Outcome = std::optional<std::string>;

    void keep_writing();
    void register_copies(Host host);
    void observe(const Machine& m, const agent::Effect& effect);
    void notify(const Event& event) const;
    void begin(const Machine& m, const agent::CopyTask& order);
    void schedule(const std::shared_ptr<Task>& task);
    Outcome advance(Machine& m, Task& task);
    Outcome read_round(const Machine& m, Task& task);
    Outcome fetch(const Machine& m, Task& task);
    Outcome verify(const Machine& m, const Task& task);
    Outcome rename_next(Machine& m, const Task& task);
    bool apply_next(const Machine& m, const Task& task);

    Cluster& cluster_;
    Oracles& oracles_;
    VolumeOracle& contents_;
    Random random_;
    Conditions conditions_;
    std::map<placement::CopyId, std::shared_ptr<Task>> tasks_;
    std::map<std::uint64_t, std::pair<Host, std::uint64_t>> unanswered_;  // by which process
    std::uint64_t requests_ = 0;
};

}  // namespace shoal::chaos

// A sequence describes a cluster, its projects, and the commands and faults that they go through.
// README.md describes its text form.
#pragma once

#include "node/base/result.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::chaos::ops {

struct Node {
    std::string name{};
    std::uint32_t cpus = 4;
    bool is_older = false;  // It has the level of the last release.
    friend bool operator==(const Node&, const Node&) = default;
};

enum class Standby : std::uint8_t { None, Manual, Automatic, Unwitnessed };

inline constexpr std::array<std::string_view, 4> kStandbyNames{"none", "manual", "auto",
                                                               "unwitnessed"};

// A service, or a batch if it has tasks.
struct Service {
    std::string name{};  // "shop/db"
    std::uint32_t cpus = 1;
    std::uint32_t replicas = 1;
    std::int32_t priority = 0;
    std::string volume{};
    Standby standby = Standby::None;
    std::string after{};  // a service of the same project, without the project's name
    std::uint32_t hook_seconds = 0;
    std::uint32_t start_seconds = 0;  // until its health check passes; 0: it has none
    std::uint32_t tasks = 0;
    std::uint32_t task_seconds = 0;  // at most; 0: the tasks never end
    std::string node{};              // the only one on which it may run
    friend bool operator==(const Service&, const Service&) = default;

    [[nodiscard]] std::string project() const { return name.substr(0, name.find('/')); }

    [[nodiscard]] std::string short_name() const { return name.substr(name.find('/') + 1); }

    [[nodiscard]] bool is_batch() const { return tasks != 0; }

    [[nodiscard]] bool takes_over() const { return standby >= Standby::Automatic; }
};

enum class Verb : std::uint8_t {
    Up,
    Down,
    Stop,
    Start,
    Scale,
    Rollback,
    Cordon,
    Drain,
    Uncordon,
    Move,
    Restore,
    Leave,
    Forget,
    PowerOff,
    Shutdown,
    Boot,
    RestartAgent,
    Crash,
    Cut,
    Heal,
    FailRounds,
    Settle,
};

enum class Operand : std::uint8_t { None, Project, Job, Node, Edit, Count };

// Only a count is a required argument.
struct VerbSyntax {
    std::string_view name{};
    Operand subject = Operand::None;
    Operand argument = Operand::None;
};

inline constexpr auto kVerbs = std::to_array<VerbSyntax>({
    {"up", Operand::Project, Operand::Edit},
    {"down", Operand::Project},
    {"stop", Operand::Project},
    {"start", Operand::Project},
    {"scale", Operand::Job, Operand::Count},
    {"rollback", Operand::Project},
    {"cordon", Operand::Node},
    {"drain", Operand::Node},
    {"uncordon", Operand::Node},
    {"move", Operand::Job, Operand::Node},
    {"restore", Operand::Job},
    {"leave", Operand::Node},
    {"forget", Operand::Node},
    {"power-off", Operand::Node},
    {"shutdown", Operand::Node},
    {"boot", Operand::Node},
    {"restart-agent", Operand::Node},
    {"crash", Operand::Job},
    {"cut", Operand::Node, Operand::Node},
    {"heal"},
    {"fail-rounds"},
    {"settle"},
});

[[nodiscard]] constexpr const VerbSyntax& syntax_of(Verb verb) {
    return kVerbs.at(static_cast<std::size_t>(verb));
}

enum class Phase : std::uint8_t {
    MoveCopies,
    MoveWaits,
    MoveSealed,
    MoveTransferred,
    TakeoverInstalls,
    HookRuns,
    ReplicaReplaced,
    VictimStops,
    Departure,
};

inline constexpr auto kPhaseNames = std::to_array<std::string_view>(
    {"move-copies", "move-waits", "move-sealed", "move-transferred", "takeover-installs",
     "hook-runs", "replica-replaced", "victim-stops", "departure"});

// Without a phase or a delay, a step starts when the previous one has returned.
struct Step {
    Verb verb = Verb::Settle;
    std::string subject{};
    std::string argument{};
    std::optional<Phase> phase{};
    std::optional<std::uint32_t> delay_seconds{};  // from the phase, or the previous step's start
    bool is_detached = false;
    bool with_volumes = false;  // of a drain
    std::string via{};          // This node gets the command, or else the first one that runs.
    friend bool operator==(const Step&, const Step&) = default;
};

struct Sequence {
    std::uint64_t seed = 1;
    std::vector<Node> nodes{};
    bool rebalances = false;
    std::vector<Service> services{};  // those of a project are adjacent
    std::vector<Step> steps{};
    friend bool operator==(const Sequence&, const Sequence&) = default;

    [[nodiscard]] const Service* find(std::string_view job) const;
};

// The argument of `up`: "web:new", "web:bad" or "web:cpus=2".
struct Edit {
    enum class Kind : std::uint8_t { NewImage, BadImage, Cpus };

    std::string service{};
    Kind kind = Kind::NewImage;
    std::uint32_t cpus = 0;
};

[[nodiscard]] std::optional<Edit> parse_edit(std::string_view text);

// Returns "shop/db" for "holder(shop/db)" and the function "holder".
[[nodiscard]] std::optional<std::string> job_in_name(std::string_view name,
                                                     std::string_view function);

// These report the first name that the sequence does not define, or the first value out of range.
[[nodiscard]] Result<void> check_service(const Sequence& sequence, const Service& service);
[[nodiscard]] Result<void> check_step(const Sequence& sequence, const Step& step);

[[nodiscard]] std::string print(const Step& step);
[[nodiscard]] std::string print(const Sequence& sequence);

// An error names its line.
[[nodiscard]] Result<Sequence> parse_sequence(std::string_view text);

}  // namespace shoal::chaos::ops

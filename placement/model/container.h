// Containers: how they are named, what the runtime is asked to do with one and what it reports.
#pragma once

#include "node/base/fields.h"
#include "node/base/status_text.h"
#include "placement/model/claim.h"
#include "placement/model/job_words.h"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

// Never used twice on one node. The container's labels carry job, slot and epoch.
struct ContainerId {
    SlotId slot{};
    Epoch epoch = 0;
    std::string name{};  // of an additional container of a pod; empty: the main container
    friend auto operator<=>(const ContainerId&, const ContainerId&) = default;

    static constexpr std::size_t kReleasedFields = 2;  // see fields_in_use()
};

auto fields(Is<ContainerId> auto& v) {
    return std::tie(v.slot, v.epoch, v.name);
}

// Returns the ID of the main container, which also identifies the replica.
[[nodiscard]] inline ContainerId replica_id(const ContainerId& id) {
    return {id.slot, id.epoch};
}

enum class ContainerState : std::uint8_t {
    Running = 0,
    Exited = 1,       // with exit_code
    StartFailed = 2,  // never ran; detail says why
    Gone = 3,         // the runtime knows no such container (answer to Stop or Start-adopt)
    Pulling = 4,      // not yet; its image is on its way
};

[[nodiscard]] constexpr bool valid(ContainerState state) {
    return state <= ContainerState::Pulling;
}

struct ContainerReport {
    static constexpr std::size_t kReleasedFields = 5;  // see fields_in_use()
    ContainerId id{};
    ContainerState state = ContainerState::Running;
    std::int32_t exit_code = 0;
    std::string detail{};
    HealthCheck image_check{};  // of a running one: what its image says, Kind::Image for nothing
    StatusCode code{};          // of the detail; without one, it follows from the state
    friend bool operator==(const ContainerReport&, const ContainerReport&) = default;
};

auto fields(Is<ContainerReport> auto& v) {
    return std::tie(v.id, v.state, v.exit_code, v.detail, v.image_check, v.code);
}

// The error of a start counts as a quotation, because runtimes repeat the command in it.
[[nodiscard]] StatusText status_of(const ContainerReport& report);

enum class CheckOutcome : std::uint8_t {
    Passed = 0,
    Failed = 1,   // also: took too long, or is no program
    Unknown = 2,  // could not be asked
};

[[nodiscard]] constexpr bool valid(CheckOutcome outcome) {
    return outcome <= CheckOutcome::Unknown;
}

// The answer to one CheckContainer or ReloadContainer.
struct CheckReport {
    ContainerId id{};
    std::uint64_t number = 0;
    CheckOutcome outcome = CheckOutcome::Unknown;
    std::string output{};  // at most job::kCheckOutputMax bytes of text
    friend bool operator==(const CheckReport&, const CheckReport&) = default;
};

auto fields(Is<CheckReport> auto& v) {
    return std::tie(v.id, v.number, v.outcome, v.output);
}

// ---- what the runtime is asked

struct StartContainer {
    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
    ContainerId id{};
    Template container{};  // in a pod: from job::container_template()
    std::vector<std::uint16_t> host_ports{};
    // It uses the network of replica_id(id), which remains when the container exits.
    bool in_pod = false;
    // In a pod, containers with a lower number stop first. The runtime records it for a shutdown.
    std::uint32_t stop_order = 0;
    // The jobs that its job comes after, directly or not. They are recorded for a shutdown too.
    std::vector<std::string> dependencies{};
    friend bool operator==(const StartContainer&, const StartContainer&) = default;
};

auto fields(Is<StartContainer> auto& v) {
    return std::tie(v.id, v.container, v.host_ports, v.in_pod, v.stop_order, v.dependencies);
}

// The evidence a container is stopped on. There is no other reason to stop one; silence is none.
enum class StopReason : std::uint8_t {
    JobDeleted = 0,
    ScaledDown = 1,
    Superseded = 2,  // a newer template's claim of the slot is healthy, or complete
    LostToWinner = 3,
    Draining = 4,
    ConstraintBroken = 5,
    NoLedgerEntry = 6,   // in our namespace, without complete labels
    Replaced = 7,        // its replacement waits until it has stopped
    Unhealthy = 8,       // its check fails; it is started again
    Expired = 9,         // the job's time to live has run out
    TimedOut = 10,       // an attempt of a batch has exceeded its timeout; a retry may follow
    DrainDeadline = 11,  // the node is drained, and the deadline that an operator set has passed
    Cancelled = 12,      // its release failed or was reverted, or its predecessor's node is lost
    RunEnded = 13,       // its run has a result or was cancelled, or a later run has started
    VolumeMoved = 14,    // its volume moves, or another copy of it has become the current one
    Restarted = 15,      // a user has asked for a new replica in its slot
    Preempted = 16,      // a promise for a job with a higher priority names it as its victim
};

[[nodiscard]] constexpr bool valid(StopReason reason) {
    return reason <= StopReason::Preempted;
}

[[nodiscard]] std::string_view to_string(StopReason reason);

// Stop, then remove. Answered with ContainerReport Exited or Gone. Idempotent.
struct StopContainer {
    ContainerId id{};
    StopReason reason = StopReason::JobDeleted;
    std::uint32_t grace_ms = 10'000;
    bool keeps_network = false;  // other containers of its pod run, or will run
    friend bool operator==(const StopContainer&, const StopContainer&) = default;
};

auto fields(Is<StopContainer> auto& v) {
    return std::tie(v.id, v.reason, v.grace_ms, v.keeps_network);
}

// Overwrite the files of a running container, run the check, and send the signal if it passes. It
// is answered by a CheckReport with the same number. Failed means that no signal was sent; after
// Unknown, any of the steps may have happened.
struct ReloadContainer {
    ContainerId id{};
    std::uint64_t number = 0;
    std::vector<File> files{};  // those that it was started with, except for their contents
    HealthCheck check{};        // resolved; it may be none
    std::uint32_t signal = 0;   // 0: none
    friend bool operator==(const ReloadContainer&, const ReloadContainer&) = default;
};

auto fields(Is<ReloadContainer> auto& v) {
    return std::tie(v.id, v.number, v.files, v.check, v.signal);
}

// Run the container's check or one of its hooks once. Answered by a CheckReport with the same
// number, however long that takes.
struct CheckContainer {
    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
    ContainerId id{};
    std::uint64_t number = 0;
    HealthCheck check{};                  // resolved
    std::optional<job::ExecHook> hook{};  // if set, `check` repeats its command and timeout
    // If set, these images are fetched and unpacked instead. A stop of the container cancels that.
    std::vector<std::string> images{};
    // If set, the check instead fails while a gateway has a connection to one of these ports.
    std::vector<std::uint16_t> idle_ports{};
    friend bool operator==(const CheckContainer&, const CheckContainer&) = default;
};

auto fields(Is<CheckContainer> auto& v) {
    return std::tie(v.id, v.number, v.check, v.hook, v.images, v.idle_ports);
}

}  // namespace shoal::placement

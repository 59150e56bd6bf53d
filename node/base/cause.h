// Why a request has failed or a replica is in its state. Programs read this code, and people read
// the sentence beside it. The numbers travel between nodes, so a new cause is added last.
// Headers include cause_fwd.h instead.
#pragma once

#include "node/base/cause_fwd.h"

#include <cstdint>

namespace shoal {

enum class Cause : std::uint8_t {
    Unknown = 0,  // the text is empty, or comes from a release without codes
    Other = 1,
    Adopted = 2,    // the container has outlived an agent
    Completed = 3,  // the program has exited with status 0
    Exited = 4,
    OutOfMemory = 5,  // the program itself was killed
    StartFailed = 6,
    ImageUnavailable = 7,
    PortInUse = 8,
    CheckFailed = 9,
    ProbeFailed = 10,
    PostStartFailed = 11,
    PreStopFailed = 12,
    ReloadFailed = 13,
    VolumeUnavailable = 14,  // no node can start the replica until a person provides its volumes
    RunInProgress = 15,      // a batch or a hook uses the volume
    ConstraintUnmet = 16,
    NodeLeaving = 17,
    NoSuchRoute = 18,  // the API has no such method or path
    NoSuchJob = 19,
    NoSuchValue = 20,
    NoSuchTransfer = 21,  // an upload or a pull
    AlreadyExists = 22,
    TokenRefused = 23,
    RelayBroken = 24,       // the request was passed on, and its outcome is unknown
    NodeExcluded = 25,      // the node is not in its cluster's member list
    RateLimited = 26,       // a registry has had too many requests
    Preparing = 27,         // the replica gets its images while its predecessor still serves
    NotListening = 28,      // the port of a route accepts no connections yet
    Probation = 29,         // a new replica has crashed, and has not run for long enough since
    DeadlineExceeded = 30,  // of a release
    Aborted = 31,
    OlderNode = 32,        // no longer used
    Registering = 33,      // the replica has yet to register what its predecessor has registered
    Unregistered = 34,     // it has not done so in time
    Lingering = 35,        // a replaced replica runs on for callers that still list it
    TakeoverPending = 36,  // the replica's volumes are absent, and a standby takes over by itself
    CompanionFailed = 37,  // Its restart policy leaves it stopped, so the replica never gets ready.
    Queued = 38,           // The node will have room for the replica when others have ended.
    RoomKept = 39,         // The node keeps its free room for a job that comes first.
    Preempted = 40,        // The replica stops for a job with a higher priority.
    CompanionStopped = 41,  // The program has exited with 0 before a companion had completed.
    OutcomeUnknown = 42,    // The program was started, and nobody has seen how it ended.
};

}  // namespace shoal

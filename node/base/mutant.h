// Seeded bugs: the proof that the simulator's oracles bite.
//
//     if (!SHOAL_MUTANT(AcceptStaleAlive) && claim.incarnation < known.incarnation) return;
//
// In every shipped or tested library SHOAL_MUTANT is the constant false and costs nothing. Only the
// *_mutants twin libraries define SHOAL_MUTANTS; `shoal-mutants` switches on one bug at a time and
// demands that a named invariant catches it.
#pragma once

#ifdef SHOAL_MUTANTS

#include <cstdint>

namespace shoal {

enum class Mutant : std::uint16_t {
    None,
    // membership
    AcceptStaleAlive,       // an old sign of life overrides newer evidence
    ReuseIncarnation,       // a restart does not raise the incarnation
    IgnoreRefutation,       // a node never answers accusations against itself
    NeverProbeUnreachable,  // what went silent once is never asked again
    BelieveRelays,          // what a member said of itself is taken from others unsigned
    BelieveAnyVerdict,      // a death certificate is not checked
    IgnoreAnsweredVote,     // a witness that reached the accused does not clear it
    DenyAnswer,             // a witness that got an answer says it got none
    CountThePresent,        // a majority of those who are still heard certifies a death
    NeverCompareTables,     // a claim that was missed is never asked for
    VoteUnseen,             // a witness takes the accuser's word for silence
    CountVotesAgain,        // a vote that is sent twice counts twice
    LetAccuserVote,         // an accuser may be its own witness
    NeverForgive,           // who was found silent stays so, whatever it says
    MissLeavers,            // who comes late never hears of those who left before
    TrustOneWayMembers,     // a member that speaks counts as present although it never answers
    // stalled agents
    ReportHandshakeLate,     // an open connection counts only when its probe has timed out
    GraceWithoutHandshake,   // a host without power gets the grace period of a stalled agent
    RestartStallClock,       // each handshake starts the grace period again
    HonourOverdueDeadlines,  // an agent that resumes judges before it has read the answers
    // store
    SkipFloorCheck,         // a deleted fact returns from an old replica
    AckBeforeSync,          // a write is acknowledged before it is durable
    LowerVersionWins,       // merge of the shared map prefers the smaller version
    ReuseSeqAfterRollback,  // a lost journal does not raise log_epoch
    NeverSync,              // what was not sent at once is never sent
    SendToAll,              // an author sends its changes to all members of a large cluster
    NeverForward,           // a node does not pass changes down the tree
    NeverAnnounce,          // a branch of the tree that is cut off waits for anti-entropy
    TrustPartialSketch,     // the part of a difference that a sketch reveals is taken for all of it
    NeverPace,              // a node of a large cluster signs a head for each change
    DelayUrgentFacts,       // a node of a large cluster holds back all facts
    AcceptUnsignedDelta,    // a delta is applied if it has any signature
    AcceptUnsignedHead,     // a head is applied without checking its signature
    KeepBuriedLogs,         // what a forgotten node had published stays
    ForgetRefusedRows,      // what a full disk refused and nobody waits for is never written
    KeepOldBodies,          // what a value was stays in memory for ever
    KeepDeletedBodies,      // what a deleted key was stays on disk
    FillTheRegistry,        // clients may write more than there is room for
    AdmitOutdatedNode,      // a node rejoins although it has missed deletions that have aged out
    BelieveGenerations,     // a version is taken that nothing can follow
    DeleteNeededFiles,      // a node accepts the deletion of a stored file that its jobs need
    // placement
    StartBeforeSync,     // a container starts before its ledger entry is durable
    OverCommit,          // an award is accepted without looking at the capacity
    AcceptLowerEpoch,    // an award with an epoch already seen starts again
    IgnoreWinner,        // a duplicate never gives way to the winner
    YieldToTheOld,       // a replacement that is long in getting well gives way to what it replaces
    ForgetLedgerOnBoot,  // running containers are not adopted
    ReplaceNobody,       // a dead node's slots are never replaced
    BidInTrouble,        // a node whose runtime is away or whose disk is nearly full bids on
    IgnoreVolumes,       // a slot goes to any node, whoever holds its volume
    PermitAnything,      // who may have one device of a host may have all of it
    BidWithoutDevice,    // a node bids for a job whose device its host does not have
    AnswerForTheDead,    // a service is still looked for on a node that is certified dead
    LeaveOrphans,        // what was registered with a lost node is looked after by nobody
    KeepTakenOver,       // who comes back keeps what another node has taken over
    ReclaimTakenOver,    // a node takes back every registration that another node has taken over
    MakeMissing,         // a volume that has to be there already is made anew where it is not
    StartBeside,         // a replacement does not wait for the one whose volume it takes over
    HealthyOnStart,      // what runs is taken for healthy, whatever its check says
    IgnoreUnhealthy,     // an unhealthy replica is left as it is
    ForgetEnds,          // what ran to its end while no agent looked runs again
    LeaveRunning,        // who leaves does not wait for what still runs
    TakeAlong,           // who leaves does not wait until others have what was written there
    IgnoreOrder,         // a job is placed before what it comes after
    ForgetSlotOwner,     // any slot of a job for every node will do anywhere
    NeverBrake,          // all that many silent nodes had is replaced at once
    IgnoreDamping,       // a node that comes and goes is taken like any other
    BidWhileUnwell,      // a node that hears the others badly bids on
    AwardUnheard,        // who is awarded a replica may not know its job
    UpdateTheWholeOnly,  // one replica without a place keeps all others as they were
    StayAnywhere,        // a running replica stays where its job does not want it any more
    StandInStartsRuns,   // a stand-in starts a run beside a coordinator that is only slow
    RunOnceTwice,        // what must not run twice does, when only the agent above it died
    RemoveTooSoon,       // a job that goes after its end goes while it runs
    KeepEndedJobs,       // a job that goes after its end stays
    RemoveInACut,        // a controller deletes a job while a member is away
    ExpireByWall,        // a job expires when the wall clock of a running node steps forward
    MissRoom,            // a job without a place is not asked for again when a replica has ended
    MissNewcomers,       // a job without a place is not asked for again when a node comes
    MissNewFacts,        // a job without a place is not asked for again when a node's facts change
    MissDependents,      // a job that waits for another is not looked at when that one changes
    MissDeadlines,       // a node that does not answer a request for bids is waited for without end
    KeepGoneJobs,        // placement remembers deleted jobs for ever
    KeepEndedSlots,      // the ledger remembers the replicas of deleted jobs for ever
    ShareWithAnyJob,     // replicas of two jobs share a published port of one node
    NeverSeal,           // a job is stored so that older nodes run it without its newer fields
    WaitForOlder,        // the others leave a job to a coordinator that is too old for it
    KeepChosenPorts,     // a port that the node chose stays although a job names it
    // schedules and batches
    RepeatTheHour,        // a local time that occurs twice is due twice
    TickBeforeSync,       // a coordinator starts a run before it has synced with a returned member
    AwardBeforeNote,      // replicas of a run are placed before the run is on disk
    IgnoreParallelism,    // all replicas of a batch are placed at once
    ForgetPackedResults,  // a result is gone once the tombstone of its claim is
    TasksFillTheLog,      // a node takes tasks until its log is full
    ForgetAttempts,       // an agent that restarts grants a replica all its retries again
    IgnoreTimeout,        // an attempt runs for as long as it takes
    // maintenance
    DrainStopsFirst,  // a drained node stops its replicas before others replace them
    ForgetCordon,     // a node that starts ignores the mode that was stored for it
    // notes and releases
    NoteDiesWithNode,       // no other node republishes a coordinator's note
    LoneNodeProves,         // a proven verdict wins, however few members its author saw
    VerdictForAnyTemplate,  // a verdict applies to later templates too
    RollBackAsNew,          // a rollback gives the last good template a new generation
    BeforeIsPrevious,       // the previous template counts as good, proven or not
    LostNodeStumbles,       // the loss of a node counts as a failure of its new replica
    BeforeOnNewData,        // the last good version opens a volume that a newer one has used
    AlwaysStartFirst,       // `order: stop-first` is ignored
    TrialEndsCanary,        // a canary replaces the old replica when its trial time has passed
    // history
    KeepSecrets,       // the record of a release holds the content of its secrets
    RollbackMigrates,  // a rollback restores a job that runs once, and so runs it again
    // hooks
    AnyCompletionCounts,  // a hook's completion for an earlier release lets a new one start
    HoleWaitsForHook,     // a lost replica is not replaced while the new version waits for a hook
    ProveUnverified,      // a release is proven before its verify job has completed
    StopOutdatedHooks,    // a release stops the running pre_start hook of the one before it
    // reloads
    KeepRejectedFiles,  // files that fail the check of a reload stay in the container
    ForgetReload,       // an agent that restarts leaves the files of an interrupted reload
    RestartReloads,     // a restart reloads replicas instead of replacing them
    // secrets
    BidWithoutSecret,    // a node bids for a job whose secret it cannot read
    SecretOfAnyProject,  // a job mounts the secret of another project
    KeepReplacedSecret,  // the previous value of a secret stays in the shared map
    MissSecret,          // a job without a place is not asked for again when its secret is stored
    // alerts
    EveryRankTells,       // every node sends every alert
    DrainedNodeAlerts,    // the absence of a drained node raises an alert
    FailureCountsAsTold,  // an alert is not sent again after a failed request
    MinorityMissesRuns,   // a run that only a minority has missed is reported
    MinorityTimeCounts,   // a node that rejoins a majority reports the nodes that return after it
    // trust
    OnceAMember,             // a record is accepted if its signer has ever been a member
    OldAdmissionCounts,      // an admission counts for epochs that it does not name
    UniteLists,              // a node is a member if any head lists it
    SkipAfter,               // a record is accepted before the epochs that it names
    RecordsOnlyFromMembers,  // records are ignored if their sender is not a member
    AnswerBeforeSync,        // a node is admitted before its admission is on disk
    TokenOutlivesEpoch,      // a token stays valid after a revocation
    OutMeansLeave,           // a node that is excluded stops its containers
    OldLineCounts,           // a record from before a recovery is accepted
    LeftOutIsDead,           // a node that is only left out counts as dead
    ScopeFollowsToken,       // a node loses its rights when its join token is removed
    RemovedNodeKeepsToken,   // a forgotten node returns with a token from before its removal
    // copies of volumes
    UseIncompleteCopy,     // a standby takes over before its first round is complete
    SkipVerification,      // a copy is installed without finishing the round that was interrupted
    FollowRolledBack,      // a standby follows a holder whose disk has gone back in time
    RecreateLostVolume,    // a missing directory is created again
    AcceptRaisesVersion,   // an accepted directory continues the standbys of the lost one
    IgnoreVolumeOwner,     // a clone has the same rank as the machine that it was made from
    KeepStaleReplica,      // a replica keeps running on a stale copy of its volume
    MinorityVolumeWins,    // a first volume of an isolated node outranks that of the majority
    AbandonAnonymous,      // a service starts elsewhere without its anonymous volume
    RollBackOnNewData,     // a rollback that nobody asked for opens data of a newer image
    RepeatCommand,         // a one-off command is started again after the loss of its node
    MinorityStartsRuns,    // a node that is cut off starts scheduled runs
    KillRecovering,        // a health check stops a database that has not finished its recovery
    ServeUnconfirmed,      // a holder that boots alone serves data that a standby has taken over
    DeleteDiverged,        // the volumes of a holder that was taken over are deleted
    SkipLastRound,         // a move ends without a round after the replicas have stopped
    ReopenAfterTransfer,   // a holder reopens a transferred group when the target is absent
    RunWhileSealed,        // replicas keep running with a sealed group
    TakeOverAgentDown,     // a standby takes over from a node whose agent alone is down
    TakeOverInMinority,    // a standby takes over without seeing most members
    IgnoreMaxLoss,         // a copy of any age takes over automatically
    AgeByWallClock,        // the age of a copy is measured with the wall clock
    CountDeafTime,         // a standby that was cut off takes its holder for dead since then
    TakeOverInReboot,      // a standby does not wait for a holder that has shut down cleanly
    KeepLostHooks,         // a hook stays complete although a takeover has lost its writes
    FailCutOffHooks,       // a hook that has lost its database to a takeover stays failed
    AwaitRunsAtShutdown,   // a run keeps its volume on a node that shuts down
    StopDependencies,      // a drain or a release stops the dependencies of a running job
    StartEmptyBesideCopy,  // an empty volume is created although a copy is known
    ForgetInstallation,    // an agent that restarts takes an interrupted installation for complete
    LateTransferWins,      // a move that completes late undoes a takeover
    StaySealed,            // a group stays sealed when the target of its move is lost
    ShareStartsFirst,      // a replica with a writable share overlaps with its replacement
    // releases of projects
    WriteUntilRefused,    // the writes before a refused one of the same release stay
    StartOnRecordAlone,   // a node acts on a release of which it lacks a job
    OnlyAcceptorJudges,   // no other node continues the release of a lost one
    AdvanceOnOwnVerdict,  // a job that is proven in an unfinished release counts as good
    OutcomeByNumber,      // an outcome applies to a concurrent release with the same number
    StartBesideRemoved,   // a successor does not wait for the service that it replaces
    StartBesideFormer,    // a volume's new writer does not wait for the service that gives it up
    // scarce room
    TasksPassTheLine,     // batch tasks take the room that a waiting job needs
    KeepRoomInVain,       // a node keeps room for a job that will never fit there
    StayInLine,           // a job keeps its places in the lines after it was placed
    IgnoreShares,         // the job that has waited longest gets the room, whatever its project has
    UpdateSkipsLine,      // an update stops first although room is about to become free
    ReplaceAllAtOnce,     // lost batch tasks and temporary services are placed as early as services
    StandbyKeepsNoRoom,   // other jobs take the room of a takeover before it is due
    NeverPreempt,         // a job waits although replicas of a lower priority hold its room
    PreemptEquals,        // a job stops replicas of its own priority
    InheritNoPriority,    // the dependency of a job keeps a lower priority than that job
    KeepSpareVictims,     // more replicas are stopped than necessary
    StartBesideVictims,   // a replica starts before its victims have stopped
    PreemptForDuplicate,  // a job preempts for a replica that runs beyond a partition
    // image groups
    IgnoreGroupAwards,  // a member avoids only those others whose claims have arrived
    IgnoreTurns,        // all members are updated at once
    TurnAfterFailure,   // the next member is updated although the release of one has failed
    // volume groups
    ScatterVolumes,      // a new volume ignores the nodes of the volumes that it is connected to
    IgnoreBoundMembers,  // a new volume ignores where the other jobs of its group can run
    GatherTooEarly,      // a new volume is placed before all jobs and permits have arrived
    // pods and probes
    StartPodAtOnce,          // a container starts before the one before it has had its turn
    RepeatInit,              // an agent that restarts runs the init containers again
    StopPodAtOnce,           // all containers of a pod are stopped together
    LeaveSidecars,           // the network of a pod is released while its sidecars run
    ForgetReadiness,         // an agent that restarts takes its replicas out of their services
    ProbeBeforeStartup,      // the other probes do not wait for the startup probe
    ReadinessRestarts,       // a failed readiness probe restarts the container
    IgnoreSidecarReadiness,  // only the main container decides whether a pod is ready
    IgnoreOrderedStart,      // a slot does not wait for the lower ones
    OrderReplacements,       // the replacement of a lost slot waits for the lower ones
    StartCompanionEarly,     // a companion does not wait until the containers before it are ready
    RepeatCompanion,         // an agent that restarts runs a finished companion again
    // dependencies after a boot
    BootAtOnce,       // a node that has booted starts replicas before their dependencies
    EndlessBootWait,  // it waits without a limit for a dependency that never gets healthy
    // registrations of replicas
    ReplaceUnregistered,  // a replica replaces another one before it has registered
    SkipLinger,           // a replica stops as soon as its registrations are withdrawn
    ForgetLinger,         // an agent that restarts stops its lingering replicas
    ListDraining,         // the registrations of a draining replica stay listed
    // platforms
    AnyArchitecture,  // a node takes a replica although the image has no variant for it
    // floating addresses
    AnnounceOnce,      // a holder announces the address only when it takes it
    EndlessLifetime,   // the address stays on a host whose agent has stopped
    TakeByMembership,  // a candidate takes the address of an absent member that still answers
    KeepDeadHolder,    // the majority leaves the address with a node that is certified dead
    ReleaseFirst,      // a holder releases the address before its successor has it
    SetInMinority,     // a node calls the provider without a majority
    GetOnlyOnChange,   // the provider is not asked again while nothing changes
    // the automatic rebalance
    NeverSpread,         // replicas stay together after a node has returned
    SpreadAtOnce,        // replicas move although the members were not stable for the quiet time
    SpreadWithoutGain,   // a replica moves to a node where it has as much company
    SpreadStopFirst,     // replicas move although their job stops the old one first
    SpreadOnlyIntoFree,  // the plan does not count the room of batch tasks
    RepeatFailedMove,    // a job moves again right after its move has failed
    // moves of volumes on full nodes
    StayStranded,        // a service without room waits on its volume's node
    FinishNeedlessMove,  // its move goes on although it has got room there
    MoveInAnyOrder,      // a move that waits for room holds up one with a higher priority
    KeepRoomOnlyInMove,  // other replicas of a drained node take the room of its volumes
    LeaveWithData,       // a node leaves with a volume whose target has no room
    ForgetMoveReason,    // an agent that restarts takes its own moves for requested ones
    SealWithoutGrant,    // a holder stops its replicas on its own estimate of the target's room
    FinishShutdownMove,  // a move that a shutdown could not finish goes on after the boot
    PreemptKeptRoom,     // a job that preempts counts the free room that is kept for others
    AwaitOnlyTasks,      // no room is kept for a job that needs both ended tasks and victims
    PreemptStarting,     // the only replica of a service that starts is a victim before tasks
    HolderKeepsNoRoom,   // a node keeps no room for the stopped replicas of its own volumes
    // resumed runs
    ResumeRepeatsSteps,    // a step that has completed runs again
    ResumeRepeatsIndexes,  // the completed indexes of a failed step run again
    ResumeSkipsOrder,      // a step does not wait for its dependencies
    // subnets
    OwnSubnetFirst,      // of two claims of a subnet every node prefers its own
    ForgetSubnetRank,    // a node that restarts claims its subnet as a newcomer would
    KeepDisputedSubnet,  // who has lost a subnet never takes another
    DeadKeepSubnets,     // the claim of a node that is gone counts against the living
    // addresses of services and slots
    RenumberServices,   // a node changes a virtual address to the one that most nodes publish
    OnlyHashNames,      // a node ignores the virtual address that others publish for a name
    ShareSlotAddress,   // a replica gets the address of a predecessor that still runs
    ForgetSlotAddress,  // a replica never gets the address of its predecessor
};

inline Mutant active_mutant = Mutant::None;

}  // namespace shoal

#define SHOAL_MUTANT(name) (::shoal::active_mutant == ::shoal::Mutant::name)

#else
#define SHOAL_MUTANT(name) false
#endif

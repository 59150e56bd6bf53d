// The effects of the placement machine.
#pragma once

#include "node/base/choice.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/journal.h"
#include "node/base/status_text.h"
#include "placement/model/claim.h"
#include "placement/model/container.h"
#include "placement/model/copy_types.h"
#include "placement/model/job_words.h"
#include "placement/model/messages.h"
#include "placement/model/note.h"
#include "placement/model/volume.h"
#include "placement/model/webhook.h"

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::placement {

struct Send {
    NodeId to{};
    Message message{};
    friend bool operator==(const Send&, const Send&) = default;
};

auto fields(Is<Send> auto& v) {
    return std::tie(v.to, v.message);
}

struct Persist {
    Token token = 0;
    Batch batch{};
    friend bool operator==(const Persist&, const Persist&) = default;
};

auto fields(Is<Persist> auto& v) {
    return std::tie(v.token, v.batch);
}

// Publish the claim in this node's origin log; nothing: remove it from there.
struct PublishClaim {
    SlotId slot{};
    Epoch epoch = 0;
    std::optional<Claim> claim{};
    friend bool operator==(const PublishClaim&, const PublishClaim&) = default;
};

auto fields(Is<PublishClaim> auto& v) {
    return std::tie(v.slot, v.epoch, v.claim);
}

// Publish in this node's origin log that it holds the volume; nothing: that it no longer does.
struct PublishVolume {
    VolumeId volume{};
    std::optional<VolumeRecord> record{};
    friend bool operator==(const PublishVolume&, const PublishVolume&) = default;
};

auto fields(Is<PublishVolume> auto& v) {
    return std::tie(v.volume, v.record);
}

// Delete the volume's directory with all that is in it.
struct DeleteVolume {
    VolumeId volume{};
    bool recoverable = false;  // Nobody has named this data, so it goes to the trash.
    friend bool operator==(const DeleteVolume&, const DeleteVolume&) = default;
};

auto fields(Is<DeleteVolume> auto& v) {
    return std::tie(v.volume, v.recoverable);
}

// For events and `explain`: the coordinator has decided something about a slot, or the executor has
// news of its replica.
struct SlotDecided {
    SlotId slot{};
    enum class What : std::uint8_t {
        Pending,
        Awarded,
        Replacing,
        Satisfied,
        Replica,
        Release,
        Run
    } what = What::Pending;
    NodeId node{};
    std::string sentence{};
    StatusCode code{};
    friend bool operator==(const SlotDecided&, const SlotDecided&) = default;
};

auto fields(Is<SlotDecided> auto& v) {
    return std::tie(v.slot, v.what, v.node, v.sentence, v.code);
}

// Write the job in the registry as it follows from what this node coordinates. Two nodes that do so
// at once write the same.
struct WriteJob {
    std::string job{};
    std::uint64_t after = 0;          // the generation that was looked at
    std::optional<job::Spec> spec{};  // nothing: delete the job
    friend bool operator==(const WriteJob&, const WriteJob&) = default;
};

auto fields(Is<WriteJob> auto& v) {
    return std::tie(v.job, v.after, v.spec);
}

struct Drained {  // Answer to Drain: all that had to be stopped has ended.
    friend bool operator==(const Drained&, const Drained&) = default;
};

auto fields(Is<Drained> auto& /*v*/) {
    return std::tie();
}

using Effect =
    Choice<std::variant<Send, Persist, PublishClaim, StartContainer, StopContainer, SlotDecided,
                        Drained, PublishVolume, DeleteVolume, CheckContainer, WriteJob, PublishNote,
                        ReloadContainer, SendAlert, PublishCopyFact, CopyTask, CopyResponse>>;
using Effects = std::vector<Effect>;

}  // namespace shoal::placement

// The holder's side of rounds: the queue of senders, and their indexes.
#pragma once

#include "node/host/copies/copy_files.h"
#include "node/host/copies/worker.h"
#include "placement/rules/copy_rules.h"

#include <functional>
#include <list>
#include <memory>
#include <string>

namespace shoal::host::copies {

struct Round {
    placement::RoundPlan plan{};
    os::Descriptor stream{};
    std::string local_copy{};  // If this is empty, `peer` has asked for `fetch`.
    NodeId peer{};
    placement::CopyTask fetch{};
};

class Senders {
public:
    explicit Senders(const Dependencies& dependencies)
        : dependencies_(dependencies),
          superseding_(dependencies.loop),
          pruning_(dependencies.loop) {}

    // The receiver at the other end of the stream learns the result.
    void add(Round round);
    // Ends the rounds that read the volume at once, and then removes their indexes.
    void release(const job::VolumeId& volume, std::function<void(Result<void>)> done);
    // Ends the rounds that are no longer offered, and soon removes the indexes of deleted copies.
    void records_changed();
    void prune();

private:
    struct Sender {
        Round round{};
        std::shared_ptr<Worker> worker{};
        bool started = false;
        bool superseded = false;
    };

    void start_waiting();
    void start(Sender& sender);
    void launch(Sender& sender);

    const Dependencies& dependencies_;
    std::list<Sender> senders_;
    Alarm superseding_;
    Alarm pruning_;
    bool has_indexes_ = false;
    bool is_prune_due_ = false;
};

}  // namespace shoal::host::copies

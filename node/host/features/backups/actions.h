// What the routes below /v1/backup do. These functions block, and run on a disk thread.
#pragma once

#include "node/host/core/access.h"
#include "node/host/features/backups/plan.h"
#include "node/host/features/backups/restic.h"
#include "placement/model/copy_records.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host::backup {

// The parts of an export that are restored. Without any name, all of it is.
struct Selection {
    Words jobs{};  // or projects
    Words values{};
    Words secrets{};

    [[nodiscard]] bool empty() const { return jobs.empty() && values.empty() && secrets.empty(); }
};

struct Task {
    std::shared_ptr<Worker> worker{};
    Target target{};
    Caller caller{};
    std::string volume{};   // NAME or NAME.INDEX; empty: all
    std::string id{};       // of a snapshot; empty: the newest
    std::string as{};       // the name of a new volume
    std::string cluster{};  // as the request names it; empty: this cluster and its origins
    Words sources{};        // the clusters whose backups are read, in the order of preference
    bool here = false;      // on this node, and not on the volume's
    bool allow_empty = false;
    bool dry_run = false;          // A restore only reports the backups that it would use.
    bool state = false;            // A list shows the exports instead of the backups of volumes.
    std::optional<WallTime> at{};  // Later backups are ignored.
    Selection selection{};
    std::shared_ptr<json> saved{};  // the backups so far, for the client; only the loop uses it

    [[nodiscard]] bool admits(const Snapshot& snapshot) const {
        return (id.empty() || snapshot.id == id) && (!at || snapshot.run() <= *at);
    }

    [[nodiscard]] Repository exports() const { return {*worker, target}; }

    [[nodiscard]] Repository repository(const std::string& owner, const VolumeId& of) const {
        return {*worker, target, owner + "/" + job::to_string(of)};
    }
};

// The snapshot of one volume.
struct Backup {
    VolumeId volume{};
    std::string cluster{};
    Snapshot snapshot{};
};

// The result of a task. It has done only a part of its work if there are problems.
struct Report {
    json backups = json::array();
    json states = json::array();  // the exports that were listed or read
    Words restored{};             // besides volumes, as "job NAME"
    Words notes{};
    Words problems{};

    void add(const Backup& backup);
    void add_export(const Snapshot& snapshot);
    // Adds a note if the snapshot is dated in the future.
    void check_date(const Snapshot& snapshot);
    // Adds a note unless it is there already.
    void note(const std::string& text);
    // Adds the result of another task, or its failure as a problem.
    void add(const std::string& subject, const Result<json>& result);
    [[nodiscard]] json to_json() const;
};

// "a.0, b.0, c.0, d.0 and 2 more"
[[nodiscard]] std::string show_some_volumes(const std::vector<VolumeId>& volumes);
// Names the unsaved_volumes(), and the command that saves them.
[[nodiscard]] std::string describe_unsaved(const std::vector<VolumeId>& volumes);

// catalog.cpp
Result<json> init_target(const Task& task);
// Stores the task's target. The cluster's first one also turns on the default of backups.
[[nodiscard]] Result<void> store_target(const Task& task, const Target& target);
Result<json> enable_backups(const Task& task);
Result<json> list_backups(const Task& task);
// Fails if the task names a volume that no node has.
[[nodiscard]] Result<void> check_volume_exists(const Task& task);
// The one volume that the task names. It need not exist.
[[nodiscard]] Result<VolumeId> named_volume(const Task& task);
// The snapshots of the newest complete run of the volume's current lineage, or of the run with
// task.id. That of the volume is first. NotFound: it has no backup at all. The report gets notes
// about the backups that the user may have wanted instead.
[[nodiscard]] Result<std::vector<Backup>> find_run(const Task& task, const VolumeId& volume,
                                                   Report& report);

// backup.cpp
Result<json> back_up(const Task& task);
Result<json> back_up_state(const Task& task);
Result<json> try_backup(const Task& task);
// Removes the local copies that no plan of this node reads.
Result<json> remove_unwanted_copies(const Task& task);

// restore.cpp
Result<json> restore_group(const Task& task);
// Passes the task to the holder of the volume, or runs it on this node if none is present.
Result<json> run_at_holder(const Task& task, const VolumeId& volume,
                           const api::Operation& operation);

// cluster_restore.cpp
Result<json> restore_cluster(const Task& task);

}  // namespace shoal::host::backup

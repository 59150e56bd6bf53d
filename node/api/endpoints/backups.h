// Backups. A request starts a task on a node, and the client polls that node for the result.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct BackupSetup {
    bool configured = false;
    bool by_default = false;  // Volumes are saved although their jobs do not ask for it.
};

SHOAL_FIELDS(BackupSetup, ROW(configured), ROW(by_default).optional());

inline constexpr Endpoint<BackupSetup> kShowBackupTarget{
    "GET", "/v1/backup", Permission::ViewState, "tells whether the cluster has a backup target"};

struct BackupTarget {
    std::string url{};
    std::string password{};
    std::map<std::string, std::string> environment{};
    std::string ssh_key{};
    std::string known_hosts{};
    std::vector<std::string> origins{};  // the clusters from which this one was restored
};

SHOAL_SCHEMA("BackupTarget", BackupTarget, ROW(url), ROW(password), ROW(environment).optional(),
             ROW(ssh_key).if_set(), ROW(known_hosts).if_set(), ROW(origins).if_set().undescribed());

// The fields of all tasks. The table of each body selects those that its endpoint accepts.
struct BackupRequest {
    std::optional<BackupTarget> target{};
    std::string volume{};
    std::string id{};
    std::string at{};
    std::string as{};
    std::string cluster{};
    std::vector<std::string> jobs{};
    std::vector<std::string> values{};
    std::vector<std::string> secrets{};
    bool replace = false;
    bool state = false;
    bool here = false;
    bool allow_empty = false;
    bool dry_run = false;
};

struct BackupInit : BackupRequest {};

SHOAL_FIELDS(BackupInit, ROW(target).optional(false), ROW(replace).optional());

inline constexpr Endpoint<Identifier, BackupInit> kInitBackups{
    "POST", "/v1/backup/init", Permission::Administer, "starts to set up the backup target"};

struct BackupDefault : BackupRequest {};

SHOAL_FIELDS(BackupDefault, ROW(dry_run).if_set());

inline constexpr Endpoint<Identifier, BackupDefault> kEnableBackups{
    "POST", "/v1/backup/enable", Permission::Administer,
    "starts to include the volumes of jobs that do not ask for backups"};

struct NewBackup : BackupRequest {};

SHOAL_FIELDS(NewBackup, ROW(volume).if_set(), ROW(here).if_set());

inline constexpr Endpoint<Identifier, NewBackup> kStartBackup{
    "POST", "/v1/backup/now", Permission::Deploy, "starts a backup"};

struct BackupListing : BackupRequest {};

SHOAL_FIELDS(BackupListing, ROW(volume).if_set(), ROW(cluster).if_set(), ROW(state).if_set());

inline constexpr Endpoint<Identifier, BackupListing> kListBackups{
    "POST", "/v1/backup/list", Permission::Deploy, "starts to list the backups in the target"};

struct BackupTrial : BackupRequest {};

SHOAL_FIELDS(BackupTrial, ROW(volume), ROW(id).if_set(), ROW(at).if_set(), ROW(cluster).if_set(),
             ROW(here).if_set());

inline constexpr Endpoint<Identifier, BackupTrial> kTryBackup{
    "POST", "/v1/backup/try", Permission::Administer, "starts a test restore"};

struct BackupRestore : BackupRequest {};

SHOAL_FIELDS(BackupRestore, ROW(volume), ROW(id).if_set(), ROW(at).if_set(), ROW(cluster).if_set(),
             ROW(as).if_set(), ROW(here).optional(), ROW(dry_run).if_set());

inline constexpr Endpoint<Identifier, BackupRestore> kRestoreBackup{
    "POST", "/v1/backup/restore", Permission::Deploy, "starts to restore a volume and its group"};

struct ClusterRestore : BackupRequest {};

SHOAL_FIELDS(ClusterRestore, ROW(target), ROW(cluster).if_set(), ROW(id).if_set(), ROW(at).if_set(),
             ROW(jobs).optional(), ROW(values).optional(), ROW(secrets).optional(),
             ROW(allow_empty).optional(), ROW(dry_run).if_set());

inline constexpr Endpoint<Identifier, ClusterRestore> kRestoreCluster{
    "POST", "/v1/backup/restore-all", Permission::Administer,
    "starts to restore another cluster, or what this one has deleted"};

struct BackupSnapshot {
    std::string volume{};
    std::string id{};
    std::string time{};
    std::string since{};
    std::string cluster{};
};

SHOAL_SCHEMA("BackupSnapshot", BackupSnapshot, ROW(volume), ROW(id), ROW(time), ROW(since),
             ROW(cluster));

struct BackupState {
    std::string id{};
    std::string time{};
    std::uint64_t jobs = 0;
    std::string cluster{};
};

SHOAL_SCHEMA("BackupState", BackupState, ROW(id), ROW(time), ROW(jobs), ROW(cluster));

struct BackupReport {
    std::vector<BackupSnapshot> backups{};
    std::vector<BackupState> states{};
    std::vector<std::string> restored{};
    std::vector<std::string> notes{};
    std::vector<std::string> problems{};
};

SHOAL_SCHEMA("BackupReport", BackupReport, ROW(backups), ROW(states), ROW(restored), ROW(notes),
             ROW(problems));

struct BackupProgress {
    std::string id{};
    std::vector<BackupSnapshot> saved{};
    std::optional<BackupReport> result{};
};

SHOAL_FIELDS(BackupProgress, ROW(id), ROW(saved), ROW(result));

inline constexpr Endpoint<BackupProgress> kShowBackupTask{
    "GET", "/v1/backup/tasks/{id}", Permission::Deploy,
    "returns the result of a backup task of this node"};

}  // namespace shoal::api

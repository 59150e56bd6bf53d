// What the `shoal backup` commands share. Each starts a task on a node and waits for it.
#pragma once

#include "cli/frame/context.h"
#include "node/api/endpoints/backups.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::cli {

using BackupReport = Received<api::BackupReport>;
using BackupSnapshots = std::vector<api::BackupSnapshot>;

struct BackupArguments {
    std::string volume{};
    std::string id{};
    std::string at{};
    std::string as{};
    std::string cluster{};
    std::string target{};
    std::string password_file{};
    std::string env_file{};
    std::string ssh_key{};
    std::string known_hosts{};
    std::vector<std::string> jobs{};
    std::vector<std::string> values{};
    std::vector<std::string> secrets{};
    bool state = false;
    bool replace = false;
    bool all = false;
    bool allow_empty = false;
};

template <const auto& kEndpoint>
[[nodiscard]] Request backup_request(const std::string& wanted, const api::BackupRequest& body) {
    return request_for(kEndpoint, {.wanted = wanted, .body = {body}});
}

struct BackupTask {
    Request (*request)(const std::string& wanted, const api::BackupRequest& body) = nullptr;
    std::string wanted{};
    std::string verb{};        // what has happened to each backup of the result; empty: list them
    std::string summary{};     // printed after a success
    std::string password{};    // a new one, which the user has to see
    std::string if_nothing{};  // printed after a success that has changed nothing
    std::function<Outcome<void>(const std::vector<std::string>& volumes)> await{};
};

// Reads the files that the arguments name.
Outcome<api::BackupTarget> read_backup_target(Context& context, const BackupArguments& arguments);

// Turns the value of --at into a time of the API. An empty one stays empty.
Outcome<std::string> backup_moment(const Context& context, const std::string& at);

// Returns the ID of the task.
Outcome<std::string> start_backup_task(Context& context, const BackupTask& task,
                                       const BackupArguments& arguments, api::BackupRequest body);
// While the task runs, `progress` gets all backups that it has made so far.
Outcome<BackupReport> await_backup_task(
    Context& context, const std::string& wanted, const std::string& id,
    const std::function<void(const BackupSnapshots&)>& progress = {});
void print_backup_notes(Context& context, const BackupReport& result);

// Starts the task, waits for it and prints its result.
Outcome<Exit> run_backup_task(Context& context, const BackupTask& task,
                              const BackupArguments& arguments, api::BackupRequest body = {});

}  // namespace shoal::cli

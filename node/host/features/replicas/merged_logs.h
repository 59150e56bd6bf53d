// The logs of all nodes in one response.
#pragma once

#include "node/host/router/call.h"

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace shoal::host {

// How far a reader has got in the logs of each job on each node.
struct LogPositions {
    using Source = std::pair<std::string, NodeId>;

    std::map<Source, std::string> cursors{};  // of the sources that have containers
    std::size_t turn = 0;                     // the source with which the next round begins
};

// The positions of many nodes do not fit into a URL, so a client gets a short cursor for them.
class LogCursors {
public:
    [[nodiscard]] std::string add(LogPositions positions);
    // Returns null if the cursor is unknown or too old.
    [[nodiscard]] const LogPositions* find(const std::string& cursor) const;

private:
    std::deque<std::pair<std::string, LogPositions>> known_;
};

void show_logs_of_all_nodes(const Call& call);
void show_project_logs(const Call& call);

}  // namespace shoal::host

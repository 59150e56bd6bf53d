// Decides which changes of members are events, and words them. Each change is told once, with the
// member's name: for a newcomer, when its name has arrived. Changes that people cannot see are left
// out.
#pragma once

#include "membership/types.h"
#include "node/base/id.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::host {

class MemberNews {
public:
    struct Known {
        std::string name{};
        bool named = true;     // the name is its own, not made from its id
        bool joins_us = true;  // false: this node is the newcomer
        std::string detail{};  // why it stands as it does
    };

    // One sentence, or nothing to tell.
    std::string changed(const membership::MemberChanged& change, const Known& known);

    // The name of a member has come.
    std::string named(const NodeId& node, const std::string& name);

    // A member that is remembered from before a restart is no news.
    void remembers(const membership::MemberChanged& change);

    // Of the clashes of names that there are now, those that were not there last time.
    std::vector<std::string> new_clashes(std::vector<std::string> now);

private:
    struct Newcomer {
        Endpoint endpoint{};
        bool joins_us = true;
    };

    struct Process {
        membership::BootNonce boot = 0;
        Endpoint endpoint{};
    };

    std::map<NodeId, Process> last_;
    std::map<NodeId, Newcomer> unnamed_;
    std::vector<std::string> clashes_;
};

}  // namespace shoal::host

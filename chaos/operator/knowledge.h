// Knowledge tracks which machines must have heard of the operator's last write on a subject,
// judging only by how long they have been able to talk.
#pragma once

#include "chaos/operator/world.h"

#include <map>
#include <set>
#include <string>

namespace shoal::chaos::ops {

class Knowledge {
public:
    explicit Knowledge(const World& world) : world_(world) {}

    // A write that says everything about its subject can settle a dispute.
    void write(const std::string& subject, Host via, bool says_everything);
    // The last write may or may not count.
    void dispute(const std::string& subject);
    // Call it every second.
    void spread();

    // False for all machines while concurrent writes dispute the subject.
    [[nodiscard]] bool is_known(const std::string& subject, Host host) const;
    [[nodiscard]] bool is_all_known(const Side& side) const;

private:
    struct Subject {
        Instant written{};
        Host author = 0;
        std::set<Host> known_by{};
        bool is_disputed = false;
    };

    const World& world_;
    std::map<std::string, Subject> subjects_;
};

}  // namespace shoal::chaos::ops

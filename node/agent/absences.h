// Remembers across restarts since when each member has been absent, and when this node last had
// contact with any. A running agent counts on its own clock; the wall clock only bridges a restart.
#pragma once

#include "membership/roster_view.h"
#include "node/base/journal.h"
#include "store/store_view.h"

#include <map>

namespace shoal::agent {

struct Absence {
    Standing standing = Standing::Alive;
    std::uint64_t incarnation = 0;
    Instant since{};
    friend bool operator==(const Absence&, const Absence&) = default;
};

auto fields(Is<Absence> auto& v) {
    return std::tie(v.standing, v.incarnation, v.since);
}

struct AbsenceRecord {
    WallTime wall{};  // what the wall clock showed at `written`
    Instant written{};
    std::optional<Instant> contact{};
    std::map<NodeId, Absence> members{};
};

auto fields(Is<AbsenceRecord> auto& v) {
    return std::tie(v.wall, v.written, v.contact, v.members);
}

class Absences {
public:
    explicit Absences(const Snapshot& rows);

    void start(Instant now, WallTime wall);

    // Call it at every tick. Returns the row to write, if there is one.
    [[nodiscard]] std::optional<Row> update(Instant now, WallTime wall,
                                            membership::RosterView members, store::StoreView store);

    // When the member got its status, which may be before the start of this agent.
    [[nodiscard]] Instant since(const membership::Member& member) const;

    [[nodiscard]] Duration time_without_contact(Instant now) const {
        return now - record_.contact.value_or(now);
    }

private:
    AbsenceRecord record_;
    Instant next_update_{};
};

}  // namespace shoal::agent

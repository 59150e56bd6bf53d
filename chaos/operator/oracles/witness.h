// A witness is a node of one side on which a missing replica could run.
#pragma once

#include "chaos/operator/oracles/room.h"

#include <map>
#include <optional>
#include <set>

namespace shoal::chaos::ops {

class Witnesses {
public:
    // For each service, the tasks that have started in room which it should have got.
    using Usurpers = std::map<std::string, std::set<std::pair<Host, placement::ContainerId>>>;

    Witnesses(const World& world, const Declared& declared, const Side& side,
              const Usurpers& usurpers)
        : world_(world), declared_(declared), side_(side), usurpers_(usurpers) {}

    [[nodiscard]] std::optional<Host> of_service(const DeclaredJob& job) const;
    // Whether a replica could start on that node at once.
    [[nodiscard]] bool has_free_room(const DeclaredJob& job, Host host) const;
    [[nodiscard]] std::optional<Host> of_task(const DeclaredJob& job) const;
    [[nodiscard]] bool can_run_hook(const DeclaredJob& job) const;
    // Whether the wanted version could take the place of that replica on its node.
    [[nodiscard]] bool can_replace(const DeclaredJob& job, const Replica& replica) const;

private:
    [[nodiscard]] std::optional<Host> with_volume(const DeclaredJob& job, Host holder) const;
    [[nodiscard]] bool may_be_isolated(const DeclaredJob& job) const;
    [[nodiscard]] std::optional<Host> after_loss(const DeclaredJob& job, Host holder) const;
    [[nodiscard]] bool takes_over(const DeclaredJob& job, const Round& round) const;
    [[nodiscard]] bool may_preempt(const DeclaredJob& job) const;
    [[nodiscard]] bool is_isolated_on(const DeclaredJob& job, Host host) const;
    [[nodiscard]] bool is_coming(const DeclaredJob& job, Host host) const;
    [[nodiscard]] std::int64_t kept_for_others(const DeclaredJob& job, Host host) const;
    [[nodiscard]] bool fits(const DeclaredJob& job, Host host, Reclaim reclaim) const;
    [[nodiscard]] bool fits(const DeclaredJob& job, Host host) const;

    const World& world_;
    const Declared& declared_;
    const Side& side_;
    const Usurpers& usurpers_;
};

}  // namespace shoal::chaos::ops

// Declared is the state that the operator's acknowledged commands have asked for. Where the manual
// allows several outcomes, as after a release that may have failed, it keeps all of them.
#pragma once

#include "chaos/operator/knowledge.h"
#include "chaos/operator/world.h"
#include "placement/model/availability.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace shoal::chaos::ops {

inline constexpr const char* kBadImage = "crash";  // The simulated runtime ends it at once.

struct Version {
    std::string image{};
    std::int64_t cpus = 0;
    friend bool operator==(const Version&, const Version&) = default;
};

[[nodiscard]] Version version_of(const Container& container);

struct Setting {
    Version version{};
    std::uint32_t replicas = 0;
    friend bool operator==(const Setting&, const Setting&) = default;
};

struct DeclaredJob {
    Service file{};  // Its priority includes the inherited one.
    Setting wanted{};
    std::vector<Setting> earlier{};  // since the last release that was seen to complete
    bool may_be_undone = false;      // Its release may have failed, so an earlier one may count.
    bool has_worked = false;         // A version of it has proved good.
    bool has_crashed = false;
    Instant changed{};
    std::map<std::uint32_t, Instant> removed{};  // when a command last removed each slot
    Instant whole_since = kNever;                // since when exactly the wanted replicas run
    std::set<std::uint32_t> completed{};         // tasks

    // These take all outcomes into account.
    [[nodiscard]] std::uint32_t least_replicas() const;
    [[nodiscard]] std::uint32_t most_replicas() const;
    [[nodiscard]] std::int64_t most_cpus() const;
    [[nodiscard]] bool allows(const Version& version) const;
    // Whether a bad image may be all that it can start.
    [[nodiscard]] bool may_be_bad() const;
};

class Declared {
public:
    explicit Declared(const World& world);

    [[nodiscard]] const std::vector<DeclaredJob>& jobs() const { return jobs_; }

    // A hook belongs to its service.
    [[nodiscard]] const DeclaredJob& job(const std::string& name) const;

    // Whether the job's program may not be able to run.
    [[nodiscard]] bool is_broken(const DeclaredJob& job) const;

    [[nodiscard]] bool is_known(const DeclaredJob& job, Host host) const;

    // Whether every agent of the side has heard of every command.
    [[nodiscard]] bool is_all_known(const Side& side) const {
        return knowledge_.is_all_known(side);
    }

    [[nodiscard]] placement::NodeMode mode(Host host) const { return nodes_.at(host).mode; }

    [[nodiscard]] bool is_open(Host host) const;
    // Whether it is drained, or may not have heard that its drain has ended.
    [[nodiscard]] bool may_be_drained(Host host) const;

    // These two are about `drain --volumes`.
    [[nodiscard]] bool moves_all_volumes(Host host) const {
        return nodes_.at(host).moves_all_volumes;
    }

    [[nodiscard]] bool may_move_all_volumes(Host host) const;

    // All members have run for a minute, and nothing has happened to a service for a while. The
    // hooks of services with a volume may run if `allows_migrations` is set.
    [[nodiscard]] bool is_resting(bool allows_migrations = false) const;

    // ---- commands

    // The project's other jobs stay as they are. A rollback does not say everything.
    void release(const std::map<std::string, Setting>& settings, Host via, bool says_everything);
    void remove(const std::string& project, Host via);
    // `stop` and `start` are changes of scale too.
    void scale(const std::string& job, std::uint32_t replicas, Host via);
    void set_mode(Host host, placement::NodeMode mode, Host via, bool with_volumes = false);

    // The last command about that project or node was not acknowledged.
    void dispute(const std::string& subject) { knowledge_.dispute(subject); }

    // ---- what happens to programs

    void note_crash(const std::string& job);
    void note_completion(const placement::SlotId& task);

    // Call it every second.
    void tick();

private:
    struct DeclaredNode {
        placement::NodeMode mode = placement::NodeMode::Open;
        bool was_drained = false;  // since the last mode that it must know
        bool moves_all_volumes = false;
        bool has_moved_all_volumes = false;  // since then too
    };

    DeclaredJob& edit(const std::string& name);
    std::vector<DeclaredJob*> jobs_of(const std::string& project);
    void set_replicas(DeclaredJob& job, std::uint32_t replicas);
    void fix_replicas(DeclaredJob& job, std::uint32_t replicas);
    [[nodiscard]] bool runs_as_wanted(const DeclaredJob& job) const;
    void change(DeclaredJob& job, const Setting& setting);
    void follow_release(const std::string& project);

    const World& world_;
    Knowledge knowledge_;
    std::vector<DeclaredJob> jobs_;
    std::vector<DeclaredNode> nodes_;
    std::map<std::string, Instant> open_releases_;  // by project, with their start
};

}  // namespace shoal::chaos::ops

// The direct driver carries out commands as inputs of the agents, as the CLI and the host would.
#pragma once

#include "chaos/operator/action.h"
#include "chaos/operator/declared.h"
#include "chaos/scenarios/volume_host.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::chaos::ops {

class DirectDriver final : public Observer {
public:
    struct Parts {
        Cluster& cluster;
        VolumeOracle& contents;
        VolumeHosts& hosts;
        World& world;
        Declared& declared;
    };

    explicit DirectDriver(const Parts& parts);

    // Returns when the command is acknowledged or refused.
    [[nodiscard]] Completion run(const Action& action);

    void turn_rebalance_on();

    // The projects whose last command was an `up` that has succeeded.
    [[nodiscard]] std::vector<std::string> repeatable_projects() const;

    void stepped(Instant now, const Machine& m, const agent::Input& input,
                 const agent::Effects& effects) override;

private:
    Completion up(const Action& action);
    Completion roll_back(const Action& action);
    Completion down(const Action& action);
    Completion change_scale(const Action& action);
    Completion set_mode(const Action& action, placement::NodeMode mode);
    Completion move(const Action& action);
    Completion restore(const Action& action);
    Completion leave(const Action& action);
    Completion forget(const Action& action);

    std::map<std::string, Setting> edit_file(const Action& action);
    Completion send_release(Host via, agent::ClientRelease release);
    void write(Host via, std::string key, std::optional<Blob> body);
    // A command that gets no answer may or may not count.
    void await_writes(const std::string& subject);
    [[nodiscard]] bool is_accepted(Host host, agent::CopyRequest request);
    [[nodiscard]] std::uint64_t next_request();
    [[nodiscard]] const placement::View& view(Host host) const;

    Cluster& cluster_;
    VolumeOracle& contents_;
    VolumeHosts& hosts_;
    World& world_;
    Declared& declared_;
    std::map<std::string, Version> file_;          // by job
    std::map<std::string, std::string> last_ups_;  // the name of the release, by project
    std::set<std::uint64_t> unanswered_;
    std::map<std::uint64_t, bool> copy_answers_;
    std::uint64_t requests_ = 0;
};

}  // namespace shoal::chaos::ops

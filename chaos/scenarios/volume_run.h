// The base of the scenarios about copies of volumes: two jobs with three volumes, what users do
// with them, and what must hold at rest (D9).
#pragma once

#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/volume_host.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::chaos {

class VolumeRun : public ScenarioRun {
protected:
    // "db" mounts the volumes data and log, and "worker" mounts extra.
    struct Jobs {
        job::StandbyOptions standby{.copies = 1, .every_ms = 5'000, .after_ms = 10'000};
        job::OnVolumeLoss on_loss = job::OnVolumeLoss::Wait;
        bool tied = true;  // "db" also mounts extra, so there is one group
    };

    struct DiskImage {
        HostFiles files{};
        std::set<job::VolumeId> volumes{};
    };

    VolumeRun(Host nodes, const ScenarioOptions& options);

    [[nodiscard]] Jobs& jobs() { return jobs_; }

    [[nodiscard]] VolumeOracle& contents() { return contents_; }

    [[nodiscard]] VolumeHosts& hosts() { return hosts_; }

    // Starts the nodes and the jobs.
    void deploy();
    void submit_jobs(Host host);
    // Ends all faults.
    void heal();
    void expect_rest();
    // Adds a line to the narration.
    void say(Host host, const std::string& text) const;

    void move(const job::VolumeId& volume, std::optional<Host> to);
    void use(Host host, placement::CopyId copy);
    void forget(Host asked, Host gone);
    [[nodiscard]] DiskImage take_image(Host host);
    // Cuts the power, and puts the disk back to the last image of that host.
    void restore_image(Host host, const DiskImage& image);

    // The first machine that has the volume's directory.
    [[nodiscard]] Host holder(const job::VolumeId& volume = kDataVolume) const;
    // The machines whose agents run.
    [[nodiscard]] std::vector<Host> running() const;

private:
    [[nodiscard]] std::string unrest(const job::VolumeId& volume, std::uint32_t since);
    [[nodiscard]] std::string unrest_of_records();

    Jobs jobs_;
    VolumeOracle contents_;
    VolumeHosts hosts_;
    bool narrates_;
    std::uint64_t graves_ = 0;
};

}  // namespace shoal::chaos

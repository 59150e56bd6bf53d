// A node that is in a cluster: its agent, and the parts that connect the agent to the world. The
// member passes each effect of the agent to the part that carries it out, and decides nothing.
#pragma once

#include "node/api/warning.h"
#include "node/host/core/event_log.h"
#include "node/host/core/reporter.h"
#include "node/host/core/sight.h"
#include "node/platform/identity/disk_key.h"
#include "node/platform/identity/sodium_signer.h"
#include "node/platform/sys/clock.h"
#include "node/platform/sys/disks.h"
#include "node/platform/sys/pipe.h"
#include "node/platform/sys/secret.h"
#include "node/runtime/runtime.h"
#include "node/volumes/keeper.h"
#include "store/rocks_journal.h"

#include <asio/io_context.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

namespace copies {
class Copies;
}  // namespace copies

namespace jobs {
class Admission;
}  // namespace jobs

class Containers;
class Machine;
class MemberImages;
class Peers;
class SpaceWatch;
class VolumeMonitor;
class VolumeTrash;

// Only the admission of jobs can make one, so no other code can submit a job.
class AdmissionPass {
    friend class jobs::Admission;
    AdmissionPass() = default;
};

class Member {
public:
    using MakeRuntimeFor =
        std::function<Result<std::unique_ptr<Runtime>>(Runtime::Report, FetchBlob)>;

    struct Birth {
        std::string state_path{};
        MakeRuntimeFor make_runtime{};  // empty: runs no containers
        std::string data_dir{};
        std::string spool_path{};   // of images
        std::string volume_path{};  // where the directories of volumes are
        std::string record{};       // empty: no recording
        bool returns = false;       // a member already, from an earlier start
        bool lost_journal = false;  // returns, and no journal is there
        ClusterId cluster{};
        std::string bind{};
        Endpoint advertised{};
        std::vector<std::string> seeds{};
        placement::NodeFacts facts{};
        std::map<std::string, std::string> environment{};  // of containers that do not set it
        std::shared_ptr<Disks> disks{};  // of this member and its containers; ends with it
        SharedDiskKey disk_key{};
        bool is_secured = false;  // the cluster is known to have a member list
        Duration stall_grace = membership::kStallGrace;
        // The interface that has the advertised address, or had it last. Empty behind NAT.
        std::string interface_name{};
        std::string provider_dir{};
    };

    struct Events {
        // The member has stopped for good; called once, from the loop.
        std::function<void(const membership::MustStop&)> must_stop{};
        std::function<void(const NodeId&, std::shared_ptr<Pipe>)> relay{};
        // Something of the registry, or a member ("node/ID"), is not as it was.
        std::function<void(const std::string& key)> changed{};
        std::function<void(const agent::SendAlert&)> send_alert{};  // see on_alert()
        // The cluster has a member list; called at most once.
        std::function<void()> secured{};
        std::vector<std::function<void(const agent::Effect&)>> effect{};  // see on_effect()
    };

    // All of these must outlive the member.
    struct Dependencies {
        asio::io_context& loop;
        const Clock& clock;
        const SodiumSigner& signer;
        EventLog& log;
    };

    static Result<std::unique_ptr<Member>> start(const Dependencies& dependencies, Birth birth,
                                                 const Secret& key, Events events);
    ~Member();
    Member(const Member&) = delete;
    Member& operator=(const Member&) = delete;

    [[nodiscard]] const ClusterView& cluster() const;
    // The result is valid until the loop turns.
    [[nodiscard]] Sight sight() const;

    [[nodiscard]] const Clock& clock() const { return dependencies_.clock; }

    [[nodiscard]] const SodiumSigner& signer() const { return dependencies_.signer; }

    [[nodiscard]] const Birth& birth() const { return birth_; }

    [[nodiscard]] api::Warnings warnings() const { return reporter_.warnings(cluster()); }

    // Only features call these, after allow() has accepted the caller. The first three set the
    // field `request`. write() can delete a job, but refuses to store one.
    using Written = std::function<void(const store::WriteDone&)>;
    void write(agent::ClientWrite write, Written done);
    void submit(AdmissionPass pass, agent::ClientJob job, Written done);
    void submit(AdmissionPass pass, agent::ClientRelease release, Written done);
    // Publishes facts of the host in this node's log.
    void publish(agent::HostFacts facts);
    void set_volume(agent::SetVolume change);
    void restart_replica(const placement::ContainerId& id);

    // `send` posts the alerts of this node, and passes each result to report_alert().
    void on_alert(std::function<void(const agent::SendAlert&)> send);
    void report_alert(agent::AlertSent result);

    // `observe` sees each effect of the agent after it has been carried out.
    void on_effect(std::function<void(const agent::Effect&)> observe);

    // Before a container with a Docker socket starts, `open` makes a socket listen for it and
    // returns its path on the host.
    using OpenDockerSocket = std::function<Result<std::string>(const placement::StartContainer&)>;
    void on_docker_socket(OpenDockerSocket open);

    void leave(const agent::Leave& how);
    void prepare_shutdown(std::uint32_t drain_ms);
    void announce_restart();

    [[nodiscard]] Peers& peers() const { return *peers_; }

    [[nodiscard]] const SpaceWatch& space() const { return *space_; }

    [[nodiscard]] MemberImages& images() const { return *images_; }

    [[nodiscard]] volumes::Keeper& volumes() { return volumes_.keeper; }

    [[nodiscard]] VolumeMonitor& volume_monitor() const { return *volumes_.monitor; }

    [[nodiscard]] VolumeTrash& trash() const { return *volumes_.trash; }

    [[nodiscard]] copies::Copies& copies() const { return *copies_; }

    [[nodiscard]] store::RocksJournal& database() const { return *journal_; }

    // Null if the node runs no containers, or cannot run them yet.
    [[nodiscard]] Runtime* runtime() const;

private:
    struct VolumeParts {
        volumes::Keeper keeper;
        std::unique_ptr<VolumeMonitor> monitor;
        std::unique_ptr<VolumeTrash> trash;
    };

    struct PendingWrites {
        std::uint64_t last_request = 0;
        std::map<std::uint64_t, Written> waiting{};
    };

    Member(const Dependencies& dependencies, Birth birth, Events events);

    Result<void> open(const Secret& key);
    void make_parts(const Secret& key, std::uint64_t boot);
    void make_volume_parts();
    void space_changed(const std::string& wrong);
    void runtime_troubled(const api::Warning& why);

    void carry_out(const agent::Effect& effect);
    void carry(const agent::Persist& effect);
    void carry(const agent::WriteDone& effect);
    void carry(const agent::MustStop& effect);
    void carry(const agent::Transmit& effect);
    void carry(const agent::ProbeStream& effect);
    void carry(const agent::ResolveSeeds& effect);
    void carry(const agent::StartContainer& effect);
    void carry(const agent::StopContainer& effect);
    void carry(const agent::CheckContainer& effect);
    void carry(const agent::MemberChanged& effect);
    void carry(const agent::FactChanged& effect);
    void carry(const agent::EntryChanged& effect);
    void carry(const agent::DeleteVolume& effect);
    void carry(const agent::ReloadContainer& effect);
    void carry(const agent::SendAlert& effect);

    void carry(const agent::SlotDecided& effect) { reporter_.report(effect); }

    void carry(const membership::Notice& effect) { reporter_.report(cluster(), effect); }

    void carry(const store::Notice& effect) { reporter_.report(cluster(), effect); }

    Dependencies dependencies_;
    Birth birth_;
    Events events_;
    Reporter reporter_;
    std::unique_ptr<store::RocksJournal> journal_;
    std::unique_ptr<Peers> peers_;
    VolumeParts volumes_;
    std::unique_ptr<SpaceWatch> space_;
    std::unique_ptr<MemberImages> images_;
    std::unique_ptr<Containers> containers_;
    std::unique_ptr<copies::Copies> copies_;
    std::unique_ptr<Machine> machine_;
    PendingWrites writes_;
    // Callbacks from other threads hold this weakly: gone with the member.
    std::shared_ptr<Member*> alive_;
};

}  // namespace shoal::host

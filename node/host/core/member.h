// One node that is in a cluster: the agent and the world around it. Carries out what the agent asks
// and feeds it what happened; decides nothing.
#pragma once

#include "node/host/core/containers.h"
#include "node/host/core/event_log.h"
#include "node/host/core/machine.h"
#include "node/host/core/member_news.h"
#include "node/host/core/seeds.h"
#include "node/host/core/sight.h"
#include "node/host/core/space_watch.h"
#include "node/host/core/warnings.h"
#include "node/host/http/client.h"
#include "node/host/identity/data_directory.h"
#include "node/host/images/keeper.h"
#include "node/host/images/supply.h"
#include "node/host/images/uploads.h"
#include "node/host/net/transport.h"
#include "node/host/runtime/runtime.h"
#include "node/host/sys/alarm.h"
#include "node/host/sys/disks.h"
#include "node/host/sys/limited_log.h"
#include "node/host/volumes/keeper.h"
#include "store/rocks_journal.h"

#include <asio/io_context.hpp>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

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
    };

    struct Events {
        // The member has stopped for good; called once, from the loop.
        std::function<void(const membership::MustStop&)> must_stop{};
        std::function<void(const NodeId&, std::shared_ptr<Pipe>)> relay{};
        // Something of the registry, or a member ("node/ID"), is not as it was.
        std::function<void(const std::string& key)> changed{};
    };

    // `key` and `signer` must outlive the member, and so must `loop`, `clock` and `events`.
    static Result<std::unique_ptr<Member>> start(asio::io_context& loop, const Clock& clock,
                                                 Birth birth, const Secret& key,
                                                 const SodiumSigner& signer, EventLog& log,
                                                 Events events);
    ~Member();
    Member(const Member&) = delete;
    Member& operator=(const Member&) = delete;

    [[nodiscard]] const ClusterView& cluster() const { return machine_->cluster(); }

    [[nodiscard]] const Clock& clock() const { return clock_; }

    // Until the loop turns.
    [[nodiscard]] Sight sight() const {
        return {cluster(), clock_.now(), blocked_, signer_, containers_->network()};
    }

    // The address from which the node's connection to this one came; empty if that is not known.
    [[nodiscard]] std::string calls_from(const NodeId& node) const;

    using Written = std::function<void(const store::WriteDone&)>;
    // `request` is set here.
    void write(agent::ClientWrite write, Written done);
    void submit(agent::ClientJob job, Written done);

    // All versions of a key that are remembered, the one that counts first. Those that the disk has
    // forgotten are bare.
    void recall(const std::string& key, std::function<void(std::vector<store::Version>)> done);

    // Lets containers have a folder of this host as that volume.
    void hold_folder(const job::VolumeId& volume, const std::string& path,
                     std::function<void(Result<void>)> done);

    // `done` hears whether it is gone.
    void remove_volume(const job::VolumeId& volume, std::function<void(bool)> done);

    // Publishes facts of the host in this node's log.
    void publish(agent::HostFacts facts) { machine_->feed(std::move(facts)); }

    [[nodiscard]] volumes::Keeper& volumes() { return volumes_; }

    void leave(bool now, Duration deadline);
    // Before it ends for good: nobody would look after the shared ports and the tunnel of its host.
    void leave_network();
    void announce_restart();
    // Replaces the seeds, and asks the new ones at once, even if other members are present.
    void look_for(const std::vector<std::string>& seeds);

    // A pipe to the API of another node.
    void open_relay(const NodeId& node, Transport::Relayed done);

    // Sends a request to the API of another node, in the name of this one.
    void ask(const NodeId& node, const http::Request& request, http::Forwarded done);

    // What a container of this node uses now; nothing if that cannot be told.
    [[nodiscard]] std::optional<oci::Usage> usage(const placement::ContainerId& id) {
        return runtime() ? runtime()->usage(id) : std::nullopt;
    }

    // Runs a command in a container of this node. It has a runtime.
    void exec(const ExecWish& wish, ExecAnswer done) { runtime()->exec(wish, std::move(done)); }

    // The images of the runtime; null if it has none.
    [[nodiscard]] Images* images() { return runtime() ? runtime()->images() : nullptr; }

    // True if containers are only pretended (--runtime fake) and need no images.
    [[nodiscard]] bool pretends() const { return runtime() && runtime()->images() == nullptr; }

    [[nodiscard]] images::Keeper* image_keeper() const { return keeper_.get(); }

    [[nodiscard]] images::Uploads& uploads() { return uploads_; }

    [[nodiscard]] images::Supply& image_supply() { return *supply_; }

    // There is room for what others ask this node to fetch.
    [[nodiscard]] bool has_room() const { return !space_->is_short(); }

    [[nodiscard]] const Seeds& seeds() const { return *seeds_; }

    // Has seeds, and none of them nor anybody else has answered yet.
    [[nodiscard]] bool joining() const;
    // No other member is present.
    [[nodiscard]] bool alone() const;
    // No other member is present but those that are leaving, too.
    [[nodiscard]] bool is_last() const;
    [[nodiscard]] std::vector<std::string> warnings() const;

private:
    Member(asio::io_context& loop, const Clock& clock, Birth birth, const Secret& key,
           const SodiumSigner& signer, EventLog& log, Events events);

    Result<void> open();
    Result<void> listen();
    void begin(Snapshot rows, std::optional<Recorder> recorder);
    [[nodiscard]] Containers::World containers_world();

    [[nodiscard]] Runtime* runtime() const {
        return containers_ ? containers_->runtime() : nullptr;
    }

    void begin_housekeeping();
    void begin_images();
    void tidy();
    [[nodiscard]] images::Supply::World supply_world();
    void space_changed(const std::string& wrong);
    [[nodiscard]] TransportEvents transport_events();

    void carry_out(const agent::Effect& effect);
    void carry(const agent::Transmit& effect);
    void carry(const agent::Persist& effect);
    void carry(const agent::ResolveSeeds& effect);
    void carry(const agent::ProbeStream& effect);

    void carry(const agent::StartContainer& effect) { containers_->start(effect); }

    void carry(const agent::StopContainer& effect) { containers_->stop(effect); }

    void carry(const agent::CheckContainer& effect) { containers_->check(effect); }

    void carry(const agent::WriteDone& effect);
    void carry(const agent::MustStop& effect);
    void carry(const agent::MemberChanged& effect);

    void carry(const agent::FactChanged& effect);
    void carry(const agent::EntryChanged& effect);
    void carry(const agent::SlotDecided& effect);
    void carry(const agent::DeleteVolume& effect);
    void carry(const membership::Notice& effect);
    void carry(const store::Notice& effect);

    void received(const NodeId& from, const Endpoint& source, agent::Channel channel,
                  ByteView bytes);
    void runtime_troubled(const std::string& why);
    // Logs a warning and keeps it in the status.
    void warn(const std::string& about, const std::string& text);
    void tell_member(const std::string& name, const std::string& text);
    void twin_seen(const Endpoint& at);
    void flows(const NodeId& node);  // datagrams to and from it, or it is gone
    void tell(const std::string& kind, const std::string& subject, const std::string& text);

    asio::io_context& loop_;
    const Clock& clock_;
    Birth birth_;
    const SodiumSigner& signer_;
    EventLog& log_;
    Events events_;
    LimitedLog limited_;
    ClusterKeyRing keys_;
    std::unique_ptr<Seeds> seeds_;
    std::uint64_t boot_ = 0;
    std::unique_ptr<store::RocksJournal> journal_;
    std::unique_ptr<Transport> transport_;
    volumes::Keeper volumes_;
    images::Uploads uploads_;
    std::unique_ptr<images::Supply> supply_;
    std::unique_ptr<Containers> containers_;
    std::unique_ptr<Machine> machine_;
    std::unique_ptr<images::Keeper> keeper_;
    std::unique_ptr<SpaceWatch> space_;
    Alarm tidying_;
    std::uint64_t last_request_ = 0;
    std::map<std::uint64_t, Written> writes_;
    Warnings warnings_;
    std::map<NodeId, Blocked> blocked_;  // whose datagrams do not pass
    std::map<NodeId, std::string> callers_;
    MemberNews news_;
    bool remembering_ = false;  // members remembered from before a restart are being reported
    // Callbacks from other threads hold this weakly: gone with the member.
    std::shared_ptr<Member*> alive_;
};

}  // namespace shoal::host

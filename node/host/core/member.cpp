#include "node/host/core/member.h"

#include "node/agent/facts.h"
#include "node/base/overloaded.h"
#include "node/host/copies/copies.h"
#include "node/host/copies/dependencies.h"
#include "node/host/core/containers.h"
#include "node/host/core/isolation_policy.h"
#include "node/host/core/journal.h"
#include "node/host/core/machine.h"
#include "node/host/core/member_images.h"
#include "node/host/core/peers.h"
#include "node/host/core/space_watch.h"
#include "node/host/core/upgrade_check.h"
#include "node/host/core/volume_monitor.h"
#include "node/host/core/volume_trash.h"
#include "node/platform/identity/limited_secret.h"
#include "node/platform/sys/secret.h"
#include "node/volumes/identity.h"
#include "node/volumes/scratch.h"

#include <asio/post.hpp>

#include <utility>

namespace shoal::host {
namespace {

// The arrival or the outcome of a project's release changes its jobs and secrets without a write.
void announce_release(const std::string& name, const ClusterView& cluster, Containers& containers,
                      const Member::Events& events) {
    const auto* release = cluster.view().project_release(name);
    if (release == nullptr) return;
    containers.services_changed();
    for (const auto& member : release->members) {
        events.changed(job::key_of(member.job));
    }
    for (const auto& secret : release->secrets) {
        events.changed(std::string{placement::kSecretPrefix} + secret);
    }
}

std::string stored_disk_warning(store::StoreView store) {
    const auto& records = store.own_log().records();
    const auto found = records.find(agent::kSelfFact);
    if (found == records.end()) return {};
    const auto facts = placement::decode_facts(found->second.record.value.view());
    return facts ? facts->disk_warning : std::string{};
}

}  // namespace

Member::Member(const Dependencies& dependencies, Birth birth, Events events)
    : dependencies_(dependencies),
      birth_(std::move(birth)),
      events_(std::move(events)),
      reporter_(dependencies_.clock, dependencies.log, birth_.advertised),
      volumes_{{dependencies_.loop, birth_.volume_path, birth_.disks}, nullptr, nullptr},
      alive_(std::make_shared<Member*>(this)) {}

// The journal ends last: it still answers for what it has to write, and by then nobody may be
// called.
Member::~Member() {
    alive_.reset();
    if (machine_) machine_->stop();
    copies_.reset();
    images_.reset();
    space_.reset();
    containers_.reset();
    if (peers_) peers_->stop();
    birth_.disks->close();
    journal_.reset();
}

Result<std::unique_ptr<Member>> Member::start(const Dependencies& dependencies, Birth birth,
                                              const Secret& key, Events events) {
    std::unique_ptr<Member> out{new Member{dependencies, std::move(birth), std::move(events)}};
    if (out->birth_.lost_journal) {
        const char* condition = out->birth_.is_secured ? " after 'shoal join --again'" : "";
        out->reporter_.warn(
            "journal",
            {"database", "there was no database at " + out->birth_.state_path +
                             ": this node fetches the cluster state from the other nodes" +
                             condition + "; data that only this node had is lost"});
    }
    if (const auto opened = out->open(key); !opened) return fail(opened.error());
    return out;
}

// Opens port and runtime before the journal: if the port is in use, or containers cannot have a
// network, nothing may be left of a cluster that was never entered. No message arrives before the
// loop runs. A node that is a member already goes on without a runtime and tries again, since the
// cluster needs it. It opens its port last: peers take a port that accepts connections and does not
// respond for a dead host, and would replace the node's replicas while it reads its journal.
Result<void> Member::open(const Secret& key) {
    const auto boot = random_u64();
    make_volume_parts();
    make_parts(key, boot);
    Result<void> able;
    if (!birth_.returns) {
        if (auto listening = peers_->start(); !listening) return listening;
        able = containers_->open();
        if (!able) return able;
    }
    auto journal = open_journal(birth_.state_path, birth_.disk_key, dependencies_.clock.wall());
    if (!journal) return fail(journal.error());
    journal_ = std::move(journal->file);
    for (const auto& [about, text] : journal->remarks) {
        reporter_.warn(about, {"database", text});
    }
    if (journal_->cut_short()) {
        reporter_.warn(
            "journal",
            {"database", birth_.state_path +
                             " was damaged and was recovered to an earlier state: this "
                             "node's latest writes are lost unless other nodes have them"});
    }
    std::optional<Recorder> recorder;
    if (!birth_.record.empty()) {
        auto opened = Recorder::open(birth_.record);
        if (!opened) return fail(opened.error());
        recorder = std::move(*opened);
    }
    machine_ = std::make_unique<Machine>(
        dependencies_.loop, dependencies_.clock,
        Machine::Birth{dependencies_.signer.id(), boot, random_u64(), std::move(journal->rows)},
        dependencies_.signer, [this](const agent::Effect& effect) { carry_out(effect); },
        std::move(recorder));
    if (birth_.returns) {
        const SurveyCaller caller{birth_.cluster, key, dependencies_.signer, birth_.bind};
        if (auto good = check_upgrade(caller, cluster()); !good) return good;
        able = containers_->open();
        if (auto listening = peers_->start(); !listening) return listening;
    }
    space_->resume(stored_disk_warning(cluster().store()));
    reporter_.set_remembering(true);
    const auto found = volumes::list(birth_.volume_path);
    machine_->feed(agent::Start{
        birth_.advertised, !birth_.seeds.empty(), birth_.facts, dependencies_.clock.wall(), found,
        volumes::stored_records(birth_.volume_path, found), birth_.stall_grace});
    reporter_.set_remembering(false);
    volumes_.keeper.empty();
    volumes_.monitor->begin();
    volumes_.trash->refresh();
    copies_->begin();
    space_->begin();
    images_->tidy();
    containers_->begin(cluster(), able);
    return {};
}

void Member::make_parts(const Secret& key, std::uint64_t boot) {
    const auto view = [this]() -> const ClusterView& { return cluster(); };
    const auto feed = [this](agent::Input input) { machine_->feed(std::move(input)); };

    TransportConfig transport{
        .self = dependencies_.signer.id(), .cluster = birth_.cluster, .boot = boot};
    transport.bind.push_back({birth_.bind, birth_.advertised.port});
    peers_ =
        std::make_unique<Peers>(dependencies_.loop,
                                Peers::Options{key, dependencies_.signer, std::move(transport),
                                               birth_.advertised, birth_.seeds, birth_.is_secured},
                                reporter_, Peers::Dependencies{view, feed, events_.relay});

    const auto folders = [this] {
        std::vector<WatchedFolder> out{
            {birth_.data_dir, birth_.state_path + "/CURRENT", "data"},
            {.path = birth_.volume_path, .use = "volumes", .is_essential = false}};
        const Images* all = runtime() == nullptr ? nullptr : runtime()->images();
        if (all != nullptr) out.push_back({.path = all->storage(), .use = "images"});
        return out;
    };
    space_ = std::make_unique<SpaceWatch>(
        dependencies_.loop, birth_.disks,
        SpaceWatch::World{
            .folders = folders,
            .changed = [this](const std::string& wrong) { space_changed(wrong); },
            .oldest_write = [this] { return journal_->waiting_since(); },
            .filling = [this](const std::string& text) { publish({.disk_warning = text}); },
            .memory = [this] { return runtime() == nullptr ? oci::Memory{} : runtime()->memory(); },
            .memory_capacity = birth_.facts.capacity.memory_bytes,
            .memory_changed = [this](bool is_short) { publish({.short_of_memory = is_short}); }});

    images_ = std::make_unique<MemberImages>(
        dependencies_.loop, birth_.spool_path,
        images::Logins{birth_.data_dir + "/registry-logins", birth_.disk_key},
        MemberImages::Dependencies{*peers_, *space_, birth_.disks, view, feed});

    Containers::World world{.feed = feed,
                            .troubled = [this](const api::Warning& why) { runtime_troubled(why); },
                            .ready = [this] { images_->begin(*runtime()); },
                            .signer = &dependencies_.signer,
                            .disks = birth_.disks,
                            .environment = birth_.environment,
                            .node_name = birth_.facts.name,
                            .node_address = birth_.advertised.ip,
                            .scratch_root = birth_.data_dir + volumes::kScratchInData};
    world.volume_monitor = volumes_.monitor.get();
    world.log_volume_event = [this](const std::string& text) {
        reporter_.tell("volume", "", text);
    };
    world.tunnel_changed = [this] { events_.changed("node/self"); };
    world.wall = [this] { return clock().wall(); };
    world.decrypt_secret = [this](const std::string& name, const placement::SecretRecord& record) {
        return decrypt_secret(dependencies_.signer, name, record);
    };
    if (birth_.make_runtime) {
        world.make_runtime = [this](Runtime::Report report) {
            return birth_.make_runtime(
                std::move(report), [this](const std::string& image, const oci::Descriptor& blob,
                                          const std::string& file, std::function<bool()> wanted,
                                          std::function<void(Result<void>)> done) {
                    images_->supply().fetch(image, blob, file, std::move(wanted), std::move(done));
                });
        };
    }
    containers_ = std::make_unique<Containers>(dependencies_.loop, std::move(world));
}

void Member::make_volume_parts() {
    copies::Dependencies dependencies{
        .loop = dependencies_.loop,
        .volume_root = birth_.volume_path,
        .disks = birth_.disks,
        .runs_containers = static_cast<bool>(birth_.make_runtime),
        .runtime = [this] { return runtime(); },
        .cluster = [this]() -> const ClusterView& { return cluster(); },
        .feed = [this](agent::Input input) { machine_->feed(std::move(input)); },
        .ask = [this](const NodeId& node, const http::Request& request,
                      http::Forwarded done) { peers_->ask(node, request, std::move(done)); },
        .log_event = [this](const std::string& text) { reporter_.tell("volume", "", text); }};
    volumes_.trash = std::make_unique<VolumeTrash>(dependencies, clock());
    // The index of a backup's local copy describes the earlier directory.
    volumes_.monitor = std::make_unique<VolumeMonitor>(
        dependencies, [this](const job::VolumeId& id) { copies_->release(id); });
    dependencies.examine = std::bind_front(&VolumeMonitor::examine, volumes_.monitor.get());
    copies_ = std::make_unique<copies::Copies>(std::move(dependencies));
}

void Member::space_changed(const std::string& wrong) {
    machine_->feed(agent::DiskSpace{wrong});
    if (wrong.empty()) {
        reporter_.resolve("space",
                          "the disks of this node respond and have free space again; it accepts "
                          "new replicas again");
    } else {
        reporter_.warn(
            "space",
            {"disk", "this node " + wrong + ": it accepts no new replicas until that is resolved"});
    }
}

void Member::runtime_troubled(const api::Warning& why) {
    if (why.text.empty()) {
        reporter_.resolve("runtime", "containers can be started again");
    } else {
        reporter_.warn("runtime", why);
    }
    machine_->feed(agent::RuntimeTroubled{why.text});
}

// ---- what the agent wants done

void Member::carry_out(const agent::Effect& effect) {
    const auto list_changed = [this](const trust::ListChanged& /*changed*/) {
        peers_->apply_member_list();
        if (const auto secured = std::exchange(events_.secured, {})) secured();
    };
    std::visit(Overloaded{[this](const trust::Done& done) { peers_->trust().complete(done); },
                          [this](const placement::CopyTask& task) { copies_->carry_out(task); },
                          [this](const placement::CopyResponse& sent) { copies_->respond(sent); },
                          list_changed, [this](const auto& one) { carry(one); }},
               effect);
    for (const auto& observe : events_.effect) {
        observe(effect);
    }
}

void Member::carry(const agent::Persist& effect) {
    if (!effect.sync) {
        journal_->write(effect.batch);
        return;
    }
    journal_->write_synced(effect.batch, [&loop = dependencies_.loop, weak = std::weak_ptr{alive_},
                                          token =
                                              effect.token](std::optional<std::string> refused) {
        asio::post(loop, [weak, token, refused = std::move(refused)] {
            const auto self = weak.lock();
            if (!self) return;
            if (!refused) {
                (*self)->machine_->feed(agent::Persisted{token});
                return;
            }
            (*self)->reporter_.warn_limited("journal", "the database refused a write: " + *refused);
            (*self)->machine_->feed(agent::PersistFailed{token, *refused});
        });
    });
}

void Member::carry(const agent::WriteDone& effect) {
    const auto waiting = writes_.waiting.extract(effect.request);
    if (waiting) waiting.mapped()(effect);
}

void Member::carry(const agent::MustStop& effect) {
    asio::post(dependencies_.loop, [weak = std::weak_ptr{alive_}, effect] {
        if (const auto self = weak.lock()) (*self)->events_.must_stop(effect);
    });
}

void Member::carry(const agent::Transmit& effect) {
    peers_->send(effect);
}

void Member::carry(const agent::ProbeStream& effect) {
    peers_->probe(effect);
}

void Member::carry(const agent::ResolveSeeds& /*effect*/) {
    peers_->resolve_seeds();
}

void Member::carry(const agent::StartContainer& effect) {
    containers_->start(effect);
}

void Member::carry(const agent::StopContainer& effect) {
    containers_->stop(effect);
}

void Member::carry(const agent::CheckContainer& effect) {
    containers_->check(effect);
}

void Member::carry(const agent::MemberChanged& effect) {
    containers_->services_changed();
    events_.changed("node/" + to_hex(effect.node));
    reporter_.report(sight(), effect);
}

void Member::carry(const agent::FactChanged& effect) {
    if (effect.key.starts_with(agent::kClaimPrefix) ||
        effect.key.starts_with(agent::kNetworkPrefix) ||
        effect.key.starts_with(placement::kAddressPrefix)) {
        containers_->services_changed(effect.key);
    }
    if (effect.key.starts_with(placement::kNotePrefix)) {
        announce_release(effect.key.substr(placement::kNotePrefix.size()), cluster(), *containers_,
                         events_);
    }
    copies_->fact_changed(effect.key);
    volumes_.monitor->fact_changed(effect.key);
    events_.changed(effect.key);
    reporter_.report(cluster(), effect);
}

void Member::carry(const agent::EntryChanged& effect) {
    // The key of a piece holds the digest of a file, which may be a secret, so no watcher sees it.
    if (effect.key.starts_with(job::kPiecePrefix)) return containers_->files_changed();
    if (effect.key.starts_with(placement::kSecretPrefix)) containers_->files_changed();
    if (job::is_key(effect.key)) containers_->services_changed();
    announce_release(effect.key, cluster(), *containers_, events_);
    if (effect.key.starts_with(isolation::kPrefix)) containers_->services_changed(effect.key);
    events_.changed(effect.key);
    reporter_.report(cluster(), effect);
}

void Member::carry(const agent::ReloadContainer& effect) {
    containers_->reload(effect);
}

void Member::carry(const agent::DeleteVolume& effect) {
    copies_->release(effect.volume);
    const auto report = [this, name = to_string(effect.volume),
                         id = effect.volume](Result<void> gone) {
        if (gone) return reporter_.tell("volume", name, "volume " + name + " is removed");
        reporter_.warn("volume " + name, {.kind = "volume-removal",
                                          .text = "volume " + name + ": " + gone.error().detail,
                                          .volume = id.name});
    };
    if (!effect.recoverable) return volumes_.keeper.remove(effect.volume, report);
    volumes_.trash->add(effect.volume, [this, report](const Result<void>& gone) {
        volumes_.keeper.empty();
        report(gone);
    });
}

// The first alerts of a start come before the features have begun.
void Member::carry(const agent::SendAlert& effect) {
    asio::post(dependencies_.loop, [weak = std::weak_ptr{alive_}, effect] {
        const auto self = weak.lock();
        if (self && (*self)->events_.send_alert) (*self)->events_.send_alert(effect);
    });
}

// ---- what people ask

const ClusterView& Member::cluster() const {
    return machine_->cluster();
}

Sight Member::sight() const {
    return {cluster(), dependencies_.clock.now(), reporter_.blocked(), dependencies_.signer,
            containers_->network()};
}

Runtime* Member::runtime() const {
    return containers_ ? containers_->runtime() : nullptr;
}

void Member::write(agent::ClientWrite write, Written done) {
    if (write.body && job::is_key(write.key)) {
        return done({.outcome = store::WriteOutcome::Failed,
                     .key = write.key,
                     .why = "a job cannot be written as a plain entry"});
    }
    write.request = ++writes_.last_request;
    writes_.waiting[write.request] = std::move(done);
    machine_->feed(std::move(write));
}

void Member::submit(AdmissionPass /*pass*/, agent::ClientJob job, Written done) {
    job.request = ++writes_.last_request;
    writes_.waiting[job.request] = std::move(done);
    machine_->feed(std::move(job));
}

void Member::submit(AdmissionPass /*pass*/, agent::ClientRelease release, Written done) {
    release.request = ++writes_.last_request;
    writes_.waiting[release.request] = std::move(done);
    machine_->feed(std::move(release));
}

void Member::publish(agent::HostFacts facts) {
    if (facts.gateway) containers_->services_changed();
    machine_->feed(std::move(facts));
}

void Member::set_volume(agent::SetVolume change) {
    machine_->feed(std::move(change));
}

void Member::restart_replica(const placement::ContainerId& id) {
    machine_->feed(agent::RestartReplica{id});
}

void Member::on_alert(std::function<void(const agent::SendAlert&)> send) {
    events_.send_alert = std::move(send);
}

void Member::on_effect(std::function<void(const agent::Effect&)> observe) {
    events_.effect.push_back(std::move(observe));
}

void Member::report_alert(agent::AlertSent result) {
    machine_->feed(std::move(result));
}

void Member::on_docker_socket(OpenDockerSocket open) {
    containers_->on_docker_socket(std::move(open));
}

void Member::leave(const agent::Leave& how) {
    machine_->feed(how);
}

void Member::prepare_shutdown(std::uint32_t drain_ms) {
    machine_->feed(agent::PrepareShutdown{drain_ms});
}

void Member::announce_restart() {
    machine_->feed(agent::Restarting{});
}

}  // namespace shoal::host

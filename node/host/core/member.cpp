#include "node/host/core/member.h"

#include "node/agent/envelope.h"
#include "node/agent/facts.h"
#include "node/host/core/journal.h"
#include "node/host/sys/secret.h"
#include "store/codec.h"

#include <asio/post.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::host {

Member::Member(asio::io_context& loop, const Clock& clock, Birth birth, const Secret& key,
               const SodiumSigner& signer, EventLog& log, Events events)
    : loop_(loop),
      clock_(clock),
      birth_(std::move(birth)),
      signer_(signer),
      log_(log),
      events_(std::move(events)),
      limited_([](const std::string& line) { spdlog::warn("{}", line); }),
      keys_(key),
      seeds_(std::make_unique<Seeds>(loop, birth_.seeds)),
      boot_(random_u64()),
      volumes_(loop, birth_.volume_path, birth_.disks),
      uploads_(birth_.spool_path, {}, birth_.disks),
      tidying_(loop),
      alive_(std::make_shared<Member*>(this)) {}

// The journal ends last: it still answers for what it has to write, and by then nobody may be
// called.
Member::~Member() {
    alive_.reset();
    if (machine_) machine_->stop();
    space_.reset();
    keeper_.reset();
    supply_.reset();
    containers_.reset();
    if (transport_) transport_->stop();
    birth_.disks->close();
    journal_.reset();
}

Result<std::unique_ptr<Member>> Member::start(asio::io_context& loop, const Clock& clock,
                                              Birth birth, const Secret& key,
                                              const SodiumSigner& signer, EventLog& log,
                                              Events events) {
    std::unique_ptr<Member> out{
        new Member{loop, clock, std::move(birth), key, signer, log, std::move(events)}};
    if (out->birth_.lost_journal) {
        out->warn("journal",
                  "there was no journal at " + out->birth_.state_path +
                      ": this node fetches the registry from the others, and what no other has is "
                      "lost");
    }
    if (const auto opened = out->open(); !opened) return fail(opened.error());
    return out;
}

// Opens port and runtime before the journal: if the port is in use, or containers cannot have a
// network, nothing may be left of a cluster that was never entered. No message arrives before the
// loop runs. A node that is a member already goes on without a runtime and tries again, since the
// cluster needs it.
Result<void> Member::open() {
    if (const auto listening = listen(); !listening) return listening;
    supply_ = std::make_unique<images::Supply>(loop_, birth_.spool_path,
                                               images::Logins{birth_.data_dir + "/registry-logins"},
                                               supply_world());
    containers_ = std::make_unique<Containers>(loop_, containers_world());
    const auto able = containers_->open();
    if (!able && !birth_.returns) return able;
    auto journal = open_journal(birth_.state_path, clock_.wall());
    if (!journal) return fail(journal.error());
    journal_ = std::move(journal->file);
    for (const auto& [about, text] : journal->remarks) {
        warn(about, text);
    }
    if (journal_->cut_short()) {
        warn("journal", birth_.state_path +
                            " was damaged and stands where it was some time before the end: what "
                            "this node wrote last is lost unless others have it");
    }
    std::optional<Recorder> recorder;
    if (!birth_.record.empty()) {
        auto opened = Recorder::open(birth_.record);
        if (!opened) return fail(opened.error());
        recorder = std::move(*opened);
    }
    begin(std::move(journal->rows), std::move(recorder));
    containers_->begin(cluster(), able);
    return {};
}

Containers::World Member::containers_world() {
    Containers::World out{.feed = [this](agent::Input input) { machine_->feed(std::move(input)); },
                          .troubled = [this](const std::string& why) { runtime_troubled(why); },
                          .ready = [this] { begin_images(); },
                          .signer = &signer_,
                          .disks = birth_.disks,
                          .environment = birth_.environment,
                          .node_name = birth_.facts.name};
    if (!birth_.make_runtime) return out;
    out.make_runtime = [this](Runtime::Report report) {
        return birth_.make_runtime(
            std::move(report),
            [this](const std::string& image, const oci::Descriptor& blob, const std::string& file,
                   std::function<bool()> wanted, std::function<void(Result<void>)> done) {
                supply_->fetch(image, blob, file, std::move(wanted), std::move(done));
            });
    };
    return out;
}

Result<void> Member::listen() {
    TransportConfig config{.self = signer_.id(), .cluster = birth_.cluster, .boot = boot_};
    config.bind.push_back({birth_.bind, birth_.advertised.port});
    transport_ =
        std::make_unique<Transport>(loop_, std::move(config), keys_, signer_, transport_events());
    return transport_->start();
}

void Member::begin(Snapshot rows, std::optional<Recorder> recorder) {
    machine_ = std::make_unique<Machine>(
        loop_, clock_, Machine::Birth{signer_.id(), boot_, random_u64(), std::move(rows)}, signer_,
        [this](const agent::Effect& effect) { carry_out(effect); }, std::move(recorder));
    remembering_ = true;
    machine_->feed(agent::Start{birth_.advertised, !birth_.seeds.empty(), birth_.facts,
                                clock_.wall(), volumes::list(birth_.volume_path)});
    remembering_ = false;
    begin_housekeeping();
}

// ---- what others say

void Member::received(const NodeId& from, const Endpoint& source, agent::Channel channel,
                      ByteView bytes) {
    auto message = agent::decode_message(bytes, channel);
    if (!message) {
        limited_.say(clock_.now(), "undecodable " + to_hex(from),
                     to_string(source) + " sent a message that cannot be read (" +
                         message.error().detail + "); does it run a newer shoal?");
        return;
    }
    machine_->feed(agent::Receive{from, source, channel, std::move(*message)});
}

std::string Member::calls_from(const NodeId& node) const {
    const auto found = callers_.find(node);
    return found == callers_.end() ? std::string{} : found->second;
}

TransportEvents Member::transport_events() {
    TransportEvents on;
    on.on_datagram = [this](const NodeId& from, const Endpoint& source, const Bytes& payload) {
        received(from, source, agent::Channel::Datagram, payload);
    };
    on.on_stream = [this](const NodeId& from, const Endpoint& source, const Bytes& payload) {
        // Those who still call are soon known again.
        constexpr std::size_t kCallersMax = 8192;
        if (callers_.size() >= kCallersMax) callers_.clear();
        callers_[from] = source.ip;
        received(from, source, agent::Channel::Stream, payload);
    };
    on.on_stream_broken = [this](const NodeId& peer) { machine_->feed(agent::StreamBroken{peer}); };
    on.on_probe = [this](const membership::StreamProbed& answer) {
        if (answer.question == 0) return;  // Ours, of a seed: see ResolveSeeds.
        machine_->feed(agent::StreamProbed{answer.peer, answer.question, answer.reach,
                                           answer.heard_our_datagrams});
    };
    on.on_reject = [this](const Endpoint& at, Reject reason, ProtoRange theirs) {
        const auto text = describe(reason, at, theirs);
        if (reason == Reject::Busy) {
            seeds_->note_silent(at, text);
        } else {
            seeds_->note_rejected(at, text);
        }
        limited_.say(clock_.now(), "reject " + to_string(at), text);
    };
    on.on_unreachable = [this](const Endpoint& at, const std::string& why) {
        seeds_->note_silent(at, why);
        spdlog::debug("{}: {}", to_string(at), why);
    };
    on.on_answered = [this](const Endpoint& at, const NodeId& who, bool heard) {
        if (who == signer_.id()) {
            return seeds_->note_rejected(at,
                                         "it has this node's identity: a cloned disk? Delete "
                                         "identity.key on one of the two and join again");
        }
        const auto& there = heard ? birth_.advertised : at;
        seeds_->note_silent(at, std::string{"it answers on TCP, but UDP from "} +
                                    (heard ? "there does not arrive here; open port "
                                           : "here does not arrive there; open port ") +
                                    std::to_string(there.port) +
                                    (heard ? "/udp on this host" : "/udp on its host"));
    };
    on.on_wrong_node = [this](const Endpoint& at, const NodeId& wanted, const NodeId& found) {
        limited_.say(clock_.now(), "wrong node " + to_string(at),
                     "at " + to_string(at) + " answers node " + to_short(found) + ", not " +
                         to_short(wanted));
    };
    on.on_stranger = [this](const Endpoint& source, Stranger kind) {
        limited_.say(clock_.now(), "stranger " + to_string(kind),
                     "from " + to_string(source) + ": " + to_string(kind));
    };
    on.on_relay = [this](const NodeId& from, std::shared_ptr<Pipe> pipe) {
        if (events_.relay) events_.relay(from, std::move(pipe));
    };
    return on;
}

// ---- what the agent wants done

void Member::carry_out(const agent::Effect& effect) {
    std::visit([this](const auto& one) { carry(one); }, effect);
}

void Member::carry(const agent::Transmit& effect) {
    auto bytes = agent::encode_message(effect.message);
    if (effect.channel == agent::Channel::Datagram) {
        transport_->send_datagram(effect.to, effect.at, bytes);
    } else {
        transport_->send_stream(effect.to, effect.at, std::move(bytes));
    }
}

void Member::carry(const agent::Persist& effect) {
    if (!effect.sync) {
        journal_->write(effect.batch);
        return;
    }
    journal_->write_synced(
        effect.batch, [&loop = loop_, weak = std::weak_ptr{alive_},
                       token = effect.token](std::optional<std::string> refused) {
            asio::post(loop, [weak, token, refused = std::move(refused)] {
                const auto self = weak.lock();
                if (!self) return;
                if (!refused) {
                    (*self)->machine_->feed(agent::Persisted{token});
                    return;
                }
                (*self)->limited_.say((*self)->clock_.now(), "journal",
                                      "the journal refused a write: " + *refused);
                (*self)->machine_->feed(agent::PersistFailed{token, *refused});
            });
        });
}

// Asks the seeds to let this node in, by datagram. A stream to each finds out why a seed does not
// answer: nobody is there, the key differs, or only UDP is blocked.
void Member::carry(const agent::ResolveSeeds& /*effect*/) {
    seeds_->resolve([weak = std::weak_ptr{alive_}](const std::vector<Endpoint>& found) {
        const auto self = weak.lock();
        if (!self) return;
        if ((*self)->alone()) {
            for (const Endpoint& at : found) {
                (*self)->transport_->probe({}, at, 0);
            }
        }
        (*self)->machine_->feed(agent::SeedsResolved{found});
    });
}

void Member::carry(const agent::ProbeStream& effect) {
    transport_->probe(effect.peer, effect.at, effect.question);
}

void Member::carry(const agent::WriteDone& effect) {
    const auto waiting = writes_.extract(effect.request);
    if (waiting) waiting.mapped()(effect);
}

void Member::carry(const agent::MustStop& effect) {
    asio::post(loop_, [weak = std::weak_ptr{alive_}, effect] {
        if (const auto self = weak.lock()) (*self)->events_.must_stop(effect);
    });
}

// ---- what people ask

void Member::write(agent::ClientWrite write, Written done) {
    write.request = ++last_request_;
    writes_[write.request] = std::move(done);
    machine_->feed(std::move(write));
}

void Member::submit(agent::ClientJob job, Written done) {
    job.request = ++last_request_;
    writes_[job.request] = std::move(done);
    machine_->feed(std::move(job));
}

void Member::recall(const std::string& key, std::function<void(std::vector<store::Version>)> done) {
    std::map<store::VersionId, store::Version> known;
    if (const auto* held = cluster().store().map().held(key)) known = held->versions;
    Batch bare;
    for (const auto& [id, version] : known) {
        if (version.bare) bare.push_back(store::erased_version_row(key, id));
    }
    journal_->read(std::move(bare), [&loop = loop_, key, known = std::move(known),
                                     done = std::move(done)](const Batch& rows) mutable {
        for (const auto& row : rows) {
            auto found = store::read_version(row);
            if (found && !found->version.bare) {
                known[store::version_id(key, found->version)] = std::move(found->version);
            }
        }
        std::vector<store::Version> out;
        for (auto& [id, version] : known) {
            out.push_back(std::move(version));
        }
        std::sort(out.begin(), out.end(),
                  [](const auto& a, const auto& b) { return store::precedence(a, b) > 0; });
        asio::post(loop, [out = std::move(out), done = std::move(done)] { done(out); });
    });
}

void Member::leave(bool now, Duration deadline) {
    machine_->feed(agent::Leave{now, deadline});
}

void Member::leave_network() {
    if (runtime() != nullptr) runtime()->serve({});
}

void Member::look_for(const std::vector<std::string>& seeds) {
    if (!birth_.seeds.empty()) birth_.seeds = seeds;  // A founder has none, and stays one.
    seeds_ = std::make_unique<Seeds>(loop_, seeds);
    machine_->feed(agent::Seek{});
}

void Member::announce_restart() {
    machine_->feed(agent::Restarting{});
}

void Member::open_relay(const NodeId& node, Transport::Relayed done) {
    const auto member = cluster().membership().find(node);
    if (!member) {
        done(fail(Errc::NotFound, "no address of " + to_short(node) + " is known"));
        return;
    }
    transport_->open_relay(node, member->claim.endpoint, std::move(done));
}

bool Member::joining() const {
    if (birth_.seeds.empty()) return false;
    for (const auto& member : cluster().membership().members()) {
        if (member.claim.about != signer_.id()) return false;
    }
    return true;
}

bool Member::alone() const {
    const auto members = cluster().membership().members();
    return std::none_of(members.begin(), members.end(), [&](const auto& member) {
        return member.claim.about != signer_.id() && present(member.standing);
    });
}

bool Member::is_last() const {
    const auto& facts = cluster().view().facts;
    const auto members = cluster().membership().members();
    return std::none_of(members.begin(), members.end(), [&](const auto& member) {
        const auto known = facts.find(member.claim.about);
        const bool leaves = known != facts.end() && known->second.draining;
        return member.claim.about != signer_.id() && present(member.standing) && !leaves;
    });
}

}  // namespace shoal::host

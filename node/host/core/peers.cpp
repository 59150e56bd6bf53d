#include "node/host/core/peers.h"

#include "node/agent/envelope.h"
#include "node/host/core/call_backs.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <optional>
#include <span>
#include <utility>

namespace shoal::host {

Peers::Peers(asio::io_context& loop, const Options& options, Reporter& reporter,
             Dependencies dependencies)
    : loop_(loop),
      self_(options.signer.id()),
      advertised_(options.advertised),
      is_founder_(options.seeds.empty()),
      reporter_(reporter),
      dependencies_(std::move(dependencies)),
      trust_(options.key, options.expects_list,
             {options.signer, dependencies_.cluster, dependencies_.feed}),
      seeds_(std::make_unique<Seeds>(loop, options.seeds)),
      transport_(loop, transport_config(options), trust_, options.signer, transport_events()),
      call_backs_(std::make_shared<CallBacks>(loop, trust_, options.signer, options.transport)) {}

TransportConfig Peers::transport_config(const Options& options) const {
    TransportConfig config = options.transport;
    config.key_exchange = [&signer = options.signer](const PublicKey& peer,
                                                     std::span<std::uint8_t, 32> out) {
        return signer.key_exchange(peer, out);
    };
    config.identity_of = [this](const NodeId& node) -> std::optional<PublicKey> {
        const auto member = dependencies_.cluster().membership().find(node);
        if (member && member->claim.word) return member->claim.word->key;
        const auto* log = dependencies_.cluster().store().log(node);
        if (log == nullptr) return std::nullopt;
        return log->head().key;
    };
    config.trust = trust_.hooks();
    return config;
}

void Peers::received(const NodeId& from, const Endpoint& source, agent::Channel channel,
                     ByteView bytes) {
    auto message = agent::decode_message(bytes, channel);
    if (!message) {
        reporter_.warn_limited("undecodable " + to_hex(from),
                               to_string(source) + " sent a message that cannot be read (" +
                                   message.error().detail + "); does it run a newer shoal?");
        return;
    }
    dependencies_.feed(agent::Receive{from, source, channel, std::move(*message)});
}

std::string Peers::calls_from(const NodeId& node) const {
    const auto found = callers_.find(node);
    return found == callers_.end() ? std::string{} : found->second;
}

// A seed has answered on TCP although it has not let this node in.
void Peers::seed_answered(const Endpoint& at, const NodeId& who, bool heard) {
    if (who == self_) {
        return seeds_->note_rejected(at,
                                     "it has this node's identity: a cloned disk? Delete "
                                     "identity.key on one of the two and join again");
    }
    if (dependencies_.cluster().trust().list().exists()) {
        // The request to join needs the seed's key, which this probe has just delivered.
        dependencies_.feed(agent::SeedsResolved{std::vector<Endpoint>(1, at)});
    }
    const auto& there = heard ? advertised_ : at;
    seeds_->note_silent(at, std::string{"it answers on TCP, but UDP from "} +
                                (heard ? "there does not arrive here; open port "
                                       : "here does not arrive there; open port ") +
                                std::to_string(there.port) +
                                (heard ? "/udp on this host" : "/udp on its host"));
}

TransportEvents Peers::transport_events() {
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
    on.on_stream_broken = [this](const NodeId& peer) {
        dependencies_.feed(agent::StreamBroken{peer});
    };
    on.on_probe = [this](const membership::StreamProbed& answer) {
        if (answer.question == 0) return;  // Ours, of a seed: see ResolveSeeds.
        dependencies_.feed(answer);
    };
    on.on_probe_progress = on.on_probe;
    on.on_reject = [this](const Endpoint& at, Reject reason, ProtoRange theirs) {
        const auto text = describe(reason, at, theirs);
        if (reason == Reject::Busy) {
            seeds_->note_silent(at, text);
        } else {
            seeds_->note_rejected(at, text);
        }
        reporter_.warn_limited("reject " + to_string(at), text);
    };
    on.on_unreachable = [this](const Endpoint& at, const std::string& why) {
        seeds_->note_silent(at, why);
        spdlog::debug("{}: {}", to_string(at), why);
    };
    on.on_answered = [this](const Endpoint& at, const NodeId& who, bool heard) {
        seed_answered(at, who, heard);
    };
    on.on_wrong_node = [this](const Endpoint& at, const NodeId& wanted, const NodeId& found) {
        reporter_.warn_limited("wrong node " + to_string(at),
                               "at " + to_string(at) + " answers node " + to_short(found) +
                                   ", not " + to_short(wanted));
    };
    on.on_stranger = [this](const Endpoint& source, Stranger kind) {
        reporter_.warn_limited("stranger " + to_string(kind),
                               "from " + to_string(source) + ": " + to_string(kind));
    };
    on.on_relay = [this](const NodeId& from, std::shared_ptr<Pipe> pipe) {
        if (dependencies_.relay) dependencies_.relay(from, std::move(pipe));
    };
    on.on_token_stream = [this](std::uint32_t token, const PublicKey& identity,
                                std::shared_ptr<Pipe> pipe) {
        trust_.redeem(token, identity, std::move(pipe));
    };
    on.on_call_back_request = [this](std::uint32_t token, const PublicKey& identity,
                                     const std::shared_ptr<Pipe>& pipe) {
        call_backs_->begin(token, identity, pipe);
    };
    return on;
}

// When the first epoch is new, other nodes may still send datagrams with the cluster key. They get
// no grace period once a revoked node could forge those.
void Peers::apply_member_list() {
    const bool has_grace =
        !trust_.expects_list() && dependencies_.cluster().trust().list().revoked().empty();
    transport_.require_protocol_2(std::chrono::seconds{has_grace ? 10 : 0});
    transport_.close_untrusted_streams();
}

void Peers::send(const agent::Transmit& effect) {
    auto bytes = agent::encode_message(effect.message);
    if (effect.channel == agent::Channel::Datagram) {
        transport_.send_datagram(effect.to, effect.at, bytes);
    } else {
        transport_.send_stream(effect.to, effect.at, std::move(bytes));
    }
}

// A datagram asks each seed to let this node in. A connection to the seed finds out why it does not
// answer: nobody is there, the key differs, or only UDP is blocked. With a member list, the
// connection also delivers the records and the seed's key.
void Peers::resolve_seeds() {
    seeds_->resolve([this](const std::vector<Endpoint>& found) {
        const ClusterView& cluster = dependencies_.cluster();
        if (cluster.is_alone() || cluster.trust().list().exists()) {
            for (const Endpoint& at : found) {
                transport_.probe({}, at, 0);
            }
        }
        dependencies_.feed(agent::SeedsResolved{found});
    });
}

void Peers::probe(const agent::ProbeStream& effect) {
    transport_.probe(effect.peer, effect.at, effect.question);
}

void Peers::look_for(const std::vector<std::string>& seeds) {
    seeds_ = std::make_unique<Seeds>(loop_, seeds);
    dependencies_.feed(agent::Seek{});
}

void Peers::open_relay(const NodeId& node, Transport::Relayed done) {
    const auto member = dependencies_.cluster().membership().find(node);
    if (!member) {
        done(fail(Errc::NotFound, "no address of " + to_short(node) + " is known"));
        return;
    }
    transport_.open_relay(node, member->claim.endpoint, std::move(done));
}

bool Peers::joining() const {
    if (is_founder_) return false;
    for (const auto& member : dependencies_.cluster().membership().members()) {
        if (member.claim.about != self_) return false;
    }
    return true;
}

void Peers::ask(const NodeId& node, const http::Request& request, http::Forwarded done) {
    // The callbacks of features refer to the member, which a reset may destroy before the answer.
    auto if_alive = [weak = std::weak_ptr{alive_},
                     done = std::move(done)](Result<http::Response> got) {
        if (!weak.expired()) done(std::move(got));
    };
    open_relay(node, [&loop = loop_, request,
                      answered = std::move(if_alive)](Result<std::shared_ptr<Pipe>> pipe) {
        if (!pipe) return answered(fail(pipe.error()));
        http::forward(loop, std::move(*pipe), request, {}, answered);
    });
}

}  // namespace shoal::host

// What travels between the machines of a cluster, and what becomes of it on the way.
#include "chaos/cluster.h"
#include "node/agent/envelope.h"
#include "node/base/check.h"

#include <algorithm>
#include <utility>

namespace shoal::chaos {

using std::chrono::seconds;

// The datagrams of a host behind NAT come from its address with this prefix.
constexpr std::string_view kNatPrefix = "nat-";

void Cluster::transmit(Machine& from, const agent::Transmit& effect) {
    const bool is_reply = effect.at.ip.starts_with(kNatPrefix);
    const auto to =
        host_at({effect.at.ip.substr(is_reply ? kNatPrefix.size() : 0), effect.at.port});
    if (!to || *to == from.host) return;
    // Another has that address now: it proves to be somebody else, and datagrams do not open.
    if (!effect.to.is_zero() && machine(*to).id != effect.to) {
        if (effect.channel == agent::Channel::Stream) {
            schedule(now_ + network_.delay(),
                     ForNode{from.host, from.instance, agent::StreamBroken{effect.to}});
        }
        return;
    }
    if (effect.channel == agent::Channel::Datagram) {
        if (is_reply || !network_.is_behind_nat(*to)) send_datagram(from, *to, effect.message);
    } else {
        send_stream(from, *to, effect.message);
    }
}

std::optional<agent::Message> Cluster::through_the_wire(const agent::Message& message,
                                                        agent::Channel channel, bool corrupted) {
    if (!options_.wire && !corrupted) return message;
    Bytes bytes = agent::encode_message(message);
    if (corrupted) {
        // Sealed, it would not open and be dropped; `hostile` lets a member of ill will send it.
        if (!options_.hostile) return std::nullopt;
        bytes[random_.below(bytes.size())] ^= static_cast<std::uint8_t>(1 + random_.below(255));
    }
    auto decoded = agent::decode_message(bytes, channel);
    if (!decoded) {
        ++counters_.undecodable;
        SHOAL_CHECK(corrupted);  // What we encode we can read.
        return std::nullopt;
    }
    return std::move(*decoded);
}

void Cluster::send_datagram(Machine& from, Host to, const agent::Message& message) {
    ++counters_.packets;
    const auto fate = network_.datagram(from.host, to);
    if (fate.arrivals.empty()) ++counters_.lost;
    if (fate.arrivals.size() > 1) ++counters_.doubled;
    if (fate.corrupted) ++counters_.corrupted;
    Endpoint source = from.endpoint;
    if (network_.is_behind_nat(from.host)) source.ip = std::string{kNatPrefix} + source.ip;
    for (const Duration delay : fate.arrivals) {
        auto arrived = through_the_wire(message, agent::Channel::Datagram, fate.corrupted);
        if (!arrived) continue;
        schedule(now_ + delay, ForNode{to, 0,
                                       agent::Receive{from.id, source, agent::Channel::Datagram,
                                                      std::move(*arrived)}});
    }
}

Call Cluster::call(const Machine& from, const Machine& to) const {
    if (to.power == Power::HostDown) return Call::Dropped;
    const Call there = network_.call(from.host, to.host);
    return there == Call::Passes && to.power == Power::AgentDown ? Call::Refused : there;
}

void Cluster::send_stream(Machine& from, Host to, const agent::Message& message) {
    ++counters_.stream_messages;
    Machine& target = machine(to);
    const Call answer = call(from, target);
    if (answer != Call::Passes) {
        // A refusal comes at once; silence takes the sender's time-out.
        const Duration wait = answer == Call::Refused ? network_.delay() : Duration{seconds{3}};
        from.connected.erase(to);
        schedule(now_ + wait, ForNode{from.host, from.instance, agent::StreamBroken{target.id}});
        return;
    }
    from.connected.insert(to);
    auto arrived = through_the_wire(message, agent::Channel::Stream, false);
    Instant& last = target.last_arrival[from.host];
    last = std::max(now_ + network_.stream_delay(), last + Duration{1});
    // An input takes 5 KB, and a large cluster has very many messages of the store under way.
    if (auto* small = std::get_if<store::Message>(&arrived.value())) {
        return at(last, [this, to, instance = target.instance, id = from.id, source = from.endpoint,
                         sent = std::move(*small)]() mutable {
            What what = ForNode{
                to, instance, agent::Receive{id, source, agent::Channel::Stream, std::move(sent)}};
            dispatch(what);
        });
    }
    schedule(last, ForNode{to, target.instance,
                           agent::Receive{from.id, from.endpoint, agent::Channel::Stream,
                                          std::move(*arrived)}});
}

void Cluster::probe(Machine& from, const agent::ProbeStream& effect) {
    agent::StreamProbed answer{.peer = effect.peer, .question = effect.question};
    Duration wait = seconds{1};
    const auto to = host_at(effect.at);
    if (to) {
        const Machine& target = machine(*to);
        const Call there = call(from, target);
        if (there == Call::Refused) {
            answer.reach = membership::Reach::Refused;
            wait = network_.delay() + network_.delay();
        } else if (there == Call::Passes && target.runs() && !target.paused &&
                   target.id == effect.peer && trust_each_other(from, target)) {
            answer.reach = membership::Reach::Answered;
            answer.heard_our_datagrams = true;
            wait = network_.delay() + network_.delay();
        } else if (there == Call::Passes && target.paused && target.stalled) {
            answer.connected = true;
            auto opened = answer;
            opened.interim = true;
            schedule(now_ + network_.delay() * 2, ForNode{from.host, from.instance, opened});
        }
    }
    schedule(now_ + wait, ForNode{from.host, from.instance, answer});
}

}  // namespace shoal::chaos

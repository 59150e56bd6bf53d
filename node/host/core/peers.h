// The connections of a member to other nodes: its seeds, the agent's messages, and API requests.
#pragma once

#include "node/host/core/member_trust.h"
#include "node/host/core/reporter.h"
#include "node/host/core/seeds.h"
#include "node/platform/http/client.h"
#include "node/platform/identity/sodium_signer.h"
#include "node/platform/net/transport.h"
#include "node/platform/sys/secret.h"
#include "node/platform/view/cluster_view.h"

#include <asio/io_context.hpp>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

class CallBacks;

class Peers {
public:
    // The key and the signer must outlive the peers.
    struct Options {
        const Secret& key;
        const SodiumSigner& signer;
        TransportConfig transport{};
        Endpoint advertised{};
        std::vector<std::string> seeds{};  // empty: this node founded the cluster
        bool expects_list = false;         // see MemberTrust
    };

    // None of these is called before the loop runs.
    struct Dependencies {
        std::function<const ClusterView&()> cluster{};
        std::function<void(agent::Input)> feed{};
        // Another node has opened a pipe to the API of this one.
        std::function<void(const NodeId&, std::shared_ptr<Pipe>)> relay{};
    };

    Peers(asio::io_context& loop, const Options& options, Reporter& reporter,
          Dependencies dependencies);

    // Conflict: the port is in use.
    [[nodiscard]] Result<void> start() { return transport_.start(); }

    void stop() { transport_.stop(); }

    void send(const agent::Transmit& effect);
    void probe(const agent::ProbeStream& effect);
    void resolve_seeds();

    [[nodiscard]] MemberTrust& trust() { return trust_; }

    // Ends all traffic that the member list no longer allows.
    void apply_member_list();

    // Replaces the seeds, and asks the new ones at once, even if other members are present.
    void look_for(const std::vector<std::string>& seeds);

    [[nodiscard]] const Seeds& seeds() const { return *seeds_; }

    // Whether the node has seeds, and neither they nor any other node has answered yet.
    [[nodiscard]] bool joining() const;

    // Opens a pipe to the API of another node.
    void open_relay(const NodeId& node, Transport::Relayed done);

    // Sends a request to the API of another node. `done` is not called once this object is gone.
    void ask(const NodeId& node, const http::Request& request, http::Forwarded done);

    // The address from which the node's connection to this one came; empty if that is not known.
    [[nodiscard]] std::string calls_from(const NodeId& node) const;

private:
    [[nodiscard]] TransportConfig transport_config(const Options& options) const;
    [[nodiscard]] TransportEvents transport_events();
    void seed_answered(const Endpoint& at, const NodeId& who, bool heard);
    void received(const NodeId& from, const Endpoint& source, agent::Channel channel,
                  ByteView bytes);

    asio::io_context& loop_;
    NodeId self_;
    Endpoint advertised_;
    bool is_founder_;
    Reporter& reporter_;
    Dependencies dependencies_;
    MemberTrust trust_;
    std::unique_ptr<Seeds> seeds_;
    Transport transport_;
    std::shared_ptr<CallBacks> call_backs_;
    std::map<NodeId, std::string> callers_;
    std::shared_ptr<Peers*> alive_ = std::make_shared<Peers*>(this);
};

}  // namespace shoal::host

// Transports on the loopback interface, and the loop that runs them until something is so.
#pragma once

#include "node/platform/identity/sodium_signer.h"
#include "node/platform/net/keyring.h"
#include "node/platform/net/transport.h"

#include <asio/io_context.hpp>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::tests {

// Generous: it only ends a test that has failed.
inline constexpr std::chrono::seconds kPatience{30};

// Runs the loop until the predicate holds; false if it never did.
inline bool run_until(asio::io_context& loop, const std::function<bool()>& so) {
    const auto deadline = std::chrono::steady_clock::now() + kPatience;
    while (!so()) {
        if (std::chrono::steady_clock::now() > deadline) return false;
        loop.restart();
        loop.run_one_for(std::chrono::milliseconds{100});
    }
    return true;
}

inline SodiumSigner signer(std::uint8_t seed) {
    Bytes bytes(SodiumSigner::kSeedBytes, seed);
    return *SodiumSigner::from_seed(Secret{ByteView{bytes}});
}

inline Secret cluster_key(std::uint8_t seed = 7) {
    Bytes bytes(32, seed);
    return Secret{ByteView{bytes}};
}

struct Received {
    NodeId from{};
    Endpoint source{};
    std::string text{};
};

struct NodeOptions {
    std::uint8_t seed = 1;
    std::uint8_t key = 7;
    ClusterId cluster{1, 2};
    std::uint64_t boot = 1;
    ProtoRange proto = kProto;
    TransportLimits limits{};
    Endpoint bind{"127.0.0.1", 0};
    TrustHooks trust{};
    const KeyRing* keys = nullptr;  // replaces the cluster key
};

// One node: keys, transport and everything it was told.
class Node {
public:
    using Options = NodeOptions;

    explicit Node(asio::io_context& loop, const Options& options = {})
        : signer_(signer(options.seed)), keys_(cluster_key(options.key)) {
        TransportConfig config{signer_.id(),   options.cluster, options.boot,
                               {options.bind}, options.proto,   options.limits};
        config.key_exchange = [this](const PublicKey& peer, std::span<std::uint8_t, 32> out) {
            return signer_.key_exchange(peer, out);
        };
        config.trust = options.trust;
        const KeyRing* keys = options.keys != nullptr ? options.keys : &keys_;
        transport = std::make_unique<Transport>(loop, std::move(config), *keys, signer_, events());
        started = transport->start();
        if (started) at = transport->local().front();
    }

    [[nodiscard]] NodeId id() const { return signer_.id(); }

    [[nodiscard]] const TransportCounters& counters() const { return transport->counters(); }

    Result<void> started{};
    Endpoint at{};
    std::vector<Received> datagrams{};
    std::vector<Received> messages{};
    std::vector<NodeId> broken{};
    std::vector<membership::StreamProbed> probes{};
    std::vector<bool> probe_connected{};
    std::vector<Reject> rejects{};
    std::vector<std::string> unreachable{};
    std::vector<NodeId> wrong_nodes{};
    std::vector<NodeId> answered{};  // probes of an address alone
    std::vector<Stranger> strangers{};
    std::vector<std::shared_ptr<Pipe>> pipes{};
    std::vector<std::pair<std::uint32_t, NodeId>> token_holders{};
    std::unique_ptr<Transport> transport{};

private:
    TransportEvents events() {
        TransportEvents out{};
        out.on_datagram = [this](const NodeId& from, const Endpoint& source, Bytes payload) {
            datagrams.push_back({from, source, to_text(payload)});
        };
        out.on_stream = [this](const NodeId& from, const Endpoint& source, Bytes payload) {
            messages.push_back({from, source, to_text(payload)});
        };
        out.on_stream_broken = [this](const NodeId& peer) { broken.push_back(peer); };
        out.on_probe = [this](const membership::StreamProbed& answer) { probes.push_back(answer); };
        out.on_probe_progress = [this](const auto& told) {
            probe_connected.push_back(told.connected);
        };
        out.on_reject = [this](const Endpoint&, Reject reason, ProtoRange) {
            rejects.push_back(reason);
        };
        out.on_unreachable = [this](const Endpoint&, const std::string& why) {
            unreachable.push_back(why);
        };
        out.on_wrong_node = [this](const Endpoint&, const NodeId&, const NodeId& found) {
            wrong_nodes.push_back(found);
        };
        out.on_answered = [this](const Endpoint&, const NodeId& who, bool) {
            answered.push_back(who);
        };
        out.on_stranger = [this](const Endpoint&, Stranger kind) { strangers.push_back(kind); };
        out.on_relay = [this](const NodeId&, std::shared_ptr<Pipe> pipe) { pipes.push_back(pipe); };
        out.on_token_stream = [this](std::uint32_t key_id, const PublicKey& identity,
                                     const std::shared_ptr<Pipe>&) {
            token_holders.emplace_back(key_id, signer_.id_of(identity));
        };
        return out;
    }

    SodiumSigner signer_;
    ClusterKeyRing keys_;
};

class TransportTest : public ::testing::Test {
protected:
    Node& node(const NodeOptions& options = {}) {
        nodes_.push_back(std::make_unique<Node>(loop, options));
        EXPECT_TRUE(nodes_.back()->started) << nodes_.back()->started.error().detail;
        return *nodes_.back();
    }

    void drop(const Node& gone) {
        std::erase_if(nodes_, [&](const auto& held) { return held.get() == &gone; });
    }

    testing::AssertionResult until(const std::function<bool()>& so) {
        if (run_until(loop, so)) return testing::AssertionSuccess();
        return testing::AssertionFailure() << "never came";
    }

    asio::io_context loop;

private:
    std::vector<std::unique_ptr<Node>> nodes_;
};

inline NodeOptions second() {
    NodeOptions out{};
    out.seed = 2;
    return out;
}

}  // namespace shoal::host::tests

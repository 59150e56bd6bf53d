// Presents a join token to the seeds, one after the other, until one of them admits this node. It
// opens the node's port only for the seed's call back (call_backs.h).
#pragma once

#include "node/host/core/seeds.h"
#include "node/platform/identity/sodium_signer.h"
#include "node/platform/net/keyring.h"
#include "node/platform/sys/alarm.h"
#include "trust/join_token.h"
#include "trust/messages.h"

#include <asio/io_context.hpp>

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

class JoinTokenKeyRing final : public KeyRing {
public:
    JoinTokenKeyRing(std::uint32_t id, const Secret& secret) : id_(id), key_(secret) {}

    [[nodiscard]] Named key_for(const NodeId& /*peer*/) const override { return {id_, &key_}; }

    [[nodiscard]] const TransportKey* find(std::uint32_t id) const override {
        return id == id_ ? &key_ : nullptr;
    }

private:
    std::uint32_t id_;
    TransportKey key_;
};

class TokenCall {
public:
    struct Options {
        trust::JoinToken token{};
        std::vector<std::string> seeds{};  // at least one, each a valid HOST or HOST:PORT
        Endpoint bind{};                   // an empty address means any
        // Returns the address at which the seed is to call back. If it is not set, no seed does.
        std::function<Result<std::string>()> own_address{};
    };

    // Called once, later, and may destroy the call. The reply either admits the node or has
    // `is_revoked` or `is_unreachable`. Denied: a seed has refused the token. Unavailable: no seed
    // could decide.
    using Finished = std::function<void(const Result<trust::JoinReply>&)>;

    TokenCall(asio::io_context& loop, Options options, SodiumSigner signer, Finished done);

private:
    struct Attempt;

    void try_next();
    [[nodiscard]] Result<void> ask_for_call_back(Attempt& attempt) const;
    void read_reply(const std::shared_ptr<Attempt>& attempt);
    void end_attempt(Result<trust::JoinReply> reply);
    void judge(const Result<trust::JoinReply>& reply);
    void finish(const Result<trust::JoinReply>& result);

    asio::io_context& loop_;
    Options options_;
    SodiumSigner signer_;
    Finished done_;
    Seeds seeds_;
    std::size_t unresolved_;
    std::deque<Endpoint> untried_;
    std::vector<std::string> failures_;
    bool is_refused_ = false;
    std::shared_ptr<Attempt> attempt_;  // its callbacks hold it weakly
    Alarm alarm_;
    Alarm patience_;
};

}  // namespace shoal::host

// Presents a join token to the seeds, one after the other, until one of them admits this node. It
// needs no cluster key and opens no port.
#pragma once

#include "node/host/core/seeds.h"
#include "node/host/identity/sodium_signer.h"
#include "node/host/net/keyring.h"
#include "node/host/sys/alarm.h"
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

class TokenCall {
public:
    struct Options {
        trust::JoinToken token{};
        std::vector<std::string> seeds{};  // at least one, each a valid HOST or HOST:PORT
        std::string bind{};                // the address to call from; empty: any
    };

    // Called once, later, and may destroy the call. The reply either admits the node or has
    // `is_revoked`. Denied: a seed has refused the token. Unavailable: no seed could decide.
    using Finished = std::function<void(const Result<trust::JoinReply>&)>;

    TokenCall(asio::io_context& loop, Options options, SodiumSigner signer, Finished done);

private:
    struct Attempt;

    void try_next();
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
};

}  // namespace shoal::host

// A seed connects to the address that a joining node is going to advertise, before it uses the
// node's token. The handshake of that connection proves that the same node answers there.
#pragma once

#include "node/host/core/member_trust.h"

#include <asio/io_context.hpp>

#include <cstdint>
#include <memory>
#include <set>

namespace shoal::host {

// In a cluster without a member list, this ID makes the cluster key act as a join token.
inline constexpr std::uint32_t kSharedKeyTokenId = 0xFFFFFFFF;

class CallBacks {
public:
    // `trust` and `signer` must outlive this object.
    CallBacks(asio::io_context& loop, MemberTrust& trust, const Signer& signer,
              TransportConfig config)
        : loop_(loop), trust_(trust), signer_(signer), config_(std::move(config)) {}

    // Reads the address from a node that has proven the token's secret, and sends it a JoinReply.
    void begin(std::uint32_t token, const PublicKey& identity, const std::shared_ptr<Pipe>& pipe);

private:
    struct Pending;

    void connect(const std::shared_ptr<Pending>& call, const Result<Bytes>& address);
    void finish(Pending& call, const trust::JoinReply& reply, Duration after = {});

    asio::io_context& loop_;
    MemberTrust& trust_;
    const Signer& signer_;
    TransportConfig config_;
    std::set<std::shared_ptr<Pending>> pending_;  // their callbacks hold them weakly
};

}  // namespace shoal::host

#include "node/host/core/token_call.h"

#include "node/base/ascii.h"
#include "node/host/core/call_backs.h"
#include "node/platform/identity/token.h"
#include "node/platform/net/transport.h"
#include "trust/codec.h"

#include <chrono>
#include <utility>

namespace shoal::host {
namespace {

// It includes the time that the seed waits for this node and for the maker of the token.
constexpr std::chrono::seconds kSeedReplyTimeout{15};
// A node with a shared key enters the cluster even if no seed answers, so it hardly waits for one.
constexpr std::chrono::milliseconds kSharedKeyPatience{800};

TransportConfig token_call_config(const TokenCall::Options& options, const NodeId& self) {
    TransportConfig out{.self = self, .cluster = options.token.cluster, .boot = random_u64()};
    out.bind.push_back(options.bind);
    out.asks_for_call_back = static_cast<bool>(options.own_address);
    return out;
}

Result<trust::JoinReply> read_join_reply(ByteView bytes, trust::TokenId token) {
    auto reply = trust::decode_join_reply(bytes);
    if (!reply) return fail(Errc::Unavailable, "its reply cannot be read: " + reply.error().detail);
    if (reply->is_revoked || reply->is_unreachable) return reply;
    if (!reply->refusal.empty()) {
        return fail(reply->may_retry ? Errc::Unavailable : Errc::Denied,
                    in_one_line(reply->refusal));
    }
    if (token == kSharedKeyTokenId || reply->cluster_key.size() == kClusterKeyBytes) return reply;
    return fail(Errc::Unavailable, "its reply has no cluster key");
}

}  // namespace

struct TokenCall::Attempt {
    Attempt(asio::io_context& loop, const Options& options, const SodiumSigner& signer,
            Endpoint address)
        : seed(std::move(address)),
          keys(options.token.id, Secret{ByteView{options.token.secret}}),
          transport(loop, token_call_config(options, signer.id()), keys, signer,
                    TransportEvents{}) {}

    Endpoint seed;
    JoinTokenKeyRing keys;
    Transport transport;
    std::shared_ptr<Pipe> pipe{};
    Bytes received{};
};

TokenCall::TokenCall(asio::io_context& loop, Options options, SodiumSigner signer, Finished done)
    : loop_(loop),
      options_(std::move(options)),
      signer_(std::move(signer)),
      done_(std::move(done)),
      seeds_(loop, options_.seeds),
      unresolved_(options_.seeds.size()),
      alarm_(loop),
      patience_(loop) {
    if (options_.token.id == kSharedKeyTokenId) {
        patience_.set_in(kSharedKeyPatience,
                         [this] { finish(fail(Errc::Unavailable, "no seed has answered")); });
    }
    seeds_.resolve([this](const std::vector<Endpoint>& found) {
        --unresolved_;
        untried_.insert(untried_.end(), found.begin(), found.end());
        if (!attempt_) alarm_.set_in(std::chrono::seconds{0}, [this] { try_next(); });
    });
}

void TokenCall::try_next() {
    if (untried_.empty()) {
        if (unresolved_ > 0) return;
        for (const SeedTry& seed : seeds_.tries()) {
            if (!seed.error.empty()) failures_.push_back(seed.address + ": " + seed.error);
        }
        return finish(
            fail(is_refused_ ? Errc::Denied : Errc::Unavailable, shoal::join(failures_, "; ")));
    }
    attempt_ = std::make_shared<Attempt>(loop_, options_, signer_, untried_.front());
    untried_.pop_front();
    alarm_.set_in(kSeedReplyTimeout,
                  [this] { judge(fail(Errc::Unavailable, "it has not replied in time")); });
    attempt_->transport.open_relay(
        NodeId{}, attempt_->seed,
        [this, weak = std::weak_ptr{attempt_}](Result<std::shared_ptr<Pipe>> pipe) {
            const auto attempt = weak.lock();
            if (!attempt) return;
            if (!pipe) return end_attempt(fail(pipe.error()));
            attempt->pipe = std::move(*pipe);
            patience_.call_off();
            if (const auto asked = ask_for_call_back(*attempt); !asked) {
                return alarm_.set_in(std::chrono::seconds{0},
                                     [this, why = asked.error()] { finish(fail(why)); });
            }
            read_reply(attempt);
        });
}

Result<void> TokenCall::ask_for_call_back(Attempt& attempt) const {
    if (!options_.own_address) return {};
    const auto address = options_.own_address();
    if (!address) return fail(address.error());
    if (auto listens = attempt.transport.start(); !listens) return listens;
    attempt.pipe->write(to_bytes(to_string(Endpoint{*address, options_.bind.port})),
                        [](const Result<void>& /*written*/) {});
    return {};
}

void TokenCall::read_reply(const std::shared_ptr<Attempt>& attempt) {
    attempt->pipe->read([this, weak = std::weak_ptr{attempt}](const Result<Bytes>& piece) {
        const auto open = weak.lock();
        if (!open) return;
        if (!piece) return end_attempt(fail(Errc::Unavailable, piece.error().detail));
        open->received.insert(open->received.end(), piece->begin(), piece->end());
        if (!piece->empty() && open->received.size() <= trust::kJoinReplyBytesMax) {
            return read_reply(open);
        }
        end_attempt(read_join_reply(open->received, options_.token.id));
        wipe(open->received);
    });
}

// The transport must not be destroyed in one of its callbacks.
void TokenCall::end_attempt(Result<trust::JoinReply> reply) {
    alarm_.set_in(std::chrono::seconds{0}, [this, result = std::move(reply)] { judge(result); });
}

// After a refusal the next seed is asked too, because a new token may not have reached this one.
void TokenCall::judge(const Result<trust::JoinReply>& reply) {
    const std::string seed = to_string(attempt_->seed);
    attempt_.reset();
    if (reply) return finish(reply);
    is_refused_ = is_refused_ || reply.error().code == Errc::Denied;
    failures_.push_back(seed + ": " + reply.error().detail);
    try_next();
}

void TokenCall::finish(const Result<trust::JoinReply>& result) {
    untried_.clear();
    if (const auto done = std::exchange(done_, {})) done(result);
}

}  // namespace shoal::host

#include "node/host/core/member_trust.h"

#include "node/host/core/call_backs.h"
#include "trust/codec.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <variant>

namespace shoal::host {
namespace {

// A node without a list sends an empty summary.
std::optional<trust::Inventory> inventory_in_summary(ByteView summary) {
    if (summary.empty()) return trust::Inventory{};
    auto message = trust::decode_message(summary);
    auto* inventory = message ? std::get_if<trust::Inventory>(&*message) : nullptr;
    if (inventory == nullptr) return std::nullopt;
    return std::move(*inventory);
}

// An honest node can send a record that the list rejects, but none that is malformed or has a wrong
// signature. As in the list, only a record that could count is verified.
bool is_forged_record(const trust::MemberList& list, const trust::Signed& record,
                      const Signer& signer) {
    if (list.hashes().contains(signer.digest(record.body.view()))) return false;
    const auto decoded = trust::decode_record(record.body.view());
    if (!decoded) return true;
    return decoded->line == list.line() && list.is_member(signer.id_of(decoded->by)) &&
           !trust::verify(trust::Purpose::Record, record, decoded->by, signer);
}

}  // namespace

MemberTrust::MemberTrust(const Secret& cluster_key, bool expects_list, Dependencies dependencies)
    : cluster_key_(cluster_key.clone()),
      transport_key_(cluster_key),
      expects_list_(expects_list),
      dependencies_(std::move(dependencies)) {}

KeyRing::Named MemberTrust::key_for(const NodeId& /*peer*/) const {
    return {kClusterKeyId, &transport_key_};
}

// A token that has expired or is used up still has a key, so that its holder learns the reason.
const TransportKey* MemberTrust::find(std::uint32_t id) const {
    if (id == kClusterKeyId) return &transport_key_;
    if (id == kSharedKeyTokenId) {
        return expects_list_ || machine().list().exists() ? nullptr : &transport_key_;
    }
    const auto issued = machine().tickets().find(id, dependencies_.signer);
    if (!issued) return nullptr;
    if (!token_key_ || !token_secret_.same_as(issued->ticket.secret.view())) {
        token_secret_ = Secret{issued->ticket.secret.view()};
        token_key_.emplace(token_secret_);
    }
    return &*token_key_;
}

Secret MemberTrust::secret_of(std::uint32_t id) const {
    const TransportKey* key = find(id);
    if (key == nullptr) return {};
    return (key == &transport_key_ ? cluster_key_ : token_secret_).clone();
}

TrustHooks MemberTrust::hooks() const {
    TrustHooks out;
    out.summary = [this] {
        if (!machine().list().exists()) return Bytes{};
        return trust::encode_message(machine().exchange().inventory());
    };
    out.missing_records = [this](ByteView summary) { return missing_records(summary); };
    out.accept_record = [this](ByteView bytes) { return accept_records(bytes); };
    out.is_member = [this](const NodeId& node) {
        return !has_lost_list() && machine().trusts(node);
    };
    out.accept_summary = [this](const NodeId& peer, ByteView summary) {
        return accept_summary(peer, summary);
    };
    return out;
}

// After a recovery, the nodes of the old line still list the node that has recovered. They refuse
// it here, because it would otherwise appear to answer their probes.
bool MemberTrust::accept_summary(const NodeId& peer, ByteView summary) const {
    const auto theirs = inventory_in_summary(summary);
    if (!theirs || has_lost_list()) return false;
    if (summary.empty() || !machine().list().exists()) return true;
    dependencies_.feed(trust::Request{trust::Compared{peer, theirs->fingerprint}});
    return theirs->line == machine().list().line();
}

std::vector<Bytes> MemberTrust::missing_records(ByteView summary) const {
    std::vector<Bytes> out;
    const auto theirs = inventory_in_summary(summary);
    if (!theirs || theirs->fingerprint == machine().exchange().fingerprint()) return out;
    for (auto& records : machine().exchange().missing(*theirs)) {
        out.push_back(trust::encode_message(std::move(records)));
    }
    return out;
}

// The list judges records by their signatures, so their sender does not matter.
bool MemberTrust::accept_records(ByteView bytes) const {
    const auto message = trust::decode_message(bytes);
    const auto* sent = message ? std::get_if<trust::Records>(&*message) : nullptr;
    if (sent == nullptr) return false;
    dependencies_.feed(agent::Receive{NodeId{}, Endpoint{}, agent::Channel::Stream, *message});
    return std::none_of(sent->records.begin(), sent->records.end(), [this](const auto& record) {
        return is_forged_record(machine().list(), record, dependencies_.signer);
    });
}

void MemberTrust::complete(const trust::Done& done) {
    const auto waiting = waiting_.extract(done.request);
    if (!waiting) return;
    Result<void> result;
    if (done.error) result = fail(*done.error, done.why);
    waiting.mapped()(result);
}

trust::JoinReply MemberTrust::reply_to(const NodeId& node, const Result<void>& admitted) const {
    trust::JoinReply out;
    if (!admitted) {
        out.refusal = admitted.error().detail;
        out.may_retry = admitted.error().code == Errc::Unavailable;
        out.is_revoked = machine().list().revoked().contains(node);
        return out;
    }
    out.cluster_key = Blob{Bytes(cluster_key_.view().begin(), cluster_key_.view().end())};
    for (const auto& part : machine().exchange().missing(trust::Inventory{})) {
        out.records.insert(out.records.end(), part.records.begin(), part.records.end());
    }
    return out;
}

void MemberTrust::redeem(trust::TokenId token, const PublicKey& identity,
                         std::shared_ptr<Pipe> pipe) {
    const NodeId node = dependencies_.signer.id_of(identity);
    request(trust::Redeem{.token = token, .node = node},
            [this, token, node, caller = std::move(pipe)](const Result<void>& admitted) {
                if (admitted) {
                    spdlog::info("admitted node {} with join token {}", to_short(node),
                                 trust::token_name(token));
                }
                caller->write(trust::encode_join_reply(reply_to(node, admitted)),
                              [caller](const Result<void>& /*written*/) { caller->finish(); });
            });
}

}  // namespace shoal::host

// Where each effect of a machine goes: to the driver, or to a sibling that has never heard of it.
#include "node/agent/agent.h"
#include "node/agent/epitaph.h"
#include "node/agent/facts.h"
#include "node/agent/grave.h"
#include "node/agent/image_weight.h"
#include "node/agent/job_writes.h"
#include "node/agent/node_settings.h"
#include "node/agent/outdated.h"
#include "node/agent/release_records.h"
#include "node/agent/secret_content.h"
#include "node/agent/tokens.h"
#include "node/agent/trust_routing.h"
#include "node/base/mutant.h"
#include "node/base/overloaded.h"
#include "node/base/utf8.h"
#include "node/base/wire.h"
#include "node/job/sealed.h"
#include "placement/model/copy_records.h"
#include "placement/model/routine_start.h"
#include "placement/rules/older_nodes.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::agent {
namespace {

// From this score on membership itself accuses nobody.
constexpr std::uint32_t kUnwell = 3;
// The first pause between questions about strangers; the node that is asked may not know them
// either.
constexpr Duration kStrangersFirst = std::chrono::seconds{2};
constexpr Duration kStrangersEvery = std::chrono::seconds{30};

// Nothing if the fact is no note, or does not decode.
std::optional<placement::NoteSeen> note_in(const store::FactChanged& changed) {
    if (!changed.key.starts_with(placement::kNotePrefix)) return std::nullopt;
    placement::NoteSeen seen{.node = changed.origin,
                             .job = changed.key.substr(placement::kNotePrefix.size())};
    if (!changed.value) return seen;
    auto note = placement::decode_note(changed.value->view());
    if (!note) return std::nullopt;
    seen.note = std::move(*note);
    return seen;
}

bool is_own_claim(const store::FactChanged& changed, const NodeId& self) {
    return changed.origin == self && changed.key.starts_with(kClaimPrefix);
}

// Notes go before the jobs and claims of the same step, such as the first one after a boot.
// Otherwise placement would briefly act on a template that has failed.
void queue_note(auto& errands, placement::NoteSeen seen) {
    const auto first_other = std::find_if(errands.begin(), errands.end(), [](const auto& errand) {
        const auto* input = std::get_if<placement::Input>(&errand);
        return input == nullptr || !std::holds_alternative<placement::NoteSeen>(*input);
    });
    errands.insert(first_other, placement::Input{std::move(seen)});
}

// Returns nothing if alerts do not depend on the entry. A webhook that does not decode is ignored.
std::optional<placement::Input> alert_input_of(const store::EntryChanged& changed,
                                               const store::Store& store) {
    const std::string_view key{changed.key};
    if (key.starts_with(placement::kWebhookPrefix)) {
        placement::WebhookChanged input{changed.key.substr(placement::kWebhookPrefix.size())};
        auto webhook = placement::decode_webhook(changed.winner.body.view());
        if (webhook && !changed.winner.tombstone) input.webhook = std::move(*webhook);
        return placement::Input{std::move(input)};
    }
    if (key.starts_with(placement::kCertificatePrefix)) {
        placement::CertificateChanged input{
            changed.key.substr(placement::kCertificatePrefix.size())};
        auto status = placement::decode_certificate_status(changed.winner.body.view());
        if (status && !changed.winner.tombstone) input.status = std::move(*status);
        return placement::Input{std::move(input)};
    }
    if (!key.starts_with(kNodePrefix)) return std::nullopt;
    const auto node = parse_id<NodeTag>(key.substr(kNodePrefix.size()));
    if (!node) return std::nullopt;
    const bool drained = read_settings(store, *node).mode.value == placement::NodeMode::Drained;
    return placement::Input{placement::DrainChanged{*node, drained}};
}

// Tells placement who may read a secret. Its value stays in the store.
void queue_secret(auto& errands, const std::string& key, const store::Store& store) {
    if (!key.starts_with(placement::kSecretPrefix)) return;
    placement::SecretChanged input{.name = key.substr(placement::kSecretPrefix.size())};
    if (const auto record = find_secret(store, input.name))
        input.scope = placement::scope_of(*record);
    errands.push_back(placement::Input{std::move(input)});
}

void queue_address(auto& errands, const std::string& key, const NodeId& node,
                   const std::optional<Blob>& value) {
    if (!key.starts_with(placement::kAddressPrefix)) return;
    const auto name = key.substr(placement::kAddressPrefix.size());
    errands.push_back(placement::Input{placement::AddressSeen{name, node, value}});
}

void queue_copy_fact(auto& errands, const store::FactChanged& changed) {
    if (!placement::is_copy_fact(changed.key)) return;
    std::erase_if(errands, [&](const auto& errand) {
        const auto* input = std::get_if<placement::Input>(&errand);
        const auto* seen = input == nullptr ? nullptr : std::get_if<placement::CopyFactSeen>(input);
        return seen != nullptr && seen->node == changed.origin && seen->key == changed.key;
    });
    // A record goes first, so that placement knows of a copy before it misses the volume's holder.
    const auto first_other = std::find_if(errands.begin(), errands.end(), [](const auto& errand) {
        const auto* input = std::get_if<placement::Input>(&errand);
        return input == nullptr || !std::holds_alternative<placement::CopyFactSeen>(*input);
    });
    errands.insert(
        changed.value ? first_other : errands.end(),
        placement::Input{placement::CopyFactSeen{changed.origin, changed.key, changed.value}});
}

// Consecutive records of volumes and copies are published in one batch. A node that saw only some
// volumes of a group would copy or set aside those without the others.
void queue_volume_fact(auto& errands, store::Fact fact) {
    auto* last = errands.empty() ? nullptr : std::get_if<store::Input>(&errands.back());
    auto* batch = last == nullptr ? nullptr : std::get_if<store::Publish>(last);
    const std::string key = batch == nullptr || batch->facts.empty() ? "" : batch->facts.back().key;
    if (batch != nullptr && (key.starts_with(kVolumePrefix) || placement::is_copy_fact(key))) {
        batch->facts.push_back(std::move(fact));
    } else {
        errands.push_back(store::Input{store::Publish{{std::move(fact)}}});
    }
}

void queue_refused_claim(auto& errands, const store::Notice& notice) {
    if (notice.kind != store::NoticeKind::OverBudget) return;
    if (const auto claim = placement::parse_claim_key(notice.detail)) {
        errands.push_back(placement::Input{placement::ClaimRefused{claim->slot, claim->epoch}});
    }
}

void queue_rollback(auto& errands, const store::Notice& notice) {
    if (notice.kind != store::NoticeKind::LogRaised) return;
    errands.push_back(placement::Input{CopyRequest{.action = placement::CopyAction::Distrust}});
}

store::Publish publication_of(const placement::PublishClaim& effect, const placement::View& view) {
    std::optional<Blob> value;
    if (effect.claim) value = Blob{placement::encode_claim(*effect.claim)};
    return store::Publish{{{placement::claim_key(effect.slot, effect.epoch), value}},
                          effect.claim && placement::is_routine_start(view, *effect.claim)};
}

store::Publish publication_of(const placement::PublishNote& effect) {
    std::optional<Blob> value;
    if (effect.note) value = Blob{placement::encode_note(*effect.note)};
    return store::Publish{{{std::string{placement::kNotePrefix} + effect.job, value}}};
}

}  // namespace

void Agent::send_stream(NodeId to, Message message, Effects& out) {
    const Endpoint* at = membership_.endpoint_of(to);
    if (at == nullptr) return;  // The node was forgotten meanwhile.
    out.push_back(Transmit{to, *at, Channel::Stream, std::move(message)});
}

void Agent::carry(Instant now, const membership::Effect& effect, Effects& out) {
    std::visit(
        Overloaded{
            [&](const membership::Send& e) {
                out.push_back(Transmit{e.to, e.at, Channel::Datagram, e.message});
            },
            [&](const membership::SendStream& e) {
                out.push_back(Transmit{e.to, e.at, Channel::Stream, e.message});
            },
            [&](const membership::Persist& e) {
                out.push_back(Persist{agent_token(Owner::Membership, e.token), true, e.batch});
            },
            [&](const membership::MemberChanged& e) {
                if (e.node != self_) {
                    // The new member may know nodes that nobody here knows.
                    if (e.after == Standing::Alive) {
                        upkeep_.strangers.next = std::min(upkeep_.strangers.next, now);
                        upkeep_.strangers.pause = Duration{};
                    }
                    errands_.push_back(store::Input{store::PeerChanged{e.node, e.after}});
                    errands_.push_back(trust::Input{trust::PeerChanged{e.node, e.after}});
                    errands_.push_back(placement::Input{peer_change_of(e)});
                }
                out.push_back(e);
            },
            [&](const auto& e) { out.push_back(e); },
        },
        effect);
}

// Asks other members about nodes whose logs this node holds but which it has never met. They may
// have left before it joined; without knowing that, it would wait for them for ever.
void Agent::ask_for_strangers(Instant now) {
    if (now < upkeep_.strangers.next) return;
    const auto& logs = store_.logs();
    const bool any = std::any_of(logs.begin(), logs.end(), [&](const auto& log) {
        return membership_.endpoint_of(log.first) == nullptr;
    });
    upkeep_.strangers.pause =
        any ? std::clamp(upkeep_.strangers.pause * 2, kStrangersFirst, kStrangersEvery)
            : Duration{};
    if (!any) return;
    upkeep_.strangers.next = now + upkeep_.strangers.pause;
    errands_.push_back(membership::Input{membership::Stranger{}});
}

// Sends a job to the node that is awarded one of its slots, which may not have heard of it yet. If
// all nodes that know the job died, its replicas would otherwise run on, and nobody would know why.
void Agent::tell_job(const NodeId& to, const std::string& name, Effects& out) {
    const std::string key = job::key_of(name);
    const store::Version* known = store_.find(key);
    if (known == nullptr || SHOAL_MUTANT(AwardUnheard)) return;
    send_stream(to, store::Message{store::Entry{.key = key, .version = *known}}, out);
}

void Agent::tell_own_health() {
    const bool unwell = membership_.local_health() >= kUnwell;
    if (std::exchange(unwell_, unwell) != unwell) {
        errands_.push_back(placement::Input{placement::LocalHealth{unwell}});
    }
}

void Agent::carry(Instant now, const store::Effect& effect, Effects& out) {
    const auto announce = [&](const store::FactChanged& changed) {
        // After a boot, placement would drop the results of jobs that it does not know.
        tell_of_withheld(is_own_claim(changed, self_));
        if (auto note = note_in(changed)) queue_note(errands_, std::move(*note));
        queue_copy_fact(errands_, changed);
        queue_address(errands_, changed.key, changed.origin, changed.value);
        tell_placement(changed);
        out.push_back(changed);
    };
    std::visit(Overloaded{
                   [&](const store::Send& e) { send_stream(e.to, e.message, out); },
                   [&](const store::Persist& e) {
                       out.push_back(Persist{agent_token(Owner::Store, e.token), e.sync, e.batch});
                   },
                   [&](const store::FactChanged& e) {
                       const auto claims = results_.see(e);
                       if (!claims) return announce(e);
                       std::ranges::for_each(*claims, announce);
                   },
                   [&](const store::EntryChanged& e) {
                       if (const auto grave = parse_grave(e.key)) bury(*grave, e.winner.body);
                       if (is_settings_key(e.key, self_)) {
                           maintenance_.apply(now, wall_at(now), read_settings(store_, self_));
                       }
                       tell_placement(e);
                       out.push_back(e);
                   },
                   // A job with stored files takes several writes; the driver hears of the last.
                   [&](const store::WriteDone& e) {
                       const auto done = releases_.written(e);
                       if (!done) return;
                       auto next = files_.written(*done);
                       if (const auto* job = std::get_if<ClientJob>(&next)) {
                           Effects refusal;
                           on(now, *job, refusal);
                           if (refusal.empty()) return;
                           next = files_.written(std::get<WriteDone>(refusal.front()));
                       }
                       if (auto* piece = std::get_if<store::Write>(&next)) {
                           errands_.push_back(store::Input{std::move(*piece)});
                       } else {
                           out.push_back(std::get<WriteDone>(std::move(next)));
                       }
                   },
                   [&](const store::SyncedWith& e) {
                       errands_.push_back(placement::Input{placement::SyncedWith{e.peer}});
                       ask_for_strangers(now);
                   },
                   [&](const store::Notice& e) {
                       queue_refused_claim(errands_, e);
                       queue_rollback(errands_, e);
                       out.push_back(e);
                   },
                   [&](const auto& e) { out.push_back(e); },
               },
               effect);
}

void Agent::carry(Instant now, const placement::Effect& effect, Effects& out) {
    std::visit(
        Overloaded{
            [&](const placement::Send& e) {
                if (const auto* award = std::get_if<placement::Award>(&e.message)) {
                    tell_job(e.to, award->spec.name, out);
                }
                send_stream(e.to, e.message, out);
            },
            [&](const placement::Persist& e) {
                out.push_back(Persist{agent_token(Owner::Placement, e.token), true, e.batch});
            },
            [&](const placement::PublishClaim& e) {
                if (!e.claim) results_.retract({e.slot, e.epoch});
                errands_.push_back(store::Input{publication_of(e, placement_.view())});
            },
            [&](const placement::PublishVolume& e) {
                std::optional<Blob> value;
                if (e.record) value = Blob{placement::encode_volume(*e.record)};
                queue_volume_fact(errands_, {placement::volume_key(e.volume), value});
            },
            [&](const placement::PublishCopyFact& e) {
                queue_volume_fact(errands_, {e.key, e.value});
            },
            [&](const placement::PublishNote& e) {
                errands_.push_back(store::Input{publication_of(e)});
            },
            [&](const placement::WriteJob& e) {
                errands_.push_back(
                    store::Input{writes_of({store_, placement_, now}, e, wall_.time)});
            },
            [&](const placement::Drained&) {
                if (leaving_.step == Leaving::Stopping) leaving_.next_by = now;
            },
            [&](const auto& e) { out.push_back(e); },
        },
        effect);
}

void Agent::bury(const Grave& grave, const Blob& epitaph) {
    const auto remains = read_epitaph(epitaph);
    const auto* log = store_.log(grave.node);
    const bool speaks_for_itself = log != nullptr && log->head().log_epoch > grave.log_epoch;
    // Placement hears of these claims before it hears of further jobs: a coordinator may act within
    // this step.
    for (const store::Fact& fact : remains) {
        if (grave.node == self_ || speaks_for_itself) break;
        tell_placement({.origin = grave.node, .key = fact.key, .value = fact.value});
    }
    errands_.push_back(membership::Input{membership::Forget{grave.node, grave.incarnation}});
    errands_.push_back(store::Input{store::Bury{grave.node, grave.log_epoch, remains}});
}

// A fact that does not decode is left alone: a newer node wrote it, or a broken one; either way its
// bytes are stored and forwarded as they are.
void Agent::tell_placement(const store::FactChanged& changed) {
    if (changed.key == kSelfFact) {
        placement::FactsSeen seen{.node = changed.origin};
        if (changed.value) {
            auto facts = placement::decode_facts(changed.value->view());
            if (!facts) return;
            if (!is_utf8(facts->name)) facts->name.clear();  // Such a name cannot be shown.
            seen.facts = std::move(*facts);
        }
        errands_.push_back(placement::Input{std::move(seen)});
        return;
    }
    if (std::string_view{changed.key}.starts_with(kVolumePrefix)) {
        tell_of_volume(changed);
        return;
    }
    if (std::string_view{changed.key}.starts_with(kImagePrefix)) {
        if (changed.origin == self()) {
            errands_.push_back(placement::Input{placement::ImageSeen{
                changed.key.substr(kImagePrefix.size()), changed.value.has_value()}});
        }
        if (changed.value) weigh_image(changed.value->view());
        return;
    }
    if (std::string_view{changed.key}.starts_with(kPermitPrefix)) {
        placement::PermitSeen seen{changed.origin, changed.key.substr(kPermitPrefix.size()), {}};
        if (changed.value) {
            auto permit = placement::decode_permit(changed.value->view());
            if (!permit) return;
            seen.permit = std::move(*permit);
        }
        errands_.push_back(placement::Input{std::move(seen)});
        return;
    }
    if (!std::string_view{changed.key}.starts_with(kClaimPrefix)) return;
    const auto key = placement::parse_claim_key(changed.key);
    if (!key) return;
    placement::ClaimSeen seen{.node = changed.origin, .slot = key->slot, .epoch = key->epoch};
    if (changed.value) {
        auto claim = decode_claim_(changed.value->view());
        // A claim under the key of another slot is ignored.
        if (!claim || (*claim)->slot != key->slot || (*claim)->epoch != key->epoch) return;
        seen.claim = std::move(*claim);
    }
    if (auto* last = errands_.empty() ? nullptr : std::get_if<placement::Input>(&errands_.back())) {
        if (auto* together = std::get_if<placement::ClaimsSeen>(last)) {
            together->claims.push_back(std::move(seen));
            return;
        }
    }
    errands_.push_back(placement::Input{placement::ClaimsSeen{{std::move(seen)}}});
}

void Agent::tell_of_volume(const store::FactChanged& changed) {
    const auto id = placement::parse_volume_key(changed.key);
    if (!id) return;
    placement::VolumeSeen seen{.node = changed.origin, .volume = *id};
    if (changed.value) {
        const auto record = placement::decode_volume(changed.value->view());
        if (!record) return;
        seen.record = *record;
    }
    // Volumes come before claims of the same log: placement must know where the data is before it
    // acts on the claims. They also come before the removal of the copy that they were made from.
    const auto claims = std::find_if(errands_.begin(), errands_.end(), [](const Errand& errand) {
        const auto* input = std::get_if<placement::Input>(&errand);
        if (input == nullptr) return false;
        const auto* copy = std::get_if<placement::CopyFactSeen>(input);
        return std::holds_alternative<placement::ClaimsSeen>(*input) ||
               (copy != nullptr && !copy->value);
    });
    errands_.insert(claims, placement::Input{std::move(seen)});
}

void Agent::weigh_image(ByteView record) {
    const auto weight = wire::decode<ImageWeight>(record);
    if (!weight || weight->total <= 0) return;
    errands_.push_back(placement::Input{
        placement::ImageWeighed{weight->digest, static_cast<std::uint64_t>(weight->total)}});
}

void Agent::tell_placement(const store::EntryChanged& changed) {
    if (changed.key == store::kHorizonKey) upkeep_.outdated = read_outdated(store_);
    if (changed.key == placement::kRebalanceKey)
        maintenance_.apply(last_step_, read_rebalance_setting(store_));
    if (changed.key == placement::kBackupDefaultKey) {
        errands_.push_back(
            placement::Input{placement::BackupDefaultChanged{!changed.winner.tombstone}});
    }
    if (auto ticket = ticket_change_of(changed)) errands_.push_back(trust::Input{*ticket});
    if (auto input = alert_input_of(changed, store_)) errands_.push_back(std::move(*input));
    queue_secret(errands_, changed.key, store_);
    queue_address(errands_, changed.key, {},
                  changed.winner.tombstone ? std::nullopt : std::optional{changed.winner.body});
    if (std::string_view{changed.key}.starts_with(kImagePrefix) && !changed.winner.tombstone) {
        weigh_image(changed.winner.body.view());
    }
    if (auto seen = releases_.see_record(changed))
        errands_.push_back(placement::Input{std::move(*seen)});
    if (job::is_key(changed.key)) tell_of_job(changed);
}

void Agent::tell_of_job(const store::EntryChanged& changed) {
    placement::JobChanged job{.job = changed.key.substr(kJobPrefix.size()),
                              .gen = changed.winner.gen};
    if (!changed.winner.tombstone) {
        auto opened = job::open(changed.winner.body.view(), facts_.level);
        if (!opened || opened->spec.name != job.job || !job::validate(opened->spec)) return;
        if (releases_.withholds(placement::release_name(opened->spec), changed.key)) return;
        job.spec = std::move(opened->spec);
        job.sealed_at = opened->sealed_at;
        if (job.sealed_at >= placement::kPackedResultsLevel) results_.review(job.job);
        if (auto record = record_overwritten(store_, placement_.view(), *job.spec, wall_.time)) {
            errands_.push_back(store::Input{std::move(*record)});
        }
    }
    // Who makes a job of that name anew has to be permitted again.
    if (!job.spec && placement_.view().permits.find(job.job, self()) != nullptr) {
        const auto key = std::string{kPermitPrefix} + job.job;
        errands_.push_back(store::Input{store::Publish{{{key, std::nullopt}}}});
    }
    // While the store is being loaded, the view lacks the other jobs that may need a record.
    if (changed.winner.author == self_ && (!job.spec || placement_.view().jobs.contains(job.job))) {
        for (auto& deletion : surplus_records(store_, placement_.view(), job.job, wall_.time)) {
            errands_.push_back(store::Input{std::move(deletion)});
        }
    }
    errands_.push_back(placement::Input{std::move(job)});
}

}  // namespace shoal::agent

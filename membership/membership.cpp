#include "membership/membership.h"

#include "membership/codec.h"
#include "membership/proofs.h"
#include "node/base/check.h"
#include "node/base/hash.h"
#include "node/base/mutant.h"
#include "node/base/overloaded.h"

#include <algorithm>
#include <utility>

namespace shoal::membership {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration kLeaveFor = milliseconds{600};  // long enough for six rounds of gossip
constexpr Duration kRememberEvery = seconds{1};    // later changes are written down together
constexpr Duration kRememberRetry = seconds{10};   // all of it, on a disk that was full
constexpr Duration kReserveRetry = seconds{1};
constexpr Duration kSeekFor = seconds{30};  // datagrams are lost, and names take their time
constexpr Duration kStallShownFor = seconds{5};
constexpr std::size_t kGreetedMax = 16;
const char* const kIncarnationRow = "membership/incarnation";

std::string row_key(const NodeId& node) {
    const auto bytes = to_bytes(node);
    return {bytes.begin(), bytes.end()};
}

// The last reserved incarnation; 0 if the disk holds nonsense. Then others still know newer claims
// about this node, and it rises above them.
Incarnation read_incarnation(ByteView bytes) {
    if (bytes.size() != 8) return 0;
    Incarnation out = 0;
    for (const std::uint8_t byte : bytes) {
        out = (out << 8U) | byte;
    }
    return out < kIncarnationMax ? out : 0;
}

Member member_of(const Entry& entry, const Stalls& stalls, Instant now) {
    return {.claim = *entry.claim,
            .standing = standing_of(entry),
            .since = entry.since.instant(),
            .rtt = entry.round_trip(),
            .announced = entry.announced,
            .health = entry.health,
            .link = entry.link,
            .heard = entry.heard.instant(),
            .streams_blocked = entry.streams_blocked,
            .exclusion = entry.exclusion(),
            .stalled = standing_of(entry) != Standing::Alive && entry.link != Reach::Refused &&
                       stalls.accepts_connections(entry.claim->about,
                                                  std::max(now, Instant{}) - kStallShownFor)};
}

bool anybody_present(const Roster& roster) {
    return std::any_of(roster.entries().begin(), roster.entries().end(), [](const Entry& entry) {
        return is_present(entry) && !entry.heard.is_never();
    });
}

Zone zone_of(const std::string& name) {
    if (name.empty()) return 0;
    return static_cast<Zone>(siphash({2, 0}, to_bytes(name))) | 1U;
}

}  // namespace

Membership::Membership(NodeId self, const Config& config, Random random, BootNonce boot,
                       const Signer& signer, const Snapshot& rows)
    : config_(config), random_(random), signer_(signer), roster_(config.members_max) {
    for (const Row& row : rows) {
        if (!row.value) continue;
        if (row.table == Table::Meta && row.key == kIncarnationRow) {
            reserved_ = read_incarnation(row.value->view());
        } else if (row.table == Table::Members) {
            const auto claim = decode_claim(row.value->view());
            const bool sound = claim && admissible(*claim) && claim->about != self;
            if (!sound) continue;
            // A suspicion ends with the process that had it.
            const bool judged = is_verdict(claim->health);
            (void)roster_.merge(judged ? *claim : unaccused(*claim), Instant{});
        }
    }
    Incarnation first = reserved_ + 1;
    if (SHOAL_MUTANT(ReuseIncarnation)) first = 1;
    self_claim_ = Claim{.about = self, .incarnation = first, .boot = boot};
}

Membership::~Membership() = default;

Effects Membership::step(Instant now, const Input& input) {
    SHOAL_CHECK(now >= last_step_);
    last_step_ = now;
    Effects out;
    const auto apply_list = [&](const Restrict& list) {
        electorate_ = {};
        for (const auto& change : roster_.restrict_to(list.members, list.revoked, now)) {
            inquiries_.clear();  // They may hold votes that no longer count.
            // Start reports all entries.
            if (speaking_ || reserve_token_ != 0) report_change(*change.entry, change.before, out);
        }
    };
    std::visit(Overloaded{[&](const Restrict& list) { apply_list(list); },
                          [&](const auto& event) { on(now, event, out); }},
               input);
    return out;
}

Instant Membership::wakeup() const {
    Instant next = std::min(period_ends_, absent_.at);
    if (probe_) next = std::min({next, probe_->ask_others_at, probe_->ends});
    for (const auto& [node, suspicion] : suspicions_) {
        next = std::min(next, suspicion.probed ? suspicion.ends : suspicion.probe_at);
    }
    for (const auto& [sequence, relay] : relays_) {
        next = std::min(next, relay.nack_at);
    }
    for (const auto& [node, one] : unconnected_) {
        next = std::min(next, one.ends);
    }
    for (const auto& [node, inquiry] : inquiries_) {
        next = std::min({next, inquiry.again_at, inquiry.ends});
    }
    for (const auto& [node, one] : examinations_) {
        next = std::min({next, one.ping_at, one.ends, one.forget_at});
    }
    return std::min({std::max(next, stalls_.resumes_at()), gossip_at_, seeds_at_, leave_ends_,
                     memory_at_, retry_reserve_at_});
}

std::vector<Member> Membership::members() const {
    std::vector<Member> out;
    out.reserve(roster_.entries().size() + 1);
    out.push_back(*find(self()));
    for (const Entry& entry : roster_.entries()) {
        out.push_back(member_of(entry, stalls_, last_step_));
    }
    std::sort(out.begin(), out.end(),
              [](const Member& a, const Member& b) { return a.claim.about < b.claim.about; });
    return out;
}

std::optional<Member> Membership::find(NodeId node) const {
    if (node == self()) {
        return Member{.claim = *self_claim_, .since = started_at_, .health = awareness_.score()};
    }
    const Entry* entry = roster_.find(node);
    if (entry == nullptr) return std::nullopt;
    return member_of(*entry, stalls_, last_step_);
}

const Endpoint* Membership::endpoint_of(const NodeId& node) const {
    if (node == self()) return &self_claim_->endpoint;
    const Entry* entry = roster_.find(node);
    return entry == nullptr ? nullptr : &entry->claim->endpoint;
}

// ---- coming up

void Membership::on(Instant now, const Start& start, Effects& out) {
    if (reserve_token_ != 0 || speaking_) return;  // Already up.
    Claim ours = *self_claim_;
    ours.endpoint = start.advertised;
    ours.zone = zone_of(start.zone);
    self_claim_ = std::move(ours);
    has_seeds_ = start.has_seeds;
    stalls_.set_grace(std::clamp(start.stall_grace, Duration{}, kStallGraceMax));
    started_at_ = seeks_since_ = now;
    for (const Entry& entry : roster_.entries()) {
        report_change(entry, std::nullopt, out);
    }
    reserve(out);
}

void Membership::say_of_ourselves(Incarnation incarnation, Health health) {
    Claim ours = *self_claim_;
    ours.incarnation = incarnation;
    ours.health = health;
    ours.word = sign_word(ours, signer_);
    self_claim_ = std::move(ours);
}

void Membership::reserve(Effects& out) {
    asked_ = std::max({reserved_, incarnation(), raise_to_}) + config_.incarnation_block;
    Bytes value;
    for (unsigned shift = 64; shift > 0; shift -= 8) {
        value.push_back(static_cast<std::uint8_t>(asked_ >> (shift - 8)));
    }
    reserve_token_ = ++last_token_;
    out.push_back(
        Persist{reserve_token_, {Row{Table::Meta, kIncarnationRow, Blob{std::move(value)}}}});
}

void Membership::on(Instant now, const Persisted& persisted, Effects& out) {
    if (persisted.token != reserve_token_ || reserve_token_ == 0) return;
    reserve_token_ = 0;
    reserved_ = asked_;
    Incarnation next = incarnation();
    if (raise_to_ > reserved_) {
        reserve(out);  // Meanwhile an accusation needs more than this block.
    } else {
        next = std::max(next, raise_to_);
    }
    say_of_ourselves(next, self_claim_->health);
    if (speaking_) {
        tell(now, self_claim_, sends());
        return;
    }
    speaking_ = true;
    out.push_back(MemberChanged{.node = self(),
                                .endpoint = self_claim_->endpoint,
                                .incarnation = incarnation(),
                                .boot = self_claim_->boot});
    // A random first beat keeps nodes that start together from probing in step for ever.
    const auto beat = random_.below(static_cast<std::uint64_t>(config_.period.count()));
    period_ends_ = now + Duration{static_cast<Duration::rep>(beat)};
    // Some remembered members are greeted like seeds: those that are there answer with all they
    // know.
    const auto& known = roster_.entries();
    Rota order;
    std::size_t greeted = 0;
    for (std::size_t i = 0; i < known.size() && greeted < kGreetedMax; ++i) {
        const Claim& claim = *known[order.next(known.size(), random_)].claim;
        if (claim.health == Health::Left) continue;
        ++greeted;
        out.push_back(Send{claim.about, claim.endpoint, membership::Join{self_claim_}});
    }
    table_wanted_ = true;
    tell(now, self_claim_, sends());
    seeds_wait_ = config_.seed_retry_min;
    if (has_seeds_) seeds_at_ = now;
    if (leave_wanted_) on(now, Leave{}, out);
}

void Membership::on(Instant now, const PersistFailed& failed, Effects& out) {
    if (failed.token != reserve_token_ || reserve_token_ == 0) {
        roster_.forget_what_is_written();
        memory_at_ = memory_next_ = now + kRememberRetry;
        return;
    }
    retry_reserve_at_ = now + kReserveRetry;  // Until it succeeds we say nothing new of ourselves.
    if (leave_wanted_) out.push_back(MustStop{});
}

void Membership::on(Instant now, const SeedsResolved& resolved, Effects& out) {
    if (!speaking_ || !wants_seeds(now)) return;
    for (const Endpoint& seed : resolved.seeds) {
        if (seed == self_claim_->endpoint) continue;
        out.push_back(Send{NodeId{}, seed, membership::Join{self_claim_}});
    }
    // A repeated join names seeds that are members already, and those are not silent.
    const auto& known = roster_.entries();
    const bool answered = std::any_of(known.begin(), known.end(), [&](const Entry& entry) {
        const auto& seeds = resolved.seeds;
        return standing_of(entry) == Standing::Alive &&
               std::find(seeds.begin(), seeds.end(), entry.claim->endpoint) != seeds.end();
    });
    if (!answered && !seeds_notice_given_ && now - seeks_since_ >= seconds{10}) {
        seeds_notice_given_ = true;
        const Endpoint first = resolved.seeds.empty() ? Endpoint{} : resolved.seeds.front();
        out.push_back(Notice{NoticeKind::SeedsSilent, NodeId{}, first});
    }
}

void Membership::on(Instant now, const Seek& /*seek*/, Effects& /*out*/) {
    has_seeds_ = true;
    seeks_until_ = now + kSeekFor;
    seeks_since_ = now;
    seeds_notice_given_ = false;
    seeds_wait_ = config_.seed_retry_min;
    if (speaking_) seeds_at_ = now;  // If not yet, they are asked as soon as we do.
}

bool Membership::wants_seeds(Instant now) const {
    return now < seeks_until_ || !anybody_present(roster_);
}

void Membership::retry_seeds(Instant now, Effects& out) {
    if (!wants_seeds(now)) {
        seeds_at_ = kNever;
        seeds_wait_ = config_.seed_retry_min;
        seeds_notice_given_ = true;
        return;
    }
    out.push_back(ResolveSeeds{});
    const auto jitter = random_.below(static_cast<std::uint64_t>(seeds_wait_.count()) / 4 + 1);
    seeds_at_ = now + seeds_wait_ + Duration{static_cast<Duration::rep>(jitter)};
    seeds_wait_ = std::min(seeds_wait_ * 2, config_.seed_retry_max);
}

// ---- going down

void Membership::on(Instant now, const Leave& /*leave*/, Effects& out) {
    if (!speaking_) leave_wanted_ = true;
    if (!speaking_ || leave_ends_ != kNever) return;
    say_of_ourselves(incarnation(), Health::Left);
    tell(now, self_claim_, sends() * 2);
    for (const Entry* entry : some_present(64, NodeId{})) {
        out.push_back(Send{entry->claim->about, entry->claim->endpoint, Gossip{{self_claim_}}});
    }
    leave_ends_ = now + kLeaveFor;
}

void Membership::on(Instant /*now*/, const Restarting& /*restarting*/, Effects& out) {
    if (!speaking_) return;
    for (const Entry* entry : some_present(config_.members_max, NodeId{})) {
        out.push_back(Send{entry->claim->about, entry->claim->endpoint, Restart{incarnation()}});
    }
}

// ---- the clock

void Membership::on(Instant now, const Tick& /*tick*/, Effects& out) {
    if (retry_reserve_at_ <= now) {
        retry_reserve_at_ = kNever;
        reserve(out);
    }
    if (memory_at_ <= now) flush_memory(now, out);
    if (leave_ends_ <= now) {
        leave_ends_ = kNever;
        speaking_ = false;
        period_ends_ = gossip_at_ = seeds_at_ = absent_.at = kNever;
        probe_.reset();
        suspicions_.clear();
        inquiries_.clear();
        examinations_.clear();
        relays_.clear();
        unconnected_.clear();
        out.push_back(MustStop{});
        return;
    }
    if (!speaking_) return;
    if (seeds_at_ <= now) retry_seeds(now, out);
    if (!stalls_.postpones(now, wakeup())) follow_deadlines(now, out);
    if (gossip_at_ <= now) gossip(now, out);
    if (memory_at_ <= now) flush_memory(now, out);  // What was learnt just now.
}

void Membership::follow_deadlines(Instant now, Effects& out) {
    expire_suspicions(now, out);
    follow_inquiries(now, out);
    follow_examinations(now, out);
    accuse_the_unconnected(now, out);
    give_nacks(now, out);
    if (probe_ && probe_->ask_others_at <= now) ask_others(now, out);
    if (probe_ && probe_->ends <= now) finish_probe(now, out);
    if (absent_.at <= now) look_for_the_absent(now, out);
    if (period_ends_ <= now) {
        finish_probe(now, out);
        start_probe(now, out);
        const bool nobody = roster_.staying() + roster_.given_up() == 0;
        period_ends_ = nobody ? kNever : now + period();
        // All known members may be gone for good while the names of the seeds lead to new ones.
        if (has_seeds_ && seeds_at_ == kNever && !anybody_present(roster_)) retry_seeds(now, out);
    }
}

// ---- what is written down

void Membership::remember(Instant now, Entry& entry) {
    entry.unwritten = true;
    // After a pause, write at once: if the power fails everywhere now, nodes must still know one
    // another.
    if (memory_at_ == kNever) memory_at_ = std::max(now, memory_next_);
}

void Membership::flush_memory(Instant now, Effects& out) {
    memory_next_ = now + kRememberEvery;
    memory_at_ = kNever;
    Batch batch;
    roster_.each_unwritten([&](const Claim& claim) {
        batch.push_back({Table::Members, row_key(claim.about), Blob{encode_claim(claim)}});
    });
    if (!batch.empty()) out.push_back(Persist{++last_token_, std::move(batch)});
}

// The roster is full: forgets the member that left longest ago, unless the newcomer has left
// itself.
bool Membership::make_room(const Claim& newcomer, Effects& out) {
    if (newcomer.health == Health::Left) return false;
    const auto gone = roster_.forget_a_leaver();
    if (!gone) return false;
    out.push_back(Persist{++last_token_, {{Table::Members, row_key(*gone), std::nullopt}}});
    return true;
}

}  // namespace shoal::membership

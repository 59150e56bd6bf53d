#include "chaos/nemesis.h"

#include "chaos/forger.h"
#include "node/agent/epitaph.h"
#include "node/agent/undertaker.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace shoal::chaos {

using std::chrono::milliseconds;

namespace {

constexpr std::uint64_t kGraveRequests = std::uint64_t{1} << 40U;  // far from the workload's own

}  // namespace

void dig_grave(Cluster& cluster, Host asked, const membership::Member& whom, std::uint64_t number) {
    const Machine& m = cluster.machine(asked);
    auto burial =
        agent::burial_of(agent::grave_of(whom, m.agent->store()), m.agent->placement().view());
    cluster.feed(asked, agent::ClientWrite{.request = kGraveRequests + number,
                                           .key = std::move(burial.key),
                                           .body = std::move(burial.epitaph),
                                           .submission = {kGraveRequests, number},
                                           .wall = cluster.wall(m)});
}

Faults Faults::draw(Random& random) {
    const auto maybe = [&] { return random.below(3) != 0; };
    Faults out{maybe(), maybe(), maybe(), maybe(), maybe(), maybe(), maybe(), maybe(), maybe(),
               maybe(), maybe(), maybe(), maybe(), maybe(), maybe(), maybe(), maybe(), maybe()};
    if (!out.kill_agents && !out.kill_hosts && !out.partitions) out.kill_agents = true;
    return out;
}

Nemesis::Nemesis(Cluster& cluster, Oracles& oracles, const Faults& faults, Random random)
    : cluster_(cluster),
      oracles_(oracles),
      faults_(faults),
      random_(random),
      calm_(cluster.network().weather()) {}

void Nemesis::run_until(Instant end) {
    next(end);
}

void Nemesis::next(Instant end) {
    // Larger clusters are struck more often: about as often per node.
    const auto nodes = static_cast<std::uint64_t>(cluster_.machines().size());
    const auto pace = std::max<std::uint64_t>(150, 8'000 / (nodes + 2));
    const Instant when = cluster_.now() + between(pace / 2, pace * 2);
    if (when >= end) return;
    cluster_.at(when, [this, end] {
        strike(end);
        next(end);
    });
}

Host Nemesis::any() {
    return static_cast<Host>(random_.below(cluster_.machines().size()));
}

Duration Nemesis::between(std::uint64_t from_ms, std::uint64_t to_ms) {
    return milliseconds{static_cast<std::int64_t>(from_ms + random_.below(to_ms - from_ms + 1))};
}

void Nemesis::strike(Instant /*end*/) {
    switch (random_.below(19)) {
        case 0:
        case 1:
            if (faults_.kill_agents) kill(false);
            break;
        case 2:
            if (faults_.kill_hosts) kill(true);
            break;
        case 3:
            if (faults_.partitions) partition();
            break;
        case 4:
            if (faults_.one_way) one_way();
            break;
        case 5:
            if (faults_.pauses) pause();
            break;
        case 6:
            if (faults_.full_disks) fill_disk();
            break;
        case 7:
            if (faults_.rollbacks) roll_back();
            break;
        case 8:
            if (faults_.clock_jumps) jump_clock();
            break;
        case 9:
            if (faults_.leaves) leave();
            break;
        case 10:
            if (faults_.forgeries) forge();
            break;
        case 11:
            if (faults_.runtimes) trouble_runtime();
            break;
        case 12:
            if (faults_.low_disks) run_low();
            break;
        case 13:
        case 14:
            if (faults_.illnesses) sicken();
            break;
        case 15:
            if (faults_.mass_losses) lose_many();
            break;
        case 17:
            if (faults_.graves) give_up();
            break;
        case 16:
            if (faults_.flapping) {
                const Host victim =
                    any();  // Drawn apart: compilers differ in which argument is first.
                flap(victim, 3 + static_cast<int>(random_.below(3)));
            }
            break;
        default:
            if (faults_.weather) change_weather();
            break;
    }
}

void Nemesis::kill(bool host) {
    const Host victim = any();
    if (!cluster_.machine(victim).runs()) return;
    if (host) {
        cluster_.kill_host(victim);
    } else {
        cluster_.kill_agent(victim);
    }
    const Duration down = between(500, 12'000);
    cluster_.at(cluster_.now() + down, [this, victim] { cluster_.boot(victim); });
}

// A fifth to a half of the hosts, as if a rack had lost its power.
void Nemesis::lose_many() {
    // Not in large clusters: each loss makes all others look at everything anew, and fifty of a
    // hundred nodes would take minutes.
    const auto nodes = cluster_.machines().size();
    if (nodes < 10 || nodes > 40 || cluster_.now() < many_back_) return;
    auto left = nodes / 5 + 1 + random_.below(nodes * 3 / 10);
    Host victim = any();
    for (; left > 0; --left, victim = static_cast<Host>((victim + 1) % nodes)) {
        if (!cluster_.machine(victim).runs()) continue;
        cluster_.kill_host(victim);
        const Instant back = cluster_.now() + between(5'000, 60'000);
        many_back_ = std::max(many_back_, back);
        cluster_.at(back, [this, victim] { cluster_.boot(victim); });
    }
}

// Gives up a node, as a person would at a node that misses another. Both sides of a cut may do so.
void Nemesis::give_up() {
    const Machine& asked = cluster_.machine(any());
    if (!asked.runs()) return;
    for (const auto& member : asked.agent->membership().members()) {
        if (present(member.standing) || member.standing == Standing::Left) continue;
        dig_grave(cluster_, asked.host, member, ++graves_);
        return;
    }
}

void Nemesis::flap(Host victim, int times) {
    if (times == 0 || healed_) return;
    cluster_.kill_agent(victim);
    cluster_.at(cluster_.now() + between(500, 2'500), [this, victim, times] {
        cluster_.boot(victim);
        cluster_.at(cluster_.now() + between(1'000, 3'000),
                    [this, victim, times] { flap(victim, times - 1); });
    });
}

// Somebody lies to a victim about a third.
void Nemesis::forge() {
    const Machine& victim = cluster_.machine(any());
    const Machine& owner = cluster_.machine(any());
    const Machine& liar = cluster_.machine(any());
    if (!victim.runs() || liar.host == victim.host) return;
    Forger forger{cluster_, random_};
    if (random_.below(4) == 0) forger.entry(victim, liar);
    if (random_.below(2) == 0) {
        forger.log(victim, owner, liar);
    } else if (owner.host != victim.host && owner.host != liar.host) {
        forger.claim(victim, owner, liar);
    }
}

// A replica that writes data is not restarted before its first pass, so nothing would cure it.
bool Nemesis::may_be_recovering(const Machine& machine, const placement::ContainerId& id) {
    if (!machine.runs()) return true;
    const auto& placement = machine.agent->placement();
    const auto* promise = placement.ledger().find(id);
    if (promise != nullptr &&
        std::ranges::none_of(promise->spec.container.mounts, job::keeps_writes))
        return false;
    const auto claims = placement.view().claims_at(id.slot);
    const auto own = claims.find({machine.id, id.epoch});
    return own == claims.end() || own->second.health != job::Health::Healthy;
}

void Nemesis::sicken() {
    std::vector<Container*> well;
    for (const auto& m : cluster_.machines()) {
        for (auto& [id, container] : m->containers) {
            if (job::asks(container.check) && !container.sick && !may_be_recovering(*m, id))
                well.push_back(&container);
        }
    }
    if (well.empty()) return;
    well[random_.below(well.size())]->sick = true;
    ++cluster_.counters().illnesses;
}

void Nemesis::partition() {
    if (!cluster_.network().whole()) return;
    ++cluster_.counters().partitions;
    std::map<Host, std::uint32_t> groups;
    const auto nodes = static_cast<Host>(cluster_.machines().size());
    // Halves, a tenth, or one alone.
    const std::uint64_t kind = random_.below(3);
    for (Host host = 0; host < nodes; ++host) {
        const bool apart = kind == 0 ? random_.below(2) == 0 : kind == 1 && random_.below(10) == 0;
        if (apart) groups[host] = 1;
    }
    if (kind == 2 || groups.empty()) groups[any()] = 1;
    cluster_.network().partition(groups);
    cluster_.at(cluster_.now() + between(1'000, 15'000), [this] { cluster_.network().heal(); });
}

void Nemesis::one_way() {
    const Host from = any();
    const Host to = any();
    if (from == to) return;
    ++cluster_.counters().partitions;
    cluster_.network().block(from, to);
    cluster_.at(cluster_.now() + between(1'000, 10'000), [this] { cluster_.network().heal(); });
}

void Nemesis::pause() {
    const Host victim = any();
    if (cluster_.counters().pauses % 2 == 0) {
        cluster_.stall(victim);
    } else {
        cluster_.pause(victim);
    }
    cluster_.at(cluster_.now() + between(50, 15'000), [this, victim] { cluster_.resume(victim); });
}

void Nemesis::fill_disk() {
    const Host victim = any();
    cluster_.machine(victim).disk.set_full(true);
    cluster_.at(cluster_.now() + between(500, 6'000),
                [this, victim] { cluster_.machine(victim).disk.set_full(false); });
}

void Nemesis::trouble_runtime() {
    const Host victim = any();
    cluster_.trouble_runtime(victim, "its runtime is away");
    cluster_.at(cluster_.now() + between(200, 8'000),
                [this, victim] { cluster_.trouble_runtime(victim, ""); });
}

void Nemesis::run_low() {
    const Host victim = any();
    cluster_.run_low(victim, "has no space");
    cluster_.at(cluster_.now() + between(500, 10'000),
                [this, victim] { cluster_.run_low(victim, ""); });
}

// Puts a disk back to an old copy, one in each run. With more than W - 1 of them at once,
// acknowledged writes may rightly be lost.
void Nemesis::roll_back() {
    if (rolled_back_) return;
    rolled_back_ = true;
    const Host victim = any();
    cluster_.machine(victim).disk.keep_copy();
    cluster_.at(cluster_.now() + between(2'000, 10'000), [this, victim] {
        if (healed_) return;
        cluster_.kill_host(victim);
        if (cluster_.machine(victim).disk.restore_copy()) {
            ++cluster_.counters().rollbacks;
            oracles_.disk_lost();
        }
        cluster_.at(cluster_.now() + between(500, 3'000),
                    [this, victim] { cluster_.boot(victim); });
    });
}

void Nemesis::jump_clock() {
    const auto jump = static_cast<std::int64_t>(random_.below(7'200'000)) - 3'600'000;
    cluster_.machine(any()).wall_skew_ms += jump;
}

void Nemesis::change_weather() {
    Weather worse = calm_;
    worse.loss_per_million = static_cast<std::uint32_t>(random_.below(200'000));
    worse.duplicate_per_million = static_cast<std::uint32_t>(random_.below(50'000));
    worse.corrupt_per_million = static_cast<std::uint32_t>(random_.below(20'000));
    worse.delay_max = between(1, 60);
    worse.delay_min = std::min(worse.delay_min, worse.delay_max);
    cluster_.network().set_weather(worse);
    cluster_.at(cluster_.now() + between(1'000, 10'000),
                [this] { cluster_.network().set_weather(calm_); });
}

// What is left must still hold all that is wanted: see Workload.
bool Nemesis::can_spare_one() const {
    const auto& all = cluster_.machines();
    const auto gone =
        std::count_if(all.begin(), all.end(), [](const auto& m) { return m->leaving; });
    return all.size() >= 3 && gone == 0;
}

void Nemesis::leave() {
    if (left_ || !can_spare_one()) return;
    // Seeds stay, or whoever boots later could not find the others.
    const Host victim = any();
    if (victim < 2 || !cluster_.machine(victim).runs()) return;
    left_ = true;
    cluster_.machine(victim).leaving = true;
    cluster_.feed(victim, agent::Leave{random_.below(3) == 0, std::chrono::seconds{20}});
    if (random_.below(2) == 0) join_again(victim);
}

void Nemesis::join_again(Host host) {
    cluster_.at(cluster_.now() + between(2'000, 10'000), [this, host] {
        if (healed_) return;
        if (cluster_.join_anew(host)) {
            oracles_.disk_lost();
        } else {
            join_again(host);
        }
    });
}

void Nemesis::lose_host() {
    if (!can_spare_one()) return;
    const Host victim = any();
    cluster_.kill_host(victim);
    cluster_.machine(victim).lost = true;
    oracles_.disk_lost();
}

void Nemesis::heal() {
    healed_ = true;
    cluster_.network().heal();
    cluster_.network().set_weather(calm_);
    if (faults_.lost_host) lose_host();
    for (const auto& m : cluster_.machines()) {
        m->disk.set_full(false);
        if (m->lost) continue;
        cluster_.resume(m->host);
        if (!m->runtime_trouble.empty()) cluster_.trouble_runtime(m->host, "");
        if (!m->low_disk.empty()) cluster_.run_low(m->host, "");
        cluster_.boot(m->host);
    }
}

}  // namespace shoal::chaos

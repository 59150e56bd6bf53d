#include "chaos/everyday.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::chaos {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t kKeysMax = 100;
// After this time a job that every node has declined rests: bids for it are asked for again only
// when a node may have room.
constexpr Duration kUntilItRests = seconds{20};
// Less than what a job rests without news, and more than a container's time to end when asked to.
constexpr Duration kSoon = seconds{30};

job::Spec small_job(const std::string& name) {
    job::Spec spec{.name = name};
    spec.container.image = "web";
    spec.container.need = {20, 16ULL << 20U};
    return spec;
}

// Jobs for one node alone. They are several, because a node that has just started may itself look
// after one of them, and it does not know that the job rested.
std::vector<job::Spec> jobs_for(const std::string& attribute, const std::string& value) {
    std::vector<job::Spec> out;
    for (const char* name : {"choosy-1", "choosy-2", "choosy-3", "choosy-4"}) {
        out.push_back(small_job(name));
        out.back().constraints.push_back({attribute, job::Constraint::Op::Equals, value});
    }
    return out;
}

// The jobs of which placement keeps anything, in memory or on disk.
std::set<std::string> remembered_jobs(const Machine& m) {
    const auto& view = m.agent->placement().view();
    std::set<std::string> out = m.agent->placement().ledger().ended_jobs();
    for (const auto& [name, job] : view.jobs) {
        out.insert(name);
    }
    for (const auto& [name, newest] : view.begun) {
        out.insert(name);
    }
    for (const auto& [slot, epoch] : view.highest) {
        out.insert(slot.job);
    }
    constexpr std::string_view kEnded = "ended/";
    for (const Row& row : m.disk.written()) {
        if (row.table != Table::Ledger || !row.key.starts_with(kEnded)) continue;
        const auto key =
            placement::parse_claim_key(std::string_view{row.key}.substr(kEnded.size()));
        if (key) out.insert(key->slot.job);
    }
    return out;
}

}  // namespace

void Everyday::shorten_memory(store::Config& config) {
    config.keys_max = kKeysMax;
    config.minor_prefixes.clear();  // Values must be able to replace every deleted job.
    config.deletion_spreads = seconds{10};
    config.deletion_remembered = seconds{30};
}

void Everyday::run() {
    for (const auto& m : cluster_.machines()) {
        if (m->runs() && !m->leaving) here_.push_back(m->host);
    }
    if (here_.empty()) return;
    for (const auto step :
         {&Everyday::order_is_kept, &Everyday::room_is_found, &Everyday::a_label_is_found,
          &Everyday::a_node_is_found, &Everyday::what_is_gone_is_forgotten}) {
        delete_all();
        if (oracles_.violation()) return;
        (this->*step)();
    }
}

void Everyday::submit(job::Spec spec) {
    workload_.submit(here_.front(), std::move(spec));
}

void Everyday::delete_all() {
    const auto& jobs = cluster_.machine(here_.front()).agent->placement().view().jobs;
    std::vector<std::string> names;
    for (const auto& [name, job] : jobs) {
        if (job.spec) names.push_back(name);
    }
    for (const auto& name : names) {
        workload_.remove(here_.front(), name);
    }
    come_true("all is deleted, and nothing runs", [&] {
        const auto& all = cluster_.machines();
        return std::all_of(all.begin(), all.end(),
                           [](const auto& m) { return m->containers.empty(); });
    });
}

void Everyday::come_true(const std::string& what, const std::function<bool()>& predicate) {
    const bool came =
        cluster_.run_until([&] { return oracles_.violation().has_value() || predicate(); }, kSoon);
    if (!came) oracles_.fail("L9", "not within half a minute: " + what);
}

void Everyday::rest() {
    cluster_.run_for(kUntilItRests);
}

bool Everyday::runs(const std::string& job) const {
    const auto& all = cluster_.machines();
    return std::any_of(all.begin(), all.end(), [&](const auto& m) {
        return std::any_of(m->containers.begin(), m->containers.end(),
                           [&](const auto& one) { return one.first.slot.job == job; });
    });
}

bool Everyday::run_all(const std::vector<job::Spec>& jobs) const {
    return std::all_of(jobs.begin(), jobs.end(), [&](const auto& job) { return runs(job.name); });
}

void Everyday::order_is_kept() {
    auto later = small_job("later");
    later.after.push_back({.job = "first"});
    submit(std::move(later));
    rest();
    submit(small_job("first"));
    come_true("what comes after another job runs once that does", [&] { return runs("later"); });
}

void Everyday::room_is_found() {
    auto crowd = small_job("crowd");
    crowd.global = true;
    crowd.container.need = {3990, 1ULL << 30U};
    submit(std::move(crowd));
    come_true("a job for every node runs on all", [&] {
        return std::all_of(here_.begin(), here_.end(),
                           [&](Host host) { return !cluster_.machine(host).containers.empty(); });
    });
    submit(small_job("late"));
    rest();
    workload_.remove(here_.front(), "crowd");
    come_true("a job runs once there is room for it", [&] { return runs("late"); });
}

void Everyday::a_label_is_found() {
    if (here_.size() < 2) return;
    const auto jobs = jobs_for("node.labels.rack", "new");
    std::for_each(jobs.begin(), jobs.end(), [&](const auto& job) { submit(job); });
    rest();
    Machine& changed = cluster_.machine(here_.back());
    cluster_.kill_agent(changed.host);
    changed.facts.labels["rack"] = "new";
    cluster_.boot(changed.host);
    come_true("a job runs once a node has the label it asks for", [&] { return run_all(jobs); });
}

void Everyday::a_node_is_found() {
    if (here_.size() < 2) return;
    const Machine& away = cluster_.machine(here_.back());
    cluster_.kill_host(away.host);
    const auto jobs = jobs_for("node.name", away.facts.name);
    std::for_each(jobs.begin(), jobs.end(), [&](const auto& job) { submit(job); });
    rest();
    cluster_.boot(away.host);
    come_true("a job runs once the node is back that it asks for", [&] { return run_all(jobs); });
}

// L10. Each agent looks for forgotten jobs once an hour.
void Everyday::what_is_gone_is_forgotten() {
    cluster_.run_for(seconds{60});
    for (std::size_t i = 0; i < kKeysMax; ++i) {
        workload_.write(here_.front(), "more/" + std::to_string(i));
        cluster_.run_for(milliseconds{20});
    }
    cluster_.run_for(hours{1} + seconds{70});
    for (const Host host : here_) {
        const Machine& m = cluster_.machine(host);
        const auto& claims = m.agent->placement().view().claims;
        for (const auto& name : remembered_jobs(m)) {
            if (m.agent->store().find(job::key_of(name)) != nullptr) continue;
            // The log of a lost node may still say that a replica runs there.
            if (!claims.of_job(name).empty()) continue;
            oracles_.fail("L10", m.facts.name + " remembers " + name + ", which is forgotten");
        }
    }
}

}  // namespace shoal::chaos

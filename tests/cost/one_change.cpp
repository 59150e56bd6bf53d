// `one_change PART SIZE FOLDER` gives a part of the agent a state of that size, and then has
// callgrind count how it handles one change.
#include "node/base/check.h"
#include "node/compat/dns/registered_names.h"
#include "node/host/features/services/known_services.h"
#include "node/host/features/services/takeover_candidates.h"
#include "node/images/job_images.h"
#include "node/network/rules/service_rules.h"
#include "node/network/rules/table_patch.h"
#include "node/runtime/logs/keeper.h"
#include "node/runtime/logs/layout.h"
#include "tests/agent/lone.h"
#include "tests/store/lone.h"

#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <valgrind/callgrind.h>

namespace shoal::host {
namespace {

void count(const std::function<void()>& work) {
    CALLGRIND_START_INSTRUMENTATION;
    work();
    CALLGRIND_DUMP_STATS;
    CALLGRIND_STOP_INSTRUMENTATION;
}

void receive_delta(std::uint32_t size) {
    store::Lone origin;
    origin.starts();
    for (std::uint64_t peer = 1; peer < 5; ++peer) {
        origin.meets({0, peer});
    }
    store::Publish all;
    for (std::uint32_t number = 0; number < 4 * size; ++number) {
        all.facts.push_back({std::to_string(number), to_blob("old")});
    }
    (void)origin.synced(origin.step(all));
    store::OriginLog log = origin.store().own_log();
    const auto sent = tests::messages<store::Delta, store::Send>(origin.publishes("7", "new"));
    std::vector<store::OriginLog::Change> changes;
    count([&] { (void)log.apply(sent.at(0), origin.signer(), changes); });
    SHOAL_CHECK(store::text_of(&log, "7") == "new");
}

void change_registration(std::uint32_t size) {
    asio::io_context loop;
    Changes changes{loop, {}};
    agent::Lone node;
    (void)node.starts();
    agent::HostFacts all;
    std::set<std::string> ids;
    for (std::uint32_t number = 0; number < size; ++number) {
        const catalog::Registration one{.id = "i" + std::to_string(number),
                                        .name = "s" + std::to_string(number / 4),
                                        .address = "192.0.2.1",
                                        .health = catalog::Health::Passing};
        all.facts.push_back({"service/" + one.id, Blob{catalog::encode_registration(one)}});
        ids.insert(one.id);
    }
    (void)node.synced(node.step(all));
    const ClusterView cluster{node.agent()};
    RegisteredNames names;
    TakeoverCandidates candidates;
    const auto update = [&] {
        SHOAL_CHECK(candidates.select(cluster, changes).empty());
        names.registrations_changed(cluster, ids);
        const auto stale = names.take_stale();
        SHOAL_CHECK(
            !RegisteredNames::compute({.plain_name = plain_name}, {}, cluster.view(), stale.facts)
                 .zones.empty());
    };
    update();
    (void)node.synced(node.step(agent::HostFacts{{{"service/i7", std::nullopt}}}));
    changes.note("service/i7");
    ids = {"i7"};
    count(update);
}

void find_images(std::uint32_t size) {
    agent::Lone node;
    (void)node.starts();
    images::JobImages images;
    for (std::uint32_t number = 0; number < size; ++number) {
        (void)images.update(node.agent());
        const auto name = "j" + std::to_string(number);
        auto spec = agent::job(0, name + ":1@sha256:" + std::string(64, 'a'));
        spec.name = name;
        (void)node.submits(spec);
    }
    count([&] { SHOAL_CHECK(images.update(node.agent()).size() == size); });
}

void check_logs(std::uint32_t size, const std::string& root) {
    logs::LiveNews news;
    std::string last_file;
    for (std::uint32_t slot = 0; slot < size; ++slot) {
        const placement::ContainerId id{{"web", slot}, 1};
        std::filesystem::create_directories(logs::folder_of(root, id));
        last_file = logs::folder_of(root, id) + logs::kStreams[0];
        std::ofstream{last_file} << "first\n";
        news.containers.insert(id);
    }
    asio::io_context loop;
    int looks = 0;
    const logs::Keeper keeper{
        loop,
        {.root = root,
         .live = [&] { return std::exchange(news, {.jobs = std::set<std::string>{}}); },
         .wall_ms = [&] { return ++looks; },
         .note_every = std::chrono::milliseconds{50},
         .sweep_every = std::chrono::hours{1}}};
    const auto write_and_look = [&] {
        std::ofstream{last_file, std::ios::app} << "more\n";
        looks = 0;
        while (looks < 5) {
            loop.run_one();
        }
    };
    write_and_look();
    count(write_and_look);
}

void add_replica(network::Routing& routing, std::size_t project) {
    const auto number = static_cast<std::uint16_t>(routing.isolation.fallback.size());
    const auto address = routing.subnet.at(2U + number);
    const network::Answerer port{.at = {.port = static_cast<std::uint16_t>(20'000 + number)}};
    routing.projects[project].insert(address);
    routing.translations[project].any.push_back({address});
    routing.isolation.siblings[project].containers.insert(address);
    routing.isolation.siblings[project].ports.insert(port);
    routing.isolation.fallback.insert(port);
}

// One of `size` projects gets another replica. The transaction for nft is written to `path`.
void patch_rules(std::uint32_t size, const std::string& path) {
    const auto names = network::names_of({1, 1});
    network::Routing routing{.subnet = {{0x0a010000}, 16}, .services = {{0x0a020000}, 16}};
    routing.projects.resize(size);
    routing.isolation.siblings.resize(size);
    for (std::uint32_t project = 0; project < size; ++project) {
        routing.translations.push_back({routing.services.at(2 + project), project});
        add_replica(routing, project);
    }
    const auto before = services_text(names, routing);
    add_replica(routing, size / 2);
    std::ofstream file{path};
    count([&] {
        file << network::table_patch(names.services, before, services_text(names, routing));
    });
}

}  // namespace
}  // namespace shoal::host

int main(int count, char** words) {
    if (count != 4) return 2;
    const std::string part = words[1];
    const auto size = static_cast<std::uint32_t>(std::stoul(words[2]));
    if (part == "delta") shoal::host::receive_delta(size);
    if (part == "names") shoal::host::change_registration(size);
    if (part == "images") shoal::host::find_images(size);
    if (part == "rules") shoal::host::patch_rules(size, words[3]);
    if (part == "logs") shoal::host::check_logs(size, words[3]);
}

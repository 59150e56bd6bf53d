#include "node/host/core/upgrade_check.h"

#include "node/agent/facts.h"
#include "node/api/endpoints/nodes.h"
#include "node/api/progress.h"
#include "node/base/ascii.h"
#include "node/base/level.h"
#include "node/base/wire.h"
#include "node/host/core/isolation_policy.h"
#include "node/host/core/machine.h"
#include "node/host/core/seeds.h"
#include "node/platform/http/client.h"
#include "node/platform/identity/cluster_file.h"
#include "node/platform/identity/token.h"
#include "node/platform/net/transport.h"
#include "node/platform/sys/address.h"
#include "node/platform/sys/files.h"
#include "store/rocks_reader.h"

#include <asio/io_context.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kSurveyLimit{2};

std::vector<api::Node> listed_members(const Result<http::Response>& answer) {
    std::vector<api::Node> out;
    if (!answer || answer->status != 200) return out;
    const auto rows = nlohmann::ordered_json::parse(answer->body, nullptr, false);
    if (!rows.is_array()) return out;
    for (const auto& row : rows) {
        out.push_back(api::read_response<api::Node>(row));
    }
    return out;
}

api::Node member_with_older_protocol(const Endpoint& at) {
    api::Node out;
    out.name = to_string(at);
    out.version = "0.2.0 or older";
    out.standing = "alive";
    out.self = true;
    out.counts_for_level = true;
    out.level = 0;
    return out;
}

// Returns the list of members of each agent that answers. An agent whose protocol is too old for
// the request yields only its own row, with level 0.
std::vector<std::vector<api::Node>> survey_members(const SurveyCaller& caller,
                                                   const std::vector<Endpoint>& agents) {
    std::vector<std::vector<api::Node>> out;
    if (agents.empty()) return out;
    asio::io_context loop{1};
    const auto add = [&](std::vector<api::Node> members) {
        out.push_back(std::move(members));
        if (out.size() == agents.size()) loop.stop();
    };
    const auto add_answer = [&](const Result<http::Response>& answer) {
        add(listed_members(answer));
    };
    const ClusterKeyRing keys{caller.cluster_key};
    TransportConfig config{
        .self = caller.signer.id(), .cluster = caller.cluster, .boot = random_u64()};
    config.bind.push_back({caller.bind, 0});
    Transport transport{loop, std::move(config), keys, caller.signer, TransportEvents{}};
    const http::Request request{.method = api::kListNodes.method, .path = api::kListNodes.path};
    for (const Endpoint& at : agents) {
        transport.open_relay(NodeId{}, at, [&](Result<std::shared_ptr<Pipe>> pipe) {
            if (pipe) return http::forward(loop, std::move(*pipe), request, {}, add_answer);
            std::vector<api::Node> members;
            if (pipe.error().code == Errc::Conflict)
                members.push_back(member_with_older_protocol(at));
            add(std::move(members));
        });
    }
    loop.run_for(kSurveyLimit);
    return out;
}

// Releases 0.4.0 and 0.5.0 keep this for each job that is older than the isolation of projects.
struct LegacyAccessRecord {
    std::uint64_t generation = 0;
    std::string reached{};  // the first foreign job that the job was seen to reach
};

auto fields(Is<LegacyAccessRecord> auto& v) {
    return std::tie(v.generation, v.reached);
}

Result<void> check_legacy_access(const ClusterView& stored) {
    const std::string prefix = "isolation/legacy/";
    if (isolation::has_setting(stored, "isolation/enforced")) return {};
    for (const auto& job : isolation::names_below(stored, prefix)) {
        const auto record =
            wire::decode<LegacyAccessRecord>(stored.store().find(prefix + job)->body.view());
        if (!record || record->reached.empty() || isolation::is_exempt(stored, job)) continue;
        return fail(Errc::Conflict,
                    fmt::format("job {0} uses its legacy access to another project, which this "
                                "version would cut off, so nothing was changed. With the previous "
                                "version, run 'shoal isolation allow --job {0}' to keep that "
                                "access, or 'shoal isolation enforce' to end it",
                                job));
    }
    return {};
}

std::optional<std::uint32_t> published_level(const ClusterView& stored, const NodeId& node) {
    const auto store = stored.store();
    const auto* log = node == stored.self() ? &store.own_log() : store.log(node);
    if (log == nullptr) return std::nullopt;
    const auto found = log->records().find(agent::kSelfFact);
    if (found == log->records().end()) return std::nullopt;
    const auto facts = placement::decode_facts(found->second.record.value.view());
    return facts ? std::optional{facts->level} : std::nullopt;
}

// `is_evidence` selects the rows that show a running agent. `outcome` tells the user what the
// refusal has left.
Result<void> refuse_unsupported_members(const SurveyCaller& caller,
                                        const std::vector<Endpoint>& agents,
                                        bool (*is_evidence)(const api::Node&),
                                        std::string_view outcome) {
    std::set<std::string> found;
    for (const auto& members : survey_members(caller, agents)) {
        for (const api::Node& node : members) {
            if (!is_evidence(node) || node.id == to_hex(caller.signer.id())) continue;
            if (!node.counts_for_level || node.level >= kSupportedLevel) continue;
            found.insert(in_one_line(fmt::format("node {} runs {}", node.name, node.version)));
        }
    }
    if (found.empty()) return {};
    return fail(Errc::Conflict,
                fmt::format("this version shares a cluster only with shoal {0} and later, but {1}, "
                            "so {2}. Either upgrade every node to {0} first, or stop the agents "
                            "on all nodes, install this version on each, and start them again; "
                            "containers keep running meanwhile",
                            kSupportedRelease, fmt::join(found, ", "), outcome));
}

std::optional<Secret> read_unencrypted_key(const std::string& path, std::size_t size) {
    auto text = read_private_file(path, size);
    if (!text || text->size() != size) return std::nullopt;
    Bytes bytes = to_bytes(*text);
    Secret out{ByteView{bytes}};
    wipe(*text);
    wipe(bytes);
    return out;
}

}  // namespace

// The stored levels may be outdated, and a node that has just started takes the members that it
// remembers for alive. So only a member's own answer counts.
Result<void> check_upgrade(const SurveyCaller& caller, const ClusterView& stored) {
    if (published_level(stored, stored.self()).value_or(kLevel) >= kLevel) return {};
    std::vector<Endpoint> suspects;
    for (const auto& member : stored.membership().members()) {
        const NodeId& node = member.claim.about;
        if (node == stored.self() || member.standing == Standing::Left) continue;
        if (published_level(stored, node).value_or(0) < kSupportedLevel)
            suspects.push_back(member.claim.endpoint);
    }
    const auto is_own_row = [](const api::Node& node) { return node.self; };
    return refuse_unsupported_members(
               caller, suspects, is_own_row,
               "nothing was changed, and the previous version can be started again")
        .and_then([&] { return check_legacy_access(stored); });
}

// DataDirectory::open() reports whatever cannot be read here.
Result<void> check_upgrade_of_format_1(asio::io_context& loop, const Clock& clock,
                                       const std::string& data_dir, const std::string& bind) {
    const auto path = data_dir + "/" + kClusterFile;
    const auto file = read_private_file(path, kClusterFileMax).and_then([&](const auto& text) {
        return read_cluster_file(text, DataDirectory::kFormat, path);
    });
    if (!file || file->format != 1) return {};
    const auto key = read_unencrypted_key(data_dir + "/cluster.key", kClusterKeyBytes);
    const auto seed = read_unencrypted_key(data_dir + "/identity.key", SodiumSigner::kSeedBytes);
    if (!key || !seed || exists(data_dir + "/migrating")) return {};
    const auto signer = SodiumSigner::from_seed(*seed);
    auto rows = store::read_stored_rows(data_dir + "/state/db");
    if (!signer || !rows) return {};
    // This machine gets no input, so it has no effects.
    Machine::Birth birth{.self = signer->id(), .rows = std::move(*rows)};
    const Machine stored{loop, clock, std::move(birth), *signer, {}, std::nullopt};
    return check_upgrade({file->cluster, *key, *signer, bind}, stored.cluster());
}

Result<void> check_cluster_to_join(const SurveyCaller& caller,
                                   const std::vector<std::string>& seeds) {
    constexpr std::chrono::seconds kNameLookUpLimit{1};
    std::vector<Endpoint> agents;
    std::vector<HostPort> names;
    for (const auto& seed : seeds) {
        const auto at = parse_host_port(seed, kDefaultPort);
        if (!at) return fail(at.error());
        if (to_address(at->host)) {
            agents.push_back({at->host, at->port});
        } else {
            names.push_back(*at);
        }
    }
    if (const auto named = look_up_soon(names, kNameLookUpLimit)) agents.push_back(*named);
    // Only a node that is admitted can ask, so a secured cluster has already used the token.
    const auto is_present = [](const api::Node& node) { return api::is_present(node.standing); };
    return refuse_unsupported_members(
        caller, agents, is_present,
        "this node has not joined; repeat the command when the cluster is upgraded");
}

}  // namespace shoal::host

#include "node/host/core/member_survey.h"

#include "node/platform/http/client.h"
#include "node/platform/net/transport.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <nlohmann/json.hpp>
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

}  // namespace

std::vector<std::vector<api::Node>> survey_members(const SurveyCaller& caller,
                                                   const std::vector<Endpoint>& agents) {
    std::vector<std::vector<api::Node>> out;
    if (agents.empty()) return out;
    asio::io_context loop{1};
    const auto add = [&](std::vector<api::Node> members) {
        out.push_back(std::move(members));
        if (out.size() == agents.size()) loop.stop();
    };
    const ClusterKeyRing keys{caller.cluster_key};
    TransportConfig config{
        .self = caller.signer.id(), .cluster = caller.cluster, .boot = random_u64()};
    config.bind.push_back({caller.bind, 0});
    Transport transport{loop, std::move(config), keys, caller.signer, TransportEvents{}};
    const http::Request request{.method = api::kListNodes.method, .path = api::kListNodes.path};
    for (const Endpoint& at : agents) {
        transport.open_relay(NodeId{}, at, [&](Result<std::shared_ptr<Pipe>> pipe) {
            if (pipe) {
                return http::forward(
                    loop, std::move(*pipe), request, {},
                    [&](const Result<http::Response>& answer) { add(listed_members(answer)); });
            }
            std::vector<api::Node> members;
            if (pipe.error().code == Errc::Conflict)
                members.push_back(member_with_older_protocol(at));
            add(std::move(members));
        });
    }
    loop.run_for(kSurveyLimit);
    return out;
}

}  // namespace shoal::host

#include "node/host/features/replicas/all_nodes.h"

#include "node/host/router/answers.h"

#include <asio/steady_timer.hpp>

namespace shoal::host {

using nlohmann::json;
using std::chrono::milliseconds;

bool may_ask_all_nodes(const Call& call) {
    const auto nodes = call.request.query.find("nodes");
    if ((nodes == call.request.query.end() || nodes->second == "all") && !call.caller.is_node())
        return true;
    call.respond(error(Errc::Malformed, "nodes: expected all, without the parameter node"));
    return false;
}

void ask_each(asio::io_context& loop, const Ask& ask, const std::vector<http::Request>& requests,
              std::function<void(const Responses&)> done) {
    // A node that has just failed must not hold up the others.
    constexpr milliseconds kNodeTimeout{2000};
    const auto responses = std::make_shared<Responses>(
        requests.size(), error(Errc::TimedOut, "it has not responded in time"));
    const auto waiting = std::make_shared<std::size_t>(requests.size());
    const auto timer = std::make_shared<asio::steady_timer>(
        loop, requests.empty() ? milliseconds{0} : kNodeTimeout);
    timer->async_wait([timer, responses, done = std::move(done)](
                          const std::error_code& /*cancelled*/) { done(*responses); });
    for (std::size_t i = 0; i < requests.size(); ++i) {
        ask(requests[i], [responses, waiting, timer, i](http::Response response) {
            (*responses)[i] = std::move(response);
            if (--*waiting == 0) timer->cancel();
        });
    }
}

json body_from(const http::Response& response, const std::string& node,
               std::map<std::string, std::string>& missing) {
    auto body = json::parse(response.body, nullptr, false);
    if (response.status == 200 && body.is_object()) return body;
    const json::json_pointer where{"/error/message"};
    missing[node] = body.contains(where) && body[where].is_string() ? body[where].get<std::string>()
                                                                    : "its response is unreadable";
    return json::object();
}

void append_items(json& out, const json& page, const char* list, const json& more) {
    if (!out.contains(list)) out[list] = json::array();
    for (json item : page.value(list, json::array())) {
        if (!item.is_object()) continue;
        item.update(more);
        out[list].push_back(std::move(item));
    }
}

std::set<NodeId> present_nodes(const placement::View& view) {
    std::set<NodeId> out{view.self};
    for (const auto& [node, peer] : view.peers) {
        if (view.is_present(node)) out.insert(node);
    }
    return out;
}

http::Request request_to(http::Request request, const NodeId& node) {
    for (const char* name : {"nodes", "project", "cursor", "wait_ms"}) {
        request.query.erase(name);
    }
    request.query["node"] = to_hex(node);
    return request;
}

}  // namespace shoal::host

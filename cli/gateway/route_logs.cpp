#include "cli/gateway/route_logs.h"

#include "cli/gateway/route_wait.h"
#include "cli/text/text.h"
#include "node/api/endpoints/gateway.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace shoal::cli {
namespace {

struct RequestAtNode : Received<api::RouteRequest> {
    using Received::Received;

    std::string node{};
};

std::string request_line(const RequestAtNode& request) {
    return printable(fmt::format("{} {} {} {} {}{} {} {}B {}ms {}", request.time, request.node,
                                 request.client, request.method, request.host, request.path,
                                 request.status, request.bytes, request.duration_ms,
                                 request.replica.empty() ? "-" : request.replica));
}

class RequestReader {
public:
    RequestReader(Context& context, std::string host) : context_(context), host_(std::move(host)) {}

    // Returns the requests since the last call, by time. It fails if no node answers.
    Outcome<std::vector<RequestAtNode>> read() {
        auto nodes = living_nodes(context_);
        if (!nodes) return failed(nodes.error());
        if (!context_.flags.node.empty() && !nodes->empty()) nodes->resize(1);
        std::vector<RequestAtNode> out;
        std::map<std::string, Failure> failures;
        for (const auto& node : *nodes) {
            if (auto done = read_node(node, out); !done) failures.emplace(node, done.error());
        }
        if (!failures.empty() && failures.size() == nodes->size())
            return failed(failures.begin()->second);
        for (const auto& [node, failure] : failures) {
            if (warned_.insert(node).second) {
                warn(context_,
                     printable("the requests of " + node + " are missing: " + failure.happened));
            }
        }
        std::ranges::stable_sort(out, {}, &api::RouteRequest::time);
        return out;
    }

private:
    Outcome<void> read_node(const std::string& node, std::vector<RequestAtNode>& out) {
        const auto answer = context_.client.call_at(
            node, api::kShowRouteLog,
            {.wanted = "read the requests", .query = {cursors_[node], host_}});
        if (!answer) return failed(answer.error());
        cursors_[node] = answer->cursor;
        for (auto& request : read_list<RequestAtNode>(items_at(answer->json, "requests"))) {
            request.node = node;
            request.json["node"] = node;
            out.push_back(std::move(request));
        }
        return {};
    }

    Context& context_;
    std::string host_;
    std::map<std::string, std::uint64_t> cursors_;
    std::set<std::string> warned_;
};

}  // namespace

Outcome<Exit> print_route_logs(Context& context, const std::string& host, bool follow) {
    const auto format = context.flags.shape.format;
    if (!context.talkative() && format != Format::JsonText) {
        return failed(
            {Exit::Usage, "read the requests", "the only output formats are table and json", {}});
    }
    if (host.find_first_of(":/") != std::string::npos) {
        return failed({Exit::Usage,
                       "read the requests",
                       "expected a host name, such as shop.example.com",
                       {}});
    }
    RequestReader reader{context, host};
    for (;;) {
        const auto requests = reader.read();
        if (!requests) return failed(requests.error());
        for (const auto& request : *requests) {
            context.world.out << (format == Format::JsonText ? dump(request.json)
                                                             : request_line(request))
                              << '\n';
        }
        context.world.out.flush();
        if (!follow || !context.world.out || !context.world.pause(std::chrono::milliseconds{500}))
            return Exit::Ok;
    }
}

}  // namespace shoal::cli

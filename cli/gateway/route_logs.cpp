#include "cli/gateway/route_logs.h"

#include "cli/client/older_agent.h"
#include "cli/gateway/route_wait.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace shoal::cli {
namespace {

std::string request_line(const Json& request) {
    const auto replica = text_at(request, "replica");
    return printable(fmt::format(
        "{} {} {} {} {}{} {} {}B {}ms {}", text_at(request, "time"), text_at(request, "node"),
        text_at(request, "client"), text_at(request, "method"), text_at(request, "host"),
        text_at(request, "path"), count_at(request, "status"), count_at(request, "bytes"),
        count_at(request, "duration_ms"), replica.empty() ? "-" : replica));
}

class RequestReader {
public:
    RequestReader(Context& context, std::string host) : context_(context), host_(std::move(host)) {}

    // Returns the requests since the last call, by time. It fails if no node answers.
    Outcome<std::vector<Json>> read() {
        auto nodes = living_nodes(context_);
        if (!nodes) return failed(nodes.error());
        if (!context_.flags.node.empty() && !nodes->empty()) nodes->resize(1);
        std::vector<Json> out;
        std::map<std::string, Failure> failures;
        for (const auto& node : *nodes) {
            if (auto done = read_node(node, out); !done)
                failures.emplace(node, naming_older_agent(done.error()));
        }
        if (!failures.empty() && failures.size() == nodes->size())
            return failed(failures.begin()->second);
        for (const auto& [node, failure] : failures) {
            if (warned_.insert(node).second) {
                warn(context_,
                     printable("the requests of " + node + " are missing: " + failure.happened));
            }
        }
        std::ranges::stable_sort(out, {},
                                 [](const Json& request) { return text_at(request, "time"); });
        return out;
    }

private:
    Outcome<void> read_node(const std::string& node, std::vector<Json>& out) {
        const auto answer = context_.client.call_at(
            node, {.wanted = "read the requests",
                   .path = "/v1/routes/logs",
                   .query = {{"since", std::to_string(cursors_[node])}, {"host", host_}}});
        if (!answer) return failed(answer.error());
        cursors_[node] = count_at(answer->body, "cursor");
        for (const auto& request : items_at(answer->body, "requests")) {
            if (request.is_object()) out.emplace_back(request)["node"] = node;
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
            context.world.out << (format == Format::JsonText ? dump(request)
                                                             : request_line(request))
                              << '\n';
        }
        context.world.out.flush();
        if (!follow || !context.world.out || !context.world.pause(std::chrono::milliseconds{500}))
            return Exit::Ok;
    }
}

}  // namespace shoal::cli

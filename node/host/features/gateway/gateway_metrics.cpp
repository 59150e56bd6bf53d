#include "node/host/features/gateway/views.h"
#include "node/job/route_rules.h"

#include <fmt/format.h>

namespace shoal::host::gateway {
namespace {

using shoal::gateway::kDurationBoundsMs;

std::string metric_family(std::string_view name, std::string_view type, std::string_view help,
                          const std::string& samples) {
    if (samples.empty()) return {};
    return fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n{3}", name, help, type, samples);
}

// A route has no control characters.
std::string route_label_pair(const job::Route& route) {
    std::string out = "route=\"";
    for (const char c : job::route_label(route)) {
        out.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
    }
    return out + "\"";
}

std::string duration_samples(const std::string& label,
                             const shoal::gateway::RouteStatistics& statistics) {
    constexpr const char* kName = "shoal_gateway_request_seconds";
    std::string out;
    for (std::size_t i = 0; i < kDurationBoundsMs.size(); ++i) {
        out += fmt::format("{}_bucket{{{},le=\"{}\"}} {}\n", kName, label,
                           static_cast<double>(kDurationBoundsMs.at(i)) / 1000,
                           statistics.within.at(i));
    }
    return out +
           fmt::format(
               "{0}_bucket{{{1},le=\"+Inf\"}} {2}\n{0}_sum{{{1}}} {3}\n{0}_count{{{1}}} {2}\n",
               kName, label, statistics.count, static_cast<double>(statistics.total_ms) / 1000);
}

std::string request_metrics(const shoal::gateway::Table& table,
                            const shoal::gateway::AccessLog& log) {
    std::map<std::string, std::string> labels{{"", "route=\"\""}};
    for (const auto& [key, entry] : table.entries) {
        labels[entry.id] = route_label_pair(entry.route);
    }
    std::string requests;
    std::string durations;
    for (const auto& [id, statistics] : log.statistics()) {
        const auto label = labels.find(id);
        if (label == labels.end() || statistics.count == 0) continue;
        for (const auto& [status, count] : statistics.by_status) {
            requests += fmt::format("shoal_gateway_requests_total{{{},code=\"{}\"}} {}\n",
                                    label->second, status, count);
        }
        durations += duration_samples(label->second, statistics);
    }
    return metric_family("shoal_gateway_requests_total", "counter",
                         "Requests at the gateway of this node.", requests) +
           metric_family("shoal_gateway_request_seconds", "histogram",
                         "Duration of those requests.", durations);
}

}  // namespace

std::string gateway_metrics(const Supervisor& supervisor, WallTime now) {
    const Report& report = supervisor.report();
    if (report.snapshot->wanted.table.empty()) return {};
    std::string expiries;
    for (const auto& [host, wanted] : report.snapshot->certificates) {
        const auto found = report.derived.certificates.find(host);
        const bool exists = found != report.derived.certificates.end() && found->second;
        expiries += fmt::format("shoal_certificate_expiry_seconds{{host=\"{}\"}} {}\n", host,
                                exists ? (found->second->not_after.ms - now.ms) / 1000 : 0);
    }
    auto out = metric_family("shoal_certificate_expiry_seconds", "gauge",
                             "Time until the certificate expires; 0 if there is none.", expiries);
    if (supervisor.log() == nullptr) return out;
    out += metric_family(
        "shoal_gateway_up", "gauge", "Whether the gateway of this node runs without an error.",
        fmt::format("shoal_gateway_up {:d}\n", report.is_running && supervisor.error().empty()));
    return out + request_metrics(report.snapshot->wanted.table, *supervisor.log());
}

}  // namespace shoal::host::gateway

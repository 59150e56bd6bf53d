#include "node/compat/nacos/nacos_push.h"

#include "node/agent/facts.h"
#include "node/base/ascii.h"
#include "node/compat/nacos/nacos_configuration.h"
#include "node/compat/nacos/nacos_payload.h"
#include "node/host/core/isolation_policy.h"
#include "node/host/router/answers.h"
#include "node/platform/sys/lowered_limit.h"

#include <fmt/format.h>

namespace shoal::host::nacos {
namespace {

using nlohmann::json;

// A client that subscribes again after a reconnection discards the list in the response.
constexpr std::chrono::milliseconds kFirstPushAfter{500};
constexpr std::chrono::seconds kPushRepeatedAfter{5};

void fill_lists(const Listing& listing, const std::set<NodeId>& restarting,
                std::map<ServiceName, Subject>& lists) {
    std::map<std::string, std::vector<const catalog::Service*>> by_name;
    for (const auto& service : listing.services()) {
        by_name[plain_name(service)].push_back(&service);
    }
    for (auto& [name, list] : lists) {
        std::string text;
        for (const auto* service : by_name[name.name]) {
            for (const auto& host : hosts_of(*service, {.name = name, .restarting = restarting})) {
                list.hosts.emplace_back(host.at("clusterName").get<std::string>(),
                                        answer(host).body);
                text += list.hosts.back().second;
            }
        }
        list.md5 = md5_of(text);
    }
}

// The hosts are inserted as text, so that they are rendered once for all subscribers.
std::string service_push(const http::Fields& names, const Watch& watch, std::int64_t list_time) {
    std::vector<std::string> hosts;
    for (const auto& [cluster, host] : watch.subject->hosts) {
        if (is_in_clusters(cluster, names.at("clusters"))) hosts.push_back(host);
    }
    json request = names;
    request["requestId"] = watch.push;
    return fmt::format(R"({{"serviceInfo":{{"hosts":[{}],{},{})", join(hosts, ","),
                       service_info(names, list_time).dump().substr(1), request.dump().substr(1));
}

}  // namespace

json service_info(const http::Fields& names, std::int64_t list_time) {
    return {{"name", names.at("serviceName")},
            {"groupName", names.at("groupName")},
            {"clusters", names.at("clusters")},
            {"cacheMillis", kListAgainMs},
            {"lastRefTime", list_time}};
}

Watch Subjects::watch_service(const WatchedService& service) {
    auto& subject = services_[service];
    if (!subject) subject = std::make_shared<Subject>();
    listed_ = {};
    return {.subject = subject,
            .known = "nothing",
            .round = round_ + 1,
            .not_before = std::chrono::steady_clock::now() + kFirstPushAfter};
}

Watch Subjects::watch_configuration(const std::string& key) {
    refresh_configurations();
    auto& subject = configurations_[key];
    if (!subject) {
        subject = std::make_shared<Subject>();
        subject->md5 = md5_of(content_of(node_.member()->cluster(), key));
    }
    return {.subject = subject, .key = key, .known = subject->md5};
}

void Subjects::refresh_services(Directory& directory) {
    if (services_.empty() || !listing_.expired()) return;
    auto prefixes = service_prefixes();
    prefixes.emplace_back(isolation::kPrefix);
    const std::pair state{node_.changes().last(prefixes), restarting_nodes(node_)};
    if (std::exchange(listed_, state) == state) return;
    const auto lists = std::make_shared<Lists>();
    listing_ = lists;
    ++round_;
    std::map<WatchedService, const Subject*> sources;  // They point into `lists`.
    std::map<std::string, ReachedProjects> reaches;
    for (const auto& [service, subject] : services_) {
        const auto [reach, is_new] = reaches.try_emplace(service.first);
        if (is_new) reach->second = projects_reached_by(node_.member()->cluster(), service.first);
        Subject& list = (*lists)[reach->second][service.second];
        list.round = round_;
        sources[service] = &list;
    }
    const auto render = [lists, restarting = state.second](const Listing& listing) {
        for (auto& group : *lists) {
            listing.seen_with(group.first, [&](const Listing& seen) {
                fill_lists(seen, restarting, group.second);
            });
        }
        return http::Response{};
    };
    const auto adopt = [this, lists, sources = std::move(sources)](const http::Response& rendered) {
        if (rendered.status != 200) {
            listed_ = {};
            return;
        }
        for (auto& [service, subject] : services_) {
            const auto source = sources.find(service);
            if (source != sources.end()) *subject = *source->second;
        }
        ++version_;
    };
    directory.answer("nacos.round " + std::to_string(round_), render, adopt);
}

void Subjects::refresh_configurations() {
    const auto since = std::exchange(hashed_, node_.changes().now());
    const auto changed = node_.changes().after({std::string{agent::kKvPrefix} + kKeyRoot}, since);
    if (changed && changed->empty()) return;
    std::set<std::string> keys;
    for (const auto& stored : changed.value_or(std::vector<std::string>{})) {
        const auto key = stored.substr(agent::kKvPrefix.size());
        keys.insert({key, key.substr(0, key.rfind('/'))});  // It may be a name in a mapping.
    }
    for (auto& [key, subject] : configurations_) {
        if (changed && !keys.contains(key)) continue;
        subject->md5 = md5_of(content_of(node_.member()->cluster(), key));
        ++version_;
    }
}

void Subjects::forget_unwatched() {
    const auto is_unwatched = [](const auto& entry) { return entry.second.use_count() == 1; };
    std::erase_if(services_, is_unwatched);
    std::erase_if(configurations_, is_unwatched);
}

Result<void> Watches::add(const http::Fields& names, Watch watch) {
    remove(names);
    const auto own_max = lowered_in_tests(kPerConnectionMax);
    const auto node_max = lowered_in_tests(kPerNodeMax);
    if (all_.size() >= own_max || on_node_ >= node_max) {
        return fail(Errc::TooLarge,
                    fmt::format("the limit of subscriptions and listeners is reached: {} for a "
                                "connection, and {} for a node",
                                own_max, node_max));
    }
    all_.emplace(names, std::move(watch));
    ++on_node_;
    complete_at_.reset();
    return {};
}

void Watches::remove(const http::Fields& names) {
    const auto removed = all_.extract(names);
    if (!removed) return;
    pushes_.erase(removed.mapped().push);
    --on_node_;
}

void Watches::acknowledge(const std::string& push) {
    const auto found = pushes_.extract(push);
    if (!found) return;
    found.mapped()->push.clear();
    found.mapped()->not_before = {};
}

std::vector<http::Fields> Watches::due(std::uint64_t version) {
    if (std::exchange(complete_at_, version) == version) return {};
    const auto now = std::chrono::steady_clock::now();
    std::vector<http::Fields> out;
    for (const auto& [names, watch] : all_) {
        if (watch.push.empty() && watch.known == watch.subject->md5) continue;
        complete_at_.reset();
        if (now >= watch.not_before && watch.subject->round >= watch.round) out.push_back(names);
    }
    return out;
}

std::optional<std::string> Watches::push(const http::Fields& names, const Caller& caller,
                                         std::int64_t list_time) {
    Watch& watch = all_.at(names);
    watch.not_before = std::chrono::steady_clock::now() + kPushRepeatedAfter;
    if (!watch.key.empty() && !caller.grant.covers_key(watch.key)) return std::nullopt;
    pushes_.erase(std::exchange(watch.push, std::to_string(++last_push_)));
    pushes_[watch.push] = &watch;
    watch.known = watch.subject->md5;
    if (watch.key.empty()) {
        return encode_payload("NotifySubscriberRequest", service_push(names, watch, list_time));
    }
    json request = names;
    request["requestId"] = watch.push;
    return encode_payload("ConfigChangeNotifyRequest", request.dump());
}

}  // namespace shoal::host::nacos

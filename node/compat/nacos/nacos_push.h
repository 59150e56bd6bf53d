// What gRPC clients watch, and the pushes that tell them of changes.
#pragma once

#include "node/compat/nacos/nacos_naming.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::nacos {

// The current state of a service or a configuration. All who watch it share it.
struct Subject {
    std::string md5{};
    std::uint64_t round = 0;  // in which the service was last listed
    std::vector<std::pair<std::string, std::string>> hosts{};  // the cluster and the JSON of each
};

// The job of the subscriber, if it is a container, and the service. The projects that a job reaches
// can change during a subscription.
using WatchedService = std::pair<std::string, ServiceName>;

struct Watch {
    std::shared_ptr<const Subject> subject{};
    std::string key{};        // of a configuration; empty for a service
    std::string known{};      // the MD5 of which the client was last told
    std::uint64_t round = 0;  // an earlier one may be older than the client's list
    std::chrono::steady_clock::time_point not_before{};
    std::string push{};  // the ID of the push that the client has not acknowledged
};

// A list without its hosts. `names` has serviceName, groupName and clusters.
[[nodiscard]] nlohmann::json service_info(const http::Fields& names, std::int64_t list_time);

// The node must be in a cluster when a function is called.
class Subjects {
public:
    explicit Subjects(Node& node) : node_(node) {}

    [[nodiscard]] Watch watch_service(const WatchedService& service);
    [[nodiscard]] Watch watch_configuration(const std::string& key);

    // These two do nothing unless the cluster has changed. The first may finish later.
    void refresh_services(Directory& directory);
    void refresh_configurations();
    void forget_unwatched();

    // It grows whenever a subject may have changed.
    [[nodiscard]] std::uint64_t version() const { return version_; }

private:
    using Lists = std::map<ReachedProjects, std::map<ServiceName, Subject>>;

    Node& node_;
    std::map<WatchedService, std::shared_ptr<Subject>> services_;
    std::map<std::string, std::shared_ptr<Subject>> configurations_;
    std::pair<std::uint64_t, std::set<NodeId>> listed_;  // the change, and the restarting nodes
    std::weak_ptr<Lists> listing_;                       // expired unless a round is running
    std::uint64_t round_ = 0;
    std::uint64_t hashed_ = 0;  // the last change that the configurations reflect
    std::uint64_t version_ = 0;
};

// The watches of one connection. `names` are the fields that name a subject in a push, as the
// client has spelt them.
class Watches {
public:
    static constexpr std::size_t kPerConnectionMax = 5'000;
    static constexpr std::size_t kPerNodeMax = 50'000;

    // `on_node` counts the watches of all connections, and must outlive this object.
    explicit Watches(std::size_t& on_node) : on_node_(on_node) {}

    ~Watches() { on_node_ -= all_.size(); }

    Watches(const Watches&) = delete;
    Watches& operator=(const Watches&) = delete;

    // TooLarge: a limit is reached.
    [[nodiscard]] Result<void> add(const http::Fields& names, Watch watch);
    void remove(const http::Fields& names);
    void acknowledge(const std::string& push);

    // The watches that need a push now. `version` is that of the subjects.
    [[nodiscard]] std::vector<http::Fields> due(std::uint64_t version);
    // Returns the payload of a push, or nothing if the caller may no longer read the subject.
    [[nodiscard]] std::optional<std::string> push(const http::Fields& names, const Caller& caller,
                                                  std::int64_t list_time);

private:
    std::size_t& on_node_;
    std::map<http::Fields, Watch> all_;
    std::map<std::string, Watch*> pushes_;  // those that are not acknowledged
    std::uint64_t last_push_ = 0;
    std::optional<std::uint64_t> complete_at_;  // the version of which the client knows everything
};

}  // namespace shoal::host::nacos

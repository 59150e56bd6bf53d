#include "node/containerd/common/replica_address.h"

#include "node/containerd/common/labels.h"
#include "node/job/templates.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

namespace shoal::host::ctrd {
namespace {

// Calls `start(callback)`, and returns the value that the callback gets on any thread.
template <class Value, class Start>
Awaitable<Value> callback_value(Start start) {
    const auto value = std::make_shared<Value>();
    co_await suspend([&](Wake wake) {
        start([value, shared = std::make_shared<Wake>(std::move(wake))](Value got) {
            *value = std::move(got);
            (*shared)();
        });
    });
    co_return std::move(*value);
}

// Returns an empty string if the replica has no network of its own now.
Awaitable<std::string> attached_address(Site& site, placement::ContainerId id) {
    if (!site.settings.network.find_address) co_return std::string{};
    const auto find = [&](auto done) { site.settings.network.find_address(replica_id(id), done); };
    auto address = co_await callback_value<std::string>(find);
    co_return address;
}

bool uses_host_network(const std::string& spec) {
    using Json = nlohmann::json;
    const auto parsed = Json::parse(spec, nullptr, false);
    const Json::json_pointer namespaces{"/linux/namespaces"};
    if (!parsed.contains(namespaces)) return false;
    const Json& all = parsed.at(namespaces);
    return std::none_of(all.begin(), all.end(),
                        [](const Json& one) { return one.value("type", "") == "network"; });
}

// A replica without an address may also have ended. Its probe must not reach a port of the host.
Awaitable<std::string> probe_target(Site& site, placement::ContainerId id) {
    const auto name = containerd_id({site.settings.node, id});
    if (!site.on_host_network.contains(name)) {
        auto address = co_await attached_address(site, id);
        if (!address.empty() || !site.connected) co_return address;
        const auto record = co_await site.client.container(name);
        if (!record || !uses_host_network(record->spec)) co_return std::string{};
        site.on_host_network.insert(name);
    }
    co_return std::string{"127.0.0.1"};
}

}  // namespace

Awaitable<placement::CheckReport> run_network_check(Site& site, placement::CheckContainer request) {
    placement::CheckReport out;
    const auto address = co_await probe_target(site, request.id);
    if (!address.empty()) {
        const auto probe = [&](auto done) { site.probes.probe(address, request.check, done); };
        out = co_await callback_value<placement::CheckReport>(probe);
    }
    out.id = request.id;
    out.number = request.number;
    co_return out;
}

Awaitable<void> fill_in_own_address(Site& site, placement::StartContainer& request) {
    if (!request.container.templates) co_return;
    const auto address = co_await attached_address(site, request.id);
    job::fill_in_address(request.container, address.empty() ? site.node_address : address);
}

}  // namespace shoal::host::ctrd

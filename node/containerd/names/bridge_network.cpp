#include "node/containerd/names/bridge_network.h"

#include "node/containerd/common/labels.h"
#include "node/containerd/names/ipv6_doors.h"
#include "node/containerd/names/isolation.h"
#include "node/containerd/names/name_files.h"
#include "node/containerd/names/service_names.h"
#include "node/containerd/names/thread_cpu_time.h"
#include "node/network/netlink/files.h"
#include "node/platform/sys/contain.h"
#include "node/platform/sys/contained.h"
#include "node/platform/sys/gateway_user.h"
#include "node/platform/sys/period.h"

#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <asio/thread_pool.hpp>

#include <algorithm>
#include <chrono>
#include <mutex>
#include <optional>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

namespace shoal::host::ctrd {
namespace {

constexpr std::chrono::milliseconds kLookEvery{400};
constexpr std::chrono::milliseconds kWatchEvery = 8 * kLookEvery;
// Looks for silent replicas take at most one in so many parts of a core: on a host with many flows
// they come more rarely.
constexpr int kLookShare = 50;

struct NewsListener {
    std::function<void(NetworkNews)> tell{};
    NetworkNews told{};
};

Result<std::vector<network::PortRequest>> requests_of(const placement::StartContainer& request) {
    std::vector<network::PortRequest> out;
    const auto& wishes = request.container.ports;
    for (std::size_t i = 0; i < wishes.size(); ++i) {
        const auto& wish = wishes[i];
        if (!needs_host_port(wish)) continue;
        network::PortRequest port;
        if (!wish.host_ip.empty()) {
            const auto address = network::parse_ipv4(wish.host_ip);
            if (!address) {
                return fail(Errc::Malformed, "cannot publish on " + wish.host_ip +
                                                 ": containers have IPv4 addresses only");
            }
            port.host = *address;
        }
        port.host_port = i < request.host_ports.size() ? request.host_ports[i] : wish.host_port;
        port.container_port = wish.container_port;
        port.protocol =
            wish.protocol == job::Protocol::Udp ? network::Protocol::Udp : network::Protocol::Tcp;
        port.members_only = wish.shared || wish.reach != job::PortReach::Published;
        if (wish.shared) port.shared_port = wish.host_port;
        port.count = static_cast<std::uint16_t>(port_count(wish));
        out.push_back(port);
    }
    return out;
}

// A chosen port may have moved since the container was asked to start, during a pull for instance.
void follow_moves(const ServiceTable& services, const placement::ContainerId& id,
                  std::vector<network::PortRequest>& ports) {
    for (const ChosenPort& one : services.chosen) {
        if (one.container != id || one.index >= ports.size()) continue;
        ports[one.index].host_port = one.host_port;
    }
}

// Only the containers of a project have peers on other nodes that could store their addresses.
agent::SlotKey slot_key_of(const placement::SlotId& slot) {
    return job::project_of(slot.job).empty() ? 0 : agent::slot_key(slot.job, slot.index);
}

// All but the addresses of containers.
NetworkNews news_of(const network::Network& network, const network::TunnelEnd& end,
                    const ServiceTable& services) {
    const auto subnet = network.bridge().subnet;
    auto tunnel = network.tunnel();
    NetworkNews out{.claim = {.base = subnet.base.value,
                              .prefix = subnet.prefix,
                              .key = end.public_key,
                              .port = end.port,
                              .mtu = tunnel.uplink_mtu,
                              .lacks_tunnel = tunnel.kind == "off" && end.port != 0},
                    .tunnel = tunnel.kind,
                    .virtual_addresses = network.virtual_addresses()};
    for (const auto& peer : services.peers) {
        const auto detour = tunnel.detours.find(subnet_of(peer.claim));
        if (detour != tunnel.detours.end()) out.detours[peer.node] = detour->second;
    }
    auto closed = network.closed_entrances();
    for (const auto& one : services.shared) {
        out.ports.push_back({one.port, one.service.name,
                             one.why_not.empty() ? closed[port_of(one.port)] : one.why_not,
                             one.everywhere});
    }
    return out;
}

std::set<std::uint16_t> ipv6_ports(const network::Network& network, const ServiceTable& services) {
    const auto closed = network.closed_entrances();
    std::set<std::uint16_t> out;
    for (const auto& one : services.shared) {
        const bool open = one.why_not.empty() && !closed.contains(port_of(one.port));
        if (open && one.ipv6 && one.port.protocol == job::Protocol::Tcp)
            out.insert(one.port.number);
    }
    return out;
}

}  // namespace

// Tasks in its pool refer to it, so call stop() before it is destroyed.
class BridgeNetwork::Worker {
public:
    Worker(asio::io_context& loop, const network::Settings& settings,
           std::shared_ptr<dns::Server> names, Tell tell)
        : loop_(loop),
          settings_(settings),
          files_(settings.run_dir + "/files", std::move(names), tell),
          doors_(tell),
          tell_(std::move(tell)),
          timer_(pool_),
          looks_(pool_) {}

    Result<void> open() {
        auto opened = network::Network::open(settings_);
        if (!opened) return fail(opened.error());
        network_ = std::move(*opened);
        for (const auto& notice : network_->notices()) {
            tell_(notice);
        }
        return network::make_directory(settings_.run_dir + "/files");
    }

    void run() {
        watch_later();
        look_at(period_end(kLookEvery));
    }

    void stop() {
        pool_.stop();
        pool_.join();
        contain("container networking", [this] { take_services(); });
        contain("container name resolution", [this] { files_.hand_over_to_host(); });
        if (services_ && services_->has_left) contain("removing the network", [this] { remove(); });
    }

    void attach(placement::StartContainer request, ContainerNetwork::Attached answer) {
        asio::post(pool_, [this, request = std::move(request), answer = std::move(answer)] {
            Result<NetworkPlace> place =
                fail(Errc::Io, "creating its network failed: see the node's log");
            contain("the network of a container", [&] { place = place_for(request); });
            report();  // Other nodes hear of its address before it starts.
            asio::post(loop_, [place = std::move(place), answer] { answer(place); });
        });
    }

    void find_address(const placement::ContainerId& id, std::function<void(std::string)> answer) {
        asio::post(pool_, [this, name = name_of(id), answer = std::move(answer)] {
            const auto attachment = network_->find(name);
            answer(attachment ? to_string(attachment->address) : std::string{});
        });
    }

    void open_socket(const placement::ContainerId& id, int family,
                     std::function<void(os::Descriptor)> answer) {
        asio::post(pool_, [this, name = name_of(id), family, answer = std::move(answer)] {
            os::Descriptor socket;
            contain("opening a socket", [&] { socket = network_->open_socket(name, family); });
            answer(std::move(socket));
        });
    }

    void read_connections(bool with_open, const Runtime::Connections& done) {
        asio::post(pool_, [this, with_open, done] {
            auto record = contained("reading connections", [&] {
                return network_->connections(gateway_user().uid, with_open);
            });
            asio::post(loop_, [record = std::move(record), done] { done(record); });
        });
    }

    void on_news(std::function<void(NetworkNews)> tell) {
        work([this, tell = std::move(tell)] { listener_.tell = tell; });
    }

    // Only the newest table counts. The worker has it before whatever it is asked next.
    void serve(const ServiceTable& services) {
        {
            const std::lock_guard lock{mutex_};
            waiting_ = services;
        }
        work([this] { take_services(); });
    }

    void detach(const placement::ContainerId& id) {
        work([this, id, name = name_of(id)] {
            here_.erase(id);
            files_.note_address_change(id.slot.job);
            files_.remove(name);
            if (const auto gone = network_->detach(name); !gone) {
                tell_("the network of " + name +
                      " was not completely removed: " + gone.error().detail);
            }
        });
    }

    void adopt(const std::vector<placement::ContainerId>& running) {
        std::set<std::string> names;
        for (const auto& id : running) {
            names.insert(name_of(id));
        }
        work([this, running, names = std::move(names)] {
            here_ = {running.begin(), running.end()};
            std::map<std::string, agent::SlotKey> slots;
            for (const auto& id : running) {
                slots[name_of(id)] = slot_key_of(id.slot);
            }
            network_->assign_slots(slots);
            const auto removed = network_->keep_only(names);
            if (!removed) {
                tell_("networks of exited containers remain: " + removed.error().detail);
            }
            files_.adopt(names);
            refresh_names();
        });
    }

private:
    // On the worker's thread, which an exception would end with the whole process.
    template <class What>
    void work(What what) {
        asio::post(pool_, [this, what = std::move(what)]() mutable {
            contain("container networking", what);
            report();
        });
    }

    [[nodiscard]] std::string name_of(const placement::ContainerId& id) const {
        return containerd_id({settings_.node, id});
    }

    void take_services() {
        std::optional<ServiceTable> news;
        {
            const std::lock_guard lock{mutex_};
            news = std::exchange(waiting_, std::nullopt);
        }
        if (!news) return;
        const auto before = std::exchange(services_, std::move(news));
        leave_lost_subnet();
        apply_services();
        if (!before) return refresh_names();
        files_.refresh_changed(here_, *before, known(*services_));
    }

    // Comes before the shared ports are bound, which may be among the ports that this frees.
    void move_chosen_ports() {
        for (const ChosenPort& one : services_->chosen) {
            const auto name = name_of(one.container);
            const auto moved =
                network_->move_port(name, one.index, one.container_port, one.host_port);
            if (!moved) tell_("cannot move a host port of " + name + ": " + moved.error().detail);
        }
    }

    void apply_services() {
        move_chosen_ports();
        const auto name = [this](const placement::ContainerId& id) { return name_of(id); };
        auto around = surroundings_of(*services_, name);
        add_isolation(*services_, name, around);
        const auto served =
            network_->serve(projects_of(*services_, name), members_of(*services_), around);
        // The network tries again at every watch.
        if (!served) tell_("some services cannot be reached by name: " + served.error().detail);
    }

    [[nodiscard]] NameFiles::Known known(const ServiceTable& services) const {
        return {services, *network_, [this](const auto& id) { return name_of(id); }};
    }

    void refresh_names() {
        if (!services_) return;
        for (const auto& id : here_) {
            files_.refresh(id, known(*services_));
        }
    }

    // True if the network is a new one. Nobody is stopped for an address.
    bool leave_lost_subnet() {
        const auto old = network_->bridge().subnet;
        settings_.claimed.clear();
        for (const auto& claim : services_->to_avoid) {
            settings_.claimed.push_back(subnet_of(claim));
        }
        if (!network::is_within(settings_.claimed, old.base) || !settings_.bridge_subnet.empty() ||
            !network_->attachments().empty()) {
            return false;
        }
        const auto opened = open();
        tell_("another node has subnet " + to_string(old) + "; " +
              (opened ? "this node has switched to " + to_string(network_->bridge().subnet)
                      : opened.error().detail));
        return opened.has_value();
    }

    // Tells the daemon and the doors for IPv6 how the network is now.
    void report() {
        if (!services_ || !listener_.tell) return;
        contain("reporting network changes", [this] {
            doors_.open(ipv6_ports(*network_, *services_), network_->bridge().subnet.gateway());
            auto news = news_of(*network_, settings_.tunnel, *services_);
            for (const auto& id : here_) {
                if (const auto has = network_->find(name_of(id)))
                    news.addresses[id] = has->address.value;
            }
            if (news == listener_.told) return;
            if (news.detours != listener_.told.detours)
                refresh_names();  // Headless names depend on them.
            listener_.told = news;
            asio::post(loop_, [tell = listener_.tell, news = std::move(news)] { tell(news); });
        });
    }

    Result<NetworkPlace> place_for(const placement::StartContainer& request) {
        take_services();
        const auto replica = placement::replica_id(request.id);
        const auto name = name_of(replica);
        auto attachment = network_->find(name);
        if (!attachment) {
            auto ports = requests_of(request);
            if (!ports) return fail(ports.error());
            if (services_) follow_moves(*services_, replica, *ports);
            auto attached = network_->attach(name, *ports, slot_key_of(replica.slot));
            if (!attached) return fail(attached.error());
            attachment = std::move(*attached);
        }
        here_.insert(replica);
        files_.note_address_change(replica.slot.job);
        const ServiceTable none;
        return files_.make(request, *attachment, known(services_ ? *services_ : none));
    }

    void remove() {
        network_.reset();
        const auto cleared = network::Network::clear(settings_.node, settings_.run_dir);
        if (!cleared) tell_("rules or interfaces of this node remain: " + cleared.error().detail);
    }

    void watch() {
        if (services_ && leave_lost_subnet()) apply_services();
        const auto found = network_->watch();
        for (const auto& line : found.restored) {
            tell_("restored: " + line);
        }
        std::ranges::for_each(found.failed, tell_);
        std::ranges::for_each(found.noticed, tell_);
    }

    void watch_later() {
        timer_.expires_at(period_end(kWatchEvery));
        timer_.async_wait([this](const std::error_code& error) {
            if (error) return;
            contain("monitoring the network", [this] { watch(); });
            report();
            watch_later();
        });
    }

    void look_at(std::chrono::steady_clock::time_point time) {
        looks_.expires_at(time);
        looks_.async_wait([this](const std::error_code& error) {
            if (error) return;
            const auto begun = thread_cpu_time();
            bool is_tunnel_changed = false;
            contain("monitoring unresponsive replicas",
                    [&] { is_tunnel_changed = network_->look(); });
            const auto earliest =
                std::chrono::steady_clock::now() + (thread_cpu_time() - begun) * kLookShare;
            if (is_tunnel_changed) report();
            look_at(std::max(period_end(kLookEvery), earliest));
        });
    }

    asio::io_context& loop_;
    std::mutex mutex_;
    std::optional<ServiceTable> waiting_;  // under the mutex; all below is the worker's alone
    network::Settings settings_;
    NameFiles files_;
    Ipv6Doors doors_;
    Tell tell_;
    std::optional<ServiceTable> services_;
    std::set<placement::ContainerId> here_;
    NewsListener listener_;
    std::unique_ptr<network::Network> network_;
    asio::thread_pool pool_{1};
    asio::steady_timer timer_;
    asio::steady_timer looks_;
};

Result<std::unique_ptr<BridgeNetwork>> BridgeNetwork::open(asio::io_context& loop,
                                                           const network::Settings& settings,
                                                           std::shared_ptr<dns::Server> names,
                                                           Tell tell) {
    auto worker = std::make_shared<Worker>(loop, settings, std::move(names), std::move(tell));
    if (const auto opened = worker->open(); !opened) return fail(opened.error());
    worker->run();
    return std::unique_ptr<BridgeNetwork>{new BridgeNetwork{std::move(worker)}};
}

BridgeNetwork::BridgeNetwork(std::shared_ptr<Worker> worker) : worker_(std::move(worker)) {}

BridgeNetwork::~BridgeNetwork() {
    worker_->stop();
}

void BridgeNetwork::serve(const ServiceTable& services) {
    worker_->serve(services);
}

void BridgeNetwork::on_news(std::function<void(NetworkNews)> tell) {
    worker_->on_news(std::move(tell));
}

void BridgeNetwork::read_connections(bool with_open, const Runtime::Connections& done) {
    worker_->read_connections(with_open, done);
}

ContainerNetwork BridgeNetwork::seam() {
    const auto& worker = worker_;
    return {.attach = [worker](const auto& request,
                               auto answer) { worker->attach(request, std::move(answer)); },
            .detach = [worker](const auto& id) { worker->detach(id); },
            .adopt = [worker](const auto& running) { worker->adopt(running); },
            .find_address = [worker](const auto& id,
                                     auto answer) { worker->find_address(id, std::move(answer)); },
            .open_socket = std::bind_front(&Worker::open_socket, worker)};
}

}  // namespace shoal::host::ctrd

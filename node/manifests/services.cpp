#include "node/manifests/services.h"

#include "node/base/hash.h"
#include "node/job/text.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace shoal::manifests {
namespace {

constexpr std::uint16_t kNodePortFirst = 30'000;
constexpr std::uint16_t kNodePortCount = 2768;
constexpr std::string_view kGuardAnnotations =
    "*internal* *private* *source-ranges* *-scheme *load-balancer-type *security-group* *-acl* "
    "*firewall* *ssl-cert* *certificate* tailscale.com/*";

struct DeclaredPort {
    Field field;
    job::PlainPort port{};
    std::uint16_t target = 0;  // 0: `target_name` applies
    std::string target_name{};
    std::uint16_t node_port = 0;
};

std::vector<DeclaredPort> read_service_ports(const Field& ports) {
    std::vector<DeclaredPort> out;
    std::set<job::PlainPort> seen;
    for (const Field& field : ports.items()) {
        field.accept_keys("name");
        field.ignore_keys("appProtocol", "connections are forwarded unchanged");
        const auto protocol = field["protocol"].choice("TCP UDP SCTP");
        DeclaredPort one{
            field,
            {field["port"].port(), protocol == "UDP" ? job::Protocol::Udp : job::Protocol::Tcp}};
        one.node_port = static_cast<std::uint16_t>(field["nodePort"].number(0, 65'535));
        const Field target = field["targetPort"];
        one.target_name = target.text("0");
        if (one.target_name.find_first_not_of("-0123456789") == std::string::npos) {
            one.target = one.target_name == "0" ? one.port.number : target.port();
        }
        if (protocol == "SCTP") {
            field.refuse("only TCP and UDP are supported; remove the port");
        } else if (seen.insert(one.port).second) {
            out.push_back(std::move(one));
        } else {
            field["port"].error("the Service lists this port twice");
        }
    }
    return out;
}

// Returns 0 if the workload has no port of that name.
std::uint16_t target_in(const Workload& workload, const DeclaredPort& port) {
    if (port.target != 0) return port.target;
    const auto named = workload.named_ports.find(port.target_name);
    if (named == workload.named_ports.end()) return 0;
    return named->second.protocol == port.port.protocol ? named->second.number : 0;
}

// The names of ports, and all ports of a headless Service, only make SRV records. shoal 0.3.0 did
// not list them, so they are left out where they could restart the job or make it invalid.
void add_port(const DeclaredPort& declared, std::uint16_t target, const job::Spec& spec,
              job::ServiceName& out) {
    job::ServicePort port{out.headless ? target : declared.port.number, target,
                          declared.port.protocol};
    const auto is_same = [&](const job::ServicePort& other) {
        return other.port == port.port && other.protocol == port.protocol;
    };
    if (out.headless &&
        (spec.container.process.host_network || std::ranges::any_of(out.ports, is_same))) {
        return declared.field.remark(
            "with 'hostNetwork' or a repeated target, it gets no SRV record");
    }
    const bool is_server = spec.restart == job::RestartPolicy::Always;
    const auto& name = declared.field["name"].value().text;
    if (is_server && is_dns_label(name)) port.name = name;
    if (is_server || !out.headless) out.ports.push_back(std::move(port));
}

void report_service_settings(const Field& metadata, const Field& spec, bool is_published) {
    report_annotations(metadata);
    spec.accept_keys("clusterIPs loadBalancerSourceRanges loadBalancerClass");
    spec.ignore_keys(
        "loadBalancerIP allocateLoadBalancerNodePorts=true healthCheckNodePort "
        "externalTrafficPolicy=Cluster trafficDistribution topologyKeys",
        "there is no load balancer; the nodes forward a published port to any ready replica");
    spec.ignore_keys("ipFamilies ipFamilyPolicy=SingleStack", "services have IPv4 addresses");
    spec.warn_keys("sessionAffinity=None sessionAffinityConfig internalTrafficPolicy=Cluster",
                   "each connection may reach any ready replica");
    spec.warn_keys("externalIPs", "the ports are not published there; use the type LoadBalancer");
    if (!is_published) return;
    constexpr std::string_view kOpenToAll =
        "the ports would be open to all who can reach a node; restrict them in a firewall, and "
        "remove it";
    if (spec["loadBalancerSourceRanges"].texts() != std::vector<std::string>{"0.0.0.0/0"}) {
        spec.refuse_keys("loadBalancerSourceRanges", kOpenToAll);
    }
    spec.refuse_keys("loadBalancerClass", kOpenToAll);
    for (const Field& annotation : metadata["annotations"].members()) {
        if (is_listed(annotation.key(), kGuardAnnotations) &&
            !is_listed(annotation.value().text, "false internet-facing external nlb")) {
            annotation.refuse(kOpenToAll);
        }
    }
}

class ServiceReader {
public:
    ServiceReader(const std::string& project, const LabelIndex& index,
                  std::vector<Workload>& workloads)
        : project_(project), index_(index), workloads_(workloads) {}

    Backends read(const Object& object) {
        const Field metadata = object.open();
        if (!is_dns_label(object.name)) metadata["name"].expected(kDnsLabelRule);
        const Field spec = object.root["spec"];
        const auto type = spec["type"].choice("ClusterIP NodePort LoadBalancer ExternalName");
        const bool is_published = type == "NodePort" || type == "LoadBalancer";
        report_service_settings(metadata, spec, is_published);
        const job::ServiceName name{.name = object.name,
                                    .headless = spec["clusterIP"].text() == "None",
                                    .publish_not_ready = spec["publishNotReadyAddresses"].flag()};
        spec.ignore_keys("clusterIP=None",
                         "shoal chooses the address; use the name of the Service");
        const auto ports = read_service_ports(spec["ports"]);
        const auto selected = select(object, type == "ExternalName", ports.size());
        for (Workload* workload : selected) {
            add_name(name, ports, *workload);
        }
        Backends out;
        for (const DeclaredPort& port : ports) {
            if (!is_published && port.node_port != 0) {
                port.field["nodePort"].error("it requires the type NodePort or LoadBalancer");
            }
            const auto backends = backends_of(port, selected);
            if (backends.empty()) continue;
            if (is_published)
                published_.push_back({port, backends, object.name, type == "LoadBalancer"});
            if (port.port.protocol != job::Protocol::Tcp) continue;
            out[std::to_string(port.port.number)] = backends;
            out[port.field["name"].text()] = backends;
        }
        return out;
    }

    // The ports that the files name come first, so that none of them is chosen for another.
    void publish_ports() {
        for (const Published& one : published_) {
            if (one.is_load_balancer) publish(one, one.port.port.number, one.port.field["port"]);
            if (one.port.node_port != 0)
                publish(one, one.port.node_port, one.port.field["nodePort"]);
        }
        for (const Published& one : published_) {
            if (one.is_load_balancer || one.port.node_port != 0) continue;
            const auto number = choose_node_port(one);
            if (!publish(one, number, one.port.field)) continue;
            one.port.field.remark("published on port " + std::to_string(number) +
                                  "; 'nodePort' selects another");
        }
    }

private:
    struct Published {
        DeclaredPort port;
        std::vector<Backend> backends;
        std::string service;
        bool is_load_balancer = false;
    };

    std::vector<Workload*> select(const Object& object, bool is_external, std::size_t ports) {
        const Field spec = object.root["spec"];
        spec.accept_keys("externalName");
        const Selector selector = read_label_map(spec["selector"]);
        if (is_external || selector.empty()) {
            object.root.warn(
                "a Service without a selector, or of the type ExternalName, does not resolve; use "
                "the external name itself, or 'hostAliases'");
            return {};
        }
        std::vector<Workload*> out;
        for (const std::size_t position : index_.find(selector, spec)) {
            if (!spec.report().charge(compose::kNodeCost * (1 + ports), spec.mark())) break;
            out.push_back(&workloads_[position]);
        }
        if (out.empty())
            spec["selector"].warn("it selects no workload, so the name does not resolve");
        return out;
    }

    static void add_name(job::ServiceName name, const std::vector<DeclaredPort>& ports,
                         Workload& workload) {
        job::Spec& wanted = workload.service.job;
        bool has_port = ports.empty();
        for (const DeclaredPort& port : ports) {
            const auto target = target_in(workload, port);
            if (target == 0) continue;
            has_port = true;
            add_port(port, target, wanted, name);
            wanted.container.ports.push_back({.container_port = target,
                                              .protocol = port.port.protocol,
                                              .reach = job::PortReach::Exposed});
        }
        if (has_port || name.headless) wanted.naming.services.push_back(std::move(name));
    }

    // A batch gets no traffic from outside the project.
    static std::vector<Backend> backends_of(const DeclaredPort& port,
                                            const std::vector<Workload*>& selected) {
        std::vector<Backend> out;
        for (Workload* workload : selected) {
            const auto target = target_in(*workload, port);
            if (target != 0 && !job::is_batch(workload->service.job))
                out.push_back({workload, target});
        }
        if (out.empty() && !selected.empty()) {
            port.field.warn("no selected workload that runs permanently has this target port");
        }
        return out;
    }

    // The choice depends only on names, so that the next `up` changes nothing.
    [[nodiscard]] std::uint16_t choose_node_port(const Published& one) const {
        const auto key = project_ + "/" + one.service + "/" + std::to_string(one.port.port.number);
        const auto start = siphash({}, to_bytes(key)) % kNodePortCount;
        job::PlainPort port = one.port.port;
        for (std::uint64_t step = 0; step < kNodePortCount; ++step) {
            port.number =
                static_cast<std::uint16_t>(kNodePortFirst + (start + step) % kNodePortCount);
            if (!owners_.contains(port)) break;
        }
        return port.number;
    }

    bool publish(const Published& one, std::uint16_t number, const Field& origin) {
        const Backend& backend = one.backends.front();
        job::Template& container = backend.workload->service.job.container;
        if (container.process.host_network && number != backend.port) {
            origin.warn("with 'hostNetwork', the workload answers only on its own port " +
                        std::to_string(backend.port));
            return false;
        }
        const auto [owner, is_new] =
            owners_.try_emplace({number, one.port.port.protocol}, one.service);
        if (!is_new && owner->second != one.service) {
            origin.refuse("the Service " + shown(owner->second) +
                          " publishes this port too, and all Services share the nodes' addresses; "
                          "change one port, or use an Ingress");
        }
        if (!is_new) return false;
        if (one.backends.size() > 1) {
            origin.warn("the published port leads only to " +
                        shown(backend.workload->service.name) +
                        "; an Ingress can share requests among workloads");
        }
        if (container.publish == job::Publish::Host) {
            origin.remark(
                "the pod uses ports of its host, so only nodes with a replica answer here");
        }
        container.ports.push_back({.host_port = number,
                                   .container_port = backend.port,
                                   .protocol = one.port.port.protocol});
        return true;
    }

    const std::string& project_;
    const LabelIndex& index_;
    std::vector<Workload>& workloads_;
    std::vector<Published> published_{};
    std::map<job::PlainPort, std::string> owners_{};  // the Service that publishes each port
};

// Removes duplicates, and the exposed ports that a published one covers. The published ones come
// first, as in a job that a node returns.
void simplify_ports(job::Template& container) {
    std::vector<job::PortWish> out;
    std::set<job::PlainPort> covered;
    std::set<std::string> published;
    for (const job::PortWish& port : container.ports) {
        if (port.reach != job::PortReach::Published ||
            !published.insert(job::to_string(port)).second)
            continue;
        if (port.host_ip.empty()) covered.insert({port.container_port, port.protocol});
        out.push_back(port);
    }
    for (const job::PortWish& port : container.ports) {
        if (port.reach == job::PortReach::Published || container.process.host_network) continue;
        if (covered.insert({port.container_port, port.protocol}).second) out.push_back(port);
    }
    container.ports = std::move(out);
}

}  // namespace

std::map<std::string, Backends> read_services(const Objects& objects, const std::string& project,
                                              const LabelIndex& index,
                                              std::vector<Workload>& workloads) {
    ServiceReader reader{project, index, workloads};
    std::map<std::string, Backends> out;
    for (const Object& object : objects.all) {
        if (object.kind == "Service") out[object.name] = reader.read(object);
    }
    reader.publish_ports();
    for (Workload& workload : workloads) {
        simplify_ports(workload.service.job.container);
        if (job::validate(workload.service.job.naming)) continue;
        for (job::ServiceName& name : workload.service.job.naming.services) {
            if (name.headless) name.ports.clear();  // They may exceed the limit; see add_port().
        }
    }
    return out;
}

}  // namespace shoal::manifests

// The image, the network, the ports and the volumes of an app.
#include "node/api/host_socket.h"
#include "node/api/marathon_fields.h"
#include "node/base/ascii.h"
#include "node/job/docker_socket.h"
#include "node/job/port_range.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::api::marathon {
namespace {

void read_network_mode(Fields& from, std::string_view member, job::ProcessWish& process) {
    const auto mode = lower(from.text(member));
    if (mode == "host" || mode == "bridge" || mode == "container/bridge") {
        process.host_network = mode == "host";
    } else if (!mode.empty() || from.has("name")) {
        from.refuse(member,
                    "only bridge and host networks are supported; with a bridge, the apps of a "
                    "group reach each other by name");
    }
}

struct Ports {
    std::vector<job::PortWish> wishes{};
    NamedPorts named{};

    void add(Fields& from, job::PortWish wish) {
        named.emplace_back(from.text("name"), wish.container_port);
        from.ignore({"name"}, "a job's ports have no names; it counts only for portName");
        from.ignore({"labels", "networkNames"}, "a port has no labels or networks");
        const auto protocols = lower(from.text("protocol"));
        for (const auto protocol : split(protocols, ',')) {
            if (!protocol.empty() && protocol != "tcp" && protocol != "udp") {
                return from.refuse("protocol", R"(expected "tcp", "udp" or "udp,tcp")");
            }
            wish.protocol = protocol == "udp" ? job::Protocol::Udp : job::Protocol::Tcp;
            const bool is_repeated = wish.host_port != 0 && std::ranges::count(wishes, wish) != 0;
            if (wish.container_port != 0 && !is_repeated) wishes.push_back(wish);
        }
        from.finish();
    }
};

// A job publishes its ports either on the nodes of its replicas, or on all nodes.
Ports read_port_mappings(std::vector<Fields>& mappings, job::Template& container) {
    const bool on_host = std::ranges::any_of(mappings, [](Fields& one) {
        return one.value("hostPort").is_number() && one.value("hostPort") != 0;
    });
    if (on_host) {
        container.publish = job::Publish::Host;
    } else if (container.publish == job::Publish::Host) {
        container.publish = job::Publish::Usual;
    }
    Ports out;
    for (auto& mapping : mappings) {
        job::PortWish wish{.host_port = mapping.port("hostPort"),
                           .container_port = mapping.port("containerPort")};
        if (on_host) {
            mapping.ignore({"servicePort"}, "an app with a hostPort has no ports on other nodes");
        } else {
            wish.host_port = mapping.port("servicePort");
        }
        if (wish.container_port == 0) {
            mapping.refuse("containerPort",
                           "name the port at which the program listens; $PORT0 is not set");
        }
        out.add(mapping, wish);
    }
    return out;
}

// Swan lists these ports as mappings, and Marathon as definitions or as plain numbers.
Ports read_host_ports(Fields& app, std::vector<Fields>& mappings) {
    Ports out;
    const auto add = [&out](Fields& from, std::string_view member) {
        const auto port = from.port(member);
        if (port == 0) from.remark(member, "shoal chooses no port in the host's network");
        out.add(from, {.host_port = port, .container_port = port});
    };
    for (auto& mapping : mappings) {
        mapping.skip({"containerPort"});
        add(mapping, mapping.port("hostPort") != 0 ? "hostPort" : "containerPort");
    }
    for (auto& definition : app.objects("portDefinitions")) {
        add(definition, "port");
    }
    app.skip({"ports", "requirePorts"});
    if (!out.named.empty()) return out;
    for (const auto& number : app.list("ports")) {
        if (!number.is_number_unsigned() || number > 65'535) {
            app.refuse("ports", "expected numbers from 0 to 65535");
            break;
        }
        const auto port = number.get<std::uint16_t>();
        out.named.emplace_back("", port);
        if (port == 0) app.remark("ports", "shoal chooses no port in the host's network");
        if (port != 0) out.wishes.push_back({.host_port = port, .container_port = port});
    }
    return out;
}

bool has_app_ports(std::vector<job::PortWish> ports, const std::vector<job::PortWish>& wanted) {
    std::erase_if(ports, [](const job::PortWish& port) { return !is_app_port(port); });
    for (auto& port : ports) {
        port.shared = false;
    }
    return ports == wanted;
}

NamedPorts store_ports(Ports ports, bool replaces, job::Template& container) {
    // Another order of the same ports would replace the containers.
    if (replaces && has_app_ports(container.ports, ports.wishes)) return ports.named;
    for (const auto& port : container.ports) {
        if (replaces && is_app_port(port)) continue;
        ports.wishes.push_back(port);
        if (is_app_port(port)) ports.named.emplace_back("", port.container_port);
    }
    container.ports = std::move(ports.wishes);
    return ports.named;
}

NamedPorts read_ports(Fields& app, std::vector<Fields> mappings, bool may_require_ports,
                      job::Template& container) {
    Ports ports;
    bool replaces = false;
    if (container.process.host_network) {
        replaces = !mappings.empty() || app.has("portDefinitions") || app.has("ports");
        ports = read_host_ports(app, mappings);
    } else if (may_require_ports && mappings.empty() && app.value("requirePorts") == true) {
        // Marathon's default is the host's network. Publishing the ports needs no privileges.
        replaces = true;
        ports = read_host_ports(app, mappings);
        if (!ports.wishes.empty()) container.publish = job::Publish::Host;
    } else {
        app.ignore({"ports", "portDefinitions", "requirePorts"},
                   "without the host's network, only portMappings publishes ports");
        replaces = app.has("container");
        if (replaces) ports = read_port_mappings(mappings, container);
    }
    return store_ports(std::move(ports), replaces, container);
}

// Returns "shop_db_data" for the job "shop/db" and the path "data".
std::string volume_name(const std::string& job, const std::string& path) {
    auto out = job + "_" + std::string{trim(path, "/")};
    std::ranges::replace(out, '/', '_');
    return out;
}

bool is_read_only(Fields& volume) {
    const auto mode = volume.text("mode");
    if (!mode.empty() && mode != "RO" && mode != "RW") volume.refuse("mode", "expected RO or RW");
    return mode == "RO";
}

void read_host_path(Fields& volume, const std::string& source, job::Mount& mount) {
    if (job::is_docker_socket_path(source)) {
        mount.kind = job::MountKind::DockerSocket;
        volume.remark("hostPath",
                      "the Docker socket only reads: it cannot start or stop containers");
    } else if (source.starts_with('/')) {
        mount.kind = job::MountKind::Bind;
        mount.source = source;
    } else if (volume.has("external") || volume.has("secret")) {
        volume.refuse(volume.has("secret") ? "secret" : "external",
                      "use 'secrets' or an NFS share under 'mounts' in a shoal job file");
    } else {
        volume.refuse("hostPath",
                      "expected an absolute path, or the containerPath of a persistent volume");
    }
}

job::Mount read_volume(Fields& volume, const std::set<std::string>& persistent,
                       const std::string& job) {
    const auto source = volume.text("hostPath");
    job::Mount mount{.target = volume.text("containerPath"), .read_only = is_read_only(volume)};
    const bool is_persistent = volume.has("persistent");
    auto options = volume.object("persistent");
    options.ignore({"size", "maxSize", "type", "profileName", "constraints"},
                   "a volume is a directory of its node, without a size limit");
    const auto name = options.text("name");
    options.finish();
    if (!name.empty() && mount.target.starts_with('/')) {
        mount.source = name;
    } else if (is_persistent || persistent.contains(source)) {
        mount.source = volume_name(job, is_persistent ? mount.target : source);
    } else {
        read_host_path(volume, source, mount);
    }
    volume.finish();
    return mount;
}

// A persistent volume with a relative path is mounted by another entry, whose hostPath names it.
std::vector<job::Mount> read_volumes(std::vector<Fields> volumes, const std::string& job) {
    std::set<std::string> persistent;
    std::set<std::string> sources;
    for (auto& volume : volumes) {
        sources.insert(volume.text("hostPath"));
        if (volume.has("persistent")) persistent.insert(volume.text("containerPath"));
    }
    std::vector<job::Mount> out;
    for (auto& volume : volumes) {
        auto mount = read_volume(volume, persistent, job);
        if (!volume.has("persistent") || mount.target.starts_with('/')) {
            out.push_back(std::move(mount));
        } else if (!sources.contains(mount.target)) {
            volume.refuse("containerPath",
                          "shoal has no sandbox directory; give the absolute path at which the "
                          "program keeps its data");
        }
    }
    return out;
}

bool is_host_docker_socket(const job::Mount& mount) {
    return names_host_docker_socket(mount.source);
}

// An app has one notation for the host's Docker socket and for the read-only one.
bool stands_for(const job::Mount& written, const job::Mount& old) {
    if (job::is_docker_socket(written) && is_host_docker_socket(old)) return true;
    return old.kind != job::MountKind::Bind && written.kind == old.kind && !old.implied;
}

// A volume stays even if the definition omits it, and it keeps its name and so its data.
void replace_mounts(std::vector<job::Mount> wanted, job::Template& container) {
    for (const auto& old : container.mounts) {
        const auto same = std::ranges::find_if(wanted, [&](const job::Mount& one) {
            return one.target == old.target && one.container == old.container;
        });
        if (same == wanted.end()) {
            if (old.kind == job::MountKind::Volume || !is_app_mount(old)) wanted.push_back(old);
        } else if (stands_for(*same, old)) {
            const bool read_only = same->read_only;
            *same = old;
            same->read_only = read_only;
        }
    }
    if (!std::ranges::is_permutation(container.mounts, wanted))
        container.mounts = std::move(wanted);
}

}  // namespace

NamedPorts read_container(Fields& app, job::Spec& spec) {
    auto& out = spec.container;
    auto container = app.object("container");
    auto docker = container.object("docker");
    // Releases published nothing for `requirePorts`, and the jobs that they made stay unchanged.
    const bool may_require_ports =
        app.has("container") && !docker.has("network") && !app.has("networks") &&
        (out.image.empty() || std::ranges::any_of(out.ports, is_app_port));
    if (app.has("container") || out.image.empty()) {
        out.image = docker.text("image");
        if (out.image.empty()) docker.refuse("image", "missing; shoal runs only container images");
        out.process.privileged = docker.flag("privileged");
        replace_mounts(read_volumes(container.objects("volumes"), spec.name), out);
        // Marathon gives each instance its own persistent volume.
        spec.separate_volumes = !job::volumes_of(out.mounts, 0).empty();
        if (std::ranges::any_of(out.mounts, is_host_docker_socket)) {
            container.remark("volumes",
                             "the job keeps the host's Docker socket instead of the read-only one");
        }
    }
    read_network_mode(docker, "network", out.process);
    for (auto& network : app.objects("networks")) {
        read_network_mode(network, "mode", out.process);
        network.finish();
    }
    auto& owner = container.list("portMappings").empty() ? docker : container;
    docker.skip({"portMappings"});
    auto ports = read_ports(app, owner.objects("portMappings"), may_require_ports, out);
    docker.refuse_set({"parameters"},
                      "options of 'docker run' are not supported; use a Compose file");
    docker.refuse_set({"credential", "pullConfig"}, "log in to the registry with 'shoal login'");
    docker.ignore({"forcePullImage"}, "'shoal pull' looks for a newer image of a known name");
    container.refuse_set({"linuxInfo"}, "use 'process' in a shoal job file");
    container.skip({"type"});
    docker.finish();
    container.finish();
    return ports;
}

bool is_app_port(const job::PortWish& port) {
    return port.reach == job::PortReach::Published && port.host_ip.empty() &&
           port.host_port_last == 0 && !job::is_range(port);
}

bool is_app_mount(const job::Mount& mount) {
    return (mount.kind == job::MountKind::Bind || mount.kind == job::MountKind::Volume ||
            job::is_docker_socket(mount)) &&
           !mount.implied && mount.container.empty() && mount.subpath.empty();
}

}  // namespace shoal::api::marathon

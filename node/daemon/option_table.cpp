#include "node/daemon/option_table.h"

#include "membership/types.h"
#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/base/utf8.h"
#include "node/daemon/faces.h"
#include "node/job/cidr.h"
#include "node/job/shares.h"
#include "node/job/words.h"

#include <algorithm>
#include <cctype>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>
#include <yaml-cpp/yaml.h>

namespace shoal::host {
namespace {

using Apply = std::function<Result<void>(AgentOptions&, const std::string&)>;

struct Entry {
    OptionWord word{};
    Apply apply{};
};

Result<void> bad(const std::string& word, const std::string& value, const std::string& valid) {
    const auto found = is_utf8(value) ? "'" + value + "'" : "a value that is not UTF-8";
    return fail(Errc::Malformed, word + ": " + found + " is not valid; expected " + valid);
}

Result<void> apply_label(AgentOptions& options, const std::string& value) {
    const auto equals = value.find('=');
    if (equals == 0 || equals == std::string::npos || !is_utf8(value)) {
        return bad("label", value, "KEY=VALUE, in UTF-8");
    }
    options.labels[value.substr(0, equals)] = value.substr(equals + 1);
    return {};
}

Result<void> apply_capacity(AgentOptions& options, const std::string& value) {
    const std::string valid = "cpus=N,memory=SIZE, for example cpus=1.5,memory=2GiB";
    std::string_view rest = value;
    while (!rest.empty()) {
        const auto part = rest.substr(0, rest.find(','));
        rest = part.size() == rest.size() ? std::string_view{} : rest.substr(part.size() + 1);
        if (part.starts_with("cpus=")) {
            const auto cpus = api::parse_cpus(part.substr(5));
            if (!cpus || *cpus == 0) return bad("capacity", value, valid);
            options.capacity.cpu_milli = *cpus;
        } else if (part.starts_with("memory=")) {
            const auto memory = api::parse_memory(part.substr(7));
            if (!memory || *memory == 0) return bad("capacity", value, valid);
            options.capacity.memory_bytes = *memory;
        } else {
            return bad("capacity", value, valid);
        }
    }
    return {};
}

Result<void> apply_share_server(AgentOptions& options, const std::string& value) {
    auto server = job::parse_share_server(value);
    if (server.empty()) return bad("allow-mount", value, "a host name or an IP address");
    options.allow_mount.push_back(std::move(server));
    return {};
}

Result<void> apply_bind(AgentOptions& options, const std::string& value) {
    auto path = value;
    while (path.size() > 1 && path.ends_with('/')) {
        path.pop_back();
    }
    if (!job::is_plain_path(path)) {
        return bad("allow-bind", value, "an absolute path, without '.' and '..'");
    }
    options.allow_bind.push_back(path);
    return {};
}

Result<void> apply_domain(AgentOptions& options, const std::string& value) {
    if (!job::is_host_name(value))
        return bad("domain", value, "a domain name such as shoal.internal");
    options.domain = value;
    return {};
}

Result<void> apply_gateway(AgentOptions& options, const std::string& value) {
    const auto is_on = parse_bool(value);
    const bool is_address = value.find('/') == std::string::npos && job::parse_cidr(value);
    if (!is_on && !is_address)
        return bad("gateway", value, "on, off, or an IP address of this host");
    options.gateway = is_address ? value : *is_on ? "on" : "off";
    return {};
}

Result<void> apply_face(AgentOptions& options, const std::string& value) {
    const auto added = add_face(options, value);
    if (!added) return bad("face", value, added.error().detail);
    return {};
}

Result<void> apply_runtime(AgentOptions& options, const std::string& value) {
    if (value == "none") {
        options.runtime = RuntimeKind::None;
    } else if (value == "fake") {
        options.runtime = RuntimeKind::Fake;
    } else if (value == "containerd") {
        options.runtime = RuntimeKind::Containerd;
    } else {
        return bad("runtime", value, "none, containerd or fake");
    }
    return {};
}

Result<void> apply_tunnel_port(AgentOptions& options, const std::string& value) {
    const auto port = parse_number<std::uint16_t>(value);
    if (!port) return bad("tunnel-port", value, "a port from 1 to 65535, or 0 for no tunnel");
    options.tunnel_port = *port;
    return {};
}

// As containerd has it: letters and digits, joined by single dots, dashes or underscores.
Result<void> apply_namespace(AgentOptions& options, const std::string& value) {
    bool good = !value.empty() && value.size() <= 63;
    bool word = false;
    for (const char c : value) {
        const bool joint = c == '-' || c == '.' || c == '_';
        good = good && (std::isalnum(static_cast<unsigned char>(c)) != 0 || (joint && word));
        word = !joint;
    }
    if (!good || !word) {
        return bad("containerd-namespace", value,
                   "1 to 63 letters and digits, with single '-', '.' or '_' between them");
    }
    options.containerd_namespace = value;
    return {};
}

Result<void> apply_network(AgentOptions& options, const std::string& value) {
    if (value != "bridge" && value != "host") return bad("network", value, "bridge or host");
    options.network = value == "bridge" ? NetworkKind::Bridge : NetworkKind::Host;
    return {};
}

Result<void> apply_port(AgentOptions& options, const std::string& value) {
    const auto port = parse_number<std::uint16_t>(value);
    if (!port || *port == 0) return bad("port", value, "a port from 1 to 65535");
    options.port = *port;
    return {};
}

Result<void> apply_name(AgentOptions& options, const std::string& value) {
    const bool good = !value.empty() && value.size() <= 63 &&
                      std::all_of(value.begin(), value.end(), [](unsigned char c) {
                          return std::isalnum(c) != 0 || c == '-' || c == '.' || c == '_';
                      });
    if (!good) return bad("name", value, "1 to 63 letters, digits, '-', '.' or '_'");
    options.name = value;
    return {};
}

Result<void> apply_zone(AgentOptions& options, const std::string& value) {
    if (!is_utf8(value)) return bad("zone", value, "UTF-8");
    options.zone = value;
    return {};
}

Result<void> apply_log_level(AgentOptions& options, const std::string& value) {
    for (const auto* level : {"debug", "info", "warn", "error"}) {
        if (value == level) {
            options.log_level = value;
            return {};
        }
    }
    return bad("log-level", value, "debug, info, warn or error");
}

Result<void> apply_drain_on_shutdown(AgentOptions& options, const std::string& value) {
    const auto limit = api::parse_duration(value, std::chrono::days{1});
    if (!limit) {
        return bad("drain-on-shutdown", value, "a duration of at most a day, such as 30s, or 0");
    }
    options.drain_on_shutdown_ms = static_cast<std::uint32_t>(limit->count());
    return {};
}

Result<void> apply_stall_grace(AgentOptions& options, const std::string& value) {
    const auto grace = api::parse_duration(value, std::chrono::days{1});
    if (!grace || *grace > membership::kStallGraceMax) {
        return bad("stall-grace", value, "a duration of at most 10m, such as 10s, or 0");
    }
    options.stall_grace_ms = static_cast<std::uint32_t>(grace->count());
    return {};
}

std::string duration_setting(std::uint32_t ms) {
    return ms % 1000 == 0 ? std::to_string(ms / 1000) + "s" : std::to_string(ms) + "ms";
}

template <class Switch>
Apply boolean(const char* word, Switch AgentOptions::* member) {
    return [word, member](AgentOptions& options, const std::string& value) -> Result<void> {
        const auto on = api::parse_bool(value);
        if (!on) return bad(word, value, "true or false");
        options.*member = *on;
        return {};
    };
}

Apply text(std::string AgentOptions::*member) {
    return [member](AgentOptions& options, const std::string& value) -> Result<void> {
        options.*member = value;
        return {};
    };
}

const std::vector<Entry>& entries() {
    static const std::vector<Entry> table = {
        {{"data-dir", "DIR",
          "directory for this node's identity and data (default /var/lib/shoal)"},
         text(&AgentOptions::data_dir)},
        {{"disk-key", "FILE",
          "key that encrypts this node's data (default: disk.key in the data directory)"},
         text(&AgentOptions::disk_key)},
        {{"provider-dir", "DIR", "directory of your own providers (default /etc/shoal/providers)"},
         text(&AgentOptions::provider_dir)},
        {{"socket", "PATH", "the UNIX socket of the API (default /run/shoal/shoal.sock)"},
         text(&AgentOptions::socket)},
        {{"bind", "ADDRESS", "address to listen on and to connect from (default: all addresses)"},
         text(&AgentOptions::bind)},
        {{"advertise", "ADDRESS", "address at which other nodes reach this node"},
         text(&AgentOptions::advertise)},
        {{"port", "PORT", "UDP and TCP port between nodes (default 7373)"}, apply_port},
        {{"tunnel-port", "PORT",
          "UDP port of the tunnel between containers; 0 disables the tunnel"},
         apply_tunnel_port},
        {{"tunnel-only", "",
          "send container traffic between nodes only through the encrypted tunnel (default); "
          "with =false on two nodes, they fall back to plain text"},
         boolean("tunnel-only", &AgentOptions::tunnel_only)},
        {{"name", "NAME", "name of this node (default: the host name)"}, apply_name},
        {{"zone", "ZONE", "failure domain of this node"}, apply_zone},
        {{"label", "KEY=VALUE", "label for constraints; repeatable", true}, apply_label},
        {{"capacity", "cpus=N,memory=SIZE",
          "resources that this node offers to jobs (default: 90 % of the host's)"},
         apply_capacity},
        {{"runtime", "none|containerd|fake", "container runtime (default none)"}, apply_runtime},
        {{"containerd-socket", "PATH", "the UNIX socket of containerd"},
         text(&AgentOptions::containerd_socket)},
        {{"containerd-namespace", "NAME",
          "containerd namespace of this node; each node on a host needs its own"},
         apply_namespace},
        {{"network", "bridge|host",
          "network mode with containerd: a bridge network, or the host's network for all "
          "containers"},
         apply_network},
        {{"bridge-subnet", "SUBNET",
          "subnet for containers, for example 10.210.4.0/24 (default: a free subnet)"},
         text(&AgentOptions::bridge_subnet)},
        {{"service-subnet", "SUBNET", "subnet for service addresses (default: a free subnet)"},
         text(&AgentOptions::service_subnet)},
        {{"allow-forwarding", "",
          "if the agent enables IP forwarding on this host, also forward packets that are not for "
          "or from containers"},
         boolean("allow-forwarding", &AgentOptions::allow_forwarding)},
        {{"block-metadata", "",
          "keep containers from reaching cloud metadata services (default); =false lets all "
          "of them"},
         boolean("block-metadata", &AgentOptions::block_metadata)},
        {{"drop-net-raw", "", "give containers the capability NET_RAW only if their job adds it"},
         boolean("drop-net-raw", &AgentOptions::drop_net_raw)},
        {{"deny-relayed-leave", "", "refuse 'shoal leave' if it arrives through another node"},
         boolean("deny-relayed-leave", &AgentOptions::deny_relayed_leave)},
        {{"allow-privileged", "", "accept jobs that request extra capabilities or host devices"},
         boolean("allow-privileged", &AgentOptions::allow_privileged)},
        {{"allow-bind", "PATH",
          "allow containers to mount this host directory and its subdirectories; repeatable", true},
         apply_bind},
        {{"allow-mount", "SERVER",
          "allow containers to mount the NFS and CIFS shares of this server; repeatable", true},
         apply_share_server},
        {{"strict-permits", "",
          "run a privileged job or one with a host directory only in the version that was "
          "submitted "
          "on this node's socket, and allow exec into it only there"},
         boolean("strict-permits", &AgentOptions::strict_permits)},
        {{"token-to-group", "", "show the join token to all users of the socket, not only to root"},
         boolean("token-to-group", &AgentOptions::token_to_group)},
        {{"http", "ADDRESS:PORT", "also serve the API on TCP, with a bearer token"},
         text(&AgentOptions::http)},
        {{"face", "NAME=ADDRESS[:PORT][,OPTION...]",
          "serve a compatible API: " + face_names() +
              "; ',write' lets clients register and write, ',token' requires an access token, and "
              "',kv=PREFIX' serves these keys; repeatable",
          true},
         apply_face},
        {{"gateway", "on|off|ADDRESS",
          "serve the cluster's routes at all addresses (default), not at all, or at one address"},
         apply_gateway},
        {{"domain", "NAME", "DNS domain of service names, for --face dns"}, apply_domain},
        {{"restrict-dns-forwarding", "",
          "with --face dns, forward queries only for clients with private addresses (default); "
          "=false forwards for all"},
         boolean("restrict-dns-forwarding", &AgentOptions::restrict_dns_forwarding)},
        {{"drain-on-shutdown", "DURATION",
          "maximum time to move replicas away before a shutdown or a leave; 0 moves none (default "
          "30s)"},
         apply_drain_on_shutdown},
        {{"stall-grace", "DURATION",
          "time to wait for an unresponsive agent whose host accepts connections (default 10s)"},
         apply_stall_grace},
        {{"log-level", "LEVEL", "debug, info, warn or error"}, apply_log_level},
        {{"init", "", "create a new cluster unless this node is already in one", false, false},
         boolean("init", &AgentOptions::init)},
        {{"secure", "", "with --init: fail if the node's cluster has no member list", false, false},
         boolean("secure", &AgentOptions::secure)},
        {{"join", "HOST[:PORT]",
          "join the cluster of this host unless this node is already in one; repeatable", true,
          false},
         [](AgentOptions& options, const std::string& value) -> Result<void> {
             options.join.push_back(value);
             return {};
         }},
        {{"token-file", "FILE", "join token for --join ('-': standard input)", false, false},
         text(&AgentOptions::token_file)},
        {{"record", "FILE", "record this run for replay in the simulator", false, false},
         text(&AgentOptions::record)},
    };
    return table;
}

}  // namespace

const std::vector<OptionWord>& option_words() {
    static const std::vector<OptionWord> words = [] {
        std::vector<OptionWord> out;
        for (const auto& entry : entries()) {
            out.push_back(entry.word);
        }
        return out;
    }();
    return words;
}

std::string environment_name(const std::string& word) {
    auto out = "SHOAL_" + upper(word);
    std::replace(out.begin(), out.end(), '-', '_');
    return out;
}

Result<void> apply_word(AgentOptions& options, const std::string& word, const std::string& value) {
    for (const auto& entry : entries()) {
        if (entry.word.name == word) return entry.apply(options, value);
    }
    return fail(Errc::NotFound, "no such setting: " + word);
}

Result<void> apply_environment(AgentOptions& options,
                               const std::map<std::string, std::string>& environment) {
    for (const auto& word : option_words()) {
        if (!word.in_file) continue;
        const auto found = environment.find(environment_name(word.name));
        if (found == environment.end()) continue;
        if (auto done = apply_word(options, word.name, found->second); !done) {
            return fail(done.error().code, found->first + ": " + done.error().detail);
        }
    }
    return {};
}

Result<void> check_network_options(const AgentOptions& options) {
    const bool tunnel_only = options.tunnel_only == true;
    if (tunnel_only && options.tunnel_port == 0) {
        return fail(Errc::Malformed,
                    "--tunnel-only needs the tunnel, which --tunnel-port 0 disables");
    }
    if (options.network == NetworkKind::Host && (tunnel_only || options.block_metadata == true)) {
        return fail(Errc::Malformed,
                    std::string{tunnel_only ? "--tunnel-only" : "--block-metadata"} +
                        " needs --network bridge; it cannot restrict containers that use the "
                        "host's network");
    }
    return {};
}

// The text that --capacity takes. What it leaves out is the host's.
std::string to_text(const job::Resources& capacity) {
    std::string out;
    if (capacity.cpu_milli != 0) out = "cpus=" + std::to_string(capacity.cpu_milli) + "m";
    if (capacity.memory_bytes == 0) return out;
    return out + (out.empty() ? "" : ",") + "memory=" + std::to_string(capacity.memory_bytes);
}

std::string print_config(const AgentOptions& options) {
    YAML::Emitter out;
    out << YAML::BeginMap;
    const auto line = [&](const char* word, const std::string& value) {
        if (!value.empty()) out << YAML::Key << word << YAML::Value << value;
    };
    const auto list = [&](const char* word, const std::vector<std::string>& values) {
        if (!values.empty()) out << YAML::Key << word << YAML::Value << values;
    };
    line("data-dir", options.data_dir);
    line("disk-key", options.disk_key);
    line("provider-dir", options.provider_dir);
    line("socket", options.socket);
    line("bind", options.bind);
    line("advertise", options.advertise);
    out << YAML::Key << "port" << YAML::Value << options.port;
    out << YAML::Key << "tunnel-port" << YAML::Value << options.tunnel_port;
    line("name", options.name);
    line("zone", options.zone);
    if (!options.labels.empty()) {
        out << YAML::Key << "label" << YAML::Value << YAML::BeginSeq;
        for (const auto& [key, value] : options.labels) {
            out << key + "=" + value;
        }
        out << YAML::EndSeq;
    }
    line("capacity", to_text(options.capacity));
    line("runtime", to_string(options.runtime));
    line("containerd-socket", options.containerd_socket);
    line("containerd-namespace", options.containerd_namespace);
    line("network", options.network == NetworkKind::Bridge ? "bridge" : "host");
    line("bridge-subnet", options.bridge_subnet);
    line("service-subnet", options.service_subnet);
    if (options.allow_forwarding) line("allow-forwarding", "true");
    if (options.tunnel_only) line("tunnel-only", *options.tunnel_only ? "true" : "false");
    if (options.block_metadata) line("block-metadata", *options.block_metadata ? "true" : "false");
    if (options.drop_net_raw) line("drop-net-raw", "true");
    if (options.deny_relayed_leave) line("deny-relayed-leave", "true");
    if (!options.restrict_dns_forwarding) line("restrict-dns-forwarding", "false");
    if (options.token_to_group) line("token-to-group", "true");
    if (options.allow_privileged) line("allow-privileged", "true");
    if (options.strict_permits) line("strict-permits", "true");
    list("allow-bind", options.allow_bind);
    list("allow-mount", options.allow_mount);
    line("http", options.http);
    std::vector<std::string> faces;
    for (const auto& face : options.faces) {
        faces.push_back(face.text);
    }
    list("face", faces);
    if (options.gateway != "on") line("gateway", options.gateway);
    line("domain", options.domain);
    line("drain-on-shutdown", duration_setting(options.drain_on_shutdown_ms));
    line("stall-grace", duration_setting(options.stall_grace_ms));
    line("log-level", options.log_level);
    out << YAML::EndMap;
    return std::string{out.c_str()} + "\n";
}

}  // namespace shoal::host

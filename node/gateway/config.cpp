#include "node/gateway/config.h"

namespace shoal::gateway {
namespace {

std::string map_file(const std::string& backend) {
    return backend + ".map";
}

std::string words(std::initializer_list<std::string_view> parts) {
    std::string out;
    for (const auto part : parts) {
        out.append(out.empty() ? "" : " ").append(part);
    }
    return out;
}

void add_server(const std::string& name, const ServerLine& server, std::set<std::string>& retired,
                std::vector<Command>& out) {
    const auto weight = std::to_string(server.weight);
    if (retired.erase(name) != 0) {
        out.push_back({words({"set server", name, "weight", weight})});
    } else {
        out.push_back({words({"add server", name, server.arguments, "weight", weight}),
                       "New server registered"});
    }
    if (server.arguments.find(" check ") != std::string::npos) {
        out.push_back({"enable health " + name});
    }
    out.push_back({"enable server " + name});
}

void change_picks(const std::string& file, const Picks& before, const Picks& after,
                  std::vector<Command>& out) {
    for (const auto& [key, value] : after) {
        const auto known = before.find(key);
        if (known != before.end() && known->second == value) continue;
        out.push_back({words({known == before.end() ? "add map" : "set map", file, key, value})});
    }
    for (const auto& [key, value] : before) {
        if (!after.contains(key)) out.push_back({words({"del map", file, key})});
    }
}

// New servers come first and old ones go last, so that the backend is never empty in between.
void change_backend(const std::string& name, const Backend& before, const Backend& after,
                    std::set<std::string>& retired, std::vector<Command>& out) {
    const auto prefix = name + "/";
    for (const auto& [server, line] : after.servers) {
        const auto known = before.servers.find(server);
        if (known == before.servers.end()) {
            add_server(prefix + server, line, retired, out);
        } else if (known->second.weight != line.weight) {
            out.push_back(
                {words({"set server", prefix + server, "weight", std::to_string(line.weight)})});
        }
    }
    change_picks(map_file(name), before.picks, after.picks, out);
    for (const auto& [server, line] : before.servers) {
        if (after.servers.contains(server)) continue;
        out.push_back({words({"set server", prefix + server, "state maint"})});
        retired.insert(prefix + server);
    }
}

}  // namespace

Files files_of(const Config& config) {
    Files out = config.files;
    std::string text = config.head;
    for (const auto& [name, backend] : config.backends) {
        text.append("\nbackend ").append(name).append("\n").append(backend.rules);
        for (const auto& [server, line] : backend.servers) {
            text += words({"    server", server, line.arguments, "weight",
                           std::to_string(line.weight) + "\n"});
        }
        if (backend.rules.find(map_file(name)) == std::string::npos) continue;
        auto& map = out[map_file(name)];
        for (const auto& [key, value] : backend.picks) {
            map += words({key, value + "\n"});
        }
    }
    out[kConfigFile] = std::move(text);
    auto& gaps = out[kGapFile];
    for (const auto& [backend, end] : config.gaps) {
        gaps += words({backend, end + "\n"});
    }
    auto& blocks = out[kBlockFile];
    for (const auto& range : config.blocks) {
        blocks.append(range).append("\n");
    }
    return out;
}

Config without_reload(Config running, const Config& wanted) {
    running.blocks = wanted.blocks;
    const bool can_hold = running.head.find(kGapFile) != std::string::npos;
    for (auto& [name, backend] : running.backends) {
        const auto next = wanted.backends.find(name);
        if (next != wanted.backends.end() && next->second.rules == backend.rules) {
            backend = next->second;
            running.gaps.erase(name);
        }
        const auto gap = wanted.gaps.find(name);
        if (can_hold && gap != wanted.gaps.end()) running.gaps.insert(*gap);
    }
    return running;
}

std::vector<Command> commands_for(const Config& running, const Config& wanted,
                                  std::set<std::string>& retired) {
    std::vector<Command> out;
    // Requests are held before the last server goes, and until the next one is there.
    Picks all_gaps = wanted.gaps;
    all_gaps.insert(running.gaps.begin(), running.gaps.end());
    change_picks(kGapFile, running.gaps, all_gaps, out);
    for (const auto& [name, backend] : wanted.backends) {
        change_backend(name, running.backends.at(name), backend, retired, out);
    }
    change_picks(kGapFile, all_gaps, wanted.gaps, out);
    for (const auto& range : wanted.blocks) {
        if (!running.blocks.contains(range)) out.push_back({words({"add acl", kBlockFile, range})});
    }
    for (const auto& range : running.blocks) {
        if (!wanted.blocks.contains(range)) out.push_back({words({"del acl", kBlockFile, range})});
    }
    return out;
}

}  // namespace shoal::gateway

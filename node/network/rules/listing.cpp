#include "node/network/rules/listing.h"

#include "node/api/json.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

namespace shoal::network {
namespace {

using nlohmann::json;

// Calls `each(kind, object)` for every object of the listing.
template <class Each>
Result<void> walk(std::string_view text, const Each& each) {
    try {
        const json listing = json::parse(text);
        for (const json& entry : listing.at("nftables")) {
            for (const auto& [kind, object] : entry.items())
                each(kind, object);
        }
        return {};
    } catch (const json::exception& wrong) {
        return fail(Errc::Malformed,
                    std::string{"cannot parse the output of nft: "} + wrong.what());
    }
}

// By name or by number: without /etc/protocols nft knows only the latter.
Protocol protocol_of(const json& value) {
    if (value.is_number()) {
        return value.get<int>() == static_cast<int>(Protocol::Udp) ? Protocol::Udp : Protocol::Tcp;
    }
    return value.get<std::string>() == "udp" ? Protocol::Udp : Protocol::Tcp;
}

Ipv4 address_of(const json& value) {
    return parse_ipv4(value.get<std::string>()).value_or(Ipv4{});
}

// [ {concat: [host, protocol, port]}, {concat: [container, port]} ]; the host only in one map.
Mapping mapping_of(const json& element, const std::string& map) {
    const bool with_host = map == kMapOfOne;
    const json& key = element.at(0).at("concat");
    const json& value = element.at(1).at("concat");
    const std::size_t at = with_host ? 1 : 0;
    Mapping out;
    out.port.members_only = map == kMapForMembers;
    if (with_host) out.port.host = address_of(key.at(0));
    out.port.protocol = protocol_of(key.at(at));
    out.port.host_port = key.at(at + 1).get<std::uint16_t>();
    out.container = address_of(value.at(0));
    out.port.container_port = value.at(1).get<std::uint16_t>();
    return out;
}

bool matches_link(const json& rule, const char* side, const std::string& link) {
    const auto expressions = rule.find("expr");
    if (expressions == rule.end()) return false;
    return std::ranges::any_of(*expressions, [&](const json& expression) {
        const auto match = expression.find("match");
        return match != expression.end() && match->value("op", "") == "==" &&
               match->at("left").contains("meta") &&
               api::text_at(match->at("left").at("meta"), "key") == side &&
               match->at("right") == link;
    });
}

bool accepts(const json& rule) {
    const auto expressions = rule.find("expr");
    return expressions != rule.end() &&
           std::ranges::any_of(
               *expressions, [](const json& expression) { return expression.contains("accept"); });
}

// nft does not show the text of a comment that iptables has written as a match.
bool accepts_with_hidden_comment(const json& rule) {
    const auto is_comment = [](const json& expression) {
        const auto match = expression.find("xt");
        return match != expression.end() &&
               (!match->is_object() || api::text_at(*match, "name") == "comment");
    };
    return accepts(rule) && std::ranges::any_of(rule.at("expr"), is_comment);
}

// `iptables-save | iptables-restore` hides our comments. Our rules are then recognised by their
// sequence: from our links, to our links, and the mark.
bool is_restored_group(const std::vector<json>& rules, const Names& names) {
    return rules.size() == kAcceptRules &&
           std::ranges::all_of(rules, accepts_with_hidden_comment) &&
           matches_link(rules[0], "iifname", names.links) &&
           matches_link(rules[1], "oifname", names.links) &&
           rules[2].at("expr").dump().find("\"mark\"") != std::string::npos;
}

}  // namespace

Result<ChainsListing> read_chains(std::string_view text, const Names& names) {
    ChainsListing out;
    const auto walked = walk(text, [&](const std::string& kind, const json& chain) {
        if (kind != "chain") return;
        const std::string family = api::text_at(chain, "family");
        const std::string table = api::text_at(chain, "table");
        const std::string name = api::text_at(chain, "name");
        if (family == "ip" && table == names.table) {
            out.ours = true;
        } else if (family == "ip" && table == names.services) {
            out.services = true;
        } else if (family == "ip" && table == names.connections) {
            out.connections = true;
        } else if (family == "ip" && table == "filter" &&
                   (name == "FORWARD" || name == "DOCKER-USER")) {
            out.foreign.push_back({name});
        } else if ((family == "ip" || family == "inet") &&
                   api::text_at(chain, "hook") == "forward" && !table.starts_with("shoal_")) {
            const bool drops = api::text_at(chain, "policy") == "drop";
            (drops ? out.may_block : out.to_look_at).push_back(family + " " + table + " " + name);
        }
    });
    if (!walked) return fail(walked.error());
    return out;
}

Result<bool> refuses_the_rest(std::string_view text) {
    bool refuses = false;
    const auto walked = walk(text, [&](const std::string& kind, const json& rule) {
        if (kind != "rule") return;
        const auto has = [&](const char* word) {
            return std::ranges::any_of(
                rule.at("expr"), [&](const json& expression) { return expression.contains(word); });
        };
        const auto matters = [](const json& expression) {
            return !expression.contains("counter") && !expression.contains("log");
        };
        // Anything besides the verdict picks out some packets.
        refuses =
            (has("drop") || has("reject")) && std::ranges::count_if(rule.at("expr"), matters) == 1;
    });
    if (!walked) return fail(walked.error());
    return refuses;
}

Result<TableListing> read_table(std::string_view text) {
    TableListing out;
    const auto walked = walk(text, [&](const std::string& kind, const json& object) {
        if (kind == "rule") {
            out.comments[api::text_at(object, "chain")].push_back(api::text_at(object, "comment"));
        }
        if (!object.contains("elem")) return;
        const std::string name = api::text_at(object, "name");
        if (kind == "set" && name == kMembers) {
            for (const json& address : object.at("elem"))
                out.members.push_back(address_of(address));
        }
        if (kind != "map") return;
        for (const json& element : object.at("elem")) {
            out.mappings.push_back(mapping_of(element, name));
        }
    });
    if (!walked) return fail(walked.error());
    std::ranges::sort(out.mappings);
    std::ranges::sort(out.members);
    return out;
}

Result<TaggedRules> read_tagged(std::string_view text, const Names& names) {
    TaggedRules out;
    const auto add = [&](const json& rule) {
        out.handles.push_back(rule.at("handle").get<std::uint64_t>());
        if (!accepts(rule)) return;
        out.accepts_from = out.accepts_from || matches_link(rule, "iifname", names.links);
        out.accepts_to = out.accepts_to || matches_link(rule, "oifname", names.links);
    };
    std::vector<json> last;  // the latest rules, as many as we write
    const auto walked = walk(text, [&](const std::string& kind, const json& rule) {
        if (kind != "rule") return;
        if (last.size() == kAcceptRules) last.erase(last.begin());
        last.push_back(rule);
        if (api::text_at(rule, "comment") == names.tag) {
            add(rule);
        } else if (is_restored_group(last, names)) {
            std::ranges::for_each(last, add);
        }
    });
    if (!walked) return fail(walked.error());
    return out;
}

std::vector<std::string> differences(const TableListing& found,
                                     const std::vector<Mapping>& mappings,
                                     const std::vector<Ipv4>& members) {
    std::vector<std::string> out;
    for (const auto& [chain, comments] : expected_comments(mappings)) {
        const auto there = found.comments.find(chain);
        if (there == found.comments.end()) {
            out.push_back("the rules of chain " + chain + " were missing");
        } else if (there->second != comments) {
            out.push_back("the rules of chain " + chain + " had been changed");
        }
    }
    for (const Mapping& mapping : mappings) {
        if (mapping.port.count == 1 && !std::ranges::binary_search(found.mappings, mapping)) {
            out.push_back("the mapping of " + to_string(mapping) + " was missing");
        }
    }
    for (const Mapping& mapping : found.mappings) {
        if (!std::ranges::binary_search(mappings, mapping)) {
            out.push_back("shoal's table contained an unknown port mapping: " + to_string(mapping));
        }
    }
    if (found.members != members) out.emplace_back("the list of cluster nodes had been changed");
    return out;
}

bool has_same_objects(std::string_view one, std::string_view other) {
    const auto objects_in = [](std::string_view text) {
        std::multiset<std::string> out;
        (void)walk(text, [&](const std::string& kind, json object) {
            object.erase("handle");
            out.insert(kind + object.dump());
        });
        return out;
    };
    return objects_in(one) == objects_in(other);
}

}  // namespace shoal::network

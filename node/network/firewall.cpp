#include "node/network/firewall.h"

#include "node/network/netlink/files.h"
#include "node/network/netlink/nft.h"
#include "node/network/rules/connection_rules.h"
#include "node/network/rules/table_patch.h"

#include <algorithm>
#include <iterator>
#include <sstream>

namespace shoal::network {
namespace {

Result<ChainsListing> list_chains(const Names& names) {
    const auto text = nft_list({"list", "chains"});
    if (!text) return fail(text.error());
    return read_chains(*text, names);
}

// Empty if the chain went away meanwhile.
Result<TaggedRules> list_tagged(const ForeignChain& chain, const Names& names) {
    const auto text = nft_list({"list", "chain", "ip", "filter", chain.name});
    if (!text && text.error().code == Errc::NotFound) return TaggedRules{};
    if (!text) return fail(text.error());
    return read_tagged(*text, names);
}

// "inet firewalld filter_FORWARD". What cannot be read is not worth a failure: it is another's.
bool ends_in_refusal(const std::string& chain) {
    std::vector<std::string> question{"list", "chain"};
    std::istringstream words{chain};
    std::copy(std::istream_iterator<std::string>{words}, {}, std::back_inserter(question));
    const auto text = nft_list(question);
    return text && refuses_the_rest(*text).value_or(false);
}

Result<std::string> list_services(const Names& names) {
    return nft_list({"list", "table", "ip", names.services});
}

bool has_range(const std::vector<Mapping>& mappings) {
    return std::ranges::any_of(mappings, [](const Mapping& one) { return one.port.count > 1; });
}

}  // namespace

bool has_legacy_filter() {
    const auto tables = read_file("/proc/net/ip_tables_names");
    return tables && tables->find("filter") != std::string::npos;
}

// Whether no other program has changed any table since a check found nothing wrong.
bool Firewall::is_intact() const {
    return good_generation_ && nft_generation() == *good_generation_;
}

// A transaction advances the generation by one, so this node's own changes need no check.
Result<void> Firewall::apply(const std::string& text) {
    const auto before = is_intact() ? good_generation_ : std::nullopt;
    auto applied = nft_apply(text);
    if (applied && before) good_generation_ = *before + 1;
    if (!applied || !is_intact()) good_generation_.reset();
    return applied;
}

Result<void> Firewall::install(const std::vector<Mapping>& all) {
    // The table that is never replaced comes first, so that the order of a listing stays the same.
    return apply(connection_rules_text(names_, premises_.subnet) +
                 cluster_addresses_text(names_, cluster_addresses_) +
                 table_text(names_, premises_, all, members_));
}

Result<void> Firewall::set_cluster_addresses(std::set<Ipv4> addresses,
                                             const std::vector<Mapping>& all) {
    if (addresses == cluster_addresses_) return {};
    cluster_addresses_ = std::move(addresses);
    if (apply(cluster_addresses_text(names_, cluster_addresses_))) return {};
    return install(all);
}

Result<void> Firewall::set_members(std::vector<Ipv4> members, const std::vector<Mapping>& all) {
    if (members == members_) return {};
    members_ = std::move(members);
    if (apply(members_text(names_, members_))) return {};
    return install(all);
}

Result<void> Firewall::set_services(std::string text) {
    const bool is_patched = !services_.empty() && is_intact() &&
                            apply(table_patch(names_.services, services_, text)) && is_intact();
    if (auto applied = is_patched ? Result<void>{} : apply(text); !applied) return applied;
    services_ = std::move(text);
    services_listed_.clear();
    if (is_patched) return {};
    auto listed = list_services(names_);
    if (!listed) return fail(listed.error());
    services_listed_ = std::move(*listed);
    return {};
}

// In one transaction, so that no packet of a container is dropped in between.
Result<void> Firewall::set_policy(bool drop) {
    const ForeignChain chain{"FORWARD"};
    const auto ours = list_tagged(chain, names_);
    if (!ours) return fail(ours.error());
    auto set = nft_apply(policy_text(drop) + delete_rules_text(chain, ours->handles) +
                         accept_text(names_, chain));
    if (set) drops_ = drop;
    return set;
}

Result<void> Firewall::publish(const std::vector<Mapping>& fresh, const std::vector<Mapping>& all) {
    if (fresh.empty() || (!has_range(fresh) && apply(add_text(names_, fresh)))) return {};
    return install(all);
}

Result<void> Firewall::withdraw(const std::vector<Mapping>& gone, const std::vector<Mapping>& all) {
    if (gone.empty() || (!has_range(gone) && apply(delete_text(names_, gone)))) return {};
    return install(all);
}

Result<std::vector<std::string>> Firewall::check(std::vector<Mapping> all) {
    const auto generation = nft_generation();
    if (!generation) return fail(generation.error());
    if (good_generation_ == *generation) return std::vector<std::string>{};
    good_generation_.reset();
    const auto chains = list_chains(names_);
    if (!chains) return fail(chains.error());
    take_notice(*chains);
    std::vector<std::string> restored;
    std::ranges::sort(all);
    if (auto checked = check_policy(*chains, restored); !checked) return fail(checked.error());
    if (auto checked = check_services(chains->services, restored); !checked) {
        return fail(checked.error());
    }
    if (auto checked = check_table(*chains, all, restored); !checked) {
        return fail(checked.error());
    }
    if (auto checked = check_foreign(chains->foreign, restored); !checked) {
        return fail(checked.error());
    }
    // Asked before looking: what changes while we look is looked at again next time.
    if (restored.empty()) good_generation_ = *generation;
    return restored;
}

Result<void> Firewall::check_table(const ChainsListing& chains, const std::vector<Mapping>& all,
                                   std::vector<std::string>& restored) {
    if (!chains.ours || !chains.connections) {
        const std::string& table = chains.ours ? names_.connections : names_.table;
        restored.push_back("nft table ip " + table + " was missing");
        return install(all);
    }
    const auto text = nft_list({"list", "table", "ip", names_.table});
    if (!text) return fail(text.error());
    const auto listing = read_table(*text);
    if (!listing) return fail(listing.error());
    const auto wrong = differences(*listing, all, members_);
    if (wrong.empty()) return {};
    for (const std::string& what : wrong) {
        restored.push_back("nft table ip " + names_.table + ": " + what);
    }
    return install(all);
}

// The table belongs to shoal alone, so comparing it with what was written is enough.
Result<void> Firewall::check_services(bool there, std::vector<std::string>& restored) {
    if (services_.empty()) return {};
    const auto listed = there ? list_services(names_) : fail(Errc::NotFound, "");
    if (!listed && listed.error().code != Errc::NotFound) return fail(listed.error());
    if (listed && *listed == services_listed_) return {};
    // A patched table has no listing to compare with, until it has been replaced.
    const bool was_patched = services_listed_.empty();
    auto set = set_services(services_);
    if (!listed || !was_patched || !has_same_objects(*listed, services_listed_)) {
        restored.push_back("nft table ip " + names_.services +
                           (there ? " had been changed" : " was missing"));
    }
    return set;
}

Result<void> Firewall::check_foreign(const std::vector<ForeignChain>& chains,
                                     std::vector<std::string>& restored) const {
    for (const ForeignChain& chain : chains) {
        const auto ours = list_tagged(chain, names_);
        if (!ours) return fail(ours.error());
        if (ours->accepts_from && ours->accepts_to && ours->handles.size() == kAcceptRules)
            continue;
        restored.push_back("chain " + chain.name + " of ip filter did not accept packets of " +
                           names_.links);
        // Half of it may be left.
        const std::string text =
            delete_rules_text(chain, ours->handles) + accept_text(names_, chain);
        if (auto applied = nft_apply(text); !applied) return applied;
    }
    return {};
}

// Restores the policy that keeps the host from forwarding for everybody, if somebody has flushed
// all tables.
Result<void> Firewall::check_policy(const ChainsListing& chains,
                                    std::vector<std::string>& restored) {
    const ForeignChain forward{"FORWARD"};
    if (!drops_ || std::ranges::find(chains.foreign, forward) != chains.foreign.end()) return {};
    restored.emplace_back(
        "chain FORWARD of ip filter, which drops other forwarded traffic, was missing");
    return set_policy(true);
}

void Firewall::take_notice(const ChainsListing& chains) {
    notices_.clear();
    auto blocking = chains.may_block;
    std::ranges::copy_if(chains.to_look_at, std::back_inserter(blocking), ends_in_refusal);
    for (const std::string& chain : blocking) {
        const bool firewalld = chain.find(" firewalld ") != std::string::npos;
        notices_.push_back("chain " + chain + " rejects unknown traffic; if containers do not " +
                           "reach the outside, or published ports do not answer, accept " +
                           names_.links + " there" +
                           (firewalld
                                ? ": firewall-cmd --permanent --zone=trusted --add-interface=" +
                                      names_.link_prefix + "+ and firewall-cmd --reload"
                                : ""));
    }
    // A packet that a chain of one table accepts must still pass the chains of the others.
    if (drops_ && std::ranges::count(chains.to_look_at, "ip docker-bridges filter-FORWARD") != 0) {
        notices_.emplace_back(
            "Docker uses its nftables backend, whose rules do not override the drop policy of "
            "chain "
            "FORWARD in table ip filter; if Docker's containers have no network, accept their "
            "bridges in that chain, or use --allow-forwarding");
    }
    if (has_legacy_filter()) {
        notices_.push_back(
            "iptables-legacy has a filter table; if published ports do not answer, "
            "accept " +
            names_.link_prefix + "+ in its FORWARD chain");
    }
}

Result<std::vector<std::string>> Firewall::clear(const Names& names) {
    std::vector<std::string> cleared;
    const auto chains = list_chains(names);
    // Without the program nothing was ever installed.
    if (!chains && chains.error().code == Errc::NotFound) return cleared;
    if (!chains) return fail(chains.error());
    std::string text;
    for (const ForeignChain& chain : chains->foreign) {
        const auto ours = list_tagged(chain, names);
        if (!ours) return fail(ours.error());
        if (ours->handles.empty()) continue;
        text += delete_rules_text(chain, ours->handles);
        cleared.push_back("rules in chain " + chain.name + " of ip filter");
    }
    if (chains->ours) {
        text += delete_table_text(names.table);
        cleared.push_back("nft table ip " + names.table);
    }
    if (chains->services) {
        text += delete_table_text(names.services);
        cleared.push_back("nft table ip " + names.services);
    }
    if (chains->connections) {
        text += delete_table_text(names.connections);
        cleared.push_back("nft table ip " + names.connections);
    }
    if (text.empty()) return cleared;
    if (auto applied = nft_apply(text); !applied) return fail(applied.error());
    return cleared;
}

}  // namespace shoal::network

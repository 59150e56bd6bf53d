#include "node/host/core/node.h"

#include "node/api/quantities.h"
#include "node/host/core/journal.h"
#include "node/host/core/own_address.h"
#include "node/host/core/peers.h"
#include "node/host/core/seeds.h"
#include "node/host/core/upgrade_check.h"
#include "node/platform/identity/token.h"
#include "node/platform/net/advertise.h"
#include "node/platform/sys/files.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <utility>

namespace shoal::host {
namespace {

// The lines of a small file; none if there is no such file.
std::vector<std::string> read_lines(const std::string& path) {
    std::vector<std::string> out;
    const auto text = read_private_file(path, 64U << 10U);
    if (!text) return out;
    std::istringstream lines{*text};
    for (std::string line; std::getline(lines, line);) {
        if (!line.empty()) out.push_back(line);
    }
    return out;
}

Result<void> write_lines(const std::string& path, const std::vector<std::string>& lines) {
    std::string text;
    for (const auto& line : lines) {
        text += line + "\n";
    }
    return write_private_file(path, to_bytes(text));
}

// The lines of the file `address`: the address, and the interface that has it or had it last.
std::vector<std::string> address_lines(const std::string& address,
                                       const std::vector<std::string>& before) {
    const auto all = list_interfaces();
    const auto own = std::ranges::find(all, address, &Interface::ip);
    if (own != all.end()) return {address, own->name};
    return !before.empty() && before.front() == address ? before : std::vector{address};
}

}  // namespace

Node::Node(asio::io_context& loop, const Clock& clock, AgentOptions options,
           MakeRuntime make_containerd, Events events, DataDirectory data)
    : loop_(loop),
      clock_(clock),
      options_(std::move(options)),
      make_containerd_(std::move(make_containerd)),
      events_(std::move(events)),
      data_(std::move(data)),
      changes_(loop, clock.wall()),
      leave_again_(loop) {
    keep_logs();
}

Result<std::unique_ptr<Node>> Node::open(asio::io_context& loop, const Clock& clock,
                                         AgentOptions options, MakeRuntime make_containerd,
                                         Events events) {
    const auto good = check_upgrade_of_format_1(loop, clock, options.data_dir, options.bind);
    if (!good) return fail(good.error());
    auto data = DataDirectory::open(options.data_dir, {options.disk_key, encrypt_journal});
    if (!data) return fail(data.error());
    if (const auto& migrated = data->migrated()) {
        spdlog::info(
            "{} was migrated from format {} to format {}; a backup is in {}, which can be deleted "
            "once no downgrade is planned",
            data->path(), migrated->from, migrated->to, migrated->backup);
    }
    if (!data->finished().empty()) spdlog::warn("{}", data->finished());
    if (!options.record.empty()) {
        spdlog::warn("the recording {} is not encrypted, and will contain secrets", options.record);
    }
    auto membership = data->membership();
    if (!membership) return fail(membership.error());
    const bool nameless = membership->has_value() && !data->has_identity();
    std::unique_ptr<Node> out{new Node{loop, clock, std::move(options), std::move(make_containerd),
                                       std::move(events), std::move(*data)}};
    if (!membership->has_value()) return out;
    auto seeds = read_lines(out->seeds_path());
    const auto begun = out->become_member(std::move(**membership), std::move(seeds), Known::Before);
    if (!begun) return fail(begun.error());
    if (nameless) {
        spdlog::warn(
            "identity.key was missing in {}: this node now has the new identity {}; restore the "
            "file from a backup to get the old identity back",
            out->data_.path(), to_short(out->signer_->id()));
    }
    out->go_on_leaving();
    return out;
}

void Node::observe(Observer observer) {
    events_.observer = std::move(observer);
    if (member_ && events_.observer.begin) events_.observer.begin(*member_);
}

void Node::drop_member() {
    if (!member_) return;
    member_.reset();
    membership_.reset();
    if (events_.observer.end) events_.observer.end();
}

std::optional<ClusterId> Node::cluster() const {
    if (!membership_) return std::nullopt;
    return membership_->cluster;
}

Result<void> Node::become_member(Membership membership, std::vector<std::string> seeds,
                                 Known known) {
    const auto address_file = data_.state_path() + "/address";
    const auto before = read_lines(address_file);
    const auto address =
        find_own_address(options_, seeds, before.empty() ? std::string{} : before.front());
    if (!address) return fail(address.error());
    advertised_ = {*address, options_.port};
    if (const auto claimed = data_.claim_state(membership.cluster); !claimed) return claimed;
    // The identity is made no sooner than here, when the node first enters a cluster: copies of a
    // disk that are made before are no twins.
    auto signer = data_.identity();
    if (!signer) return fail(signer.error());
    signer_ = std::move(*signer);
    if (known == Known::Now) {
        const SurveyCaller caller{membership.cluster, membership.key, *signer_, options_.bind};
        if (auto good = check_cluster_to_join(caller, seeds); !good) return good;
    }
    const auto disk_key = data_.disk_key();
    if (!disk_key) return fail(disk_key.error());
    Member::Birth birth{.state_path = data_.journal_path(),
                        .data_dir = data_.path(),
                        .spool_path = data_.spool_path(),
                        .volume_path = data_.volumes_path(membership.cluster),
                        .record = options_.record,
                        .returns = known == Known::Before,
                        .lost_journal = known == Known::Before && !exists(data_.journal_path()),
                        .cluster = membership.cluster,
                        .bind = options_.bind,
                        .advertised = advertised_,
                        .seeds = std::move(seeds),
                        .facts = facts(),
                        .environment = options_.container_environment,
                        .disks = std::make_shared<Disks>(loop_.get_executor()),
                        .disk_key = *disk_key,
                        .is_secured = data_.is_secured(membership.cluster),
                        .stall_grace = std::chrono::milliseconds{options_.stall_grace_ms}};
    const auto lines = address_lines(*address, before);
    if (lines.size() > 1) birth.interface_name = lines[1];
    birth.provider_dir = options_.provider_dir;
    birth.make_runtime = runtime_maker(membership.cluster, birth.disks);
    auto member = Member::start(
        {loop_, clock_, *signer_, log_}, std::move(birth), membership.key,
        {.must_stop = [this](const membership::MustStop& why) { ended(why); },
         .relay = [this](const NodeId& from,
                         std::shared_ptr<Pipe> pipe) { events_.relay(from, std::move(pipe)); },
         .changed = [this](const std::string& key) { changes_.note(key); },
         .secured = [this, id = membership.cluster] { secured(id); }});
    if (!member) return fail(member.error());
    member_ = std::move(*member);
    membership_ = std::move(membership);
    if (events_.observer.begin) events_.observer.begin(*member_);
    // An address that is guessed while the host lacks its usual one holds for this start alone.
    const bool told = is_told(options_.advertise) || is_told(options_.bind);
    if (before == lines || (!before.empty() && before.front() != *address && !told)) return {};
    if (const auto kept = write_lines(address_file, lines); !kept) {
        spdlog::warn("the next start will not know this node's address: {}", kept.error().detail);
    }
    return {};
}

// Written down only once it has worked, so that a port in use leaves the node idle.
Result<Node::Entered> Node::enter(Membership wanted, const std::vector<std::string>& seeds) {
    const ClusterId cluster = wanted.cluster;
    const Membership written{cluster, wanted.name, wanted.key.clone()};
    auto entered = data_.begin_entering();
    if (entered && seeds.empty()) {
        entered = data_.claim_state(cluster);
        if (entered) entered = write_lines(founding_path(), {to_hex(cluster)});
    }
    if (entered) entered = become_member(std::move(wanted), seeds, Known::Now);
    if (entered) entered = write_lines(seeds_path(), seeds);
    if (entered) entered = data_.enter(written);
    if (!entered) {
        drop_member();
    }
    if (const auto ended = data_.end_entering(); !ended) {
        spdlog::warn("the next start will check this again: {}", ended.error().detail);
    }
    if (!entered) return fail(entered.error());
    return Entered{cluster, true};
}

Result<Node::Entered> Node::init() {
    if (membership_) return Entered{membership_->cluster, false};
    return enter(found_cluster(""), {});
}

// The file names its cluster, so a leftover of an interrupted init() cannot affect another cluster.
bool Node::is_founding() const {
    return membership_ && read_lines(founding_path()) == std::vector{to_hex(membership_->cluster)};
}

// A file that remains is harmless, because the repeated write changes nothing.
void Node::finish_founding() const {
    std::error_code ignored;
    std::filesystem::remove(founding_path(), ignored);
}

Result<Node::Entered> Node::join(const std::vector<std::string>& seeds, std::string_view token) {
    auto parsed = parse_token(token);
    if (!parsed) return fail(parsed.error());
    for (const auto& seed : seeds) {
        if (const auto at = parse_host_port(seed, kDefaultPort); !at) return fail(at.error());
    }
    if (membership_) {
        if (membership_->cluster == parsed->cluster && !membership_->key.same_as(parsed->key)) {
            return fail(Errc::Conflict, "this node is in cluster " + to_hex(parsed->cluster) +
                                            " already, but with a different key than the token's; "
                                            "run 'shoal reset' first");
        }
        return reconnect(parsed->cluster, seeds);
    }
    if (seeds.empty()) return fail(Errc::Malformed, "seeds: at least one HOST or HOST:PORT");
    return enter({parsed->cluster, "", std::move(parsed->key)}, seeds);
}

Result<Node::Entered> Node::reconnect(const ClusterId& cluster,
                                      const std::vector<std::string>& seeds) {
    if (membership_.value().cluster == cluster) return look_for(seeds);
    return fail(Errc::Conflict, "this node is in cluster " + to_hex(membership_->cluster) +
                                    ", the token is for cluster " + to_hex(cluster));
}

Result<Node::Entered> Node::enter_admitted(Membership wanted, const std::vector<std::string>& seeds,
                                           const Secret& new_identity) {
    const bool is_in_other = membership_ && (membership_->cluster != wanted.cluster ||
                                             !membership_->key.same_as(wanted.key));
    if (is_in_other) {
        return fail(Errc::Conflict,
                    "this node is in another cluster than the seed; run 'shoal reset' first");
    }
    auto prepared = data_.mark_secured(wanted.cluster);
    if (prepared && !new_identity.empty()) prepared = data_.replace_identity(new_identity);
    if (!prepared) return fail(prepared.error());
    if (!membership_) return enter(std::move(wanted), seeds);
    if (new_identity.empty()) return look_for(seeds);
    drop_member();
    logs_.reset();
    keep_logs();
    const auto begun = become_member(std::move(wanted), read_lines(seeds_path()), Known::Before);
    if (begun) return look_for(seeds);
    events_.end(1, "cannot continue with the new identity: " + begun.error().detail);
    return fail(begun.error());
}

void Node::change_address(const std::string& address) {
    const auto kept = write_lines(data_.state_path() + "/address", address_lines(address, {}));
    if (!kept) return spdlog::warn("cannot change the address: {}", kept.error().detail);
    spdlog::info("the host's address has changed from {} to {}", advertised_.ip, address);
    Membership same{membership_.value().cluster, membership_->name, membership_->key.clone()};
    drop_member();
    logs_.reset();
    keep_logs();
    const auto begun = become_member(std::move(same), read_lines(seeds_path()), Known::Before);
    if (begun) return go_on_leaving();
    events_.end(1, "cannot continue at the new address: " + begun.error().detail);
}

// The releases that could read a backup cannot connect to the cluster any more.
void Node::secured(const ClusterId& cluster) {
    if (const auto marked = data_.mark_secured(cluster); !marked) {
        spdlog::warn("cannot record that the cluster has a member list: {}", marked.error().detail);
    }
    if (data_.format_backups().empty()) return;
    const auto deleted = data_.delete_format_backups();
    if (!deleted) return spdlog::warn("{}", deleted.error().detail);
    for (const auto& path : *deleted) {
        spdlog::info("deleted the unencrypted backup {}", path);
    }
}

std::string Node::state() const {
    if (!member_) return "idle";
    if (leaving_) return "leaving";
    const ClusterView& view = member_->cluster();
    if (view.trust().list().exclusion_of(view.self()) == Exclusion::Revoked) return "revoked";
    if (member_->peers().trust().is_excluded()) return "excluded";
    return member_->peers().joining() ? "joining" : "member";
}

// In the cluster already, and perhaps alone there: the first address was wrong, or all have
// changed.
Result<Node::Entered> Node::look_for(const std::vector<std::string>& seeds) {
    if (!seeds.empty()) {
        const bool founded = read_lines(seeds_path()).empty();
        const auto kept = founded ? Result<void>{} : write_lines(seeds_path(), seeds);
        if (!kept) return fail(kept.error());
        member_->peers().look_for(seeds);
    }
    return Entered{membership_->cluster, false};
}

Result<std::string> Node::token() const {
    if (!membership_) return fail(Errc::Unavailable, "this node is in no cluster");
    return make_token({membership_->cluster, membership_->key.clone()});
}

void Node::keep_logs() {
    // The keeper is made anew after a member has run, so it never reads a second ledger.
    const auto live = [this, position = std::uint64_t{0}]() mutable {
        if (!member_) return logs::LiveNews{};
        return logs::news_of(member_->cluster().ledger(), position);
    };
    logs_.emplace(loop_, logs::Keeper::Birth{.root = data_.log_path(),
                                             .live = live,
                                             .wall_ms = [this] { return clock_.wall().ms; },
                                             .keeping = {.disk_is_low = logs::disk_is_low}});
}

void Node::announce_restart() {
    if (member_) member_->announce_restart();
}

}  // namespace shoal::host

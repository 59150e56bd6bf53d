#include "node/host/core/node.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/base/utf8.h"
#include "node/base/version.h"
#include "node/host/core/own_address.h"
#include "node/host/core/peers.h"
#include "node/host/core/seeds.h"
#include "node/host/identity/token.h"
#include "node/host/identity/unfinished.h"
#include "node/host/net/advertise.h"
#include "node/host/runtime/fake_runtime.h"
#include "node/host/sys/files.h"

#include <spdlog/spdlog.h>

#include <array>
#include <filesystem>
#include <sstream>
#include <thread>
#include <unistd.h>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::chrono::seconds kLeaveAgain{1};

std::string host_name() {
    std::array<char, 256> text{};
    if (gethostname(text.data(), text.size() - 1) != 0) return "node";
    const std::string name = text.data();
    return is_utf8(name) ? name : "node";  // The kernel takes any bytes for a name.
}

// The host's, less a tenth for the host itself.
job::Resources host_capacity() {
    const auto cores = std::max(1U, std::thread::hardware_concurrency());
    const auto pages = static_cast<std::uint64_t>(std::max(0L, sysconf(_SC_PHYS_PAGES)));
    const auto page = static_cast<std::uint64_t>(std::max(0L, sysconf(_SC_PAGESIZE)));
    return {cores * 900, pages * page / 10 * 9};
}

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
    auto data = DataDirectory::open(options.data_dir);
    if (!data) return fail(data.error());
    if (const auto& migrated = data->migrated()) {
        spdlog::info(
            "{} was migrated from format {} to format {}; a backup is in {}, which can be deleted "
            "once no downgrade is planned",
            data->path(), migrated->from, migrated->to, migrated->backup);
    }
    if (!data->finished().empty()) spdlog::warn("{}", data->finished());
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

// Nobody would look after the shared ports and the tunnel of this host any more.
void Node::leave_network() {
    if (member_ && member_->runtime() != nullptr) member_->runtime()->serve({});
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

placement::NodeFacts Node::facts() const {
    auto capacity = host_capacity();
    if (options_.capacity.cpu_milli != 0) capacity.cpu_milli = options_.capacity.cpu_milli;
    if (options_.capacity.memory_bytes != 0) capacity.memory_bytes = options_.capacity.memory_bytes;
    return {.name = options_.name.empty() ? host_name() : options_.name,
            .zone = options_.zone,
            .version = build_version(),
            .labels = options_.labels,
            .capacity = capacity,
            .runtime = options_.runtime != RuntimeKind::None,
            .addresses = {advertised_},
            .privileged = options_.allow_privileged,
            .binds = options_.allow_bind,
            .level = kLevel,
            .routes = options_.runtime == RuntimeKind::Containerd &&
                      options_.network == NetworkKind::Bridge};
}

Member::MakeRuntimeFor Node::runtime_maker(const ClusterId& cluster,
                                           const std::shared_ptr<Disks>& disks) {
    if (options_.runtime == RuntimeKind::Fake) {
        return [this, cluster](Runtime::Report report,
                               const FetchBlob& /*fetch*/) -> Result<std::unique_ptr<Runtime>> {
            return std::make_unique<FakeRuntime>(
                loop_,
                FakeRuntime::Places{.file = data_.state_path() + "/fake-containers.json",
                                    .logs = data_.log_path(),
                                    .volumes = data_.volumes_path(cluster)},
                std::move(report));
        };
    }
    if (options_.runtime == RuntimeKind::None || !make_containerd_) return {};
    return [this, cluster, disks](Runtime::Report report, FetchBlob fetch) {
        // containerd and its shims have another working directory.
        const auto absolute = [](const std::string& path) {
            std::error_code ignored;
            return std::filesystem::absolute(path, ignored);
        };
        RuntimeBirth birth{.node = signer_->id(),
                           .socket = absolute(options_.containerd_socket),
                           .name_space = options_.containerd_namespace,
                           .log_path = absolute(data_.log_path()),
                           .volatile_path = absolute(options_.socket).parent_path(),
                           .bridged = options_.network == NetworkKind::Bridge,
                           .bridge_subnet = options_.bridge_subnet,
                           .service_subnet = options_.service_subnet,
                           .subnet_file = absolute(options_.data_dir) / "bridge-subnet",
                           .spool_path = absolute(data_.spool_path()),
                           .fetch_blob = std::move(fetch),
                           .volume_path = absolute(data_.volumes_path(cluster)),
                           .allow_bind = options_.allow_bind,
                           .agent_port = options_.port,
                           .forward_for_all = options_.allow_forwarding,
                           .disks = disks,
                           .tunnel_port = options_.tunnel_port,
                           .tunnel_keys = signer_->tunnel_keys()};
        return make_containerd_(loop_, std::move(birth), std::move(report));
    };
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
                        .disks = std::make_shared<Disks>(loop_.get_executor())};
    birth.make_runtime = runtime_maker(membership.cluster, birth.disks);
    auto member = Member::start(
        {loop_, clock_, *signer_, log_}, std::move(birth), membership.key,
        {.must_stop = [this](const membership::MustStop& why) { ended(why); },
         .relay = [this](const NodeId& from,
                         std::shared_ptr<Pipe> pipe) { events_.relay(from, std::move(pipe)); },
         .changed = [this](const std::string& key) { changes_.note(key); }});
    if (!member) return fail(member.error());
    member_ = std::move(*member);
    membership_ = std::move(membership);
    if (events_.observer.begin) events_.observer.begin(*member_);
    // An address that is guessed while the host lacks its usual one holds for this start alone.
    const bool told = is_told(options_.advertise) || is_told(options_.bind);
    if (before == std::vector{*address} || (!before.empty() && !told)) return {};
    if (const auto kept = write_lines(address_file, {*address}); !kept) {
        spdlog::warn("the next start will not know this node's address: {}", kept.error().detail);
    }
    return {};
}

// Written down only once it has worked, so that a port in use leaves the node idle.
Result<Node::Entered> Node::enter(Membership wanted, const std::vector<std::string>& seeds) {
    const ClusterId cluster = wanted.cluster;
    const Membership written{cluster, wanted.name, wanted.key.clone()};
    auto entered = data_.begin_entering();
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

Result<Node::Entered> Node::join(const std::vector<std::string>& seeds, std::string_view token) {
    auto parsed = parse_token(token);
    if (!parsed) return fail(parsed.error());
    for (const auto& seed : seeds) {
        if (const auto at = parse_host_port(seed, kDefaultPort); !at) return fail(at.error());
    }
    if (membership_) {
        if (membership_->cluster == parsed->cluster) {
            if (membership_->key.same_as(parsed->key)) return look_for(seeds);
            return fail(Errc::Conflict, "this node is in cluster " + to_hex(parsed->cluster) +
                                            " already, but with a different key than the token's; "
                                            "run 'shoal reset' first");
        }
        return fail(Errc::Conflict, "this node is in cluster " + to_hex(membership_->cluster) +
                                        ", the token is for cluster " + to_hex(parsed->cluster));
    }
    if (seeds.empty()) return fail(Errc::Malformed, "seeds: at least one HOST or HOST:PORT");
    return enter({parsed->cluster, "", std::move(parsed->key)}, seeds);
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

Result<std::vector<std::string>> Node::reset() {
    if (const auto count = member_ ? member_->cluster().ledger().all().size() : 0; count > 0) {
        return fail(Errc::Conflict,
                    "this node runs " + std::to_string(count) +
                        (count == 1 ? " replica" : " replicas") +
                        "; run 'shoal leave' to move its work to other nodes, or remove the jobs");
    }
    leave_network();
    drop_member();
    leaving_ = false;
    return clear();
}

// Leaving deletes all that this node holds of the cluster, so another node has to stay that holds
// it, too.
Result<void> Node::leave(bool now, Duration deadline) {
    if (!member_) return fail(Errc::Conflict, "this node is in no cluster");
    if (member_->cluster().is_last()) {
        return fail(Errc::Conflict,
                    "no other node would remain in the cluster, so its jobs and values would be "
                    "lost; `shoal reset` deletes them, once nothing runs");
    }
    leaving_ = true;
    const auto grace = std::chrono::duration_cast<std::chrono::milliseconds>(deadline).count();
    const auto noted =
        note_doing(data_.path(), Doing::Leaving, now ? "now" : std::to_string(grace));
    if (!noted)
        spdlog::warn("a restart would forget that this node leaves: {}", noted.error().detail);
    member_->leave(now, deadline, options_.drain_on_shutdown_ms);
    return {};
}

// An earlier process had begun to leave and did not finish. Waits for other members, since what is
// held here has to be handed over to them.
void Node::go_on_leaving() {
    const auto how = was_doing(data_.path(), Doing::Leaving);
    if (!how || !member_) return;
    if (!std::exchange(leaving_, true)) {
        spdlog::warn(
            "the agent exited while this node was leaving the cluster; it continues to leave");
    }
    leave_again_.set_in(kLeaveAgain, [this, how = *how] {
        if (!member_) return;
        if (member_->cluster().is_alone()) return go_on_leaving();
        const auto grace = parse_number<std::uint32_t>(how);
        member_->leave(how == "now", std::chrono::milliseconds{grace.value_or(30'000)},
                       options_.drain_on_shutdown_ms);
    });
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

Result<std::vector<std::string>> Node::clear() {
    logs_.reset();
    auto gone = data_.reset();
    keep_logs();
    return gone;
}

// All containers that may run here: each has a promise in the ledger until it is gone.
logs::Containers Node::promised() const {
    logs::Containers out;
    if (!member_) return out;
    for (const auto& [id, promise] : member_->cluster().ledger().all()) {
        out.insert(id);
    }
    return out;
}

void Node::announce_restart() {
    if (member_) member_->announce_restart();
}

void Node::ended(const membership::MustStop& why) {
    if (member_ && !why.twin && !promised().empty()) {
        spdlog::warn(
            "left the cluster although {} containers still run here: the runtime did not stop them",
            promised().size());
    }
    if (why.twin) {
        events_.end(1, "another process uses this node's identity, at " + to_string(why.other) +
                           "; that process keeps running, and this one stops. Was the disk cloned? "
                           "Delete identity.key on one of the two and join again");
        return;
    }
    leave_network();
    // All nodes are leaving at once, or the others have gone down meanwhile.
    if (member_->cluster().is_last()) {
        const auto stays = forget_doing(data_.path(), Doing::Leaving);
        if (!stays) spdlog::warn("the next start will leave again: {}", stays.error().detail);
        events_.end(1,
                    "left, but no other node of the cluster stayed: its jobs and values are kept "
                    "here, and the next start continues with them");
        return;
    }
    drop_member();
    const auto gone = clear();
    events_.end(gone ? 0 : 1, gone ? "" : gone.error().detail);
}

}  // namespace shoal::host

#include "node/agent/result_pack.h"

#include "node/agent/facts.h"
#include "node/base/ascii.h"
#include "node/base/wire.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::agent {
namespace {

constexpr std::uint32_t kSlotsPerPack = 256;

// The fields in which the claims of one batch usually differ.
struct PackedTask {
    static constexpr std::size_t kReleasedFields = 6;  // see fields_in_use()
    std::uint8_t offset = 0;                           // from the pack's first index
    placement::Epoch epoch = 0;
    std::uint16_t shape = 0;  // its position in PackBody::shapes
    std::uint64_t token = 0;
    std::int64_t since_ms = 0;    // relative to `since` of the task before
    std::int64_t started_ms = 0;  // relative to its own `since`
    std::vector<std::uint16_t> host_ports{};
    std::vector<placement::ServedPort> serves{};
};

auto fields(Is<PackedTask> auto& v) {
    return std::tie(v.offset, v.epoch, v.shape, v.token, v.since_ms, v.started_ms, v.host_ports,
                    v.serves);
}

struct PackBody {
    std::vector<Bytes> shapes{};  // encoded claims without the fields of a PackedTask
    std::vector<PackedTask> tasks{};
};

auto fields(Is<PackBody> auto& v) {
    return std::tie(v.shapes, v.tasks);
}

// These two wrap around, because a claim can have any time.
std::int64_t time_offset(WallTime time, WallTime base) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(time.ms) -
                                     static_cast<std::uint64_t>(base.ms));
}

WallTime time_at_offset(WallTime base, std::int64_t offset_ms) {
    return {static_cast<std::int64_t>(static_cast<std::uint64_t>(base.ms) +
                                      static_cast<std::uint64_t>(offset_ms))};
}

std::optional<placement::SlotId> first_slot_of_pack(std::string_view key) {
    if (!key.starts_with(kPackPrefix)) return std::nullopt;
    const auto rest = key.substr(kPackPrefix.size());
    const auto slash = rest.rfind('/');
    if (slash == std::string_view::npos) return std::nullopt;
    const auto index = parse_number<std::uint32_t>(rest.substr(slash + 1));
    const placement::SlotId slot{std::string{rest.substr(0, slash)}, index.value_or(0)};
    // Otherwise two packs could hold the same claim.
    return pack_key(slot) == key ? std::optional{slot} : std::nullopt;
}

}  // namespace

std::string pack_key(const placement::SlotId& slot) {
    const std::uint32_t first = slot.index - slot.index % kSlotsPerPack;
    return std::string{kPackPrefix} + slot.job + "/" + std::to_string(first);
}

Bytes encode_pack(const TaskResults& results) {
    PackBody body;
    WallTime previous{};
    for (const auto& [id, claim] : results) {
        placement::Claim shape = claim;
        shape.slot = {};
        shape.since = shape.started = {};
        PackedTask task{.offset = static_cast<std::uint8_t>(id.slot.index % kSlotsPerPack),
                        .epoch = std::exchange(shape.epoch, {}),
                        .token = std::exchange(shape.token, {}),
                        .since_ms = time_offset(claim.since, std::exchange(previous, claim.since)),
                        .started_ms = time_offset(claim.started, claim.since),
                        .host_ports = std::exchange(shape.host_ports, {}),
                        .serves = std::exchange(shape.serves, {})};
        Bytes encoded = placement::encode_claim(shape);
        const auto known = std::ranges::find(body.shapes, encoded);
        task.shape = static_cast<std::uint16_t>(known - body.shapes.begin());
        if (known == body.shapes.end()) body.shapes.push_back(std::move(encoded));
        body.tasks.push_back(std::move(task));
    }
    return wire::encode(body);
}

TaskResults decode_pack(std::string_view key, ByteView bytes) {
    const auto first = first_slot_of_pack(key);
    auto body = wire::decode<PackBody>(bytes, {.items = kPackedClaimsMax});
    if (!first || !body) return {};
    std::vector<placement::Claim> shapes;
    for (const Bytes& encoded : body->shapes) {
        if (encoded.size() > kPackedClaimBytesMax) return {};
        auto shape = placement::decode_claim(encoded);
        if (!shape) return {};
        shapes.push_back(std::move(*shape));
    }
    TaskResults out;
    WallTime previous{};
    for (PackedTask& task : body->tasks) {
        if (task.shape >= shapes.size()) return {};
        const placement::ContainerId id{{first->job, first->index + task.offset}, task.epoch};
        placement::Claim& claim = out[id] = shapes[task.shape];
        claim.slot = id.slot;
        claim.epoch = id.epoch;
        claim.token = task.token;
        claim.since = previous = time_at_offset(previous, task.since_ms);
        claim.started = time_at_offset(claim.since, task.started_ms);
        claim.host_ports = std::move(task.host_ports);
        claim.serves = std::move(task.serves);
    }
    return out;
}

}  // namespace shoal::agent

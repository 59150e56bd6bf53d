#include "node/images/records.h"

#include "node/agent/facts.h"
#include "node/api/default_registry.h"
#include "node/api/image_name.h"
#include "node/base/wire.h"
#include "node/job/pod.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace shoal::host::images {
namespace {

constexpr std::int64_t kBytesMax = std::int64_t{1} << 50U;
// Docker builds 127 layers at most. Of an image with more, the sum has to do.
constexpr std::size_t kPartsMax = 160;
constexpr std::size_t kArchitecturesMax = 16;

bool is_image_key(std::string_view key) {
    return key.starts_with(agent::kImagePrefix);
}

// The images that a job had before its containers were last changed; none if that is not known any
// more.
std::vector<std::string> images_before(const ClusterView& cluster, const job::Spec& now) {
    const auto* held = cluster.store().map().held(std::string{agent::kJobPrefix} + now.name);
    if (held == nullptr) return {};
    const auto& versions = held->versions;
    // Generations rise from parent to child, so this ends.
    for (auto at = versions.find(held->winner); at != versions.end();
         at = versions.find(at->second.parent)) {
        if (at->second.tombstone) return {};
        const auto spec = job::decode(at->second.body.view());
        if (!spec) return {};
        if (spec->template_gen != now.template_gen) return job::pod_images(spec->container);
    }
    return {};
}

std::vector<ImagePart> parts_of(const HeldImage& image) {
    std::vector<ImagePart> out;
    if (image.blobs.size() > kPartsMax) return out;
    for (const auto& [digest, size] : image.blobs) {
        const auto hex = digest.substr(digest.find(':') + 1, 16);
        ImagePart part{.size = size};
        std::from_chars(hex.data(), hex.data() + hex.size(), part.id, 16);
        out.push_back(part);
    }
    return out;
}

}  // namespace

ImageRecord record_of(const HeldImage& image) {
    const auto& target = image.target;
    return {.digest = target.digest,
            .media_type = target.media_type,
            .size = target.size,
            .total = image.total,
            .exposed = image.exposed,
            .volumes = image.volumes,
            .parts = parts_of(image),
            .architectures = image.architectures};
}

Blob encode_record(const ImageRecord& record) {
    return Blob{wire::encode(record)};
}

Result<ImageRecord> decode_record(ByteView bytes) {
    auto record = wire::decode<ImageRecord>(bytes);
    if (!record) return record;
    const bool sane =
        api::is_digest(record->digest) && record->size > 0 &&
        record->size <= static_cast<std::int64_t>(oci::kDocumentMax) && record->total >= 0 &&
        record->total <= kBytesMax && record->media_type.size() <= 255 &&
        record->exposed.size() <= job::kPortsMax && record->volumes.size() <= job::kMountsMax &&
        record->parts.size() <= kPartsMax && record->architectures.size() <= kArchitecturesMax;
    if (!sane) return fail(Errc::Malformed, "an invalid image record");
    return record;
}

std::string image_key(std::string_view name_or_digest) {
    return std::string{agent::kImagePrefix} + std::string{name_or_digest};
}

std::string key_of_name(const ClusterView& cluster, const std::string& name) {
    const auto is_there = [&](const std::string& key) {
        const auto* version = cluster.store().find(key);
        return version != nullptr && !version->tombstone;
    };
    auto key = image_key(name);
    if (is_there(key) || api::place_of(name).host != api::kDefaultRegistry) return key;
    for (const auto registry : {api::kDefaultRegistry, api::kDefaultRegistryOfOld}) {
        auto older = image_key(std::string{registry} + "/" + name);
        if (is_there(older)) return older;
    }
    return key;
}

std::optional<ImageRecord> named(const ClusterView& cluster, const std::string& name) {
    const auto* version = cluster.store().find(key_of_name(cluster, name));
    if (version == nullptr || version->tombstone) return std::nullopt;
    auto record = decode_record(version->body.view());
    if (!record) return std::nullopt;
    return std::move(*record);
}

bool is_from_registry(const ClusterView& cluster, const std::string& pinned) {
    const auto exact = named(cluster, pinned);
    const auto by_tag = exact ? exact : named(cluster, pinned.substr(0, pinned.find('@')));
    return by_tag && by_tag->pulled;
}

NodeId author_of(const ClusterView& cluster, const std::string& pinned) {
    const auto* exact = cluster.store().find(key_of_name(cluster, pinned));
    const auto* version =
        exact != nullptr
            ? exact
            : cluster.store().find(key_of_name(cluster, pinned.substr(0, pinned.find('@'))));
    return version == nullptr ? NodeId{} : version->author;
}

std::set<NodeId> logged_in(const ClusterView& cluster, const std::string& host) {
    const auto key = std::string{agent::kLoginPrefix} + host;
    const auto says_so = [&](const store::OriginLog& log) {
        const auto found = log.records().find(key);
        return found != log.records().end() && !found->second.record.tombstone;
    };
    std::set<NodeId> out;
    if (says_so(cluster.store().own_log())) out.insert(cluster.self());
    for (const auto& [node, log] : cluster.store().logs()) {
        const auto member = cluster.membership().find(node);
        const bool left = member && member->standing == Standing::Left;
        if (!left && says_so(log)) out.insert(node);
    }
    return out;
}

std::vector<NamedImage> all_named(const ClusterView& cluster) {
    std::vector<NamedImage> out;
    const auto& map = cluster.store().map();
    for (auto at = map.all().lower_bound(std::string{agent::kImagePrefix});
         at != map.all().end() && is_image_key(at->first); ++at) {
        const auto* version = map.find(at->first);
        if (version == nullptr || version->tombstone) continue;
        auto record = decode_record(version->body.view());
        if (!record) continue;
        out.push_back(
            {at->first.substr(agent::kImagePrefix.size()), std::move(*record), version->wall});
    }
    return out;
}

std::map<NodeId, std::int64_t> disk_use(const ClusterView& cluster) {
    std::map<NodeId, std::int64_t> out;
    std::map<NodeId, std::set<std::uint64_t>> seen;
    for (const auto& [node, record] : all_held(cluster)) {
        if (record.parts.empty()) out[node] += record.total;
        for (const auto& part : record.parts) {
            if (seen[node].insert(part.id).second) out[node] += part.size;
        }
    }
    return out;
}

std::vector<ImageRecord> held_in(const store::OriginLog& log) {
    std::vector<ImageRecord> out;
    const auto& records = log.records();
    for (auto at = records.lower_bound(std::string{agent::kImagePrefix});
         at != records.end() && is_image_key(at->first); ++at) {
        const auto& fact = at->second.record;
        if (fact.tombstone) continue;
        auto record = decode_record(fact.value.view());
        if (record && image_key(record->digest) == at->first) out.push_back(std::move(*record));
    }
    return out;
}

std::vector<Holder> all_held(const ClusterView& cluster) {
    std::vector<Holder> out;
    const auto take = [&](const NodeId& node, const store::OriginLog& log) {
        for (auto& record : held_in(log)) {
            out.push_back({node, std::move(record)});
        }
    };
    take(cluster.self(), cluster.store().own_log());
    for (const auto& [node, log] : cluster.store().logs()) {
        const auto member = cluster.membership().find(node);
        if (!member || member->standing != Standing::Left) take(node, log);
    }
    return out;
}

// Each log has it under one key: lists of all images ask this of every one.
std::vector<Holder> holders_of(const ClusterView& cluster, const std::string& digest) {
    std::vector<Holder> out;
    const auto look = [&, key = image_key(digest)](const NodeId& node,
                                                   const store::OriginLog& log) {
        const auto found = log.records().find(key);
        if (found == log.records().end() || found->second.record.tombstone) return;
        auto record = decode_record(found->second.record.value.view());
        if (record && record->digest == digest) out.push_back({node, std::move(*record)});
    };
    look(cluster.self(), cluster.store().own_log());
    for (const auto& [node, log] : cluster.store().logs()) {
        const auto member = cluster.membership().find(node);
        if (!member || member->standing != Standing::Left) look(node, log);
    }
    return out;
}

std::optional<ImageRecord> told_of(const ClusterView& cluster, std::string_view digest) {
    for (auto& holder : all_held(cluster)) {
        if (holder.record.digest == digest) return std::move(holder.record);
    }
    for (auto& image : all_named(cluster)) {
        if (image.record.digest == digest) return std::move(image.record);
    }
    return std::nullopt;
}

std::optional<job::Architectures> architectures_of(const ClusterView& cluster,
                                                   std::string_view digest) {
    job::Architectures out;
    const auto add = [&](const ImageRecord& record) {
        if (record.digest != digest) return;
        for (const auto& architecture : job::or_amd64(record.architectures)) {
            job::add_architecture(out, architecture);
        }
    };
    for (const auto& holder : holders_of(cluster, std::string{digest})) {
        add(holder.record);
    }
    for (const auto& image : all_named(cluster)) {
        add(image.record);
    }
    if (out.empty()) return std::nullopt;
    return out;
}

std::vector<std::string> jobs_using(const ClusterView& cluster, std::string_view digest) {
    std::vector<std::string> out;
    const auto has_digest = [&](const std::string& image) {
        return api::digest_in(image) == digest;
    };
    for (const auto& [name, job] : cluster.view().jobs) {
        if (job.spec && std::ranges::any_of(job::pod_images(job.spec->container), has_digest)) {
            out.push_back(name);
        }
    }
    return out;
}

std::set<std::string> images_of_job(const ClusterView& cluster, const placement::JobView& job) {
    std::set<std::string> out;
    const auto add = [&](const std::vector<std::string>& images) {
        out.insert(images.begin(), images.end());
    };
    if (job.marked) add(job::pod_images(job.marked->container));
    if (const auto& other = job.release.alternative) add(job::pod_images(other->container));
    if (job.spec) {
        add(job::pod_images(job.spec->container));
        add(images_before(cluster, *job.spec));
        // A rollback needs the last good image, and `resume` needs the one that has failed.
        const auto* wish = cluster.view().wish(job.spec->name);
        add(job::pod_images(wish->container));
        if (wish->before) add(job::pod_images(wish->before->container));
    }
    std::erase_if(out, [](const std::string& image) { return api::digest_in(image).empty(); });
    return out;
}

std::set<std::string> images_of_jobs(const ClusterView& cluster) {
    std::set<std::string> out;
    for (const auto& [name, job] : cluster.view().jobs) {
        out.merge(images_of_job(cluster, job));
    }
    return out;
}

std::set<std::string, std::less<>> digests_in_use(const ClusterView& cluster) {
    return digests_in_use(cluster, images_of_jobs(cluster));
}

std::set<std::string, std::less<>> digests_in_use(const ClusterView& cluster,
                                                  const std::set<std::string>& of_jobs) {
    std::set<std::string, std::less<>> out;
    for (const auto& image : of_jobs) {
        out.emplace(api::digest_in(image));
    }
    for (const auto& [id, promise] : cluster.ledger().all()) {
        for (const auto& image : job::pod_images(promise.spec.container)) {
            out.emplace(api::digest_in(image));
        }
    }
    return out;
}

}  // namespace shoal::host::images

#include "node/images/retention.h"

#include "node/agent/release_records.h"
#include "node/api/image_name.h"
#include "node/job/pod.h"
#include "store/capacity.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace shoal::host::images {
namespace {

constexpr std::size_t kUnusedTagsKept = 3;
constexpr std::int64_t kPulledTagKeptMs = std::int64_t{7} * 86'400'000;

std::string repository_of(const std::string& name) {
    const auto place = api::place_of(name.substr(0, name.find('@')));
    return place.host + "/" + place.repository;
}

// What the own log would use with a certain choice of images.
struct LogUse {
    std::size_t keys = 0;
    std::size_t bytes = 0;

    [[nodiscard]] LogUse with(const ImageRecord& record) const {
        return {keys + 1, bytes + store::weight(image_key(record.digest), encode_record(record))};
    }

    [[nodiscard]] bool is_within(const store::OwnLog::Limits& limits, std::size_t percent) const {
        return keys * 100 <= limits.live_keys * percent &&
               bytes * 100 <= limits.live_bytes * percent;
    }
};

LogUse use_without_images(const store::OriginLog& log) {
    LogUse out{log.live_keys(), log.live_weight()};
    for (auto at = log.records().lower_bound(image_key(""));
         at != log.records().end() && at->first.starts_with(agent::kImagePrefix); ++at) {
        if (at->second.record.tombstone) continue;
        --out.keys;
        out.bytes -= store::weight(at->first, at->second.record.value);
    }
    return out;
}

// An image without a name counts as new, because a load writes the name last.
void sort_newest_first(const ClusterView& cluster, std::vector<ImageRecord>& records) {
    std::map<std::string, std::int64_t> named_at;
    for (const auto& image : all_named(cluster)) {
        auto& at = named_at[image.record.digest];
        at = std::max(at, image.at.ms);
    }
    std::ranges::sort(records, std::greater{}, [&](const ImageRecord& record) {
        const auto at = named_at[record.digest];
        return std::tuple{at == 0, at, std::string_view{record.digest}};
    });
}

}  // namespace

std::vector<NamedImage> unused_names(const ClusterView& cluster) {
    auto images = agent::recorded_images(cluster.store());
    std::ranges::copy(images_of_jobs(cluster), std::back_inserter(images));
    // These include the images that a node without a runtime could not pin.
    for (const auto& [name, job] : cluster.view().jobs) {
        if (!job.spec) continue;
        std::ranges::copy(job::pod_images(job.spec->container), std::back_inserter(images));
    }
    auto digests = digests_in_use(cluster);
    std::set<std::string> keys;
    for (const auto& text : images) {
        const auto image = api::parse_image_name(text);
        if (!image) continue;
        digests.insert(image->digest);
        // A tag that has moved on still tells whether its former images can be pulled.
        keys.insert(key_of_name(cluster, image->name));
    }
    auto out = all_named(cluster);
    std::erase_if(out, [&](const NamedImage& image) {
        return digests.contains(image.record.digest) || keys.contains(image_key(image.name));
    });
    return out;
}

std::vector<NamedImage> superseded_names(const ClusterView& cluster, const std::string& name,
                                         WallTime now) {
    auto out = unused_names(cluster);
    std::erase_if(out, [&, repository = repository_of(name)](const NamedImage& image) {
        return !image.record.pulled || image.at.ms > now.ms - kPulledTagKeptMs ||
               repository_of(image.name) != repository;
    });
    std::ranges::sort(out, {}, &NamedImage::at);
    out.resize(out.size() - std::min(out.size(), kUnusedTagsKept));
    return out;
}

std::vector<ImageRecord> records_to_publish(const ClusterView& cluster,
                                            const std::vector<HeldImage>& held,
                                            const std::vector<std::string>& released) {
    constexpr std::size_t kReleasedPercent = 66;
    constexpr std::size_t kUnusedPercent = 50;
    const auto limits = store::capacity_of(cluster.store()).log;
    LogUse use = use_without_images(cluster.store().own_log());
    LogUse with_all = use;
    std::vector<ImageRecord> rest;
    for (const auto& image : held) {
        with_all = with_all.with(rest.emplace_back(record_of(image)));
    }
    if (with_all.is_within(limits, kUnusedPercent)) return rest;

    sort_newest_first(cluster, rest);
    const auto of_jobs = digests_in_use(cluster);
    std::set<std::string_view> of_releases;
    for (const auto& image : released) {
        of_releases.insert(api::digest_in(image));
    }
    std::vector<ImageRecord> out;
    const auto choose = [&](const auto& is_chosen) {
        std::erase_if(rest, [&](const ImageRecord& record) {
            if (!is_chosen(record)) return false;
            use = use.with(out.emplace_back(record));
            return true;
        });
    };
    choose([&](const ImageRecord& one) { return of_jobs.contains(one.digest); });
    choose([&](const ImageRecord& one) {
        return of_releases.contains(one.digest) &&
               use.with(one).is_within(limits, kReleasedPercent);
    });
    choose([&](const ImageRecord& one) { return use.with(one).is_within(limits, kUnusedPercent); });
    return out;
}

}  // namespace shoal::host::images

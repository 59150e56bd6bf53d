#include "node/host/features/images/naming.h"

#include "node/access/shared_names.h"
#include "node/api/image_name.h"
#include "node/images/retention.h"
#include "node/platform/sys/secret.h"

#include <memory>
#include <utility>

namespace shoal::host {
namespace {

class Naming : public std::enable_shared_from_this<Naming> {
public:
    using Done = std::function<void(Result<void>)>;

    Naming(Member& member, WallTime wall, std::vector<ImageMeaning> names, Done done)
        : member_(member), wall_(wall), names_(std::move(names)), done_(std::move(done)) {}

    void next() {
        if (names_.empty()) return done_({});
        const auto& one = names_.back();
        member_.write({.key = images::key_of_name(member_.cluster(), one.name),
                       .body = images::encode_record(one.record),
                       .submission = {random_u64(), random_u64()},
                       .wall = wall_},
                      [self = shared_from_this()](const store::WriteDone& written) {
                          self->written(written);
                      });
    }

private:
    void written(const store::WriteDone& done) {
        if (done.outcome != store::WriteOutcome::Done) {
            return done_(fail(Errc::Full, "the image is here, and its name '" + names_.back().name +
                                              "' could not be written: " + done.why));
        }
        if (const auto& one = names_.back(); one.record.pulled) {
            // After a failure, the next pull tries again.
            remove_unused_names(member_,
                                images::superseded_names(member_.cluster(), one.name, wall_),
                                [](const Result<void>& /*removed*/) {});
        }
        names_.pop_back();
        next();
    }

    Member& member_;
    WallTime wall_;
    std::vector<ImageMeaning> names_;
    Done done_;
};

access::ImageUse image_use(const ClusterView& cluster, const std::string& name,
                           const images::ImageRecord& record) {
    return {.name = name,
            .from_registry = record.pulled,
            .projects = record.projects,
            .jobs = images::jobs_using(cluster, record.digest)};
}

}  // namespace

Result<void> check_image_name(const ClusterView& cluster, const Caller& caller,
                              const std::string& name) {
    if (caller.grant.is_admin()) return {};
    const auto record = images::named(cluster, name);
    if (record) return access::check_image_change(caller.grant, image_use(cluster, name, *record));
    const auto wanted = api::place_of(name);
    std::vector<access::ImageUse> other_tags;
    for (const auto& other : images::all_named(cluster)) {
        const auto place = api::place_of(other.name);
        if (place.host != wanted.host || place.repository != wanted.repository) continue;
        other_tags.push_back(image_use(cluster, other.name, other.record));
    }
    return access::check_new_image_name(caller.grant, cluster.view(), name, other_tags);
}

void write_names(Member& member, WallTime wall, std::vector<ImageMeaning> names,
                 std::function<void(Result<void>)> done) {
    std::make_shared<Naming>(member, wall, std::move(names), std::move(done))->next();
}

void remove_unused_names(Member& member, const std::vector<images::NamedImage>& names,
                         const std::function<void(Result<void>)>& done) {
    const auto& cluster = member.cluster();
    if (!cluster.settled() || !cluster.view().reaches_half()) {
        return done(fail(
            Errc::Unavailable,
            "this node has just started or reaches too few nodes to know which images are unused"));
    }
    if (names.empty()) return done({});
    const auto unanswered = std::make_shared<std::size_t>(names.size());
    const auto result = std::make_shared<Result<void>>();
    const auto written = [unanswered, result, done](const store::WriteDone& one) {
        if (one.outcome != store::WriteOutcome::Done) {
            *result = fail(Errc::Io, "the name of an image could not be removed: " + one.why);
        }
        if (--*unanswered == 0) done(*result);
    };
    for (const auto& image : names) {
        const auto key = images::image_key(image.name);
        // Nodes that delete the same version make one write, so they cause no conflict.
        const SubmissionId submission{cluster.store().map().held(key)->winner, 1};
        member.write({.key = key, .submission = submission, .wall = member.clock().wall()},
                     written);
    }
}

}  // namespace shoal::host

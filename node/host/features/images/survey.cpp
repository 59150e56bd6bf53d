#include "node/host/features/images/survey.h"

#include "node/api/shell_word.h"
#include "node/host/core/member_images.h"
#include "node/host/core/node_names.h"
#include "node/images/tag_checker.h"
#include "placement/rules/platforms.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

namespace shoal::host {
namespace {

struct SurveyRow : api::ImageStatus {
    job::Architectures architectures{};  // of the nodes that could run the job
};

// Returns false if only the registry can tell.
bool judge_without_registry(const ClusterView& cluster, const api::ImageName& image,
                            SurveyRow& row) {
    if (image.digest.empty()) {
        row.detail = "the job was stored without a digest";
        return true;
    }
    if (api::place_of(image.name).tag.empty()) {
        row.state = "pinned";
        return true;
    }
    if (images::is_from_registry(cluster, api::pinned(image.name, image.digest))) return false;
    const auto named = images::named(cluster, image.name);
    if (named && named->digest != image.digest) {
        row.state = "outdated";
        row.latest = named->digest;
        row.detail = "another image was loaded or built under this name";
        return true;
    }
    // An image that was imported into containerd may have no name.
    const auto is_pulled = [&](const images::NamedImage& other) {
        return other.record.digest == image.digest && other.record.pulled;
    };
    if (!named && (!images::told_of(cluster, image.digest) ||
                   std::ranges::any_of(images::all_named(cluster), is_pulled))) {
        return false;
    }
    row.state = "local";
    return true;
}

void judge_by_tag(const images::TagStatus& tag, SurveyRow& row) {
    row.latest = tag.digest;
    row.state = row.latest == row.digest ? "current" : "outdated";
    std::size_t used = 0;
    std::size_t same = 0;
    for (const auto& [architecture, manifest] : tag.before) {
        if (!job::has_architecture(row.architectures, architecture)) continue;
        ++used;
        if (!tag.now.contains(architecture)) {
            row.detail = "the new image has no variant for " + job::platform_name(architecture);
        } else if (tag.now.at(architecture) == manifest) {
            ++same;
        }
    }
    if (used == 0 || same < used) return;
    row.state = "current";
    row.detail = "the tag has changed only for other platforms";
}

class ImageSurvey : public std::enable_shared_from_this<ImageSurvey> {
public:
    ImageSurvey(Member& member, SurveyScope scope, SurveyDone done)
        : member_(member), scope_(std::move(scope)), done_(std::move(done)) {
        const auto& view = member.cluster().view();
        for (const auto& [name, known] : view.jobs) {
            const job::Spec* spec = view.spec(name);
            if (spec == nullptr || !scope_.covers(name)) continue;
            add_row(*spec, "", spec->container.image);
            for (const auto& container : spec->container.containers) {
                add_row(*spec, container.name, container.image);
            }
        }
    }

    void check_next() {
        while (!unchecked_.empty()) {
            current_ = unchecked_.extract(unchecked_.begin());
            const auto host = api::place_of(current_.key()).host;
            if (failures_[host] < kFailuresMax) return check_at(host);
            for (const auto index : current_.mapped()) {
                rows_[index].detail = "not checked, because " + host + " has just failed";
            }
        }
        for (SurveyRow& row : rows_) {
            if (row.state != "outdated") row.command.clear();
        }
        done_({rows_.begin(), rows_.end()});
    }

private:
    static constexpr int kFailuresMax = 2;

    void add_row(const job::Spec& spec, const std::string& container, std::string pinned) {
        const ClusterView& cluster = member_.cluster();
        auto image = api::parse_image_name(pinned).value_or(api::ImageName{.name = pinned});
        const auto named = images::named(cluster, image.name).value_or(images::ImageRecord{});
        const bool is_imported = named.digest == image.digest && api::is_digest(named.origin);
        if (is_imported) {
            image.digest = named.origin;
            pinned = api::pinned(image.name, image.digest);
        }
        if (!scope_.image.empty() && pinned != scope_.image) return;
        SurveyRow row{{.job = spec.name,
                       .container = container,
                       .image = image.name,
                       .digest = image.digest,
                       .state = "unknown",
                       .command = spec.hooks.revision != 0 ? "shoal up --pull"
                                                           : "shoal restart --pull " + spec.name},
                      job::allowed_architectures(spec.constraints,
                                                 placement::node_architectures(cluster.view()))};
        if (is_imported) row.command = "shoal up --pull";
        if (is_imported || !judge_without_registry(cluster, image, row))
            unchecked_[pinned].push_back(rows_.size());
        rows_.push_back(std::move(row));
    }

    // Only two nodes store a login, and it never leaves them.
    void check_at(const std::string& host) {
        const ClusterView& cluster = member_.cluster();
        const auto keepers = images::logged_in(cluster, host);
        const auto keeper = std::ranges::find_if(
            keepers, [&](const NodeId& node) { return cluster.view().is_present(node); });
        if (!scope_.image.empty() || keepers.contains(cluster.self()) || keeper == keepers.end()) {
            return check_here(host);
        }
        http::Request request{.method = "GET", .path = api::kListOutdatedImages.path};
        request.query["image"] = current_.key();
        member_.peers().ask(
            *keeper, request,
            [self = shared_from_this(), host,
             node = display_name(cluster, *keeper)](const Result<http::Response>& got) {
                if (!got || got->status != 200) return self->check_here(host);
                self->take_rows(node, got->body);
                self->continue_after(host);
            });
    }

    void take_rows(const std::string& node, const std::string& body) {
        std::map<std::string, api::ImageStatus> by_job;
        for (const auto& item : nlohmann::ordered_json::parse(body, nullptr, false)) {
            const auto theirs = api::read_response<api::ImageStatus>(item);
            by_job[theirs.job] = theirs;
        }
        for (const auto index : current_.mapped()) {
            SurveyRow& row = rows_[index];
            const auto theirs = by_job.find(row.job);
            row.detail = "node " + node + " has the login, but not yet this version of the job";
            if (theirs == by_job.end()) continue;
            row.state = theirs->second.state;
            row.latest = theirs->second.latest;
            row.detail = theirs->second.detail;
            row.command += " --node " + api::shell_word(node);
        }
    }

    void check_here(const std::string& host) {
        member_.images().supply().puller().check_tag(
            current_.key(),
            [self = shared_from_this(), host](const Result<images::TagStatus>& tag) {
                for (const auto index : self->current_.mapped()) {
                    SurveyRow& row = self->rows_[index];
                    if (tag) {
                        judge_by_tag(*tag, row);
                        continue;
                    }
                    if (tag.error().code == Errc::Unavailable) row.state = "unreachable";
                    row.detail = tag.error().detail;
                }
                self->continue_after(host);
            });
    }

    void continue_after(const std::string& host) {
        const bool has_failed = rows_[current_.mapped().front()].state == "unreachable";
        failures_[host] = has_failed ? failures_[host] + 1 : 0;
        check_next();
    }

    Member& member_;
    SurveyScope scope_;
    SurveyDone done_;
    std::vector<SurveyRow> rows_;
    std::map<std::string, std::vector<std::size_t>> unchecked_;  // rows by their pinned image
    decltype(unchecked_)::node_type current_;
    std::map<std::string, int> failures_;  // in a row, by registry
};

}  // namespace

void survey_images(Member& member, SurveyScope scope, SurveyDone done) {
    std::make_shared<ImageSurvey>(member, std::move(scope), std::move(done))->check_next();
}

}  // namespace shoal::host

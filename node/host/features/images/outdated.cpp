#include "node/host/features/images/outdated.h"

#include "node/host/features/images/survey.h"
#include "node/host/router/answers.h"
#include "node/job/names.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::host {
namespace {

constexpr std::chrono::hours kTagsCheckedEvery{6};
constexpr std::size_t kOpenSurveysMax = 2;  // Each can occupy one of the threads that pull.

bool checks_tags_for_cluster(const placement::View& view) {
    return view.reaches_half() && std::ranges::none_of(view.peers, [&](const auto& peer) {
               return peer.first < view.self && present(peer.second.standing);
           });
}

// A message identifies its alert, so it depends only on the job and the new images.
placement::OutdatedImages outdated_messages(const std::vector<api::ImageStatus>& rows) {
    constexpr std::size_t kShortDigest = 19;
    placement::OutdatedImages out;
    for (const auto& row : rows) {
        if (row.state == "unknown" || row.state == "unreachable") {
            spdlog::warn("cannot check the image of {}: {}", row.job, row.detail);
        }
        if (row.state != "outdated") continue;
        auto& text = out.messages[row.job];
        text += text.empty() ? row.job + " can be updated (shoal image outdated): " : ", ";
        text += fmt::format("{} is now {}", row.image, row.latest.substr(0, kShortDigest));
    }
    return out;
}

}  // namespace

void OutdatedReports::list(const CallOf<api::kListOutdatedImages>& call) {
    if (open_requests_ >= kOpenSurveysMax) {
        return call.respond(
            error(Errc::Unavailable, "this node is already checking images; retry later"));
    }
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    SurveyScope scope{
        [grant = call.caller.grant](const auto& job) { return grant.covers_job(job); }};
    scope.image = query->image;
    ++open_requests_;
    survey_images(call.member(), std::move(scope), [this, reply = call.reply](auto rows) {
        --open_requests_;
        reply(std::move(rows));
    });
}

void OutdatedReports::check_for_alerts(Member& member) {
    const auto& view = member.cluster().view();
    std::vector<placement::Webhook> subscribers;
    for (const auto& [name, webhook] : view.webhooks) {
        if (webhook.subscribes(placement::AlertKind::ImageOutdated)) subscribers.push_back(webhook);
    }
    const bool is_due = member.clock().now() >= next_check_ || subscribers != subscribers_;
    if (subscribers.empty() || !is_due || is_checking_) return;
    if (!member.cluster().settled() || !checks_tags_for_cluster(view)) return;
    subscribers_ = std::move(subscribers);
    next_check_ = member.clock().now() + kTagsCheckedEvery;
    is_checking_ = true;
    const auto is_watched = [this](const std::string& name) {
        return std::ranges::any_of(subscribers_, [&](const auto& webhook) {
            return webhook.project.empty() || webhook.project == job::project_of(name);
        });
    };
    survey_images(member, {is_watched}, [this, &member](const auto& rows) {
        is_checking_ = false;
        member.publish({.outdated_images = outdated_messages(rows)});
    });
}

}  // namespace shoal::host

#include "node/host/features/images/pulls.h"

#include "node/api/image_name.h"
#include "node/base/cause.h"
#include "node/host/core/member_images.h"
#include "node/host/features/images/login_json.h"
#include "node/host/features/images/naming.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/pod.h"
#include "node/os/architecture.h"
#include "node/platform/sys/secret.h"
#include "placement/rules/platforms.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace shoal::host {
namespace {

using std::chrono::steady_clock;

constexpr std::ptrdiff_t kOpenMax = 32;
constexpr std::size_t kKnownMax = 4096;  // those that have ended included
// Longer than any client pauses between two questions.
constexpr std::chrono::minutes kRemembered{15};

Result<images::PullWish> wish_in(const api::NewPull& body) {
    if (const auto name = api::parse_image_name(body.image); !name) return fail(name.error());
    if (!body.login) return images::PullWish{body.image, std::nullopt, body.insecure};
    auto login = parse_login(*body.login);
    if (!login) return fail(login.error());
    login->from_request = true;
    return images::PullWish{body.image, std::move(*login), body.insecure};
}

Error unknown_here(const api::ImageName& image, const Error& why) {
    const auto name = kept_name(image);
    return {Errc::NotFound,
            "no node of this cluster has an image '" + name + "', and " + why.detail};
}

images::PullWish for_unknown_image(images::PullWish wish) {
    if (const auto image = api::parse_image_name(wish.image)) {
        wish.last_resort =
            "to load it from an archive: shoal image load FILE --name " + image->name;
    }
    return wish;
}

// What the image means by all that is known without its registry; empty: nothing is. A node that
// only pretends to run containers needs no image.
void know(Member& member, const std::string& image, const Images::Done<std::string>& done) {
    if (member.images().pretends()) return done(image);
    auto* keeper = member.images().keeper();
    if (keeper == nullptr) return done(images::pinned_by_name(member.cluster(), image));
    keeper->resolve(image, [done](Result<std::string> known) {
        const bool unknown = !known && known.error().code == Errc::NotFound;
        done(unknown ? Result<std::string>{std::string{}} : std::move(known));
    });
}

// A digest needs no registry to mean something, and a node without containers cannot know what
// others have.
Result<std::string> without_registry(const Member& member, const std::string& written,
                                     const Error& why) {
    if (member.images().keeper() == nullptr) return written;
    const auto image = api::parse_image_name(written);
    const bool may_pass = why.code == Errc::Unavailable || why.code == Errc::TimedOut;
    if (may_pass && !image->digest.empty()) return kept_name(*image);
    return fail(unknown_here(*image, why));
}

// An image that no node can run gets no name, and is not downloaded.
Result<void> check_pulled(const Member& member, const std::string& name,
                          const images::ImageRecord& record) {
    job::Spec spec;
    spec.container.image = name;
    spec.container.architectures = record.architectures;
    return placement::check_platform(member.cluster().view(), spec);
}

// This node is the first to have it, so that others need no registry. If the image has no variant
// for this node, it gets one for the others.
void fetch_here(Member& member, const std::string& pinned, const job::Architectures& variants,
                const std::function<void(Result<void>)>& done) {
    auto* images = member.images().store();
    if (images == nullptr) return done({});
    const bool is_native = job::has_architecture(variants, os::architecture());
    images->get(
        pinned, is_native ? os::architecture() : variants.front(), [] { return true; },
        [&member, done](Result<void> here) {
            if (!here) return done(std::move(here));
            member.images().keeper()->look([done] { done({}); });
        });
}

}  // namespace

std::string kept_name(const api::ImageName& image) {
    return image.digest.empty() ? image.name : api::pinned(image.name, image.digest);
}

void pin_images(Member& member, job::Template pod, const Images::Done<job::Template>& done,
                std::size_t index) {
    if (index > pod.containers.size()) return done(std::move(pod));
    const images::PullWish wish{.image = job::pod_images(pod)[index]};
    find_image(member, wish, member.clock().wall(),
               [&member, pod = std::move(pod), done, index](Result<std::string> pinned) mutable {
                   if (!pinned) return done(fail(pinned.error()));
                   (index == 0 ? pod.image : pod.containers[index - 1].image) = std::move(*pinned);
                   pin_images(member, std::move(pod), done, index + 1);
               });
}

void find_image(Member& member, const images::PullWish& wish, WallTime wall,
                Images::Done<std::string> done) {
    know(member, wish.image, [&member, wish, wall, done](const Result<std::string>& known) {
        if (!known || !known->empty()) return done(known);
        const auto name_it = [&member, wish, wall, done](Result<images::ImageRecord> found) {
            if (!found) return done(without_registry(member, wish.image, found.error()));
            const auto image = api::parse_image_name(wish.image);
            if (auto fits = check_pulled(member, image->name, *found); !fits)
                return done(fail(fits.error()));
            auto pinned = api::pinned(image->name, found->digest);
            auto variants = found->architectures;
            write_names(member, wall, {{kept_name(*image), std::move(*found)}},
                        [&member, done, pinned, variants](const Result<void>& written) {
                            if (!written) return done(fail(written.error()));
                            done(pinned);
                            fetch_here(
                                member, pinned, variants, [pinned](const Result<void>& here) {
                                    if (here) return;
                                    spdlog::warn("image {}: {}", pinned, here.error().detail);
                                });
                        });
        };
        member.images().supply().puller().look_up(for_unknown_image(wish), {}, name_it);
    });
}

void Pulls::begin(Member& member, const api::NewPull& body, const Reply<api::Identifier>& reply) {
    const auto wish = wish_in(body);
    if (!wish) return reply.respond(error(wish.error()));
    const auto now = steady_clock::now();
    std::erase_if(all_, [&](const auto& one) {
        return one.second.ended && now - one.second.touched > kRemembered;
    });
    const auto open =
        std::count_if(all_.begin(), all_.end(), [](const auto& one) { return !one.second.ended; });
    if (open >= kOpenMax || all_.size() >= kKnownMax) {
        return reply.respond(
            error(Errc::Unavailable, "too many images are being pulled on this node; retry later"));
    }
    const auto id = to_hex(SubmissionId{random_u64(), random_u64()});
    all_[id] = {.name = kept_name(*api::parse_image_name(wish->image)), .touched = now};
    reply({id}, 202);
    const bool known_will_do = body.if_unknown;
    know(member, wish->image,
         [this, &member, id, wish = *wish, known_will_do](const Result<std::string>& known) {
             auto& pull = all_[id];
             pull.known = known && !known->empty();
             if (pull.known && (known_will_do || member.images().pretends())) return end(id, {});
             pull.before = images::named(member.cluster(), pull.name);
             auto asked = pull.known ? wish : for_unknown_image(wish);
             asked.known = pull.before;
             member.images().supply().puller().look_up(
                 asked, [this, id](const std::string& line) { all_[id].note = line; },
                 [this, &member, id](Result<images::ImageRecord> found) {
                     looked_up(member, id, std::move(found));
                 });
         });
}

void Pulls::looked_up(Member& member, const std::string& id, Result<images::ImageRecord> found) {
    auto& pull = all_[id];
    if (!found) {
        const auto image = api::parse_image_name(pull.name);
        return end(id, fail(pull.known ? found.error() : unknown_here(*image, found.error())));
    }
    if (auto fits = check_pulled(member, pull.name, *found); !fits) return end(id, fits);
    pull.record = std::move(*found);
    if (pull.before == pull.record) return named(member, id, {});
    write_names(member, clock_.wall(), {{pull.name, pull.record}},
                [this, &member, id](const Result<void>& written) { named(member, id, written); });
}

void Pulls::named(Member& member, const std::string& id, const Result<void>& written) {
    if (!written) return end(id, written);
    auto& pull = all_[id];
    pull.named = true;
    const auto name = pull.name.substr(0, pull.name.find('@'));
    fetch_here(member, api::pinned(name, pull.record.digest), pull.record.architectures,
               [this, id](const Result<void>& here) { end(id, here); });
}

void Pulls::end(const std::string& id, const Result<void>& how) {
    auto& pull = all_[id];
    pull.ended = true;
    pull.touched = steady_clock::now();
    if (!how) pull.error = how.error();
}

void Pulls::tell(const CallOf<api::kShowPull>& call) const {
    const auto found = all_.find(call.name);
    if (found == all_.end()) {
        return call.respond(not_found("there is no pull " + call.name, "", Cause::NoSuchTransfer));
    }
    const auto& pull = found->second;
    if (!pull.error.detail.empty()) return call.respond(error(pull.error));
    const char* state = pull.ended ? "done" : pull.named ? "pulling" : "asking";
    const auto& downloads = call.member().images().supply().downloads();
    const auto& digest = pull.record.digest;
    const auto total = static_cast<std::uint64_t>(pull.record.total);
    const auto progress =
        digest.empty() ? pull.note : downloads.describe(digest, total, steady_clock::now());
    call.reply({.state = state,
                .name = pull.name,
                .digest = digest,
                .size = total,
                .bytes = downloads.bytes(digest),
                .progress = progress});
}

}  // namespace shoal::host

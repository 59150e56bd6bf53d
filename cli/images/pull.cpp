#include "cli/images/pull.h"

#include "cli/frame/commands.h"
#include "cli/images/docker_login.h"
#include "cli/jobs/progress.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/image_transfers.h"
#include "node/api/endpoints/images.h"
#include "node/api/image_name.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kPollFirst{20};  // a registry nearby has answered by then
constexpr milliseconds kPollMax{200};
constexpr milliseconds kPullPatience{60 * 60'000};  // with something very large on a slow link
constexpr milliseconds kHelperPatience{60'000};     // somebody may have to unlock it

// LoginSent is like Known, but asks nothing if the user has no login of Docker for the image.
enum class Until : std::uint8_t { LoginSent, Known, Here };

class Pulling {
public:
    Pulling(Context& context, const PullWords& words)
        : context_(context), words_(words), wanted_("pull " + words.image), progress_(context) {}

    Outcome<Received<api::Pull>> run(Until until) {
        const auto name = api::parse_image_name(words_.image);
        if (!name) return failed({Exit::Usage, wanted_, name.error().detail, {}});
        auto request = body(name->name);
        if (until == Until::LoginSent && !request.login) return {};
        const auto begun =
            context_.client.call(api::kBeginPull, {.wanted = wanted_, .body = std::move(request)});
        if (!begun) return failed(begun.error());
        auto pause = kPollFirst;
        const auto deadline = context_.world.now() + context_.flags.timeout.value_or(kPullPatience);
        for (;;) {
            auto answer = context_.client.call(api::kShowPull, {wanted_, begun->id});
            if (!answer) return failed(explained(answer.error()));
            const auto& state = answer->state;
            if (state == "done" || (until != Until::Here && state != "asking")) return answer;
            tell(*answer);
            if (context_.world.now() >= deadline) {
                return failed({Exit::TimedOut, wanted_, "the node is still pulling the image",
                               "shoal image ls (shows the image when it is ready)"});
            }
            pause = std::min(pause * 2, kPollMax);
            if (!context_.world.pause(pause)) {
                return failed({Exit::Interrupted, wanted_,
                               "stopped waiting; the node continues to pull the image",
                               "shoal image ls (shows the image when it is ready)"});
            }
        }
    }

private:
    // Only the agent that began a pull knows its id, and only in memory.
    static Failure explained(Failure failure) {
        if (failure.cause != Cause::NoSuchTransfer) return failure;
        failure.happened = "the pull is lost: the agent has restarted, or another node answers now";
        failure.hint = "run the command again";
        return failure;
    }

    [[nodiscard]] api::NewPull body(const std::string& name) {
        api::NewPull out{
            .image = words_.image, .insecure = words_.insecure, .if_unknown = words_.if_unknown};
        std::string warned;
        const auto patience =
            std::min(context_.flags.timeout.value_or(kHelperPatience), kHelperPatience);
        auto login = docker_login(context_.world, api::place_of(name).host, patience, warned);
        if (!warned.empty()) warn(context_, warned);
        if (!login.is_null()) out.login.emplace(std::move(login));
        return out;
    }

    void tell(const api::Pull& pull) {
        if (!context_.talkative()) return;
        const bool known = pull.state != "asking";
        auto text = pull.progress;
        if (text.empty() && !known) text = "contacting the registry";
        if (text.empty()) {
            text = fmt::format("{} of {}", human_size(pull.bytes), human_size(pull.size));
        }
        progress_.show({}, Progress::Summary::Passing,
                       {{words_.image, known ? "pulling" : "asking", text}});
    }

    Context& context_;
    const PullWords& words_;
    std::string wanted_;
    Progress progress_;
};

// A digest needs no look-up, but the node needs the user's login to fetch the image. The job may be
// accepted even if this fails.
void send_login(Context& context, const std::string& image) {
    const PullWords words{.image = image, .if_unknown = true};
    const auto asked = Pulling{context, words}.run(Until::LoginSent);
    if (!asked) warn(context, asked.error().happened);
}

// Decides whether the known image will do after its registry was asked in vain. No registry is
// expected to have an image that was loaded or built.
Outcome<void> fall_back_to_known(Context& context, const WantedImage& image,
                                 const KnownImage& known, Failure failure) {
    if (failure.cause == Cause::RateLimited) failure.exit = Exit::Failed;
    if (image.anew && known.from_registry) {
        if (failure.hint.empty()) {
            failure.hint = "to use the known image, leave out --pull and the pull policy 'always'";
        }
        return failed(std::move(failure));
    }
    warn(context, fmt::format("{}; using the image that is already known: {}", failure.happened,
                              short_image(known.digest)));
    return {};
}

Outcome<void> know_image(Context& context, const WantedImage& image,
                         const std::map<std::string, KnownImage>& known) {
    const auto name = api::parse_image_name(image.name);
    if (!name) return {};  // The node says what is wrong with it.
    if (!name->digest.empty()) {
        send_login(context, image.name);
        return {};
    }
    const auto found = known.find(name->name);
    const bool there = found != known.end();
    if (there && !may_have_changed(image, name->name, found->second)) return {};
    // A node may have what nobody has told of.
    const PullWords words{.image = image.name, .if_unknown = !there};
    const auto asked = Pulling{context, words}.run(Until::Known);
    if (asked || (!there && image.buildable)) return {};
    if (!there) return failed(asked.error());
    return fall_back_to_known(context, image, found->second, asked.error());
}

}  // namespace

Outcome<Exit> pull(Context& context, const PullWords& words) {
    if (context.world.heed_interrupt) context.world.heed_interrupt();
    const auto done = Pulling{context, words}.run(Until::Here);
    if (!done) return failed(done.error());
    const auto& name = done->name;
    print(View{done->json,
               {name},
               fmt::format("{}  {}  {}\n", printable(name), short_image(done->digest),
                           human_size(done->size)),
               {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<std::map<std::string, KnownImage>> known_images(Context& context) {
    const auto answer = context.client.call(api::kListImages, {"list the images"});
    if (!answer) return failed(answer.error());
    std::map<std::string, KnownImage> out;
    for (const auto& image : *answer) {
        out[image.name] = {image.digest, image.from_registry, !image.nodes.empty(),
                           image.platforms};
    }
    return out;
}

bool may_have_changed(const WantedImage& image, const std::string& name, const KnownImage& known) {
    return image.anew || (known.from_registry && name.ends_with(":latest"));
}

Outcome<void> know_images(Context& context, const std::vector<WantedImage>& images) {
    const auto known = known_images(context);
    if (!known) return {};  // What is wrong with the node, it says of the job as well.
    for (const auto& image : images) {
        if (auto done = know_image(context, image, *known); !done) return done;
    }
    return {};
}

void add_pull_command(Program& program) {
    auto words = std::make_shared<PullWords>();
    auto command = program.command(
        program.root(), "pull",
        "pull an image from its registry to one node; other nodes fetch it from that node",
        [words](Context& context) { return pull(context, *words); }, {.objects = Objects::Images});
    command.add_option("IMAGE", words->image, "image to pull, as [REGISTRY/]NAME[:TAG]").required();
    command.add_flag("--insecure", words->insecure,
                     "allow plain HTTP and unverified TLS certificates for the registry");
}

}  // namespace shoal::cli

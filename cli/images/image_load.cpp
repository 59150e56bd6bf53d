#include "cli/images/image_load.h"

#include "cli/jobs/progress.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/image_transfers.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <fstream>
#include <istream>
#include <utility>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

// Below what the API takes as one body.
constexpr std::size_t kPiece = 768U << 10U;
constexpr milliseconds kLoadPoll{200};
constexpr milliseconds kUnpacking{30 * 60'000};  // of something very large

class Loading {
public:
    Loading(Context& context, const LoadWords& words)
        : context_(context),
          words_(words),
          wanted_("load " + (words.file == "-" ? "standard input" : words.file)) {}

    Outcome<Json> run(std::istream& in, const std::function<Outcome<void>()>& is_whole) {
        if (context_.world.heed_interrupt) context_.world.heed_interrupt();
        auto request = request_for(api::kBeginUpload, {});
        request.body.emplace(Json::object());
        const auto begun = response_of(api::kBeginUpload, ask(std::move(request)));
        if (!begun) return failed(begun.error());
        id_ = begun->id;
        auto sent = send(in);
        if (sent && is_whole) sent = is_whole();
        if (sent && sent_ == 0) {
            sent = failed({Exit::Failed, wanted_, "the archive is empty",
                           "an OCI archive, or the output of 'docker save'"});
        }
        if (!sent) {
            // If this fails, the upload expires later.
            (void)ask(request_for(api::kCancelUpload, {.name = id_}));
            return failed(sent.error());
        }
        api::ImageLoad body;
        if (!words_.name.empty()) body.name = words_.name;
        if (!words_.combine_with.empty()) body.combine_with = words_.combine_with;
        auto asked = ask(request_for(api::kLoadUpload, {.name = id_, .body = body}));
        if (!asked) return failed(asked.error());
        return wait();
    }

private:
    Outcome<Answer> ask(Request request) {
        request.wanted = wanted_;
        auto answer = context_.client.call(request);
        if (answer) return answer;
        auto failure = answer.error();
        if (failure.cause == Cause::NoSuchTransfer) {
            failure.happened =
                "the upload is lost: the agent has restarted, another node answers now, or "
                "nothing was sent for a long time";
            failure.hint = "run the command again, unless 'shoal image ls' shows the image";
        } else if (failure.exit == Exit::Unreachable && request.bytes) {
            failure.hint =
                "run the command again when the agent is running; nothing has been loaded";
        }
        return failed(std::move(failure));
    }

    Outcome<void> send(std::istream& in) {
        std::string piece;
        while (in) {
            piece.resize(kPiece);
            in.read(piece.data(), static_cast<std::streamsize>(piece.size()));
            piece.resize(static_cast<std::size_t>(in.gcount()));
            if (piece.empty()) break;
            const auto size = piece.size();
            auto request = request_for(api::kAppendToUpload, {.name = id_, .query = {sent_}});
            request.bytes = std::exchange(piece, {});
            auto taken = ask(std::move(request));
            if (!taken) return failed(taken.error());
            sent_ += size;
        }
        if (in.bad()) {
            return failed({Exit::Failed, wanted_, words_.file + ": " + std::strerror(errno), {}});
        }
        return {};
    }

    Outcome<Json> wait() {
        Progress progress{context_};
        const auto deadline = context_.world.now() + context_.flags.timeout.value_or(kUnpacking);
        for (bool told = false;; told = true) {
            auto answer =
                response_of(api::kShowUpload, ask(request_for(api::kShowUpload, {.name = id_})));
            if (!answer) return failed(answer.error());
            if (answer->state == "done") return member(answer->json, "images");
            if (!told && context_.talkative()) {
                progress.say(fmt::format("{} sent; unpacking", human_size(sent_)));
            }
            if (context_.world.now() >= deadline) {
                return failed({Exit::TimedOut, wanted_, "the node is still unpacking it",
                               "shoal image ls (shows the image when it is ready)"});
            }
            if (!context_.world.pause(kLoadPoll)) {
                return failed({Exit::Interrupted, wanted_,
                               "stopped waiting; the node continues to load the image",
                               "shoal image ls (shows the image when it is ready)"});
            }
        }
    }

    Context& context_;
    const LoadWords& words_;
    std::string wanted_;
    std::string id_{};
    std::uint64_t sent_ = 0;
};

}  // namespace

Outcome<Json> send_archive(Context& context, const LoadWords& words, std::istream& archive,
                           const std::function<Outcome<void>()>& is_whole) {
    return Loading{context, words}.run(archive, is_whole);
}

View view_of_images(const Json& images) {
    View view{images, {}, {}, {}};
    for (const auto& item : images) {
        const auto image = api::read_response<api::LoadedImage>(item);
        view.names.push_back(image.name);
        view.text += fmt::format("{}  {}  {}\n", printable(image.name), short_image(image.digest),
                                 human_size(image.size));
    }
    return view;
}

Outcome<Exit> load_image(Context& context, const LoadWords& words) {
    std::ifstream file;
    if (words.file != "-") {
        file.open(words.file, std::ios::binary);
        if (!file) {
            return failed({Exit::Failed, "load " + words.file, std::strerror(errno),
                           "a file, or - for standard input"});
        }
    }
    const auto images = send_archive(context, words, words.file == "-" ? context.world.in : file);
    if (!images) return failed(images.error());
    const auto view = view_of_images(*images);
    print(view, context.flags.shape, context.world.out);
    if (context.talkative() && !images->empty()) {
        context.world.out << fmt::format("next: shoal run {}\n", printable(view.names.front()));
    }
    return Exit::Ok;
}

}  // namespace shoal::cli

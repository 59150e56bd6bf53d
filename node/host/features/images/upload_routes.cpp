#include "node/host/features/images/upload_routes.h"

#include "node/api/endpoints/images.h"
#include "node/api/image_name.h"
#include "node/base/cause.h"
#include "node/host/core/member_images.h"
#include "node/host/core/request_audit.h"
#include "node/host/features/images/feature.h"
#include "node/host/features/images/naming.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/images/records.h"
#include "node/platform/sys/secret.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using std::chrono::steady_clock;
using State = images::Uploads::State;

// Empty: the images have the names that the archive gives them.
Result<std::string> name_in(const api::ImageLoad& body) {
    if (!body.name) return std::string{};
    const auto reference = api::parse_image_name(*body.name);
    if (!reference) return fail(reference.error());
    if (!reference->digest.empty()) return fail(Errc::Malformed, "name: without a digest");
    return reference->name;
}

Result<LoadOptions> load_options_in(const api::ImageLoad& body) {
    auto name = name_in(body);
    if (!name) return fail(name.error());
    if (!body.combine_with) return LoadOptions{std::move(*name)};
    if (!api::is_digest(*body.combine_with) || name->empty()) {
        return fail(Errc::Malformed, std::string{"combine_with: "} + api::kExpectedVariant);
    }
    return LoadOptions{std::move(*name), *body.combine_with};
}

images::Uploads& uploads_of(const Call& call) {
    return call.features.get<ImagesFeature>().uploads();
}

void name_loaded(Member& member, images::Uploads& uploads, const std::string& id,
                 const std::vector<HeldImage>& images, const std::vector<std::string>& projects) {
    std::vector<ImageMeaning> names;
    std::vector<api::LoadedImage> loaded;
    for (const auto& image : images) {
        auto record = images::record_of(image);
        record.projects = projects;
        for (const auto& name : image.names) {
            loaded.push_back({.name = name,
                              .digest = record.digest,
                              .size = static_cast<std::uint64_t>(record.total),
                              .platforms = job::platform_names(record.architectures)});
            names.push_back({name, record});
        }
    }
    // Told in the log before the name is, so that nobody looks for a holder in vain.
    member.images().keeper()->look(
        [&member, &uploads, id, names = std::move(names), told = std::move(loaded)]() mutable {
            write_names(member, member.clock().wall(), std::move(names),
                        [&uploads, id, told = std::move(told)](const Result<void>& named) {
                            uploads.loaded(id, named.transform([&] { return told; }),
                                           steady_clock::now());
                        });
        });
}

// The names in an archive are known only once it is imported, which is too late to refuse them.
Result<void> check_load(const Call& call, const std::string& name) {
    if (name.empty() && !call.caller.grant.is_admin()) {
        return access::deny(call.caller.grant, "load an archive without a name; add --name NAME");
    }
    return check_image_name(call.member().cluster(), call.caller, name);
}

using LoadResult = Result<std::vector<HeldImage>>;

// The response precedes the import, so its result and the image names get entries of their own.
std::function<void(const LoadResult&)> auditing_load(const Call& call, const std::string& name) {
    if (!call.caller.audit) return [](const LoadResult& /*loaded*/) {};
    const std::string requested =
        name.empty() ? api::kShowUpload.path_for(call.name) : api::kRemoveImage.path_for(name);
    return [record = call.caller.audit->later("LOAD"), requested](const LoadResult& loaded) {
        if (!loaded) return record(requested, error(loaded.error()).status);
        for (const auto& image : *loaded) {
            for (const auto& one : image.names) {
                record(api::kRemoveImage.path_for(one), 200);
            }
        }
    };
}

}  // namespace

void begin_upload(const CallOf<api::kBeginUpload>& call) {
    const auto id = to_hex(SubmissionId{random_u64(), random_u64()});
    uploads_of(call).begin(id, steady_clock::now(),
                           [id, reply = call.reply](const Result<void>& begun) {
                               if (!begun) return reply.respond(error(begun.error()));
                               reply({id}, 201);
                           });
}

void take_upload(const CallOf<api::kAppendToUpload>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    uploads_of(call).write(call.name, query->offset.value_or(0), call.request.body,
                           steady_clock::now(),
                           [reply = call.reply](const Result<std::uint64_t>& size) {
                               if (!size) return reply.respond(error(size.error()));
                               reply({.size = *size});
                           });
}

void load_upload(const CallOf<api::kLoadUpload>& call) {
    const auto& id = call.name;
    const auto options =
        call.read_body({.is_exact = true, .ignores_unknown = true}).and_then(load_options_in);
    if (!options) return call.respond(error(options.error()));
    if (const auto allowed = check_load(call, options->name); !allowed) {
        return call.respond(error(allowed.error()));
    }
    Member& member = call.member();
    auto& uploads = uploads_of(call);
    auto* found = uploads.find(id);
    if (found == nullptr) {
        return call.respond(not_found("there is no upload " + id, "", Cause::NoSuchTransfer));
    }
    if (found->state != State::Receiving) {
        return call.respond(error(Errc::Conflict, "upload " + id + " is being loaded already"));
    }
    if (found->writing) {
        return call.respond(error(Errc::Unavailable, "upload " + id + " is still being written"));
    }
    found->state = State::Loading;
    // Told from the loop, and only while the member lives.
    member.images().store()->load(
        found->path, *options,
        [&member, &uploads, id, audit = auditing_load(call, options->name),
         projects = call.caller.grant.projects](const LoadResult& loaded) {
            audit(loaded);
            if (loaded) return name_loaded(member, uploads, id, *loaded, projects);
            spdlog::warn("an image cannot be loaded: {}", loaded.error().detail);
            uploads.loaded(id, fail(loaded.error()), steady_clock::now());
        });
    call.reply({.state = "loading"}, 202);
}

void show_upload(const CallOf<api::kShowUpload>& call) {
    const auto* upload = uploads_of(call).find(call.name);
    if (upload == nullptr) {
        return call.respond(
            not_found("there is no upload " + call.name, "", Cause::NoSuchTransfer));
    }
    if (upload->state == State::Failed) return call.respond(error(upload->error));
    if (upload->state == State::Done) {
        return call.reply({.state = "done", .images = upload->images});
    }
    const bool loading = upload->state == State::Loading;
    call.reply({.state = loading ? "loading" : "receiving", .size = upload->size});
}

void drop_upload(const CallOf<api::kCancelUpload>& call) {
    uploads_of(call).drop(call.name);
    call.reply({});
}

}  // namespace shoal::host

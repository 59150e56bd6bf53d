#include "node/images/registry/registry.h"

#include "node/images/registry/documents.h"
#include "node/images/registry/download.h"
#include "node/images/registry/endpoints.h"
#include "node/images/registry/refusal.h"
#include "node/images/registry/rounds.h"
#include "node/images/registry/server_url.h"
#include "node/runtime/oci/blob_file.h"

#include <algorithm>
#include <utility>

namespace shoal::host::registry {
namespace {

// They become part of an address, and the host that of a folder.
Result<void> check(const Place& image) {
    const auto only = [](std::string_view text, std::string_view marks) {
        return std::all_of(text.begin(), text.end(), [&](char c) {
            return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ||
                   marks.find(c) != std::string_view::npos;
        });
    };
    constexpr std::string_view kUpper = "ABCDEFGHIJKLMNOPQRSTUVWXYZ._-";
    const auto& repository = image.repository;
    if (!is_host(image.host)) {
        return fail(Errc::Malformed, "'" + image.host + "' is not a valid registry host");
    }
    if (repository.empty() || !only(repository, "._-/") || repository.front() == '/' ||
        repository.find("..") != std::string::npos || repository.back() == '/') {
        return fail(Errc::Malformed, "'" + repository + "' is not a valid repository name");
    }
    if (!only(image.tag, kUpper) || image.tag.starts_with('.')) {
        return fail(Errc::Malformed, "'" + image.tag + "' is not a valid tag");
    }
    return {};
}

Result<void> check(const oci::Descriptor& blob) {
    if (!oci::is_digest(blob.digest)) {
        return fail(Errc::Malformed,
                    "'" + blob.digest + "' is not a valid digest; expected sha256:<64 hex digits>");
    }
    if (blob.size < 0) return fail(Errc::Malformed, blob.digest + ": the size is negative");
    if (is_document_type(blob.media_type) && blob.size > std::int64_t{oci::kDocumentMax}) {
        return fail(Errc::TooLarge, blob.digest + ": a manifest of " + std::to_string(blob.size) +
                                        " bytes; the limit is 4 MiB");
    }
    return {};
}

Result<void> hash_all(images::BlobFile& file, const std::function<bool()>& wanted) {
    constexpr std::size_t kPiece = 4U << 20U;
    for (;;) {
        const auto more = file.hash_some(kPiece);
        if (!more) return fail(more.error());
        if (!*more) return {};
        if (!wanted()) return fail(Errc::Unavailable, "cancelled");
    }
}

}  // namespace

struct Registry::State : Memory {
    Result<void> run(const Errand& errand, bool Endpoint::*able) {
        const auto& host = errand.image.host;
        auto endpoints = endpoints_of(host, settings.hosts, errand.asking.insecure,
                                      settings.docker_certificates);
        if (!endpoints) return fail(endpoints.error());
        std::erase_if(*endpoints, [&](const Endpoint& endpoint) { return !(endpoint.*able); });
        if (endpoints->empty()) {
            return fail(Errc::Refused, settings.hosts + " lists no server for " + host +
                                           " with the capability to " + errand.kind);
        }
        return Rounds{*this, errand, std::move(*endpoints)}.run();
    }
};

Registry::Registry(Settings settings) : state_(std::make_unique<State>()) {
    state_->settings = std::move(settings);
}

Registry::~Registry() = default;

Result<oci::Descriptor> Registry::resolve(const Place& image, const Asking& asking) {
    if (auto good = check(image); !good) return fail(good.error());
    if (image.tag.empty()) return fail(Errc::Malformed, image.repository + ": no tag to resolve");
    oci::Descriptor out;
    Errand errand{image, asking, "resolve", 2};
    errand.ask = [&](Conversation& server) -> Outcome<void> {
        auto found = ask_for_tag(server);
        if (!found) return trouble(std::move(found.error()));
        out = std::move(*found);
        return {};
    };
    if (auto done = state_->run(errand, &Endpoint::resolves); !done) return fail(done.error());
    return out;
}

Result<void> Registry::try_login(const std::string& host, const Asking& asking) {
    if (!is_host(host)) return fail(Errc::Malformed, "'" + host + "' is not a valid registry host");
    const Place place{.host = host};
    Errand errand{place, asking, "log in", 2};
    errand.ask = [](Conversation& server) -> Outcome<void> {
        const auto answer = server.ask("", server.visit().question());
        if (!answer) return trouble(answer.error());
        if (answer->status != 200) return trouble(refusal(*answer, "its API root"));
        return {};
    };
    return state_->run(errand, &Endpoint::registry);
}

Result<void> Registry::fetch(const Place& image, const oci::Descriptor& blob,
                             const std::string& file, const Asking& asking) {
    if (auto good = check(image); !good) return good;
    if (auto good = check(blob); !good) return good;
    auto opened = images::BlobFile::open(file);
    if (!opened) return fail(opened.error());
    if (auto done = hash_all(*opened, asking.wanted); !done) return done;
    Download download{*opened, blob};
    if (download.is_whole()) return {};
    Errand errand{image, asking, is_document_type(blob.media_type) ? "pull manifests" : "pull", 5};
    errand.ask = [&](Conversation& server) { return download.ask(server); };
    errand.bytes = [&] { return opened->size(); };
    return state_->run(errand, &Endpoint::pulls);
}

}  // namespace shoal::host::registry

#include "node/containerd/containerd_images.h"

#include "node/containerd/images/blob_files.h"
#include "node/containerd/images/image_fetch.h"
#include "node/containerd/images/image_variants.h"
#include "node/containerd/images/import.h"
#include "node/containerd/launch.h"
#include "node/platform/sys/contained.h"

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/post.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::host::ctrd {
namespace {

using SitePtr = std::shared_ptr<Site>;

// The images here: one for each digest, with all its names.
Awaitable<Result<std::vector<HeldImage>>> list_all(SitePtr site) {
    const auto names = co_await site->client.image_names();
    if (!names) co_return fail(names.error());
    std::map<std::string, HeldImage> held;
    for (const auto& one : *names) {
        auto& image = held[one.target.digest];
        image.names.push_back(one.name);
        image.target = one.target;
    }
    auto& described = site->described_images;
    std::vector<HeldImage> out;
    for (auto& [digest, image] : held) {
        if (!described.contains(digest)) {
            auto found = co_await read_variants(site->client, digest);
            if (!found && may_pass(found.error())) co_return fail(found.error());
            if (!found) continue;  // It is incomplete, or has no variant that shoal can run.
            described[digest] = std::move(*found);
        }
        HeldImage& known = out.emplace_back(described[digest]);
        known.names = std::move(image.names);
        known.target = image.target;
    }
    std::erase_if(described, [&](const auto& one) { return !held.contains(one.first); });
    co_return out;
}

// The images that an archive brought, with the names that it gave them.
Awaitable<Result<std::vector<HeldImage>>> list_imported(SitePtr site,
                                                        std::vector<Imported> imported) {
    std::map<std::string, std::vector<std::string>> names;
    for (const auto& one : imported) {
        names[one.digest].push_back(one.name);
        site->described_images.erase(one.digest);
    }
    auto all = co_await list_all(site);
    if (!all) co_return all;
    std::erase_if(*all,
                  [&](const HeldImage& image) { return !names.contains(image.target.digest); });
    for (auto& image : *all)
        image.names = names[image.target.digest];
    co_return all;
}

Awaitable<Result<void>> forget(SitePtr site, std::string digest) {
    const auto names = co_await site->client.image_names();
    if (!names) co_return fail(names.error());
    site->whole_images.erase(digest);
    for (const auto& one : *names) {
        if (one.target.digest != digest) continue;
        const auto gone = co_await site->client.remove_image(one.name);
        if (!gone && gone.error().code != Errc::NotFound) co_return fail(gone.error());
    }
    co_return Result<void>{};
}

Awaitable<Result<void>> ensure_unpacked(SitePtr site, std::string name, FetchTalk talk) {
    const auto fetched = co_await ensure_image(*site, name, std::move(talk));
    if (!fetched) co_return fail(fetched.error());
    const auto image = co_await unpacked_image(*site, std::move(name));
    if (!image) co_return fail(image.error());
    co_return Result<void>{};
}

// Gives its place back on the loop, and keeps what that place belongs to.
struct HeldPlace {
    HeldPlace(SitePtr of, Limiter::Place held) : site(std::move(of)), place(std::move(held)) {}

    SitePtr site;
    Limiter::Place place;
};

Awaitable<Result<BlobPiece>> piece(SitePtr site, std::string digest, std::uint64_t offset,
                                   std::size_t size) {
    auto place = co_await site->pieces.enter();
    auto bytes = co_await read_piece(*site, std::move(digest), offset, size);
    if (!bytes) co_return fail(bytes.error());
    co_return BlobPiece{std::move(*bytes),
                        std::make_shared<HeldPlace>(std::move(site), std::move(place))};
}

// Runs `work` on the loop and hands on what came of it, while anybody listens.
template <class T>
void spawn(const SitePtr& site, Awaitable<Result<T>> work, Images::Done<T> done) {
    asio::co_spawn(site->executor, std::move(work),
                   [site, done = std::move(done)](const std::exception_ptr& error, Result<T> out) {
                       if (error) std::rethrow_exception(error);
                       if (!site->closed) done(std::move(out));
                   });
}

}  // namespace

ContainerdImages::ContainerdImages(std::shared_ptr<Site> site) : site_(std::move(site)) {}

ContainerdImages::~ContainerdImages() {
    loader_.join();
}

void ContainerdImages::list(Done<std::vector<HeldImage>> done) {
    spawn(site_, list_all(site_), std::move(done));
}

// Reading an archive blocks for as long as it is large.
void ContainerdImages::load(const std::string& archive, const LoadOptions& options,
                            Done<std::vector<HeldImage>> done) {
    const ImportWish wish{site_->settings.socket, site_->settings.name_space, archive, options.name,
                          options.combine_with};
    asio::post(loader_, [site = site_, wish, done = std::move(done)]() mutable {
        auto imported = contained("loading an image", [&] { return import_images(wish); });
        // The path is that of a temporary copy, which the user does not know.
        if (!imported && imported.error().detail.starts_with(wish.archive)) {
            imported.error().detail.replace(0, wish.archive.size(), "the archive");
        }
        asio::post(site->executor,
                   [site, imported = std::move(imported), done = std::move(done)]() mutable {
                       if (site->closed) return;
                       if (!imported) return done(fail(imported.error()));
                       spawn(site, list_imported(site, std::move(*imported)), std::move(done));
                   });
    });
}

void ContainerdImages::get(const std::string& image, const std::string& architecture,
                           std::function<bool()> wanted, Done<void> done) {
    FetchTalk talk{.wanted = std::move(wanted), .begins = [] {}, .architecture = architecture};
    spawn(site_, ensure_image(*site_, image, std::move(talk)), std::move(done));
}

void ContainerdImages::get_unpacked(const std::string& image, std::function<bool()> wanted,
                                    Done<void> done) {
    spawn(site_, ensure_unpacked(site_, image, {.wanted = std::move(wanted), .begins = [] {}}),
          std::move(done));
}

void ContainerdImages::read_blob(const std::string& digest, std::uint64_t offset, std::size_t size,
                                 Done<BlobPiece> done) {
    spawn(site_, piece(site_, digest, offset, size), std::move(done));
}

void ContainerdImages::remove(const std::string& digest, Done<void> done) {
    site_->described_images.erase(digest);
    spawn(site_, forget(site_, digest), std::move(done));
}

}  // namespace shoal::host::ctrd

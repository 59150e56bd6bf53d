#include "node/containerd/images/import.h"

#include "node/api/image_name.h"
#include "node/containerd/client/client.h"
#include "node/containerd/images/archive.h"
#include "node/containerd/images/blob_files.h"
#include "node/containerd/images/image_archive.h"
#include "node/containerd/images/image_store.h"
#include "node/containerd/images/image_variants.h"
#include "node/os/architecture.h"

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/this_coro.hpp>
#include <sodium.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace shoal::host::ctrd {
namespace {

constexpr std::chrono::hours kImportLeaseLife{1};

Client::Source from_text(std::string text) {
    return [text = std::move(text), at = std::size_t{0}](
               char* into, std::size_t size) mutable -> Result<std::size_t> {
        const auto piece = std::min(size, text.size() - at);
        std::memcpy(into, text.data() + at, piece);
        at += piece;
        return piece;
    };
}

// Unlike Client::write_blob, this also replaces a blob whose file a power cut has lost.
Awaitable<Result<void>> store_blob(const Client& client, const ArchivedBlob& one,
                                   Client::Source source) {
    const auto held = co_await client.hold_blob(one.blob.digest);
    if (!held) co_return fail(held.error());
    auto written = co_await client.write_blob(one.blob, std::move(source), one.labels);
    co_return written;
}

Awaitable<Result<void>> write_files(const Client& client, std::string path,
                                    const ImageArchive& survey) {
    auto archive = Archive::open(path);
    if (!archive) co_return fail(archive.error());
    std::set<std::string> written;
    for (;;) {
        auto entry = archive->next();
        if (!entry) co_return fail(entry.error());
        if (!*entry) co_return Result<void>{};
        const auto wanted = survey.files.find((*entry)->path);
        if (wanted == survey.files.end() || !(*entry)->links_to.empty()) continue;
        if (!written.insert(wanted->second.blob.digest).second) continue;
        Client::Source source = [&](char* into, std::size_t size) {
            return archive->read(into, size);
        };
        const auto done = co_await store_blob(client, wanted->second, std::move(source));
        if (!done) co_return fail(done.error());
    }
}

Awaitable<Result<void>> write_made(const Client& client, const ImageArchive& survey) {
    for (const ArchivedBlob& one : survey.made) {
        auto source = from_text(survey.documents.at(one.blob.digest));
        const auto done = co_await store_blob(client, one, std::move(source));
        if (!done) co_return fail(done.error());
    }
    co_return Result<void>{};
}

Awaitable<Result<std::vector<Imported>>> name_all(const Client& client,
                                                  const ImageArchive& survey) {
    const auto executor = co_await asio::this_coro::executor;
    const auto disks = std::make_shared<Disks>(executor);
    auto storage = co_await find_storage(client);
    const auto synced = co_await sync_blobs(disks, std::move(storage));
    if (!synced) co_return fail(synced.error());
    std::vector<Imported> out;
    for (const ArchivedImage& image : survey.images) {
        for (const auto& name : image.names) {
            const auto reference = api::parse_image_name(name);
            if (!reference) co_return fail(reference.error());
            // By its digest too: the name may mean another image tomorrow, while jobs run this one.
            const auto exact = api::pinned(reference->name, image.target.digest);
            for (const auto& one : {name, exact}) {
                const auto named = co_await client.put_image(one, image.target);
                if (!named) co_return fail(named.error());
            }
            // An archive may write the same name in two ways.
            Imported one{reference->name, image.target.digest};
            if (std::find(out.begin(), out.end(), one) == out.end()) out.push_back(std::move(one));
        }
        const auto variants = co_await read_variants(client, image.target.digest);
        if (!variants) co_return fail(variants.error());
        if (!job::has_architecture(variants->architectures, os::architecture())) continue;
        const auto unpacked = co_await unpack_image(client, disks, image.target.digest);
        if (!unpacked) co_return fail(unpacked.error());
    }
    co_return out;
}

Result<void> settle_names(ImageArchive& survey, const ImportWish& wish) {
    if (!wish.name.empty()) {
        if (survey.images.size() != 1) {
            return fail(Errc::Conflict, wish.archive + " contains " +
                                            std::to_string(survey.images.size()) +
                                            " images; a name can be given only to a single image");
        }
        survey.images.front().names = {wish.name};
        return {};
    }
    for (const ArchivedImage& image : survey.images) {
        if (image.names.empty()) {
            return fail(Errc::Malformed, wish.archive + " does not name image " +
                                             image.target.digest + "; give it a name");
        }
    }
    return {};
}

// Replaces the one image of the archive by an index of its variants and those of `other`.
Awaitable<Result<void>> combine(const Client& client, std::string other, ImageArchive& survey) {
    std::map<std::string, oci::Descriptor> by_architecture;
    const std::vector<std::string> digests{std::move(other), survey.images.front().target.digest};
    for (const auto& digest : digests) {
        const auto image = co_await read_variants(client, digest);
        if (!image) co_return fail(image.error().code, digest + ": " + image.error().detail);
        for (const auto& architecture : image->architectures) {
            by_architecture[architecture] = image->target;
        }
    }
    std::vector<oci::Descriptor> manifests;
    for (auto& [architecture, manifest] : by_architecture) {
        manifest.architecture = architecture;
        manifests.push_back(manifest);
    }
    survey.images.front().target = add_index(survey, manifests);
    const auto written = co_await write_made(client, survey);
    co_return written;
}

Awaitable<Result<std::vector<Imported>>> take_in(const Client& client, const ImportWish& wish,
                                                 ImageArchive& survey) {
    const auto files = co_await write_files(client, wish.archive, survey);
    if (!files) co_return fail(files.error());
    const auto made = co_await write_made(client, survey);
    if (!made) co_return fail(made.error());
    if (!wish.combine_with.empty()) {
        const auto combined = co_await combine(client, wish.combine_with, survey);
        if (!combined) co_return fail(combined.error());
    }
    auto named = co_await name_all(client, survey);
    co_return named;
}

Awaitable<Result<std::vector<Imported>>> import(Client client, ImportWish wish) {
    auto survey = survey_archive(wish.archive);
    if (!survey) co_return fail(survey.error());
    if (const auto settled = settle_names(*survey, wish); !settled) co_return fail(settled.error());
    const auto there = co_await client.ensure_namespace();
    if (!there) co_return fail(there.error());
    const auto lease = co_await client.make_lease("shoal-import", kImportLeaseLife);
    if (!lease) co_return fail(lease.error());
    const auto held = client.with_lease(*lease);
    auto named = co_await take_in(held, wish, *survey);
    (void)co_await client.end_lease(*lease);  // It ends by itself otherwise.
    co_return named;
}

}  // namespace

Result<std::vector<Imported>> import_images(const ImportWish& wish) {
    if (sodium_init() < 0) return fail(Errc::Io, "libsodium failed to initialize");
    asio::io_context loop{1};
    Client client{wish.socket, wish.name_space};
    std::optional<Result<std::vector<Imported>>> outcome;
    asio::co_spawn(loop, import(client, wish),
                   [&](const std::exception_ptr& error, Result<std::vector<Imported>> done) {
                       if (error) std::rethrow_exception(error);
                       outcome = std::move(done);
                   });
    loop.run();
    client.close();
    return std::move(*outcome);
}

}  // namespace shoal::host::ctrd

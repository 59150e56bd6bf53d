#include "node/containerd/images/image_fetch.h"

#include "node/api/image_name.h"
#include "node/containerd/client/guarded.h"
#include "node/containerd/client/on_disk.h"
#include "node/containerd/images/arrival.h"
#include "node/containerd/images/blob_files.h"
#include "node/containerd/images/image_documents.h"
#include "node/containerd/images/image_variants.h"
#include "node/platform/sys/files.h"

#include <asio/co_spawn.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;

// How long containerd keeps what has arrived of an image that is not complete yet.
constexpr std::chrono::hours kFetchLeaseLife{24};
constexpr std::size_t kBlobsAtOnce = 3;

// A file on its way to containerd. The first piece is read in advance, because the loop asks for
// it; threads of gRPC ask for the others.
class FileSource {
public:
    explicit FileSource(std::string path) : path_(std::move(path)), in_(path_, std::ios::binary) {
        ahead_.resize(Client::kPieceMax);
        in_.read(ahead_.data(), static_cast<std::streamsize>(ahead_.size()));
        ahead_.resize(static_cast<std::size_t>(in_.gcount()));
    }

    Result<std::size_t> read(char* into, std::size_t size) {
        if (!ahead_.empty()) {
            const auto some = std::min(size, ahead_.size());
            std::copy_n(ahead_.begin(), some, into);
            ahead_.erase(0, some);
            return some;
        }
        in_.read(into, static_cast<std::streamsize>(size));
        if (in_.bad()) return fail(Errc::Io, "cannot read " + path_);
        return static_cast<std::size_t>(in_.gcount());
    }

private:
    std::string path_;
    std::ifstream in_;
    std::string ahead_;
};

class Fetch {
public:
    Fetch(Site& site, std::string name, std::string architecture, std::function<bool()> wanted)
        : site_(site),
          name_(std::move(name)),
          digest_(api::digest_in(name_)),
          architecture_(std::move(architecture)),
          wanted_(std::move(wanted)) {}

    Awaitable<Result<void>> run() {
        const auto make = [spool = site_.settings.spool]() -> Result<void> {
            std::error_code error;
            fs::create_directories(spool, error);
            return error ? fail(Errc::Io, spool + ": " + error.message()) : Result<void>{};
        };
        Disks::Errand errand{site_.settings.spool, "creating the download directory"};
        const auto made = co_await on_disk(site_.disks, std::move(errand), make);
        if (!made) co_return fail(made.error());
        co_await learn_storage(site_);
        const auto purpose = "shoal-fetch-" + digest_.substr(digest_.find(':') + 1);
        const auto lease = co_await site_.client.make_lease(purpose, kFetchLeaseLife);
        if (!lease) co_return fail(lease.error());
        const auto client = site_.client.with_lease(*lease);
        auto done = co_await take(client);
        // Ends the leases of earlier attempts, too.
        if (!goes_on(done)) (void)co_await site_.client.end_leases(purpose);
        co_return done;
    }

private:
    // Whether another attempt may succeed, so that what has arrived is kept. After "disk full" it
    // is not.
    [[nodiscard]] bool goes_on(const Result<void>& done) const {
        if (done || !wanted_()) return false;
        return done.error().code == Errc::NotFound || may_pass(done.error());
    }

    [[nodiscard]] std::string file_of(const std::string& digest) const {
        return site_.settings.spool + "/" + digest.substr(digest.find(':') + 1);
    }

    Awaitable<Result<void>> take(const Client& client) {
        oci::ManifestSearch search{{.digest = digest_}, architecture_};
        std::optional<oci::Manifest> manifest;
        while (!manifest) {
            const auto text = co_await document(client, search.current());
            if (!text) co_return fail(text.error());
            auto found = search.take(*text);
            if (!found) co_return fail(found.error());
            manifest = std::move(*found);
        }
        const auto came = co_await blobs(client, *manifest);
        if (!came) co_return fail(came.error());
        if (!wanted_()) co_return fail(Errc::Unavailable, "cancelled");
        const auto synced = co_await sync_blobs(site_.disks, site_.storage);
        if (!synced) co_return synced;
        const auto named = co_await client.put_image(name_, search.visited().front());
        co_return named;
    }

    // A few at a time: while one is written to the disk, others come.
    Awaitable<Result<void>> blobs(const Client& client, const oci::Manifest& manifest) {
        const auto arrival = std::make_shared<Arrival>(site_.executor, wanted_);
        std::set<std::string> seen;  // A layer may be there twice.
        for (const auto& layer : manifest.layers) {
            if (seen.insert(layer.digest).second) arrival->left.push_back(layer);
        }
        arrival->under_way = std::min(kBlobsAtOnce, arrival->left.size());
        for (std::size_t i = arrival->under_way; i > 0; --i) {
            asio::co_spawn(site_.executor, some_of(client, arrival),
                           LogsException{"fetching layers"});
        }
        auto config = co_await document(client, manifest.config);
        if (config && architecture_ == os::architecture()) {
            co_await unpack_arriving(site_, client, digest_, manifest, std::move(*config), arrival);
        } else if (!config && arrival->done) {
            arrival->done = fail(config.error());
        }
        while (arrival->under_way > 0) {
            co_await arrival->changed.wait();
        }
        co_return arrival->done;
    }

    Awaitable<void> some_of(const Client& client, std::shared_ptr<Arrival> arrival) {
        while (arrival->done && !arrival->left.empty()) {
            const auto next = std::move(arrival->left.front());
            arrival->left.pop_front();
            auto fetching = guarded("fetching a layer", blob(client, next));
            const auto done = co_await std::move(fetching);
            if (done) arrival->here.insert(next.digest);
            if (!done && arrival->done) arrival->done = done;
            if (!arrival->left.empty()) arrival->changed.open();
        }
        --arrival->under_way;
        arrival->changed.open();
    }

    // Through a file, so that one that is cut short goes on from there.
    Awaitable<Result<void>> fetch(oci::Descriptor blob) {
        blob.architecture = architecture_;
        if (!wanted_()) co_return fail(Errc::Unavailable, "cancelled");
        const auto answer = std::make_shared<Result<void>>();
        const auto file = file_of(blob.digest);
        co_await suspend([&](Wake wake) {
            const auto shared = std::make_shared<Wake>(std::move(wake));
            site_.settings.fetch_blob(name_, blob, file, wanted_,
                                      [answer, shared](Result<void> done) {
                                          *answer = std::move(done);
                                          (*shared)();
                                      });
        });
        co_return std::move(*answer);
    }

    Awaitable<Result<std::string>> document(const Client& client, oci::Descriptor blob) {
        const auto here = co_await client.hold_blob(blob.digest);
        if (!here) co_return fail(here.error());
        if (*here) {
            auto text = co_await client.read_blob(blob.digest);
            co_return text;
        }
        const auto fetched = co_await fetch(blob);
        if (!fetched) co_return fail(fetched.error());
        const auto path = file_of(blob.digest);
        const auto read_it = [path] { return read_small_file(path, oci::kDocumentMax); };
        Disks::Errand errand{path, "reading a document"};
        auto read = co_await on_disk(site_.disks, std::move(errand), read_it);
        if (!read) co_return fail(read.error());
        blob.size = static_cast<std::int64_t>(read->text.size());
        const auto written = co_await write(client, blob, collector_labels(read->text));
        if (!written) co_return fail(written.error());
        co_return std::move(read->text);
    }

    Awaitable<Result<void>> blob(const Client& client, const oci::Descriptor& wanted) {
        const auto here = co_await client.hold_blob(wanted.digest);
        if (!here) co_return fail(here.error());
        if (*here) co_return Result<void>{};
        const auto fetched = co_await fetch(wanted);
        if (!fetched) co_return fail(fetched.error());
        const auto written = co_await write(client, wanted, {});
        co_return written;
    }

    Awaitable<Result<void>> write(const Client& client, const oci::Descriptor& blob,
                                  Labels labels) {
        const auto path = file_of(blob.digest);
        const auto open = [path]() -> Result<std::shared_ptr<FileSource>> {
            return std::make_shared<FileSource>(path);
        };
        Disks::Errand opening{path, "reading a blob"};
        const auto file = co_await on_disk(site_.disks, std::move(opening), open);
        if (!file) co_return fail(file.error());
        Client::Source source = [from = *file](char* into, std::size_t size) {
            return from->read(into, size);
        };
        // A manifest must get its labels in the same step, or its layers could be collected.
        Result<void> done = fail(Errc::Unavailable, "the blob has labels");
        if (labels.empty()) {
            done = co_await move_into_store(site_, client, blob, path);
        }
        if (!done) {
            done = co_await client.write_blob(blob, std::move(source), std::move(labels));
        }
        const auto remove = [path]() -> Result<void> {
            std::error_code ignored;
            fs::remove(path, ignored);
            return {};
        };
        Disks::Errand removing{path, "removing a transferred blob"};
        (void)co_await on_disk(site_.disks, std::move(removing), remove);
        co_return done;
    }

    Site& site_;
    std::string name_;  // pinned
    std::string digest_;
    std::string architecture_;
    std::function<bool()> wanted_;
};

Awaitable<Result<bool>> is_here(Site& site, const std::string& digest,
                                const std::string& architecture) {
    const bool is_native = architecture == os::architecture();
    if (is_native && site.whole_images.contains(digest)) co_return true;
    const auto names = co_await site.client.image_names();
    if (!names) co_return fail(names.error());
    for (const auto& one : *names) {
        if (one.target.digest != digest) continue;
        const auto whole = co_await read_variant(site.client, digest, architecture);
        if (!whole && whole.error().code != Errc::NotFound) co_return fail(whole.error());
        if (!whole) break;
        if (is_native) site.whole_images.insert(digest);
        co_return true;
    }
    co_return false;
}

// A replica in Site::to_run, for as long as it waits.
class Waiting {
public:
    Waiting(std::multiset<std::string>& all, const std::string& digest)
        : all_(all), at_(all.insert(digest)) {}

    ~Waiting() { all_.erase(at_); }

    Waiting(const Waiting&) = delete;
    Waiting& operator=(const Waiting&) = delete;

private:
    std::multiset<std::string>& all_;
    std::multiset<std::string>::iterator at_;
};

}  // namespace

// One image at a time: replicas that start together fetch what they share once.
Awaitable<Result<void>> ensure_image(Site& site, std::string name, FetchTalk talk) {
    const std::string digest{api::digest_in(name)};
    if (digest.empty() || !site.settings.fetch_blob) co_return Result<void>{};
    const auto before = co_await is_here(site, digest, talk.architecture);
    if (!before) co_return fail(before.error());
    if (*before) co_return Result<void>{};
    std::optional<Waiting> waiting;
    if (talk.runs) waiting.emplace(site.to_run, digest);
    talk.begins();
    const auto place = co_await site.fetches.enter();
    const auto here = co_await is_here(site, digest, talk.architecture);
    if (!here) co_return fail(here.error());
    if (*here) co_return Result<void>{};
    Fetch fetch{site, name, talk.architecture, std::move(talk.wanted)};
    const auto done = co_await fetch.run();
    if (!done) {
        co_return fail(done.error().code, "image " + name + ": " + done.error().detail);
    }
    if (talk.architecture == os::architecture()) site.whole_images.insert(digest);
    site.described_images.erase(digest);
    co_return Result<void>{};
}

}  // namespace shoal::host::ctrd

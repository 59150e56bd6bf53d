// Saves an image that no registry has as an OCI archive, and loads it again.
#include "node/api/image_name.h"
#include "node/host/core/member_images.h"
#include "node/host/features/backups/cluster_export.h"
#include "node/images/records.h"
#include "node/os/architecture.h"
#include "node/platform/sys/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <numeric>

namespace shoal::host::backup {
namespace {

constexpr std::size_t kTarBlock = 512;

void pad_tar(std::ofstream& out) {
    const auto used = static_cast<std::size_t>(out.tellp()) % kTarBlock;
    out << std::string((kTarBlock - used) % kTarBlock, '\0');
}

std::ofstream& begin_tar_file(std::ofstream& out, const std::string& name, std::size_t size) {
    std::string header(kTarBlock, '\0');
    const auto put = [&](std::size_t at, const std::string& text) {
        header.replace(at, text.size(), text);
    };
    put(0, name);
    put(100, "0000644");
    put(124, fmt::format("{:011o}", size));
    put(148, "        0");  // the checksum while it is computed, and the type
    put(257, "ustar");
    put(263, "00");
    put(148, fmt::format("{:07o}", std::accumulate(header.begin(), header.end(), 0)));
    pad_tar(out);
    out << header;
    return out;
}

template <class T>
Result<T> with_images(Worker& worker, const std::function<void(Images&, const Reply<T>&)>& begin) {
    return worker.await<T>([&](Member& member, const Reply<T>& reply) {
        Images* store = member.images().store();
        if (store == nullptr) return reply(fail(Errc::Io, "this node cannot hold images"));
        begin(*store, reply);
    });
}

Result<void> append_blob(Worker& worker, std::ofstream& out, const std::string& digest,
                         std::size_t size) {
    begin_tar_file(out, "blobs/sha256/" + digest.substr(digest.find(':') + 1), size);
    for (std::size_t offset = 0; offset < size;) {
        const auto bytes = with_images<std::string>(worker, [&](Images& store, const auto& reply) {
            store.read_blob(digest, offset, std::size_t{1} << 20U, [reply](Result<BlobPiece> got) {
                reply(got ? Result<std::string>{std::move(got->bytes)} : fail(got.error()));
            });
        });
        if (!bytes) return fail(bytes.error());
        if (bytes->empty()) return fail(Errc::Io, "a blob is incomplete");
        out << *bytes;
        offset += bytes->size();
    }
    return {};
}

Result<void> write_archive(Worker& worker, const HeldImage& image, const std::string& path) {
    const json manifest{{"mediaType", image.target.media_type},
                        {"digest", image.target.digest},
                        {"size", image.target.size}};
    const auto index = json{{"schemaVersion", 2}, {"manifests", json::array({manifest})}}.dump();
    const std::string layout = R"({"imageLayoutVersion":"1.0.0"})";
    std::ofstream out{path, std::ios::binary};
    begin_tar_file(out, "oci-layout", layout.size()) << layout;
    begin_tar_file(out, "index.json", index.size()) << index;
    for (const auto& [digest, size] : image.blobs) {
        auto done = append_blob(worker, out, digest, static_cast<std::size_t>(size));
        if (!done) return done;
    }
    pad_tar(out);
    out << std::string(2 * kTarBlock, '\0') << std::flush;
    if (!out) return fail(io_error("writing", path));
    return {};
}

// Brings every variant of the image to this node, so that a restore can use either architecture.
Result<void> get_variants(Worker& worker, const std::string& image) {
    const auto variants = worker.on_loop<job::Architectures>([&](Member& member) {
        return images::architectures_of(member.cluster(), api::digest_in(image))
            .value_or(job::Architectures{os::architecture()});
    });
    if (!variants) return fail(variants.error());
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes{30};
    const auto is_wanted = [deadline] { return std::chrono::steady_clock::now() < deadline; };
    for (const auto& architecture : *variants) {
        auto done = with_images<void>(worker, [&](Images& store, const auto& reply) {
            store.get(image, architecture, is_wanted, reply);
        });
        if (!done) return done;
    }
    return {};
}

}  // namespace

Result<void> export_image(const Task& task, const std::string& image) {
    Worker& worker = *task.worker;
    auto done = get_variants(worker, image);
    if (!done) return done;
    const auto all = with_images<std::vector<HeldImage>>(
        worker, [](Images& store, const auto& reply) { store.list(reply); });
    if (!all) return fail(all.error());
    const auto held = std::find_if(all->begin(), all->end(), [&](const HeldImage& one) {
        return one.target.digest == api::digest_in(image);
    });
    if (held == all->end()) return fail(Errc::Io, "this node does not hold it");
    const Scratch scratch{worker};
    const auto path = scratch.path + "/image.tar";
    done = check_room(scratch.path, static_cast<std::uint64_t>(held->total));
    if (done) done = write_archive(worker, *held, path);
    if (!done) return done;
    const auto saved =
        task.exports().save(path, Clock{}.wall(), {"cluster=" + worker.cluster, "image=" + image});
    return saved ? Result<void>{} : fail(saved.error());
}

Result<void> import_image(const Task& task, const std::string& image,
                          const std::vector<Snapshot>& known) {
    const auto is_held = task.worker->on_loop<bool>([&](Member& member) {
        return !images::holders_of(member.cluster(), std::string{api::digest_in(image)}).empty();
    });
    if (is_held.value_or(false)) return {};
    const auto snapshot = std::find_if(known.begin(), known.end(), [&](const Snapshot& one) {
        return one.value("image") == image;
    });
    if (snapshot == known.end()) return fail(Errc::NotFound, "it has no backup");
    const Scratch scratch{*task.worker};
    const auto path = scratch.path + "/image.tar";
    if (auto done = task.exports().restore(snapshot->id, path); !done) return done;
    const auto loaded =
        with_images<std::vector<HeldImage>>(*task.worker, [&](Images& store, const auto& reply) {
            store.load(path, {.name = image.substr(0, image.find('@'))}, reply);
        });
    if (!loaded) return fail(loaded.error());
    return task.worker->await<void>([](Member& member, const Reply<void>& reply) {
        member.images().keeper()->look([reply] { reply({}); });
    });
}

}  // namespace shoal::host::backup

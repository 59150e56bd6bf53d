#include "node/images/uploads.h"

#include "node/base/cause.h"
#include "node/images/spool.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>
#include <utility>

namespace shoal::host::images {
namespace {

namespace fs = std::filesystem;

Error failed(const std::string& path, int error) {
    return {error == ENOSPC || error == EDQUOT ? Errc::Full : Errc::Io,
            path + ": " + std::strerror(error)};
}

void remove_file(const std::string& path) {
    std::error_code ignored;
    fs::remove(path, ignored);
}

Result<void> append(const std::string& path, std::uint64_t size, std::string_view bytes) {
    const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (file < 0) return fail(failed(path, errno));
    int error = 0;
    for (std::size_t done = 0; done < bytes.size() && error == 0;) {
        const auto put = ::pwrite(file, bytes.data() + done, bytes.size() - done,
                                  static_cast<off_t>(size + done));
        if (put > 0) done += static_cast<std::size_t>(put);
        if (put <= 0 && errno != EINTR) error = put < 0 ? errno : ENOSPC;
    }
    ::close(file);
    if (error != 0) return fail(failed(path, error));
    return {};
}

}  // namespace

Uploads::Uploads(std::string folder, const Limits& limits, std::shared_ptr<Disks> disks)
    : folder_(std::move(folder)), limits_(limits), disks_(std::move(disks)) {
    std::error_code ignored;
    fs::create_directories(folder_, ignored);
    for (const auto& path : files_in(folder_)) {
        if (path.filename().string().starts_with(kUploadPrefix)) remove_file(path);
    }
}

Uploads::~Uploads() {
    for (const auto& [id, upload] : all_) {
        remove_file(upload.path);
    }
}

void Uploads::remove(const std::string& path) {
    const auto work = [path]() -> Result<void> {
        remove_file(path);
        return {};
    };
    disks_->run({path, "removing an archive"}, work, [](const auto&) {});
}

void Uploads::expire(Moment now) {
    std::erase_if(all_, [&](const auto& one) {
        const auto& upload = one.second;
        const bool used = upload.writing || upload.state == State::Loading;
        const bool over = !used && now - upload.touched >= limits_.idle_max;
        if (over) remove(upload.path);
        return over;
    });
}

void Uploads::begin(const std::string& id, Moment now, std::function<void(Result<void>)> done) {
    expire(now);
    std::size_t open = 0;
    for (const auto& [other, upload] : all_) {
        if (upload.state == State::Receiving || upload.state == State::Loading) ++open;
    }
    if (open >= limits_.open_max) {
        return done(fail(Errc::Unavailable, std::to_string(open) +
                                                " images are being sent to this node already; wait "
                                                "until one is done, or ask another node"));
    }
    const auto path = folder_ + "/" + std::string{kUploadPrefix} + id;
    all_[id] = {.path = path, .touched = now};
    disks_->run(
        {path, "beginning an archive"}, [path] { return append(path, 0, {}); },
        [this, id, done = std::move(done)](const Result<void>& made) {
            if (!made) all_.erase(id);
            done(made);
        });
}

// A client that asks again may be faster than the disk: his piece waits for the one before.
void Uploads::write(const std::string& id, std::uint64_t offset, std::string bytes, Moment now,
                    Written done) {
    const auto* upload = find(id);
    if (upload != nullptr && upload->writing) {
        const auto nothing = []() -> Result<void> { return {}; };
        return disks_->run(
            {upload->path, "waiting for a piece of an archive"}, nothing,
            [this, id, offset, bytes = std::move(bytes), now, done = std::move(done)](const auto&) {
                write(id, offset, bytes, now, done);
            });
    }
    auto stands = goes_on(id, offset, bytes.size(), now);
    if (!stands || *stands != offset || bytes.empty()) return done(std::move(stands));
    all_[id].writing = true;
    auto work = [path = all_[id].path, offset,
                 bytes = std::move(bytes)]() -> Result<std::uint64_t> {
        if (const auto put = append(path, offset, bytes); !put) return fail(put.error());
        return offset + bytes.size();
    };
    disks_->run({all_[id].path, "writing an archive"}, std::move(work),
                [this, id, done = std::move(done)](Result<std::uint64_t> size) {
                    if (auto* written = find(id)) {
                        written->writing = false;
                        written->size = size.value_or(written->size);
                    }
                    done(std::move(size));
                });
}

// Where it stands: at `offset` if the piece is to be written.
Result<std::uint64_t> Uploads::goes_on(const std::string& id, std::uint64_t offset,
                                       std::size_t size, Moment now) {
    expire(now);
    auto* upload = find(id);
    if (upload == nullptr) {
        return fail(Errc::NotFound, "there is no upload " + id, Cause::NoSuchTransfer);
    }
    if (upload->state != State::Receiving) {
        return fail(Errc::Conflict, "upload " + id + " accepts no more data");
    }
    upload->touched = now;
    // The answer to an earlier attempt was lost.
    if (offset + size == upload->size) return upload->size;
    if (offset != upload->size) {
        return fail(Errc::Conflict, "upload " + id + " is at offset " +
                                        std::to_string(upload->size) + ", not at " +
                                        std::to_string(offset));
    }
    return upload->size;
}

Uploads::Upload* Uploads::find(const std::string& id) {
    const auto found = all_.find(id);
    return found == all_.end() ? nullptr : &found->second;
}

bool Uploads::is_loading() const {
    return std::any_of(all_.begin(), all_.end(),
                       [](const auto& one) { return one.second.state == State::Loading; });
}

void Uploads::loaded(const std::string& id, Result<std::vector<api::LoadedImage>> answer,
                     Moment now) {
    auto* upload = find(id);
    if (upload == nullptr) return;
    remove(upload->path);
    upload->touched = now;
    upload->state = answer ? State::Done : State::Failed;
    if (answer) {
        upload->images = std::move(*answer);
    } else {
        upload->error = answer.error();
    }
}

void Uploads::drop(const std::string& id) {
    auto* upload = find(id);
    if (upload == nullptr || upload->state == State::Loading) return;
    remove(upload->path);
    all_.erase(id);
}

}  // namespace shoal::host::images

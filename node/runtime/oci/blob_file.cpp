#include "node/runtime/oci/blob_file.h"

#include "node/base/ascii.h"

#include <array>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <openssl/evp.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>
#include <vector>

namespace shoal::host::images {
namespace {

Error failed(const std::string& path, int error) {
    return {error == ENOSPC || error == EDQUOT ? Errc::Full : Errc::Io,
            path + ": " + std::strerror(error)};
}

}  // namespace

// By OpenSSL, which has the processor's own instructions for it: images are large, and this is
// several times as fast as libsodium.
class BlobFile::Sha256 {
public:
    Sha256() : context_(::EVP_MD_CTX_new()) { restart(); }

    void restart() { ::EVP_DigestInit_ex(context_.get(), ::EVP_sha256(), nullptr); }

    void add(const void* bytes, std::size_t size) {
        ::EVP_DigestUpdate(context_.get(), bytes, size);
    }

    // The digest of all bytes so far. More may follow.
    [[nodiscard]] std::string hex() const {
        const Context copy{::EVP_MD_CTX_new()};
        std::array<unsigned char, 32> digest{};
        ::EVP_MD_CTX_copy_ex(copy.get(), context_.get());
        ::EVP_DigestFinal_ex(copy.get(), digest.data(), nullptr);
        return hex_encode(digest);
    }

private:
    struct Free {
        void operator()(EVP_MD_CTX* context) const { ::EVP_MD_CTX_free(context); }
    };

    using Context = std::unique_ptr<EVP_MD_CTX, Free>;

    Context context_;
};

Result<BlobFile> BlobFile::open(const std::string& path) {
    os::Descriptor file{::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600)};
    if (!file.open()) return fail(failed(path, errno));

    struct stat facts {};

    if (::fstat(file.get(), &facts) != 0 || !S_ISREG(facts.st_mode)) {
        return fail(Errc::Io, path + ": not a regular file");
    }
    return BlobFile{std::move(file), path, static_cast<std::uint64_t>(facts.st_size)};
}

BlobFile::BlobFile(os::Descriptor file, std::string path, std::uint64_t size)
    : file_(std::move(file)),
      path_(std::move(path)),
      size_(size),
      hash_(std::make_unique<Sha256>()) {}

BlobFile::BlobFile(BlobFile&& other) noexcept = default;

BlobFile::~BlobFile() = default;

Result<bool> BlobFile::hash_some(std::size_t bytes) {
    if (hashed_ >= size_) return false;
    std::vector<unsigned char> piece(bytes);
    const auto got = ::pread(file_.get(), piece.data(), piece.size(), static_cast<off_t>(hashed_));
    if (got < 0) return fail(failed(path_, errno));
    if (got == 0) return fail(Errc::Io, path_ + ": truncated while being read");
    hash_->add(piece.data(), static_cast<std::size_t>(got));
    hashed_ += static_cast<std::uint64_t>(got);
    return hashed_ < size_;
}

Result<void> BlobFile::append(std::string_view bytes) {
    for (std::size_t done = 0; done < bytes.size();) {
        const auto put = ::pwrite(file_.get(), bytes.data() + done, bytes.size() - done,
                                  static_cast<off_t>(size_ + done));
        if (put < 0 && errno == EINTR) continue;
        if (put <= 0) {
            const int error = put < 0 ? errno : ENOSPC;
            // Its tail was never hashed.
            (void)::ftruncate(file_.get(), static_cast<off_t>(size_));
            return fail(failed(path_, error));
        }
        done += static_cast<std::size_t>(put);
    }
    hash_->add(bytes.data(), bytes.size());
    size_ += bytes.size();
    hashed_ = size_;
    return {};
}

Result<void> BlobFile::restart() {
    if (::ftruncate(file_.get(), 0) != 0) return fail(failed(path_, errno));
    size_ = 0;
    hashed_ = 0;
    hash_->restart();
    return {};
}

std::string BlobFile::digest() const {
    return "sha256:" + hash_->hex();
}

}  // namespace shoal::host::images

// The images of one node's namespace in containerd.
#pragma once

#include "node/containerd/common/site.h"
#include "node/containerd/images/image_fetch.h"
#include "node/runtime/images.h"

#include <asio/thread_pool.hpp>

#include <memory>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

class ContainerdImages final : public Images {
public:
    explicit ContainerdImages(std::shared_ptr<Site> site);
    // Waits for the loading under way.
    ~ContainerdImages() override;

    void list(Done<std::vector<HeldImage>> done) override;
    void load(const std::string& archive, const LoadOptions& options,
              Done<std::vector<HeldImage>> done) override;
    void get(const std::string& image, const std::string& architecture,
             std::function<bool()> wanted, Done<void> done) override;
    void get_unpacked(const std::string& image, std::function<bool()> wanted,
                      Done<void> done) override;
    void read_blob(const std::string& digest, std::uint64_t offset, std::size_t size,
                   Done<BlobPiece> done) override;
    void remove(const std::string& digest, Done<void> done) override;

    [[nodiscard]] std::string storage() const override { return site_->storage; }

private:
    // It outlives this object, for coroutines under way.
    std::shared_ptr<Site> site_;
    asio::thread_pool loader_{1};
};

}  // namespace shoal::host::ctrd

// Gets images from their registry when other nodes ask this one for their blobs, so that one node
// asks the registry for all.
#pragma once

#include "node/images/downloads.h"
#include "node/runtime/images.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace shoal::host::images {

class OnDemand {
public:
    // `images` and `downloads` must outlive it.
    OnDemand(asio::io_context& loop, Images& images, const Downloads& downloads);

    struct Piece {
        std::string blob{};
        std::uint64_t offset = 0;
        std::size_t size = 0;
    };

    // A piece of a blob of a variant of a pinned image, as Images::read_blob has it. Begins to get
    // the image if need be, and goes on as long as somebody asks. Unavailable: not here yet; the
    // detail changes while the image comes. NotFound: it cannot be had, and why.
    void read(const std::string& image, const std::string& architecture, Piece piece,
              Images::Done<BlobPiece> done);

private:
    using Moment = std::chrono::steady_clock::time_point;

    struct Getting {
        Moment asked{};
        bool ended = false;
        Error why{};  // it ended without the image; else no detail
    };

    struct Reading;

    std::shared_ptr<Getting> get(const std::string& image, const std::string& architecture);
    void look(const std::shared_ptr<Reading>& reading);
    void look_later(const std::shared_ptr<Reading>& reading);

    asio::io_context& loop_;
    Images& images_;
    const Downloads& downloads_;
    // By pinned name and architecture.
    std::map<std::pair<std::string, std::string>, std::shared_ptr<Getting>> all_;
    std::shared_ptr<OnDemand*> alive_;
};

}  // namespace shoal::host::images

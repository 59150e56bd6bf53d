// Blobs from other nodes, piece by piece.
//
// Any node that has the blob will do, since the digest proves the content. If one dies during the
// transfer, the next goes on from the same byte. If the bytes turn out wrong, they are thrown away,
// and the node that sent the last of them is not asked again. A node that is getting the image from
// its registry is waited for as long as it makes progress. At most one piece of a blob is in
// memory. If a piece does not come in time, smaller ones are asked for.
#pragma once

#include "node/base/id.h"
#include "node/base/result.h"
#include "node/images/sources.h"
#include "node/platform/http/message.h"
#include "node/platform/sys/disks.h"
#include "node/runtime/oci/image.h"

#include <asio/io_context.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::images {

inline constexpr std::size_t kPieceMax = 4U << 20U;
inline constexpr std::size_t kPieceMin = 64U << 10U;
// The status with which a node answers that the blob is still on its way to it. The body changes
// while more of the image arrives.
inline constexpr int kOnItsWay = 202;

class Fetcher {
public:
    struct World {
        // The present nodes that have a pinned image, or would get it for this one; the best first.
        std::function<std::vector<Source>(const std::string& image,
                                          const std::string& architecture)>
            sources{};
        // Bytes a second that the image is worth; 0, or nothing here: all there are.
        std::function<std::uint64_t(const std::string& image)> rate{};
        // Hears who sent each piece; may be empty.
        std::function<void(const std::string& image, const NodeId&)> came_from{};
        std::function<std::string(const NodeId&)> name_of{};
        // Asks the API of another node.
        std::function<void(const NodeId&, const http::Request&,
                           std::function<void(Result<http::Response>)>)>
            ask{};
        std::shared_ptr<Disks> disks{};  // that the files are on
    };

    Fetcher(asio::io_context& loop, World world);
    // Callers whose images are still under way get no answer.
    ~Fetcher();
    Fetcher(const Fetcher&) = delete;
    Fetcher& operator=(const Fetcher&) = delete;

    // `done` is called later, once. NotFound: no source could give it, with what each said; Full
    // and Io: the file; Unavailable: `wanted`, asked before each piece, said no. A size of 0 is
    // unknown, and as large as a document at most.
    void fetch(const std::string& image, const oci::Descriptor& blob, const std::string& file,
               std::function<bool()> wanted, std::function<void(Result<void>)> done);

private:
    class Transfer;

    struct Shared {
        World world{};
        std::uint64_t piece = kPieceMax;  // what comes in time, as far as is known
    };

    asio::io_context& loop_;
    std::shared_ptr<Shared> shared_;
};

}  // namespace shoal::host::images

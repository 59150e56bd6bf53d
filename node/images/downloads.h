// Keeps track of images on their way to this node: how much of each has arrived, and from where.
#pragma once

#include "node/platform/sys/alarm.h"
#include "node/platform/sys/disks.h"
#include "node/runtime/oci/image.h"

#include <asio/io_context.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace shoal::host::images {

class Downloads {
public:
    using Moment = std::chrono::steady_clock::time_point;

    Downloads(asio::io_context& loop, std::shared_ptr<Disks> disks);

    // A blob of the image `digest` is on its way, and grows in `file`.
    void begins(const std::string& digest, const oci::Descriptor& blob, const std::string& file,
                Moment now);
    // The node or registry that sends the image now.
    void comes_from(const std::string& digest, const std::string& who);
    // What the registry has said about a blob, such as a request to wait. Shown until the blob
    // ends.
    void note(const std::string& digest, const oci::Descriptor& blob, const std::string& line);
    void ended(const std::string& digest, const oci::Descriptor& blob, bool whole);

    // The blob is on the wire.
    [[nodiscard]] bool is_coming(const std::string& digest, const std::string& blob) const;

    // Bytes that have come since the first of its blobs was asked for, as of a moment ago; what was
    // here before is not among them.
    [[nodiscard]] std::uint64_t bytes(const std::string& digest) const;

    // "40 of 210 MiB, from n3, 12 s left"; empty while nothing of it is under way. `total`: 0 is
    // unknown.
    [[nodiscard]] std::string describe(const std::string& digest, std::uint64_t total,
                                       Moment now) const;

private:
    using Sizes = std::map<std::string, std::uint64_t>;  // of files, by their path

    struct One {
        Moment since{};
        std::string from{};
        std::uint64_t whole = 0;                     // of blobs that are here
        std::map<std::string, std::string> files{};  // of those on their way, by the blob's digest
        std::map<std::string, std::string> notes{};  // likewise
    };

    void look_again();
    void look();

    std::shared_ptr<Disks> disks_;
    std::map<std::string, One> all_;
    Sizes sizes_;
    bool looking_ = false;
    Alarm alarm_;
};

}  // namespace shoal::host::images

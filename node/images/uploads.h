// Image archives on their way in: a client sends one in pieces, each a request of its own, so that
// no request is large and a broken connection costs one piece.
#pragma once

#include "node/api/endpoints/image_transfers.h"
#include "node/base/result.h"
#include "node/platform/sys/disks.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::images {

class Uploads {
public:
    struct Limits {
        std::size_t open_max = 8;
        std::chrono::minutes idle_max{15};
    };

    using Moment = std::chrono::steady_clock::time_point;

    enum class State : std::uint8_t { Receiving, Loading, Done, Failed };

    struct Upload {
        std::string path{};
        std::uint64_t size = 0;  // of what is written
        bool writing = false;    // a piece is on its way to the disk
        State state = State::Receiving;
        Error error{};                           // of Failed
        std::vector<api::LoadedImage> images{};  // of Done
        Moment touched{};
    };

    // Leftovers of an earlier run are removed from `folder`, which is made if needed.
    Uploads(std::string folder, const Limits& limits, std::shared_ptr<Disks> disks);
    // Removes the uploads that were not loaded.
    ~Uploads();
    Uploads(const Uploads&) = delete;
    Uploads& operator=(const Uploads&) = delete;

    // `id`: drawn by the caller, of hex digits. Unavailable: too many are open; Full, Io: the disk.
    void begin(const std::string& id, Moment now, std::function<void(Result<void>)> done);
    // Appends at `offset`, which is the size so far; a piece that is there already is taken again.
    // `done` hears the size. Conflict: says where to go on.
    using Written = std::function<void(Result<std::uint64_t>)>;
    void write(const std::string& id, std::uint64_t offset, std::string bytes, Moment now,
               Written done);
    // Null: there is none by this id (any more).
    [[nodiscard]] Upload* find(const std::string& id);
    // Some archive is being taken in: its image may not have its name yet.
    [[nodiscard]] bool is_loading() const;
    // The archive is not needed any more; how it went is told a while longer.
    void loaded(const std::string& id, Result<std::vector<api::LoadedImage>> answer, Moment now);
    void drop(const std::string& id);
    // Gives up those whose clients have fallen silent.
    void expire(Moment now);

private:
    // All work on one file is done in order.
    void remove(const std::string& path);
    [[nodiscard]] Result<std::uint64_t> goes_on(const std::string& id, std::uint64_t offset,
                                                std::size_t size, Moment now);

    std::string folder_;
    Limits limits_;
    std::shared_ptr<Disks> disks_;
    std::map<std::string, Upload> all_;
};

}  // namespace shoal::host::images

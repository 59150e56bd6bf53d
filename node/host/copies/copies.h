// The copies of volumes on one member: carries out the effects of placement/copies (README.md).
#pragma once

#include "node/base/result.h"
#include "node/platform/sys/pipe.h"
#include "placement/model/copy_types.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::copies {

struct Dependencies;

struct RoundResult {
    std::uint32_t pause_ms = 0;
    std::uint64_t size = 0;
};

// No callback is called after this object is gone.
class Copies {
public:
    using Responded = std::function<void(const placement::CopyResponse&)>;
    using Finished = std::function<void(Result<RoundResult>)>;
    using Connect = std::function<void(std::shared_ptr<Pipe>)>;

    explicit Copies(Dependencies dependencies);
    ~Copies();
    Copies(const Copies&) = delete;
    Copies& operator=(const Copies&) = delete;

    // Sets the number of the request. Call it only after allow() has accepted the caller.
    void request(placement::CopyRequest request, Responded done);

    [[nodiscard]] const Dependencies& dependencies() const;

    // The parent of all copies. An entry whose name is no copy ID is left to its creator.
    [[nodiscard]] std::string root() const;
    [[nodiscard]] std::string path_of(placement::CopyId copy) const;
    [[nodiscard]] std::string path_of(placement::CopyId copy,
                                      const placement::VolumeId& volume) const;

    // Brings `directory`/volumes/NAME.INDEX to the state that this node's volumes have at one
    // instant. It fails if one of them is moved, replaced or removed meanwhile.
    void copy_locally(const std::vector<placement::VolumeId>& volumes, const std::string& directory,
                      std::uint32_t max_pause_ms, Finished done);

    // For a restore: fill path_of(new_id(), volume) for each volume, and then call adopt(), which
    // syncs the copy, marks it as complete and registers it as kept.
    [[nodiscard]] static placement::CopyId new_id();
    void adopt(placement::CopyId copy, std::vector<placement::VolumeId> volumes, Responded done);

    // Accepts the Fetch of another member. The round begins when the result gets the connection.
    [[nodiscard]] Result<Connect> serve(const NodeId& peer, const placement::CopyTask& fetch);

    // The remaining functions are for Member.
    void begin();
    void carry_out(const placement::CopyTask& task);
    void respond(const placement::CopyResponse& response);
    void fact_changed(const std::string& key);
    // Ends the rounds that read the volume.
    void release(const placement::VolumeId& volume);

private:
    struct Parts;

    std::unique_ptr<Parts> parts_;
};

}  // namespace shoal::host::copies

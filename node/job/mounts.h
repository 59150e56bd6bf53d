// What a container finds at some of its paths instead of its image's files: volumes, which outlive
// it and bind its slot to the node that holds them; folders of the host; memory; NFS and CIFS
// shares (shares.h).
//
// A volume is one directory of one node. Replica i of a job has the volume `name.i` to itself. A
// volume that several services share is `name.0` for all of them, and they all run on its node.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/rest.h"
#include "node/base/result.h"
#include "node/base/time.h"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::job {

// A scratch volume is empty for each new replica, is shared by its containers, outlasts their
// restarts, and is deleted with the replica.
// A Docker socket is served by the agent, and only reads (docker_socket.h).
enum class MountKind : std::uint8_t {
    Volume = 0,
    Bind = 1,
    Tmpfs = 2,
    Share = 3,
    Scratch = 4,
    DockerSocket = 5,
};

[[nodiscard]] constexpr bool valid(MountKind kind) {
    return kind <= MountKind::DockerSocket;
}

struct Mount {
    MountKind kind = MountKind::Volume;
    std::string source{};  // a volume's name, or a path of the host; of memory: nothing
    std::string target{};  // in the container
    bool read_only = false;
    bool shared = false;           // a volume: one for all replicas of all jobs that name it
    bool external = false;         // a volume: must be there already
    bool copy = true;              // a volume: what the image has there is its first content
    std::uint64_t size_bytes = 0;  // of memory; 0: up to half of the host's
    std::uint32_t mode = 0;        // of memory; 0: 1777
    bool implied = false;          // a volume: the job does not say so, its image does
    std::string fs_type{};         // a share: "nfs", "nfs4" or "cifs"
    std::string device{};          // a share: ":/export" or "//server/share"
    std::string options{};         // a share: Docker's `o`, which may contain a password
    std::string subpath{};         // a relative path in the source, which is mounted in its place
    bool in_memory = false;        // a scratch volume: it is a tmpfs of `size_bytes`
    std::string container{};       // of a pod; empty: the main container
    Rest rest{};
    friend bool operator==(const Mount&, const Mount&) = default;

    static constexpr std::size_t kReleasedFields = 10;  // see fields_in_use()
};

auto fields(Is<Mount> auto& v) {
    return std::tie(v.kind, v.source, v.target, v.read_only, v.shared, v.external, v.copy,
                    v.size_bytes, v.mode, v.implied, v.fs_type, v.device, v.options, v.subpath,
                    v.in_memory, v.container, v.rest);
}

inline constexpr std::size_t kMountsMax = 64;
inline constexpr std::size_t kMountPathMax = 512;

// Empty: fine; else what is wrong with the mounts of one container and what would be right.
[[nodiscard]] std::string fault_of(const std::vector<Mount>& mounts);

[[nodiscard]] std::size_t text_size(const std::vector<Mount>& mounts);

// An absolute path without "." and "..": what may be mounted on, or bound.
[[nodiscard]] bool is_plain_path(std::string_view path);

// The first folder of the host that is not one of those allowed, nor below one; empty: none.
[[nodiscard]] std::string forbidden_bind(const std::vector<Mount>& mounts,
                                         const std::vector<std::string>& allowed);

// Whether the container writes to something that outlives it: a volume, a directory of the host or
// a share.
[[nodiscard]] inline bool keeps_writes(const Mount& mount) {
    return !mount.read_only && (mount.kind == MountKind::Volume || mount.kind == MountKind::Bind ||
                                mount.kind == MountKind::Share);
}

// ---- volumes

struct VolumeId {
    std::string name{};
    std::uint32_t index = 0;
    friend auto operator<=>(const VolumeId&, const VolumeId&) = default;
};

auto fields(Is<VolumeId> auto& v) {
    return std::tie(v.name, v.index);
}

// 1 to 128 letters, digits, '_', '.' and '-', beginning with a letter or digit: safe as the name of
// a folder.
[[nodiscard]] bool is_volume_name(std::string_view name);

// "shop_data.0"
[[nodiscard]] std::string to_string(const VolumeId& id);

// The volumes of replica `index` of a container with these mounts, each once.
[[nodiscard]] std::vector<VolumeId> volumes_of(const std::vector<Mount>& mounts,
                                               std::uint32_t index);

}  // namespace shoal::job

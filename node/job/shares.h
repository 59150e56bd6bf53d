// NFS and CIFS shares. Unlike a volume, a share belongs to no node, and all replicas see the same
// files.
#pragma once

#include "node/job/mounts.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::job {

inline constexpr std::string_view kHiddenPassword = "********";

// The options without those of fstab, such as nofail. A password keeps its doubled commas.
[[nodiscard]] std::vector<std::string> split_share_options(std::string_view options);
[[nodiscard]] bool has_share_option(const Mount& share, std::string_view option);

// The password in these options, or an empty string.
[[nodiscard]] std::string share_password(std::string_view options);
[[nodiscard]] std::string hide_share_password(std::string_view options);

// Returns a host name or an address in lower case and without brackets, or an empty string if the
// text is neither.
[[nodiscard]] std::string parse_share_server(std::string_view text);

// The one server that a mount contacts: that of `addr`, or else that of the device.
[[nodiscard]] std::string share_server(const Mount& share);

// "nas:/export" or "//nas/media", always with share_server().
[[nodiscard]] std::string share_location(const Mount& share);

// Says what is wrong with the type, the device or the options, and never quotes a password.
[[nodiscard]] std::string share_fault(const Mount& share);

[[nodiscard]] inline bool is_share(const Mount& mount) {
    return mount.kind == MountKind::Share;
}

[[nodiscard]] bool is_writable_share(const Mount& mount);
[[nodiscard]] bool has_share(const std::vector<Mount>& mounts);
[[nodiscard]] bool has_writable_share(const std::vector<Mount>& mounts);

}  // namespace shoal::job

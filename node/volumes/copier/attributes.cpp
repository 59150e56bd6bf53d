#include "node/volumes/copier/attributes.h"

#include <array>
#include <fcntl.h>
#include <linux/limits.h>
#include <sys/xattr.h>

namespace shoal::host::copier {
namespace {

std::vector<std::string> xattr_names(const std::string& path) {
    std::array<char, XATTR_LIST_MAX> list;
    auto size = ::listxattr(path.c_str(), nullptr, 0);
    if (size > 0) size = ::listxattr(path.c_str(), list.data(), list.size());
    must(size >= 0 || errno == ENOTSUP, "list the extended attributes");
    std::vector<std::string> out;
    for (ssize_t at = 0; at < size;) {
        const std::string name{list.data() + at};
        at += std::ssize(name) + 1;
        if (is_copied_xattr(name)) out.push_back(name);
    }
    return out;
}

}  // namespace

bool is_copied_xattr(const std::string& name) {
    return name.starts_with("user.") || name.starts_with("system.posix_acl_") ||
           (name.starts_with("trusted.") && !name.starts_with("trusted.SGI_")) ||
           name == "security.capability" || name == "security.NTACL";
}

Entry read_entry(int handle, const std::string& name, const Stat& facts) {
    Entry out{
        name,         facts.st_mode,        facts.st_uid,
        facts.st_gid, facts.st_mtim.tv_sec, static_cast<std::uint32_t>(facts.st_mtim.tv_nsec)};
    if (S_ISREG(facts.st_mode)) out.size = static_cast<std::uint64_t>(facts.st_size);
    std::array<char, XATTR_SIZE_MAX> buffer;
    if (S_ISLNK(facts.st_mode)) {
        const auto size = ::readlinkat(handle, "", buffer.data(), buffer.size());
        must(size >= 0, "read the link");
        out.target.assign(buffer.data(), static_cast<std::size_t>(size));
    }
    const auto path = handle_path(handle);
    std::size_t total = 0;
    for (const auto& key : xattr_names(path)) {
        const auto size = ::getxattr(path.c_str(), key.c_str(), buffer.data(), buffer.size());
        if (size < 0 && errno == ENODATA) continue;
        must(size >= 0, "read the attribute", key);
        total += out.xattrs[key].assign(buffer.data(), static_cast<std::size_t>(size)).size();
        if (total > kMaxPayload / 2) throw Failure{"the extended attributes exceed 512 KiB", E2BIG};
    }
    return out;
}

// The order matters: chown clears capabilities and setuid, and an ACL can take away the permission
// to set "user." attributes.
void set_attributes(int handle, const Entry& entry) {
    const auto path = handle_path(handle);
    must(::fchownat(handle, "", entry.user, entry.group, AT_EMPTY_PATH) == 0, "set the owner of",
         entry.name);
    for (const auto& key : xattr_names(path)) {
        must(::removexattr(path.c_str(), key.c_str()) == 0, "remove the attribute", key);
    }
    for (auto at = entry.xattrs.rbegin(); at != entry.xattrs.rend(); ++at) {
        const auto& [key, value] = *at;
        must(::setxattr(path.c_str(), key.c_str(), value.data(), value.size(), 0) == 0,
             "set an extended attribute of", entry.name);
    }
    must(S_ISLNK(entry.mode) || ::chmod(path.c_str(), entry.mode & ALLPERMS) == 0,
         "set the mode of", entry.name);
    const std::array<timespec, 2> times{{{0, UTIME_OMIT}, {entry.seconds, entry.nanoseconds}}};
    must(::utimensat(AT_FDCWD, path.c_str(), times.data(), 0) == 0, "set the time of", entry.name);
}

}  // namespace shoal::host::copier

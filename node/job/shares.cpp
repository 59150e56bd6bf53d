#include "node/job/shares.h"

#include "node/base/ascii.h"

#include <algorithm>

namespace shoal::job {
namespace {

constexpr std::size_t kShareOptionsMax = 1024;
constexpr std::size_t kShareServerMax = 253;

// Only known options are accepted. Others name a second server (mountaddr, ip, unc), use the
// credentials of the host's users (cruid, multiuser), or change how the rest is parsed (sep).
constexpr std::string_view kCommonOptions =
    "addr port vers sec ro rw hard soft intr nointr nolock rsize wsize actimeo acregmax acdirmax "
    "noac acl noacl fsc sync async noatime nodiratime relatime noexec exec nosuid nodev";
// Only mount(8), its helpers and systemd read these, and the kernel would reject them.
constexpr std::string_view kFstabOptions =
    "defaults _netdev nofail auto noauto user users nouser atime diratime bg fg";
constexpr std::string_view kNfsOptions =
    "nfsvers minorversion proto tcp udp timeo retrans softerr softreval lock local_lock ac "
    "acregmin acdirmin cto nocto lookupcache rdirplus nordirplus nconnect resvport noresvport "
    "sharecache nosharecache mountport mountproto mountvers namlen xprtsec";
constexpr std::string_view kCifsOptions =
    "username user password pass domain dom workgroup guest uid gid forceuid forcegid noforceuid "
    "noforcegid file_mode dir_mode iocharset cache seal sign perm noperm dynperm brl nobrl "
    "mfsymlinks serverino noserverino unix nounix posix noposix nocase mapchars mapposix "
    "nomapposix sfu cifsacl idsfromsid modefromsid nodfs nolease nosharesock nostrictsync "
    "echo_interval closetimeo bsize user_xattr nouser_xattr persistenthandles resilienthandles";

bool lists_option(std::string_view list, std::string_view name) {
    const auto names = split(list, ' ');
    return std::find(names.begin(), names.end(), name) != names.end();
}

bool is_password_option(std::string_view option) {
    return option.starts_with("password=") || option.starts_with("pass=");
}

bool is_address_option(std::string_view option) {
    return option.starts_with("addr=");
}

// With a value, `user` is the CIFS option.
bool is_fstab_option(std::string_view option) {
    return lists_option(kFstabOptions, option) || option.starts_with("x-") ||
           option.starts_with("comment=") || option.starts_with("retry=");
}

bool is_cifs(const Mount& share) {
    return share.fs_type == "cifs" || share.fs_type == "smb3";
}

// Splits at commas. In a password, two commas stand for one, and both are kept.
std::vector<std::string> all_share_options(std::string_view options) {
    std::vector<std::string> out;
    while (!options.empty()) {
        auto end = std::min(options.find(','), options.size());
        while (is_password_option(options) && options.substr(end, 2) == ",,") {
            end = std::min(options.find(',', end + 2), options.size());
        }
        if (end != 0) out.emplace_back(options.substr(0, end));
        options.remove_prefix(std::min(end + 1, options.size()));
    }
    return out;
}

struct ShareDevice {
    std::string_view host{};
    std::string_view path{};  // It is empty if the device is malformed.
};

ShareDevice device_of(const Mount& share) {
    const std::string_view device = share.device;
    if (!is_cifs(share)) {
        const auto colon = device.find(":/");
        if (colon == std::string_view::npos) return {};
        return {device.substr(0, colon), device.substr(colon + 1)};
    }
    const auto slash = device.find('/', 2);
    if (!device.starts_with("//") || slash >= device.size() - 1) return {};
    return {device.substr(2, slash - 2), device.substr(slash)};
}

bool has_control_character(std::string_view text) {
    return std::ranges::any_of(text, [](unsigned char c) { return c < ' '; });
}

bool joins_two_options(const std::string& option) {
    if (is_password_option(option) || is_fstab_option(option)) return false;
    return std::ranges::count(option, '=') > 1 ||
           (option.starts_with("user") && option.find('%') != std::string::npos);
}

std::string options_fault(const Mount& share) {
    if (share.options.size() > kShareOptionsMax || has_control_character(share.options)) {
        return "the options must be one line of at most 1024 bytes";
    }
    const auto options = all_share_options(share.options);
    if (std::ranges::count_if(options, is_address_option) > 1 ||
        std::ranges::count_if(options, is_password_option) > 1) {
        return "the options can have only one addr and one password";
    }
    const auto own = is_cifs(share) ? kCifsOptions : kNfsOptions;
    const auto name_of = [](const std::string& one) { return one.substr(0, one.find('=')); };
    const auto unknown = std::ranges::find_if(options, [&](const std::string& one) {
        return !is_fstab_option(one) && !lists_option(kCommonOptions, name_of(one)) &&
               !lists_option(own, name_of(one));
    });
    if (unknown == options.end()) {
        if (std::ranges::none_of(options, joins_two_options)) return {};
        return "separate options with commas, as in username=USER,password=PASSWORD";
    }
    // It may be the rest of a password, or a mistyped one.
    if (std::any_of(options.begin(), unknown, is_password_option) || unknown->starts_with("pass")) {
        return "option number " + std::to_string(unknown - options.begin() + 1) +
               " is not supported; remove it, and write a comma in a password twice";
    }
    return "the option '" + name_of(*unknown) + "' is not supported for " + share.fs_type +
           "; remove it, or mount the share on the node and use a bind mount";
}

}  // namespace

std::vector<std::string> split_share_options(std::string_view options) {
    auto out = all_share_options(options);
    std::erase_if(out, is_fstab_option);
    return out;
}

bool has_share_option(const Mount& share, std::string_view option) {
    const auto options = split_share_options(share.options);
    return std::find(options.begin(), options.end(), option) != options.end();
}

std::string share_password(std::string_view options) {
    for (const auto& option : split_share_options(options)) {
        if (is_password_option(option)) return option.substr(option.find('=') + 1);
    }
    return {};
}

std::string hide_share_password(std::string_view options) {
    if (share_password(options).empty()) return std::string{options};
    auto all = all_share_options(options);
    for (auto& option : all) {
        if (is_password_option(option)) option.erase(option.find('=') + 1).append(kHiddenPassword);
    }
    return join(all, ",");
}

std::string parse_share_server(std::string_view text) {
    if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
    auto server = lower(text);
    const char* allowed = std::ranges::count(server, ':') > 1
                              ? "0123456789abcdef:."
                              : "0123456789abcdefghijklmnopqrstuvwxyz.-_";
    if (server.size() > kShareServerMax || server.find_first_not_of(allowed) != std::string::npos) {
        return {};
    }
    return server;
}

std::string share_server(const Mount& share) {
    for (const auto& option : split_share_options(share.options)) {
        if (is_address_option(option)) return parse_share_server(option.substr(5));
    }
    return parse_share_server(device_of(share).host);
}

std::string share_location(const Mount& share) {
    const auto server = share_server(share);
    const std::string path{device_of(share).path};
    if (is_cifs(share)) return "//" + server + path;
    return (server.find(':') == std::string::npos ? server : "[" + server + "]") + ":" + path;
}

std::string share_fault(const Mount& share) {
    if (share.fs_type != "nfs" && share.fs_type != "nfs4" && !is_cifs(share)) {
        return "the type of a share must be nfs, nfs4, cifs or smb3";
    }
    const auto [host, path] = device_of(share);
    if (!is_plain_path(path) || has_control_character(path) ||
        path.find_first_of("\\,{") != std::string_view::npos ||
        (!host.empty() && parse_share_server(host).empty())) {
        return std::string{"the device must be "} +
               (is_cifs(share) ? "//SERVER/SHARE" : ":/EXPORT or SERVER:/EXPORT") +
               ", without '..', commas, backslashes or templates";
    }
    if (auto fault = options_fault(share); !fault.empty()) return fault;
    if (!share_server(share).empty()) return {};
    return "the share needs a server; add addr=SERVER with a host name or an IP address";
}

bool is_writable_share(const Mount& mount) {
    return is_share(mount) && !mount.read_only && !has_share_option(mount, "ro");
}

bool has_share(const std::vector<Mount>& mounts) {
    return std::ranges::any_of(mounts, is_share);
}

bool has_writable_share(const std::vector<Mount>& mounts) {
    return std::ranges::any_of(mounts, is_writable_share);
}

}  // namespace shoal::job

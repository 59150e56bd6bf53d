#include "node/runtime/oci/user.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <optional>

namespace shoal::host::oci {
namespace {

struct Line {
    std::string_view name{};
    std::uint32_t id = 0;
    std::vector<std::string_view> fields{};
};

// The first line of /etc/passwd or /etc/group that has this name or, for a number, this id.
std::optional<Line> find(std::string_view file, std::string_view wanted) {
    const auto id = parse_number<std::uint32_t>(wanted);
    for (const auto text : split(file, '\n')) {
        auto fields = split(text, ':');
        if (fields.size() < 4) continue;
        const auto own = parse_number<std::uint32_t>(fields[2]);
        if (!own || (fields[0] != wanted && own != id)) continue;
        const auto name = fields[0];
        return Line{name, *own, std::move(fields)};
    }
    return std::nullopt;
}

std::vector<std::uint32_t> groups_of(std::string_view file, std::string_view user) {
    std::vector<std::uint32_t> out;
    for (const auto text : split(file, '\n')) {
        const auto fields = split(text, ':');
        if (fields.size() < 4) continue;
        const auto id = parse_number<std::uint32_t>(fields[2]);
        for (const auto member : split(fields[3], ',')) {
            if (id && member == user) out.push_back(*id);
        }
    }
    return out;
}

Result<std::uint32_t> group_id(std::string_view file, std::string_view wanted) {
    if (const auto named = find(file, wanted)) return named->id;
    if (const auto id = parse_number<std::uint32_t>(wanted)) return *id;
    return fail(Errc::NotFound,
                "the image's /etc/group has no group '" + std::string{wanted} + "'");
}

}  // namespace

bool needs_files(std::string_view text) {
    if (text.empty()) return false;
    const auto parts = split(text, ':');
    return parts.size() != 2 || !parse_number<std::uint32_t>(parts[0]) ||
           !parse_number<std::uint32_t>(parts[1]);
}

bool needs_files(const std::vector<std::string>& groups) {
    return std::any_of(groups.begin(), groups.end(),
                       [](const std::string& one) { return !parse_number<std::uint32_t>(one); });
}

Result<User> find_user(std::string_view text, std::string_view passwd, std::string_view group) {
    if (text.empty()) return User{};
    const auto parts = split(text, ':');
    if (parts.size() > 2)
        return fail(Errc::Malformed, "user '" + std::string{text} + "' is not valid");
    User out;
    const auto line = find(passwd, parts[0]);
    if (line) {
        out.uid = line->id;
        out.gid = parse_number<std::uint32_t>(line->fields[3]).value_or(0);
    } else if (const auto id = parse_number<std::uint32_t>(parts[0])) {
        out.uid = *id;
    } else {
        return fail(Errc::NotFound,
                    "the image's /etc/passwd has no user '" + std::string{parts[0]} + "'");
    }
    if (parts.size() == 1) {
        if (line) out.groups = groups_of(group, line->name);
        return out;
    }
    const auto id = group_id(group, parts[1]);
    if (!id) return fail(id.error());
    out.gid = *id;
    return out;
}

Result<void> add_groups(User& user, const std::vector<std::string>& groups,
                        std::string_view group) {
    for (const auto& one : groups) {
        const auto id = group_id(group, one);
        if (!id) return fail(id.error());
        if (std::find(user.groups.begin(), user.groups.end(), *id) == user.groups.end()) {
            user.groups.push_back(*id);
        }
    }
    return {};
}

}  // namespace shoal::host::oci

#include "cli/deploy/mount_flag.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

struct MountKey {
    std::string_view name;
    std::string_view field;   // of the mount in the API
    std::string_view type{};  // the only type of mount that has it
};

constexpr auto kMountKeys = std::to_array<MountKey>({{"type", "type"},
                                                     {"source", "source"},
                                                     {"src", "source"},
                                                     {"target", "target"},
                                                     {"dst", "target"},
                                                     {"destination", "target"},
                                                     {"readonly", "read_only"},
                                                     {"ro", "read_only"},
                                                     {"shared", "shared", "volume"},
                                                     {"volume-nocopy", "copy", "volume"},
                                                     {"volume-driver", "driver", "volume"},
                                                     {"volume-opt=type", "fs_type", "volume"},
                                                     {"volume-opt=device", "device", "volume"},
                                                     {"volume-opt=o", "options", "volume"},
                                                     {"volume-subpath", "subpath"},
                                                     {"subpath", "subpath"},
                                                     {"in-memory", "in_memory", "scratch"},
                                                     {"size", "size", "scratch"},
                                                     {"tmpfs-size", "size", "tmpfs"},
                                                     {"tmpfs-mode", "mode", "tmpfs"}});

// One line of CSV: quotes protect commas, and two quotes inside them stand for one.
Result<std::vector<std::string>> csv_fields(std::string_view text) {
    std::vector<std::string> out(1);
    bool quoted = false;
    char previous = ',';
    for (const char c : text) {
        if (c == '"') quoted = !quoted;
        if (c == ',' && !quoted) {
            out.emplace_back();
        } else if (c != '"' || (quoted && previous == '"')) {
            out.back() += c;
        }
        previous = c;
    }
    if (quoted) return fail(Errc::Malformed, "a closing double quote is missing");
    return out;
}

// Returns false for a value that the key does not take.
bool set_mount_field(Json& mount, const MountKey& key, const std::string& text) {
    const bool is_bare = text == key.name;
    const auto value = is_bare ? "true" : text.substr(key.name.size() + 1);
    const std::string field{key.field};
    if (field == "driver") return value == "local";
    if (field == "read_only" || field == "in_memory" || field == "shared" || field == "copy") {
        const auto truth = parse_bool(value);
        mount[field] = truth == (field != "copy");
        return truth.has_value();
    }
    if (field == "size") {
        const auto bytes = api::parse_memory(value);
        mount[field] = bytes.value_or(0);
        return bytes.has_value();
    }
    mount[field] = value;
    return !is_bare;
}

Result<Json> mount_of_fields(const std::vector<std::string>& texts) {
    std::string type = "volume";
    for (const auto& text : texts) {
        if (text.starts_with("type=")) type = text.substr(5);
    }
    Json out{{"type", type}};
    for (std::size_t i = 0; i < texts.size(); ++i) {
        const std::string& text = texts[i];
        const auto* key = std::ranges::find_if(kMountKeys, [&](const MountKey& one) {
            return (one.type.empty() || one.type == type) &&
                   (text == one.name || text.starts_with(std::string{one.name} + "="));
        });
        if (key != kMountKeys.end() && set_mount_field(out, *key, text)) continue;
        return fail(Errc::Malformed,
                    "field number " + std::to_string(i + 1) +
                        " is not supported for this type of mount, or has an invalid value; quote "
                        "a field that contains commas, as in '...,\"volume-opt=o=addr=nas,soft\"'");
    }
    if (out.contains("fs_type") || out.contains("device") || out.contains("options")) {
        out["type"] = "share";
    }
    return out;
}

}  // namespace

Result<Json> parse_mount_flags(const std::vector<std::string>& texts) {
    Json out = Json::array();
    for (const auto& text : texts) {
        auto mount = csv_fields(text).and_then(mount_of_fields);
        if (!mount) return mount;
        out.push_back(std::move(*mount));
    }
    return out;
}

}  // namespace shoal::cli

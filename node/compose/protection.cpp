#include "node/compose/protection.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace shoal::compose {
namespace {

bool has_setting(const Value& value) {
    return is_said(value) && !is_empty_text(value);
}

// The entry of the top-level `volumes` that the service mounts at the target, or null.
const Value* volume_declared_at(const Value& root, const Value& keys, const std::string& target) {
    for (const Value& item : at(keys, "volumes").items) {
        std::string source = at(item, "source").text;
        std::string path = at(item, "target").text;
        if (const auto colon = item.text.find(':'); colon != std::string::npos) {
            source = item.text.substr(0, colon);
            path = item.text.substr(colon + 1, item.text.find(':', colon + 1) - colon - 1);
        }
        path.erase(path.find_last_not_of('/') + 1);
        if (path == target && at(item, "type").text != "bind")
            return at(root, "volumes").find(source);
    }
    return nullptr;
}

// Monitoring services mount these to observe their node. Removable disks are under /run/media.
bool observes_system(const job::Mount& mount) {
    if (mount.kind != job::MountKind::Bind || !mount.read_only) return false;
    constexpr std::array kSystem{"/proc/", "/sys/", "/dev/", "/run/", "/var/run/"};
    const auto path = mount.source + "/";
    const auto is_within = [&](const char* directory) { return path.starts_with(directory); };
    return mount.source == "/" ||
           (std::ranges::any_of(kSystem, is_within) && !is_within("/run/media/"));
}

// Reads one of the two keys for one service. job::validate() checks the bounds of the values.
class ProtectionReader {
public:
    ProtectionReader(std::string key, const Value& root, const Value& keys, Problems& problems)
        : key_(std::move(key)), root_(root), keys_(keys), problems_(problems) {}

    // Applies the settings of the file or of the service, and returns whether they enable it.
    std::optional<bool> apply(const Value& owner, auto& options) {
        const Value& value = setting_in(owner);
        if (!has_setting(value)) return std::nullopt;
        if (value.is_truth(false)) return false;
        if (!value.is_truth(true)) expect_map(value, key_, "true, false or a map of settings");
        read(value, options);
        return true;
    }

    // Fills in `exclude`, and resets the other options if nothing is to be protected.
    // `spares_others`: a volume that asks for protection does not bring it to the service's others.
    template <class Options>
    void select_volumes(const job::Spec& spec, bool by_default, bool spares_others,
                        Options& options) {
        bool enabled = by_default;
        std::set<std::string> excluded;
        std::set<std::string> unspecified;
        std::set<std::string> observed;
        for (const job::Mount& mount : spec.container.mounts) {
            const auto wanted = of_volume(mount);
            if (!can_be_protected(mount)) continue;
            if (wanted.value_or(false)) {
                enabled = true;
                continue;
            }
            const bool is_excluded = wanted.has_value() || (by_default && observes_system(mount));
            if (observes_system(mount)) observed.insert(mount.source);
            (is_excluded ? excluded : unspecified).insert(mount.source);
        }
        if (!enabled) {
            options = Options{};
        } else if (!spares_others) {
            excluded.merge(observed);
        } else if (!by_default) {
            excluded.merge(unspecified);
        }
        options.exclude.assign(excluded.begin(), excluded.end());
    }

private:
    static bool can_be_protected(const job::Mount& mount) {
        return mount.kind == job::MountKind::Volume || mount.kind == job::MountKind::Bind;
    }

    const Value& setting_in(const Value& owner) {
        const Value& extension = at(owner, "x-shoal");
        if (&owner != &keys_) expect_map(extension, "x-shoal", "a map, such as {standby: true}");
        return at(extension, key_);
    }

    std::optional<bool> of_volume(const job::Mount& mount) {
        const Value* declared = volume_declared_at(root_, keys_, mount.target);
        if (declared == nullptr) return std::nullopt;
        const Value& value = setting_in(*declared);
        if (!has_setting(value)) return std::nullopt;
        if (mount.kind == job::MountKind::Share && value.is_truth(true)) {
            problems_.add(value.mark, key_ +
                                          ": an NFS or CIFS share is not copied; remove this key, "
                                          "and protect the data on its server");
        }
        return read_truth(value, key_, problems_);
    }

    void read(const Value& map, job::StandbyOptions& out) {
        number(map, "copies", out.copies);
        if (out.copies == 0 && is_said(at(map, "copies"))) {
            problems_.unfit(at(map, "copies"), "copies", "1 to 4, or 'standby: false'");
        }
        duration(map, "every", out.every_ms);
        if (parse_span(at(map, "every").text) == 0U)
            problems_.unfit(at(map, "every"), "every", "5s to 24h");
        duration(map, "max_pause", out.max_pause_ms);
        duration(map, "after", out.after_ms);
        duration(map, "max_loss", out.max_loss_ms);
        if (const Value& value = at(map, "unwitnessed"); has_setting(value)) {
            out.unwitnessed = read_truth(value, "unwitnessed", problems_).value_or(false);
        }
    }

    void read(const Value& map, job::BackupOptions& out) {
        text(map, "schedule", out.schedule);
        text(map, "timezone", out.timezone);
        const Value& keep = at(map, "keep");
        expect_map(keep, "keep", "a map, such as {daily: 7, weekly: 4, monthly: 6}");
        number(keep, "daily", out.keep_daily);
        number(keep, "weekly", out.keep_weekly);
        number(keep, "monthly", out.keep_monthly);
        const Value& from = at(map, "from");
        if (!has_setting(from)) return;
        if (from.text != "copy" && from.text != "running")
            problems_.unfit(from, "from", "copy or running");
        out.from = from.text == "running" ? job::BackupSource::Running : job::BackupSource::Copy;
    }

    void expect_map(const Value& value, std::string_view key, std::string_view allowed) {
        if (has_setting(value) && value.kind != Value::Kind::Map)
            problems_.unfit(value, key, allowed);
    }

    void text(const Value& map, std::string_view key, std::string& out) {
        if (has_setting(at(map, key))) out = read_text(at(map, key), key, problems_).value_or(out);
    }

    void number(const Value& map, std::string_view key, std::uint32_t& out) {
        const Value& value = at(map, key);
        const auto parsed = parse_number<std::uint32_t>(value.text);
        if (!parsed && has_setting(value)) problems_.unfit(value, key, "a whole number");
        out = parsed.value_or(out);
    }

    void duration(const Value& map, std::string_view key, std::uint32_t& out) {
        const Value& value = at(map, key);
        if (!has_setting(value)) return;
        const auto ms = parse_span(value.text);
        if (!ms || *ms > std::numeric_limits<std::uint32_t>::max()) {
            return problems_.unfit(value, key, "a duration, such as 30s or 5m");
        }
        out = static_cast<std::uint32_t>(*ms);
    }

    std::string key_;
    const Value& root_;
    const Value& keys_;
    Problems& problems_;
};

}  // namespace

void read_protection(const Value& root, const Value& keys, Service& service, Problems& problems,
                     std::vector<Problem>& remarks) {
    job::Spec& spec = service.job;
    ProtectionReader backup{"backup", root, keys, problems};
    spec.backup.enabled = true;
    auto wanted = backup.apply(root, spec.backup);
    if (const auto own = backup.apply(keys, spec.backup)) wanted = own;
    backup.select_volumes(spec, wanted.value_or(false), wanted.has_value(), spec.backup);
    spec.backup.disabled = wanted == false && !spec.backup.enabled;

    ProtectionReader standby{"standby", root, keys, problems};
    spec.standby.copies = 1;
    const bool takes_over = spec.on_volume_loss == job::OnVolumeLoss::Standby;
    const bool file_standby = standby.apply(root, spec.standby).value_or(false) && !spec.global;
    const bool by_default = standby.apply(keys, spec.standby).value_or(file_standby || takes_over);
    if (takes_over && !by_default) {
        problems.add(
            at(at(keys, "x-shoal"), "standby").mark,
            "standby: 'false' contradicts 'on_volume_node_loss: standby'; remove one of them");
    }
    standby.select_volumes(spec, by_default, true, spec.standby);
    if (spec.standby.copies == 0 || spec.standby.exclude.empty()) return;
    remarks.push_back({service.mark, path_in_file(service) +
                                         ": without a standby, and so empty after a takeover: " +
                                         join(spec.standby.exclude, ", ")});
}

}  // namespace shoal::compose

#include "node/runtime/oci/vendor.h"

#include "node/job/device.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>
#include <utility>
#include <yaml-cpp/yaml.h>

namespace shoal::host::oci {
namespace {

namespace fs = std::filesystem;

std::string text_of(const YAML::Node& from, const char* key) {
    const auto value = from[key];
    return value && value.IsScalar() ? value.Scalar() : std::string{};
}

std::vector<std::string> texts_of(const YAML::Node& from, const char* key) {
    std::vector<std::string> out;
    for (const auto& item : from[key]) {
        if (item.IsScalar()) out.push_back(item.Scalar());
    }
    return out;
}

class Reader {
public:
    // Adds what stands under a "containerEdits".
    Result<void> add(const YAML::Node& edits) {
        for (auto& line : texts_of(edits, "env")) {
            out_.environment.push_back(std::move(line));
        }
        for (const auto& node : edits["deviceNodes"]) {
            if (auto done = add_device(node); !done) return done;
        }
        for (const auto& mount : edits["mounts"]) {
            out_.mounts.push_back({text_of(mount, "hostPath"), text_of(mount, "containerPath"),
                                   texts_of(mount, "options")});
        }
        for (const auto& hook : edits["hooks"]) {
            out_.hooks.push_back({text_of(hook, "hookName"), text_of(hook, "path"),
                                  texts_of(hook, "args"), texts_of(hook, "env")});
        }
        return {};
    }

    VendorDevices take() { return std::move(out_); }

private:
    Result<void> add_device(const YAML::Node& node) {
        const auto inside = text_of(node, "path");
        const auto outside = text_of(node, "hostPath");
        const auto access = text_of(node, "permissions");
        auto found = devices_named({(outside.empty() ? inside : outside) + ":" + inside + ":" +
                                    (access.empty() ? "rwm" : access)});
        if (!found) return fail(found.error());
        std::move(found->begin(), found->end(), std::back_inserter(out_.devices));
        return {};
    }

    VendorDevices out_{};
};

// The descriptions of this host by their kind, "nvidia.com/gpu".
std::map<std::string, YAML::Node> described(const std::vector<std::string>& folders) {
    std::map<std::string, YAML::Node> out;
    for (const auto& folder : folders) {
        std::set<std::string> files;
        std::error_code error;
        for (fs::directory_iterator at{folder, error}, end; !error && at != end;
             at.increment(error)) {
            const auto kind = at->path().extension();
            if (kind == ".json" || kind == ".yaml") files.insert(at->path().string());
        }
        for (const auto& file : files) {
            try {
                auto text = YAML::LoadFile(file);  // of which JSON is a part
                auto kind = text_of(text, "kind");
                out[std::move(kind)] = std::move(text);
            } catch (const YAML::Exception&) {
                // Others on this host still say what they describe.
            }
        }
    }
    return out;
}

}  // namespace

std::vector<std::string> vendor_folders() {
    return {"/etc/cdi", "/var/run/cdi"};
}

std::vector<std::string> vendor_names(const std::vector<std::string>& folders) {
    std::vector<std::string> out;
    for (const auto& [kind, file] : described(folders)) {
        const auto devices = file["devices"];
        if (!devices || !devices.IsSequence()) continue;
        for (const auto& device : devices) {
            if (device.IsMap()) out.push_back(kind + "=" + text_of(device, "name"));
        }
    }
    return out;
}

Result<VendorDevices> vendor_devices(const std::vector<std::string>& wishes,
                                     const std::vector<std::string>& folders) {
    Reader reader;
    std::map<std::string, YAML::Node> files;
    std::set<std::string> begun;
    for (const auto& wish : wishes) {
        const auto name = job::parse_vendor_device(wish);
        if (!name) continue;
        if (files.empty()) files = described(folders);
        const auto file = files.find(name->kind);
        YAML::Node device;
        if (file != files.end()) {
            for (const auto& one : file->second["devices"]) {
                if (text_of(one, "name") == name->device) device.reset(one);
            }
        }
        if (!device.IsDefined() || device.IsNull()) {
            return fail(Errc::NotFound, "nothing in /etc/cdi describes " + wish +
                                            " of this node; for NVIDIA: nvidia-ctk cdi generate "
                                            "--output=/etc/cdi/nvidia.yaml");
        }
        const bool first = begun.insert(name->kind).second;
        if (first) {
            if (auto done = reader.add(file->second["containerEdits"]); !done) {
                return fail(done.error());
            }
        }
        if (auto done = reader.add(device["containerEdits"]); !done) return fail(done.error());
    }
    return reader.take();
}

}  // namespace shoal::host::oci

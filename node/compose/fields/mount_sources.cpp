#include "node/compose/fields/mount_sources.h"

#include "node/base/ascii.h"

#include <filesystem>

namespace shoal::compose {
namespace {

struct WritableSource {
    std::string source{};  // empty if the mount is read-only, or has no source
    bool says_so = false;  // it is marked as writable, and not just by default
};

WritableSource writable_source(const Value& item) {
    if (item.is_scalar()) {
        const auto options = options_of(item.text);
        if (options.find(",ro,") != std::string::npos) return {};
        return {item.text.substr(0, item.text.find(':')),
                options.find(",rw,") != std::string::npos};
    }
    if (at(item, "type").text != "bind" || at(item, "read_only").is_truth(true)) return {};
    return {at(item, "source").text, at(item, "read_only").is_truth(false)};
}

}  // namespace

bool is_path(std::string_view source) {
    return source.starts_with('/') || source.starts_with('.') || source.starts_with('~');
}

std::string plain_path(const std::string& path) {
    auto out = std::filesystem::path{path}.lexically_normal().string();
    while (out.size() > 1 && out.ends_with('/')) {
        out.pop_back();
    }
    return out;
}

bool overlap(const std::string& a, const std::string& b) {
    const auto& longer = a.size() > b.size() ? a : b;
    const auto& shorter = a.size() > b.size() ? b : a;
    return shorter == "." || (longer.starts_with(shorter) &&
                              (longer.size() == shorter.size() || longer[shorter.size()] == '/'));
}

std::string options_of(const std::string& text) {
    const auto second = text.find(':', text.find(':') + 1);
    return second == std::string::npos ? "," : "," + text.substr(second + 1) + ",";
}

std::set<std::string> written_places(const Value& root, const FileReader& read) {
    std::set<std::string> out;
    for (const auto& service : at(root, "services").members) {
        for (const auto& item : at(service.value, "volumes").items) {
            const auto [source, says_so] = writable_source(item);
            if (!is_path(source) || source.starts_with('/')) continue;
            const auto content = read(source);
            if (says_so || !content || content->empty()) out.insert(plain_path(source));
        }
    }
    return out;
}

void forget_existing_host_paths(const Value& root, const StatusReader& status,
                                const std::vector<Path>& ignored, std::vector<Finding>& findings) {
    if (!status) return;
    std::erase_if(findings, [&](const Finding& finding) {
        const auto& path = finding.path;
        if (!lies_within(path, {"*", "*", "volumes", "*", "bind", "create_host_path"}) ||
            left_out_on_request(path, finding.mark, ignored)) {
            return false;
        }
        const auto& mounts = at(at(at(root, path[0]), path[1]), "volumes").items;
        const auto index = parse_number<std::size_t>(trim(path[3], "[]"));
        return index && *index < mounts.size() && status(at(mounts[*index], "source").text);
    });
}

}  // namespace shoal::compose

#include "node/api/image_name.h"

#include "node/api/default_registry.h"

#include <algorithm>

namespace shoal::api {
namespace {

constexpr std::string_view kOfficial = "library/";

bool is_upper(char c) {
    return c >= 'A' && c <= 'Z';
}

bool is_lower(char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

bool is_word(char c) {
    return is_lower(c) || is_upper(c) || c == '_';
}

// Lower case letters and digits, with single separators between them.
bool is_path_part(std::string_view part) {
    if (part.empty() || !is_lower(part.front()) || !is_lower(part.back())) return false;
    return std::all_of(part.begin(), part.end(),
                       [](char c) { return is_lower(c) || c == '.' || c == '_' || c == '-'; });
}

// No path has capitals, so what has some can only be a host.
bool is_registry(std::string_view part) {
    return part == "localhost" || part.find_first_of(".:") != std::string_view::npos ||
           std::any_of(part.begin(), part.end(), is_upper);
}

bool is_registry_name(std::string_view part) {
    return (is_word(part.front()) || part.front() == '[') &&
           std::all_of(part.begin(), part.end(), [](char c) {
               return is_word(c) || c == '.' || c == '-' || c == ':' || c == '[' || c == ']';
           });
}

bool is_tag(std::string_view tag) {
    return !tag.empty() && tag.size() <= 128 && is_word(tag.front()) &&
           std::all_of(tag.begin(), tag.end(),
                       [](char c) { return is_word(c) || c == '.' || c == '-'; });
}

auto wrong(std::string_view text, const std::string& why) {
    return fail(Errc::Malformed, "image '" + std::string{text.substr(0, kImageNameMax)} + "': " +
                                     why + "; expected [REGISTRY/]NAME[:TAG][@sha256:DIGEST]");
}

// The part of `text` before the first slash if that names a registry; both are cut off.
std::string_view take_registry(std::string_view& text) {
    const auto slash = text.find('/');
    if (slash == std::string_view::npos || !is_registry(text.substr(0, slash))) return {};
    const auto registry = text.substr(0, slash);
    text.remove_prefix(slash + 1);
    return registry;
}

// ":TAG" at its end; cut off.
std::string_view take_tag(std::string_view& text) {
    const auto colon = text.rfind(':');
    if (colon == std::string_view::npos || text.find('/', colon) != std::string_view::npos)
        return {};
    const auto tag = text.substr(colon);
    text = text.substr(0, colon);
    return tag;
}

bool is_one_part(std::string_view path) {
    return path.find('/') == std::string_view::npos;
}

// What is left when the registry that needs no name is left out.
std::string shortened(std::string_view registry, std::string_view path) {
    const bool plain =
        registry.empty() || registry == kDefaultRegistry || registry == kDefaultRegistryOfOld;
    if (!plain) return std::string{registry} + "/" + std::string{path};
    if (path.starts_with(kOfficial) && is_one_part(path.substr(kOfficial.size()))) {
        path.remove_prefix(kOfficial.size());
    }
    // "localhost/web" alone would be another registry's.
    const bool misleading = !is_one_part(path) && is_registry(path.substr(0, path.find('/')));
    return (misleading ? std::string{kDefaultRegistry} + "/" : std::string{}) + std::string{path};
}

}  // namespace

bool is_digest(std::string_view text) {
    constexpr std::string_view kAlgorithm = "sha256:";
    if (!text.starts_with(kAlgorithm) || text.size() != kAlgorithm.size() + 64) return false;
    text.remove_prefix(kAlgorithm.size());
    return text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

Result<ImageName> parse_image_name(std::string_view text) {
    ImageName out;
    auto path = text;
    if (const auto at = path.find('@'); at != std::string_view::npos) {
        out.digest = path.substr(at + 1);
        path = path.substr(0, at);
        if (!is_digest(out.digest))
            return wrong(text, "the digest after '@' is missing or invalid");
    }
    if (path.size() > kImageNameMax) return wrong(text, "longer than 255 characters");
    const auto tag = take_tag(path);
    if (!tag.empty() && !is_tag(tag.substr(1))) {
        return wrong(text, "'" + std::string{tag.substr(1)} + "' is not a valid tag");
    }
    const auto registry = take_registry(path);
    if (!registry.empty() && !is_registry_name(registry)) {
        return wrong(text, "the registry before '/' is missing or invalid");
    }
    for (auto rest = path;;) {
        const auto end = rest.find('/');
        const auto part = rest.substr(0, end);
        if (!is_path_part(part)) {
            return wrong(
                text,
                "'" + std::string{part} +
                    "' must consist of lowercase letters and digits, separated by '.', '_' or '-'");
        }
        if (end == std::string_view::npos) break;
        rest = rest.substr(end + 1);
    }
    out.name = shortened(registry, path);
    if (!tag.empty()) {
        out.name += tag;
    } else if (out.digest.empty()) {
        out.name += ":latest";
    }
    // With the tag it got, it has to fit as well.
    if (out.name.size() > kImageNameMax) return wrong(text, "longer than 255 characters");
    return out;
}

std::string unpinned(const std::string& image) {
    const auto name = image.substr(0, image.find('@'));
    std::string_view path = name;
    return take_tag(path).empty() ? image : name;
}

std::string pinned(std::string_view name, std::string_view digest) {
    return std::string{name} + "@" + std::string{digest};
}

std::string_view digest_in(std::string_view text) {
    const auto at = text.rfind('@');
    if (at == std::string_view::npos || !is_digest(text.substr(at + 1))) return {};
    return text.substr(at + 1);
}

ImagePlace place_of(std::string_view name) {
    ImagePlace out;
    auto path = name.substr(0, name.find('@'));
    const auto tag = take_tag(path);
    if (!tag.empty()) out.tag = tag.substr(1);
    const auto registry = take_registry(path);
    out.host = registry.empty() ? kDefaultRegistry : registry;
    const bool official = out.host == kDefaultRegistry && is_one_part(path);
    out.repository = (official ? std::string{kOfficial} : std::string{}) + std::string{path};
    return out;
}

}  // namespace shoal::api

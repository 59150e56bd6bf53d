// Having a node ask an image's registry.
#pragma once

#include "cli/frame/context.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::cli {

struct PullWords {
    std::string image{};
    bool insecure = false;    // plain HTTP, or a certificate nobody knows
    bool if_unknown = false;  // what the node asked has will do
};

// Until the node that answers has the image.
Outcome<Exit> pull(Context& context, const PullWords& words);

struct WantedImage {
    std::string name{};
    bool anew = false;       // its registry is asked although the cluster knows it
    bool buildable = false;  // nobody minds if no registry has it
};

// What a name of an image means.
struct KnownImage {
    std::string digest{};
    bool from_registry = false;  // one out of an archive has none that could be asked again
    bool held = false;           // by some node
    std::vector<std::string> platforms{};  // empty if the agent is older
};

Outcome<std::map<std::string, KnownImage>> known_images(Context& context);

// Whether the registry of a known image is asked again. `name` is the image's name as nodes list
// it.
[[nodiscard]] bool may_have_changed(const WantedImage& image, const std::string& name,
                                    const KnownImage& known);

// Before jobs are written: what their images mean is known to the cluster afterwards. Asked are the
// registries of those nobody knows, and of `latest` where a registry said what that is. One that
// does not answer fails only an image that nobody knows. A refusal also fails one that is wanted
// `anew`.
Outcome<void> know_images(Context& context, const std::vector<WantedImage>& images);

}  // namespace shoal::cli

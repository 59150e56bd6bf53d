// The generators and transformations of a kustomization.
#pragma once

#include "node/manifests/documents.h"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::manifests {

inline constexpr std::string_view kRunKustomize = "; run: kubectl kustomize . | shoal up -f -";

// `read` may be empty.
[[nodiscard]] Result<std::string> read_listed_file(const compose::FileReader& read,
                                                   const std::string& path);

// Returns the ConfigMaps and Secrets of `configMapGenerator` and `secretGenerator`. Their names get
// no hash, because a changed content replaces the replicas anyway.
[[nodiscard]] std::vector<Value> generate_objects(const Field& kustomization,
                                                  const std::string& folder,
                                                  const compose::FileReader& read);

// Applies `namespace` and `images`, and refuses the other transformations.
class Transformation {
public:
    explicit Transformation(const Field& kustomization);

    void apply(Document& document) const;

private:
    struct Image {
        std::string name{};
        std::string version{};  // ":TAG", "@DIGEST" or both; empty: unchanged
    };

    void replace_images(Value& value, bool is_container) const;
    void replace_image(std::string& text) const;

    std::string name_space_;
    std::map<std::string, Image> images_{};
};

}  // namespace shoal::manifests

// All files of a project as one tree: what they include and extend is in it, and what a later file
// says is merged into what earlier ones said.
#pragma once

#include "node/compose/loader/documents.h"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::compose {

struct Model {
    Value root{};  // without `include` and `extends`
    // What services of included files see, where such a file has variables of its own.
    std::map<std::string, std::shared_ptr<const Variables>> variables{};
};

// Nothing where something is wrong with any of the files, and that was said.
[[nodiscard]] std::optional<Model> read_model(const std::vector<NamedText>& files,
                                              const Variables& variables, Documents& documents,
                                              Problems& problems, std::vector<Problem>& remarks);

}  // namespace shoal::compose

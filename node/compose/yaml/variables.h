// The variables that a file may use: of where the command runs, then of files such as `.env`.
#pragma once

#include "node/compose/yaml/interpolate.h"
#include "node/compose/yaml/reading.h"

#include <string>
#include <vector>

namespace shoal::compose {

struct VariableFiles {
    std::vector<std::string> paths{};
    bool required = true;
    Mark mark{};  // where they are named
};

// `outer` with what the files add to it. A later file wins over an earlier one, `outer` over all.
// `remarks`: of values that lack something.
[[nodiscard]] Variables add_variables(const Variables& outer, const VariableFiles& files,
                                      const FileReader& read, Problems& problems,
                                      std::vector<Problem>& remarks);

}  // namespace shoal::compose

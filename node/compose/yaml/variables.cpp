#include "node/compose/yaml/variables.h"

#include "node/compose/yaml/env_file.h"

#include <utility>

namespace shoal::compose {

Variables add_variables(const Variables& outer, const VariableFiles& files, const FileReader& read,
                        Problems& problems, std::vector<Problem>& remarks) {
    auto out = outer;
    for (const auto& path : files.paths) {
        const auto text = read(path);
        if (!text) {
            if (files.required) problems.add(files.mark, path + ": " + text.error().detail);
            continue;
        }
        std::vector<Problem> found;
        auto variables = parse_env_file(*text, EnvFormat::Quoted, outer, found, out);
        for (const auto& remark : found) {
            remarks.push_back({files.mark, to_string(path, remark)});
        }
        if (!variables) {
            problems.add(files.mark, to_string(path, variables.error()));
            continue;
        }
        for (auto& [name, value] : *variables) {
            if (!outer.contains(name)) out[name] = std::move(value);
        }
    }
    return out;
}

}  // namespace shoal::compose

// Files of variables: `.env` and what `env_file` names.
//
// NAME=VALUE or NAME: VALUE a line, `export` before it allowed; '#' starts a comment at the start
// of a line or after a blank, so "#fff" right after the '=' is a value. 'single quotes' are taken
// as they are, "double quotes" know \n \r \t \\ \" and both may run over lines. Outside of single
// quotes variables are resolved, also those of lines before. NAME alone is what it is set to where
// the command runs, or nothing.
#pragma once

#include "node/compose/yaml/interpolate.h"

#include <cstdint>
#include <string_view>
#include <vector>

namespace shoal::compose {

enum class EnvFormat : std::uint8_t {
    Quoted,  // as above
    Raw,     // NAME=VALUE, and the value is all that follows: env_file's `format: raw`
};

// `variables`: what may be referred to; `earlier`: what the files before this one set, which counts
// where neither `variables` nor a line above sets a name. A problem's mark is a line of that file.
// `remarks`: of values that lack something, for a password with a dollar in it is not what its
// writer set.
[[nodiscard]] Checked<Variables> parse_env_file(std::string_view text, EnvFormat format,
                                                const Variables& variables,
                                                std::vector<Problem>& remarks,
                                                const Variables& earlier = {});

}  // namespace shoal::compose

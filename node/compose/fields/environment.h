// What a service has in its environment and for labels: said in the file, or in files it names.
#pragma once

#include "node/compose/yaml/interpolate.h"
#include "node/compose/yaml/problem.h"
#include "node/compose/yaml/reading.h"
#include "node/compose/yaml/value.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::compose {

// `environment`, `env_file`. `variables`: of `.env` and of where the command runs. `remarks`: of
// files that name variables nobody set.
[[nodiscard]] std::map<std::string, std::string> read_environment(const Value& service,
                                                                  const Variables& variables,
                                                                  const FileReader& read,
                                                                  Problems& problems,
                                                                  std::vector<Problem>& remarks);

// `labels`, `label_file`.
[[nodiscard]] std::map<std::string, std::string> read_labels(const Value& service,
                                                             const Variables& variables,
                                                             const FileReader& read,
                                                             Problems& problems,
                                                             std::vector<Problem>& remarks);

// The value of `deploy.labels`.
[[nodiscard]] std::map<std::string, std::string> read_deploy_labels(const Value& labels,
                                                                    std::vector<Problem>& remarks);

}  // namespace shoal::compose

// What `shoal agent` can be told. One table of words serves the command line, the environment and
// the configuration file, so a flag and its line in /etc/shoal/agent.yaml can never differ.
#pragma once

#include "node/base/result.h"
#include "node/host/core/options.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::host {

struct OptionWord {
    std::string name{};         // "data-dir": --data-dir, data-dir: in the file, SHOAL_DATA_DIR
    std::string placeholder{};  // "DIR"; empty: a switch
    std::string help{};
    bool repeatable = false;  // may be given more than once; a list in the file
    bool in_file = true;      // --init, --join and --record belong to one start, not to a file
};

[[nodiscard]] const std::vector<OptionWord>& option_words();

// "SHOAL_DATA_DIR" for "data-dir".
[[nodiscard]] std::string environment_name(const std::string& word);

// Says what is wrong with the value and what would be valid. A switch takes "true" or "false".
[[nodiscard]] Result<void> apply_word(AgentOptions& options, const std::string& word,
                                      const std::string& value);

// Reads a YAML file of the same words. What is wrong with it is said with file, line and column.
[[nodiscard]] Result<void> apply_file(AgentOptions& options, const std::string& path);

// The environment, word by word: SHOAL_DATA_DIR and its like.
[[nodiscard]] Result<void> apply_environment(AgentOptions& options,
                                             const std::map<std::string, std::string>& environment);

// The effective settings as a configuration file.
[[nodiscard]] std::string print_config(const AgentOptions& options);

// Malformed: a restriction of the container network cannot take effect with the other settings.
[[nodiscard]] Result<void> check_network_options(const AgentOptions& options);

}  // namespace shoal::host

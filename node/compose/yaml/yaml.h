// Text to tree. Bounded: in size, depth and in what aliases may make of it.
#pragma once

#include "node/compose/yaml/value.h"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::compose {

inline constexpr std::size_t kFileMax = 1U << 20U;
inline constexpr std::size_t kStreamMax = 8U << 20U;
inline constexpr std::size_t kDepthMax = 64;
// The largest size of a tree, with all that aliases and merges copy: its characters, and some more
// for each node.
inline constexpr std::size_t kTreeMax = 16U << 20U;

// Reads the documents of a file that are not empty; if all are, the result is one empty document.
// Anchors, aliases and `<<` are resolved. A key that stands twice and a tag of an application (but
// for `!reset` and `!override`) are refused.
[[nodiscard]] Checked<std::vector<Value>> parse_yaml_documents(const std::string& file);

// The same for a file of up to kStreamMax, in which kFileMax applies to each document.
[[nodiscard]] Checked<std::vector<Value>> parse_yaml_stream(const std::string& file,
                                                            std::size_t documents_max);

// The same for a file of one document.
[[nodiscard]] Checked<Value> parse_yaml(const std::string& file);

// What a plain scalar means in the core schema of YAML 1.2.
[[nodiscard]] Value::Kind kind_of_plain(std::string_view text);

}  // namespace shoal::compose

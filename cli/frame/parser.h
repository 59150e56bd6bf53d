// CLI11, which reads command lines, by the names of its types alone: its header is slow to compile.
#pragma once

namespace CLI {  // NOLINT(readability-identifier-naming): theirs
class App;
class Option;
}  // namespace CLI

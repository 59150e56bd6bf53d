// The texts of install.sh and steps.sh.
#pragma once

namespace shoal::cli {

extern const char* const kInstallScript;
extern const char* const kStepsScript;

}  // namespace shoal::cli

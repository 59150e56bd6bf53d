// `shoal offers` and `shoal offers accept`.
#pragma once

#include "cli/frame/program.h"

namespace shoal::cli {

void add_offers_commands(Program& program);

}  // namespace shoal::cli

// What a later file says, merged into what earlier ones said.
#pragma once

#include "node/compose/loader/keys.h"
#include "node/compose/yaml/reading.h"
#include "node/compose/yaml/value.h"

namespace shoal::compose {

// `path`: where both stand in a Compose file, for merge_rule. A value that replaces or removes
// others (`!override`, `!reset`) goes on to say so in `into`, for what that is merged into.
void merge(Value& into, Value later, Path path, Problems& problems);

// Takes out what is to be removed, and no value replaces another any more.
void settle(Value& value);

}  // namespace shoal::compose

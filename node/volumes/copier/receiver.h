// The tasks that work on the directory of a copy. Each returns its Done event.
#pragma once

#include "node/volumes/copier/copier.h"

namespace shoal::host::copier {

[[nodiscard]] Event receive_round(const ReceiveOptions& options, int socket);
[[nodiscard]] Event verify_copy(const VerifyOptions& options);
[[nodiscard]] Event adopt_copy(const AdoptOptions& options);

}  // namespace shoal::host::copier

// Reads the content of stored files (node/job/stored_files.h) from the shared map.
#pragma once

#include "node/base/result.h"
#include "node/base/signer.h"
#include "node/job/files.h"
#include "store/store_view.h"

#include <optional>
#include <vector>

namespace shoal::agent {

// The pieces joined, but not verified; nothing while one of them is missing.
[[nodiscard]] std::optional<Blob> stored_content(const job::StoredContent& content,
                                                 store::StoreView store);

// Gives each stored file its content, verified against its digest. An error names the first file
// that a container would have to wait for.
[[nodiscard]] Result<void> load_files(std::vector<job::File>& files, store::StoreView store,
                                      const Signer& signer);

}  // namespace shoal::agent

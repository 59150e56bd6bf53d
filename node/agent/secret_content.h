// Reads secrets (placement/model/secret_record.h) from the shared map.
#pragma once

#include "node/base/bytes.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "placement/model/container.h"
#include "placement/model/ledger.h"
#include "placement/model/secret_record.h"
#include "placement/model/view.h"
#include "store/store_view.h"

#include <functional>
#include <optional>
#include <string>

namespace shoal::agent {

[[nodiscard]] std::string secret_key(const std::string& name);

// Returns nothing if the secret is missing, deleted or damaged.
[[nodiscard]] std::optional<placement::SecretRecord> find_secret(store::StoreView store,
                                                                 const std::string& name);

// Returns the value of a limited secret, or nothing if this node cannot decrypt it.
using DecryptSecret =
    std::function<std::optional<Blob>(const std::string& name, const placement::SecretRecord&)>;

// Appends a file for each secret of the container. They follow its own files, so a reload, which
// overwrites those by their index, leaves them alone. An error names the first secret that the
// container has to wait for.
[[nodiscard]] Result<void> load_secrets(placement::StartContainer& request, store::StoreView store,
                                        const placement::View& view,
                                        const placement::Ledger& ledger,
                                        const DecryptSecret& decrypt);

}  // namespace shoal::agent

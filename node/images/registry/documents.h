// Manifests and indexes: what a tag means at one server, and of what kind a document is.
#pragma once

#include "node/images/registry/conversation.h"
#include "node/runtime/oci/image.h"

#include <string>
#include <string_view>

namespace shoal::host::registry {

// The headers that name all types of documents. Some registries answer "not found" if one is
// missing.
[[nodiscard]] std::vector<std::string> accepted_documents();

[[nodiscard]] bool is_document_type(std::string_view media_type);

// What the document says it is, or looks like; empty: neither an index nor a manifest.
[[nodiscard]] std::string type_of_document(std::string_view document);

[[nodiscard]] Outcome<oci::Descriptor> ask_for_tag(Conversation& server);

}  // namespace shoal::host::registry

// Files that do not fit into their job. Their content is stored in the shared map, in pieces that
// are named by its digest, and the job refers to it (docs/decisions/stored-files.md).
#pragma once

#include "node/base/bytes.h"
#include "node/base/result.h"
#include "node/base/signer.h"
#include "node/job/spec.h"

#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::job {

inline constexpr std::string_view kPiecePrefix = "file/";
inline constexpr std::size_t kPieceBytes = std::size_t{256} * 1024;

struct FilePiece {
    std::string key{};  // "file/<digest>/<index>"
    Blob bytes{};
};

auto fields(Is<FilePiece> auto& v) {
    return std::tie(v.key, v.bytes);
}

// The keys of the pieces, in order.
[[nodiscard]] std::vector<std::string> piece_keys(const StoredContent& content);

// The keys of all pieces that have to be kept for this job.
[[nodiscard]] std::vector<std::string> piece_keys(const Spec& spec);

// Whether the job has stored files, or will have them once a node has accepted it.
[[nodiscard]] bool needs_stored_files(const Spec& spec);

// Like validate(), for a job that still holds the content of all its files.
[[nodiscard]] Result<void> validate_submitted(const Spec& spec);

// Replaces the content of a file by a reference, and returns the pieces to be stored.
[[nodiscard]] std::vector<FilePiece> store_file(File& file, const Signer& signer);

// Does that with all files of a job that is too large. A job that fits is left as it is.
[[nodiscard]] std::vector<FilePiece> store_files(Spec& spec, const Signer& signer);

}  // namespace shoal::job

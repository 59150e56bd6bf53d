// Files a container finds at some of its paths, whatever its image has there: configs and secrets.
// Their content, or its digest, is part of the template, so a changed one is a new release.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/signer.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::job {

// Content that is kept outside the job (node/job/stored_files.h).
struct StoredContent {
    Digest digest{};
    std::uint32_t size = 0;  // 0: the content is in the job
    friend bool operator==(const StoredContent&, const StoredContent&) = default;
};

auto fields(Is<StoredContent> auto& v) {
    return std::tie(v.digest, v.size);
}

struct File {
    std::string target{};  // in the container
    Blob content{};
    std::uint32_t uid = 0;
    std::uint32_t gid = 0;
    std::uint32_t mode = 0444;
    bool secret = false;      // nobody is shown what is in it
    StoredContent stored{};   // instead of `content`; set by the accepting node
    std::string container{};  // of a pod; empty: the main container
    bool user_owned = false;  // It belongs to the container's user if that could not read it.
    Rest rest{};
    friend bool operator==(const File&, const File&) = default;

    static constexpr std::size_t kReleasedFields = 6;  // see fields_in_use()

    [[nodiscard]] bool is_stored() const { return stored.size != 0; }

    [[nodiscard]] std::size_t size() const { return is_stored() ? stored.size : content.size(); }
};

auto fields(Is<File> auto& v) {
    return std::tie(v.target, v.content, v.uid, v.gid, v.mode, v.secret, v.stored, v.container,
                    v.user_owned, v.rest);
}

inline constexpr std::size_t kFilesMax = 64;
inline constexpr std::size_t kFileBytesMax = std::size_t{1} << 20U;
inline constexpr std::size_t kAllFileBytesMax = 8 * kFileBytesMax;  // of one job

// Empty: fine; else what is wrong and what would be right.
[[nodiscard]] std::string fault_of(const std::vector<File>& files);

// The same for their sizes alone.
[[nodiscard]] std::string size_fault_of(const std::vector<File>& files);

[[nodiscard]] std::size_t text_size(const std::vector<File>& files);

}  // namespace shoal::job

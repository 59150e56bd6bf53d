#include "node/agent/file_content.h"

#include "node/job/stored_files.h"

#include <utility>

namespace shoal::agent {

std::optional<Blob> stored_content(const job::StoredContent& content, store::StoreView store) {
    Bytes out;
    for (const auto& key : job::piece_keys(content)) {
        const store::Version* piece = store.find(key);
        if (piece == nullptr || piece->tombstone) return std::nullopt;
        const auto bytes = piece->body.view();
        out.insert(out.end(), bytes.begin(), bytes.end());
    }
    return Blob{std::move(out)};
}

Result<void> load_files(std::vector<job::File>& files, store::StoreView store,
                        const Signer& signer) {
    for (job::File& file : files) {
        if (!file.is_stored()) continue;
        auto content = stored_content(file.stored, store);
        if (content && signer.digest(content->view()) == file.stored.digest) {
            file.content = std::move(*content);
            continue;
        }
        auto why = "waiting for the content of file " + file.target.substr(0, 128);
        why += content ? ": the stored copy does not match its digest; submit the job again"
                       : " from another node; if no node has it, submit the job again";
        return fail(Errc::Unavailable, std::move(why));
    }
    return {};
}

}  // namespace shoal::agent

#include "node/images/registry/download.h"

#include "node/base/ascii.h"
#include "node/images/registry/documents.h"
#include "node/images/registry/refusal.h"

#include <algorithm>
#include <utility>

namespace shoal::host::registry {

Download::Download(images::BlobFile& file, const oci::Descriptor& blob)
    : file_(file),
      blob_(blob),
      is_document_(is_document_type(blob.media_type) ||
                   (blob.media_type.empty() && blob.size <= std::int64_t{oci::kDocumentMax})),
      size_max_(blob.size > 0 ? static_cast<std::uint64_t>(blob.size) : oci::kDocumentMax) {}

bool Download::is_whole() const {
    const bool fits = blob_.size == 0 ? file_.size() > 0 : file_.size() == size_max_;
    return fits && file_.digest() == blob_.digest;
}

// Manifests are kept apart from other blobs, except by old registries.
Outcome<void> Download::ask(Conversation& server) {
    if (!is_document_) return ask_at(server, "blobs/" + blob_.digest);
    auto asked = ask_at(server, "manifests/" + blob_.digest);
    if (asked || asked.error().why != Why::Absent) return asked;
    auto again = ask_at(server, "blobs/" + blob_.digest);
    return again || again.error().why != Why::Absent ? again : asked;
}

Outcome<void> Download::ask_at(Conversation& server, const std::string& path) {
    auto done = ask_once(server, path);
    if (done && *done == Done::Anew) done = ask_once(server, path);
    if (!done) return trouble(std::move(done.error()));
    if (*done == Done::Whole) return {};
    return trouble(Why::Wrong, server.visit().endpoint.host + ": does not send " + blob_.digest);
}

Outcome<Download::Done> Download::ask_once(Conversation& server, const std::string& path) {
    // A whole file that is not the blob has nothing worth going on with; a document is not worth
    // it.
    if (is_document_ || file_.size() >= size_max_) {
        if (auto done = start_again(); !done) return done;
    }
    from_ = file_.size();
    skip_ = 0;
    begun_ = false;
    auto question = server.visit().question();
    if (is_document_) question.headers = accepted_documents();
    if (from_ > 0) question.headers.push_back("Range: bytes=" + std::to_string(from_) + "-");
    question.take = [this](const Answer& answer, std::string_view bytes) {
        return take(answer, bytes);
    };
    const auto answer = server.ask(path, std::move(question));
    if (!answer) {
        // What a liar sent does not stay to spoil what others send.
        if (answer.error().why == Why::Wrong && file_.size() > from_) (void)file_.restart();
        return trouble(answer.error());
    }
    if (answer->status == 416) return start_again();
    if (answer->status != 200 && answer->status != 206) {
        return trouble(refusal(*answer, server.visit().image.repository + "@" + blob_.digest));
    }
    return judge(answer->server);
}

Outcome<void> Download::take(const Answer& answer, std::string_view bytes) {
    if (!std::exchange(begun_, true)) {
        if (auto done = begin(answer); !done) return done;
    }
    const auto known = std::min<std::uint64_t>(skip_, bytes.size());
    skip_ -= known;
    bytes.remove_prefix(known);
    if (bytes.size() > size_max_ - file_.size()) {
        return trouble(Why::Wrong, answer.server + ": sends more than the " +
                                       std::to_string(size_max_) + " bytes of " + blob_.digest);
    }
    if (auto done = file_.append(bytes); !done) return trouble_here(done.error());
    return {};
}

// Where the answer begins, and whether it can be the blob at all.
Outcome<void> Download::begin(const Answer& answer) {
    std::uint64_t first = 0;
    if (answer.status == 206) {
        const auto said = part_begin(answer.headers.get("content-range"));
        if (!said || *said != from_) {
            return trouble(Why::Wrong,
                           answer.server + ": sends a different range than was requested");
        }
        first = *said;
    }
    skip_ = from_ - first;
    const auto length = parse_number(answer.headers.get("content-length"));
    if (length && (*length > size_max_ - first)) {
        return trouble(Why::Wrong, answer.server + ": wants to send " + std::to_string(*length) +
                                       " bytes where " + std::to_string(size_max_ - first) +
                                       " are expected at most");
    }
    return {};
}

Outcome<Download::Done> Download::judge(const std::string& server) {
    if (is_whole()) return Done::Whole;
    if (blob_.size > 0 && file_.size() < size_max_) {
        return trouble(Why::Broken, server + ": ended after " + std::to_string(file_.size()) +
                                        " of " + std::to_string(size_max_) + " bytes");
    }
    // The beginning may be from somebody else: then nobody is to blame yet.
    const bool all_its_own = from_ == 0;
    if (auto done = start_again(); !done || !all_its_own) return done;
    return trouble(Why::Wrong, server + ": sends content that does not match " + blob_.digest);
}

Outcome<Download::Done> Download::start_again() {
    if (auto done = file_.restart(); !done) return trouble_here(done.error());
    return Done::Anew;
}

}  // namespace shoal::host::registry

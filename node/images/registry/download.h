// One blob from one server into a file that may hold a part of it.
#pragma once

#include "node/images/registry/conversation.h"
#include "node/runtime/oci/blob_file.h"
#include "node/runtime/oci/image.h"

#include <cstdint>

namespace shoal::host::registry {

class Download {
public:
    // `file` may hold a part of the blob already, all of which must have been hashed.
    Download(images::BlobFile& file, const oci::Descriptor& blob);

    // Bytes that the server sent stay in the file when it fails, unless they turn out to be wrong.
    [[nodiscard]] Outcome<void> ask(Conversation& server);

    [[nodiscard]] bool is_whole() const;

private:
    // Anew: what was in the file before did not fit, and is gone; the same server is to be asked
    // anew.
    enum class Done : std::uint8_t { Whole, Anew };

    Outcome<void> ask_at(Conversation& server, const std::string& path);
    Outcome<Done> ask_once(Conversation& server, const std::string& path);
    Outcome<void> take(const Answer& answer, std::string_view bytes);
    Outcome<void> begin(const Answer& answer);
    Outcome<Done> judge(const std::string& server);
    Outcome<Done> start_again();

    images::BlobFile& file_;
    const oci::Descriptor& blob_;
    bool is_document_;
    std::uint64_t size_max_;
    std::uint64_t from_ = 0;  // what was asked for begins there
    std::uint64_t skip_ = 0;  // so many bytes of the answer are in the file already
    bool begun_ = false;
};

}  // namespace shoal::host::registry

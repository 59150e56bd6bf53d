#include "node/platform/identity/unfinished.h"

#include "node/platform/sys/files.h"

#include <cerrno>
#include <unistd.h>

namespace shoal::host {
namespace {

constexpr std::size_t kNoteMax = 4096;

std::string note_of(const std::string& directory, Doing what) {
    switch (what) {
        case Doing::Entering:
            return directory + "/entering";
        case Doing::Leaving:
            return directory + "/leaving";
        case Doing::Resetting:
            break;
    }
    return directory + "/resetting";
}

}  // namespace

Result<void> note_doing(const std::string& directory, Doing what, const std::string& how) {
    return write_private_file(note_of(directory, what), to_bytes(how + "\n"));
}

Result<void> forget_doing(const std::string& directory, Doing what) {
    const auto note = note_of(directory, what);
    if (::unlink(note.c_str()) == 0) return sync_directory(directory);
    if (errno == ENOENT) return {};
    return fail(io_error("deleting", note));
}

std::optional<std::string> was_doing(const std::string& directory, Doing what) {
    const auto note = note_of(directory, what);
    if (!exists(note)) return std::nullopt;
    auto how = read_private_file(note, kNoteMax);
    if (!how) return std::string{};
    while (how->ends_with('\n')) {
        how->pop_back();
    }
    return *how;
}

}  // namespace shoal::host

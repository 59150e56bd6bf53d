#include "cli/text/files.h"

#include <cerrno>
#include <cstring>
#include <fstream>

namespace shoal::cli {

Result<std::string> read_all(std::istream& in, std::size_t limit) {
    std::string text;
    std::string piece(1U << 16U, '\0');
    while (in && text.size() <= limit) {
        in.read(piece.data(), static_cast<std::streamsize>(piece.size()));
        text.append(piece, 0, static_cast<std::size_t>(in.gcount()));
    }
    if (in.bad()) return fail(Errc::Io, "cannot be read");
    if (text.size() > limit) {
        return fail(Errc::TooLarge, "is larger than " + std::to_string(limit >> 20U) + " MiB");
    }
    return text;
}

Result<std::string> read_file(const std::string& path, std::size_t limit) {
    errno = 0;
    std::ifstream in{path, std::ios::binary};
    if (!in) return fail(Errc::NotFound, path + ": " + std::strerror(errno));
    auto text = read_all(in, limit);
    if (!text) return fail(text.error().code, path + " " + text.error().detail);
    return text;
}

}  // namespace shoal::cli

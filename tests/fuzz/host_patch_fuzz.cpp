// The patch of `shoal volume edits`, as a client sends it to the holder of a volume.
#include "node/base/check.h"
#include "node/base/wire.h"
#include "node/host/copies/file_edits.h"

#include <string>
#include <sys/stat.h>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    namespace copies = shoal::host::copies;
    namespace wire = shoal::wire;
    const auto edits =
        wire::decode<copies::FileEdits>(shoal::to_bytes(std::string{data, data + size}));
    if (!edits) return 0;
    const auto encoded = wire::encode(*edits);
    // Omitted fields are written out, so the result may exceed the decoder's limits.
    if (const auto again = wire::decode<copies::FileEdits>(encoded))
        SHOAL_CHECK(wire::encode(*again) == encoded);
    for (const auto& edit : *edits) {
        if (!copies::is_valid_edit(edit)) continue;
        const auto path = edit.file + "/";
        SHOAL_CHECK(path.starts_with('/') && path.find('\0') == std::string::npos);
        SHOAL_CHECK(path.find("/../") == std::string::npos);
        const auto mode = edit.after.mode;
        SHOAL_CHECK(mode == 0 || S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode));
    }
    return 0;
}

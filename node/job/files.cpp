#include "node/job/files.h"

#include "node/job/mounts.h"

#include <set>
#include <utility>

namespace shoal::job {

std::string fault_of(const std::vector<File>& files) {
    if (files.size() > kFilesMax) return "files: more than 64 entries";
    std::set<std::pair<std::string, std::string>> targets;
    for (const File& file : files) {
        const auto where = "files: '" + file.target.substr(0, 64) + "': ";
        if (!is_plain_path(file.target) || file.target.ends_with('/')) {
            return where + "the target must be an absolute file path, without '.' and '..'";
        }
        if (file.mode > 0777) return where + "the mode must be 0 to 0777, in octal";
        if (!targets.emplace(file.container, file.target).second) return where + "is listed twice";
    }
    return size_fault_of(files);
}

std::string size_fault_of(const std::vector<File>& files) {
    std::size_t total = 0;
    for (const File& file : files) {
        total += file.size();
        if (file.size() <= kFileBytesMax) continue;
        auto out = "files: '" + file.target.substr(0, 64);
        out += "' has " + std::to_string(file.size());
        return out + " bytes, over the limit of 1 MiB (1048576); put it into the image or a volume";
    }
    if (total <= kAllFileBytesMax) return {};
    return "files: " + std::to_string(total) +
           " bytes in total, over the limit of 8 MiB for one job; put some into the image or a "
           "volume";
}

std::size_t text_size(const std::vector<File>& files) {
    std::size_t out = 0;
    for (const File& file : files) {
        out += file.target.size() + file.content.size();
    }
    return out;
}

}  // namespace shoal::job

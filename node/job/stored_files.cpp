#include "node/job/stored_files.h"

#include "node/base/ascii.h"
#include "node/job/protection_rules.h"
#include "node/job/route_rules.h"
#include "node/job/sealed.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::job {

std::vector<std::string> piece_keys(const StoredContent& content) {
    const auto prefix = std::string{kPiecePrefix} + hex_encode(content.digest.bytes) + "/";
    // The size may come from another node.
    const auto size = std::min<std::size_t>(content.size, kFileBytesMax);
    std::vector<std::string> out;
    while (out.size() * kPieceBytes < size) {
        out.push_back(prefix + std::to_string(out.size()));
    }
    return out;
}

std::vector<std::string> piece_keys(const Spec& spec) {
    std::vector<std::string> out;
    const auto add = [&](const Template& container) {
        for (const File& file : container.files) {
            if (!file.is_stored()) continue;
            const auto keys = piece_keys(file.stored);
            out.insert(out.end(), keys.begin(), keys.end());
        }
    };
    add(spec.container);
    if (spec.before) add(spec.before->container);
    if (const auto previous = previous_version(spec)) add(previous->container);
    return out;
}

bool needs_stored_files(const Spec& spec) {
    const bool is_too_large = text_size(spec) > kSpecTextMax;
    const auto& files = spec.container.files;
    return std::any_of(files.begin(), files.end(), [&](const File& file) {
        return file.is_stored() || (is_too_large && !file.content.empty());
    });
}

Result<void> validate_submitted(const Spec& spec) {
    if (auto fault = size_fault_of(spec.container.files); !fault.empty()) {
        return fail(Errc::TooLarge, std::move(fault));
    }
    // Nodes would run the job that its file holds, which nobody has checked.
    if (seal_level(spec) != 0) {
        return fail(Errc::Malformed,
                    "this is the placeholder that an older node shows for a newer job; read the "
                    "job from an upgraded node");
    }
    if (spec.on_change.reloads() && (spec.container.files.empty() || is_batch(spec))) {
        return fail(Errc::Malformed,
                    "on_change: only a service with configs, secrets or copied files can be "
                    "reloaded; add a file, or remove the setting");
    }
    if (auto good = validate_protection_applies(spec); !good) return good;
    if (auto good = validate_routes(spec); !good) return good;
    Spec without_content = spec;
    for (File& file : without_content.container.files) {
        file.content = {};
    }
    return validate(without_content);
}

std::vector<FilePiece> store_file(File& file, const Signer& signer) {
    if (file.content.empty()) return {};
    const Blob content = std::exchange(file.content, {});
    file.stored = {signer.digest(content.view()), static_cast<std::uint32_t>(content.size())};
    std::vector<FilePiece> out;
    auto left = content.view();
    for (auto& key : piece_keys(file.stored)) {
        const auto piece = left.first(std::min(left.size(), kPieceBytes));
        out.push_back({std::move(key), Blob{Bytes{piece.begin(), piece.end()}}});
        left = left.subspan(piece.size());
    }
    return out;
}

std::vector<FilePiece> store_files(Spec& spec, const Signer& signer) {
    std::vector<FilePiece> out;
    if (text_size(spec) <= kSpecTextMax) return out;
    std::set<std::string> keys;
    for (File& file : spec.container.files) {
        for (auto& piece : store_file(file, signer)) {
            if (keys.insert(piece.key).second) out.push_back(std::move(piece));
        }
    }
    return out;
}

}  // namespace shoal::job

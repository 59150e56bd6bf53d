// The edits of a host directory whose data has moved into a volume.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct FileEdit {
    std::string path{};
    std::string change{};
};

SHOAL_SCHEMA("FileEdit", FileEdit, ROW(path), ROW(change));

struct OriginalEdits {
    std::string path{};
    std::uint64_t count = 0;  // of all edits, of which the response lists only the first ones
    std::vector<FileEdit> edits{};
};

SHOAL_FIELDS(OriginalEdits, ROW(path), ROW(count), ROW(edits));

inline constexpr Endpoint<OriginalEdits> kListOriginalEdits{
    "GET", "/v1/originals/{name}", Permission::Administer,
    "lists the edits of a directory of this node since it moved into the volume"};

struct EditExport {
    std::uint64_t piece = 0;
    bool check = false;
};

SHOAL_FIELDS(EditExport, ROW(piece).at_most(UINT32_MAX).optional(), ROW(check).if_set());

struct ExportedEdits {
    std::string patch{};
    std::uint64_t next_piece = 0;
    bool more = false;
};

SHOAL_FIELDS(ExportedEdits, ROW(patch), ROW(next_piece), ROW(more));

inline constexpr Endpoint<ExportedEdits, EditExport> kExportOriginalEdits{
    "POST", "/v1/originals/{name}/export", Permission::MountHostPath,
    "returns up to 700 KiB of the edits of a moved host directory; dismiss the applied patch "
    "unless next_piece continues its file"};

struct VolumePatch {
    std::string patch{};
    bool force = false;
    bool check = false;
};

SHOAL_FIELDS(VolumePatch, ROW(patch), ROW(force).if_set(), ROW(check).if_set());

struct EditedVolume {
    std::string name{};
};

SHOAL_FIELDS(EditedVolume, ROW(name));

inline constexpr Endpoint<EditedVolume, VolumePatch> kPatchVolume{
    "POST", "/v1/volumes/{name}/patch", Permission::Administer,
    "repeats the exported edits of a host directory in a volume of this node"};

struct EditDismissal {
    std::string patch{};  // empty for all edits
    bool forget = false;
};

SHOAL_FIELDS(EditDismissal, ROW(patch).if_set(), ROW(forget).if_set());

inline constexpr Endpoint<EditedVolume, EditDismissal> kDismissOriginalEdits{
    "POST", "/v1/originals/{name}/dismiss", Permission::Administer,
    "stops listing the edits of a moved host directory"};

}  // namespace shoal::api

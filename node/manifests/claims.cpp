#include "node/manifests/claims.h"

#include "node/base/ascii.h"
#include "node/job/docker_socket.h"
#include "node/job/shares.h"
#include "node/manifests/scheduling.h"
#include "node/manifests/selector.h"

#include <algorithm>
#include <filesystem>
#include <utility>

namespace shoal::manifests {
namespace {

constexpr std::string_view kDataElsewhere =
    "the volume would start empty; add a PersistentVolume with 'hostPath', 'local' or 'nfs' for it";

constexpr const char* kStandbyOrShare =
    "for a copy of a claim on another node, annotate the workload with x-shoal: '{standby: true}'; "
    "for a share, give the pod a volume with nfs: {server: HOST, path: /EXPORT}";

struct PersistentVolume {
    Field root;
    std::string storage_class;
    std::string claim;  // that it is reserved for
    std::uint64_t capacity = 0;
    std::optional<Storage> storage{};
    bool is_bound = false;
};

std::optional<job::Mount> read_host_path(const Field& source) {
    const Field path = source["path"];
    auto text = std::filesystem::path{path.required_text()}.lexically_normal().string();
    if (text.size() > 1 && text.ends_with('/')) text.pop_back();
    if (!job::is_plain_path(text)) path.expected("an absolute path");
    if (job::is_docker_socket_path(text)) {
        source.accept_keys("type");
        path.remark("the Docker socket only reads here, and shows the containers of shoal");
        return job::Mount{.kind = job::MountKind::DockerSocket};
    }
    if (is_listed(text, "*/docker.sock */containerd.sock */crio.sock")) {
        path.refuse("the socket of a container runtime gives root access to the node; remove it");
        return std::nullopt;
    }
    source.ignore_keys("type=DirectoryOrCreate fsType", "the type of the path is not checked");
    return job::Mount{.kind = job::MountKind::Bind, .source = text};
}

job::Mount read_nfs(const Field& nfs) {
    const auto server = nfs["server"].required_text();
    job::Mount out{.kind = job::MountKind::Share,
                   .read_only = nfs["readOnly"].flag(),
                   .fs_type = "nfs",
                   .device = ":" + nfs["path"].required_text(),
                   .options = "addr=" + server};
    if (job::parse_share_server(server).empty()) {
        nfs["server"].expected("a host name or an IP address");
    } else if (const auto fault = job::share_fault(out); !fault.empty()) {
        nfs.error(fault);
    }
    return out;
}

void add_mount_options(const Field& options, job::Mount& mount) {
    job::Mount changed = mount;
    changed.options += "," + join(options.texts(), ",");
    const auto fault = job::is_share(mount) ? job::share_fault(changed)
                                            : "only NFS volumes take options; remove them";
    if (fault.empty()) {
        mount = std::move(changed);
    } else {
        options.refuse(fault);
    }
}

PersistentVolume read_persistent_volume(const Object& object) {
    report_annotations(object.open());
    const Field spec = object.root["spec"];
    PersistentVolume out{object.root, spec["storageClassName"].text(),
                         spec["claimRef"].peek("name").text(),
                         spec["capacity"].peek("storage").quantity()};
    spec.ignore_keys("accessModes persistentVolumeReclaimPolicy=Retain volumeAttributesClassName",
                     "each mount sets its own access, and the data is never deleted");
    spec.refuse_keys("volumeMode=Filesystem", "block volumes are not supported; use a file system");
    auto constraints = read_node_terms(spec["nodeAffinity"]["required"]);
    auto mount = read_storage_source(spec);
    if (const Field local = spec["local"]) mount = read_host_path(local);
    const Field options = spec["mountOptions"];
    if (mount && !options.is_empty()) add_mount_options(options, *mount);
    if (mount) out.storage = Storage{std::move(*mount), std::move(constraints)};
    return out;
}

void read_claim_settings(const Field& spec, bool is_bound = false) {
    spec.ignore_keys(
        "storageClassName",
        is_bound ? "the claim is bound to a PersistentVolume"
                 : std::string{"the volume is a directory on one node; "} + kStandbyOrShare);
    spec.ignore_keys("accessModes resources volumeAttributesClassName",
                     "a volume is a directory, without a class, an access mode or a size limit");
    spec.refuse_keys("volumeMode=Filesystem", "block volumes are not supported; use a file system");
    spec.refuse_keys("dataSource dataSourceRef",
                     "the volume would start empty; remove it, and restore the data from a backup");
}

class PersistentVolumes {
public:
    explicit PersistentVolumes(const Objects& objects) {
        for (const Object& object : objects.all) {
            if (object.kind != "PersistentVolume") continue;
            const auto& volume = all_.emplace_back(read_persistent_volume(object));
            // Each way to find a volume is a label, under a key that no real label has.
            auto labels = object.root["metadata"]["labels"].text_map();
            labels[" name"] = object.name;
            labels[" class"] = volume.storage_class;
            labels[" claim"] = volume.claim;
            index_.add(std::move(labels));
        }
    }

    // Binds the volume that the claim names, or that names the claim.
    const PersistentVolume* bind_by_name(const Object& claim) {
        const Field name = claim.root["spec"]["volumeName"];
        if (name.is_empty()) return bind({{.key = " claim", .values = {claim.name}}}, 0, name);
        const auto* found = bind({{.key = " name", .values = {name.text()}}}, 0, name);
        if (found == nullptr) name.refuse(kDataElsewhere);
        return found;
    }

    const PersistentVolume* bind_by_class(const Object& claim) {
        const Field spec = claim.root["spec"];
        Selector selector = read_selector(spec["selector"]);
        selector.push_back({.key = " class", .values = {spec["storageClassName"].text()}});
        selector.push_back({.key = " claim", .values = {""}});
        const auto size = spec["resources"].peek("requests").peek("storage").quantity();
        const auto* found = bind(selector, size, spec);
        if (found == nullptr) spec.refuse_keys("selector", kDataElsewhere);
        return found;
    }

    void report_unbound() const {
        for (const PersistentVolume& volume : all_) {
            if (volume.is_bound) continue;
            volume.root.refuse(
                "no PersistentVolumeClaim is bound to it, so its data would not be used; name it "
                "in 'volumeName' of a claim, or remove it");
        }
    }

private:
    // Takes the smallest free volume that is large enough.
    const PersistentVolume* bind(const Selector& selector, std::uint64_t size,
                                 const Field& origin) {
        PersistentVolume* best = nullptr;
        for (const std::size_t index : index_.find(selector, origin)) {
            PersistentVolume& volume = all_[index];
            if (volume.is_bound || volume.capacity < size) continue;
            if (best == nullptr || volume.capacity < best->capacity) best = &volume;
        }
        if (best != nullptr) best->is_bound = true;
        return best;
    }

    std::vector<PersistentVolume> all_{};
    LabelIndex index_{};
};

}  // namespace

std::optional<job::Mount> read_storage_source(const Field& volume) {
    volume.refuse_keys(
        "csi awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker "
        "gcePersistentDisk glusterfs iscsi photonPersistentDisk portworxVolume quobyte rbd scaleIO "
        "storageos vsphereVolume",
        std::string{"shoal has no storage drivers, so the volume would start empty; mount it on "
                    "the nodes, and "
                    "use 'hostPath'; "} +
            kStandbyOrShare);
    const Field host_path = volume["hostPath"];
    if (const Field nfs = volume["nfs"]) return read_nfs(nfs);
    return host_path ? read_host_path(host_path) : std::nullopt;
}

void read_claim_template(const Field& spec) {
    read_claim_settings(spec);
    spec.refuse_keys("volumeName selector",
                     "each replica gets a new, empty volume; remove it, or use a separate claim");
}

std::map<std::string, Storage> read_claims(const Objects& objects, const std::string& project) {
    PersistentVolumes volumes{objects};
    std::vector<std::pair<const Object*, const PersistentVolume*>> claims;
    for (const Object& object : objects.all) {
        if (object.kind != "PersistentVolumeClaim") continue;
        report_annotations(object.open());
        object.root["spec"].accept_keys("selector");
        claims.emplace_back(&object, volumes.bind_by_name(object));
    }
    std::map<std::string, Storage> out;
    for (auto& [claim, volume] : claims) {
        if (volume == nullptr && claim->root["spec"]["volumeName"].is_empty()) {
            volume = volumes.bind_by_class(*claim);
        }
        read_claim_settings(claim->root["spec"], volume != nullptr);
        const Storage own{{.source = project + "_" + claim->name, .shared = true, .copy = false}};
        out[claim->name] = volume == nullptr ? own : volume->storage.value_or(own);
    }
    volumes.report_unbound();
    return out;
}

}  // namespace shoal::manifests

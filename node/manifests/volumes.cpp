#include "node/base/ascii.h"
#include "node/manifests/container.h"
#include "node/manifests/helm.h"

#include <algorithm>
#include <filesystem>
#include <utility>

namespace shoal::manifests {
namespace {

using FileMap = std::map<std::string, job::File>;

constexpr std::uint32_t kFileMode = 0644;
constexpr std::uint32_t kModeMax = 0777;
constexpr std::uint32_t kGroupReadable = 0440;

// Returns the path without "." and outer slashes.
std::string relative_path(const Field& origin, const std::string& text) {
    const auto parts = split(text, '/');
    if (text.size() > job::kMountPathMax || std::ranges::count(parts, "..") != 0) {
        origin.expected("a path of at most 512 characters, without '..'");
        return {};
    }
    const auto path = std::filesystem::path{"/" + std::string{trim(text, "/")}}.lexically_normal();
    return std::string{trim(path.string(), "/")};
}

// "key=\"value\"" on each line, as Kubernetes writes labels and annotations.
std::string as_lines(const TextMap& entries) {
    std::string out;
    for (const auto& [key, value] : entries) {
        const auto quoted =
            compose::Json(value).dump(-1, ' ', false, compose::Json::error_handler_t::replace);
        out.append(out.empty() ? "" : "\n").append(key).append("=").append(quoted);
    }
    return out;
}

// Collects the files of a configMap, secret, downwardAPI or projected volume.
class FileCollector {
public:
    FileCollector(const Field& source, const Pod& pod)
        : pod_(pod),
          mode_(source["defaultMode"].number(kFileMode, kModeMax)),
          owner_(source["defaultUser"].number()),
          group_(pod.workload.pod["securityContext"]["fsGroup"].number()) {}

    void add_data(DataKind kind, const Field& source, const Field& name) {
        const bool optional = source["optional"].flag();
        const bool secret = kind == DataKind::Secret;
        source.report().remark_once(source.mark(),
                                    "ConfigMaps and Secrets are copied into the jobs, so a change "
                                    "replaces their replicas with the next 'shoal up'");
        const auto items = source["items"].items();
        for (const Field& item : items) {
            const Blob* content = pod_.inventory.find_value(kind, name, item["key"], optional);
            add_item(item, content, secret);
            note_helm_secret(pod_, kind, name, content);
        }
        const Data* data = items.empty() ? pod_.inventory.find_data(kind, name, optional) : nullptr;
        if (data == nullptr) return;
        for (const auto& [key, content] : *data) {
            if (!source.report().charge(sizeof(job::File) + key.size(), source.mark())) return;
            files_[key] = file_of(content, mode_, secret);
            note_helm_secret(pod_, kind, name, &content);
        }
    }

    void add_pod_fields(const Field& source) {
        for (const Field& item : source["items"].items()) {
            if (!item.report().charge(sizeof(job::File), item.mark())) return;
            const auto text = pod_field(item);
            if (text && !item.report().charge(text->size(), item.mark())) return;
            const Blob content = to_blob(text.value_or(""));
            add_item(item, text ? &content : nullptr, false);
        }
    }

    void add_projection(const Field& source) {
        if (const Field data = source["configMap"])
            add_data(DataKind::ConfigMap, data, data["name"]);
        if (const Field data = source["secret"]) add_data(DataKind::Secret, data, data["name"]);
        add_pod_fields(source["downwardAPI"]);
        source.refuse_keys("serviceAccountToken clusterTrustBundle podCertificate",
                           "there is no Kubernetes API to issue it; use a Secret");
    }

    [[nodiscard]] FileMap take() { return std::move(files_); }

private:
    [[nodiscard]] std::optional<std::string> pod_field(const Field& item) const {
        const Field reference = item["fieldRef"];
        if (const Field resource = item["resourceFieldRef"])
            return resource_value(resource, {}, pod_);
        reference.accept_keys("apiVersion");
        const auto path = reference["fieldPath"].text();
        if (path == "metadata.labels") return as_lines(pod_.workload.labels);
        if (path == "metadata.annotations") {
            return as_lines(pod_.workload.metadata["annotations"].text_map());
        }
        auto text = field_value(reference, pod_);
        if (!text || !is_replica_template(*text)) return text;
        reference.refuse("all replicas get the same files; pass this field in 'env'");
        return std::nullopt;
    }

    [[nodiscard]] job::File file_of(const Blob& content, std::uint32_t mode, bool secret) const {
        return {.content = content,
                .uid = owner_,
                .gid = group_,
                .mode = group_ == 0 ? mode : mode | kGroupReadable,
                .secret = secret};
    }

    void add_item(const Field& item, const Blob* content, bool secret) {
        const auto path = relative_path(item["path"], item["path"].required_text());
        auto file = file_of(content == nullptr ? Blob{} : *content,
                            item["mode"].number(mode_, kModeMax), secret);
        file.uid = item["user"].number(owner_);
        if (content != nullptr) files_[path] = std::move(file);
    }

    const Pod& pod_;
    std::uint32_t mode_;
    std::uint32_t owner_;
    std::uint32_t group_;
    FileMap files_{};
};

std::optional<FileMap> read_files(const Field& volume, const Pod& pod) {
    std::optional<FileMap> out;
    for (const std::string_view key : {"configMap", "secret", "downwardAPI", "projected"}) {
        const Field source = volume[key];
        if (!source) continue;
        FileCollector collector{source, pod};
        if (key == "configMap") collector.add_data(DataKind::ConfigMap, source, source["name"]);
        if (key == "secret") collector.add_data(DataKind::Secret, source, source["secretName"]);
        if (key == "downwardAPI") collector.add_pod_fields(source);
        if (key == "projected") {
            std::ranges::for_each(source["sources"].items(),
                                  [&](const Field& part) { collector.add_projection(part); });
        }
        out = collector.take();
    }
    return out;
}

job::Mount read_claim(const Field& reference, const Pod& pod) {
    const Field name = reference["claimName"];
    job::Spec& wanted = pod.workload.service.job;
    job::Mount out{.source = name.required_text(), .shared = true, .external = true, .copy = false};
    const auto claim = pod.inventory.claims.find(out.source);
    if (claim == pod.inventory.claims.end()) {
        name.refuse("the PersistentVolumeClaim " + shown(out.source) +
                    " is not in the manifests; add it with another -f, or allow this key to mount "
                    "the cluster's existing volume of that name");
    } else if (name.report().charge(job::text_size(std::vector{claim->second.mount}),
                                    name.mark())) {
        out = claim->second.mount;
        for (const auto& constraint : claim->second.constraints) {
            if (wanted.constraints.size() > job::kConstraintsMax) break;
            if (std::ranges::count(wanted.constraints, constraint) == 0)
                wanted.constraints.push_back(constraint);
        }
    }
    if (out.shared && wanted.global) {
        name.refuse(
            "a claim is on one node, so each node would get a volume of its own; use 'nfs' or "
            "'hostPath'");
        out.shared = false;
    } else if (out.shared && wanted.replicas > 1) {
        name.remark("all replicas run on the node that holds this volume; 'nfs' lets them spread");
    }
    out.read_only = reference["readOnly"].flag() || out.read_only;
    return out;
}

// A volume without a source, or with one that is refused, is an empty directory.
Volume read_volume(const Field& volume, const Pod& pod) {
    Volume out{{.kind = job::MountKind::Scratch, .source = volume["name"].required_text()},
               read_files(volume, pod)};
    const Field empty = volume["emptyDir"];
    out.mount.in_memory = empty["medium"].text() == "Memory";
    if (out.mount.in_memory) {
        out.mount.size_bytes = empty["sizeLimit"].quantity();
    } else {
        empty.refuse_keys("medium", "only the disk and Memory are supported; remove it");
        empty.ignore_keys("sizeLimit", "shoal does not account for disk space");
    }
    empty.refuse_keys("mode", "every user may write to the directory; remove it");
    volume.ignore_keys("ephemeral", "the volume is an emptyDir, without a class or a size limit");
    volume.refuse_keys("gitRepo image",
                       "the volume would be empty; fill an emptyDir in an init container");
    if (auto mount = read_storage_source(volume)) out.mount = std::move(*mount);
    if (const Field claim = volume["persistentVolumeClaim"]) out.mount = read_claim(claim, pod);
    const auto is_set = [](const compose::Member& member) { return is_said(member.value); };
    if (std::ranges::count_if(volume.value().members, is_set) > 2) {
        volume.error("a volume has a name and one source; remove the others");
    }
    return out;
}

void add_file(job::File file, std::string target, job::Template& out) {
    // One more than the limit is enough for the error.
    if (out.files.size() > job::kFilesMax) return;
    std::erase_if(out.files, [&](const job::File& other) { return other.target == target; });
    file.target = std::move(target);
    out.files.push_back(std::move(file));
}

void mount_files(const FileMap& files, const job::Mount& place, const Field& origin,
                 job::Template& out) {
    if (const auto one = files.find(place.subpath); one != files.end()) {
        return add_file(one->second, place.target, out);
    }
    // The empty directory hides what the image has there.
    out.mounts.push_back(
        {.kind = job::MountKind::Tmpfs, .target = place.target, .read_only = true, .mode = 0755});
    const auto prefix = place.subpath.empty() ? std::string{} : place.subpath + "/";
    auto file = files.lower_bound(prefix);
    if (!prefix.empty() && (file == files.end() || !file->first.starts_with(prefix))) {
        origin.remark("the volume has no file " + shown(place.subpath) +
                      ", so an empty directory is mounted");
    }
    for (; file != files.end() && file->first.starts_with(prefix) &&
           out.files.size() <= job::kFilesMax;
         ++file) {
        add_file(file->second, join({place.target, file->first.substr(prefix.size())}, "/"), out);
    }
}

std::string read_subpath(const Field& mount, const TextMap& environment) {
    const Field plain = mount["subPath"];
    const Field expression = mount["subPathExpr"];
    if (expression.is_empty()) return relative_path(plain, plain.text());
    const auto text = expand_variables(expression, environment);
    if (!is_replica_template(text)) return relative_path(expression, text);
    expression.refuse(
        "all replicas would mount the whole volume; use 'volumeClaimTemplates' or an emptyDir");
    return {};
}

void report_mount_options(const Field& entry) {
    entry.refuse_keys("recursiveReadOnly=Disabled bindMountOptions",
                      "only 'readOnly' restricts a mount; remove it");
    const Field propagation = entry["mountPropagation"];
    const auto direction = propagation.choice("None HostToContainer Bidirectional");
    if (direction == "HostToContainer") propagation.warn("later mounts of the host stay invisible");
    if (direction == "Bidirectional") propagation.refuse("mounts never reach the host; remove it");
}

}  // namespace

std::map<std::string, Volume> read_volumes(const Pod& pod) {
    std::map<std::string, Volume> out;
    for (const Field& volume : pod.workload.pod["volumes"].items()) {
        if (pod.workload.claim_templates.contains(volume["name"].text())) {
            volume.accept_keys("persistentVolumeClaim emptyDir hostPath");
            volume.ignore("the entry of 'volumeClaimTemplates' with this name takes its place");
        } else if (!out.emplace(volume["name"].text(), read_volume(volume, pod)).second) {
            volume["name"].error("another volume of the pod has the same name");
        }
    }
    for (const auto& [name, storage] : pod.workload.claim_templates) {
        out[name] = {storage.mount};
    }
    return out;
}

void read_mounts(const Field& container, const Pod& pod, job::Template& out) {
    for (const Field& entry : container["volumeMounts"].items()) {
        const auto volume = pod.volumes.find(entry["name"].text());
        if (volume == pod.volumes.end())
            entry["name"].expected("the name of one of the pod's 'volumes'");
        job::Mount mount = volume == pod.volumes.end() ? job::Mount{} : volume->second.mount;
        const Field path = entry["mountPath"];
        mount.target = "/" + relative_path(path, path.text());
        if (mount.target == "/") path.expected("a path below /");
        mount.subpath = read_subpath(entry, out.environment);
        mount.read_only = entry["readOnly"].flag() || mount.read_only;
        report_mount_options(entry);
        const auto cost = sizeof(job::Mount) + job::text_size(std::vector{mount});
        if (volume == pod.volumes.end() || !entry.report().charge(cost, entry.mark())) continue;
        if (volume->second.files) {
            mount_files(*volume->second.files, mount, entry, out);
        } else {
            out.mounts.push_back(std::move(mount));
        }
    }
}

}  // namespace shoal::manifests

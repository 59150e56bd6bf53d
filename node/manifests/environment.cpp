#include "node/base/utf8.h"
#include "node/job/templates.h"
#include "node/manifests/container.h"
#include "node/manifests/helm.h"
#include "node/manifests/pod.h"

#include <algorithm>
#include <array>
#include <utility>

namespace shoal::manifests {
namespace {

constexpr auto kReplicaFields = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"metadata.uid", "{{.Replica.ID}}"},
    {"spec.nodeName", "{{.Replica.NodeName}}"},
    {"status.podIP status.podIPs", "{{.Replica.Address}}"},
    {"status.hostIP status.hostIPs", "{{.Replica.NodeAddress}}"},
});

// Reads "metadata.labels['KEY']" and "metadata.annotations['KEY']". A missing entry is empty.
std::optional<std::string> metadata_entry(const std::string& path, const Workload& workload) {
    const auto open = path.find("['");
    if (open == std::string::npos || !path.ends_with("']") || path.size() < open + 4) return {};
    const auto map = path.substr(0, open);
    if (!is_listed(map, "metadata.labels metadata.annotations")) return {};
    const auto key = path.substr(open + 2, path.size() - open - 4);
    const auto own = workload.own_labels.find(key);
    if (own != workload.own_labels.end()) return own->second;
    return workload.metadata[map == "metadata.labels" ? "labels" : "annotations"].peek(key).text();
}

class EnvironmentReader {
public:
    EnvironmentReader(Pod& pod, job::Template& out) : pod_(pod), out_(out) {}

    void add_all_keys(const Field& source) {
        const auto prefix = source["prefix"].text();
        for (const DataKind kind : {DataKind::ConfigMap, DataKind::Secret}) {
            const Field reference = source[kind == DataKind::Secret ? "secretRef" : "configMapRef"];
            if (!reference) continue;
            const Data* data =
                pod_.inventory.find_data(kind, reference["name"], reference["optional"].flag());
            if (data == nullptr) continue;
            note_secret(kind, reference);
            for (const auto& [key, content] : *data) {
                note_helm_secret(pod_, kind, reference["name"], &content);
                if (!set(prefix + key, literal(to_text(content.view()), reference), reference))
                    return;
            }
        }
    }

    void add_variable(const Field& variable) {
        const auto name = variable["name"].required_text();
        const Field value = variable["value"];
        const Field source = variable["valueFrom"];
        if (source.is_empty()) {
            set(name, expand(value), variable);
        } else if (!value.is_empty()) {
            variable.error("'value' and 'valueFrom' exclude each other; remove one of them");
        } else if (auto text = value_from(source)) {
            set(name, std::move(*text), variable);
        }
    }

    std::vector<std::string> words(const Field& list) {
        std::vector<std::string> out;
        for (const Field& word : list.items()) {
            out.push_back(expand(word));
            check_text(out.back(), word);
        }
        return out;
    }

private:
    std::string expand(const Field& text) {
        (void)literal(text.text(), text);
        return expand_variables(text, out_.environment);
    }

    // Notes text of the user that a node could mistake for a template.
    std::string literal(std::string text, const Field& origin) {
        if (job::has_fields(text)) pod_.texts_like_templates.push_back(origin);
        return text;
    }

    static void check_text(const std::string& text, const Field& origin) {
        if (is_utf8(text) && text.find('\0') == std::string::npos) return;
        origin.error("the value is not text; mount binary data as a volume");
    }

    static void note_secret(DataKind kind, const Field& reference) {
        if (kind != DataKind::Secret) return;
        reference.report().remark_once(
            reference.mark(),
            "variables from Secrets are visible to everyone who may read the job; a Secret that "
            "is mounted as a volume is not");
    }

    bool set(const std::string& name, std::string text, const Field& origin) {
        const auto cost = compose::kNodeCost + name.size() + text.size();
        if (!origin.report().charge(cost, origin.mark())) return false;
        if (name.find('=') != std::string::npos)
            origin.error("a variable's name cannot contain '='");
        if (text.size() > job::kSpecTextMax) {
            origin.error("the value is longer than 64 KiB; mount it as a volume");
            return false;
        }
        check_text(name + text, origin);
        out_.environment[name] = std::move(text);
        return true;
    }

    std::optional<std::string> value_from(const Field& source) {
        source.accept_keys("fieldRef resourceFieldRef configMapKeyRef secretKeyRef");
        source.refuse_keys("fileKeyRef",
                           "variables are set before the pod starts; use a ConfigMap");
        if (const Field reference = source["fieldRef"]) {
            auto text = field_value(reference, pod_);
            if (text && is_replica_template(*text)) out_.templates = true;
            return text;
        }
        if (const Field reference = source["resourceFieldRef"]) {
            return resource_value(reference, out_.container_name, pod_);
        }
        const auto kind = source["secretKeyRef"] ? DataKind::Secret : DataKind::ConfigMap;
        const Field reference =
            source[kind == DataKind::Secret ? "secretKeyRef" : "configMapKeyRef"];
        if (!reference) return std::nullopt;
        const Blob* content = pod_.inventory.find_value(kind, reference["name"], reference["key"],
                                                        reference["optional"].flag());
        if (content == nullptr) return std::nullopt;
        note_secret(kind, reference);
        note_helm_secret(pod_, kind, reference["name"], content);
        return literal(to_text(content->view()), reference);
    }

    Pod& pod_;
    job::Template& out_;
};

std::optional<Field> container_named(const std::string& name, const Field& spec) {
    for (const char* key : {"containers", "initContainers"}) {
        const auto containers = spec[key].items();
        const auto found = std::ranges::find_if(containers, [&](const Field& container) {
            return container.peek("name").text() == name;
        });
        if (found != containers.end()) return *found;
    }
    return std::nullopt;
}

}  // namespace

std::string expand_variables(const Field& text, const TextMap& variables) {
    const auto whole = text.text();
    const auto last_close = whole.rfind(')');
    std::string out;
    for (std::size_t i = 0; i < whole.size(); ++i) {
        const bool opens =
            whole.compare(i, 2, "$(") == 0 && last_close != std::string::npos && last_close > i;
        if (!opens) {
            out += whole[i];
            if (whole.compare(i, 2, "$$") == 0) ++i;
            continue;
        }
        const auto close = whole.find(')', i);
        const auto found = variables.find(whole.substr(i + 2, close - i - 2));
        if (found == variables.end()) {
            out.append(whole, i, close + 1 - i);
        } else if (text.report().charge(found->second.size(), text.mark())) {
            out += found->second;
        }
        i = close;
    }
    return out;
}

bool is_replica_template(const std::string& text) {
    return text.find("{{.Replica.") != std::string::npos;
}

std::optional<std::string> field_value(const Field& reference, const Pod& pod) {
    reference.accept_keys("apiVersion");
    const auto path = reference["fieldPath"].text();
    if (path == "metadata.name") return pod.workload.pod_name;
    if (path == "metadata.namespace") return pod.inventory.name_space;
    if (path == "spec.serviceAccountName") return account_field(pod.workload.pod).text("default");
    for (const auto& [paths, value] : kReplicaFields) {
        if (is_listed(path, paths)) return std::string{value};
    }
    auto entry = metadata_entry(path, pod.workload);
    if (!entry) {
        reference["fieldPath"].expected(
            "a field such as metadata.name, metadata.labels['KEY'], spec.nodeName or status.podIP");
    }
    return entry;
}

std::optional<std::string> resource_value(const Field& reference, const std::string& container,
                                          const Pod& pod) {
    const auto resource = reference["resource"].choice(
        "limits.cpu limits.memory limits.ephemeral-storage requests.cpu requests.memory "
        "requests.ephemeral-storage");
    const auto name = resource.substr(resource.find('.') + 1);
    const std::uint32_t scale = name == "cpu" ? 1000 : 1;
    auto divisor = reference["divisor"].quantity(scale);
    if (divisor == 0) divisor = scale;
    const auto owner =
        container_named(reference["containerName"].text(container), pod.workload.pod);
    if (!owner) {
        reference["containerName"].expected("the name of a container of the pod");
        return std::nullopt;
    }
    const bool is_limit = resource.starts_with("limits");
    const Field limit = owner->peek("resources").peek("limits").peek(name);
    const Field request = owner->peek("resources").peek("requests").peek(name);
    if (is_limit && !limit) {
        reference.refuse("without a limit, the value depends on the node; set " + resource);
        return std::nullopt;
    }
    const auto amount = (is_limit || !request ? limit : request).quantity(scale);
    return std::to_string((amount + divisor - 1) / divisor);
}

void read_environment(const Field& container, Pod& pod, job::Template& out) {
    EnvironmentReader reader{pod, out};
    for (const Field& source : container["envFrom"].items()) {
        reader.add_all_keys(source);
    }
    for (const Field& variable : container["env"].items()) {
        reader.add_variable(variable);
    }
    const auto& own_labels = pod.workload.own_labels;
    if (const auto index = own_labels.find(kCompletionIndex); index != own_labels.end()) {
        out.environment.try_emplace("JOB_COMPLETION_INDEX", index->second);
    }
    out.entrypoint = reader.words(container["command"]);
    out.command = reader.words(container["args"]);
}

}  // namespace shoal::manifests

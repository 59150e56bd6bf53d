#include "node/manifests/inventory.h"

#include "node/api/content.h"
#include "node/base/ascii.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

namespace shoal::manifests {
namespace {

struct KindRule {
    std::string_view kinds{};
    Treatment treatment = Treatment::Harmless;
    std::string_view why{};
};

// The first rule that lists a kind applies.
constexpr auto kKindRules = std::to_array<KindRule>({
    {"NetworkPolicy* AdminNetworkPolicy BaselineAdminNetworkPolicy *.cilium.io *.projectcalico.org "
     "*.security.istio.io *.policy.linkerd.io",
     Treatment::Refused, kPolicyNotEnforced},
    {"VolumeSnapshot VolumeSnapshotClass RecurringJob.longhorn.io SnapshotSchedule.* "
     "VolumeSnapshotSchedule.* ScheduledVolumeSnapshot.* Schedule.velero.io Schedule.k8up.io",
     Treatment::Warned,
     "no snapshots are made; for backups, annotate the workload with x-shoal: '{backup: true}'"},
    {"Namespace", Treatment::Harmless, "a project takes the place of a namespace"},
    {"ServiceAccount Role ClusterRole RoleBinding ClusterRoleBinding", Treatment::Harmless,
     "there is no Kubernetes API to grant access to"},
    {"HorizontalPodAutoscaler", Treatment::Harmless,
     "shoal does not autoscale; 'minReplicas' applies if the workload sets no 'replicas'"},
    {"PriorityClass", Treatment::Harmless, kPrioritiesOnRequest},
    {"VerticalPodAutoscaler PodDisruptionBudget StorageClass IngressClass", Treatment::Harmless,
     "it configures a part of Kubernetes that shoal does not have"},
    {"*.monitoring.coreos.com GrafanaDashboard.*", Treatment::Harmless,
     "no operator reads it; Prometheus can discover the replicas through shoal"},
    {"*.cert-manager.io ManagedCertificate.*", Treatment::Harmless,
     "the gateway obtains certificates itself"},
    {"SecretStore.* ClusterSecretStore.*", Treatment::Harmless, "shoal does not fetch Secrets"},
    {"LimitRange ResourceQuota", Treatment::Warned,
     "its limits do not apply; set 'resources' in each container"},
    {"*.traefik.io *.traefik.containo.us *.networking.istio.io *.route.openshift.io "
     "*.projectcontour.io Gateway GatewayClass HTTPRoute GRPCRoute TCPRoute TLSRoute UDPRoute "
     "ReferenceGrant",
     Treatment::Warned, "it opens no route and guards none; describe the route with an Ingress"},
    {"*", Treatment::Refused,
     "shoal has no controller for this kind; remove the object, or replace it with the workloads "
     "that it stands for"},
});

constexpr std::string_view kSupportingKinds =
    "ConfigMap Secret Service Ingress PersistentVolume PersistentVolumeClaim NetworkPolicy";

constexpr std::string_view kSecretMakers =
    "SealedSecret.* ExternalSecret.* OnePasswordItem.* SopsSecret.* InfisicalSecret.* "
    "VaultStaticSecret.* BitwardenSecret.* DopplerSecret.*";

bool is_data_key(const std::string& key) {
    const auto fits = [](char c) { return c == '-' || job::is_volume_name(std::string{'a', c}); };
    return !key.empty() && key.size() <= 253 && key != "." && !key.starts_with("..") &&
           std::ranges::all_of(key, fits);
}

void add_data(const Field& map, bool is_base64, Data& out) {
    for (const Field& entry : map.members()) {
        if (!is_data_key(entry.key()))
            entry.error("a key must be letters, digits, '-', '_' and '.'");
        auto text = entry.text();
        if (is_base64) {
            std::erase_if(text, [](char c) { return c == '\n' || c == '\r'; });
            auto decoded = api::from_base64(text);
            if (!decoded) {
                entry.error(
                    "the value is not base64; plain text belongs in 'stringData' of a "
                    "Secret, or 'data' of a ConfigMap");
            }
            text = std::move(decoded).value_or("");
        }
        out[entry.key()] = to_blob(text);
    }
}

void read_data(const Object& object, Inventory& out) {
    const Field& root = object.root;
    if (root.peek("sops")) {
        return root.warn("it is encrypted with SOPS; decrypt it, and add the result with -f");
    }
    report_annotations(object.open());
    root.accept_keys("immutable");
    if (object.kind == "ConfigMap") {
        add_data(root["data"], false, out.config_maps[object.name]);
        add_data(root["binaryData"], true, out.config_maps[object.name]);
    } else if (root["type"].text() == "kubernetes.io/service-account-token") {
        root.accept_keys("data stringData");
        root.ignore("there is no Kubernetes API to issue a token");
    } else {
        add_data(root["data"], true, out.secrets[object.name]);
        add_data(root["stringData"], false, out.secrets[object.name]);
        const Field field = root["metadata"]["labels"];
        const Value& labels = field.value();
        // Older charts use the second label.
        if (at(labels, "app.kubernetes.io/managed-by").text == "Helm" ||
            at(labels, "heritage").text == "Helm") {
            out.helm_secrets.insert(object.name);
        }
    }
}

void note_subjects(const Field& binding, Inventory& out) {
    constexpr std::string_view kAccountUser = "system:serviceaccount:*";
    for (const Field& subject : binding.peek("subjects").items()) {
        const auto name = subject.peek("name").text();
        if (subject.peek("kind").text() == "ServiceAccount" || is_listed(name, kAccountUser)) {
            out.bound_accounts.insert(name.substr(name.rfind(':') + 1));
        } else if (is_listed(name, "system:serviceaccounts* system:authenticated")) {
            out.bound_accounts.insert("*");
        }
    }
}

std::string role_key(const std::string& kind, const std::string& name, const Object& place) {
    return join({kind, name, kind == "Role" ? place.name_space : ""}, "/");
}

// A role that the manifests define without rules grants nothing.
void note_bindings(const Objects& objects, Inventory& out) {
    std::map<std::string, bool> has_rules;
    for (const Object& object : objects.all) {
        if (!is_listed(object.kind, "Role ClusterRole")) continue;
        has_rules[role_key(object.kind, object.name, object)] =
            !object.root.peek("rules").is_empty() || object.root.peek("aggregationRule");
    }
    for (const Object& object : objects.all) {
        if (!is_listed(object.kind, "RoleBinding ClusterRoleBinding")) continue;
        const Value& role = at(object.root.value(), "roleRef");
        const auto key = role_key(at(role, "kind").text, at(role, "name").text, object);
        if (has_rules.contains(key) && !has_rules[key]) {
            out.has_empty_role = true;
        } else {
            note_subjects(object.root, out);
        }
    }
}

// Takes what affects workloads from an object that is otherwise ignored.
void note_effects(const Object& object, Inventory& out) {
    const Field& root = object.root;
    if (object.kind == "ServiceAccount") {
        if (!root.peek("automountServiceAccountToken").flag(true)) {
            out.accounts_without_token.insert(object.name);
        }
    } else if (object.kind == "HorizontalPodAutoscaler") {
        const Field target = root.peek("spec").peek("scaleTargetRef");
        out.min_replicas[target.peek("kind").text() + "/" + target.peek("name").text()] =
            root.peek("spec").peek("minReplicas").number(1, job::kReplicasMax);
    } else if (object.kind == "Certificate.cert-manager.io") {
        out.issued_secrets.insert(root.peek("spec").peek("secretName").text());
    } else if (object.kind == "Namespace") {
        for (const Field& label : root.peek("metadata").peek("labels").members()) {
            if (is_listed(label.key(), "*/enforce istio-injection istio.io/*") &&
                !is_listed(label.text(), "privileged disabled")) {
                label.warn("shoal has no admission control and no service mesh");
            }
        }
    }
}

std::string similar_kind(const std::string& kind) {
    auto known = split(kWorkloadKinds, ' ');
    std::ranges::copy(split(kSupportingKinds, ' '), std::back_inserter(known));
    return compose::suggestion(kind, known);
}

void report_other(const Object& object, const Inventory& inventory) {
    if (!is_listed(object.kind, kSecretMakers)) {
        const KindRule& rule = *std::ranges::find_if(
            kKindRules, [&](const KindRule& one) { return is_listed(object.kind, one.kinds); });
        const auto meant = rule.kinds == "*" ? similar_kind(object.kind) : std::string{};
        object.root.add_finding(rule.treatment,
                                meant.empty() ? std::string{rule.why} : "unknown kind" + meant);
    } else if (inventory.secrets.contains(object.name)) {
        object.root.ignore("the Secret of the same name takes its place");
    } else {
        object.root.warn("shoal does not create its Secret; add the Secret with -f secrets.yaml");
    }
}

const char* name_of(DataKind kind) {
    return kind == DataKind::Secret ? "Secret" : "ConfigMap";
}

}  // namespace

const Data* Inventory::find_data(DataKind kind, const Field& name, bool optional) const {
    const auto& all = kind == DataKind::Secret ? secrets : config_maps;
    const auto found = all.find(name.required_text());
    if (found != all.end()) return &found->second;
    if (!optional) {
        name.refuse(std::string{"the "} + name_of(kind) + " " + shown(name.text()) +
                    " is not in the manifests; add a file that defines it with another -f");
    }
    return nullptr;
}

const Blob* Inventory::find_value(DataKind kind, const Field& name, const Field& key,
                                  bool optional) const {
    const auto wanted = key.required_text();
    const Data* data = find_data(kind, name, true);
    if (data != nullptr && data->contains(wanted)) return &data->at(wanted);
    if (optional) return nullptr;
    const auto object = std::string{name_of(kind)} + " " + shown(name.text());
    if (data == nullptr) {
        key.refuse("the " + object + " is not in the manifests; add a file that defines it, with " +
                   "the key " + shown(wanted) + ", with another -f");
    } else {
        key.refuse("the " + object + " has no key " + shown(wanted) + "; add the key");
    }
    return nullptr;
}

Inventory read_inventory(const Objects& objects, const std::string& project,
                         bool priority_classes) {
    Inventory out{.project = project,
                  .name_space = objects.name_space,
                  .claims = read_claims(objects, project)};
    if (priority_classes) out.priority_classes = read_priority_classes(objects);
    for (const Object& object : objects.all) {
        if (is_listed(object.kind, "ConfigMap Secret")) read_data(object, out);
    }
    for (const Object& object : objects.all) {
        if (is_listed(object.kind, kWorkloadKinds) || is_listed(object.kind, kSupportingKinds)) {
            continue;
        }
        if (priority_classes && object.kind == "PriorityClass") continue;
        note_effects(object, out);
        report_other(object, out);
    }
    note_bindings(objects, out);
    return out;
}

}  // namespace shoal::manifests

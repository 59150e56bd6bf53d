#include "node/manifests/objects.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::manifests {
namespace {

constexpr std::size_t kLabelMax = 63;
constexpr std::size_t kObjectNameMax = 253;
constexpr std::string_view kNamespacedKinds =
    "Service ConfigMap Secret PersistentVolumeClaim Ingress HorizontalPodAutoscaler ServiceAccount";
constexpr std::string_view kDeployEvents =
    "pre-install post-install pre-upgrade post-upgrade crd-install";

std::optional<Object> object_of(const Document& document, Report& report) {
    const Value& root = document.root;
    const Value& metadata = at(root, "metadata");
    const auto& kind = at(root, "kind").text;
    const auto& version = at(root, "apiVersion").text;
    std::string name = at(metadata, "name").text;
    if (name.empty()) name = trim(at(metadata, "generateName").text, "-");
    const auto group = version.substr(0, version.find('/'));
    const bool is_built_in =
        group == version || is_listed(group, "apps batch extensions autoscaling policy *.k8s.io");
    if (kind.empty() || version.empty() || (name.empty() && is_built_in) ||
        std::max({kind.size(), version.size(), name.size()}) > kObjectNameMax) {
        report.problems.add(root.mark,
                            "an object needs 'apiVersion', 'kind' and 'metadata.name', each of 1 "
                            "to 253 characters");
        return std::nullopt;
    }
    const auto& name_space = document.name_space;
    return Object{is_built_in ? kind : kind + "." + group, name,
                  name_space.empty() ? at(metadata, "namespace").text : name_space,
                  Field{report, root, {kind + "/" + name}, root.mark}};
}

bool has_helm_event(const Object& object, std::string_view events) {
    return std::ranges::any_of(object.helm_events(),
                               [&](const std::string& event) { return is_listed(event, events); });
}

// Returns the events of a Helm hook that neither an installation nor an upgrade runs. The result is
// empty for every other object.
std::string events_of_skipped_hook(const Object& object) {
    if (has_helm_event(object, kDeployEvents)) return {};
    return join(object.helm_events(), ", ");
}

void set_hook_aside(Object hook, Objects& out) {
    if (has_helm_event(hook, "test test-success")) return out.helm_tests.push_back(std::move(hook));
    hook.root.ignore(std::string{kSkippedHook} + shown(events_of_skipped_hook(hook)) +
                     ", and shoal deploys only the hooks of an install, an upgrade or a test");
}

bool is_deployed(const Object& object) {
    return events_of_skipped_hook(object).empty();
}

// It decides the namespace if no workload has one.
const Object* first_in_a_namespace(const std::vector<Object>& objects) {
    const auto found = std::ranges::find_if(objects, [](const Object& object) {
        return !object.name_space.empty() && is_listed(object.kind, kNamespacedKinds);
    });
    if (found == objects.end()) return nullptr;
    if (found->name_space != "default") {
        found->root.remark("its namespace " + shown(found->name_space) +
                           " also applies to all objects that have none");
    }
    return &*found;
}

std::string namespace_of(const std::vector<Object>& objects) {
    const Object* first = nullptr;
    for (const Object& object : objects) {
        if (object.name_space.empty() || !is_listed(object.kind, kWorkloadKinds)) continue;
        if (first == nullptr) first = &object;
        if (object.name_space == first->name_space || !is_deployed(object)) continue;
        object.root.error("its namespace is " + shown(object.name_space) + ", but that of " +
                          shown(first->name) + " is " + shown(first->name_space) +
                          "; run one 'shoal up' for each namespace");
    }
    if (first == nullptr) first = first_in_a_namespace(objects);
    if (first == nullptr) return "default";
    if (!is_dns_label(first->name_space)) {
        first->root.error("the namespace " + shown(first->name_space) +
                          std::string{" is not valid; expected "}.append(kDnsLabelRule));
    }
    return first->name_space;
}

const char* why_annotations_are_ignored(const Field& annotations) {
    if (annotations.peek("x-shoal")) return "shoal does not act on annotations besides 'x-shoal'";
    return annotations.peek("helm.sh/hook")
               ? "shoal acts only on the events and the weight of a Helm hook"
               : "shoal does not act on annotations";
}

}  // namespace

Field Object::open() const {
    root.accept_keys("apiVersion kind status");
    accept_metadata(root["metadata"]);
    return root["metadata"];
}

std::vector<std::string> Object::helm_events() const {
    if (!is_said(at(at(at(root.value(), "metadata"), "annotations"), "helm.sh/hook"))) return {};
    const auto list = lower(root.peek("metadata").peek("annotations").peek("helm.sh/hook").text());
    std::vector<std::string> events;
    for (const auto entry : split(list, ',')) {
        const auto event = trim(entry, " \t\r\n");
        if (!event.empty()) events.emplace_back(event);
    }
    return events;
}

Objects read_objects(const Documents& documents, Report& report) {
    std::vector<Object> found;
    for (const Document& document : documents.all()) {
        if (auto object = object_of(document, report)) found.push_back(std::move(*object));
    }
    // A skipped hook still names the namespace, and so the project, if no other object does.
    std::stable_partition(found.begin(), found.end(), is_deployed);
    Objects out{.name_space = namespace_of(found)};
    std::map<std::vector<std::string>, std::size_t> positions;
    for (Object& object : found) {
        if (object.name_space.empty()) object.name_space = out.name_space;
        if (!is_deployed(object)) {
            set_hook_aside(std::move(object), out);
            continue;
        }
        if (object.name_space != out.name_space && is_listed(object.kind, kNamespacedKinds)) {
            object.root.warn("it is not in the namespace of the workloads, " +
                             shown(out.name_space));
            continue;
        }
        const auto [position, is_new] =
            positions.try_emplace({object.kind, object.name, object.name_space}, out.all.size());
        if (is_new) {
            out.all.push_back(std::move(object));
            continue;
        }
        Object& earlier = out.all[position->second];
        const Mark mark = object.root.mark();
        earlier.root.warn(
            "it is defined again at " +
            compose::place(report.files.at(static_cast<std::size_t>(mark.file)), mark));
        earlier = std::move(object);
    }
    return out;
}

void accept_metadata(const Field& metadata) {
    metadata.accept_keys(
        "name generateName namespace labels annotations creationTimestamp uid resourceVersion "
        "generation selfLink managedFields ownerReferences finalizers deletionTimestamp "
        "deletionGracePeriodSeconds");
}

void report_annotations(const Field& metadata, bool is_of_workload) {
    const Field annotations = metadata["annotations"];
    const char* why = why_annotations_are_ignored(annotations);
    for (const Field& annotation : annotations.members()) {
        const auto& key = annotation.key();
        const auto& text = annotation.value().text;
        const bool is_off = is_listed(text, "false disabled runtime/default docker/default");
        if (is_listed(key, "*.security.alpha.kubernetes.io/* *.security.beta.kubernetes.io/*")) {
            if (!is_off)
                annotation.refuse("it is not applied; set the profile in 'securityContext'");
        } else if (is_listed(key, "*/inject */agent-inject */connect-inject *.cni.cncf.io/*")) {
            if (!is_off) annotation.refuse("shoal injects no sidecars or networks; remove it");
        } else if (key != "x-shoal") {
            annotations.ignore(why);
        } else if (!is_of_workload) {
            annotation.warn("it applies only to a workload or its pod template; move it there");
        }
    }
}

bool is_dns_label(std::string_view text) {
    return !text.empty() && text.size() <= kLabelMax && trim(text, "-") == text &&
           text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
}

}  // namespace shoal::manifests

#include "node/manifests/documents.h"

#include "node/base/ascii.h"
#include "node/compose/loader/paths.h"
#include "node/compose/yaml/yaml.h"
#include "node/manifests/kustomize.h"

#include <algorithm>
#include <utility>

namespace shoal::manifests {
namespace {

constexpr std::size_t kFileCost = 4096;  // so that empty files are not opened without end
constexpr std::size_t kKustomizationDepthMax = 16;
constexpr std::string_view kKustomizationNames =
    "kustomization.yaml kustomization.yml Kustomization";

void set_file_number(Value& value, int file) {
    value.mark.file = file;
    for (auto& item : value.items) {
        set_file_number(item, file);
    }
    for (auto& member : value.members) {
        member.mark.file = file;
        set_file_number(member.value, file);
    }
}

bool is_kustomization(const Value& root, const std::string& file) {
    const auto& kind = at(root, "kind").text;
    // Flux has a kind of the same name.
    if (kind == "Kustomization") return !is_listed(at(root, "apiVersion").text, "*fluxcd*");
    return kind.empty() && is_listed(file.substr(file.rfind('/') + 1), kKustomizationNames);
}

}  // namespace

Documents::Documents(const Source& source, Report& report) : read_(source.read), report_(report) {
    for (const auto& file : source.files) {
        add_file(file);
    }
}

void Documents::add_file(const compose::NamedText& file) {
    const auto [known, is_new] =
        file_numbers_.try_emplace(file.name, static_cast<int>(report_.files.size()));
    if (is_new) report_.files.push_back(file.name);
    const int number = known->second;
    if (!report_.charge(kFileCost + file.text.size(), {.file = number})) return;
    auto roots = compose::parse_yaml_stream(file.text, kDocumentsMax);
    if (!roots) {
        auto problem = roots.error();
        problem.mark.file = number;
        if (is_listed(file.text, "*.Values.* *.Release.*")) {
            problem.what += "; for a Helm chart, run: helm template . | shoal up -f -";
        }
        return report_.problems.add(std::move(problem));
    }
    for (Value& root : *roots) {
        set_file_number(root, number);
        if (!report_.charge(cost_of(root), root.mark)) return;
        add_document(std::move(root), file.name);
    }
}

void Documents::add_document(Value root, const std::string& file) {
    if (!is_said(root)) return;
    if (is_kustomization(root, file)) return add_kustomization(std::move(root), file);
    if (!is_said(at(root, "kind")) && !is_said(at(root, "apiVersion"))) {
        report_.remarks.push_back(
            {root.mark, "skipped: this document has no 'apiVersion' and 'kind'"});
        return;
    }
    const auto items = std::ranges::find(root.members, "items", &compose::Member::key);
    if (!at(root, "kind").text.ends_with("List") || items == root.members.end()) {
        documents_.push_back({std::move(root)});
        return;
    }
    if (is_said(items->value) && items->value.kind != Value::Kind::List) {
        report_.problems.unfit(items->value, "items", "a list");
    }
    for (Value& item : items->value.items) {
        add_document(std::move(item), file);
    }
}

void Documents::add_kustomization(Value root, const std::string& file) {
    const Value& kept = kustomizations_.emplace_back(std::move(root));
    const Field kustomization{report_, kept, {"Kustomization"}, kept.mark};
    if (std::ranges::count(open_kustomizations_, file) != 0 ||
        open_kustomizations_.size() == kKustomizationDepthMax) {
        return kustomization.error("it includes itself, or is nested deeper than 16 levels");
    }
    const auto folder = compose::folder_of(file);
    const std::size_t first = documents_.size();
    open_kustomizations_.push_back(file);
    for (const char* key : {"resources", "bases"}) {
        for (const Field& entry : kustomization[key].items()) {
            add_resource(entry, folder);
        }
    }
    open_kustomizations_.pop_back();
    for (Value& generated : generate_objects(kustomization, folder, read_)) {
        documents_.push_back({std::move(generated)});
    }
    const Transformation transformation{kustomization};
    for (std::size_t i = first; i < documents_.size(); ++i) {
        transformation.apply(documents_[i]);
    }
}

void Documents::add_resource(const Field& entry, const std::string& folder) {
    const auto name = entry.required_text();
    if (is_listed(name, "*://* git@* github.com/*")) {
        return entry.refuse(std::string{"remote resources are not fetched"}.append(kRunKustomize));
    }
    if (name.empty() || report_.problems.is_full() || !report_.charge(kFileCost, entry.mark()))
        return;
    const auto path = compose::path_from(folder, name);
    const auto text = read_listed_file(read_, path);
    if (text) return add_file({path, *text});
    for (const auto own : split(kKustomizationNames, ' ')) {
        const auto inner = compose::path_from(path, std::string{own});
        if (const auto found = read_listed_file(read_, inner)) return add_file({inner, *found});
    }
    entry.error(shown(name) + ": " + text.error().detail +
                "; expected a file, or a directory with a kustomization.yaml");
}

}  // namespace shoal::manifests

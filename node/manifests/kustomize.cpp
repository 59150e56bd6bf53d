#include "node/manifests/kustomize.h"

#include "node/api/encoding.h"
#include "node/base/ascii.h"
#include "node/compose/loader/paths.h"
#include "node/job/spec.h"

#include <algorithm>
#include <utility>

namespace shoal::manifests {
namespace {

void add_member(Value& map, std::string key, Value value) {
    const Mark mark = value.mark;
    map.members.push_back({std::move(key), mark, std::move(value)});
}

void add_text(Value& map, std::string_view key, std::string_view text, Mark mark) {
    add_member(map, std::string{key}, {Value::Kind::Text, mark, std::string{text}});
}

void add_assignment(Value& data, std::string_view line, const Field& origin, bool may_be_quoted) {
    const auto equals = line.find('=');
    if (equals == std::string_view::npos) return origin.error("expected KEY=VALUE");
    auto text = line.substr(equals + 1);
    if (may_be_quoted && text.size() > 1 && text.front() == text.back() &&
        (text.front() == '"' || text.front() == '\'')) {
        text = text.substr(1, text.size() - 2);
    }
    add_text(data, line.substr(0, equals), text, origin.mark());
}

class Generator {
public:
    Generator(const std::string& folder, const compose::FileReader& read)
        : folder_(folder), read_(read) {}

    [[nodiscard]] Value generate(const Field& entry, bool is_secret) const {
        const Mark mark = entry.mark();
        entry.accept_keys("options type");
        if (entry["behavior"].choice("create replace merge") == "merge") {
            entry["behavior"].refuse(std::string{"merging is not supported"}.append(kRunKustomize));
        }
        Value metadata{Value::Kind::Map, mark};
        add_text(metadata, "name", entry["name"].required_text(), mark);
        add_text(metadata, "namespace", entry["namespace"].text(), mark);
        Value out{Value::Kind::Map, mark};
        add_text(out, "apiVersion", "v1", mark);
        add_text(out, "kind", is_secret ? "Secret" : "ConfigMap", mark);
        add_member(out, "metadata", std::move(metadata));
        add_member(out, is_secret ? "stringData" : "data", data_of(entry));
        return out;
    }

private:
    [[nodiscard]] Value data_of(const Field& entry) const {
        Value data{Value::Kind::Map, entry.mark()};
        for (const Field& literal : entry["literals"].items()) {
            add_assignment(data, literal.text(), literal, true);
        }
        for (const Field& file : entry["files"].items()) {
            const auto text = file.required_text();
            const auto equals = text.find('=');
            const auto path = equals == std::string::npos ? text : text.substr(equals + 1);
            const auto key = equals == std::string::npos ? path.substr(path.rfind('/') + 1)
                                                         : text.substr(0, equals);
            add_text(data, key, content_of(file, path), file.mark());
        }
        auto files = entry["envs"].items();
        if (entry["env"]) files.push_back(entry["env"]);
        for (const Field& file : files) {
            add_variables(data, file);
        }
        return data;
    }

    void add_variables(Value& data, const Field& file) const {
        const auto text = api::plain_text(content_of(file, file.required_text()));
        for (auto line : split(text, '\n')) {
            line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
            if (line.ends_with('\r')) line.remove_suffix(1);
            if (line.empty() || line.starts_with('#')) continue;
            if (!file.report().charge(compose::kNodeCost, file.mark())) return;
            add_assignment(data, line, file, false);
        }
    }

    [[nodiscard]] std::string content_of(const Field& origin, const std::string& path) const {
        if (!origin.report().charge(compose::kNodeCost, origin.mark())) return {};
        auto content = read_listed_file(read_, compose::path_from(folder_, path));
        if (!content) origin.error(shown(path) + ": " + content.error().detail);
        if (!content || !origin.report().charge(content->size(), origin.mark())) return {};
        return std::move(*content);
    }

    const std::string& folder_;
    const compose::FileReader& read_;
};

std::string image_part(const Field& field, const char* prefix) {
    const auto text = field.text();
    if (text.size() <= job::kImageNameMax) return text.empty() ? text : prefix + text;
    field.expected("at most 512 characters");
    return {};
}

}  // namespace

Result<std::string> read_listed_file(const compose::FileReader& read, const std::string& path) {
    if (!read) return fail(Errc::NotFound, "no such file");
    return read(path);
}

std::vector<Value> generate_objects(const Field& kustomization, const std::string& folder,
                                    const compose::FileReader& read) {
    const Generator generator{folder, read};
    std::vector<Value> out;
    for (const bool is_secret : {false, true}) {
        const char* key = is_secret ? "secretGenerator" : "configMapGenerator";
        for (const Field& entry : kustomization[key].items()) {
            out.push_back(generator.generate(entry, is_secret));
        }
    }
    return out;
}

Transformation::Transformation(const Field& kustomization)
    : name_space_(kustomization["namespace"].text().substr(0, job::kImageNameMax)) {
    kustomization.accept_keys(
        "apiVersion kind metadata generatorOptions buildMetadata sortOptions");
    kustomization.refuse_keys(
        "namePrefix nameSuffix commonLabels labels commonAnnotations patches patchesJson6902 "
        "patchesStrategicMerge replacements replicas vars components crds configurations "
        "generators transformers validators helmCharts helmGlobals helmChartInflationGenerator "
        "openapi imageTags",
        std::string{"this part of Kustomize is not supported"}.append(kRunKustomize));
    for (const Field& image : kustomization["images"].items()) {
        images_[image["name"].required_text()] = {
            image_part(image["newName"], ""),
            image_part(image["newTag"], ":") + image_part(image["digest"], "@")};
    }
}

void Transformation::apply(Document& document) const {
    if (!name_space_.empty()) document.name_space = name_space_;
    if (!images_.empty()) replace_images(document.root, false);
}

void Transformation::replace_images(Value& value, bool is_container) const {
    for (Value& item : value.items) {
        replace_images(item, is_container);
    }
    for (auto& member : value.members) {
        if (is_container && member.key == "image") replace_image(member.value.text);
        replace_images(member.value, member.key == "containers" || member.key == "initContainers");
    }
}

void Transformation::replace_image(std::string& text) const {
    const auto untagged = text.substr(0, text.find('@'));
    const auto name = untagged.substr(0, untagged.find(':', untagged.rfind('/') + 1));
    const auto found = images_.find(name);
    if (found == images_.end()) return;
    const Image& wanted = found->second;
    text = (wanted.name.empty() ? name : wanted.name) +
           (wanted.version.empty() ? text.substr(name.size()) : wanted.version);
}

}  // namespace shoal::manifests

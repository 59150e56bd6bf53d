#include "node/compose/fields/environment.h"

#include "node/compose/yaml/env_file.h"

#include <optional>
#include <utility>

namespace shoal::compose {
namespace {

using Texts = std::map<std::string, std::string>;

struct NamedFile {
    std::string path{};
    Mark mark{};
    bool required = true;
    EnvFormat format = EnvFormat::Quoted;
};

// Reads files of variables in order. A later file can refer to what an earlier one sets.
struct NamedFileReader {
    std::string key;
    const Variables& variables;
    const FileReader& read;
    Problems& problems;
    std::vector<Problem>& remarks;
    Variables values{};

    void add(const NamedFile& file) {
        const auto text = read(file.path);
        if (!text) {
            if (file.required) {
                problems.add(file.mark, key + " " + shown(file.path) + ": " + text.error().detail);
            }
            return;
        }
        std::vector<Problem> found;
        auto parsed = parse_env_file(*text, file.format, variables, found, values);
        for (const auto& remark : found) {
            remarks.push_back({file.mark, key + ": " + to_string(file.path, remark)});
        }
        if (!parsed) {
            problems.add(file.mark, key + ": " + to_string(file.path, parsed.error()));
            return;
        }
        parsed->merge(values);
        values = std::move(*parsed);
    }
};

std::optional<NamedFile> environment_file(const Value& item, Problems& problems) {
    const auto& named = item.kind == Value::Kind::Map ? at(item, "path") : item;
    const auto path = read_text(named, "env_file", problems);
    if (!path) return std::nullopt;
    NamedFile out{.path = *path, .mark = named.mark};
    if (const auto* value = item.find("required")) {
        out.required = read_truth(*value, "required", problems).value_or(true);
    }
    if (const auto* value = item.find("format")) {
        if (value->text != "raw") problems.unfit(*value, "format", "raw");
        out.format = EnvFormat::Raw;
    }
    return out;
}

void add_label(Texts& labels, const std::string& name, std::string value, Mark mark,
               Problems& problems) {
    const bool for_people = name == "shoal.name" || name == "shoal.openapi" ||
                            name == "shoal.service-variables" || name == "shoal.docker-socket" ||
                            name == "shoal.docker-logs";
    if (name.starts_with("shoal.") && !for_people) {
        problems.add(mark,
                     "label " + shown(name) + ": names that begin with 'shoal.' are reserved");
        return;
    }
    labels[name] = std::move(value);
}

}  // namespace

Texts read_environment(const Value& service, const Variables& variables, const FileReader& read,
                       Problems& problems, std::vector<Problem>& remarks) {
    auto settings = read_settings(at(service, "environment"), "environment", problems);
    auto visible = variables;  // As in Docker Compose, the files can refer to `environment`.
    for (const auto& [name, setting] : settings) {
        if (setting.value) visible.emplace(name, *setting.value);
    }
    NamedFileReader reader{"env_file", visible, read, problems, remarks};
    const auto add = [&](const Value& item) {
        if (const auto file = environment_file(item, problems)) reader.add(*file);
    };
    const auto& files = at(service, "env_file");
    if (files.kind == Value::Kind::List) {
        for (const auto& item : files.items) {
            add(item);
        }
    } else if (is_said(files)) {
        add(files);
    }
    auto out = std::move(reader.values);
    for (auto& [name, setting] : settings) {
        if (setting.value) {
            out[name] = std::move(*setting.value);
            continue;
        }
        if (name.find_first_of(" \t") != std::string::npos) {
            remarks.push_back({setting.mark, "environment: " + shown(name) +
                                                 " does not set a variable; expected NAME=VALUE"});
        }
        out.erase(name);  // A name alone overrides the files, even if it is not set.
        const auto found = variables.find(name);
        if (found != variables.end()) out[name] = found->second;
    }
    return out;
}

Texts read_labels(const Value& service, const Variables& variables, const FileReader& read,
                  Problems& problems, std::vector<Problem>& remarks) {
    Texts out;
    const auto& files = at(service, "label_file");
    NamedFileReader reader{"label_file", variables, read, problems, remarks};
    for (const auto& path : read_texts(files, "label_file", problems)) {
        reader.add({.path = path, .mark = files.mark});
    }
    for (const auto& [name, value] : reader.values) {
        add_label(out, name, value, files.mark, problems);
    }
    for (auto& [name, setting] : read_settings(at(service, "labels"), "labels", problems)) {
        add_label(out, name, setting.value.value_or(""), setting.mark, problems);
    }
    return out;
}

Texts read_deploy_labels(const Value& labels, std::vector<Problem>& remarks) {
    Texts out;
    Problems skipped;  // Releases ignored this key, so a bad label must not refuse the file.
    for (auto& [name, setting] : read_settings(labels, "deploy.labels", skipped)) {
        add_label(out, name, setting.value.value_or(""), setting.mark, skipped);
    }
    for (const auto& problem : skipped.take()) {
        remarks.push_back({problem.mark, problem.what + "; this label is ignored"});
    }
    return out;
}

}  // namespace shoal::compose

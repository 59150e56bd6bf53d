#include "node/compose/loader/model.h"

#include "node/compose/loader/extends.h"
#include "node/compose/loader/findings.h"
#include "node/compose/loader/merge.h"
#include "node/compose/loader/paths.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

using SharedVariables = std::shared_ptr<const Variables>;

constexpr std::size_t kIncludedDepthMax = 32;

// What of an included file becomes part of the one that includes it.
constexpr std::array<std::string_view, 7> kResources{"services", "jobs",    "volumes", "networks",
                                                     "secrets",  "configs", "models"};

// What one item of `include` says.
struct Inclusion {
    std::vector<std::string> paths{};
    std::string folder{};  // from where relative paths lead
    VariableFiles variables{};
    Mark mark{};
};

// The documents of a file are merged like so many files. A file that was not read leaves a gap.
void append_documents(std::vector<std::optional<Value>>& roots, std::vector<Value> documents) {
    if (documents.empty()) roots.emplace_back();
    std::move(documents.begin(), documents.end(), std::back_inserter(roots));
}

void set_build_context(Value& service, const std::string& folder) {
    for (auto& [key, mark, build] : service.members) {
        if (key != "build" || build.kind != Value::Kind::Map) continue;
        if (build.find("context") != nullptr) continue;
        build.members.push_back({"context", mark, {Value::Kind::Text, mark, folder}});
    }
}

// A build without a `context` uses the directory of its own project, and not the including one.
void set_build_contexts(Value& root, const std::string& folder) {
    if (folder.empty() || folder == ".") return;
    for (auto& group : root.members) {
        if (group.key != "services" && group.key != "jobs") continue;
        for (auto& service : group.value.members) {
            set_build_context(service.value, folder);
        }
    }
}

class ModelReader {
public:
    ModelReader(Documents& documents, Problems& problems, std::vector<Problem>& remarks)
        : documents_(documents), problems_(problems), remarks_(remarks) {}

    std::optional<Model> first(const std::vector<NamedText>& files, const Variables& variables) {
        std::vector<std::optional<Value>> roots;
        for (const auto& file : files) {
            append_documents(roots, documents_.parse(file.name, file.text));
        }
        return sum(std::move(roots), "", std::make_shared<const Variables>(variables));
    }

private:
    std::optional<Model> sum(std::vector<std::optional<Value>> roots, const std::string& folder,
                             const SharedVariables& variables) {
        Model out;
        bool good = true;
        for (auto& root : roots) {
            const bool is_first = &root == &roots.front();
            if (root && !is_first && !is_said(*root)) continue;  // Nothing is changed.
            good = root && complete(*root, folder, variables, out.variables) && good;
            if (!good) continue;
            if (is_first) {
                out.root = std::move(*root);
            } else {
                merge(out.root, std::move(*root), {}, problems_);
            }
            settle(out.root);
        }
        return good ? std::optional{std::move(out)} : std::nullopt;
    }

    // Resolves what is resolved within a file, before it is merged with others.
    bool complete(Value& root, const std::string& folder, const SharedVariables& variables,
                  std::map<std::string, SharedVariables>& of_services) {
        if (root.kind != Value::Kind::Map) {
            problems_.add(root.mark, "a Compose file must be a map with 'services'; this is " +
                                         std::string{name_of(root.kind)});
            return false;
        }
        if (!documents_.interpolate(root, *variables)) return false;
        lead_from(root, {}, folder);
        if (!include(root, variables, of_services)) return false;
        Extending{documents_, *variables, problems_}.resolve(root);
        return problems_.empty();
    }

    bool include(Value& root, const SharedVariables& variables,
                 std::map<std::string, SharedVariables>& of_services) {
        const auto list = at(root, "include");
        std::erase_if(root.members, [](const Member& member) { return member.key == "include"; });
        if (is_said(list) && list.kind != Value::Kind::List) {
            problems_.unfit(list, "include", "a list of paths, or of {path: PATH}");
            return false;
        }
        bool good = true;
        for (std::size_t i = 0; i < list.items.size(); ++i) {
            const auto wanted = read_inclusion(list.items[i], i);
            auto included = wanted ? open(*wanted, variables) : std::nullopt;
            good = included && good;
            if (!good) continue;
            for (const auto resource : kResources) {
                import(resource, included->root, root);
            }
            refuse_included_protection(included->root, root);
            of_services.merge(included->variables);
        }
        return good;
    }

    // These keys are not imported, which must not leave volumes without protection unnoticed.
    void refuse_included_protection(const Value& included, const Value& root) {
        for (const char* key : {"standby", "backup", "routes", "deadline", "priority"}) {
            const Value& value = at(at(included, "x-shoal"), key);
            if (!is_said(value) || is_said(at(at(root, "x-shoal"), key))) continue;
            problems_.add(value.mark,
                          std::string{key} +
                              ": the top-level 'x-shoal' of an included file has no effect; set it "
                              "in the including file, or in the services");
        }
    }

    std::optional<Inclusion> read_inclusion(const Value& item, std::size_t index) {
        const Path place{"include", "[" + std::to_string(index) + "]"};
        check_keys(item, place, problems_);
        const auto& path = item.kind == Value::Kind::Map ? at(item, "path") : item;
        const auto& folder = at(item, "project_directory");
        const auto& env_file = at(item, "env_file");
        Inclusion out{.paths = read_texts(path, "include", problems_), .mark = item.mark};
        if (out.paths.empty()) {
            problems_.unfit(item, to_string(place), "the path of a Compose file, or {path: PATH}");
            return std::nullopt;
        }
        out.folder = is_said(folder) ? folder.text : folder_of(out.paths.front());
        out.variables = {.paths = read_texts(env_file, "env_file", problems_),
                         .required = is_said(env_file),
                         .mark = item.mark};
        const bool has_own_folder = !out.folder.empty() && out.folder != ".";
        if (!is_said(env_file) && has_own_folder) {
            out.variables.paths = {path_from(out.folder, ".env")};
        }
        return out;
    }

    std::optional<Model> open(const Inclusion& wanted, const SharedVariables& outer) {
        const auto& path = wanted.paths.front();
        const auto again = std::find(way_.begin(), way_.end(), path);
        if (again != way_.end() || way_.size() >= kIncludedDepthMax) {
            std::string way;
            for (auto it = again; it != way_.end(); ++it) {
                way += shown(*it) + " includes ";
            }
            problems_.add(wanted.mark, "include: " + way + shown(path) +
                                           (way.empty() ? ": more than 32 nested files"
                                                        : ": circular reference"));
            return std::nullopt;
        }
        auto variables = outer;
        if (!wanted.variables.paths.empty()) {
            variables = std::make_shared<const Variables>(
                documents_.with_variables(*outer, wanted.variables));
        }
        std::vector<std::optional<Value>> roots;
        for (const auto& one : wanted.paths) {
            append_documents(roots, documents_.open(one, wanted.mark, "include"));
        }
        way_.push_back(path);
        auto out = sum(std::move(roots), wanted.folder, variables);
        way_.pop_back();
        if (out) set_build_contexts(out->root, wanted.folder);
        if (out && *variables != *outer) {
            for (const auto* group : {"services", "jobs"}) {
                for (const auto& service : at(out->root, group).members) {
                    out->variables.emplace(service.key, variables);
                }
            }
        }
        return out;
    }

    // What both files have is merged, and what the including one says counts.
    void import(std::string_view resource, const Value& included, Value& root) {
        const auto& from = at(included, resource);
        if (from.members.empty()) return;
        auto group = std::find_if(root.members.begin(), root.members.end(),
                                  [&](const Member& member) { return member.key == resource; });
        if (group == root.members.end() || !is_said(group->value)) {
            if (group != root.members.end()) root.members.erase(group);
            root.members.push_back({std::string{resource}, from.mark, from});
            return;
        }
        auto& into = group->value.members;
        std::map<std::string, std::size_t> places;
        for (std::size_t i = 0; i < into.size(); ++i) {
            places.emplace(into[i].key, i);
        }
        for (const auto& member : from.members) {
            const auto place = places.find(member.key);
            if (place == places.end()) {
                into.push_back(member);
            } else {
                import_beside(member, into[place->second], {std::string{resource}, member.key});
            }
        }
    }

    void import_beside(const Member& included, Member& own, const Path& path) {
        const bool differs = is_said(own.value) && is_said(included.value) &&
                             !say_the_same(own.value, included.value);
        if (differs) {
            remarks_.push_back(
                {own.mark,
                 to_string(path) + " is also defined in " +
                     place(documents_.name_of(included.mark), included.mark) +
                     ", which is included; the two are merged, and this file takes precedence"});
        }
        auto merged = included.value;
        merge(merged, std::move(own.value), path, problems_);
        own.value = std::move(merged);
    }

    Documents& documents_;
    Problems& problems_;
    std::vector<Problem>& remarks_;
    std::vector<std::string> way_{};  // of files that include one another
};

}  // namespace

std::optional<Model> read_model(const std::vector<NamedText>& files, const Variables& variables,
                                Documents& documents, Problems& problems,
                                std::vector<Problem>& remarks) {
    return ModelReader{documents, problems, remarks}.first(files, variables);
}

}  // namespace shoal::compose

#include "node/compose/project.h"

#include "node/base/ascii.h"
#include "node/compose/batch.h"
#include "node/compose/companions.h"
#include "node/compose/deadline.h"
#include "node/compose/fields/mount_sources.h"
#include "node/compose/files.h"
#include "node/compose/left_out_keys.h"
#include "node/compose/loader/model.h"
#include "node/compose/loader/schema.h"
#include "node/compose/priorities.h"
#include "node/compose/project_services.h"
#include "node/compose/proxy_labels.h"
#include "node/compose/remarks.h"
#include "node/compose/restart.h"
#include "node/compose/routes.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace shoal::compose {
namespace {

constexpr const char* kNameVariable = "COMPOSE_PROJECT_NAME";
constexpr std::size_t kNameMax = 63;
constexpr const char* kNameRule =
    "1 to 63 lower-case letters, digits, '_' and '-', beginning with a letter or digit";

bool is_alphanumeric(char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

bool is_project_name(const std::string& name) {
    return !name.empty() && name.size() <= kNameMax && is_alphanumeric(name.front()) &&
           std::all_of(name.begin(), name.end(),
                       [](char c) { return is_alphanumeric(c) || c == '_' || c == '-'; });
}

// What Docker Compose makes of a folder's name, or of the file's `name`.
std::string normalized_name(const std::string& name) {
    std::string out;
    for (const char low : lower(name)) {
        const bool fits = is_alphanumeric(low) || (!out.empty() && (low == '_' || low == '-'));
        if (fits) out += low;
    }
    return out;
}

class Loading {
public:
    explicit Loading(const Source& source)
        : source_(source), documents_(source.read, source.beside, problems_, out_.remarks) {}

    std::expected<Project, std::vector<Problem>> project() {
        if (!read_root() || !resolve_name()) return failed();
        const auto unhonoured = find_unhonoured(out_.root, problems_);
        out_.findings.insert(out_.findings.end(), unhonoured.begin(), unhonoured.end());
        forget_existing_host_paths(out_.root, source_.status, source_.ignored, out_.findings);
        judge_external_files(out_.root, source_.ignored, out_.findings);
        job_entries_ = move_jobs_to_services(out_.root, problems_);
        const auto translated = translate_proxy_labels(source_, variables_, out_, problems_);
        read_services({source_, variables_, own_variables_}, out_, problems_);
        keep_guards_apart(out_.services, translated);
        copy_inherited_guards(out_.services);
        check_batches(out_, problems_);
        out_.deadline_ms = read_project_deadline(out_, problems_);
        read_priorities(out_, problems_);
        leave_out_apparmor_profiles(out_, source_.ignored);
        leave_out_build_platforms(out_, source_.ignored);
        if (problems_.empty()) {
            if (auto problem = hold_against_schema(out_.root)) problems_.add(std::move(*problem));
        }
        if (!problems_.empty()) return failed();
        imply_restart(out_);
        settle_companions(out_, source_.ignored, problems_);
        if (!problems_.empty()) return failed();
        add_remarks(out_);
        name_job_entries(job_entries_, out_);
        sort_by_place(out_.remarks);
        // What several services extend is read for each of them.
        const auto twice = std::unique(out_.remarks.begin(), out_.remarks.end());
        out_.remarks.erase(twice, out_.remarks.end());
        name_files();
        return std::move(out_);
    }

    std::expected<Named, std::vector<Problem>> name() {
        if (!read_variables()) return failed();
        out_.root = Value{Value::Kind::Map, {}};
        for (const auto& file : files()) {
            const auto roots = documents_.parse(file.name, file.text);
            if (roots.empty()) return failed();
            for (const auto& root : roots) {
                if (!read_name(root)) return failed();
            }
        }
        if (!resolve_name()) return failed();
        return Named{out_.name, out_.named_by};
    }

private:
    // Only `name` is read: the rest of the file may need variables that nobody has set for this
    // command.
    bool read_name(const Value& root) {
        auto name = at(root, "name");
        if (name.earlier == Value::Earlier::Removed) out_.root.members.clear();
        if (!is_said(name) || name.earlier == Value::Earlier::Removed) return true;
        if (!documents_.interpolate(name, variables_)) return false;
        out_.root.members = {{"name", name.mark, name}};
        return true;
    }

    std::unexpected<std::vector<Problem>> failed() {
        auto problems = problems_.take();
        name_job_entries(job_entries_, problems);
        for (auto& problem : problems) {
            problem.file = documents_.name_of(problem.mark);
        }
        return std::unexpected<std::vector<Problem>>{std::move(problems)};
    }

    // Marks have numbers for files; who prints them has not.
    void name_files() {
        const auto name = [this](auto& list) {
            for (auto& one : list) {
                one.file = documents_.name_of(one.mark);
            }
        };
        name(out_.remarks);
        name(out_.findings);
        for (auto& service : out_.services) {
            name(service.privileges);
        }
        out_.files = documents_.names();
    }

    [[nodiscard]] std::vector<NamedText> files() const {
        std::vector<NamedText> out{{source_.name, source_.text}};
        out.insert(out.end(), source_.overrides.begin(), source_.overrides.end());
        return out;
    }

    bool read_root() {
        if (!read_variables()) return false;
        if (source_.sets_name_variable) {
            // If the project has no valid name, resolve_name() reports that.
            if (const auto named = load_name(source_)) named_ = *named;
            if (named_) variables_[kNameVariable] = named_->name;
        }
        auto model = read_model(files(), variables_, documents_, problems_, out_.remarks);
        if (!model) return false;
        out_.root = std::move(model->root);
        own_variables_ = std::move(model->variables);
        return true;
    }

    bool read_variables() {
        VariableFiles files{.paths = source_.env_files};
        if (files.paths.empty()) {
            // Missing is fine, and so is a folder of that name.
            files = {.paths = {".env"}, .required = false};
        }
        variables_ = documents_.with_variables(source_.environment, files);
        return problems_.empty();
    }

    bool resolve_name() {
        if (named_) {
            out_.name = named_->name;
            out_.named_by = named_->named_by;
            return true;
        }
        const auto* member = out_.root.find("name");
        const auto variable = variables_.find(kNameVariable);
        out_.named_by = NamedBy::Person;
        if (!source_.project.empty()) {
            return take_name(source_.project, {}, "-p");
        }
        if (variable != variables_.end() && !variable->second.empty()) {
            return take_name(variable->second, {}, kNameVariable);
        }
        if (member != nullptr && is_said(*member) && !is_empty_text(*member)) {
            out_.named_by = NamedBy::File;
            const auto name = read_text(*member, "name", problems_);
            if (!name) return false;
            const auto normalized = normalized_name(*name);
            return take_name(normalized.empty() ? *name : normalized, member->mark, "name");
        }
        out_.named_by = NamedBy::Folder;
        const auto name = normalized_name(source_.folder).substr(0, kNameMax);
        if (!name.empty()) return take_name(name, {}, "the directory");
        problems_.add({},
                      "the project has no name, and none can be derived from the directory name " +
                          shown(source_.folder) + "; set 'name:' or use -p NAME");
        return false;
    }

    bool take_name(const std::string& name, Mark mark, const std::string& who) {
        out_.name = name;
        if (is_project_name(name)) return true;
        problems_.add(
            mark, who + ": " + shown(name) + " is not a valid project name; expected " + kNameRule);
        return false;
    }

    const Source& source_;
    Project out_{};
    Problems problems_{};
    Documents documents_;
    Variables variables_{};
    std::optional<Named> named_{};         // set if the name was read before the files
    std::set<std::string> job_entries_{};  // the names under the top-level `jobs`
    std::map<std::string, std::shared_ptr<const Variables>> own_variables_{};  // of services
};

}  // namespace

std::expected<Project, std::vector<Problem>> load(const Source& source) {
    return Loading{source}.project();
}

std::expected<Named, std::vector<Problem>> load_name(const Source& source) {
    return Loading{source}.name();
}

std::string job_name(const std::string& project, const std::string& service) {
    auto out = lower(project + "/" + service);
    std::replace(out.begin(), out.end(), '.', '-');
    return out;
}

}  // namespace shoal::compose

#include "node/compose/loader/documents.h"

#include "node/compose/loader/paths.h"
#include "node/compose/yaml/yaml.h"

#include <algorithm>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::size_t kAllTreesMax = 4 * kTreeMax;
constexpr std::size_t kFileCost = 4096;  // so that empty files are not opened without end

void set_file(Value& value, int file) {
    value.mark.file = file;
    for (auto& item : value.items) {
        set_file(item, file);
    }
    for (auto& member : value.members) {
        member.mark.file = file;
        set_file(member.value, file);
    }
}

}  // namespace

Documents::Documents(const FileReader& read, std::string beside, Problems& problems,
                     std::vector<Problem>& remarks)
    : read_(read), beside_(std::move(beside)), problems_(problems), remarks_(remarks) {}

std::vector<Value> Documents::parse(const std::string& name, const std::string& text) {
    const auto known = std::find(names_.begin(), names_.end(), name);
    const auto file = static_cast<int>(known - names_.begin());
    if (known == names_.end()) names_.push_back(name);
    auto roots = parse_yaml_documents(text);
    if (!roots) {
        auto problem = roots.error();
        problem.mark.file = file;
        problems_.add(std::move(problem));
        return {};
    }
    for (auto& root : *roots) {
        set_file(root, file);
        if (is_said(at(root, "apiVersion")) && is_said(at(root, "kind"))) {
            problems_.add(
                root.mark,
                "this is a Kubernetes manifest, which cannot be part of a Compose project");
            return {};
        }
        charged_ += kFileCost;
        if (!charge(root, root.mark)) return {};
    }
    return std::move(*roots);
}

std::vector<Value> Documents::open(const std::string& path, Mark asked, std::string_view key) {
    const auto complain = [&](const std::string& why) {
        problems_.add(asked, std::string{key} + ": " + shown(path) + ": " + why);
        return std::vector<Value>{};
    };
    if (path.find("://") != std::string::npos || path.starts_with("git@")) {
        return complain("remote files are not supported; download the file and use its local path");
    }
    const auto text = read_(path);
    if (!text) return complain(text.error().detail);
    return parse(shown_name(path), *text);
}

Variables Documents::with_variables(const Variables& outer, const VariableFiles& files) {
    return add_variables(outer, files, read_, problems_, remarks_);
}

bool Documents::interpolate(Value& value, const Variables& variables) {
    Interpolation interpolation{variables};
    const auto done = interpolation.apply(value);
    if (!done) problems_.add(done.error());
    for (const auto& [name, mark] : interpolation.unset()) {
        remarks_.push_back(
            {mark, "variable " + shown(name) + " is not set; defaulting to an empty string"});
    }
    return done.has_value();
}

bool Documents::charge(const Value& value, Mark mark) {
    charged_ += cost_of(value);
    if (charged_ <= kAllTreesMax) return true;
    problems_.add(mark, "the files exceed 64 MiB after resolving 'include' and 'extends'");
    return false;
}

std::string Documents::name_of(Mark mark) const {
    const auto file = static_cast<std::size_t>(mark.file);
    return file < names_.size() ? names_[file] : std::string{};
}

std::string Documents::shown_name(const std::string& path) const {
    return path_from(beside_, path);
}

}  // namespace shoal::compose

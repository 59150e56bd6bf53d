#include "cli/jobs/compose_place.h"

#include "cli/jobs/manifest_files.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/compose/yaml/env_file.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>
#include <utility>

namespace shoal::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::array kUsualNames = {"compose.yaml", "compose.yml", "docker-compose.yaml",
                                    "docker-compose.yml"};
// Of several the first is read, in the order that Docker has.
constexpr std::array kOverrides = {"compose.override.yml", "compose.override.yaml",
                                   "docker-compose.override.yml", "docker-compose.override.yaml"};

template <std::size_t N>
std::vector<std::string> those_in(const std::string& folder,
                                  const std::array<const char*, N>& names) {
    std::vector<std::string> out;
    for (const auto* name : names) {
        std::error_code ignored;
        if (!fs::exists(fs::path{folder} / name, ignored)) continue;
        // "compose.yaml", not "./compose.yaml".
        out.push_back(folder == "." ? std::string{name} : (fs::path{folder} / name).string());
    }
    return out;
}

Outcome<void> add_manifests(const std::string& folder, ComposePlace& out) {
    const auto files = manifest_files(folder);
    const std::string name = folder == "." ? "the current directory" : folder;
    if (files.empty()) {
        return failed({Exit::Failed, "read a Compose file",
                       name + " contains no " +
                           join({kUsualNames.begin(), kUsualNames.end()}, ", ") +
                           ", and no Kubernetes manifests",
                       "specify a file, as in shoal up FILE or shoal config FILE"});
    }
    out.files.insert(out.files.end(), files.begin(), files.end());
    out.names.push_back(name);
    return {};
}

void add_file(const std::string& file, ComposePlace& out) {
    out.files.push_back(file);
    out.names.push_back(shown_file(file));
}

// Adds the Compose file of a folder, and the override beside it.
Outcome<void> add_folder(const std::string& folder, ComposePlace& out) {
    const auto usual = those_in(folder, kUsualNames);
    if (usual.empty()) return add_manifests(folder, out);
    add_file(usual.front(), out);
    auto overrides = those_in(folder, kOverrides);
    if (overrides.empty()) return {};
    add_file(overrides.front(), out);
    out.unread.insert(out.unread.end(), overrides.begin() + 1, overrides.end());
    return {};
}

// What COMPOSE_FILE and its separator say, here or in `.env`.
std::vector<std::string> named_by_variable(const Context& context, const ComposeWords& words) {
    auto variables = context.world.environment;
    const auto text = words.env_files.empty() ? read_file(".env") : std::string{};
    if (text && !text->empty()) {
        std::vector<compose::Problem> remarks;
        // What is wrong with it is said when the project is read.
        auto read = compose::parse_env_file(*text, compose::EnvFormat::Quoted, variables, remarks);
        if (read) variables.merge(*read);
    }
    std::string rest = variables["COMPOSE_FILE"];
    const auto& said = variables["COMPOSE_PATH_SEPARATOR"];
    const std::string separator = said.empty() ? ":" : said;
    std::vector<std::string> out;
    while (!rest.empty()) {
        const auto end = std::min(rest.find(separator), rest.size());
        if (end > 0) out.push_back(rest.substr(0, end));
        rest.erase(0, end + separator.size());
    }
    return out;
}

}  // namespace

std::string shown_file(const std::string& file) {
    return file == "-" ? "standard input" : file;
}

std::string ComposePlace::shown() const {
    return join(names, " + ");
}

bool is_service_argument(const std::string& word) {
    const bool is_path = word.empty() || word == "-" || word.starts_with('.') ||
                         word.find('/') != std::string::npos || word.ends_with(".yaml") ||
                         word.ends_with(".yml") || word.ends_with(".json");
    if (is_path) return false;
    std::error_code ignored;
    if (fs::is_directory(word, ignored)) return those_in(word, kUsualNames).empty();
    return !fs::exists(word, ignored);
}

Outcome<ComposePlace> find_compose_files(const Context& context, const ComposeWords& words) {
    const bool is_empty = std::count(words.files.begin(), words.files.end(), "") > 0;
    if (words.has_file && (words.files.empty() || is_empty)) {
        return failed({Exit::Usage, "read a Compose file",
                       "the file name is empty; a shell variable may be unset",
                       "specify a file, a directory, or '-'"});
    }
    auto named = words.has_file ? words.files : named_by_variable(context, words);
    if (named.empty()) named.emplace_back(".");
    ComposePlace out;
    for (const auto& word : named) {
        std::error_code ignored;
        if (word == "-" || !fs::is_directory(word, ignored)) {
            add_file(word, out);
        } else if (auto added = add_folder(word, out); !added) {
            return failed(added.error());
        }
    }
    const auto folder = fs::path{out.files.front()}.parent_path().string();
    if (!folder.empty()) out.folder = folder;
    return out;
}

}  // namespace shoal::cli

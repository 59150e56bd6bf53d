#include "cli/deploy/run_job.h"

#include "cli/deploy/schedules.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/encoding.h"
#include "node/api/quantities.h"
#include "node/job/one_off.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace shoal::cli {
namespace {

constexpr std::size_t kNameMax = 40;  // of an image's part in a name
// A job that nobody waits for and that removes itself leaves its logs for a moment.
constexpr int kLogsKeptMs = 60'000;

Failure invalid_flag(std::string happened, std::string hint) {
    return {Exit::Usage, "run the job", std::move(happened), std::move(hint)};
}

// `where` names the file and line, or the flag.
Outcome<void> set_variable(Json& environment, const std::string& text, const std::string& where,
                           const World& world) {
    const auto equals = text.find('=');
    const auto key = text.substr(0, equals);
    if (key.empty()) {
        return failed(
            invalid_flag(where + ": '" + text + "' has no name before its '='", "KEY=VALUE"));
    }
    if (equals != std::string::npos) {
        environment[key] = text.substr(equals + 1);
        return {};
    }
    const auto found = world.environment.find(key);
    if (found == world.environment.end()) {
        // A container that silently lacks a variable is found out late.
        return failed(invalid_flag(where + ": " + key + " is not set in the current environment",
                                   key + "=VALUE"));
    }
    environment[key] = found->second;
    return {};
}

// `run` takes a value as it is, as Docker does. `up` reads the same file as Compose does.
void warn_if_compose_differs(std::string_view variable, const std::string& where,
                             const World& world) {
    const auto equals = variable.find('=');
    if (equals == std::string_view::npos) return;
    const auto value = variable.substr(equals + 1);
    const auto has = [&](std::string_view part) {
        return value.find(part) != std::string_view::npos;
    };
    const char* kept = value.starts_with('"') || value.starts_with('\'') ? "the quotes are"
                       : has(" #")                                       ? "the comment is"
                       : has("${")                                       ? "${...} is"
                                                                         : nullptr;
    if (kept == nullptr) return;
    world.err << printable("warning: " + where + ": " + kept + " part of the value of " +
                           std::string{variable.substr(0, equals)} +
                           ", as with docker run; shoal up reads this line differently")
              << '\n';
}

// KEY=VALUE lines, taken as they are; blank ones and those with '#' first are skipped.
Outcome<void> read_variables(Json& environment, const std::string& path, const World& world) {
    const auto text = path == "-" ? read_all(world.in) : read_file(path);
    if (!text) return failed({Exit::Failed, "run the job", text.error().detail, {}});
    std::size_t number = 0;
    const auto plain = api::plain_text(*text);
    for (const auto line : split(plain, '\n')) {
        ++number;
        auto variable = std::string{line};
        if (variable.ends_with('\r')) variable.pop_back();
        variable.erase(0, variable.find_first_not_of(" \t"));
        if (variable.empty() || variable.front() == '#') continue;
        const auto where = path + ":" + std::to_string(number);
        const auto name = variable.substr(0, variable.find('='));
        if (const auto blank = name.find_first_of(" \t"); blank != std::string::npos) {
            // As "export A=b" and "A = b", which other readers of such files take.
            return failed(invalid_flag(
                fmt::format("{}: '{}' is not a valid variable name", where, name), "KEY=VALUE"));
        }
        warn_if_compose_differs(variable, where, world);
        if (auto done = set_variable(environment, variable, where, world); !done) return done;
    }
    return {};
}

Outcome<Json> environment_of(const RunWords& words, const World& world) {
    Json out = Json::object();
    for (const auto& file : words.environment_files) {
        if (auto done = read_variables(out, file, world); !done) return failed(done.error());
    }
    // What is on the command line is nearer to the person than what is in a file.
    for (const auto& variable : words.environment) {
        if (auto done = set_variable(out, variable, "--env", world); !done) {
            return failed(done.error());
        }
    }
    return out;
}

// A size without a unit counts bytes, which is rarely meant.
Outcome<void> check_memory(const JobFlags& flags, const std::string& name,
                           const std::string& flag) {
    for (const auto& memory : flags.given(name)) {
        const auto bytes = api::parse_memory(memory).value_or(0);
        if (bytes == 0 || bytes >= api::kLeastMemory) continue;
        return failed(invalid_flag(
            fmt::format("{0} {1}: {1} bytes is too little memory for a container", flag, memory),
            fmt::format("{} {}MiB", flag, memory)));
    }
    return {};
}

}  // namespace

std::string_view default_restart(const RunWords& words) {
    if (words.remove) return "never";
    const bool serves = !words.replicas.empty() || words.global ||
                        !words.flags.given("ports").empty() ||
                        !words.flags.given("routes").empty() || words.routes_from_labels;
    return serves ? "always" : "on-failure";
}

Outcome<Json> job_of(const RunWords& words, const World& world) {
    const auto replicas = parse_number(words.replicas.empty() ? "1" : words.replicas);
    if (!replicas) {
        return failed(
            invalid_flag("--replicas " + words.replicas + ": not a number", "--replicas 3"));
    }
    auto environment = environment_of(words, world);
    if (!environment) return failed(environment.error());
    Json job = {{"image", words.image}};
    if (words.global) {
        job["mode"] = "global";
    } else {
        job["replicas"] = *replicas;
    }
    if (!words.command.empty()) job["command"] = words.command;
    if (!environment->empty()) job["environment"] = std::move(*environment);
    job["restart"] = default_restart(words);
    if (words.remove && words.detach) job["remove_after_ms"] = kLogsKeptMs;
    if (auto done = words.flags.put_into(job); !done) return failed(done.error());
    if (auto done = apply_batch_flags(words, job); !done) return failed(done.error());
    const Job asked(job);
    const bool may_repeat = asked.restart == "on-failure" ||
                            job.value(Json::json_pointer{"/batch/retries"}, 0) != 0 ||
                            (!asked.on_partition.empty() && asked.on_partition != "keep");
    if (words.remove && !may_repeat) {
        job["on_partition"] = "keep";
        job["labels"][job::kAtMostOnceLabel] = "true";
    }
    if (auto done = check_memory(words.flags, "memory", "--memory"); !done) {
        return failed(done.error());
    }
    if (auto done = check_memory(words.flags, "memory_reservation", "--memory-reservation");
        !done) {
        return failed(done.error());
    }
    return job;
}

std::string derived_name(std::string_view image, std::string_view id) {
    image = image.substr(0, image.find('@'));
    if (const auto slash = image.rfind('/'); slash != std::string_view::npos) {
        image.remove_prefix(slash + 1);
    }
    image = image.substr(0, image.find(':'));
    std::string name;
    for (const char c : image.substr(0, kNameMax)) {
        const bool upper = c >= 'A' && c <= 'Z';
        const bool fits = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
        name.push_back(upper ? static_cast<char>(c - 'A' + 'a') : fits ? c : '-');
    }
    name.erase(0, std::min(name.find_first_not_of('-'), name.size()));
    if (name.empty()) name = "job";
    return name + "-" + std::string{id.substr(0, 4)};
}

}  // namespace shoal::cli

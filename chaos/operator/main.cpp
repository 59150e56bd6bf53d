// The program shoal-operator generates, plays and shrinks sequences of commands and faults.
#include "chaos/apart.h"
#include "chaos/operator/generator.h"
#include "chaos/operator/player.h"
#include "chaos/operator/shrinker.h"
#include "chaos/planted_bugs.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <format>
#include <fstream>
#include <nlohmann/json.hpp>
#include <print>
#include <sys/resource.h>

namespace shoal::chaos::ops {
namespace {

constexpr int kViolation = 1;
constexpr int kBadUsage = 2;
constexpr std::int64_t kSeedMax = 1'000'000'000'000'000;
constexpr const char* kCases = "chaos/operator/cases";

struct Options {
    std::uint64_t first_seed = 1;
    std::uint64_t seeds = 20;
    std::vector<std::string> files{};
    std::string driver = "direct";
    std::string bug_name{};
    Mutant bug = Mutant::None;
    bool prints = false;
    bool plays_cases = false;
    bool keeps_going = false;
    bool shrinks = false;
    bool is_json = false;
    PlayOptions play{};
};

// A failed check ends the process, so each run has one of its own.
PlayResult play_apart(const Sequence& sequence, Mutant bug, const PlayOptions& options = {}) {
    const auto result = apart([&] {
        active_mutant = bug;
        return play(sequence, options);
    });
    PlayResult out = result.value_or(PlayResult{});
    if (!result) out.set_failure("check", "the run has ended its process");
    return out;
}

double cpu_seconds_of_runs() {
    rusage usage{};
    getrusage(RUSAGE_CHILDREN, &usage);
    return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

struct File {
    std::string path{};
    Sequence sequence{};
};

File read_file(const std::string& path) {
    constexpr std::size_t kBytesMax = 1U << 20U;
    std::ifstream file{path, std::ios::binary};
    std::string text(kBytesMax, '\0');
    file.read(text.data(), kBytesMax);
    if (!file.eof())
        throw std::runtime_error{path + ": it is not a readable file of less than 1 MiB"};
    text.resize(static_cast<std::size_t>(file.gcount()));
    auto sequence = parse_sequence(text);
    if (!sequence) throw std::runtime_error{path + ": " + sequence.error().detail};
    return {path, std::move(*sequence)};
}

std::vector<File> read_directory(const char* path) {
    std::vector<File> out;
    for (const auto& entry : std::filesystem::directory_iterator{path}) {
        out.push_back(read_file(entry.path().string()));
    }
    std::ranges::sort(out, {}, &File::path);
    return out;
}

class Sweep {
public:
    explicit Sweep(const Options& options) : options_(options) {}

    // `source` is the option that selects the sequence. Returns whether the sweep goes on.
    bool play(const Sequence& sequence, const std::string& source) {
        if (options_.prints) {
            std::print("{}", print(sequence));
            return true;
        }
        const double before = cpu_seconds_of_runs();
        const PlayResult result = play_apart(sequence, options_.bug, options_.play);
        cpu_seconds_ += cpu_seconds_of_runs() - before;
        count(result);
        if (options_.play.hashes && !options_.is_json)
            std::println("seed {} trace {:016x}", sequence.seed, result.trace);
        if (!result.has_failed()) return true;
        if (!is_due_to_bug(sequence)) {
            say("# " + source + " fails without the bug too, so it does not count");
            return true;
        }
        report(sequence, result, source);
        return options_.keeps_going;
    }

    // A case that passes with its bug no longer tests what it is kept for.
    void expect_caught(const PlantedBug& bug) {
        const auto [path, sequence] =
            read_file(std::format("{}/{}.txt", kCases, bug.operator_case));
        const std::string oracle = play_apart(sequence, bug.mutant).oracle.data();
        if (bug.expects(oracle)) return;
        const auto text = std::format("{} does not catch {} by the oracle {}", path, bug.name,
                                      bug.caught_by.front());
        say("# " + text);
        failures_.push_back({{"seed", sequence.seed},
                             {"oracle", oracle},
                             {"text", text},
                             {"shrunk_steps", nullptr}});
    }

    [[nodiscard]] int finish() const {
        if (options_.is_json) {
            std::println("{}", summary().dump());
        } else if (!options_.prints && !options_.play.hashes) {
            std::println(
                "operator: {} of {} sequences pass in {:.1f} CPU seconds, with {} of {} steps "
                "skipped and {} pairs of phase and step",
                sequences_ - std::min(sequences_, failures_.size()), sequences_, cpu_seconds_,
                skipped_steps_, steps_, pairs_.count());
        }
        return failures_.empty() ? 0 : kViolation;
    }

private:
    void count(const PlayResult& result) {
        ++sequences_;
        steps_ += result.steps;
        skipped_steps_ += result.skipped_steps;
        pairs_ |= result.pairs;
        for (std::size_t index = 0; index < judged_.size(); ++index) {
            judged_.at(index) += result.judged.test(index) ? 1U : 0U;
        }
    }

    [[nodiscard]] bool is_due_to_bug(const Sequence& sequence) const {
        return options_.bug == Mutant::None || !play_apart(sequence, Mutant::None).has_failed();
    }

    void report(const Sequence& sequence, const PlayResult& result, const std::string& source) {
        say(std::format("# {}: {}\n# replay: ./dev sim operator {}{} --log", result.oracle.data(),
                        result.text.data(), source,
                        options_.bug_name.empty() ? "" : " --bug " + options_.bug_name));
        nlohmann::json failure{{"seed", sequence.seed},
                               {"oracle", result.oracle.data()},
                               {"text", result.text.data()},
                               {"shrunk_steps", nullptr}};
        if (options_.shrinks) {
            PlayResult last = result;
            const Sequence shrunk = shrink(sequence, [&](const Sequence& candidate) {
                const PlayResult tried = play_apart(candidate, options_.bug);
                const bool fails = tried.oracle == result.oracle && is_due_to_bug(candidate);
                if (fails) last = tried;
                return fails;
            });
            failure["shrunk_steps"] = shrunk.steps.size();
            say(std::format("# shrunk: {}\n{}", last.text.data(), print(shrunk)));
        }
        failures_.push_back(std::move(failure));
    }

    void say(const std::string& text) const {
        if (!options_.is_json) std::println("{}", text);
    }

    [[nodiscard]] nlohmann::json summary() const {
        auto judged = nlohmann::json::object();
        for (std::size_t index = 0; index < judged_.size(); ++index) {
            judged[std::string{kOracleNames.at(index)}] = judged_.at(index);
        }
        return {{"sequences", sequences_}, {"cpu_seconds", cpu_seconds_},
                {"steps", steps_},         {"skipped_steps", skipped_steps_},
                {"judged", judged},        {"pairs", pairs_.count()},
                {"failures", failures_}};
    }

    const Options& options_;
    std::uint64_t sequences_ = 0;
    std::uint64_t steps_ = 0;
    std::uint64_t skipped_steps_ = 0;
    double cpu_seconds_ = 0;  // without shrinking
    std::array<std::uint64_t, kOracleNames.size()> judged_{};
    decltype(PlayResult::pairs) pairs_;
    std::vector<nlohmann::json> failures_;
};

int play_files(const Options& options) {
    auto files = options.plays_cases ? read_directory(kCases) : std::vector<File>{};
    std::ranges::transform(options.files, std::back_inserter(files), read_file);
    Sweep sweep{options};
    for (const auto& [path, sequence] : files) {
        if (!sweep.play(sequence, "--play " + path)) break;
    }
    for (const PlantedBug& bug : planted_bugs()) {
        const bool is_checked =
            options.plays_cases && !options.prints && options.bug == Mutant::None;
        if (is_checked && bug.operator_case != nullptr) sweep.expect_caught(bug);
    }
    return sweep.finish();
}

int play_seeds(const Options& options) {
    Sweep sweep{options};
    for (std::uint64_t count = 0; count < options.seeds; ++count) {
        const std::uint64_t seed = options.first_seed + count;
        if (!sweep.play(generate(seed), "--seed " + std::to_string(seed))) break;
    }
    return sweep.finish();
}

void add_options(CLI::App& app, Options& options) {
    auto* first = app.add_option("--first-seed", options.first_seed, "the first seed of a sweep")
                      ->check(CLI::Range(std::int64_t{0}, kSeedMax))
                      ->capture_default_str();
    auto* seeds = app.add_option("--seeds", options.seeds, "the number of seeds")
                      ->check(CLI::Range(std::int64_t{1}, kSeedMax))
                      ->capture_default_str();
    auto* seed = app.add_option("--seed", options.first_seed, "play only this seed")
                     ->check(CLI::Range(std::int64_t{0}, kSeedMax))
                     ->excludes(first, seeds);
    auto* files =
        app.add_option("--play", options.files, "play these files")->excludes(first, seeds, seed);
    app.add_flag("--cases", options.plays_cases,
                 std::format("play the files in {}, also with their planted bugs", kCases))
        ->excludes(first, seeds, seed, files);
    app.add_option("--driver", options.driver, "what carries out the commands")
        ->check(CLI::IsMember({"direct"}))
        ->capture_default_str();
    auto* bug = app.add_option(
        "--bug", options.bug_name,
        "plant this bug of chaos/planted_bugs.cpp, and count only the failures that it causes");
    auto* keeps_going = app.add_flag("--keep-going", options.keeps_going, "go on after a failure");
    auto* shrinks =
        app.add_flag("--shrink", options.shrinks, "shrink each sequence that fails, and print it");
    auto* log = app.add_flag("--log", options.play.narrates, "print what happens");
    auto* hash = app.add_flag("--hash", options.play.hashes, "print the hash of each trace");
    auto* json = app.add_flag("--json", options.is_json, "print the result as one JSON object")
                     ->excludes(log, hash);
    app.add_flag("--print", options.prints, "print the sequences instead of playing them")
        ->excludes(bug, keeps_going, shrinks, log, hash, json);
    app.callback([&options, seed] {
        if (seed->count() != 0) options.seeds = 1;
        if (options.bug_name.empty()) return;
        const auto found = std::ranges::find(planted_bugs(), options.bug_name, &PlantedBug::name);
        if (found == planted_bugs().end())
            throw CLI::ValidationError{"--bug", "no planted bug is called " + options.bug_name};
        options.bug = found->mutant;
    });
}

int run_operator(int argc, char** argv) {
    CLI::App app{
        "Plays an operator's commands and faults on simulated clusters, and judges the results.",
        "./dev sim operator"};
    Options options;
    add_options(app, options);
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        return app.exit(error) == 0 ? 0 : kBadUsage;
    }
    return options.plays_cases || !options.files.empty() ? play_files(options)
                                                         : play_seeds(options);
}

}  // namespace
}  // namespace shoal::chaos::ops

int main(int argc, char** argv) {
    try {
        return shoal::chaos::ops::run_operator(argc, argv);
    } catch (const std::exception& error) {
        std::fprintf(stderr, "%s\n", error.what());
        return shoal::chaos::ops::kBadUsage;
    }
}

#include "cli/frame/habits.h"

#include <algorithm>
#include <array>

namespace shoal::cli {
namespace {

constexpr std::string_view kImagesCome =
    "images are pulled from registries or loaded from archives";
constexpr std::string_view kLoad = "docker save web:1 | shoal image load -";
constexpr std::string_view kImagesAreMade =
    "build the image with another tool, then pull or load it";
constexpr std::string_view kStop = "shoal stop web (keeps the job), shoal rm web (deletes it)";
constexpr std::string_view kKill =
    "shoal stop web (keeps the job), shoal rm web (deletes it); to send a signal when a config "
    "file changes, set 'x-shoal: {on_change: SIGHUP}' and run shoal up";
constexpr std::string_view kJobs = "shoal ls (jobs), shoal ps (their replicas)";
constexpr std::string_view kForget =
    "shoal leave, on that node; if it is permanently down: shoal node forget NAME";

constexpr std::array kHabits = {
    Habit{"apply", {}, "shoal up FILE (Compose, Kubernetes), shoal job apply FILE (JSON)"},
    Habit{"attach", {}, "shoal logs -f web"},
    Habit{"catalog", {}, kJobs},
    Habit{"commit", kImagesAreMade, kLoad},
    Habit{"compose", {}, "shoal up, shoal down, shoal config"},
    Habit{"container", {}, kJobs},
    Habit{"cordon", {}, "shoal node cordon NAME"},
    Habit{"create", {}, "shoal run -d IMAGE, shoal up -d FILE"},
    Habit{"delete", {}, "shoal rm web (a job), shoal restart web-0 (a pod)"},
    Habit{"deploy", {}, "shoal up FILE"},
    Habit{"describe", {}, "shoal inspect web, shoal explain web, shoal node inspect NAME"},
    Habit{"drain", {}, "shoal node drain NAME"},
    Habit{"get", {}, "shoal ls, shoal ps, shoal node ls, shoal inspect web"},
    Habit{"images", {}, "shoal image ls"},
    Habit{"import", {}, "shoal image load FILE"},
    Habit{"info", {}, "shoal status, shoal doctor"},
    Habit{"kill", {}, kKill},
    Habit{"label", {}, "shoal node label NAME KEY=VALUE"},
    Habit{"list", {}, kJobs},
    Habit{"load", {}, "shoal image load FILE"},
    Habit{"members", {}, "shoal node ls"},
    Habit{"network", "each project gets its own network automatically", "shoal up FILE"},
    Habit{"nodes", {}, "shoal node ls"},
    Habit{"port", {}, "shoal ps web"},
    Habit{"push", kImagesCome, kLoad},
    Habit{"remove", {}, "shoal rm web"},
    Habit{"rmi", {}, "shoal image rm NAME"},
    Habit{"rollout", {}, "shoal history web, shoal rollback web, shoal restart web"},
    Habit{"save", "save an image with the tool that built it", "docker save -o web.tar web:1"},
    Habit{"search", kImagesCome, "shoal image ls"},
    Habit{"services", {}, kJobs},
    Habit{"stack", {}, "shoal up FILE, shoal down FILE"},
    Habit{"swarm", {}, "shoal init, shoal join, shoal status"},
    Habit{"system", {}, "shoal status, shoal doctor"},
    Habit{"tag", kImagesAreMade,
          "docker tag web:1 web:2 && docker save web:2 | shoal image load -"},
    Habit{"top", {}, "shoal stats"},
    Habit{"uncordon", {}, "shoal node uncordon NAME"},
    Habit{"unpause", {}, "shoal start web (a stopped job), shoal resume web (a paused release)"},
    Habit{"update", {}, "shoal up FILE, shoal scale web=3"},
    Habit{"wait", "run, up and scale already wait for the job",
          "shoal run --rm IMAGE CMD (waits until it exits)"},

    Habit{"compose run", {}, "shoal run-service SERVICE CMD"},
    Habit{"container prune", {}, "shoal rm web"},
    Habit{"context create", {}, "shoal context add NAME ssh://USER@HOST"},
    Habit{"context list", {}, "shoal context ls"},
    Habit{"image build", kImagesAreMade, kLoad},
    Habit{"image list", {}, "shoal image ls"},
    Habit{"image pull", {}, "shoal pull IMAGE"},
    Habit{"isolation enforce", "projects are always isolated", "shoal isolation ls"},
    Habit{"job list", {}, kJobs},
    Habit{"job logs", {}, "shoal logs web"},
    Habit{"job restart", {}, "shoal restart web"},
    Habit{"job status", {}, "shoal ps web, shoal ls"},
    Habit{"job stop", {}, kStop},
    Habit{"node list", {}, "shoal node ls"},
    Habit{"node ps", {}, "shoal node inspect NAME"},
    Habit{"node remove", {}, kForget},
    Habit{"node rm", {}, kForget},
    Habit{"node status", {}, "shoal node ls, shoal node inspect NAME"},
    Habit{"node update", {}, "shoal node label NAME KEY=VALUE, shoal node drain NAME"},
    Habit{"service create", {}, "shoal run --name web IMAGE"},
    Habit{"service logs", {}, "shoal logs web"},
    Habit{"service ps", {}, "shoal ps web"},
    Habit{"service rm", {}, "shoal rm web (a job), shoal service deregister ID"},
    Habit{"service rollback", {}, "shoal rollback web"},
    Habit{"service scale", {}, "shoal scale web=3"},
    Habit{"service update", {}, "shoal up FILE, shoal scale web=3"},
    Habit{"system df", {}, "shoal image ls, shoal volume ls"},
    Habit{"system prune", {}, "shoal image prune"},
    Habit{"volume create", "a volume is created when it is first used",
          "shoal run -v data:/data IMAGE"},
    Habit{"volume list", {}, "shoal volume ls"},
    Habit{"volume move", {}, "shoal volume mv NAME NODE"},
    Habit{"volume prune", {}, "shoal volume ls, then shoal volume rm NAME"},
};

constexpr std::string_view kNobodyThere = "a job cannot be attached to a terminal";
constexpr std::string_view kShell =
    "shoal run -d --name web IMAGE sleep 1d, then shoal exec -it web sh";

constexpr std::string_view kServiceShell =
    "shoal run-service -d SERVICE sleep 1h, then shoal exec -it JOB sh";

struct FlagHabit {
    std::string_view command{};
    Habit habit{};  // `word`: the flag
};

constexpr std::array kFlagHabits = {
    FlagHabit{"run", {"-t", kNobodyThere, kShell}},
    FlagHabit{"run",
              {"--network", "each project gets its own network automatically", "shoal up FILE"}},
    FlagHabit{"run", {"--gpus", {}, "--device nvidia.com/gpu=all"}},
    FlagHabit{"run-service", {"-t", kNobodyThere, kServiceShell}},
    FlagHabit{"ps", {"--format", {}, "-o json, -o name"}},
    FlagHabit{"ps", {"--filter", {}, "shoal ps web"}},
};

}  // namespace

std::optional<Habit> habit_of_flag(std::string_view command, std::string_view flag) {
    // Short flags may be joined, as in "-td". Then the first one counts.
    for (const auto word : {flag, flag.substr(0, 2)}) {
        for (const auto& one : kFlagHabits) {
            if (one.command == command && one.habit.word == word) return one.habit;
        }
    }
    return std::nullopt;
}

std::optional<Habit> habit_of(std::string_view word) {
    const auto found = std::find_if(kHabits.begin(), kHabits.end(),
                                    [&](const Habit& habit) { return habit.word == word; });
    return found == kHabits.end() ? std::nullopt : std::optional{*found};
}

}  // namespace shoal::cli

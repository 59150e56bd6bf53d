#include "node/runtime/fake_runtime.h"

#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/runtime/logs/layout.h"
#include "node/runtime/oci/ending.h"
#include "node/runtime/oci/image.h"
#include "node/volumes/directories.h"

#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <memory>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {

using placement::ContainerReport;
using placement::ContainerState;

namespace {

constexpr const char* kImageMissing = "image fake/missing is nowhere to be found";
constexpr std::string_view kTalks = "fake/talk";
constexpr std::string_view kChecked = "fake/checked:";

job::HealthCheck image_check(std::string_view image) {
    if (!image.starts_with(kChecked)) return {};
    return {.kind = job::HealthCheck::Kind::Program,
            .test = {"test", "-e", std::string{image.substr(kChecked.size())}},
            .interval_ms = 200,
            .start_interval_ms = 100};
}

ContainerReport runs(const placement::ContainerId& id, std::string_view image) {
    return {.id = id, .state = ContainerState::Running, .image_check = image_check(image)};
}

// The words of the check; a line for the shell is one without quotes.
std::vector<std::string> words_of(const job::HealthCheck& check) {
    if (check.kind != job::HealthCheck::Kind::Shell) return check.test;
    std::istringstream line{check.test.front()};
    return {std::istream_iterator<std::string>{line}, {}};
}

placement::CheckReport play(const placement::CheckContainer& request, std::string_view image = {}) {
    using placement::CheckOutcome;
    placement::CheckReport out{.id = request.id, .number = request.number};
    const auto words = words_of(request.check);
    const auto fails = [&](std::string why) {
        out.outcome = CheckOutcome::Failed;
        out.output = std::move(why);
        return out;
    };
    if (std::ranges::count(request.images, "fake/missing") != 0) return fails(kImageMissing);
    if (!request.images.empty() || !request.idle_ports.empty()) {
        out.outcome = CheckOutcome::Passed;
        return out;
    }
    if (job::uses_network(request.check)) {
        if (image == "fake/mute") return fails("connection refused");
        constexpr std::string_view kNeedsFile = "/fake/";
        const auto path =
            job::parse_probe_request(request.check).value_or(job::ProbeRequest{}).path;
        std::error_code ignored;
        const bool passes = !path.starts_with(kNeedsFile) ||
                            std::filesystem::exists(path.substr(kNeedsFile.size() - 1), ignored);
        out.outcome = CheckOutcome::Passed;
        return passes ? out : fails("HTTP 503");
    }
    if (words == std::vector<std::string>{"false"}) return fails("false");
    if (words.size() == 3 && words[0] == "test" && words[1] == "-e") {
        std::error_code ignored;
        if (!std::filesystem::exists(words[2], ignored)) return fails("there is no " + words[2]);
    } else if (words != std::vector<std::string>{"true"}) {
        return fails("no program the fake runtime knows: true, false, sleep, test -e FILE");
    }
    out.outcome = CheckOutcome::Passed;
    return out;
}

void print(const std::string& log_root, const placement::ContainerId& id, const char* stream,
           std::string_view text) {
    const auto folder = logs::folder_of(log_root, id);
    std::error_code ignored;
    std::filesystem::create_directories(folder, ignored);
    std::ofstream{folder + stream, std::ios::app} << text;
}

void print_files(const std::string& log_root, const placement::ContainerId& id,
                 const std::vector<job::File>& files) {
    for (const auto& file : files) {
        const auto digest = oci::sha256(to_text(file.content.view()));
        print(log_root, id, "stdout", file.target + " " + digest + "\n");
    }
}

placement::CheckReport play_reload_check(const placement::ReloadContainer& request) {
    placement::CheckReport out{request.id, request.number, placement::CheckOutcome::Passed, ""};
    if (!job::asks(request.check)) return out;
    const auto words = words_of(request.check);
    if (words.size() != 4 || words[0] != "grep" || words[1] != "-q") {
        return play({request.id, request.number, request.check});
    }
    const auto has_text = [&](const job::File& file) {
        return file.target == words[3] &&
               to_text(file.content.view()).find(words[2]) != std::string::npos;
    };
    if (std::any_of(request.files.begin(), request.files.end(), has_text)) return out;
    out.outcome = placement::CheckOutcome::Failed;
    out.output = "the on_change check failed: " + words[3] + " does not contain " + words[2];
    return out;
}

}  // namespace

FakeRuntime::FakeRuntime(asio::io_context& loop, Places places, Report report)
    : loop_(loop), places_(std::move(places)), report_(std::move(report)) {
    load();
}

void FakeRuntime::list(Listed done) {
    std::vector<ContainerReport> all;
    for (const auto& [id, image] : running_) {
        all.push_back(runs(id, image));
    }
    asio::post(loop_,
               [done = std::move(done), all = std::move(all)]() mutable { done(std::move(all)); });
}

oci::Memory FakeRuntime::memory() const {
    const char* meminfo = std::getenv("SHOAL_TEST_MEMINFO");  // NOLINT(concurrency-mt-unsafe)
    return meminfo == nullptr ? oci::Memory{} : oci::read_host_memory(meminfo);
}

void FakeRuntime::start(const placement::StartContainer& request) {
    const std::string_view image = request.container.image;
    constexpr std::string_view kExits = "fake/exit:";
    if (image == "fake/missing") {
        say({.id = request.id,
             .state = ContainerState::StartFailed,
             .detail = kImageMissing,
             .code = {Cause::ImageUnavailable}});
        return;
    }
    if (image == "fake/no-program") {
        const auto& container = request.container;
        const auto& words = container.entrypoint.empty() ? container.command : container.entrypoint;
        const auto error = "unable to start container process: exec: \"" +
                           (words.empty() ? "" : words.front()) + "\": no such file or directory";
        say({.id = request.id,
             .state = ContainerState::StartFailed,
             .detail = oci::describe_start_failure(error)});
        return;
    }
    if (const auto written = write_to_volumes(request); !written) {
        say({.id = request.id,
             .state = ContainerState::StartFailed,
             .detail = written.error().detail});
        return;
    }
    if (image.starts_with(kExits)) {
        const auto codes = split(image.substr(kExits.size()), '-');
        const auto code =
            std::atoi(std::string{codes[request.id.slot.index % codes.size()]}.c_str());
        print(places_.logs, request.id, "stderr",
              "fake: exits with status " + std::to_string(code) + "\n");
        say({.id = request.id, .state = ContainerState::Running});
        say({.id = request.id,
             .state = ContainerState::Exited,
             .exit_code = code,
             .detail = "exited with status " + std::to_string(code)});
        return;
    }
    if (image == kTalks) {
        const auto& slot = request.id.slot;
        const auto name =
            request.id.name.empty() ? slot.job + "." + std::to_string(slot.index) : request.id.name;
        print(places_.logs, request.id, "stdout", name + " says hello\n" + name + " is up\n");
        print(places_.logs, request.id, "stderr", name + " has something to complain about\n");
    }
    if (image == "fake/files") print_files(places_.logs, request.id, request.container.files);
    running_[request.id] = request.container.image;
    save(request.id);
    say(runs(request.id, image));
}

void FakeRuntime::check(const placement::CheckContainer& request, Checked done) {
    const auto running = running_.find(request.id);
    if (running == running_.end() && request.images.empty()) {
        asio::post(loop_, [done = std::move(done), id = request.id, number = request.number] {
            done({.id = id, .number = number});
        });
        return;
    }
    const auto words = words_of(request.check);
    if (words.empty() || words.front() != "sleep") {
        const auto answer = play(request, running == running_.end() ? "" : running->second);
        asio::post(loop_, [done = std::move(done), answer] { done(answer); });
        return;
    }
    const std::chrono::milliseconds timeout{request.check.timeout_ms};
    auto timer = std::make_shared<asio::steady_timer>(loop_, timeout);
    timer->async_wait([timer, done = std::move(done), request](const std::error_code&) {
        done({.id = request.id,
              .number = request.number,
              .outcome = placement::CheckOutcome::Failed,
              .output = "took longer than " + std::to_string(request.check.timeout_ms) + " ms"});
    });
}

void FakeRuntime::reload(const placement::ReloadContainer& request, Checked done) {
    placement::CheckReport answer{.id = request.id, .number = request.number};
    if (running_.contains(request.id)) {
        print_files(places_.logs, request.id, request.files);
        answer = play_reload_check(request);
    }
    if (answer.outcome == placement::CheckOutcome::Passed && request.signal != 0) {
        print(places_.logs, request.id, "stdout",
              "received signal " + std::to_string(request.signal) + "\n");
    }
    asio::post(loop_, [done = std::move(done), answer = std::move(answer)] { done(answer); });
}

Result<void> FakeRuntime::write_to_volumes(const placement::StartContainer& request) const {
    const auto& slot = request.id.slot;
    for (const auto& id : job::volumes_of(request.container.mounts, slot.index)) {
        if (auto made = volumes::make(places_.volumes, id, {}); !made) return made;
        std::ofstream{volumes::path_of(places_.volumes, id) + "/starts", std::ios::app}
            << to_string(slot) << ' ' << request.id.epoch << '\n';
    }
    return {};
}

void FakeRuntime::stop(const placement::StopContainer& request) {
    const auto found = running_.find(request.id);
    if (found == running_.end()) {
        say({.id = request.id, .state = ContainerState::Gone});
        return;
    }
    const auto grace = found->second == "fake/stubborn"
                           ? std::chrono::milliseconds{request.grace_ms}
                           : std::chrono::milliseconds{0};
    auto timer = std::make_shared<asio::steady_timer>(loop_, grace);
    timer->async_wait([this, timer, id = request.id](const std::error_code&) {
        const auto at = running_.find(id);
        if (at == running_.end()) return;
        if (at->second == kTalks) print(places_.logs, id, "stdout", "says goodbye\n");
        running_.erase(at);
        save(id);
        report_({.id = id, .state = ContainerState::Gone});
    });
}

void FakeRuntime::say(ContainerReport report) {
    asio::post(loop_, [this, report = std::move(report)] { report_(report); });
}

// Each line of the file is a list of containers. The first one has all that ran when the file was
// written, and each further one a container that has started or is gone since.
void FakeRuntime::load() {
    std::ifstream in{places_.file};
    for (std::string line; std::getline(in, line);) {
        const auto list = nlohmann::json::parse(line, nullptr, false);
        if (!list.is_array()) continue;  // The line was cut short, or is not ours to trust.
        for (const auto& item : list) {
            if (!item.is_object()) continue;
            const placement::ContainerId id{{item.value("job", ""), item.value("slot", 0U)},
                                            item.value("epoch", 0ULL),
                                            item.value("container", "")};
            running_[id] = item.value("image", "");
            if (item.contains("gone")) running_.erase(id);
        }
    }
}

// The first change writes the file anew, so that no line follows one that was cut short. That is
// repeated after as many changes as it had containers, which keeps the average cost constant.
void FakeRuntime::save(const placement::ContainerId& changed) {
    constexpr std::size_t kLinesLeast = 64;
    const auto item_of = [this](const placement::ContainerId& id) {
        nlohmann::json item{{"job", id.slot.job}, {"slot", id.slot.index}, {"epoch", id.epoch}};
        if (!id.name.empty()) item["container"] = id.name;
        if (const auto found = running_.find(id); found != running_.end()) {
            item["image"] = found->second;
        } else {
            item["gone"] = true;
        }
        return item;
    };
    if (lines_left_ > 0) {
        --lines_left_;
        std::ofstream file{places_.file, std::ios::app};
        if (file << '[' << item_of(changed).dump() << ']' << std::endl) return;
    }
    auto root = nlohmann::json::array();
    for (const auto& [id, image] : running_) {
        root.push_back(item_of(id));
    }
    const auto fresh = places_.file.string() + ".new";
    std::ofstream{fresh} << root.dump() << '\n';
    std::error_code error;
    std::filesystem::rename(fresh, places_.file, error);
    lines_left_ = error ? 0 : std::max(running_.size(), kLinesLeast);
}

}  // namespace shoal::host

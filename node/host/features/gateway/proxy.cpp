#include "node/host/features/gateway/proxy.h"

#include "node/base/ascii.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::host::gateway {
namespace {

using shoal::gateway::Config;

// Each reload leaves a worker behind until its streams have ended.
constexpr std::chrono::seconds kReloadInterval{1};
constexpr std::chrono::seconds kRetryInterval{2};

// `own` has the listeners of the running HAProxy. A reload must not find a port in use, because
// HAProxy then closes the listeners of its old worker for two seconds.
Result<void> check_ports(const std::string& wanted, const std::string& own) {
    const auto owned = split(own, '\n');
    for (const auto line : split(wanted, '\n')) {
        if (line.empty() || std::ranges::count(owned, line) != 0) continue;
        const auto words = split(line, ' ');
        const auto port = parse_number<std::uint16_t>(words.back()).value_or(0);
        if (!is_port_in_use(std::string{words.front()}, port)) continue;
        const auto holder = holder_of_port(port);
        // HAProxy itself has the port at another address, and gives it up.
        if (holder == "haproxy" && own.find(fmt::format(" {}\n", port)) != std::string::npos)
            continue;
        return fail(
            Errc::Conflict,
            fmt::format(
                "port {} is in use by {}; stop that, move the gateway with 'shoal gateway set "
                "ports=8080,8443', or start this agent with --gateway off",
                port, holder == "shoal" ? "a job that publishes it" : holder));
    }
    return {};
}

}  // namespace

ProxyStatus Proxy::apply(const Config& wanted) {
    if (!master_.is_running()) running_.reset();
    if (running_ && !update(wanted)) running_.reset();
    if (running_ == wanted) {
        error_.clear();
        return {.is_current = true};
    }
    if (Clock::now() < next_load_) return {.error = error_, .retry_at = next_load_};
    const auto loaded = load(wanted);
    next_load_ = Clock::now() + (loaded ? kReloadInterval : kRetryInterval);
    error_ = loaded ? "" : loaded.error().detail;
    if (loaded) return {.is_current = true};
    if (master_.is_running()) error_ += "; the previous configuration is still served";
    return {.error = error_, .retry_at = next_load_};
}

// Returns false if the state of the worker is no longer known.
bool Proxy::update(const Config& wanted) {
    Config next = without_reload(*running_, wanted);
    for (const auto& command : commands_for(*running_, next, retired_)) {
        const auto reply = master_.command(command.text);
        if (reply && (command.reply.empty() ? reply->empty()
                                            : reply->find(command.reply) != std::string::npos)) {
            continue;
        }
        spdlog::warn("gateway: reloading, because '{}' has failed: {}", command.text,
                     reply ? *reply : reply.error().detail);
        return false;
    }
    running_ = std::move(next);
    // Only a reload that somebody else starts reads these files, so an error has no consequence.
    (void)directory_.write(files_of(*running_), written_);
    return true;
}

Result<void> Proxy::load(const Config& wanted) {
    using shoal::gateway::kListenerFile;
    const bool is_running = master_.adopt();
    auto done = check_ports(wanted.files.at(kListenerFile),
                            is_running ? directory_.read(kListenerFile) : "");
    if (done) done = directory_.write(files_of(wanted), written_);
    if (done) done = is_running ? master_.reload() : master_.start();
    if (!done) return done;
    running_ = wanted;
    retired_.clear();
    return {};
}

void Proxy::delete_retired_servers() {
    std::erase_if(retired_, [this](const std::string& server) {
        return master_.command("del server " + server).value_or("").starts_with("Server deleted");
    });
}

void Proxy::stop() {
    if (master_.adopt()) master_.stop();
    directory_.remove();
    running_.reset();
    written_.clear();
    retired_.clear();
    error_.clear();
}

}  // namespace shoal::host::gateway

#include "node/host/features/gateway/listeners.h"

#include "node/host/features/gateway/credentials.h"
#include "node/platform/sys/files.h"

#include <array>

namespace shoal::host::gateway {

Result<void> Listeners::serve(std::shared_ptr<const Snapshot> snapshot,
                              const MakeApiServer& make_api_server) {
    snapshot_ = std::move(snapshot);
    std::set<std::string> ids;
    for (const auto& [key, entry] : snapshot_->wanted.table.entries) {
        ids.insert(entry.id);
    }
    log_.set_routes(ids);
    if (!log_socket_.is_open()) {
        if (auto opened = open(); !opened) return opened;
    }
    if (api_ || snapshot_->wanted.settings.ui.empty()) return {};
    auto api = make_api_server();
    auto done = api->listen_proxied(directory_.path_of(shoal::gateway::kApiSocket));
    if (done) done = directory_.share(shoal::gateway::kApiSocket, setup_.user);
    if (done) api_ = std::move(api);
    return done;
}

Result<void> Listeners::open() {
    using shoal::gateway::kLoginSocket;
    using shoal::gateway::kLogSocket;
    logins_ = std::make_unique<http::HttpServer>(
        loop_, http::HttpLimits{},
        [this](const http::Request& request, const http::Respond& respond) {
            check_login(request, respond);
        });
    auto done = directory_.create(setup_.user);
    // This path is the longest, so it is the one that fails if the directory's is too long.
    if (done) done = logins_->listen_unix(directory_.path_of(kLoginSocket));
    if (done) done = directory_.share(kLoginSocket, setup_.user);
    if (!done) return done;
    directory_.remove_socket(kLogSocket);
    asio::local::datagram_protocol::socket socket{loop_};
    asio::error_code error;
    socket.open({}, error);
    if (!error) socket.bind({directory_.path_of(kLogSocket)}, error);
    if (!error) socket.non_blocking(true, error);
    if (error) return fail(Errc::Io, directory_.path_of(kLogSocket) + ": " + error.message());
    if (done = directory_.share(kLogSocket, setup_.user); !done) return done;
    auto pipe = directory_.open_log_pipe();
    if (!pipe.open()) return fail(io_error("opening the access log in", directory_.path()));
    log_pipe_ = std::make_shared<LogPipe>(loop_, std::move(pipe), [this](std::string_view line) {
        log_.add(line, member_.clock().wall());
    });
    log_pipe_->begin();
    log_socket_ = std::move(socket);
    read_log();
    return {};
}

// A flood of requests must not hold up the loop. HAProxy drops the lines that do not fit.
void Listeners::read_log() {
    constexpr int kLinesPerTurn = 256;
    std::array<char, 4096> line{};
    const auto now = member_.clock().wall();
    asio::error_code error;
    for (int count = 0; count < kLinesPerTurn && !error; ++count) {
        const auto size = log_socket_.receive(asio::buffer(line), 0, error);
        if (!error) log_.add({line.data(), size}, now);
    }
    log_socket_.async_wait(asio::socket_base::wait_read,
                           [weak = weak_from_this()](const asio::error_code& failed) {
                               const auto self = weak.lock();
                               if (self && !failed) self->read_log();
                           });
}

void Listeners::check_login(const http::Request& request, const http::Respond& respond) {
    constexpr std::size_t kLoginsWaitingMax = 32;
    const auto users = snapshot_->auth_secrets.find(request.path.substr(1));
    const auto login = request.headers.find(shoal::gateway::kLoginHeader);
    if (users == snapshot_->auth_secrets.end() || !users->second ||
        login == request.headers.end() || logins_waiting_ >= kLoginsWaitingMax) {
        return respond({.status = 503});
    }
    ++logins_waiting_;
    member_.birth().disks->run(
        {.place = "gateway logins", .what = "checking a password"},
        [htpasswd = *users->second, header = login->second]() -> Result<bool> {
            return is_valid_login(htpasswd, header);
        },
        [weak = weak_from_this(), respond](const Result<bool>& valid) {
            if (const auto self = weak.lock()) --self->logins_waiting_;
            respond({.status = !valid ? 503 : *valid ? 200 : 401});
        });
}

}  // namespace shoal::host::gateway

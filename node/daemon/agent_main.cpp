// `shoal agent`: the process around a node. Signals, logging, the API's doors, and the loop.
#include "node/api/endpoints/members.h"
#include "node/api/limits.h"
#include "node/base/version.h"
#include "node/daemon/daemon.h"
#include "node/daemon/docker_sockets.h"
#include "node/daemon/faces.h"
#include "node/daemon/features.h"
#include "node/daemon/option_table.h"
#include "node/daemon/ready.h"
#include "node/host/core/access_tokens.h"
#include "node/host/core/node.h"
#include "node/host/core/peers.h"
#include "node/host/core/request_audit.h"
#include "node/host/features/audit/feature.h"
#include "node/host/features/gateway/feature.h"
#include "node/host/features/members/feature.h"
#include "node/host/features/ui/feature.h"
#include "node/host/features/ui/page.h"
#include "node/host/router/routes.h"
#include "node/platform/http/server.h"
#include "node/platform/http/websocket.h"
#include "node/platform/identity/token.h"
#include "node/platform/sys/address.h"
#include "node/platform/sys/contain.h"
#include "node/platform/sys/disks.h"
#include "node/platform/sys/files.h"
#include "node/platform/sys/heap.h"
#include "node/platform/sys/limited_log.h"

#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>
#include <asio/steady_timer.hpp>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <memory>
#include <string>
#include <sys/resource.h>
#include <thread>
#include <utility>

namespace shoal::host {
namespace {

// Between the last word of a node that stops and the end of its sockets.
constexpr std::chrono::milliseconds kLastWords{150};
constexpr std::chrono::seconds kEndsWithin{10};
constexpr std::chrono::seconds kJoinRetry{1};

class Process {
public:
    explicit Process(const AgentOptions& options) : options_(options), signals_(loop_) {}

    Result<void> start(const MakeRuntime& make_containerd) {
        if (auto good = check_network_options(options_); !good) return good;
        const auto make_runtime = [make_containerd, names = names_](asio::io_context& loop,
                                                                    RuntimeBirth birth,
                                                                    Runtime::Report report) {
            birth.names = names;
            return make_containerd(loop, std::move(birth), std::move(report));
        };
        auto node = Node::open(
            loop_, clock_, options_, make_containerd ? MakeRuntime{make_runtime} : MakeRuntime{},
            {.relay = [this](const NodeId& from,
                             std::shared_ptr<Pipe> pipe) { server_->serve(std::move(pipe), from); },
             .end = [this](int status, const std::string& why) { end(status, why); }});
        if (!node) return fail(node.error());
        node_ = std::move(*node);
        features_ = make_features(loop_, *node_);
        const auto audit = features_->get<AuditFeature>().log();
        routes_ = std::make_unique<Routes>(loop_, *node_, *features_, audit);
        server_ = make_server();
        features_->get<GatewayFeature>().serve_api_with([this] { return make_server(); });
        features_->get<UiFeature>().serve_browsers_with(*server_);
        if (const auto entered = enter(); !entered) return entered;
        if (const auto open = server_->listen_unix(options_.socket); !open) return open;
        if (const auto open = listen_tcp(); !open) return open;
        if (const auto open = open_faces(); !open) return open;
        spdlog::info(
            "shoal {} answers at unix://{}{}", build_version(), options_.socket,
            node_->member() == nullptr ? "; in no cluster yet: shoal init or shoal join" : "");
        starter_.tell_ready();
        return {};
    }

    int run() {
        for (const int number : {SIGTERM, SIGINT, SIGHUP}) {
            signals_.add(number);
        }
        await_signal();
        turn();
        end_anyway();
        faces_.close();
        features_->get<DockerSockets>().close();
        server_.reset();
        routes_.reset();
        features_.reset();
        node_.reset();
        // What a disk still holds ends with the process; it must not see it taken apart.
        if (Disks::busy() > 0) std::_Exit(status_);
        return status_;
    }

private:
    void handle(const http::Request& request, const Respond& respond) {
        if (http::is_page_request(request)) return respond(ui::page_response(request));
        if (http::is_websocket_exec(request)) {
            return http::serve_websocket_exec(request, respond,
                                              std::bind_front(&Routes::handle, routes_.get()));
        }
        const auto which = request.method + " " + request.path;
        const Turn turn{"a request", which};
        routes_->handle(request, respond);
        if (request.method == api::kResetNode.method && request.path == api::kResetNode.path) {
            renew_api_token();
        }
    }

    std::unique_ptr<http::HttpServer> make_server() {
        const http::HttpLimits limits{.message = {.large_prefix = "/v1/jobs/",
                                                  .large_body_max = api::kJobBodyMax,
                                                  .large_post_prefix = "/v1/releases/"}};
        auto server = std::make_unique<http::HttpServer>(
            loop_, limits, [this](const http::Request& request, const Respond& respond) {
                handle(request, respond);
            });
        server->accept_access_tokens([this](std::string_view token) {
            return verify_access_token(*node_, token).has_value();
        });
        server->on_refusal(auditing_refusals(features_->get<AuditFeature>().log(), {}));
        return server;
    }

    void turn() {
        LimitedLog log{[](const std::string& line) { spdlog::warn("{}", line); }};
        const TurnWatch watch{{.say = [&](auto, const auto& work, const auto& line) {
            log.say(clock_.now(), work, line);
        }}};
        // What throws past all others that could tell more of it.
        for (bool whole = false; !whole;) {
            try {
                loop_.run();
                whole = true;
            } catch (...) {
                log_exception("an event");
            }
        }
    }

    // Ends the process even if a disk or containerd hangs, for the next agent could not start
    // otherwise. That leaves no more undone than a power cut does.
    void end_anyway() const {
        contain("ending", [status = status_] {
            std::thread{[status] {
                std::this_thread::sleep_for(kEndsWithin);
                spdlog::error("exiting although a disk or containerd has not responded");
                std::_Exit(status);
            }}.detach();
        });
    }

    // --init and --join, for scripts; both only where the node is in no cluster yet.
    Result<void> enter() {
        if (options_.init && !options_.join.empty()) {
            return fail(Errc::Malformed, "--init and --join exclude each other");
        }
        if (options_.secure && !options_.init) {
            return fail(Errc::Malformed, "--secure requires --init");
        }
        if (options_.init) {
            if (const auto entered = node_->init(); !entered) return fail(entered.error());
        }
        if (options_.init || node_->is_founding()) init_cluster();
        if (options_.join.empty() || node_->member() != nullptr) return {};
        auto read = read_token(options_.token_file);
        if (!read) return fail(read.error());
        if (!read->warning.empty()) spdlog::warn("{}", read->warning);
        if (trust::is_join_token(read->text)) {
            redeem_token(JoinRequest{options_.join, std::move(read->text), false}, "");
            return {};
        }
        const auto entered = node_->join(options_.join, read->text);
        wipe(read->text);
        if (!entered) return fail(entered.error());
        return {};
    }

    void init_cluster() {
        found_with_member_list(*node_, options_.secure, [this](const auto& made) {
            if (made) return;
            const auto& hint = made.error().hint;
            end(1, made.error().detail +
                       (hint.empty() ? "" : "; start the agent without --secure, and run " + hint));
        });
    }

    // The node stays idle until a seed admits it. A refusal ends the process.
    void redeem_token(const JoinRequest& request, const std::string& last_failure) {
        if (node_->member() != nullptr) return;
        features_->get<MembersFeature>().joiner().join(
            request, [this, request, last_failure](const OperationResult<JoinResult>& joined) {
                if (joined) return;
                const auto why = "cannot join the cluster: " + joined.error().detail;
                if (joined.error().code != Errc::Unavailable) return end(1, why);
                if (why != last_failure) spdlog::warn("{}; retrying", why);
                join_retry_.set_in(kJoinRetry,
                                   [this, request, why] { redeem_token(request, why); });
            });
    }

    Result<void> open_faces() {
        const auto text_of = [](const std::string& path) {
            const auto file = read_small_file(path, 64U << 10U);
            return file ? file->text : std::string{};
        };
        const auto resolv = dns::without_stub(text_of("/etc/resolv.conf"),
                                              text_of("/run/systemd/resolve/resolv.conf"));
        auto opened = features_->get<DockerSockets>().open(
            *features_, std::bind_front(&Routes::handle, routes_.get()));
        if (!opened) return opened;
        return faces_.open(loop_, *node_, *features_, {*names_, resolv});
    }

    Result<void> listen_tcp() {
        if (options_.http.empty()) return {};
        const auto at = parse_endpoint(options_.http, 7380);
        if (!at) {
            return fail(at.error().code, "--http: " + at.error().detail +
                                             "; expected ADDRESS:PORT, for example 127.0.0.1:7380");
        }
        auto token = api_token();
        if (!token) return fail(token.error());
        const auto open = server_->listen_tcp(*at, *token);
        wipe(*token);
        if (!open) return fail(open.error().code, "--http: " + open.error().detail);
        spdlog::info("the API answers at http://{} too, with the token in {}", to_string(*open),
                     api_token_path());
        if (const auto address = to_address(at->ip); address && !address->is_loopback()) {
            spdlog::warn(
                "--http {}: tokens and job secrets cross the network unencrypted; listen on "
                "127.0.0.1 and connect with SHOAL_ADDR=ssh://USER@HOST",
                options_.http);
        }
        return {};
    }

    [[nodiscard]] std::string api_token_path() const { return options_.data_dir + "/api-token"; }

    // Creates the file if it is missing.
    [[nodiscard]] Result<std::string> api_token() const {
        const auto path = api_token_path();
        if (!exists(path)) {
            const auto fresh = to_hex(ClusterId{random_u64(), random_u64()}) +
                               to_hex(ClusterId{random_u64(), random_u64()}) + "\n";
            const auto kept = write_private_file(path, to_bytes(fresh));
            if (!kept) return fail(kept.error());
        }
        auto token = read_private_file(path, 4096);
        while (token && token->ends_with('\n'))
            token->pop_back();
        return token;
    }

    // A reset deletes the token and leaves this process running. An empty token admits nobody.
    void renew_api_token() {
        if (options_.http.empty() || exists(api_token_path())) return;
        auto token = api_token();
        if (!token) spdlog::warn("the API on TCP has no token: {}", token.error().detail);
        server_->replace_token(token ? std::string_view{*token} : std::string_view{});
        if (token) wipe(*token);
    }

    void await_signal() {
        signals_.async_wait([this](const std::error_code& error, int number) {
            if (error) return;
            if (number == SIGHUP) {
                spdlog::info("ignoring SIGHUP; restart the agent to change its settings");
                await_signal();
                return;
            }
            spdlog::info("stopping; containers keep running");
            node_->announce_restart();
            end(0, "");
        });
    }

    void end(int status, const std::string& why) {
        if (std::exchange(ending_, true)) return;
        status_ = status;
        if (!why.empty()) spdlog::error("{}", why);
        last_words_.expires_after(kLastWords);
        last_words_.async_wait([this](const std::error_code&) { loop_.stop(); });
    }

    AgentOptions options_;
    asio::io_context loop_{1};
    asio::signal_set signals_;
    asio::steady_timer last_words_{loop_};
    Alarm join_retry_{loop_};
    Starter starter_{loop_};
    Clock clock_;
    std::unique_ptr<http::HttpServer> server_;
    std::unique_ptr<Node> node_;
    std::unique_ptr<Features> features_;
    std::unique_ptr<Routes> routes_;
    std::shared_ptr<dns::Server> names_ = std::make_shared<dns::Server>();
    Faces faces_;
    int status_ = 0;
    bool ending_ = false;
};

// A shell grants 1024 descriptors; peers and callers together may be several thousand.
void take_descriptors() {
    constexpr rlim_t kEnough = 65'536;
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    const auto wanted = std::min(limit.rlim_max, kEnough);
    if (limit.rlim_cur >= wanted) return;
    limit.rlim_cur = wanted;
    (void)::setrlimit(RLIMIT_NOFILE, &limit);  // Without it, fewer are served at once.
}

}  // namespace

int run_agent(const AgentOptions& options, const MakeRuntime& make_containerd) {
    keep_large_pieces();
    spdlog::set_default_logger(
        std::make_shared<spdlog::logger>("", std::make_shared<spdlog::sinks::stderr_sink_mt>()));
    spdlog::set_pattern("%Y-%m-%dT%H:%M:%S.%e %l %v");
    spdlog::set_level(spdlog::level::from_str(options.log_level));
    spdlog::flush_on(spdlog::level::info);
    // A broken connection and a file at its limit are errors of the call, not the end.
    (void)std::signal(SIGPIPE, SIG_IGN);
    (void)std::signal(SIGXFSZ, SIG_IGN);
    take_descriptors();
    try {
        Process process{options};
        if (const auto started = process.start(make_containerd); !started) {
            spdlog::error("{}", started.error().detail);
            return 1;
        }
        return process.run();
    } catch (const std::exception& wrong) {
        spdlog::error("the agent cannot start, or stop in order: {}", wrong.what());
        return 1;
    }
}

}  // namespace shoal::host

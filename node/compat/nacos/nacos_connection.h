// One gRPC connection of a Nacos client: its set-up, its calls, its stream of pushes, and the
// detection of a silent client. Destroying it deregisters nothing.
#pragma once

#include "node/compat/nacos/nacos_payload.h"
#include "node/compat/nacos/nacos_requests.h"
#include "node/platform/http/grpc_connection.h"
#include "node/platform/sys/alarm.h"

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace shoal::host::nacos {

// Applies the access rules of a listener to a request. It either refuses, or calls `run` at once.
using Run = std::function<void(const FaceCall&)>;
using Admit = std::function<void(http::Request, const Respond&, const Run& run)>;

// Whether the node knows enough to list services. Clients would believe an incomplete list.
[[nodiscard]] bool is_ready(const Node& node);

class Connection {
public:
    struct Origin {
        Endpoint address{};
        Admit admit{};
        std::string refusal{};  // why the connection is not served; normally empty
    };

    Connection(asio::io_context& loop, Clients& clients, Origin origin);
    ~Connection();
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;

    // `closed` must destroy the connection.
    void start(std::shared_ptr<Pipe> pipe, std::function<void()> closed);
    void send_pushes();
    // Time is counted in these calls, so that a stalled agent does not take its clients for silent.
    void count_second();

private:
    void on_message(http::StreamId id, const std::string& method, const std::string& bytes);
    void on_stream_message(http::StreamId id, const std::string& type, const nlohmann::json& body);
    void on_call(http::StreamId id, const Payload& payload, const nlohmann::json& body);
    void run_call(http::StreamId id, const RequestType& type, const std::string& token,
                  const nlohmann::json& body);
    void reply(http::StreamId id, const char* type, const http::Response& result);
    [[nodiscard]] std::string refusal() const;
    // Acts with the client's last valid token. Returns false if that no longer allows the request.
    bool act_for_client(const char* method, const char* path, const Run& run);

    struct OpenCall {
        std::string request_id{};
        std::unique_ptr<Alarm> deadline{};
    };

    asio::io_context& loop_;
    Origin origin_;
    std::shared_ptr<Client> client_;
    std::shared_ptr<http::GrpcConnection> grpc_;
    std::map<http::StreamId, OpenCall> calls_;
    http::StreamId stream_ = 0;  // for pushes; 0 before the set-up
    std::string token_;
    unsigned seconds_ = 0;
    unsigned silent_seconds_ = 0;
    bool is_accepted_ = false;
    bool may_read_ = true;
    bool has_all_leases_ = true;
};

}  // namespace shoal::host::nacos

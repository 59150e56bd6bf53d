#include "node/compat/nacos/nacos_connection.h"

#include "node/host/router/answers.h"

#include <chrono>
#include <utility>

namespace shoal::host::nacos {
namespace {

using http::GrpcStatus;
using http::StreamId;
using nlohmann::json;

// Nacos' own error codes. Other errors have the status of the HTTP API.
constexpr int kNotServing = 300;
constexpr int kNoSuchConfiguration = 300;
constexpr int kUnknownConnection = 301;
constexpr int kUnknownType = 302;

constexpr std::chrono::seconds kCallDeadline{2};  // Clients change servers after 3 seconds.
constexpr unsigned kRenewalSeconds = 5;
constexpr unsigned kDetectionSeconds = 20;
constexpr unsigned kSilentSecondsMax = 25;

std::string request_id_in(const json& body) {
    constexpr std::size_t kRequestIdMax = 128;
    const auto id = body.find("requestId");
    return id != body.end() && id->is_string() ? id->get<std::string>().substr(0, kRequestIdMax)
                                               : "";
}

// The clients for Java, Python and Go each judge the result by a different field.
json response_fields(const http::Response& result) {
    auto out = json::parse(result.body);
    const bool is_success = result.status == 200;
    if (!is_success) {
        const auto& why = out.at("error");
        out = {{"message", why.value("message", "") + (why.contains("hint") ? "; " : "") +
                               why.value("hint", "")}};
    }
    const std::map<int, int> codes{{200, 0}, {401, 403}, {404, kNoSuchConfiguration}};
    out["resultCode"] = is_success ? 200 : 500;
    out["errorCode"] = codes.contains(result.status) ? codes.at(result.status) : result.status;
    out["success"] = is_success;
    return out;
}

http::Request equivalent_request(const char* method, const char* path, const Endpoint& from,
                                 const std::string& token) {
    return {.method = method,
            .path = std::string{"/nacos/v1/"} + path,
            .peer = http::TcpPeer{from},
            .token = token};
}

}  // namespace

// A node that restarts while all others are away settles only after its leases have expired.
bool is_ready(const Node& node) {
    if (node.member() == nullptr) return false;
    const auto& cluster = node.member()->cluster();
    return cluster.settled() || (cluster.is_alone() && cluster.view().facts.size() > 1);
}

Connection::Connection(asio::io_context& loop, Clients& clients, Origin origin)
    : loop_(loop), origin_(std::move(origin)), client_(std::make_shared<Client>(clients)) {}

Connection::~Connection() {
    client_->all.instances.forget(client_->id);
}

void Connection::start(std::shared_ptr<Pipe> pipe, std::function<void()> closed) {
    http::GrpcConnection::Events events{.message = std::bind_front(&Connection::on_message, this)};
    events.ended = [this](StreamId id) {
        if (id == stream_) return grpc_->close();
        if (!calls_.contains(id)) {
            grpc_->finish(id, GrpcStatus::InvalidArgument, "expected a request");
        }
    };
    events.closed = [this, closed = std::move(closed)] {
        if (client_->has_registered) {
            act_for_client("DELETE", "ns/instance", [this](const FaceCall& call) {
                client_->all.instances.release(call, client_->id);
            });
        }
        closed();
    };
    grpc_ = std::make_shared<http::GrpcConnection>(std::move(pipe), client_->all.buffered,
                                                   std::move(events));
    grpc_->start();
}

void Connection::send_pushes() {
    if (stream_ == 0 || !may_read_ || grpc_->is_congested()) return;
    const auto due = client_->watches.due(client_->all.subjects.version());
    if (due.empty()) return;
    may_read_ = act_for_client("GET", "ns/instance/list", [&](const FaceCall& call) {
        const auto time = client_->next_list_time();
        for (const auto& names : due) {
            if (grpc_->is_congested()) break;
            const auto payload = client_->watches.push(names, call.caller, time);
            if (payload) grpc_->send(stream_, *payload);
        }
    });
}

void Connection::count_second() {
    if (++silent_seconds_ > kSilentSecondsMax) return grpc_->close();
    if (silent_seconds_ == kDetectionSeconds) {
        grpc_->send(stream_, encode_payload("ClientDetectionRequest", R"({"requestId":"0"})"));
    }
    if (++seconds_ % kRenewalSeconds != 0 || !client_->has_registered) return;
    act_for_client("PUT", "ns/instance/beat", [this](const FaceCall& call) {
        has_all_leases_ = client_->all.instances.renew(call, client_->id);
    });
}

void Connection::on_message(StreamId id, const std::string& method, const std::string& bytes) {
    const bool is_call = method == "/Request/request";
    if (!is_call && method != "/BiRequestStream/requestBiStream") {
        return grpc_->finish(id, GrpcStatus::Unimplemented, "this port serves only Nacos clients");
    }
    const auto payload = decode_payload(bytes);
    const auto body = payload ? json::parse(payload->body, nullptr, false) : json{};
    if (!body.is_object()) {
        return grpc_->finish(id, GrpcStatus::InvalidArgument,
                             "expected a Payload with a JSON object");
    }
    if (is_call) {
        on_call(id, *payload, body);
    } else {
        on_stream_message(id, payload->type, body);
    }
    if (stream_ != 0) silent_seconds_ = 0;
    // Only a message proves that the leases were not removed because the client has ended.
    if (std::exchange(has_all_leases_, true)) return;
    act_for_client("POST", "ns/instance", [this](const FaceCall& call) {
        client_->all.instances.restore(call, client_->id);
    });
}

void Connection::on_stream_message(StreamId id, const std::string& type, const json& body) {
    if (id == stream_) {
        if (type != "ErrorResponse") client_->watches.acknowledge(request_id_in(body));
    } else if (type == "ConnectionSetupRequest" && stream_ == 0 && refusal().empty()) {
        stream_ = id;
        is_accepted_ = true;
    } else {
        grpc_->finish(id, GrpcStatus::InvalidArgument,
                      "expected one ConnectionSetupRequest, after a successful ServerCheckRequest");
    }
}

void Connection::on_call(StreamId id, const Payload& payload, const json& body) {
    // A call that its client has cancelled no longer counts as a stream, but it is still running.
    constexpr auto kOpenCallsMax = std::size_t{2} * http::GrpcConnection::kStreamsMax;
    if (calls_.contains(id) || calls_.size() >= kOpenCallsMax) return grpc_->close();
    calls_[id].request_id = request_id_in(body);
    const auto refuse = [&](int code, const std::string& why) {
        reply(id, "ErrorResponse", http::json_error(code, "", why));
    };
    if (payload.type == "ServerCheckRequest") {
        if (const auto why = refusal(); !why.empty()) return refuse(kNotServing, why);
        is_accepted_ = true;
        return reply(id, "ServerCheckResponse",
                     answer({{"connectionId", std::to_string(client_->id)}}));
    }
    // gRPC reconnects by itself after a restart, and the client must learn to register again.
    // Python's client takes a health check for passed if its error code is from 300 to 399.
    const bool is_health_check = payload.type == "HealthCheckRequest";
    if (!is_accepted_) {
        return refuse(is_health_check ? 500 : kUnknownConnection,
                      "this connection has not been set up");
    }
    if (is_health_check) return reply(id, "HealthCheckResponse", {.body = "{}"});
    const auto* type = find_request_type(payload.type);
    if (type == nullptr) {
        return refuse(kUnknownType, in_one_line(payload.type) + " is not supported");
    }
    run_call(id, *type, payload.token, body);
}

void Connection::run_call(StreamId id, const RequestType& type, const std::string& token,
                          const json& body) {
    const auto respond = [this, id, &type,
                          alive = std::weak_ptr{client_}](const http::Response& got) {
        if (!alive.expired()) reply(id, type.response, got);
    };
    auto& deadline = calls_.at(id).deadline;
    deadline = std::make_unique<Alarm>(loop_);
    deadline->set_in(kCallDeadline, [respond] {
        respond(error(Errc::Unavailable, "this node has not finished the request, and keeps trying",
                      "shoal status shows the problem; retry the request"));
    });
    auto request = equivalent_request(type.method, type.path, origin_.address, token);
    request.query = query_of(body);
    origin_.admit(std::move(request), respond, [&](const FaceCall& call) {
        if (call.caller.has_token) token_ = token;
        may_read_ = true;
        type.run(call, body, *client_);
    });
}

void Connection::reply(StreamId id, const char* type, const http::Response& result) {
    const auto call = calls_.extract(id);
    if (!call) return;
    auto fields = response_fields(result);
    fields["requestId"] = call.mapped().request_id;
    grpc_->send(id, encode_payload(type, answer(fields).body));
    grpc_->finish(id, GrpcStatus::Ok);
}

std::string Connection::refusal() const {
    return is_ready(client_->all.node) ? origin_.refusal
                                       : "this node is starting, or is in no cluster";
}

bool Connection::act_for_client(const char* method, const char* path, const Run& run) {
    bool is_allowed = false;
    const auto admitted = [&](const FaceCall& call) {
        is_allowed = true;
        contain("serving a Nacos client", [&] { run(call); });
        call.respond({});
    };
    origin_.admit(
        equivalent_request(method, path, origin_.address, token_), [](const http::Response&) {},
        admitted);
    return is_allowed;
}

}  // namespace shoal::host::nacos

#include "node/host/features/imports/docker_client.h"

#include "node/base/ascii.h"
#include "node/host/http/answer_parser.h"
#include "node/host/router/field_reader.h"
#include "node/host/sys/files.h"
#include "node/os/descriptor.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

namespace shoal::host {
namespace {

using nlohmann::json;

constexpr std::size_t kDockerResponseMax = 8U << 20U;  // enough for thousands of containers
// A parsed list or object takes far more memory than its text.
constexpr std::ptrdiff_t kDockerBracketsMax = 200'000;

Result<os::Descriptor> send_to_docker(const std::string& path, const std::string& target) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path) return fail(Errc::TooLarge, "the path is too long");
    path.copy(address.sun_path, path.size());
    os::Descriptor socket{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
    if (!socket.open() ||
        ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
        return fail(io_error("connecting to", "the socket"));
    }
    // The target has no API version, because no single version is accepted by all daemons.
    const auto request = "GET " + target + " HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n\r\n";
    if (::send(socket.get(), request.data(), request.size(), MSG_NOSIGNAL) < 0) {
        return fail(io_error("writing to", "the socket"));
    }
    return socket;
}

Result<http::Response> receive_from_docker(int socket, DockerClient::Deadline deadline) {
    http::AnswerParser parser{"GET", kDockerResponseMax};
    std::array<char, 16384> buffer{};
    while (true) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(
            deadline - std::chrono::steady_clock::now());
        if (left.count() <= 0) return fail(Errc::TimedOut, "Docker did not answer in time");
        pollfd readable{socket, POLLIN, 0};
        if (::poll(&readable, 1, static_cast<int>(left.count())) <= 0) continue;
        const auto count = ::recv(socket, buffer.data(), buffer.size(), 0);
        if (count < 0 && errno == EAGAIN) continue;
        if (count < 0) return fail(io_error("reading from", "the socket"));
        if (count == 0) return parser.finish();
        auto response = parser.push({buffer.data(), static_cast<std::size_t>(count)});
        if (response) return std::move(*response);
    }
}

const json& docker_list(FieldReader& object, std::string_view name) {
    const auto& list = object.value(name);
    if (!list.is_array() && !list.is_null()) object.refuse(name, "expected a list");
    return list;
}

DockerContainer read_docker_container(const json& item, std::string& problem) {
    FieldReader fields{item, problem};
    auto labels = fields.nested("Labels");
    DockerContainer container{.id = fields.text("Id"),
                              .state = fields.text("State"),
                              .project = labels.text("com.docker.compose.project"),
                              .directory = labels.text("com.docker.compose.project.working_dir"),
                              .service = labels.text("com.docker.swarm.service.name")};
    if (container.id.empty()) fields.refuse("Id", "it is missing");
    if (container.project.empty()) container.project = labels.text("com.docker.stack.namespace");
    container.name = container.id.substr(0, 12);
    for (const auto& name : fields.texts("Names")) {
        // The other names, such as "/web/db", are those of links.
        if (name.rfind('/') == 0) container.name = name.substr(1);
    }
    for (const auto& one : docker_list(fields, "Mounts")) {
        FieldReader mount{one, problem, "Mounts: "};
        if (!mount.flag("RW")) continue;
        container.writable_mounts.push_back({mount.text("Source"), mount.text("Name")});
    }
    return container;
}

Result<json> parse_docker_json(const std::string& text,
                               json::value_t type = json::value_t::object) {
    const auto is_bracket = [](char c) { return c == '[' || c == '{'; };
    if (std::ranges::count_if(text, is_bracket) > kDockerBracketsMax)
        return fail(Errc::Malformed, "the response has too many lists and objects");
    auto body = json::parse(text, nullptr, false);
    if (body.type() != type)
        return fail(Errc::Malformed, std::string{"expected a JSON "} + json(type).type_name());
    return body;
}

}  // namespace

Result<std::string> parse_docker_platform(const std::string& text) {
    const auto body = parse_docker_json(text);
    if (!body) return fail(body.error());
    std::string ignored;
    return FieldReader{*body, ignored}.nested("Platform").text("Name");
}

Result<std::vector<DockerContainer>> parse_docker_containers(const std::string& text) {
    const auto body = parse_docker_json(text, json::value_t::array);
    if (!body) return fail(body.error());
    std::vector<DockerContainer> all;
    std::string problem;
    for (const auto& item : *body) {
        all.push_back(read_docker_container(item, problem));
        if (!problem.empty()) return fail(Errc::Malformed, problem);
    }
    return all;
}

Result<DockerVolumes> parse_docker_volumes(const std::string& text) {
    const auto body = parse_docker_json(text);
    if (!body) return fail(body.error());
    DockerVolumes all;
    std::string problem;
    FieldReader fields{*body, problem};
    for (const auto& item : docker_list(fields, "Volumes")) {
        FieldReader volume{item, problem, "Volumes: "};
        auto options = volume.nested("Options");
        const bool is_bind = options.text("o").find("bind") != std::string::npos;
        all[volume.text("Name")] = is_bind ? options.text("device") : volume.text("Mountpoint");
    }
    if (!problem.empty()) return fail(Errc::Malformed, problem);
    all.erase("");  // A volume without a name would be taken for the source of every bind mount.
    return all;
}

Result<std::string> parse_docker_restart_policy(const std::string& text) {
    const auto body = parse_docker_json(text);
    if (!body) return fail(body.error());
    std::string problem;
    auto policy =
        FieldReader{*body, problem}.nested("HostConfig").nested("RestartPolicy").text("Name");
    if (!problem.empty()) return fail(Errc::Malformed, problem);
    return policy;
}

Error DockerClient::failure(const std::string& target, const std::string& problem,
                            Errc code) const {
    return {code, "GET " + target + " at " + socket_ + ": " + problem};
}

template <class Value>
Result<Value> DockerClient::get(const std::string& target,
                                Result<Value> (*parse)(const std::string&)) const {
    const auto socket = send_to_docker(socket_, target);
    if (!socket) return fail(failure(target, socket.error().detail, Errc::Unavailable));
    const auto response = receive_from_docker(socket->get(), deadline_);
    if (!response) return fail(failure(target, response.error().detail, Errc::Unavailable));
    if (response->status != 200) {
        return fail(failure(target, "status " + std::to_string(response->status),
                            response->status == 404 ? Errc::NotFound : Errc::Refused));
    }
    auto value = parse(response->body);
    if (!value) return fail(failure(target, value.error().detail));
    return value;
}

Result<void> DockerClient::identify() const {
    if (socket_.empty()) return fail(Errc::Unavailable, "dockerd has no UNIX socket");
    const auto platform = get("/version", parse_docker_platform);
    if (!platform) return fail(platform.error());
    if (*platform != "shoal") return {};
    return fail(Errc::Unavailable, socket_ + " is served by shoal, not by dockerd");
}

Result<std::vector<DockerContainer>> DockerClient::containers() const {
    return get("/containers/json?all=1", parse_docker_containers);
}

Result<DockerVolumes> DockerClient::volumes() const {
    return get("/volumes", parse_docker_volumes);
}

Result<bool> DockerClient::restarts_always(const std::string& id) const {
    const auto policy =
        get("/containers/" + url_escaped(id.substr(0, 64)) + "/json", parse_docker_restart_policy);
    if (!policy && policy.error().code != Errc::NotFound) return fail(policy.error());
    return policy && *policy == "always";
}

}  // namespace shoal::host

#include "node/host/features/imports/docker_client.h"

#include "node/api/json.h"
#include "node/base/ascii.h"
#include "node/host/router/field_reader.h"
#include "node/os/descriptor.h"
#include "node/platform/http/answer_parser.h"
#include "node/platform/sys/files.h"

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

Result<os::Descriptor> send_to_docker(const std::string& path, const std::string& line,
                                      const std::string& body) {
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
    const auto request =
        line + " HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n" +
        "Content-Type: application/json\r\nContent-Length: " + std::to_string(body.size()) +
        "\r\n\r\n" + body;
    if (::send(socket.get(), request.data(), request.size(), MSG_NOSIGNAL) < 0) {
        return fail(io_error("writing to", "the socket"));
    }
    return socket;
}

bool would_have_blocked(ssize_t count) {
    return count < 0 && errno == EAGAIN;
}

// Returns false if writing has failed. Without a sink, the body stays in the parser.
bool pass_body_on(http::AnswerParser& parser, std::ostream* sink) {
    return sink == nullptr || !(*sink << parser.take_body()).fail();
}

Result<http::Response> receive_from_docker(int socket, DockerClient::Deadline deadline,
                                           std::ostream* sink) {
    http::AnswerParser parser{"GET", kDockerResponseMax};
    std::array<char, 16384> buffer{};
    while (true) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(
            deadline - std::chrono::steady_clock::now());
        if (left.count() <= 0) return fail(Errc::TimedOut, "Docker did not answer in time");
        pollfd readable{socket, POLLIN, 0};
        if (::poll(&readable, 1, static_cast<int>(left.count())) <= 0) continue;
        const auto count = ::recv(socket, buffer.data(), buffer.size(), 0);
        if (would_have_blocked(count)) continue;
        if (count < 0) return fail(io_error("reading from", "the socket"));
        if (count == 0) return parser.finish();
        auto response = parser.push({buffer.data(), static_cast<std::size_t>(count)});
        if (response) return std::move(*response);
        if (!pass_body_on(parser, sink)) return fail(io_error("writing", "the archive"));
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
    if (labels.text("com.docker.compose.oneoff") != "True")
        container.compose_service = labels.text("com.docker.compose.service");
    container.number =
        parse_number<std::uint32_t>(labels.text("com.docker.compose.container-number")).value_or(1);
    container.name = container.id.substr(0, 12);
    for (const auto& name : fields.texts("Names")) {
        // The other names, such as "/web/db", are those of links.
        if (name.rfind('/') == 0) container.name = name.substr(1);
    }
    for (const auto& one : docker_list(fields, "Mounts")) {
        FieldReader mount{one, problem, "Mounts: "};
        container.mounts.push_back({mount.text("Source"), mount.text("Name"),
                                    mount.text("Destination"), mount.flag("RW")});
    }
    return container;
}

// The containerd store makes up an entry of RepoDigests for each tag. Since Docker 29.2, Identity
// has the repositories that the image was really pulled from or pushed to.
void read_image_origin(FieldReader& fields, std::string& problem, DockerDetails& out) {
    if (fields.value("Identity").is_object()) {
        auto identity = fields.nested("Identity");
        for (const auto& pull : docker_list(identity, "Pull")) {
            out.repo_digests.push_back(FieldReader{pull, problem}.text("Repository") + "@" +
                                       out.id);
        }
        return;
    }
    out.repo_digests = fields.texts("RepoDigests");
    if (fields.value("Descriptor").is_object())
        out.built_by = fields.nested("Config").nested("Labels").text("com.docker.compose.project");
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

Result<DockerDetails> parse_docker_details(const std::string& text) {
    const auto body = parse_docker_json(text);
    if (!body) return fail(body.error());
    std::string problem;
    FieldReader fields{*body, problem};
    auto host = fields.nested("HostConfig");
    auto options = fields.nested("Options");
    DockerDetails details{
        .restart_policy = host.nested("RestartPolicy").text("Name"),
        .restart_retries = host.nested("RestartPolicy").number("MaximumRetryCount", UINT32_MAX),
        .started = fields.nested("State").text("StartedAt"),
        .running = fields.nested("State").flag("Running"),
        .auto_remove = host.flag("AutoRemove"),
        .image_id = fields.text("Image"),
        .image_name = fields.nested("Config").text("Image"),
        .declared_volumes = fields.nested("Config").nested("Volumes").names(),
        .is_plain_volume =
            fields.text("Driver") == "local" &&
            (options.text("device").empty() || options.text("o").find("bind") != std::string::npos),
        .environment = fields.nested("Config").texts("Env"),
        .id = fields.text("Id"),
        .image_manifest = fields.nested("ImageManifestDescriptor").text("digest")};
    read_image_origin(fields, problem, details);
    for (const auto& manifest : docker_list(fields, "Manifests")) {
        details.manifests.push_back(FieldReader{manifest, problem}.text("ID"));
    }
    auto bindings = host.nested("PortBindings");
    for (const auto& port : bindings.names()) {
        for (const auto& binding : docker_list(bindings, port)) {
            details.host_ports.push_back(FieldReader{binding, problem}.text("HostPort"));
        }
    }
    if (!problem.empty()) return fail(Errc::Malformed, problem);
    return details;
}

Error DockerClient::failure(const std::string& request, const std::string& problem,
                            Errc code) const {
    return {code, request + " at " + socket_ + ": " + problem};
}

Result<std::string> DockerClient::call(const std::string& request, const std::string& body,
                                       std::ostream* sink) const {
    const auto socket = send_to_docker(socket_, request, body);
    if (!socket) return fail(failure(request, socket.error().detail, Errc::Unavailable));
    auto response = receive_from_docker(socket->get(), deadline_, sink);
    if (!response) return fail(failure(request, response.error().detail, Errc::Unavailable));
    // 304 means that the container has already started or stopped.
    if (response->status < 300 || response->status == 304) return std::move(response->body);
    auto problem = "status " + std::to_string(response->status);
    if (const auto told = parse_docker_json(response->body); told && told->contains("message"))
        problem += ": " + api::text_at(*told, "message").substr(0, 500);
    return fail(
        failure(request, problem, response->status == 404 ? Errc::NotFound : Errc::Refused));
}

template <class Value>
Result<Value> DockerClient::get(const std::string& target,
                                Result<Value> (*parse)(const std::string&)) const {
    const auto body = call("GET " + target);
    if (!body) return fail(body.error());
    auto value = parse(*body);
    if (!value) return fail(failure("GET " + target, value.error().detail));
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
    const auto details = inspect("containers", id.substr(0, 64));
    if (!details && details.error().code != Errc::NotFound) return fail(details.error());
    return details && details->restart_policy == "always";
}

Result<DockerDetails> DockerClient::inspect(const std::string& kind, const std::string& id) const {
    return get("/" + kind + "/" + url_escaped(id) + (kind == "volumes" ? "" : "/json"),
               parse_docker_details);
}

// In the containerd store, even an unchanged build gives the tag a new ID and drops the old one.
// Compose keeps the container, because its manifest is the same.
Result<DockerDetails> DockerClient::image_of(const DockerDetails& container) const {
    auto by_id = inspect("images", container.image_id);
    if (by_id || by_id.error().code != Errc::NotFound) return by_id;
    auto by_name = get("/images/" + url_escaped(container.image_name) + "/json?manifests=1",
                       parse_docker_details);
    const bool differs =
        by_name && std::ranges::count(by_name->manifests, container.image_manifest) == 0;
    return differs ? by_id : by_name;
}

Result<void> DockerClient::change(const std::string& id, const std::string& action,
                                  const std::string& body) const {
    const auto done = call("POST /containers/" + url_escaped(id) + "/" + action, body);
    return done ? Result<void>{} : fail(done.error());
}

Result<void> DockerClient::save_image(const std::string& id, std::ostream& archive) const {
    const auto end = call("GET /images/" + url_escaped(id) + "/get", {}, &archive);
    if (!end) return fail(end.error());
    if (!(archive << *end << std::flush)) return fail(io_error("writing", "the archive"));
    return {};
}

}  // namespace shoal::host

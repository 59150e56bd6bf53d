#include "node/images/registry/documents.h"

#include "node/base/ascii.h"
#include "node/images/registry/refusal.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

namespace shoal::host::registry {
namespace {

constexpr std::string_view kIndex = "application/vnd.oci.image.index.v1+json";
constexpr std::string_view kManifest = "application/vnd.oci.image.manifest.v1+json";
constexpr std::array<std::string_view, 4> kTypes{
    kIndex, kManifest, "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json"};
// The kind of manifest from before 2016. It is signed by the server, so its digest is not that of
// its bytes.
constexpr std::string_view kSchema1 = "application/vnd.docker.distribution.manifest.v1+";

std::string name_of(const Place& image) {
    return image.repository + ":" + image.tag;
}

std::unexpected<Trouble> too_old(const Answer& answer, const std::string& name) {
    return trouble(
        Why::Wrong,
        answer.server + ": " + name +
            " uses the obsolete schema 1 manifest format; rebuild the image and push it again");
}

// Counts as a pull where pulls are counted, so it comes second.
Outcome<oci::Descriptor> read_tag(Conversation& server, const std::string& path) {
    const auto name = name_of(server.visit().image);
    auto question = server.visit().question();
    question.headers = accepted_documents();
    question.body_max = oci::kDocumentMax;
    const auto answer = server.ask(path, std::move(question));
    if (!answer) return trouble(answer.error());
    if (answer->status != 200) return trouble(refusal(*answer, name));
    if (media_type(answer->headers.get("content-type")).starts_with(kSchema1)) {
        return too_old(*answer, name);
    }
    oci::Descriptor out{type_of_document(answer->body), oci::sha256(answer->body),
                        static_cast<std::int64_t>(answer->body.size())};
    if (out.media_type.empty()) {
        return trouble(Why::Wrong, answer->server + ": is not responding like a registry");
    }
    const auto said = answer->headers.get("docker-content-digest");
    if (oci::is_digest(said) && said != out.digest) {
        return trouble(Why::Wrong, answer->server + ": sends " + name +
                                       " with content that does not match its digest");
    }
    return out;
}

}  // namespace

std::vector<std::string> accepted_documents() {
    std::vector<std::string> out;
    for (const auto type : kTypes) {
        out.push_back("Accept: " + std::string{type});
    }
    out.emplace_back("Accept: */*");
    return out;
}

bool is_document_type(std::string_view media_type) {
    return std::find(kTypes.begin(), kTypes.end(), media_type) != kTypes.end();
}

std::string type_of_document(std::string_view document) {
    const auto parsed = nlohmann::json::parse(document, nullptr, false);
    if (!parsed.is_object()) return {};
    const auto said = parsed.find("mediaType");
    if (said != parsed.end() && said->is_string() &&
        is_document_type(said->get_ref<const std::string&>())) {
        return said->get<std::string>();
    }
    if (parsed.contains("manifests")) return std::string{kIndex};
    return std::string{parsed.contains("config") && parsed.contains("layers") ? kManifest : ""};
}

Outcome<oci::Descriptor> ask_for_tag(Conversation& server) {
    const auto& image = server.visit().image;
    const auto path = "manifests/" + image.tag;
    auto question = server.visit().question();
    question.method = Question::Method::Head;
    question.headers = accepted_documents();
    const auto answer = server.ask(path, std::move(question));
    if (!answer) return trouble(answer.error());
    // The reason for a 403, such as an expired token, is in the body, which HEAD does not get.
    if (answer->status == 405 || answer->status == 403) return read_tag(server, path);
    if (answer->status != 200) return trouble(refusal(*answer, name_of(image)));

    const auto type = media_type(answer->headers.get("content-type"));
    const auto digest = answer->headers.get("docker-content-digest");
    if (type.starts_with(kSchema1)) return too_old(*answer, name_of(image));
    if (!oci::is_digest(digest) || !is_document_type(type)) return read_tag(server, path);
    const auto size = parse_number(answer->headers.get("content-length")).value_or(0);
    if (size > oci::kDocumentMax) {
        return trouble(Why::Wrong, answer->server + ": " + name_of(image) +
                                       " is announced as a manifest of " + std::to_string(size) +
                                       " bytes; the limit is 4 MiB");
    }
    return oci::Descriptor{type, std::string{digest}, static_cast<std::int64_t>(size)};
}

}  // namespace shoal::host::registry

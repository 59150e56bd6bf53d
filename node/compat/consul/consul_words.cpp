#include "node/compat/consul/consul_words.h"

#include "node/api/quantities.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/compat/consul/consul_contact.h"

#include <algorithm>
#include <utility>

namespace shoal::host::consul {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kWaitMost{60'000};  // clients take an early answer for what it is

Contact contact_at(const Node& node) {
    const auto& cluster = node.member()->cluster();
    const auto& peers = cluster.view().peers;
    const bool all_answer = std::all_of(peers.begin(), peers.end(), [](const auto& peer) {
        return peer.second.standing == Standing::Alive || peer.second.standing == Standing::Left;
    });
    return all_answer ? Contact{} : contact_of(cluster.membership().members(), node.clock().now());
}

void read_now(const Node& node, const MakeResponse& make, std::uint64_t index, bool consistent,
              const Directory::Respond& respond) {
    const auto contact = contact_at(node);
    const auto with_headers = [contact, index, respond](http::Response out) {
        out.headers["X-Consul-Index"] = std::to_string(index);
        out.headers["X-Consul-KnownLeader"] = contact.reaches_half ? "true" : "false";
        out.headers["X-Consul-LastContact"] = std::to_string(contact.last.count());
        respond(std::move(out));
    };
    if (!consistent || contact.reaches_half) return make(with_headers);
    with_headers(plain(500,
                       "No cluster leader: this node reaches fewer than half of the members, "
                       "so its data may be old; ask another node, or omit ?consistent"));
}

}  // namespace

std::optional<milliseconds> parse_wait(const std::string& text) {
    // Clients write "never" as ten years or more.
    const auto out = api::parse_duration(text, std::chrono::days{36'500});
    // Zero selects the default, so a fraction of a millisecond must not become zero.
    const bool is_zero = text.find_first_of("123456789") == std::string::npos;
    return out && !is_zero ? std::max(*out, milliseconds{1}) : out;
}

std::string single_slashes(std::string path) {
    const auto both = [](char a, char b) { return a == '/' && b == '/'; };
    path.erase(std::unique(path.begin(), path.end(), both), path.end());
    return path;
}

std::string text_of(const nlohmann::json& body) {
    return body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

http::Response to_response(const nlohmann::json& body) {
    return {.body = text_of(body)};
}

http::Response plain(int status, std::string text) {
    return {.status = status, .content_type = "text/plain", .body = std::move(text)};
}

std::optional<bool> parse_switch(const std::string& text) {
    return text.empty() ? std::optional{true} : parse_bool(text);
}

bool is_on(const FaceCall& call, const std::string& name) {
    return call.has(name) && parse_switch(call.word(name)).value_or(true);
}

bool is_default_scope(const std::string& name) {
    return name.empty() || name == "default";
}

void answer_when_new(const FaceCall& call, const Changes::Prefixes& prefixes, MakeResponse make,
                     std::uint64_t modify_index, std::function<std::uint64_t()> index_of) {
    auto& changes = call.node.changes();
    if (!index_of) index_of = [&changes, prefixes] { return changes.last(prefixes); };
    const auto now = index_of();
    const auto seen = parse_number<std::uint64_t>(call.word("index")).value_or(0);
    const auto asked = call.has("wait") ? parse_wait(call.word("wait")) : kWaitMost;
    if (!asked) {
        return call.respond(plain(400, "Invalid wait time: expected a duration, as 30s or 1m30s"));
    }
    const bool consistent = is_on(call, "consistent");
    // A number of another node says nothing here: the client hears at once which is ours.
    if (seen == 0 || (seen != now && seen != modify_index)) {
        return read_now(call.node, make, now, consistent, call.respond);
    }
    const auto wait = asked->count() == 0 ? kWaitMost : std::min(*asked, kWaitMost);
    changes.await(prefixes, changes.last(prefixes), wait,
                  [&node = call.node, index_of = std::move(index_of), make = std::move(make),
                   consistent, respond = call.respond] {
                      if (node.member() == nullptr) return;  // It has left its cluster.
                      read_now(node, make, index_of(), consistent, respond);
                  });
}

}  // namespace shoal::host::consul

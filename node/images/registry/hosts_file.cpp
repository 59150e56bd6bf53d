#include "node/images/registry/hosts_file.h"

#include "node/base/ascii.h"
#include "node/images/registry/server_url.h"
#include "node/images/registry/toml.h"
#include "node/platform/http/text.h"

#include <algorithm>
#include <filesystem>
#include <utility>

namespace shoal::host::registry {
namespace {

// One table of the file: a mirror, or what stands at its top for `server`.
class Entry {
public:
    Entry(const toml::table& table, std::string file) : table_(table), file_(std::move(file)) {}

    Result<Endpoint> read(std::string_view address) {
        const auto* overriding = table_.get("override_path");
        const bool as_it_is = overriding != nullptr && overriding->value_or(false);
        if (!address.empty()) {
            auto url = parse_server(address, as_it_is);
            if (!url) return fail(Errc::Malformed, where(table_) + url.error().detail);
            out_ = std::move(*url);
        }
        const auto* skip = table_.get("skip_verify");
        out_.identity.anybody = skip != nullptr && skip->value_or(false);
        auto done = read_capabilities();
        if (done) done = read_authorities();
        if (done) done = read_client();
        if (done) done = read_headers();
        if (done) done = read_time();
        if (!done) return fail(done.error());
        return std::move(out_);
    }

private:
    std::string where(const toml::node& node) const {
        return file_ + ":" + std::to_string(node.source().begin.line) + ": ";
    }

    std::unexpected<Error> wrong(const toml::node& node, const std::string& why) const {
        return fail(Errc::Malformed, where(node) + why);
    }

    // A text, or a list of them.
    Result<std::vector<std::string>> texts(const toml::node& node, const std::string& name) const {
        if (const auto* text = node.as_string()) return std::vector{text->get()};
        const auto* list = node.as_array();
        std::vector<std::string> out;
        if (list == nullptr)
            return wrong(node, "'" + name + "' must be a string or a list of strings");
        for (const auto& part : *list) {
            const auto* text = part.as_string();
            if (text == nullptr)
                return wrong(part, "'" + name + "' contains a value that is not a string");
            out.push_back(text->get());
        }
        return out;
    }

    std::string path(const std::string& text) const {
        return text.empty() ? text : std::filesystem::path{file_}.replace_filename(text).string();
    }

    Result<void> read_capabilities() {
        const auto* node = table_.get("capabilities");
        if (node == nullptr) return {};
        const auto names = texts(*node, "capabilities");
        if (!names) return fail(names.error());
        if (names->empty()) return {};
        out_.pulls = out_.resolves = false;
        for (const auto& name : *names) {
            const auto known = lower(name);
            out_.pulls |= known == "pull";
            out_.resolves |= known == "resolve";
            if (known != "pull" && known != "resolve" && known != "push" && known != "referrers") {
                return wrong(*node,
                             "unknown capability '" + name +
                                 "'; valid capabilities are pull, resolve, push and referrers");
            }
        }
        return {};
    }

    Result<void> read_authorities() {
        const auto* node = table_.get("ca");
        if (node == nullptr) return {};
        auto files = texts(*node, "ca");
        if (!files) return fail(files.error());
        for (const auto& file : *files) {
            out_.identity.authorities.push_back(path(file));
        }
        return {};
    }

    // A file with certificate and key, a list of such, or a list of pairs. One is shown: the first.
    Result<void> read_client() {
        const auto* node = table_.get("client");
        if (node == nullptr) return {};
        const auto* list = node->as_array();
        if (list != nullptr && list->empty()) return {};
        const auto& first = list == nullptr ? *node : *list->get(0);
        const auto files = texts(first, "client");
        if (!files) return fail(files.error());
        const std::size_t most = first.is_array() ? 2 : 1;
        if (files->size() != most) {
            return wrong(first, "each pair in 'client' must have exactly two files");
        }
        out_.identity.certificate = path(files->front());
        if (most == 2) out_.identity.key = path(files->back());
        return {};
    }

    Result<void> read_headers() {
        const auto* node = table_.get("header");
        if (node == nullptr) return {};
        const auto* table = node->as_table();
        if (table == nullptr) return wrong(*node, "'header' must be a table of names and values");
        for (const auto& [key, value] : *table) {
            const std::string name{key.str()};
            const auto values = texts(value, name);
            if (!values) return fail(values.error());
            for (const auto& text : *values) {
                const bool plain = std::none_of(text.begin(), text.end(), [](char c) {
                    return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
                });
                if (!plain || !http::is_lower_token(lower(name))) {
                    return wrong(value, "'" + name + "' cannot be a header with that value");
                }
                out_.headers.push_back(name + ": " + text);
            }
        }
        return {};
    }

    Result<void> read_time() {
        const auto* node = table_.get("dial_timeout");
        if (node == nullptr) return {};
        const auto* text = node->as_string();
        out_.connect_in = parse_duration(text == nullptr ? std::string{} : text->get());
        if (!out_.connect_in)
            return wrong(*node, "'dial_timeout' must be a duration such as \"10s\"");
        return {};
    }

    const toml::table& table_;
    std::string file_;
    Endpoint out_{};
};

// The tables of `host` as they stand in the file; the parser sorts them by name.
std::vector<std::pair<std::string, const toml::table*>> in_order(const toml::table& hosts) {
    std::vector<std::pair<std::string, const toml::table*>> out;
    for (const auto& [name, node] : hosts) {
        if (const auto* table = node.as_table()) out.emplace_back(name.str(), table);
    }
    std::stable_sort(out.begin(), out.end(), [](const auto& a, const auto& b) {
        return a.second->source().begin < b.second->source().begin;
    });
    return out;
}

}  // namespace

Result<std::vector<Endpoint>> parse_hosts(std::string_view text, const std::string& file) {
    const auto parsed = toml::parse(text);
    if (!parsed) {
        const auto& error = parsed.error();
        return fail(Errc::Malformed, file + ":" + std::to_string(error.source().begin.line) + ": " +
                                         std::string{error.description()});
    }
    const auto& top = parsed.table();
    std::vector<Endpoint> out;
    if (const auto* hosts = top.get("host")) {
        if (!hosts->is_table()) {
            return fail(Errc::Malformed,
                        file + ": 'host' must consist of tables: [host.\"https://...\"]");
        }
        for (const auto& [address, table] : in_order(*hosts->as_table())) {
            auto mirror = Entry{*table, file}.read(address);
            if (!mirror) return fail(mirror.error());
            out.push_back(std::move(*mirror));
        }
    }
    const auto* server = top.get("server");
    if (server != nullptr && !server->is_string()) {
        return fail(Errc::Malformed, file + ": 'server' must be a string: \"https://...\"");
    }
    auto last = Entry{top, file}.read(server == nullptr ? "" : server->as_string()->get());
    if (!last) return fail(last.error());
    last->registry = true;
    out.push_back(std::move(*last));
    return out;
}

}  // namespace shoal::host::registry

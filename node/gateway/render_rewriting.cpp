#include "node/gateway/render_rewriting.h"

#include "node/base/ascii.h"
#include "node/gateway/text.h"

#include <algorithm>

namespace shoal::gateway {
namespace {

std::string without_final_slashes(const std::string& text) {
    return text.substr(0, text.find_last_not_of('/') + 1);
}

class Rewriter {
public:
    // Each rule applies only under `condition`.
    Rewriter(const job::Route& route, const std::string& condition, Lines& out)
        : route_(route),
          prefix_(route.strip_path ? without_final_slashes(route.path) : ""),
          when_(" if " + condition),
          out_(out) {}

    void render() {
        if (route_.rewrite_redirects) rewrite_redirects();
        if (!prefix_.empty()) strip_path();
        set_headers("http-request", route_.request_headers);
        set_headers("http-after-response", route_.response_headers);
        if (!route_.redirect.empty()) redirect();
    }

private:
    [[nodiscard]] std::string escaped_prefix() const {
        return url_escaped(prefix_, "-._~/!$&'()+,=:@");
    }

    void redirect_path(const std::string& path, const std::string& location) {
        out_.request("redirect location ", literal(location), "%[var(req.query)] code 308", when_,
                     " { var(txn.path),hex -m str ", hex(path), " }");
    }

    void rewrite_redirects() {
        redirect_path(prefix_, escaped_prefix() + "/");
        const auto prefix = literal(escaped_prefix());
        out_.add("http-response replace-header location '^(/([^/].*)?)$' '", prefix, "\\1'", when_);
        out_.add("http-response replace-header location '^(https?://[^/]+)(.*)$' '\\1", prefix,
                 "\\2'", when_,
                 " { res.fhdr(location),field(3,/),field(1,:),lower,strcmp(txn.host) eq 0 }");
    }

    // It refuses a spelling in which the prefix ends elsewhere than in txn.path. Otherwise
    // "/api%2Fx/admin" would reach the replica as "/admin", without the guards of "/api/admin".
    void strip_path() {
        out_.request("normalize-uri path-strip-dot", when_);
        if (route_.prefix) {
            out_.request("deny deny_status 400", when_, " !{ path,regsub(^/+,/),lower,hex -m beg ",
                         hex(lower(escaped_prefix())), " }");
            out_.request("set-path /%[path,regsub(^/+,/),bytes(", escaped_prefix().size(),
                         "),ltrim(/)]", when_);
        } else {
            const auto segments = static_cast<std::uint64_t>(std::ranges::count(prefix_, '/'));
            out_.request("deny deny_status 400", when_, " { path -i -m reg '^(/+[^/]+){0,",
                         segments - 1, "}/+(;|[^/]*%2f)' }");
            out_.request("set-path '/%[path,regsub(\"^(/+[^/]+){", segments, "}/*\",)]'", when_);
        }
        out_.request("set-header x-forwarded-prefix ", literal(prefix_), when_);
    }

    void set_headers(const char* phase, const std::map<std::string, std::string>& headers) {
        for (const auto& [name, value] : headers) {
            if (value.empty()) {
                out_.add(phase, " del-header ", name, when_);
            } else {
                out_.add(phase, " set-header ", name, " ", literal(value), when_);
            }
        }
    }

    void redirect() {
        const auto& url = route_.redirect;
        // Nothing is left of the route's own path, so nothing is appended to the URL's.
        if (route_.strip_path && std::ranges::count(url, '/') > 2) redirect_path(route_.path, url);
        out_.request("redirect prefix ", literal(without_final_slashes(url)), " code 308", when_);
    }

    const job::Route& route_;
    std::string prefix_;  // the part of the path that is removed
    std::string when_;
    Lines& out_;
};

std::string rewriting_rules(const job::Route& route) {
    Lines out;
    Rewriter{route, "TRUE", out}.render();
    return out.text();
}

}  // namespace

bool rewrites_by_version(const Entry& entry) {
    return entry.route.is_proxied() && entry.versions.size() == 2 &&
           rewriting_rules(entry.versions.front()) != rewriting_rules(entry.versions.back());
}

void render_rewriting(const Entry& entry, Lines& out) {
    const job::Route& first = entry.versions.empty() ? entry.route : entry.versions.front();
    if (!rewrites_by_version(entry)) return Rewriter{first, "TRUE", out}.render();
    Rewriter{first, "{ var(txn.earlier) -m found }", out}.render();
    Rewriter{entry.versions.back(), "!{ var(txn.earlier) -m found }", out}.render();
}

}  // namespace shoal::gateway

// Turns one request into entries of the audit log: allow() notes what the request changes, and the
// response gives the result.
#pragma once

#include "node/host/core/access.h"
#include "node/host/core/audit_log.h"
#include "node/platform/http/message.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {

class RequestAudit {
public:
    RequestAudit(std::weak_ptr<AuditLog> log, const Caller& caller, const http::Request& request);
    // Records the changes of a request that was never answered.
    ~RequestAudit();
    RequestAudit(const RequestAudit&) = delete;
    RequestAudit& operator=(const RequestAudit&) = delete;
    RequestAudit(RequestAudit&&) = delete;
    RequestAudit& operator=(RequestAudit&&) = delete;

    // `path` is the object's path in shoal's own API. Reads and immediate repeats are ignored.
    void note(std::string_view verb, const std::string& path);

    // Records the noted changes. Without any, it records a refusal or the read of a token.
    void finish(int status);

    // Returns a function that records the result of work that continues after the response. Call it
    // before finish().
    [[nodiscard]] std::function<void(const std::string& object, int status)> later(
        std::string action) const;

private:
    std::weak_ptr<AuditLog> log_;  // empty after finish()
    AuditEntry request_;
    std::vector<std::pair<std::string, std::string>> changes_;  // verb and path
};

// Sets `caller.audit`, and returns a function that records the result and then calls `respond`.
[[nodiscard]] std::function<void(http::Response)> audited(
    const std::shared_ptr<AuditLog>& log, Caller& caller, const http::Request& request,
    std::function<void(http::Response)> respond);

// Returns a function that records the requests which a listener denies before they have a caller.
[[nodiscard]] std::function<void(const http::Request&, int)> auditing_refusals(
    std::weak_ptr<AuditLog> log, std::string face);

}  // namespace shoal::host

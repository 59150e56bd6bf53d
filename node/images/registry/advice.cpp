#include "node/images/registry/advice.h"

#include "node/api/default_registry.h"

namespace shoal::host::registry {
namespace {

std::string login_advice(const Trouble& trouble, const Visit& visit, bool insecure) {
    const auto& host = visit.endpoint.registry ? visit.image.host : visit.endpoint.host;
    const auto command = std::string{"shoal login "} + (insecure ? "--insecure " : "") + host;
    const bool limited = trouble.why == Why::Busy || trouble.why == Why::Limited;
    if (!visit.login) {
        return std::string{"no login was sent"} +
               (limited ? ", and a login may raise the limit: " : ": ") + command;
    }
    const auto& user = visit.login->user;
    const auto login = user.empty() ? "the login" : "the login of " + user;
    if (!visit.login_sent) return limited ? "" : "it did not ask for " + login;
    auto sent = login + " was sent";
    if (limited) return sent;
    // A login that comes with a request takes precedence, so `shoal login` alone would not help.
    if (visit.login->from_request) {
        return sent + " with the request; to replace it: docker login " + host +
               ", or docker logout " + host + " and " + command;
    }
    return sent + "; to replace it: " + command;
}

}  // namespace

std::string advice_for(const Trouble& trouble, const Visit& visit, const Asking& asking) {
    const auto& image = visit.image;
    const bool logs_in = image.repository.empty();
    const auto& endpoint = visit.endpoint;
    if (trouble.remedy == Remedy::Insecure && endpoint.registry && !endpoint.identity.anybody) {
        const auto login = "shoal login --insecure " + image.host;
        return "if it speaks plain HTTP: " +
               (logs_in ? login : "shoal pull --insecure " + asking.image_name + ", or " + login);
    }
    if (trouble.remedy != Remedy::Login || logs_in) return {};
    auto out = login_advice(trouble, visit, asking.insecure && endpoint.registry);
    // An image that was built locally has a name of the default registry, which refuses strangers.
    const bool may_be_local = trouble.why == Why::Absent && image.host == api::kDefaultRegistry;
    if (may_be_local && !asking.last_resort.empty()) out += "; " + asking.last_resort;
    return out;
}

}  // namespace shoal::host::registry

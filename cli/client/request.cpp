#include "cli/client/request.h"

namespace shoal::cli {

Request bare_request(const api::Operation& operation, const std::string& name,
                     const api::Table& query) {
    return {.method = operation.method,
            .path = operation.path_for(url_escaped(name)),
            .query = api::write_query(query),
            .upgrade = std::string{operation.options.protocol}};
}

void set_body(Request& request, const api::Table& body) {
    request.body.emplace(body.write());
}

}  // namespace shoal::cli

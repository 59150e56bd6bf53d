#include "cli/client/responses.h"

#include "cli/text/text.h"

namespace shoal::cli {

Outcome<Job> fetch_job(Client& client, const std::string& name, const std::string& wanted) {
    return received<Job>(client.call({.wanted = wanted, .path = "/v1/jobs/" + url_escaped(name)}));
}

Outcome<std::vector<JobLine>> fetch_jobs(Client& client, const std::string& wanted) {
    return received_list<JobLine>(client.call({.wanted = wanted, .path = "/v1/jobs"}));
}

Outcome<std::vector<Replica>> fetch_slots(Client& client, const std::string& wanted) {
    return received_list<Replica>(client.call({.wanted = wanted, .path = "/v1/slots"}));
}

Outcome<std::vector<ClusterNode>> fetch_nodes(Client& client, const std::string& wanted) {
    return received_list<ClusterNode>(client.call({.wanted = wanted, .path = "/v1/nodes"}));
}

Outcome<std::vector<Volume>> fetch_volumes(Client& client, const std::string& wanted) {
    return received_list<Volume>(client.call({.wanted = wanted, .path = "/v1/volumes"}));
}

Outcome<Received<api::NodeDetails>> fetch_node(Client& client, const std::string& name,
                                               const std::string& wanted) {
    return received<Received<api::NodeDetails>>(
        client.call({.wanted = wanted, .path = "/v1/nodes/" + url_escaped(name)}));
}

Outcome<Status> fetch_status(Client& client, const std::string& wanted) {
    return received<Status>(client.call({.wanted = wanted, .path = "/v1/status"}));
}

}  // namespace shoal::cli

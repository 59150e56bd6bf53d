#include "cli/client/responses.h"

namespace shoal::cli {

Outcome<Job> fetch_job(Client& client, const std::string& name, const std::string& wanted) {
    return client.call(api::kShowJob, {wanted, name});
}

Outcome<std::vector<JobLine>> fetch_jobs(Client& client, const std::string& wanted) {
    return client.call(api::kListJobs, {wanted});
}

Outcome<std::vector<Replica>> fetch_slots(Client& client, const std::string& wanted) {
    return received_list<Replica>(client.call(request_for(api::kListSlots, {wanted})));
}

Outcome<std::vector<ClusterNode>> fetch_nodes(Client& client, const std::string& wanted) {
    return client.call(api::kListNodes, {wanted});
}

Outcome<std::vector<Volume>> fetch_volumes(Client& client, const std::string& wanted) {
    return client.call(api::kListVolumes, {wanted});
}

Outcome<Received<api::NodeDetails>> fetch_node(Client& client, const std::string& name,
                                               const std::string& wanted) {
    return client.call(api::kShowNode, {wanted, name});
}

Outcome<Status> fetch_status(Client& client, const std::string& wanted) {
    return client.call(api::kShowStatus, {wanted});
}

}  // namespace shoal::cli

// Responses as the structs of node/api/responses, and the requests for the common ones.
#pragma once

#include "cli/client/client.h"
#include "node/api/responses/progress.h"
#include "node/api/responses/volumes.h"

namespace shoal::cli {

// A response together with the JSON that it was read from. `-o json` prints that JSON, so it also
// shows the fields of a newer agent. A change of one does not change the other.
template <class T>
struct Received : T {
    Received() = default;

    explicit Received(Json sent) : T(api::read_response<T>(sent)), json(std::move(sent)) {}

    Json json{};  // null if nothing was received
};

using Job = Received<api::JobDetails>;
using JobLine = Received<api::JobLine>;
using Replica = Received<api::JobSlot>;
using ClusterNode = Received<api::Node>;
using Status = Received<api::Status>;
using Drain = Received<api::Drain>;
using Volume = Received<api::Volume>;
using api::or_empty;

template <class T>
[[nodiscard]] std::vector<T> read_list(Json list) {
    std::vector<T> out;
    for (auto& item : list) {
        if (item.is_object()) out.emplace_back(std::move(item));
    }
    return out;
}

template <class T>
[[nodiscard]] Outcome<T> received(Outcome<Answer> answer) {
    if (!answer) return failed(answer.error());
    return T(std::move(answer->body));
}

template <class T>
[[nodiscard]] Outcome<std::vector<T>> received_list(Outcome<Answer> answer) {
    if (!answer) return failed(answer.error());
    return read_list<T>(std::move(answer->body));
}

// One field of each item, as in `column(nodes, &api::Node::name)`.
template <class Field, class Owner>
[[nodiscard]] std::vector<Field> column(const auto& items, Field Owner::*field) {
    std::vector<Field> out;
    for (const auto& item : items) {
        out.push_back(item.*field);
    }
    return out;
}

template <class T>
[[nodiscard]] Json json_of(const std::vector<T>& items) {
    return column(items, &T::json);
}

// The value of a key, or an empty one.
template <class T>
[[nodiscard]] T value_in(const std::map<std::string, T>& map, const std::string& key) {
    const auto found = map.find(key);
    return found == map.end() ? T{} : found->second;
}

// `wanted` is that of Request.
Outcome<Job> fetch_job(Client& client, const std::string& name, const std::string& wanted = {});
Outcome<std::vector<JobLine>> fetch_jobs(Client& client,
                                         const std::string& wanted = "list the jobs");
Outcome<std::vector<Replica>> fetch_slots(Client& client, const std::string& wanted);
Outcome<std::vector<ClusterNode>> fetch_nodes(Client& client,
                                              const std::string& wanted = "list the nodes");
Outcome<std::vector<Volume>> fetch_volumes(Client& client,
                                           const std::string& wanted = "list the volumes");
Outcome<Received<api::NodeDetails>> fetch_node(Client& client, const std::string& name,
                                               const std::string& wanted);
Outcome<Status> fetch_status(Client& client, const std::string& wanted);

}  // namespace shoal::cli

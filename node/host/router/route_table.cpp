#include "node/host/router/route_table.h"

#include "node/host/features/images/image_routes.h"
#include "node/host/features/images/login_routes.h"
#include "node/host/features/images/upload_routes.h"
#include "node/host/features/jobs/job_routes.h"
#include "node/host/features/nodes/cluster_routes.h"
#include "node/host/features/nodes/forget_route.h"
#include "node/host/features/replicas/exec_routes.h"
#include "node/host/features/replicas/log_routes.h"
#include "node/host/features/replicas/stats_route.h"
#include "node/host/features/services/service_routes.h"
#include "node/host/features/values/value_routes.h"
#include "node/host/features/volumes/volume_routes.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kShapes = std::to_array<Shape>({
    {"Error", "error:Trouble"},
    {"Trouble", "code:text message:text hint?:text"},
    {"Written", "generation:number acked:number wanted:number missing:[text] submission:text"},
    {"Resources", "cpus:number memory:number"},

    {"Event", "sequence:number at:text kind:text subject:text text:text"},
    {"Seed", "address:text error:text rejected:flag"},
    {"Absent", "name:text standing:text standing_s:number"},
    {"LoneImage", "image:text node:text"},
    {"SharedPort", "port:text job:text reach:text detail:text"},
    {"Network", "subnet:text tunnel:text tunnel_port:number ports:[SharedPort]"},
    {"Link", "standing:text standing_s:number answer:text heard_s:number|null rtt_ms:number|null udp_blocked:text tcp_blocked:text local_health:number announced:flag way?:text way_detail?:text"},
    {"LinkTo", "Link id:text calls_from:text"},
    {"Vote", "witness:text found:text"},
    {"Verdict", "accuser:text votes:[Vote]"},
    {"Node", "Link name:text id:text self:flag address:text zone:text labels:{text} version:text level:number counts_for_level:flag incarnation:number draining:flag capacity:Resources committed:Resources replicas:number runtime:flag routes:flag privileged:flag binds:[text] detail:text verdict:Verdict|null"},
    {"NodeSlot", "job:text index:number state:text epoch:number restarts:number detail:text"},

    {"JobLine", "name:text image:text mode:text replicas:number healthy:number pending:number ports:[text] generation:number conflict:flag sealed?:flag"},
    {"Losing", "author:text at:text deleted:flag"},
    {"Release", "wanted:number updated:number healthy:number steady:flag"},
    {"Replica", "state:text node:text epoch:number restarts:number since:text detail:text ports:[number] health:text check_failures:number check_output:text address?:text exit_code?:number"},
    {"Slot", "Replica index:number of?:text outdated?:flag successor?:Replica last_node?:text"},
    {"JobSlot", "Slot job:text"},
    {"EndingSlot", "job:text index:number node:text standing:text reachable:flag state:text since:text detail:text of?:text"},
    {"Pending", "index:number sentence:text of?:text"},
    {"Bid", "node:text bids:flag price:number reasons:[text] age_s:number"},
    {"Usage", "job:text index:number epoch:number cpu_ns:number memory_bytes:number memory_limit_bytes:number processes:number received_bytes:number sent_bytes:number read_bytes:number written_bytes:number"},

    {"Stream", "slot:number epoch:number stream:text"},
    {"LogLine", "Stream at:text text:text text_base64?:text partial?:flag"},
    {"LogGap", "Stream bytes:number"},
    {"LoggedContainer", "slot:number epoch:number live:flag stdout_bytes:number stderr_bytes:number written:text attached?:Attachment"},
    {"Attachment", "run:text state:text"},

    {"Door", "port:number protocol:text at:number published:flag"},
    {"Check", "kind:text target?:text every_ms?:number|text timeout_ms?:number|text drop_after_ms?:number|text"},
    {"Instance", "replica:text node:text zone:text address:text ports:[Door] answers:flag state:text since:text tags:[text] labels:{text} weight:number detail:text"},
    {"Service", "name:text plain_name:text registered:flag labels:{text} instances:[Instance]"},

    {"Volume", "name:text volume:text index:number node:text standing:text holder:flag used:flag since:text job:text slots:[text] path?:text size?:number size_is_whole?:flag"},

    {"Image", "name:text digest:text size:number nodes:[text] jobs:[text] at?:text from_registry?:flag"},
    {"LoadedImage", "name:text digest:text size:number"},
    {"DiskUse", "node:text bytes:number"},
    {"Login", "user?:text password?:text identity_token?:text"},

    {"ValueFacts", "key:text generation:number author:text at:text conflict:flag"},
    {"PastValue", "generation:number author:text at:text deleted:flag current:flag value?:text value_base64?:text"},
    {"ValueLine", "ValueFacts size:number"},
});

constexpr const char* kOfWrite = "acks:number submission:text";
constexpr const char* kOfNewWrite = "acks:number submission:text if_absent:number";

constexpr auto kRoutes = std::to_array<Route>({
    {"GET", "/v1/openapi.json", Who::Everybody, "", "", "{}", "this list, for programs", show_openapi},
    {"GET", "/v1/version", Who::Everybody, "", "", "version:text proto_min:number proto_max:number", "the version of the agent", show_version},
    {"GET", "/v1/status", Who::Everybody, "", "", "node:text id:text|null state:text cluster:text|null address:text|null version:text uptime_s:number data_dir:text runtime:text seeds:[Seed] warnings:[text] network?:Network|null settled?:flag nodes?:{number} absent?:[Absent] lone_images?:[LoneImage] jobs?:number replicas_wanted?:number replicas_healthy?:number capacity?:Resources committed?:Resources", "how the node is, and its cluster as it sees it", show_status},
    {"GET", "/v1/events", Who::Everybody, "since:number wait_ms:number|text", "", "next:number events:[Event]", "what happened, as this node saw it", show_events},
    {"GET", "/v1/token", Who::Socket, "", "", "token:text address:text", "what lets other nodes into the cluster", show_token},
    {"POST", "/v1/init", Who::NoNode, "", "{}", "cluster:text created:flag address:text", "founds a cluster", found_cluster},
    {"POST", "/v1/join", Who::NoNode, "", "seeds:[text] token:text", "cluster:text joined:flag state:text", "enters the cluster of other nodes", join_cluster},
    {"POST", "/v1/leave", Who::Everybody, "", "now?:flag deadline_ms?:number|text", "state:text", "stops what runs here, leaves, and ends the agent", leave_cluster},
    {"POST", "/v1/reset", Who::NoNode, "", "{}", "deleted:[text]", "forgets the cluster and all that belongs to it", reset_node},

    {"GET", "/v1/nodes", Who::Member, "", "", "[Node]", "the nodes, this one first", list_nodes},
    {"GET", "/v1/nodes/{name}", Who::Member, "", "", "Node slots:[NodeSlot]", "one node, and what runs there", show_node},
    {"DELETE", "/v1/nodes/{name}", Who::Member, kOfWrite, "", "Written name:text", "gives up a node that will not come back", forget_node},
    {"GET", "/v1/links", Who::Member, "", "", "node:text id:text links:[LinkTo]", "how this node reaches the others", list_links},

    {"GET", "/v1/jobs", Who::Member, "", "", "[JobLine]", "the jobs", list_jobs},
    {"GET", "/v1/jobs/{name}/explain", Who::Member, "", "", "name:text coordinator:text wanted:number healthy:number pending:[Pending] nodes:[Bid] remark?:text", "why replicas of a job have no place", explain_job},
    {"GET", "/v1/jobs/{name}", Who::Member, "", "", "Job generation:number conflict:flag losing:[Losing] healthy:number release:Release slots:[Slot]", "one job, and where its replicas are", show_job},
    {"PUT", "/v1/jobs/{name}", Who::Member, kOfNewWrite, "NewJob", "Written name:text unkept:[text]", "submits a job, or changes it", put_job},
    {"DELETE", "/v1/jobs/{name}", Who::Member, kOfWrite, "", "Written name:text", "removes a job", delete_job},
    {"POST", "/v1/jobs/{name}/scale", Who::Member, kOfNewWrite, "replicas:number", "Written name:text", "changes how many replicas a job has", scale_job},
    {"POST", "/v1/jobs/{name}/stop", Who::Member, kOfWrite, "{}", "Written name:text", "ends a job's replicas, and keeps in mind how many there were", stop_job},
    {"POST", "/v1/jobs/{name}/start", Who::Member, kOfWrite, "{}", "Written name:text", "brings back the replicas of a job that was stopped", start_job},
    {"POST", "/v1/jobs/{name}/restart", Who::Member, kOfWrite, "{}", "Written name:text", "replaces a job's replicas, one after another", restart_job},
    {"GET", "/v1/slots", Who::Member, "ending:flag|number", "", "[JobSlot|EndingSlot]", "the replicas of all jobs, or what is left of removed ones", list_slots},
    {"POST", "/v1/slots/{name}/exec", Who::Holder, "", "command:[text] epoch?:number user?:text directory?:text environment?:[text] input?:flag terminal?:flag rows?:number columns?:number", "shoal-exec", "runs a command in the container of a replica", run_command},
    {"GET", "/v1/stats", Who::Member, "job:text", "", "node:text at_ns:number containers:[Usage]", "what the containers of this node use", show_stats},
    {"GET", "/v1/logs/{name}", Who::Member, "slot:number epoch:number raw:flag tail:number per_replica:flag since:text cursor:text wait_ms:number|text", "", "node:text job:text lines:[LogLine] gaps:[LogGap] containers:[LoggedContainer] cursor:text more:flag", "what the containers of a job said on this node", show_logs},

    {"GET", "/v1/services", Who::Member, "", "", "as_of:text silent:[text] services:[Service]", "the services, and who answers for them", list_services},
    {"POST", "/v1/services/{id}/health", Who::Member, "", "health:text output?:text", "id:text", "a registered service says how it is", tell_health},
    {"POST", "/v1/services/{id}/eureka", Who::Member, "", "change:text parameters?:{text}", "id:text", "applies a change that a client of Eureka asked another node for", change_eureka_instance},
    {"PUT", "/v1/services/{id}", Who::Member, "", "name:text address?:text port?:number tags?:[text] labels?:{text} weight?:number check?:Check", "id:text", "registers a service that shoal did not start with this node", register_service},
    {"DELETE", "/v1/services/{id}", Who::Member, "", "", "id:text", "forgets a service that was registered with this node", deregister_service},
    {"GET", "/v1/watch", Who::Member, "prefix:text since:text wait_ms:number|text", "", "next:text reset:flag changed:[text] as_of:text silent:[text]", "which keys have changed since an earlier answer", watch_registry},

    {"GET", "/v1/volumes", Who::Member, "", "", "[Volume]", "the volumes, and who holds them", list_volumes},
    {"PUT", "/v1/volumes/{name}", Who::Member, "", "path:text", "name:text node:text path:text", "lets containers have a folder of this node as a volume", link_volume},
    {"DELETE", "/v1/volumes/{name}", Who::Member, "", "", "name:text removed:flag", "removes a volume of this node, and all that is in it", delete_volume},

    {"GET", "/v1/images", Who::Member, "", "", "[Image]", "the images, and who holds them", list_images},
    {"GET", "/v1/images/disk", Who::Member, "", "", "[DiskUse]", "what images take on each node's disk", show_image_disk},
    {"POST", "/v1/images/prune", Who::Member, "", "", "removed:[text] bytes:number", "removes images of this node that nothing needs", prune_images},
    {"DELETE", "/v1/images/{name}", Who::Member, kOfWrite, "", "Written name:text", "forgets the name of an image", forget_image},
    {"POST", "/v1/pulls", Who::Member, "", "image:text login?:Login insecure?:flag if_unknown?:flag", "id:text", "gets an image from its registry", begin_pull},
    {"GET", "/v1/pulls/{id}", Who::Member, "", "", "state:text name:text digest:text size:number bytes:number progress:text", "how far that is", show_pull},
    {"PUT", "/v1/logins/{registry}", Who::Member, "copy!:number", "Login insecure?:flag", "host:text nodes?:[text]", "keeps a login at a registry that takes it", log_in},
    {"DELETE", "/v1/logins/{registry}", Who::Member, "copy!:number", "", "host:text nodes?:[text] left?:[text]", "forgets the login at a registry", log_out},
    {"POST", "/v1/uploads", Who::Holder, "", "", "id:text", "begins to take in an archive of images", begin_upload},
    {"PUT", "/v1/uploads/{id}", Who::Holder, "offset:number", "bytes", "size:number", "takes a piece of the archive", take_upload},
    {"POST", "/v1/uploads/{id}/load", Who::Holder, "", "name?:text", "state:text", "unpacks the archive", load_upload},
    {"GET", "/v1/uploads/{id}", Who::Holder, "", "", "state:text size?:number images?:[LoadedImage]", "how far that is", show_upload},
    {"DELETE", "/v1/uploads/{id}", Who::Holder, "", "", "{}", "throws away what was sent", drop_upload},
    {"GET", "/v1/blobs/{digest}", Who::Holder, "offset:number length:number image!:text", "", "bytes", "a piece of an image: how nodes fetch from one another", show_blob},

    {"GET", "/v1/kv", Who::Member, "prefix:text", "", "[ValueLine]", "the keys of the registry", list_values},
    {"GET", "/v1/kv/{key}", Who::Member, "", "", "ValueFacts value?:text value_base64?:text", "a value", show_value},
    {"GET", "/v1/history/{key}", Who::Member, "", "", "[PastValue]", "a value as it is and was", show_history},
    {"PUT", "/v1/kv/{key}", Who::Member, "acks:number submission:text if_absent:number if_generation:number", "value?:text value_base64?:text", "Written key:text", "writes a value", put_value},
    {"DELETE", "/v1/kv/{key}", Who::Member, kOfWrite, "", "Written key:text", "removes a value", delete_value},
});

// clang-format on

// What `path` has in the place of {name}; nothing if it is another path.
std::optional<std::string> fit(std::string_view path, std::string_view pattern) {
    const auto open = pattern.find('{');
    if (open == std::string_view::npos) {
        return path == pattern ? std::optional{std::string{}} : std::nullopt;
    }
    const auto before = pattern.substr(0, open);
    const auto after = pattern.substr(pattern.find('}') + 1);
    const bool fits = path.size() >= before.size() + after.size() && path.starts_with(before) &&
                      path.ends_with(after);
    if (!fits) return std::nullopt;
    return std::string{path.substr(before.size(), path.size() - before.size() - after.size())};
}

}  // namespace

const char* to_string(Who who) {
    switch (who) {
        case Who::Everybody:
            return "everybody";
        case Who::Member:
            return "in a cluster";
        case Who::Holder:
            return "in a cluster, where containers run";
        case Who::NoNode:
            return "not from another node";
        case Who::Socket:
            return "on the UNIX socket alone";
    }
    return "";
}

std::span<const Route> all_routes() {
    return kRoutes;
}

std::span<const Shape> all_shapes() {
    return kShapes;
}

FoundRoute find_route(std::string_view method, std::string_view path) {
    FoundRoute out;
    for (const auto& route : kRoutes) {
        auto name = fit(path, route.path);
        if (!name) continue;
        if (route.method == method) return {&route, true, std::move(*name)};
        if (out.route == nullptr) out.route = &route;
    }
    return out;
}

}  // namespace shoal::host

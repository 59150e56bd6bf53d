// The replicas of a job, as the API returns them.
#pragma once

#include "node/api/responses/codec.h"

namespace shoal::api {

struct Replica {
    std::string state{};
    std::string node{};
    std::uint64_t epoch = 0;
    std::uint64_t restarts = 0;
    std::string since{};
    StatusText detail{};
    std::vector<std::uint64_t> ports{};
    std::optional<std::vector<std::string>> port_ranges{};
    std::string address{};
    std::string health{};
    std::uint64_t check_failures = 0;
    std::string check_output{};
    std::optional<std::int64_t> exit_code{};
    bool canary = false;
};

// The place of one replica in its job, with the replica that says most about it.
struct Slot : Replica {
    std::uint64_t index = 0;
    std::string of{};  // the node, if the job is global
    std::string last_node{};
    bool outdated = false;
    std::optional<Replica> successor{};
    std::optional<std::uint64_t> attempt{};  // only in a batch
};

struct JobSlot : Slot {
    std::string job{};
};

// A replica that its job no longer wants, and that has not stopped yet.
struct EndingSlot {
    std::string job{};
    std::uint64_t index = 0;
    std::string node{};
    std::string standing{};
    bool reachable = false;
    std::string state{};
    std::string since{};
    StatusText detail{};
    std::string of{};
};

struct Stream {
    std::uint64_t slot = 0;
    std::uint64_t epoch = 0;
    std::string stream{};
    std::string job{};  // This and `node` are set if the logs of several nodes are merged.
    std::string node{};
};

struct LogLine : Stream {
    std::string at{};
    std::string text{};
    std::optional<std::string> text_base64{};
    bool partial = false;
};

struct LogGap : Stream {
    std::uint64_t bytes = 0;
};

struct Attachment {
    std::string run{};
    std::string state{};
};

struct LoggedContainer {
    std::uint64_t slot = 0;
    std::uint64_t epoch = 0;
    bool live = false;
    std::uint64_t stdout_bytes = 0;
    std::uint64_t stderr_bytes = 0;
    std::string written{};
    std::optional<Attachment> attached{};
};

struct LogPage {
    std::string node{};
    std::string job{};
    std::vector<LogLine> lines{};
    std::vector<LogGap> gaps{};
    std::vector<LoggedContainer> containers{};
    std::string cursor{};
    bool more = false;
};

}  // namespace shoal::api

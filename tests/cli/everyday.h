// A fake node with two jobs, for the tests of the short commands.
#pragma once

#include "tests/cli/cli_test.h"

#include <string>

namespace shoal::cli {

inline const std::string kJobs = R"([
    {"name": "db", "image": "example/db", "replicas": 1, "healthy": 1, "pending": 0,
     "ports": ["5432:5432"], "generation": 1, "conflict": false},
    {"name": "web", "image": "example/web:1", "replicas": 4, "healthy": 1, "pending": 2,
     "ports": ["8080:80", "53:53/udp"], "generation": 12, "conflict": true}])";

inline const std::string kSlots = R"([
    {"job": "db", "index": 0, "state": "healthy", "node": "a", "epoch": 1, "restarts": 0,
     "since": "2026-01-31T09:00:00.000Z", "detail": "", "ports": [5432]},
    {"job": "web", "index": 0, "state": "backoff", "node": "b", "epoch": 4, "restarts": 3,
     "since": "2026-01-31T09:59:58.000Z", "detail": "exited with status 1", "ports": [8080]},
    {"job": "web", "index": 1, "state": "pending", "node": "", "epoch": 0, "restarts": 0,
     "since": "", "detail": "", "ports": []},
    {"job": "web", "index": 2, "state": "pending", "node": "", "epoch": 0, "restarts": 0,
     "since": "", "detail": "", "ports": []}])";

class Everyday : public CliTest {
protected:
    Everyday() {
        node_.answers("GET /v1/jobs", kJobs);
        node_.answers("GET /v1/slots", kSlots);
    }
};

}  // namespace shoal::cli

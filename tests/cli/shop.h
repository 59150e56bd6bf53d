// A project in a Compose file, and a fake node that has heard of it, or not.
#pragma once

#include "cli/text/text.h"
#include "node/compose/render.h"
#include "tests/cli/cli_test.h"
#include "tests/cli/job_story.h"
#include "tests/compose/files.h"

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace shoal::cli {

inline const std::string kShop =
    "name: shop\n"
    "services:\n"
    "  web:\n    image: nginx:1\n    ports: ['8080:80']\n    restart: always\n    deploy: "
    "{replicas: 2}\n"
    "  db:\n    image: redis\n    restart: always\n    attach: false\n";

inline std::string answer_for(const std::string& name, int generation = 3) {
    return nlohmann::json{{"name", name},
                          {"generation", generation},
                          {"acked", 3},
                          {"wanted", 3},
                          {"missing", nlohmann::json::array()}}
        .dump();
}

class Compose : public CliTest {
protected:
    std::string write(const std::string& name, const std::string& text) {
        const auto path = std::filesystem::path{node_.folder()} / name;
        std::filesystem::create_directories(path.parent_path());
        std::ofstream{path, std::ios::binary} << text;
        return path.string();
    }

    // The jobs `up` makes of a file, as a node would answer for them.
    std::vector<nlohmann::ordered_json> jobs_of(const std::string& text,
                                                const std::string& folder = {}) {
        auto source = compose::source_of(text);
        source.folder = folder.empty() ? "Shop" : std::filesystem::path{folder}.filename().string();
        const auto project = compose::loaded(source);
        std::vector<nlohmann::ordered_json> out;
        for (const auto& service : project.services) {
            auto job = compose::job_of(project, service, folder);
            job["generation"] = 3;
            job["slots"] = nlohmann::ordered_json::array();
            out.push_back(std::move(job));
        }
        return out;
    }

    // All replicas healthy, for longer than anybody would wait.
    static std::vector<nlohmann::ordered_json> running(std::vector<nlohmann::ordered_json> jobs) {
        for (auto& job : jobs) {
            const std::vector<SlotNow> slots(job["replicas"].get<std::size_t>(),
                                             SlotNow{.state = "healthy"});
            job["slots"] = job_now("", slots)["slots"];
        }
        return jobs;
    }

    void node_has(const std::vector<nlohmann::ordered_json>& jobs) {
        auto list = nlohmann::ordered_json::array();
        for (const auto& job : jobs) {
            list.push_back({{"name", job["name"]}});
            node_.answers("GET /v1/jobs/" + url_escaped(job["name"].get<std::string>()),
                          job.dump());
        }
        node_.answers("GET /v1/jobs", list.dump());
    }

    void node_takes_everything() {
        for (const auto* name : {"shop%2Fweb", "shop%2Fdb"}) {
            node_.answers(std::string{"DELETE /v1/jobs/"} + name, answer_for(name, 4));
        }
        node_releases("shop", {answer_for("shop/web"), answer_for("shop/db")});
    }

    // `jobs` are the answers for the jobs of the release.
    void node_releases(const std::string& project, const std::vector<std::string>& jobs) {
        node_.answers("POST /v1/releases/" + project + "%2F",
                      R"({"jobs": [)" + join(jobs, ",") + "]}");
        node_.answers("GET /v1/rollouts/" + project + "%2F", R"({"state": "succeeded"})");
    }

    // The bodies of the releases that were sent, without dry runs.
    [[nodiscard]] std::vector<nlohmann::json> releases() const {
        std::vector<nlohmann::json> out;
        for (const auto& request : node_.asked()) {
            if (!request.line.starts_with("POST /v1/releases/")) continue;
            auto body = nlohmann::json::parse(request.body);
            if (!body.value("dry_run", false)) out.push_back(std::move(body));
        }
        return out;
    }

    // What those releases change, such as "write shop/web" and "remove shop/db".
    [[nodiscard]] std::vector<std::string> released() const {
        std::vector<std::string> out;
        for (auto release : releases()) {
            for (const auto& job : release["jobs"]) {
                out.push_back("write " + job["name"].get<std::string>());
            }
            for (const std::string action : {"restart", "remove"}) {
                for (const auto& name : release[action]) {
                    out.push_back(action + " " + name.get<std::string>());
                }
            }
        }
        return out;
    }

    // What was asked besides looking.
    [[nodiscard]] std::vector<std::string> writes() const {
        std::vector<std::string> out;
        for (const auto& [line, headers, body] : node_.asked()) {
            if (line.starts_with("GET") || body.contains(R"("dry_run":true)")) continue;
            out.push_back(line.substr(0, line.find('?')));
        }
        return out;
    }
};

}  // namespace shoal::cli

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
            node_.answers(std::string{"PUT /v1/jobs/"} + name, answer_for(name));
            node_.answers(std::string{"DELETE /v1/jobs/"} + name, answer_for(name, 4));
        }
    }

    // What was asked besides looking.
    [[nodiscard]] std::vector<std::string> writes() const {
        std::vector<std::string> out;
        for (const auto& line : node_.lines()) {
            if (!line.starts_with("GET")) out.push_back(line.substr(0, line.find('?')));
        }
        return out;
    }
};

}  // namespace shoal::cli

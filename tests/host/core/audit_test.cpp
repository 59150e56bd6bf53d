// The files of the audit log, and the entries that requests leave in them.
#include "node/host/core/request_audit.h"
#include "tests/host/net/net_pair.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

class Auditing : public testing::Test {
protected:
    static std::string line_at(int time) {
        return std::string{kAuditLineStart} + std::to_string(time) + "\"}";
    }

    void append(const AuditSeries& series, int time) const {
        EXPECT_TRUE(append_audit_lines(directory_, series, line_at(time) + "\n"));
    }

    [[nodiscard]] std::vector<std::string> stored(AuditQuery query = {}) const {
        std::vector<std::string> lines;
        for (;;) {
            const auto page = read_audit_page(directory_, query).value();
            lines.insert(lines.end(), page.lines.begin(), page.lines.end());
            if (page.file.empty()) return lines;
            query.file = page.file;
            query.offset = page.offset;
        }
    }

    // Returns "ACTION OBJECT RESULT" for each entry.
    std::vector<std::string> recorded() {
        std::optional<Result<AuditPage>> page;
        log_->read({}, [&page](Result<AuditPage> got) { page = std::move(got); });
        EXPECT_TRUE(tests::run_until(loop_, [&page] { return page.has_value(); }));
        std::vector<std::string> out;
        for (const auto& line : page.value().value().lines) {
            const auto entry = nlohmann::json::parse(line);
            out.push_back(entry.value("action", "") + " " + entry.value("object", "") + " " +
                          entry.value("result", ""));
        }
        return out;
    }

    // Without a status, the request is never answered.
    void serve(const std::string& method, const std::string& path, std::optional<int> status,
               bool is_heartbeat = false) {
        Caller caller{http::UnixPeer{0, 7}};
        const auto respond =
            audited(log_, caller, {.method = method, .path = path}, [](const http::Response&) {});
        for (int times = 0; times < 2; ++times) {  // in the router, and in the operation
            (void)allow(caller, method, {.path = path, .is_heartbeat = is_heartbeat});
        }
        if (status) respond({.status = *status});
    }

    shoal::tests::Folder folder_;
    std::string directory_ = folder_.path() / "audit";
    asio::io_context loop_;
    Clock clock_;
    std::shared_ptr<AuditLog> log_ = std::make_shared<AuditLog>(loop_, clock_, directory_);
};

TEST_F(Auditing, ASeriesDisplacesOnlyItsOwnOldestFile) {
    const std::size_t two_lines = 2 * (line_at(10).size() + 1) + 1;
    append({"api", 2, two_lines}, 10);
    for (int time = 20; time < 40; ++time) {
        append({"denied", 2, two_lines}, time);
    }
    EXPECT_THAT(stored(), testing::ElementsAre(line_at(10), line_at(36), line_at(37), line_at(38),
                                               line_at(39)));
    EXPECT_EQ(stored({.page_bytes = 1}), stored());
    EXPECT_THAT(stored({.since = "38"}), testing::ElementsAre(line_at(38), line_at(39)));
}

TEST_F(Auditing, ALineThatWasCutOffDoesNotSpoilTheNextOne) {
    append({"api", 2}, 10);
    std::ofstream{directory_ + "/api-0000000001.jsonl", std::ios::app} << kAuditLineStart << "11";
    append({"api", 2}, 12);
    EXPECT_THAT(stored(), testing::ElementsAre(line_at(10), line_at(12)));
}

TEST_F(Auditing, RecordsWritesRefusalsAndReadsOfTokensOnce) {
    serve("PUT", "/v1/kv/a", 200);
    serve("DELETE", "/v1/kv/b", 404);
    serve("PUT", "/v1/kv/c", std::nullopt);
    serve("GET", "/v1/kv/a", 200);
    serve("GET", "/v1/token", 200);
    serve("GET", "/v1/kv/d", 403);
    serve("POST", "/v1/services/a/health", 200, true);
    serve("POST", "/v1/services/b/health", 403, true);
    EXPECT_THAT(recorded(),
                testing::ElementsAre("PUT /v1/kv/a ok", "DELETE /v1/kv/b failed",
                                     "PUT /v1/kv/c unknown", "GET /v1/token ok",
                                     "GET /v1/kv/d denied", "POST /v1/services/b/health denied"));
}

TEST_F(Auditing, AnyTextMakesOneLineOfLimitedLength) {
    log_->record({.action = "PUT",
                  .object = "\"}\n" + line_at(1) + "\n\xff" + std::string(9000, 'x'),
                  .status = 200});
    EXPECT_THAT(recorded(), testing::SizeIs(1));
    EXPECT_LT(std::filesystem::file_size(directory_ + "/api-0000000001.jsonl"), 2000U);
}

TEST_F(Auditing, CountsLostEntriesAndRecovers) {
    std::ofstream{directory_} << "a file in the place of the directory";
    serve("PUT", "/v1/kv/a", 200);
    ASSERT_TRUE(tests::run_until(loop_, [this] { return log_->lost() == 1; }));
    EXPECT_NE(log_->problem(), "");
    std::filesystem::remove(directory_);
    serve("PUT", "/v1/kv/b", 200);
    EXPECT_THAT(recorded(), testing::ElementsAre("PUT /v1/kv/b ok"));
    EXPECT_EQ(log_->problem(), "");
}

}  // namespace
}  // namespace shoal::host

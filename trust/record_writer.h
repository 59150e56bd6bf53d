// Keeps the records of the member list in the database, in the order of their acceptance.
#pragma once

#include "node/base/journal.h"
#include "node/base/signer.h"
#include "node/base/time.h"
#include "trust/member_list.h"
#include "trust/types.h"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace shoal::trust {

class RecordWriter {
public:
    // Reads the rows into `list`, which must be empty and must outlive the writer.
    RecordWriter(MemberList& list, const Snapshot& rows, const Signer& signer);

    // The list has got more records.
    void appended() { ++version_; }

    // The list was replaced with another one.
    void replaced();

    // Writes all changes in one batch, unless a batch is in flight or has just failed.
    void flush(Instant now, Effects& out);
    void persisted(Token token);
    void failed(Instant now, Token token);

    [[nodiscard]] Instant wakeup() const;

    // Counts the changes of the list.
    [[nodiscard]] std::uint64_t version() const { return version_; }

    [[nodiscard]] std::uint64_t durable_version() const { return durable_version_; }

    // The number of records, from the first one, that are on disk.
    [[nodiscard]] std::size_t durable_records() const { return durable_records_; }

private:
    struct Write {
        Token token = 0;
        std::uint64_t version = 0;
        std::size_t records = 0;
    };

    const MemberList& list_;
    std::size_t rows_ = 0;  // The disk has at most this many.
    std::size_t durable_records_ = 0;
    std::uint64_t version_ = 0;
    std::uint64_t durable_version_ = 0;
    Token last_token_ = 0;
    std::optional<Write> in_flight_;
    Instant retry_at_ = Instant::min();
};

}  // namespace shoal::trust

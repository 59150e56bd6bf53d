#include "trust/record_writer.h"

#include "node/base/mutant.h"
#include "trust/codec.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::trust {
namespace {

constexpr std::string_view kRecordRowPrefix = "trust/record/";
constexpr Duration kWriteRetry = std::chrono::seconds{1};

// The index has a fixed width, so that the order of the keys is the order of the records.
std::string record_row_key(std::size_t index) {
    return std::string{kRecordRowPrefix} + to_short(NodeId{std::uint64_t{index} << 32U, 0});
}

}  // namespace

RecordWriter::RecordWriter(MemberList& list, const Snapshot& rows, const Signer& signer)
    : list_(list) {
    for (const Row& row : rows) {
        if (row.table != Table::Meta || !row.value || !row.key.starts_with(kRecordRowPrefix)) {
            continue;
        }
        ++rows_;
        const auto stored = decode_stored(row.value->view());
        if (stored) (void)list.accept(stored->record, stored->received, signer);
    }
    // If a row was unusable, the next batch rewrites all rows.
    if (list.records().size() == rows_) durable_records_ = rows_;
}

void RecordWriter::replaced() {
    ++version_;
    durable_records_ = 0;
    if (in_flight_) in_flight_->records = 0;
}

void RecordWriter::flush(Instant now, Effects& out) {
    if (wakeup() > now) return;
    const auto& records = list_.records();
    rows_ = std::max(rows_, records.size());
    Batch batch;
    for (std::size_t i = durable_records_; i < rows_; ++i) {
        Row row{Table::Meta, record_row_key(i), std::nullopt};
        if (i < records.size()) row.value = Blob{encode_stored(records[i])};
        batch.push_back(std::move(row));
    }
    in_flight_ = Write{++last_token_, version_, records.size()};
    out.push_back(Persist{last_token_, std::move(batch)});
    if (SHOAL_MUTANT(AnswerBeforeSync)) persisted(last_token_);
}

void RecordWriter::persisted(Token token) {
    if (!in_flight_ || in_flight_->token != token) return;
    durable_records_ = in_flight_->records;
    durable_version_ = in_flight_->version;
    if (durable_version_ == version_) rows_ = durable_records_;
    in_flight_.reset();
}

void RecordWriter::failed(Instant now, Token token) {
    if (!in_flight_ || in_flight_->token != token) return;
    in_flight_.reset();
    retry_at_ = now + kWriteRetry;
}

Instant RecordWriter::wakeup() const {
    return in_flight_ || durable_version_ == version_ ? kNever : retry_at_;
}

}  // namespace shoal::trust

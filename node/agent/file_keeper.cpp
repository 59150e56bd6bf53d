#include "node/agent/file_keeper.h"

#include "node/agent/release_records.h"
#include "node/base/hash.h"
#include "node/base/mutant.h"
#include "node/job/stored_files.h"

#include <utility>

namespace shoal::agent {
namespace {

static_assert(job::kPieceBytes <= store::kValueBytesMax);

constexpr std::uint64_t kPieceWritten = 0x7069656365;
constexpr std::uint64_t kPieceDeleted = 0x756e75736564;

// Nodes that do the same to the same version at once make one write, not many.
SubmissionId piece_submission(std::uint64_t action, const std::string& key, std::uint64_t gen) {
    return {siphash({gen, action}, to_bytes(key)), gen};
}

store::Write piece_write(const std::string& key, const Blob& bytes, std::uint64_t above,
                         WallTime wall) {
    return {.key = key,
            .body = bytes,
            .submission = piece_submission(kPieceWritten, key, above),
            .wall = wall,
            .above_gen = above};
}

}  // namespace

bool is_accepted(const WriteDone& done) {
    return done.outcome == store::WriteOutcome::Done ||
           done.outcome == store::WriteOutcome::NotEnough;
}

WriteDone limited_by(WriteDone done, const WriteDone& piece) {
    if (!is_accepted(done) || piece.acked >= done.acked) return done;
    done.acked = piece.acked;
    done.missing = piece.missing;
    if (piece.outcome == store::WriteOutcome::NotEnough) done.outcome = piece.outcome;
    return done;
}

store::Write FileKeeper::submit(const ClientJob& job) {
    return next_write(submissions_[job.request] = Submission{.job = job});
}

// A piece that is there already is written again: that counts its copies, repairs a damaged one,
// and wins over a deletion that is under way, whose generation is the next one.
store::Write write_of_piece(const store::Store& store, const ClientJob& job,
                            const job::FilePiece& piece) {
    const store::Version* known = store.find(piece.key);
    auto out = piece_write(piece.key, piece.bytes, known == nullptr ? 1 : known->gen + 1, job.wall);
    out.request = job.request;
    out.makes_room = known != nullptr && !known->tombstone;  // It takes no more room than before.
    out.acks = job.acks;
    return out;
}

store::Write FileKeeper::next_write(const Submission& submission) const {
    auto out = write_of_piece(store_, submission.job, submission.job.pieces.at(submission.written));
    // Waiting once for demanded copies that do not come is enough.
    const auto& weakest = submission.weakest;
    if (weakest && weakest->outcome != store::WriteOutcome::Done) out.acks = 0;
    return out;
}

FileKeeper::Next FileKeeper::written(const WriteDone& done) {
    const auto found = submissions_.find(done.request);
    if (found == submissions_.end()) return done;
    Submission& submission = found->second;
    const bool is_piece = submission.written < submission.job.pieces.size();
    if (is_piece && is_accepted(done)) return piece_written(submission, done);
    auto answer = submission.weakest ? limited_by(done, *submission.weakest) : done;
    answer.key = job::key_of(submission.job.spec.name);
    submissions_.erase(found);
    return answer;
}

FileKeeper::Next FileKeeper::piece_written(Submission& submission, const WriteDone& done) const {
    submission.weakest = submission.weakest ? limited_by(*submission.weakest, done) : done;
    if (++submission.written < submission.job.pieces.size()) return next_write(submission);
    ClientJob job = submission.job;
    job.pieces.clear();
    return job;
}

std::optional<store::Write> FileKeeper::overrule(const store::Entry& entry, WallTime wall) const {
    const bool deletes_piece = entry.version.tombstone && entry.key.starts_with(job::kPiecePrefix);
    if (!deletes_piece || SHOAL_MUTANT(DeleteNeededFiles)) return std::nullopt;
    const store::Version* known = store_.find(entry.key);
    const bool wins = store::fits(entry.key, entry.version) &&
                      (known == nullptr || store::precedence(entry.version, *known) > 0);
    const Blob* bytes = wins ? bytes_of(entry.key) : nullptr;
    if (bytes == nullptr || !needed_keys().contains(entry.key)) return std::nullopt;
    auto out = piece_write(entry.key, *bytes, entry.version.gen, wall);
    out.makes_room = true;
    return out;
}

std::vector<store::Write> FileKeeper::collect(Instant now, WallTime wall) {
    std::vector<store::Write> out;
    if (now - scanned_at_ < config_.scan_every || !placement_.settled()) return out;
    scanned_at_ = now;
    const auto before = std::exchange(unused_, {});
    const auto& all = store_.map().all();
    std::optional<std::set<std::string>> needed;
    for (auto at = all.lower_bound(std::string{job::kPiecePrefix});
         at != all.end() && at->first.starts_with(job::kPiecePrefix); ++at) {
        const auto& [key, held] = *at;
        const store::Version& piece = held.versions.at(held.winner);
        if (piece.tombstone) continue;
        if (!needed) needed = needed_keys();
        if (needed->contains(key)) continue;
        // A new version may belong to a submission whose job is still to come.
        const auto seen = before.find(key);
        const bool is_same = seen != before.end() && seen->second.gen == piece.gen;
        const Instant since = is_same ? seen->second.since : now;
        unused_[key] = {piece.gen, since};
        if (now - since < config_.unused_for) continue;
        out.push_back({.key = key,
                       .submission = piece_submission(kPieceDeleted, key, piece.gen),
                       .wall = wall});
    }
    return out;
}

// Null if this node has the piece neither in its store nor in a submission.
const Blob* FileKeeper::bytes_of(const std::string& key) const {
    for (const auto& [request, submission] : submissions_) {
        for (const job::FilePiece& piece : submission.job.pieces) {
            if (piece.key == key) return &piece.bytes;
        }
    }
    const store::Version* known = store_.find(key);
    return known == nullptr || known->tombstone ? nullptr : &known->body;
}

// A replica that has not been replaced yet needs its own files for a restart.
std::set<std::string> FileKeeper::needed_keys() const {
    const auto recorded = recorded_pieces(store_);
    std::set<std::string> out(recorded.begin(), recorded.end());
    const auto add = [&](const job::Spec& spec) {
        const auto keys = job::piece_keys(spec);
        out.insert(keys.begin(), keys.end());
    };
    for (const auto& [name, known] : placement_.view().jobs) {
        if (const job::Spec* stored = placement_.view().stored(name)) add(*stored);
    }
    for (const auto& [id, promise] : placement_.ledger().all()) {
        add(promise.spec);
    }
    for (const auto& [request, submission] : submissions_) {
        add(submission.job.spec);
    }
    return out;
}

}  // namespace shoal::agent

#include "node/api/released_texts.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>
#include <utility>

namespace shoal::api {
namespace {

// A clause ends with the text, at "; " or at ": ". In the patterns, '@' stands for a name, a number
// or a time. A final '*' stands for the scheduler's reasons, which never quote a container, and
// extends to the end of the text or to the summary of a release.

// clang-format off

// After these clauses, a colon introduces another clause. None may precede a command's output.
constexpr auto kLeadingClauses = std::to_array<std::string_view>({
    "@ on @", "hook @ on @", "container @", "init container @", "release @ failed", "run @: @",
    "its replacement on @ is @", "its replacement on @ keeps crashing", "its replacement on @ has failed",
    "its canary on @ is @", "its canary on @ keeps crashing", "its canary on @ has failed",
    "its replacement on @ is @ and must stay so for a short time",
    "starts again on @", "starts a container again on @", "stops on @", "has completed on @",
    "has failed on @", "has a failed hook on @", "was stopped", "out of memory",
    "one of its processes was killed, out of memory",
    "before that, one of its processes was killed, out of memory",
});

// After these clauses, a colon introduces text that is hidden.
constexpr auto kFinalClauses = std::to_array<std::string_view>({
    // Checks, probes, hooks and reloads
    "its health check failed @ times", "its health check has not passed yet",
    "its health check has not passed since the agent restarted",
    "its @ probe failed", "its @ probe failed @ times", "its @ probe fails", "its @ probe has not passed yet",
    "@ probe failed", "@ probe failed @ times", "@ probe fails", "@ probe has not passed yet",
    "running its post_start hooks", "@ hook @ failed", "@ hook @ could not be run",
    "is reloading its files", "could not reload its files", "could not reload its files on @",
    "has reloaded its files on @",
    // Containers
    "starting", "running", "not ready", "adopted", "keeps running because its restart policy is never",
    "it exited", "exited with status @", "exited together with its containerd shim", "killed by signal @",
    "its limit is @ MiB", "the node had no memory left", "timed out after @", "was removed",
    "was interrupted by a restart of its node", "does not run", "its node has just started",
    "has already completed", "runs elsewhere", "fetching image *", "image *", "this node *",
    "port @ is in use on this host", "gets another host port on *", "runs no containers",
    "allows no privileges*", "has --strict-permits*",
    // The reasons for a stop
    "job deleted", "job expired", "scaled down", "replaced by a newer replica", "duplicate of another replica",
    "node is draining", "constraint no longer holds", "the node has no record of it", "timed out",
    "stopped so that its replacement can start", "its health check fails", "its update was cancelled",
    "its volume is being moved or replaced", "the deadline of the drain has passed", "its run has ended",
    // Placement
    "placed on *", "@ of @ not placed: *", "@ of @ not changed yet: *", "waiting for *", "waits *", "was on *",
    "will move to another node: *", "@ stays on *", "@ on @ stays on *", "@ is drained and holds volume *",
    "@ holds volume *", "runs the previous version of the job", "its replacement waits for *",
    // Releases and runs
    "release @ is *", "rolled back to release @", "its dependency *", "the node was lost", "no node is eligible",
    "the previous run was still in progress", "a member of the cluster was unreachable",
    "no node could start it in time", "the same applies to all runs since @", "a replica was started on two nodes",
});

// The first phrase that a text contains counts. A leading '^' ties a phrase to the start.
template <class Meaning>
using Phrase = std::pair<std::string_view, Meaning>;

constexpr auto kStatusPhrases = std::to_array<Phrase<Cause>>({
    {"^adopted", Cause::Adopted},
    {"^exited with status 0", Cause::Completed},
    {": pre_stop hook ", Cause::PreStopFailed},
    {"could not reload its files: ", Cause::ReloadFailed},
    {"out of memory: killed by", Cause::OutOfMemory},
    {"is in use on this host", Cause::PortInUse},
    {"is external and which no node holds", Cause::VolumeUnavailable},
    {"to start empty instead", Cause::VolumeUnavailable},
    {"one node with all its volumes", Cause::VolumeUnavailable},
    {"would be interrupted", Cause::RunInProgress},
    {"^does not match node.", Cause::ConstraintUnmet},
    {"^lacks node.", Cause::ConstraintUnmet},
    {"^is draining", Cause::NodeLeaving},
});

constexpr auto kErrorPhrases = std::to_array<Phrase<Cause>>({
    {"^there is nothing at ", Cause::NoSuchRoute},
    {"^POST is not possible on ", Cause::NoSuchRoute},
    {"more_checks", Cause::NoSuchRoute},
    {"^there is no job '", Cause::NoSuchJob},
    {"^there is no value ", Cause::NoSuchValue},
    {"^there is no upload ", Cause::NoSuchTransfer},
    {"^there is no pull ", Cause::NoSuchTransfer},
    {"^the access token ", Cause::TokenRefused},
    {"^the bearer token ", Cause::TokenRefused},
    {"already exists", Cause::AlreadyExists},
    {"not a member", Cause::NodeExcluded},
});

constexpr auto kWarningPhrases = std::to_array<Phrase<std::string_view>>({
    {"no container can be started here", "container-network"},
    {"database", "database"}, {"journal", "database"},
    {"UDP", "connection"}, {"TCP", "connection"},
});

// clang-format on

template <class Meaning, std::size_t N>
Meaning meaning_of(std::string_view text, const std::array<Phrase<Meaning>, N>& phrases,
                   Meaning otherwise) {
    for (const auto& [phrase, meaning] : phrases) {
        const bool matches = phrase.starts_with('^') ? text.starts_with(phrase.substr(1))
                                                     : text.find(phrase) != std::string_view::npos;
        if (matches) return meaning;
    }
    return otherwise;
}

std::size_t length_of_word(std::string_view text) {
    constexpr std::string_view kWordCharacters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/~+:";
    const auto word = text.substr(0, text.find_first_not_of(kWordCharacters));
    return word.size() - (word.ends_with(':') ? 1 : 0);
}

// Returns 0 unless the text begins with a whole clause of this pattern.
std::size_t length_of_clause(std::string_view text, std::string_view pattern) {
    std::string_view rest = text;
    for (const char wanted : pattern) {
        if (wanted == '*') return std::min(text.size(), text.find("; release "));
        const std::size_t length = wanted == '@'              ? length_of_word(rest)
                                   : rest.starts_with(wanted) ? 1
                                                              : 0;
        if (length == 0) return 0;
        rest.remove_prefix(length);
    }
    const bool ends = rest.empty() || rest.starts_with("; ") || rest.starts_with(": ");
    return ends ? text.size() - rest.size() : 0;
}

std::size_t length_of_any_clause(std::string_view text,
                                 std::span<const std::string_view> patterns) {
    for (const auto pattern : patterns) {
        if (const auto length = length_of_clause(text, pattern); length != 0) return length;
    }
    return 0;
}

std::size_t length_of_own_words(std::string_view text) {
    std::size_t shown = 0;
    while (shown < text.size()) {
        const auto rest = text.substr(shown);
        // "JOB on NODE" comes first, because the name of a job can begin a final clause.
        const auto leading = length_of_any_clause(rest, kLeadingClauses);
        const auto length = leading != 0 ? leading : length_of_any_clause(rest, kFinalClauses);
        if (length == 0) break;
        shown += std::min(length + 2, rest.size());
        if (leading == 0 && rest.substr(length).starts_with(':')) break;
    }
    return shown;
}

}  // namespace

StatusText with_code(StatusText status) {
    if (status.code.cause != Cause::Unknown) return status;
    const std::string& text = status.text;
    const auto own = length_of_own_words(text);
    const Cause cause = meaning_of(text, kStatusPhrases, Cause::Other);
    return own_words(text.substr(0, own), cause) + quotation(text.substr(own), cause);
}

Cause released_error_cause(std::string_view message) {
    if (length_of_clause(message, "node @") != 0) return Cause::RelayBroken;
    return meaning_of(message, kErrorPhrases, Cause::Other);
}

std::string_view released_warning_kind(std::string_view text) {
    return meaning_of<std::string_view>(text, kWarningPhrases, "other");
}

}  // namespace shoal::api

// Values as what they ought to be. Each complaint names the place, what stands there and what is
// allowed; reading goes on after one, so that a person sees all of them at once.
#pragma once

#include "node/base/result.h"
#include "node/compose/yaml/value.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::compose {

// The text of a file named in the Compose file, relative to its folder; or why there is none.
using FileReader = std::function<Result<std::string>(const std::string& path)>;

// The files in a folder and in those below it, as paths from there; or why there are none, also
// when there are too many to be read. Empty directories are listed too, with a final '/'.
using FolderReader = std::function<Result<std::vector<std::string>>(const std::string& path)>;

// A file as people see its name, and what is in it.
struct NamedText {
    std::string name{};
    std::string text{};
};

struct FileStatus {
    std::uint32_t uid = 0;
    std::uint32_t gid = 0;
    std::uint32_t mode = 0444;
};

// The owner and permissions of a file or folder; nothing if it does not exist.
using StatusReader = std::function<std::optional<FileStatus>(const std::string& path)>;

class Problems {
public:
    void add(Mark mark, std::string what);

    void add(Problem problem) { add(problem.mark, std::move(problem.what)); }

    // "'x' is not ...": `allowed` says what would be.
    void unfit(const Value& value, std::string_view key, std::string_view allowed);

    [[nodiscard]] bool empty() const { return list_.empty(); }

    [[nodiscard]] std::size_t size() const { return list_.size(); }

    [[nodiscard]] bool is_full() const;  // nobody reads more at once

    // All problems in the order of the file. What two services found at one place is in it once.
    [[nodiscard]] std::vector<Problem> take();

private:
    std::vector<Problem> list_{};
};

void sort_by_place(std::vector<Problem>& problems);

// A scalar, whatever it looks like. Nothing is no text.
std::optional<std::string> read_text(const Value& value, std::string_view key, Problems& problems);

// A whole number of at most `max`, also as a text: that is what `${N}` becomes.
std::optional<std::uint64_t> read_number(const Value& value, std::string_view key,
                                         std::uint64_t max, Problems& problems);

std::optional<bool> read_truth(const Value& value, std::string_view key, Problems& problems);

// A list of texts, or one text as a list of one.
std::vector<std::string> read_texts(const Value& value, std::string_view key, Problems& problems);

// A command as a list or as a line. An empty one is no_words() (node/base/no_words.h).
std::vector<std::string> read_words(const Value& value, std::string_view key, Problems& problems);

// What a variable or a label is set to; nothing for one that is only named.
struct Setting {
    std::optional<std::string> value{};
    Mark mark{};
};

// {K: V} or ["K=V", "K"].
std::map<std::string, Setting> read_settings(const Value& value, std::string_view key,
                                             Problems& problems);

// "1m30s", "500ms"; in milliseconds.
[[nodiscard]] std::optional<std::uint64_t> parse_span(std::string_view text);

// Splits a line into words as Docker Compose does: with quotes and escapes, and without a shell.
[[nodiscard]] std::optional<std::vector<std::string>> split_words(std::string_view line);

}  // namespace shoal::compose

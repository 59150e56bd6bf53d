// Checks the steps of a pass, and applies them to a copy.
#pragma once

#include "node/volumes/copier/messages.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::copier {

// Refuses steps that are out of place, or whose names could lead outside the volumes.
class StepChecker {
public:
    explicit StepChecker(const std::vector<std::string>& volumes)
        : volumes_(volumes.begin(), volumes.end()) {}

    // Returns the entry of a step that has one.
    std::optional<Entry> check(const Frame& step);

private:
    void check_name(const std::string& name, bool removed = false) const;
    Entry check_entry(const Frame& step);

    std::set<std::string> volumes_;
    Path path_;
    std::uint64_t size_ = 0;  // of the file that may get data
};

// Applies checked steps. A pass names each path at most once, so it can be repeated after a crash.
class Player {
public:
    explicit Player(int volumes);

    void play(const Frame& step);
    // Makes all steps up to the last End durable.
    void sync();

private:
    void enter(const std::string& name);
    void create(const Entry& entry);
    void open_file(Entry entry);
    void close_file();
    void punch(std::uint64_t offset);
    void link(const HardLink& link);
    void sync_later(Descriptor file);

    [[nodiscard]] int here() const { return directories_.back().get(); }

    std::vector<Descriptor> directories_;
    Descriptor file_;
    Entry entry_;  // of file_
    std::vector<Descriptor> unsynced_;
    bool sync_all_ = false;
};

}  // namespace shoal::host::copier

// Two volumes, their copy, and an agent's part in a round. rsync judges the result.
#pragma once

#include "node/volumes/copier/copier.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>

#include <array>
#include <functional>
#include <string>
#include <vector>

namespace shoal::host::copier {

using ::testing::HasSubstr;

[[nodiscard]] std::array<os::Descriptor, 2> socket_pair();
// For `fault`, see faults.cpp.
[[nodiscard]] Child start_child(const Task& task, int stream = os::kDiscard,
                                const std::string& fault = {});
[[nodiscard]] Event await_event(const Child& child);
void await_condition(const std::function<bool()>& condition);

struct Outcome {
    Event sender{};
    Event receiver{};
    bool asked = false;    // for cgroups
    std::size_t sent = 0;  // bytes, in both directions
};

struct Rig {
    Rig();

    // Runs a script in `home`, expects success, and returns its output.
    std::string sh(const std::string& script) const;
    Outcome round();
    // A round that must succeed and make the copy equal to the source.
    Outcome sound_round();
    [[nodiscard]] std::string verify() const;
    [[nodiscard]] std::string differences(const std::string& source = "src") const;
    // Waits until all files are old enough to settle.
    void let_age() const;
    // Lets rounds use the spool, with plain files in the place of a cgroup.
    void use_mock_cgroup();
    // Makes a copy and saves its state as "old". The next round has steps of all kinds, and its
    // first pass would do damage if it were repeated after the second.
    void prepare_tricky_round();
    void expect_old_or_new(const Outcome& outcome) const;

    tests::Folder folder{};
    std::string home = folder.path().string();
    SendOptions send{{{"a.0", home + "/src/a.0"}, {"b.0", home + "/src/b.0"}},
                     home + "/index",
                     home,
                     60'000};
    ReceiveOptions receive{home + "/disk/copy", {"a.0", "b.0"}};
    std::vector<std::string> cgroups{};
    std::string sender_fault{};
    std::string receiver_fault{};
    std::size_t cut_at = SIZE_MAX;          // The stream ends after so many bytes.
    std::size_t flip_at = SIZE_MAX;         // This byte is damaged.
    std::function<void()> before_freeze{};  // Each of these three serves one round.
    std::function<void(Child&)> after_freeze{};
    std::function<void(Child&)> after_thaw{};
};

}  // namespace shoal::host::copier

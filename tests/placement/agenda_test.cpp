// Things are found by when they are due, and nothing else is looked at.
#include "placement/model/agenda.h"

#include "tests/placement/words.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct Thing {
    [[nodiscard]] Instant due() const { return at; }

    Instant at = kNever;
};

using Names = std::vector<std::string>;

TEST(Agenda, TellsWhatIsDueAndWhatIsNext) {
    Agenda<std::string, Thing> agenda;
    EXPECT_EQ(agenda.next(), kNever);
    agenda.change("late").at = kMorning + seconds{2};
    agenda.change("b").at = kMorning;
    agenda.change("a").at = kMorning + seconds{1};
    (void)agenda.change("never");
    EXPECT_EQ(agenda.next(), kMorning);
    EXPECT_EQ(agenda.due(kMorning), Names{"b"});
    EXPECT_EQ(agenda.due(kMorning + seconds{1}), (Names{"a", "b"})) << "by their names";
    EXPECT_EQ(agenda.all().size(), 4U);
}

TEST(Agenda, FollowsWhateverChanges) {
    Agenda<std::string, Thing> agenda;
    agenda.change("a").at = kMorning;
    EXPECT_EQ(agenda.next(), kMorning);
    agenda.change("a").at = kMorning + seconds{1};
    EXPECT_EQ(agenda.next(), kMorning + seconds{1});
    agenda.change_all([](Thing& thing) { thing.at = kMorning + seconds{2}; });
    EXPECT_TRUE(agenda.due(kMorning + seconds{1}).empty());
    agenda.erase("a");
    EXPECT_EQ(agenda.next(), kNever);
    EXPECT_EQ(agenda.find("a"), nullptr);
    agenda.change("a").at = kMorning;
    agenda.erase("a");
    EXPECT_TRUE(agenda.due(kMorning).empty());
}

}  // namespace
}  // namespace shoal::placement

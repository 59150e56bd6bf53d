#include "node/base/status_text.h"

#include "node/base/cause.h"
#include "node/base/result.h"

#include <gtest/gtest.h>

namespace shoal {
namespace {

TEST(StatusText, KeepsTheFirstQuotationAndTheFirstSpecificCause) {
    const auto text = own_words("web: ") +
                      with_reason(own_words("it fails", Cause::ProbeFailed), quotation("one")) +
                      own_words("; ") + quotation("two", Cause::StartFailed);
    EXPECT_EQ(text.text, "web: it fails: one; two");
    EXPECT_EQ(text.output(), "one");
    EXPECT_EQ(text.code.cause, Cause::ProbeFailed);
}

TEST(StatusText, AQuotationThatWasCutOffDoesNotCoverALaterOne) {
    auto first = own_words("a long introduction: ") + quotation("one");
    first.text.resize(2);
    EXPECT_EQ(first.output(), "");
    EXPECT_EQ((first + quotation("two")).output(), "two");
}

TEST(StatusText, ATextWithoutACodeNeverBecomesOwnWording) {
    const StatusText released{"anything"};
    EXPECT_EQ((own_words("web: ") + released).code.cause, Cause::Unknown);
    EXPECT_EQ((released + own_words("; more")).code.cause, Cause::Unknown);
}

TEST(StatusText, WithoutACodeIsAQuotationAsAWhole) {
    EXPECT_EQ(with_code({"its health check failed: secret"}).output(),
              "its health check failed: secret");
    EXPECT_EQ(with_code(own_words("starting")), own_words("starting"));
}

TEST(Cause, EachHasItsOwnWord) {
    for (std::uint8_t number = 0; valid(Cause{number}); ++number) {
        EXPECT_EQ(parse_cause(to_string(Cause{number})), Cause{number});
    }
    EXPECT_EQ(parse_cause("of-a-newer-release"), Cause::Other);
}

TEST(Error, NamesAFieldOnlyForBadInput) {
    EXPECT_EQ(field_and_problem({Errc::Malformed, "probes[0].test: a: b"}).first, "probes[0].test");
    EXPECT_EQ(field_and_problem({Errc::Malformed, "the body: no JSON"}).first, "");
    EXPECT_EQ(field_and_problem({Errc::Io, "write: no space"}).first, "");
}

}  // namespace
}  // namespace shoal

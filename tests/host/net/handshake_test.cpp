#include "node/platform/net/handshake.h"

#include "node/platform/net/octets.h"
#include "tests/host/net/handshake_party.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace shoal::host::tests {
namespace {

class HandshakeTest : public ::testing::Test {
protected:
    void run() {
        caller.call();
        finish_handshake(caller, answerer);
    }

    // Stops when the caller has the keys of protocol 2, and the answerer has its Intro and summary.
    void run_until_records() {
        caller.call();
        round_trip(caller, answerer);
        round_trip(caller, answerer);
        answerer.receive(caller.take_output());
    }

    void send_frame(FrameType type, ByteView payload) {
        Bytes frame;
        caller.session.seal->seal(type, payload, frame);
        answerer.receive(frame);
    }

    Party caller{1};
    Party answerer{2};
};

TEST(HandshakeNegotiation, NeedsOnlyACommonProtocol) {
    for (const auto& [of_caller, of_answerer] : std::vector<std::pair<ProtoRange, ProtoRange>>{
             {kProto, kProto}, {{2, 2}, kProto}, {kProto, {1, 3}}}) {
        Party caller{1};
        Party answerer{2};
        caller.config.proto = of_caller;
        answerer.config.proto = of_answerer;
        caller.call();
        finish_handshake(caller, answerer);
        ASSERT_TRUE(caller.handshake.done() && answerer.handshake.done());
        EXPECT_EQ(caller.session.peer.from, answerer.identity.id());
        EXPECT_EQ(answerer.session.peer.from, caller.identity.id());
    }
}

TEST_F(HandshakeTest, RejectsACallerOfProtocol1) {
    answerer.receive(make_call(caller.config.cluster, {1, 1}, caller.keys.key_for({})));
    ASSERT_TRUE(answerer.failure);
    EXPECT_EQ(answerer.failure->reject, Reject::ProtoTooOld);
}

TEST(HandshakeIntegrity, FailsIfAnyByteOfAGreetingOrKeyExchangeIsModified) {
    for (std::size_t position = 0; position < 2 * (kHelloBytes + kNoiseMessageBytes); ++position) {
        Party caller{1};
        Party answerer{2};
        std::size_t offset = 0;
        const auto deliver = [&](Party& from, Party& to) {
            Bytes bytes = from.take_output();
            if (position >= offset && position - offset < bytes.size()) {
                auto& byte = bytes[position - offset];
                byte = static_cast<std::uint8_t>(byte ^ 3U);  // In proto_max, this changes 2 to 1.
            }
            offset += bytes.size();
            to.receive(bytes);
        };
        caller.call();
        while (!caller.output.empty()) {
            deliver(caller, answerer);
            deliver(answerer, caller);
        }
        EXPECT_FALSE(caller.handshake.done() || answerer.handshake.done()) << position;
    }
}

TEST_F(HandshakeTest, ExchangesRecordsBeforeItChecksMembership) {
    std::vector<std::string> received;
    caller.config.trust.summary = [] { return to_bytes("of the caller"); };
    caller.config.trust.missing_records = [](ByteView summary) {
        EXPECT_EQ(to_text(summary), "of the answerer");
        return std::vector<Bytes>{to_bytes("epoch"), to_bytes("admission")};
    };
    caller.config.trust.accept_record = [](ByteView record) {
        return to_text(record) == "for the holder of the caller";
    };
    answerer.config.trust.summary = [] { return to_bytes("of the answerer"); };
    answerer.config.trust.missing_records = [](ByteView summary) {
        return std::vector<Bytes>{to_bytes("for the holder " + to_text(summary))};
    };
    answerer.config.trust.accept_record = [&](ByteView record) {
        received.push_back(to_text(record));
        return true;
    };
    answerer.config.trust.is_member = [&](const NodeId&) { return received.size() == 2; };
    run();
    EXPECT_TRUE(caller.handshake.done() && answerer.handshake.done());
    EXPECT_EQ(received, (std::vector<std::string>{"epoch", "admission"}));
}

TEST_F(HandshakeTest, SendsRecordsToANodeThatItThenRefuses) {
    std::string received;
    caller.config.trust.is_member = [](const NodeId&) { return false; };
    caller.config.trust.missing_records = [](ByteView) {
        return std::vector<Bytes>{to_bytes("revoked")};
    };
    answerer.config.trust.accept_record = [&](ByteView record) {
        received = to_text(record);
        return true;
    };
    run();
    ASSERT_TRUE(caller.failure);
    EXPECT_EQ(caller.failure->kind, EndKind::Denied);
    EXPECT_EQ(received, "revoked");
}

TEST_F(HandshakeTest, DoesNotOpenForACallerThatTheAnswererRefuses) {
    std::string received;
    answerer.config.trust.is_member = [](const NodeId&) { return false; };
    answerer.config.trust.missing_records = [](ByteView) {
        return std::vector<Bytes>{to_bytes("revoked")};
    };
    caller.config.trust.accept_record = [&](ByteView record) {
        received = to_text(record);
        return true;
    };
    run();
    ASSERT_TRUE(caller.failure);
    EXPECT_EQ(caller.failure->kind, EndKind::Denied);
    EXPECT_EQ(received, "revoked");
}

TEST_F(HandshakeTest, EndsAtTheFirstInvalidRecord) {
    int calls = 0;
    caller.config.trust.missing_records = [](ByteView) { return std::vector<Bytes>(3, Bytes{1}); };
    answerer.config.trust.accept_record = [&](ByteView) { return ++calls == 0; };
    run();
    EXPECT_TRUE(answerer.failure);
    EXPECT_EQ(calls, 1);
}

TEST_F(HandshakeTest, SendsNoMoreRecordsThanThePeerAccepts) {
    int accepted = 0;
    caller.config.trust.missing_records = [](ByteView) {
        return std::vector<Bytes>(9, Bytes(1U << 20U, 1));
    };
    answerer.config.trust.accept_record = [&](ByteView) { return ++accepted > 0; };
    run();
    EXPECT_TRUE(answerer.handshake.done());
    EXPECT_EQ(accepted, 7);
}

TEST_F(HandshakeTest, EndsWhenTheRecordsExceedTheLimit) {
    run_until_records();
    const Bytes record(1U << 20U, 1);
    for (int i = 0; i < 7; ++i) {
        send_frame(FrameType::Record, record);
    }
    EXPECT_FALSE(answerer.failure);
    send_frame(FrameType::Record, record);
    EXPECT_TRUE(answerer.failure);
}

TEST_F(HandshakeTest, RefusesDataBeforeTheEndOfTheRecords) {
    run_until_records();
    send_frame(FrameType::Data, to_bytes("early"));
    ASSERT_TRUE(answerer.failure);
    EXPECT_EQ(answerer.failure->why, "the peer did not finish the handshake");
}

}  // namespace
}  // namespace shoal::host::tests

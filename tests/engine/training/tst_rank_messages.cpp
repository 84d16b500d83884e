#include <QTest>
#include <bit>
#include <cmath>
#include <set>

#include "engine/training/messages/rank_messages.h"
#include "tests/support/samples/one_of_each.h"
#include "tests/support/test_main.h"

namespace tst_rank_messages {

using namespace rondo;

namespace {

std::vector<std::byte> bytesOf(const auto& message) {
    std::vector<std::byte> bytes;
    encode(message, bytes);
    return bytes;
}
std::vector<std::byte> raw(std::initializer_list<int> values) {
    std::vector<std::byte> bytes;
    for (const int v : values) bytes.push_back(static_cast<std::byte>(v));
    return bytes;
}
/// The same for both directions: `decoded` reads what `encode` wrote.
template <class Message>
Result<Message> decoded(std::span<const std::byte> bytes) {
    if constexpr (std::same_as<Message, RankReport>) {
        return decodeRankReport(bytes);
    } else {
        return decodeRankCommand(bytes);
    }
}

template <class Message>
void checkAll(const std::vector<Message>& messages) {
    std::set<std::size_t> types;
    for (const Message& message : messages) {
        types.insert(message.index());
        const auto bytes = bytesOf(message);
        const auto back = decoded<Message>(bytes);
        QVERIFY2(back.ok(), back.ok() ? "" : back.error().c_str());
        QVERIFY2(*back == message, qPrintable(QString("type %1").arg(message.index())));
        for (std::size_t n = 0; n < bytes.size(); ++n) {
            // A message may end where it does in version 0.1.
            const auto cut = decoded<Message>(std::span(bytes).first(n));
            QVERIFY2(!cut.ok() || bytesOf(*cut).size() == n,
                     qPrintable(QString("type %1 cut to %2").arg(message.index()).arg(n)));
        }
        auto longer = bytes;
        longer.push_back({});
        QVERIFY(!decoded<Message>(longer).ok());
    }
    QCOMPARE(types.size(), std::variant_size_v<Message>);
}

}  // namespace

class TestRankMessages : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyReport_comesBackEqual_andNeverCutOrLonger() { checkAll(test::rankReports()); }
    void everyCommand_comesBackEqual_andNeverCutOrLonger() { checkAll(test::rankCommands()); }
    void bytes_areThoseOfTheProtocol() {
        QVERIFY(bytesOf(RankReport(StepsSkipped{Step{3}, Step{-1}})) == raw({1, 6, 1}));
        QVERIFY(bytesOf(RankReport(ReadyForEvaluation{64, {1.0f}})) ==
                raw({3, 0x80, 1, 1, 0, 0, 0x80, 0x3f}));
        QVERIFY(bytesOf(RankCommand(AllowSteps{Step{2}, true, Nanoseconds{-3}})) == raw({1, 4, 1, 5}));
        QVERIFY(bytesOf(RankCommand(EndWorld{300, false, "by"})) == raw({4, 0xac, 2, 0, 2, 'b', 'y'}));
        QVERIFY(bytesOf(RankCommand(SaveState{Step{64}})) == raw({5, 0x80, 1}));
        QVERIFY(bytesOf(RankReport(InferenceResponse{
                    2, Nanoseconds{1}, Nanoseconds{2}, Nanoseconds{3}, Nanoseconds{1}, {9}})) ==
                raw({8, 4, 2, 4, 6, 2, 1, 9}));
        QVERIFY(bytesOf(RankCommand(InferenceRequest{3, 1, 1.0, Nanoseconds{-1}, {7}, {1.0f}})) ==
                raw({6, 6, 2, 0, 0, 0, 0, 0, 0, 0xf0, 0x3f, 1, 1, 7, 1, 0, 0, 0x80, 0x3f}));
        QVERIFY(bytesOf(RankCommand(StallInference{Nanoseconds{5}, true})) == raw({7, 10, 1}));
        const auto left = bytesOf(RankReport(StateSaved{{3, {{"w", {1.0f}}}, {{"u", -1}}}, {}}));
        QVERIFY(std::vector(left.begin(), left.begin() + 14) ==
                raw({7, 6, 1, 1, 'w', 1, 0, 0, 0x80, 0x3f, 1, 1, 'u', 1}));
    }
    void nan_keepsItsBits() {
        const float quiet = std::bit_cast<float>(0x7fc12345u);
        const auto back = decodeRankReport(bytesOf(RankReport(ReadyForEvaluation{1, {quiet, -quiet}})));
        QVERIFY(back.ok());
        const auto& weights = std::get<ReadyForEvaluation>(*back).weights;
        QCOMPARE(std::bit_cast<std::uint32_t>(weights.at(0)), 0x7fc12345u);
        QCOMPARE(std::bit_cast<std::uint32_t>(weights.at(1)), 0xffc12345u);
        const auto step = decodeRankReport(bytesOf(RankReport(StepEnded{.lossSum = std::nan("")})));
        QVERIFY(std::isnan(std::get<StepEnded>(*step).lossSum));
    }
    void manyWeights_travelInOneCopy() {
        ReadyForEvaluation meeting{300, std::vector<float>(1'663'370)};
        for (std::size_t i = 0; i < meeting.weights.size(); ++i)
            meeting.weights[i] = static_cast<float>(i) * 0.25f - 1000;
        std::vector<std::byte> bytes(48);  // the header of a frame stays in front of it
        encode(RankReport(meeting), bytes);
        QVERIFY(bytes.capacity() < 48 + meeting.weights.size() * sizeof(float) + 10'000);  // never grown
        const auto back = decodeRankReport(std::span(bytes).subspan(48));
        QVERIFY(back.ok());
        QVERIFY(std::get<ReadyForEvaluation>(*back) == meeting);
    }
    void badBytes_areRefused_data() {
        QTest::addColumn<bool>("isReport");
        QTest::addColumn<QList<int>>("values");
        QTest::addColumn<QString>("says");
        QTest::newRow("report, empty") << true << QList<int>{} << "rank message: empty";
        QTest::newRow("command, empty") << false << QList<int>{} << "rank command: empty";
        QTest::newRow("report, type=10")
            << true << QList<int>{10, 0} << "type 10 is unknown, expected 0 to 9";
        QTest::newRow("command, type=8") << false << QList<int>{8, 0} << "type 8 is unknown, expected 0 to 7";
        QTest::newRow("command, type=255") << false << QList<int>{255} << "type 255 is unknown";
        QTest::newRow("weights=4 GB of 4 bytes")
            << true << QList<int>{3, 0, 255, 255, 255, 255, 15, 0, 0, 0, 0}
            << "longer than the remaining data";
        QTest::newRow("weights=2 of 7 bytes")
            << true << QList<int>{3, 0, 2, 1, 2, 3, 4, 5, 6, 7} << "longer than";
        QTest::newRow("step=2^31") << true << QList<int>{2, 128, 128, 128, 128, 16}
                                   << "out of range for its field";
        QTest::newRow("end=2") << false << QList<int>{1, 0, 2, 0} << "out of range for its field";
        QTest::newRow("lost=7") << true << QList<int>{5, 1, 7, 0} << "out of range for its field";
        QTest::newRow("lost, neither there nor not")
            << true << QList<int>{5, 2, 0, 0} << "out of range for its field";
        QTest::newRow("floats=a thousand in 3 bytes")
            << true << QList<int>{6, 0, 0, 0xe8, 7, 0, 0, 0} << "longer than the remaining data";
        QTest::newRow("left, floats=4 GB in 4 bytes")
            << true << QList<int>{7, 0, 1, 1, 'w', 255, 255, 255, 255, 15, 0, 0, 0, 0}
            << "longer than the remaining data";
        QTest::newRow("values=4 GB in 4 bytes")
            << false << QList<int>{6, 0, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 255, 255, 15, 0, 0, 0, 0}
            << "longer than the remaining data";
        QTest::newRow("border=2^31") << false << QList<int>{5, 128, 128, 128, 128, 16}
                                     << "out of range for its field";
    }
    void badBytes_areRefused() {
        QFETCH(bool, isReport);
        QFETCH(QList<int>, values);
        QFETCH(QString, says);
        std::vector<std::byte> bytes;
        for (const int v : values) bytes.push_back(static_cast<std::byte>(v));
        std::string problem;
        if (isReport) {
            const auto message = decodeRankReport(bytes);
            if (!message) problem = message.error();
        } else {
            const auto message = decodeRankCommand(bytes);
            if (!message) problem = message.error();
        }
        QVERIFY2(problem.find(says.toStdString()) != std::string::npos, problem.c_str());
    }
    void linksOutOfOrder_areRefused() {
        RankEnded ended;
        ended.figures.sentTo = {{Rank{1}, {}}, {Rank{2}, {}}};
        auto bytes = bytesOf(RankReport(ended));
        // Type, two times, the phases, the number of links, rank 1 as zigzag.
        constexpr std::size_t kFirst = 1 + 2 + 8 * kBuiltInPhases + 1;
        QCOMPARE(std::to_integer<int>(bytes[kFirst]), 2);
        for (const int same : {4, 6}) {
            bytes[kFirst] = static_cast<std::byte>(same);
            const auto message = decodeRankReport(bytes);
            QVERIFY(!message.ok());
            QVERIFY2(message.error().find("not in order") != std::string::npos, message.error().c_str());
        }
    }
    void eventThatIsNoFault_isRefused() {
        RankEnded ended;
        ended.figures.faults = {FaultHappened{}};
        auto bytes = bytesOf(RankReport(ended));
        constexpr std::size_t kEvent = 1 + 2 + 8 * kBuiltInPhases + 1 + 1 + 1;
        QCOMPARE(bytes[kEvent], static_cast<std::byte>(Event(FaultHappened{}).index()));
        for (const int type : {10, 200}) {  // the type of another event, and no type
            bytes[kEvent] = static_cast<std::byte>(type);
            const auto message = decodeRankReport(bytes);
            QVERIFY(!message.ok());
            QVERIFY2(message.error().find("not a fault event") != std::string::npos, message.error().c_str());
        }
    }
    void keyOfAnotherLength_isRefused() {
        for (const std::size_t length : {0u, 31u, 33u}) {
            BeginWorld world;
            world.peers = {{Rank{1}, std::string(40, 'h'), 7000, std::string(length, 'k'), true}};
            const auto message = decodeRankCommand(bytesOf(RankCommand(world)));
            QVERIFY(!message.ok());
            QVERIFY2(message.error().find("32 bytes") != std::string::npos, message.error().c_str());
        }
    }
};

RONDO_TEST(TestRankMessages)

}  // namespace tst_rank_messages

#include "tst_rank_messages.moc"

// Reports and events of ranks are refused where they are impossible.
#include <QTest>
#include <set>

#include "engine/training/messages/message_validation.h"
#include "tests/support/samples/one_of_each.h"
#include "tests/support/test_main.h"

namespace tst_message_validation {

using namespace rondo;

namespace {

constexpr MessageBounds kBounds{Rank{1}, 4, Step{20}};

}  // namespace

class TestMessageValidation : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void plausibleReports_areAccepted() {
        RankFigures figures;
        figures.firstStepBegan = Picoseconds{1};
        figures.lastStepEnded = std::chrono::hours(24 * 49);
        figures.sentTo = {{Rank{0}, {1, 2, 3}}, {Rank{3}, {400'000'000'000, 400'100'000'000, 9}}};
        FaultHappened fault;
        fault.stamp.rank = Rank{1};
        figures.faults = {fault};
        // A diverging loss is valid.
        StepEnded step{Step{20},
                       std::numeric_limits<double>::quiet_NaN(),
                       32,
                       1000,
                       Nanoseconds{5},
                       Nanoseconds{9},
                       StageShare{1, 0.5}};
        for (const RankReport& report :
             {RankReport{step}, RankReport{StepsSkipped{Step{20}, Step{23}}},
              RankReport{WaitingForStep{Step{20}}}, RankReport{ReadyForEvaluation{20, {}}},
              RankReport{RankEnded{figures, {}}},
              RankReport{RankFailed{CommError::Kind::PeerGone, "gone", figures}},
              RankReport{StateAtEnd{0, {21, {}, {}}, figures}}, RankReport{StateAtEnd{}},
              RankReport{StateSaved{{20, {}, {}}, figures}},
              RankReport{InferenceResponse{
                  3, Nanoseconds{4}, Nanoseconds{4}, Nanoseconds{9}, Nanoseconds{5}, {1, 2}}}}) {
            const auto wrong = whyImpossible(report, kBounds);
            QVERIFY2(!wrong, wrong ? wrong->c_str() : "");
        }
    }
    void stepBeforeItsWorld_isRefused() {
        for (const RankReport& report :
             {RankReport{StepEnded{Step{19}}}, RankReport{StepsSkipped{Step{19}, Step{21}}},
              RankReport{WaitingForStep{Step{19}}}, RankReport{ReadyForEvaluation{19, {}}},
              RankReport{StateSaved{{19, {}, {}}, {}}}})
            QVERIFY2(whyImpossible(report, kBounds), qPrintable(QString::number(report.index())));
    }
    void answerThatEndsBeforeItBegins_isRefused() {
        const auto refused = [](Nanoseconds arrived, Nanoseconds began, Nanoseconds ended,
                                Nanoseconds computed = {}) {
            return whyImpossible(InferenceResponse{3, arrived, began, ended, computed, {}}, kBounds)
                .has_value();
        };
        using namespace std::chrono_literals;
        QVERIFY(refused(-1ns, 1ns, 2ns));
        QVERIFY(refused(2ns, 1ns, 2ns));
        QVERIFY(refused(0ns, 2ns, 1ns));
        QVERIFY(refused(0ns, 2ns, Nanoseconds::max()));
        QVERIFY(refused(0ns, 2ns, 5ns, 4ns));
        QVERIFY(refused(0ns, 2ns, 5ns, -1ns));
    }
    void sumsOverAllLinks_stayNumbers() {
        RankFigures figures;
        for (int to = 0; to < 4; ++to) figures.sentTo[Rank{to}] = {1, 400'000'000'000'000, 1};
        QVERIFY(whyImpossible(RankEnded{figures, {}}, kBounds));
    }
    void ranks_sendOnlyTheirOwnMeasurements() {
        std::set<std::size_t> may;
        for (const Event& event : test::oneOfEach())
            if (factsOf(event).ranksSendIt) may.insert(event.index());
        QVERIFY((may == std::set<std::size_t>{Event(Span{}).index(), Event(rondo::Message{}).index(),
                                              Event(CompressionMeasured{}).index(),
                                              Event(EventsDropped{}).index(), Event(FaultHappened{}).index(),
                                              Event(RouteChosen{}).index(), Event(ClientReturned{}).index(),
                                              Event(UpdatesJudged{}).index()}));
    }
    void eventsOutsideOfTheRun_areRefused() {
        using namespace std::chrono_literals;
        Span span;
        span.stamp = {1, Rank{1}, 0, 5s};
        span.begin = 4s;
        QVERIFY(isPlausible(span, 4, 5s));
        QVERIFY(isPlausible(span, 4, 0s));  // clocks differ a little
        span.stamp.at = 1h;
        QVERIFY(!isPlausible(span, 4, 5s));
        span.stamp.at = 5s;
        span.begin = 6s;
        QVERIFY(!isPlausible(span, 4, 5s));
        span.begin = -1h;
        QVERIFY(!isPlausible(span, 4, 5s));
        span.begin = 4s;
        span.peer = Rank{4};
        QVERIFY(!isPlausible(span, 4, 5s));
        rondo::Message message;
        message.stamp = {1, Rank{1}, 0, 5s};
        message.to = Rank{1};
        QVERIFY(isPlausible(message, 4, 5s));
        message.payloadBytes = -1;
        QVERIFY(!isPlausible(message, 4, 5s));
        message.payloadBytes = 0;
        message.from = Rank{-1};
        QVERIFY(!isPlausible(message, 4, 5s));
        message.from = Rank{0};
        message.to = Rank{2};  // only the receiver reports a message
        QVERIFY(!isPlausible(message, 4, 5s));
        FaultHappened fault;
        fault.stamp = {1, Rank{1}, 0, 5s};
        QVERIFY(isPlausible(fault, 4, 5s));
        fault.factor = -1;
        QVERIFY(!isPlausible(fault, 4, 5s));
        fault.factor = 1;
        fault.seconds = std::numeric_limits<double>::quiet_NaN();
        QVERIFY(!isPlausible(fault, 4, 5s));
    }
};

RONDO_TEST(TestMessageValidation)

}  // namespace tst_message_validation

#include "tst_message_validation.moc"

// Cutting a run into periods, and choosing the cause that cost it most. tests/rooms/links tries both on a
// class.
#include <QTest>
#include <random>

#include "engine/diagnosis/costliest_cause.h"
#include "engine/training/coordinator/period_cutter.h"
#include "tests/support/test_main.h"

namespace tst_run_periods {

using namespace rondo;

namespace {

/// The steps at which periods end, for a world whose steps take these times.
std::vector<std::int64_t> cutsIn(const std::vector<double>& steps, std::int64_t stepsPerRound = 1) {
    PeriodCutter cutter({}, stepsPerRound);
    std::vector<std::int64_t> cuts;
    StepMark mark;
    for (const double seconds : steps) {
        ++mark.stepsDone;
        mark.runSeconds += seconds;
        const bool isLast = mark.stepsDone == std::ssize(steps);
        if (!isLast && !cutter.completesBlock(mark.stepsDone, mark.runSeconds)) continue;
        if (const auto period = cutter.add(mark, isLast)) cuts.push_back(period->end.stepsDone);
    }
    return cuts;
}

std::vector<double> stepsOf(std::initializer_list<std::pair<int, double>> parts) {
    std::vector<double> steps;
    for (const auto& [count, seconds] : parts)
        steps.insert(steps.end(), static_cast<std::size_t>(count), seconds);
    return steps;
}

PeriodCause periodWith(BottleneckKind kind, std::optional<int> rank, double fraction, double seconds,
                       int first, int last) {
    Bottleneck found{kind, rank, fraction, rank ? "A slow link." : "All links."};
    found.isCost = true;
    return {found, seconds, first, last, 3};
}

}  // namespace

class TestRunPeriods : public QObject {
    Q_OBJECT
    using Cuts = std::vector<std::int64_t>;

  private Q_SLOTS:
    void lastingChange_startsAPeriod() {
        QCOMPARE(cutsIn(stepsOf({{5, 0.2}, {10, 2}, {20, 0.2}})), (Cuts{5, 15}));
        QCOMPARE(cutsIn(stepsOf({{5, 0.2}, {2, 2}})), Cuts{5});
        QCOMPARE(cutsIn(stepsOf({{1, 0.2}, {8, 0.5}, {14, 0.02}})), (Cuts{1, 9}));
    }

    void jitterAndSingleSlowSteps_startNone() {
        QCOMPARE(cutsIn(stepsOf({{5, 0.2}, {2, 3}, {20, 0.2}, {1, 9}})), Cuts{});
        for (unsigned seed = 0; seed < 50; ++seed) {
            std::mt19937 random(seed);
            std::vector<double> steps(500);
            for (double& seconds : steps) seconds = 0.5 + 0.002 * static_cast<double>(random() % 100);
            QCOMPARE(cutsIn(steps), Cuts{});
        }
    }

    void localSteps_areJudgedByWholeRounds() {
        std::vector<double> steps;
        for (int step = 1; step <= 160; ++step) steps.push_back(step % 8 == 0 ? 3 : 0.2);
        QCOMPARE(cutsIn(steps, 8), Cuts{});
    }

    void computeTime_allowsForFiguresThatAreAStepBehind() {
        const StepPeriod period{{10, 10, {}, {{4.5, 9}, {0, 0}}}, {20, 20, {}, {{10, 20}, {2, 20}}}};
        QCOMPARE(period.computing(), (std::vector{5.0, 2.0}));
    }

    void causeOfSeveralPeriods_isAddedUp() {
        using enum BottleneckKind;
        const std::vector periods{periodWith(Link, 1, 0.75, 4, 1, 2), periodWith(Link, {}, 0.9, 6, 3, 30),
                                  periodWith(Link, 1, 0.8, 10, 31, 35)};
        const Bottleneck found = costliestCause(periods, 20, "step", "machine");
        QCOMPARE(found.rank, 1);
        QCOMPARE(found.fraction, 11.0 / 20);
        QCOMPARE(found.firstStep, 31);
        QCOMPARE(
            found.remark,
            "This describes steps 31 to 35. Without the same cause in steps 1 to 2 and 31 to 35, the run "
            "would take 9\u00a0s instead of 20\u00a0s.");
    }

    void sumOfPeriods_isACostOnlyIfEachHasOne() {
        using enum BottleneckKind;
        std::vector periods{periodWith(Link, 1, 0.75, 4, 1, 2), periodWith(Link, 1, 0.8, 10, 31, 35)};
        QVERIFY(costliestCause(periods, 20, "step", "machine").isCost);
        periods.front().found.isCost = false;
        const Bottleneck found = costliestCause(periods, 20, "step", "machine");
        QVERIFY(!found.isCost && found.remark.ends_with("takes 55% of the whole run's time."));
    }

    void shortPeriod_doesNotSpeakForTheRun() {
        using enum BottleneckKind;
        std::vector periods{periodWith(Link, 1, 0.9, 1, 1, 3), periodWith(None, {}, 0, 19, 4, 99)};
        QCOMPARE(costliestCause(periods, 20, "step", "worker").kind, None);
        periods = {periodWith(Link, 1, 0.8, 5, 1, 3), periodWith(Link, {}, 0.9, 15, 4, 99)};
        const Bottleneck found = costliestCause(periods, 20, "step", "worker");
        QVERIFY(!found.rank &&
                found.remark.ends_with("There is another cause in steps 1 to 3: A slow link. Without it, the "
                                       "run would take 16\u00a0s instead of 20\u00a0s."));
    }

    void interruption_canBeTheCostliestCause() {
        const std::vector<PeriodCause> periods{
            periodWith(BottleneckKind::Link, {}, 0.5, 8, 1, 20),
            {{BottleneckKind::Recovery, {}, 1, "Recovery took 12 s."}, 12, 7, 7}};
        QCOMPARE(costliestCause(periods, 20, "step", "worker").text(),
                 "Recovery took 12 s. This takes 60% of the whole run's time.");
    }
};

RONDO_TEST(TestRunPeriods)

}  // namespace tst_run_periods

#include "tst_run_periods.moc"

#include <QTest>

#include "engine/data/sources/data_files.h"
#include "tests/support/places.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "tests/support/window/text_audit.h"
#include "ui/kit/number_text.h"
#include "ui/views/panels/metrics_card.h"

namespace tst_metrics_card {

using namespace rondo;
using namespace rondo::ui;
using test::RingRun;

namespace {

QString said(const MetricsCard& card) {
    test::finishPreviews(card);
    return card.words().replace(QChar(0xa0), ' ');
}

}  // namespace

class tst_metrics_card : public QObject {
    Q_OBJECT
    Focus focus_;

  private Q_SLOTS:
    void beforeARun_everyNumberIsLabelledAsPredicted_andFollowsEdits() {
        RunStore store;
        MetricsCard card(store, focus_);
        RunSpec spec = RingRun{}.spec();
        card.setPreview(resolveRun(spec));
        test::finishPreviews(card);
        QCOMPARE(card.metrics()[0].value, durationText(*predict(spec).stepSeconds));
        QCOMPARE(said(card).count("(predicted)"), 3);
        const double efficiency = card.metrics()[2].value.chopped(1).toDouble();
        spec.cluster.deviceGflops /= 10;
        card.setPreview(resolveRun(spec));
        test::finishPreviews(card);
        QCOMPARE(card.metrics()[0].value, durationText(*predict(spec).stepSeconds));
        QVERIFY(card.metrics()[2].value.chopped(1).toDouble() > efficiency);
    }

    void withoutPredictions_onlyARunGivesNumbers() {
        RunStore store;
        MetricsCard card(store, focus_);
        card.setPreview(resolveRun(RingRun{}.spec()));
        card.setShowsPredictions(false);
        QCOMPARE(said(card).count(": – (not run yet)"), 3);
        store.apply(RingRun{}.all());
        const QString measured = said(card);
        card.setPreview(resolveRun(RingRun{.workers = 7}.spec()));
        QCOMPARE(said(card), measured);
    }

    void realThreads_haveNoPredictedTime() {
        RunStore store;
        MetricsCard card(store, focus_);
        card.setPreview(resolveRun(RingRun{.virtualTime = false}.spec()));
        QVERIFY2(said(card).startsWith("Step time: – (no prediction)"), qPrintable(said(card)));
    }

    void duringARun_numbersComeFromItsEvents() {
        RunStore store;
        MetricsCard card(store, focus_);
        store.apply(RingRun{.ended = false}.all());
        QCOMPARE(said(card), QString("Step time: 12 ms (theory 11.5 ms)\nTotal traffic: 1.92 MB (per "
                                     "step)\nEfficiency: 77% (compute / step)"));
    }

    void afterARun_numbersComeFromItsReport_untilAnEdit() {
        RunStore store;
        MetricsCard card(store, focus_);
        const test::ComparedRun run{.report = R"({"status": "finished", "steps": 100, "seconds": 4})"};
        card.setPreview(resolveRun(run.spec()));
        store.apply(run.events());
        QVERIFY2(said(card).startsWith("Mean step time: 40 ms"), qPrintable(said(card)));
        card.setPreview(resolveRun(RingRun{}.spec()));
        QCOMPARE(said(card).count("(predicted)"), 3);
    }

    void stepTime_explainsItsPredictionWithTheCostFormula() {
        RunStore store;
        MetricsCard card(store, focus_);
        card.setPreview(resolveRun(RingRun{}.spec()));
        test::finishPreviews(card);
        QVERIFY2(card.metrics()[0].tip.contains(u"2(N−1)(α + S/(Nβ))"), qPrintable(card.metrics()[0].tip));
    }

    void stepTimeOfUnequalAsynchronousWorkers_isNotComparedWithTheSlowest() {
        const RingRun run{.ended = false};
        RunSpec spec = run.spec();
        spec.algorithm = ParameterServerAlgorithm{.mode = ServerMode::Async};
        spec.cluster.overrides.push_back({.worker = 3, .speed = 0.25});
        std::vector<Event> events = run.all();
        std::get<RunStarted>(events.front()).spec = toText(spec);
        RunStore store;
        MetricsCard card(store, focus_);
        store.apply(events);
        QVERIFY2(said(card).startsWith("Step time: 12 ms (fastest worker)"), qPrintable(said(card)));
    }

    void numbers_suitTheStrategy_andFitTheCard_data() {
        QTest::addColumn<QString>("example");
        QTest::addColumn<QString>("name");
        QTest::newRow("pipeline") << "pipeline-gpipe"
                                  << "Bubble";
        QTest::newRow("federated") << "federated"
                                   << "Round time";
        QTest::newRow("privacy") << "differential-privacy"
                                 << "Privacy loss ε";
        QTest::newRow("compression") << "top-k"
                                     << "Compression";
        QTest::newRow("serving") << "serve-queue"
                                 << "Throughput";
    }
    void numbers_suitTheStrategy_andFitTheCard() {
        QFETCH(QString, example);
        QFETCH(QString, name);
        RunStore store;
        MetricsCard card(store, focus_);
        const auto spec = loadRunSpec(test::sourcePath("resources/runs/") + example.toStdString() + ".json");
        QVERIFY(spec.ok());
        card.setPreview(resolveRun(*spec));
        QVERIFY2(said(card).contains(name + ": "), qPrintable(said(card)));
        card.resize(348, 88);
        QCOMPARE(test::TextRecorder::record(card).size() >= 9, true);
        QCOMPARE(test::textProblems(card), QStringList());
    }
};

RONDO_TEST(tst_metrics_card)

}  // namespace tst_metrics_card

#include "tst_metrics_card.moc"

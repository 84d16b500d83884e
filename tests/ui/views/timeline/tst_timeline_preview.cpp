#include <QSignalSpy>
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/run/store/shown_run.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_timeline_preview {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::RingRun;

namespace {

ResolvedRun ringOf(int workers) {
    return resolveRun(RingRun{.workers = workers}.spec());
}

/// Six workers and a server; worker 0 has a slow link.
ResolvedRun slowLink(double mbit = 10) {
    RunSpec spec = RingRun{.workers = 6}.spec();
    spec.algorithm = ParameterServerAlgorithm{.mode = ServerMode::Sync};
    spec.cluster.overrides.push_back({.worker = 0, .gbitPerS = mbit / 1000});
    return resolveRun(spec);
}

QStringList textsOf(QWidget& view) {
    QStringList texts;
    for (const test::PaintedText& painted : test::TextRecorder::record(view)) texts << painted.text;
    return texts;
}

}  // namespace

class tst_timeline_preview : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void preview_isShownWithoutARunAndAfterAnEdit() {
        RunStore store;
        ShownRun shown(store);
        QSignalSpy changed(&shown, &ShownRun::changed);
        QVERIFY(!shown.showsPreview());
        shown.setPreview(ringOf(4));
        QVERIFY(shown.showsPreview());
        shown.setPreview(ringOf(4));
        QCOMPARE(changed.count(), 1);

        store.apply(RingRun{}.all());
        QVERIFY(!shown.showsPreview());
        shown.setPreview(ringOf(5));
        QVERIFY(shown.showsPreview());
        shown.setPreview(store.resolved());  // undo
        QVERIFY(!shown.showsPreview());
    }

    void openedRecording_staysUntilTheSettingsAreEdited() {
        RunStore store;
        ShownRun shown(store);
        shown.setPreview(ringOf(8));
        store.apply(RingRun{}.all());
        shown.setPreview(ringOf(8));
        RunSpec renamed = ringOf(8).spec();
        renamed.name = "Another name";
        shown.setPreview(resolveRun(renamed));
        QVERIFY(!shown.showsPreview());
        shown.setPreview(ringOf(7));
        QVERIFY(shown.showsPreview());
    }

    void editDuringARun_doesNotHideItsResult() {
        RunStore store;
        ShownRun shown(store);
        shown.setPreview(ringOf(4));
        store.apply(RingRun{.ended = false}.all());
        shown.setPreview(ringOf(5));
        store.apply(RingRun{}.end());
        QVERIFY(!shown.showsPreview());
    }

    void predictedStep_showsPushPullAndWhoWaits() {
        RunStore store;
        Focus focus;
        TimelineView view(store, focus);
        view.resize(1062, 182);
        view.setPreview(slowLink());
        const QStringList texts = textsOf(view);
        for (const char* text : {"Predicted", "push", "pull", "Transfer", "Waiting", "Worker 5", "Server 0"})
            QVERIFY2(texts.contains(QLatin1String(text)), text);
        const auto tipOf = [&](int rank) {
            const QRect lane = view.placeOf(rank, Lane::Compute).toRect();
            return view.tipAt({lane.left() + lane.width() * 3 / 5, lane.center().y()});
        };
        QVERIFY2(tipOf(0).startsWith("Worker 0: Transfer (push)"), qPrintable(tipOf(0)));
        QVERIFY2(tipOf(3).startsWith("Worker 3 waits"), qPrintable(tipOf(3)));
        const int y = view.placeOf(0, Lane::Compute).toRect().center().y();
        QVERIFY2(view.tipAt({20, y}).contains("link"), qPrintable(view.tipAt({20, y})));
    }

    void stepOfAServer_isATypicalOne() {
        RunStore store;
        Focus focus;
        TimelineView view(store, focus);
        view.resize(1062, 182);
        view.setPreview(slowLink(1000));
        QCOMPARE(textsOf(view).filter("One step: ").size(), 1);
    }

    void painting_neverPredicts_andThePreviousStepFadesUntilTheNextArrives() {
        RunStore store;
        Focus focus;
        TimelineView view(store, focus);
        view.resize(1062, 182);
        view.setPreview(slowLink(10));
        view.grab();
        QVERIFY(!view.showsPrediction());
        QTRY_VERIFY(view.showsPrediction());
        const double slow = view.window().length();
        const QImage before = view.grab().toImage();
        view.setPreview(slowLink(5));
        view.setPreview(slowLink(40));
        QCOMPARE(view.grab().toImage(), before);
        view.findChild<PreviewJob*>()->findChild<QTimer*>()->stop();  // the prediction is late
        QVERIFY(view.grab().toImage() != before);
        QCOMPARE(view.window().length(), slow);
        test::finishPreviews(view);
        QVERIFY(view.window().length() < slow / 2);

        view.setPreview(slowLink(20));
        store.apply(RingRun{}.all());
        QVERIFY(!view.showsPrediction());
        QVERIFY(!textsOf(view).contains("Predicted"));
    }

    void repaintingAStrip_givesThePixelsOfTheWholePicture() {
        RunStore store;
        Focus focus;
        TimelineView view(store, focus);
        view.resize(1062, 182);
        view.setPreview(slowLink());
        test::finishPreviews(view);
        const QImage whole = view.grab().toImage();
        QVERIFY(!view.tracks().empty());
        QImage inStrips = whole;
        for (QRect strip(0, view.links().top(), 5, view.links().height()); strip.right() < view.width();
             strip.translate(5, 0))
            view.render(&inStrips, strip.topLeft(), strip);
        QCOMPARE(inStrips, whole);
    }

    void withoutPredictions_onlyRunsAreShown() {
        RunStore store;
        Focus focus;
        TimelineView view(store, focus);
        view.resize(1062, 182);
        view.setPreview(slowLink());
        QVERIFY(textsOf(view).contains("Predicted"));
        view.setShowsPredictions(false);
        QVERIFY(textsOf(view).join(' ').contains("Press Run to record it."));
        store.apply(RingRun{}.all());
        view.setPreview(ringOf(5));
        QVERIFY(textsOf(view).contains("Worker 3") && !view.showsPrediction());
        view.setShowsPredictions(true);
        QVERIFY(textsOf(view).contains("Predicted"));
    }

    void realHardware_saysWhyNothingIsPredicted() {
        RunStore store;
        Focus focus;
        TimelineView view(store, focus);
        view.resize(1062, 182);
        view.setPreview(resolveRun(RingRun{.virtualTime = false}.spec()));
        QVERIFY(textsOf(view).join(' ').contains("simulated cluster"));
    }
};

RONDO_TEST(tst_timeline_preview)

}  // namespace tst_timeline_preview

#include "tst_timeline_preview.moc"

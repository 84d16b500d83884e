// The shortest ways from Home to a running experiment, by real clicks that are counted.
#include <QApplication>
#include <QMouseEvent>
#include <QSlider>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/run_name.h"
#include "ui/views/inspector/popover.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_from_home {

using namespace rondo;
using namespace rondo::ui;

/// Counts the clicks and key presses in the whole application. One that a widget passes on counts once.
class ActionCounter final : public QObject {
  public:
    ActionCounter() { qApp->installEventFilter(this); }
    int count() const { return count_; }

  private:
    bool eventFilter(QObject*, QEvent* event) override {
        const QEvent::Type type = event->type();
        if ((type == QEvent::MouseButtonPress || type == QEvent::KeyPress) && !std::exchange(down_, true))
            ++count_;
        if (type == QEvent::MouseButtonRelease || type == QEvent::KeyRelease) down_ = false;
        return false;
    }
    int count_ = 0;
    bool down_ = false;
};

class TestFromHome final : public QObject {
    Q_OBJECT
    TopologyView& topology() const { return *window_->findChild<TopologyView*>(); }
    const RunSpec& spec() const { return window_->store().spec(); }
    bool runs() const {
        return QTest::qWaitFor([this] { return !window_->store().steps().empty(); }, 60'000) &&
               topology().isVisible();
    }

    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
    std::unique_ptr<ActionCounter> actions_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        window_ = folder_->openAsInstalled();
        window_->showPlace(Place::Home);
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        actions_ = std::make_unique<ActionCounter>();
    }
    void cleanup() { window_.reset(); }

    void firstRun_takesOneAction() {
        QVERIFY(test::clickOn(*window_, "Run a first example"));
        QVERIFY(runs());
        QCOMPARE(actions_->count(), 1);
    }

    void parameterServerWithASlowLink_takesAtMostSevenActions() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(test::clickOn(*window_, "New experiment"));
        QVERIFY(test::clickInForm(window_->setup(), "Param. server"));
        QVERIFY(test::clickSlider(window_->setup(), "workers", 6));
        const auto link = topology().pointOf(LinkId{0, 6});
        QVERIFY(link);
        QTest::mouseClick(&topology(), Qt::LeftButton, {}, *link);
        QSlider& bandwidth = window_->findChild<Popover*>()->slider(PartSetting::Bandwidth).slider();
        QTRY_VERIFY(bandwidth.isVisible());
        QTest::mouseClick(&bandwidth, Qt::LeftButton, {}, {bandwidth.width() / 5, bandwidth.height() / 2});
        QVERIFY(test::clickOn(window_->topBar(), "Run") && runs());
        QCOMPARE(serversOf(spec()), 1);
        QCOMPARE(spec().workers, 6);
        QCOMPARE(spec().cluster.overrides.size(), std::size_t{1});
        QTRY_VERIFY2(topology().bannerText().contains("worker 0's", Qt::CaseInsensitive),
                     qPrintable(topology().bannerText()));
        QVERIFY(actions_->count() <= 7);
    }

    void fiftyNonIidClients_takeAtMostSixActions() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(test::clickOn(*window_, "New experiment"));
        QVERIFY(test::clickInForm(window_->setup(), "Federated"));
        QVERIFY(test::clickInForm(window_->setup(), "Non-IID"));
        QVERIFY(test::clickSlider(window_->setup(), "algorithm.clients", 50));
        QVERIFY(test::clickOn(window_->topBar(), "Run") && runs());
        QCOMPARE(std::get<FederatedAlgorithm>(spec().algorithm).clients.clients, 50);
        QVERIFY(!std::holds_alternative<IidSplit>(spec().split));
        QVERIFY(actions_->count() <= 6);
    }

    void recognisable1F1B_takesAtMostFourActions() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(test::clickOn(*window_, "New experiment"));
        QVERIFY(test::clickInForm(window_->setup(), "Pipeline"));
        QVERIFY(test::clickOn(window_->topBar(), "Run") && runs());
        const auto& pipeline = std::get<PipelineAlgorithm>(spec().algorithm);
        QVERIFY(pipeline.stages.schedule == ScheduleChoice::OneFOneB);
        // With more micro-batches than stages, there is a steady state of alternating passes.
        QVERIFY(spec().workers >= 3 && pipeline.stages.microBatches > spec().workers);
        QVERIFY(window_->findChild<TimelineView*>()->isVisible());
        QVERIFY(actions_->count() <= 4);
    }

    void exampleChosenDuringASimulatedRun_replacesIt() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(test::clickOn(*window_, "Run a first example") && runs());
        window_->showPlace(Place::Home);
        QVERIFY(test::clickOn(*window_, "Top-k sparsification"));
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().hasRun() && spec() == window_->document().validSpec(),
                                 60'000);
        QCOMPARE(window_->topBar().runName()->name(), window_->document().name());
        QCOMPARE(window_->messages().count(), 0);
        QVERIFY(!window_->kept().previous(window_->store()));
    }

    void exampleChosenDuringARealRun_offersToStopIt() {
        SKIP_UNLESS_EXHAUSTIVE();
        window_->openFirst(test::sourcePath("resources/runs/welcome.json"));
        window_->document().change("stop.steps", 1'000'000, false);
        QVERIFY(test::clickOn(window_->topBar(), "Run") && runs());
        const QString running = window_->document().name();
        window_->showPlace(Place::Home);
        QVERIFY(test::clickOn(*window_, "Top-k sparsification"));
        QVERIFY(window_->controller().busy());
        QCOMPARE(window_->topBar().runName()->name(), running);
        QVERIFY(test::clickOn(window_->messages(), "Stop it"));
        QTRY_VERIFY_WITH_TIMEOUT(!window_->controller().busy() && !window_->store().hasRun(), 60'000);
        QCOMPARE(window_->topBar().runName()->name(), window_->document().name());
    }
};

RONDO_TEST(TestFromHome)

}  // namespace tst_from_home

#include "tst_from_home.moc"

// No text is elided, clipped or overlapping, and the banner, the metrics and the timeline agree: in every
// example, before, during and after its run. One window shows them one after the other. Each is checked at
// 1366×768 in the projector theme, which is the tightest; `tests/run --all` adds five other looks, and the
// tabs of the examples that are not featured. To look at
// the examples, set RONDO_SCREENSHOTS to a folder: each then runs to its end, and the window is saved there
// in all looks.
#include <QDir>
#include <QRegularExpression>
#include <QTabWidget>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/lab/lower_tabs.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/pages/lab/run_starter.h"
#include "ui/run/settings/presets.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/metrics_card.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_examples_legible {

using namespace rondo;
using namespace rondo::ui;
using State = RunController::State;

class TestExamplesLegible final : public QObject {
    Q_OBJECT
    bool reaches(State state) const {
        return QTest::qWaitFor([&] { return window_->controller().state() == state; }, 250'000);
    }
    void audit(const QString& what) {
        test::settleLayouts();
        for (const QString& problem : test::textProblems(*window_)) problems_ << what + ": " + problem;
        const auto* line = window_->findChild<FittingLabel*>("hintText");
        if (line->isVisible() && line->text().isEmpty() && !line->fullText().isEmpty())
            problems_ << what + ": the line above the cards has lost " + line->fullText();
    }
    /// Every view that states a figure states the same one.
    void auditAgreement(const QString& when) {
        const auto& topology = window_->panels().get<TopologyView>();
        QVERIFY(QTest::qWaitFor([&] { return !topology.bannerText().startsWith("Predicting"); }, 60'000));
        test::finishPreviews(*window_);
        auto& timeline = window_->panels().get<TimelineView>();
        QStringList texts{topology.bannerText(), window_->findChild<MetricsCard*>()->words()};
        if (!timeline.isVisible()) timeline.resize(timeline.sizeHint());
        for (const test::PaintedText& painted : test::TextRecorder::record(timeline)) texts << painted.text;
        const QString all = texts.join('\n');
        const auto statements = [&](const QString& before) {
            QStringList values;
            for (const auto& match :
                 QRegularExpression("(?:" + before + R"() (<?\d+(\.\d+)?))").globalMatch(all))
                values << match.captured(1);
            if (values.count(values.value(0)) != values.size())
                problems_ << when + ": the figures disagree in " + all;
            return values.size();
        };
        statements(R"(omputation takes(?= <?[\d.]+%)|Efficiency:)");
        statements("makes each \\w+|Compression:");
        statements("has spent ε =|Privacy loss ε:");
        const auto bubbles =
            statements("Bubble:?|bubble, at|bubble takes|bubble is the largest overhead. It takes");
        if (bubbles == 1 && texts[1].contains("Bubble") && !texts[0].contains("pipeline bubble"))
            problems_ << when + ": the timeline has no bubble in " + all;
    }
    void auditTabs(const QString& what) {
        LowerTabs& tabs = *window_->panels().tabs();
        QWidget* front = tabs.currentWidget();
        const bool folded = !tabs.isVisible();
        if (folded) QVERIFY(test::clickOn(*window_, "Timeline and details"));
        for (int pass = 0; pass < 3; ++pass) QCoreApplication::processEvents();
        for (const Panel* panel : window_->panels().featurable()) {
            if (panel->widget == front || tabs.indexOf(panel->widget) < 0) continue;
            tabs.bringToFront(panel->widget);
            if (panel->name == std::string_view("mistakes") && window_->controller().canAsk())
                QTRY_VERIFY_WITH_TIMEOUT(!window_->store().all<ModelExamined>().empty(), 60'000);
            test::settleLayouts();
            for (const QString& problem : test::textProblems(tabs))
                problems_ << what + ", tab " + panel->name + ": " + problem;
        }
        tabs.bringToFront(front);
        if (folded) QVERIFY(test::clickOn(*window_, "Timeline and details"));
    }
    /// Calls `check` with the name of each theme and size, once the window has them.
    void inEveryLook(const std::function<void(const QString&)>& check) {
        const QSize large(1920, 1080), small(1366, 768);
        for (const Theme* theme : {&Theme::dark(), &Theme::light(), &Theme::projector()}) {
            for (const QSize size : {large, small}) {
                const bool tightest = size == small && theme == &Theme::projector();
                if (!tightest && !checksAllLooks_) continue;
                if (std::exchange(theme_, theme) != theme) window_->setTheme(*theme);
                window_->resize(size);
                QCoreApplication::processEvents();
                if (window_->size() != size ||
                    window_->minimumSizeHint().boundedTo(size) != window_->minimumSizeHint())
                    problems_ << theme->name + ": the window doesn't fit";
                check(QStringLiteral("%1-%2").arg(theme->name).arg(size.width()));
            }
        }
    }
    /// Closes the messages one by one. Only an error may lie over other text.
    void auditMessages() {
        for (MessageBar& bar = window_->messages(); bar.count() > 0; bar.dismiss())
            inEveryLook([&](const QString& look) {
                if (bar.severity() != Severity::Error) return audit("with a message, " + look);
                for (const QString& problem : test::textProblems(bar)) problems_ << look + ": " + problem;
            });
    }
    void verifyNoProblems() const {
        for (const QString& problem : problems_) qInfo("%s", qUtf8Printable(problem));
        QCOMPARE(problems_.size(), 0);
    }
    void save(const QString& name) const {
        if (!screenshots_.isEmpty())
            QVERIFY(window_->grab().save(QDir(screenshots_).filePath(name + ".png")));
    }

    const QString screenshots_ = qEnvironmentVariable("RONDO_SCREENSHOTS");
    const test::WindowFolder folder_{test::kEngine};
    std::unique_ptr<MainWindow> window_;
    const Theme* theme_ = nullptr;
    QStringList problems_;
    bool checksAllLooks_ = true;

  private Q_SLOTS:
    void initTestCase() {
        QApplication::setStyle(QStringLiteral("Fusion"));
        window_ = folder_.open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
    }
    void init() { problems_.clear(); }
    void cleanupTestCase() { window_.reset(); }

    void places() {
        const std::pair<Place, QString> places[]{{Place::Home, "home"},
                                                 {Place::Course, "course"},
                                                 {Place::Lab, "lab"},
                                                 {Place::Class, "class"},
                                                 {Place::Runs, "runs"}};
        inEveryLook([&](const QString& look) {
            for (const auto& place : places) {
                window_->showPlace(place.first);
                audit(place.second + ", " + look);
                save(place.second + "-" + look);
            }
        });
        verifyNoProblems();
    }

    void examples_data() {
        QTest::addColumn<QString>("file");
        QTest::addColumn<bool>("featured");
        const std::vector<Preset> presets = findPresets(test::sourcePath("resources/runs"));
        QVERIFY(presets.size() > 40);
        for (const Preset& preset : presets)
            QTest::newRow(qPrintable(QFileInfo(preset.file).baseName()))
                << preset.file << (preset.featured > 0);
    }
    void examples() {
        QFETCH(QString, file);
        QFETCH(const bool, featured);
        checksAllLooks_ = test::exhaustive() || !screenshots_.isEmpty();
        window_->openFirst(file);
        window_->showPlace(Place::Lab);
        inEveryLook([&](const QString& look) { audit("before the run, " + look); });
        auditAgreement("before the run");
        // One example asks for a folder of data first.
        if (!std::holds_alternative<IdxData>(window_->document().readable().spec().data)) {
            RunController& controller = window_->controller();
            controller.setSpeed(0);
            for (int step = 0; step < 3 && !window_->store().over(); ++step) {
                if (!checksAllLooks_ && !featured && !window_->store().steps().empty()) break;
                window_->findChild<RunStarter*>()->step();
                QVERIFY(QTest::qWaitFor(
                    [&] { return controller.state() == State::Paused || !controller.busy(); }, 60'000));
            }
            QVERIFY(QTest::qWaitFor(
                [&] {
                    const RunStore& store = window_->store();
                    return serves(store.spec()) || store.over() || !store.steps().empty();
                },
                60'000));
            audit("paused");
            auditAgreement("paused");
            screenshots_.isEmpty() ? controller.stop() : controller.resume();
            QVERIFY(reaches(State::Idle));
            QVERIFY(window_->store().hasRun());
            auditAgreement("after the run");
            auditMessages();
            inEveryLook([&](const QString& look) {
                audit("after the run, " + look);
                save(QFileInfo(file).baseName() + "-" + look);
                if (checksAllLooks_ || featured) auditTabs(look);
            });
        }
        verifyNoProblems();
    }
};

RONDO_TEST(TestExamplesLegible)

}  // namespace tst_examples_legible

#include "tst_examples_legible.moc"

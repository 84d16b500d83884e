// After any sequence of opening, running and switching, an experiment looks as it does in a new window.
#include <QTabBar>
#include <QTest>
#include <random>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/run_name.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/store/outside_facts.h"
#include "ui/views/comparison/remedy_button.h"
#include "ui/views/comparison/side_by_side.h"
#include "ui/views/outside/outside_card.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/metrics_card.h"
#include "ui/views/panels/preset_hint.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/lab_modes.h"
#include "ui/window/settings_files.h"

namespace tst_lab_modes {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

const QString kRoot = sourcePath(), kOldScript = kRoot + "/tests/outside/released/script.rondo",
              kTrace = kRoot + "/resources/traces/slow-data-loader",
              kWatched = kRoot + "/tests/outside/released/records-1",
              kWelcome = kRoot + "/resources/recordings/welcome.rondo";
/// A file opens as from the File menu, a name is an example, and nothing is a new experiment.
const QStringList kExperiments{"",
                               "spirals",
                               "pipeline-gpipe",
                               "byzantine-clients",
                               "serve-queue",
                               kOldScript,
                               kTrace,
                               kWatched,
                               kRoot + "/resources/runs/top-k.json"};

class Lab {
  public:
    Lab() : window_(folder_.open(false)) { window_->show(); }

    void open(const QString& experiment) {
        // Only a simulated run gives way by itself, and not to a recording.
        if (!window_->controller().simulating() || experiment.endsWith(".rondo")) stop();
        if (experiment.isEmpty()) return window_->findChild<SettingsFiles*>()->startNew();
        if (!experiment.startsWith('/'))
            return window_->openFirst(sourcePath("resources/runs/") + experiment + ".json");
        window_->openFile(experiment);
    }

    /// Whatever a user may do to an experiment before opening the next. It need not have finished.
    QString disturb(unsigned choice) {
        switch (choice % 8) {
            case 0:
                if (!window_->controller().busy()) window_->startRun();
                return "run";
            case 1:
                window_->findChild<RunPair*>()->showFiles(kWelcome, kOldScript);
                return "pair";
            case 2:
                window_->panels().feature(choice % 16 < 8 ? "curves" : "memory");
                return "feature";
            case 3:
                window_->panels().show({"results"});
                return "tab";
            case 4:
                window_->showPlace(choice % 16 < 8 ? Place::Home : Place::Runs);
                return "place";
            case 5:
                window_->document().undoStack().undo();
                return "undo";
            case 6:
                window_->findChild<LabPage*>()->enlarge(PanelPlace::Lower);
                return "enlarge";
            default:
                QTest::qWait(static_cast<int>(choice % 300));
                return "wait";
        }
    }

    /// What a user sees of the mode.
    QString look() const {
        const auto shows = [](const QWidget* widget) {
            return widget && widget->isVisible() ? "shown" : "hidden";
        };
        PanelTabs& panels = window_->panels();
        const RunStore& store = window_->store();
        QStringList tabs;
        for (int i = 0; i < panels.tabs()->count(); ++i)
            if (panels.tabs()->isTabVisible(i)) tabs << panels.tabs()->widget(i)->property("view").toString();
        const auto* hint = window_->findChild<PresetHint*>();
        return QStringList{window_->windowTitle(),
                           window_->topBar().runName()->name(),
                           store.hasRun() ? QString::fromStdString(store.spec().name) : "no run",
                           hint->findChild<FittingLabel*>()->fullText(),
                           panels.get<TopologyView>().bannerText(),
                           panels.featured().name,
                           panels.alternative().name,
                           tabs.join(' '),
                           panels.tabs()->currentWidget()->property("view").toString(),
                           shows(panels.featured().widget),
                           shows(&window_->setup()),
                           shows(window_->findChild<OutsideCard*>()),
                           shows(window_->findChild<SideBySide*>()),
                           shows(window_->findChild<MetricsCard*>()),
                           shows(window_->findChild<RemedyButton*>()),
                           QString("%1 messages").arg(window_->messages().count())}
            .join(" | ");
    }

    bool hasSettled(const QString& experiment) const {
        const bool isRun = experiment.startsWith('/') && !experiment.endsWith(".json");
        return window_->panels().featured().widget->isVisible() &&
               (!isRun || outsideReportOf(window_->store())) &&
               !window_->panels().get<TopologyView>().isPredicting();
    }

  private:
    void stop() {
        if (window_->controller().busy()) window_->controller().stop();
        QVERIFY(QTest::qWaitFor([this] { return !window_->controller().busy(); }, 60'000));
    }

    WindowFolder folder_{kEngine};
    std::unique_ptr<MainWindow> window_;
};

class TestLabModes final : public QObject {
    Q_OBJECT
    QMap<QString, QString> fresh_;

  private Q_SLOTS:
    void initTestCase() {
        for (const QString& experiment : kExperiments) {
            Lab lab;
            lab.open(experiment);
            QTRY_VERIFY_WITH_TIMEOUT(lab.hasSettled(experiment), 60'000);
            test::settleLayouts();
            fresh_[experiment] = lab.look();
        }
    }

    void title_namesWhatTheLabShows() {
        QVERIFY2(fresh_[kWatched].startsWith("records-1[*]"), qPrintable(fresh_[kWatched]));
        QVERIFY(fresh_[kTrace].startsWith("slow-data-loader[*]"));
    }

    void randomSequence_leavesNothingOfThePreviousExperiment_data() {
        QTest::addColumn<unsigned>("seed");
        const unsigned first = static_cast<unsigned>(qEnvironmentVariableIntValue("RONDO_SEED"));
        for (unsigned seed = first; seed < first + 2; ++seed) QTest::addRow("seed %u", seed) << seed;
    }
    void randomSequence_leavesNothingOfThePreviousExperiment() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(unsigned, seed);
        std::mt19937 random(seed);
        Lab lab;
        QStringList history;
        for (int round = 0; round < 15; ++round) {
            const QString& experiment = kExperiments[static_cast<qsizetype>(random() % kExperiments.size())];
            history << "open " + experiment.section('/', -1);
            lab.open(experiment);
            QTRY_VERIFY2_WITH_TIMEOUT(
                lab.look() == fresh_[experiment],
                qPrintable(history.join(", ") + '\n' + lab.look() + '\n' + fresh_[experiment]), 20'000);
            for (auto count = random() % 4; count > 0; --count)
                history << lab.disturb(static_cast<unsigned>(random()));
        }
    }
};

RONDO_TEST(TestLabModes)

}  // namespace tst_lab_modes

#include "tst_lab_modes.moc"

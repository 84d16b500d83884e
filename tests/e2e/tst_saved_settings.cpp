// Whatever the window saves opens again, and a file that it refuses to save stays as it was.
#include <QFileDialog>
#include <QLineEdit>
#include <QMessageBox>
#include <QTest>
#include <QTimer>
#include <QToolButton>
#include <random>

#include "engine/results/demo_file.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/test_main.h"
#include "tests/support/window/menu_entries.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/save_file.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/experiment_runs.h"
#include "ui/run/settings/demo_edits.h"
#include "ui/run/settings/site_edits.h"
#include "ui/views/comparison/remedy_button.h"
#include "ui/views/panels/message_bar.h"

namespace tst_saved_settings {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

class TestSavedSettings final : public QObject {
    Q_OBJECT
    SettingsDocument& document() const { return window_->document(); }
    RemedyButton& remedyButton() const { return *window_->findChild<RemedyButton*>(); }
    bool settles() const {
        QCoreApplication::processEvents();
        return QTest::qWaitFor(
            [this] {
                return !window_->controller().busy() && !window_->findChild<ExampleAnswers*>()->isRunning() &&
                       !window_->findChild<ExperimentRuns*>()->isReading();
            },
            60'000);
    }
    void open(const std::string& demo) const {
        window_->openFile(
            folder_->write("mine.json", R"({"run_on": "simulated", "workers": 4, "stop": {"steps": 3},
            "algorithm": {"kind": "parameter_server"}, "cluster": {"link": {"gbit_per_s": 0.1}},
            "data": {"kind": "digits", "train": 640, "test": 50}, "model": {"kind": "mlp", "hidden": [32, 32, 32]})" +
                                            demo + "}"));
    }
    /// Returns the error message, if there is one.
    QString save() const {
        window_->messages().dismissAll();
        entryOf(*window_, "&File", "&Save settings")->trigger();
        return window_->messages().count() > 0 ? window_->messages().text() : QString();
    }
    /// Runs the settings, and clicks a remedy if one is offered.
    bool tryRemedy(std::mt19937& random) const {
        if (!document().problems().empty()) return false;
        window_->startRun();
        if (!settles()) return false;
        // Not every run has a remedy, and they are searched for in the background.
        const auto remedies = [this] {
            QList<QAction*> all = remedyButton().findChild<QMenu*>()->actions();
            all.removeIf([](const QAction* one) { return !one->text().contains("faster"); });
            return remedyButton().isEnabled() ? all : QList<QAction*>();
        };
        if (!QTest::qWaitFor([this] { return !remedyButton().isSearching(); }, 60'000) ||
            remedies().isEmpty())
            return false;
        remedies().at(static_cast<qsizetype>(random() % remedies().size()))->trigger();
        return settles();
    }

    /// Returns what it did.
    QString edit(std::mt19937& random) const {
        const auto below = [&](std::size_t count) { return random() % count; };
        const RunSpec spec = document().validSpec();
        const std::size_t pinned = document().example().question.controls.size();
        switch (below(10)) {
            case 0:
            case 1: {
                const auto strategy =
                    static_cast<Strategy>(below(static_cast<std::size_t>(Strategy::Serving) + 1));
                document().chooseStrategy(strategy);
                if (below(2) == 0) document().acceptOffer();
                return QString("strategy %1").arg(static_cast<int>(strategy));
            }
            case 2:
            case 3: {
                std::vector<FormRow> rows = document().rows();
                std::erase_if(rows, [](const FormRow& row) { return !canBePinned(row); });
                if (below(2) == 0)
                    std::erase_if(rows, [](const FormRow& row) { return !isWithin(row.path, "algorithm"); });
                if (pinned == kMaxDemoControls || rows.empty()) return "nothing to pin";
                const FormRow& row = rows[below(rows.size())];
                pinControl(document(), row);
                setDemoKey(document(), "question", "Zürich & Co. #2?");
                return "pin " + QString::fromStdString(row.path);
            }
            case 4:
                if (pinned == 0) return "nothing to unpin";
                pinned == 1 ? document().setDemo(nullptr) : unpinControl(document(), below(pinned));
                return "unpin";
            case 5: {
                if (!canHaveSites(spec)) return "no sites";
                const auto site = static_cast<int>(below(spec.cluster.sites.size() + 1));
                const SiteMove move{
                    .workers = {static_cast<std::int64_t>(below(spec.workers))},
                    .site = site == std::ssize(spec.cluster.sites) ? SiteMove::kNewSite : site};
                document().changeTo(withMove(spec, move), "cluster.sites");
                return "site";
            }
            case 6:
                document().setWorkers(static_cast<int>(below(7)));
                return "workers";
            case 7:
                if (document().undoStack().index() > firstEdit_) document().undoStack().undo();
                return "undo";
            case 8:
                if (pinned == 0) return "no control";
                if (const ExampleControl control = document().example().question.controls[below(pinned)];
                    !control.values.empty())
                    if (const auto next = document().example().question.with(
                            spec, control, control.values[below(control.values.size())]))
                        document().changeTo(*next, control.path);
                return "control";
            default:
                return tryRemedy(random) ? "remedy" : "no remedy";
        }
    }

    /// Empty if the file opens as the window shows it.
    QString faultOfSavedFile() const {
        SettingsDocument reopened;
        if (const auto spec = reopened.open(document().file()); !spec)
            return QString::fromStdString(spec.error());
        if (!reopened.example().problems.empty())
            return QString::fromStdString(textOf(reopened.example().problems));
        if (reopened.validSpec() != document().validSpec()) return "the settings differ";
        // As text, because 50.0 is written as 50.
        const std::string demo = prettyPrint(reopened.demo());
        return demo == prettyPrint(document().demo()) ? ""
                                                      : "the demo differs: " + QString::fromStdString(demo);
    }

    /// Types a name into the dialog, and says No if it is asked whether to replace a file.
    QString chooseName(const QString& typed, const std::vector<FileKind>& kinds,
                       QString* question = nullptr) const {
        QTimer user;
        bool hasTyped = false;
        connect(&user, &QTimer::timeout, [&] {
            if (auto* box = qobject_cast<QMessageBox*>(QApplication::activeModalWidget())) {
                if (question) *question = box->text();
                box->button(QMessageBox::No)->click();
            } else if (auto* dialog = qobject_cast<QFileDialog*>(QApplication::activeModalWidget())) {
                auto* field = dialog->findChild<QLineEdit*>("fileNameEdit");
                field->setText(typed);
                QTest::keyClick(field, std::exchange(hasTyped, true) ? Qt::Key_Escape : Qt::Key_Return);
            }
        });
        user.start(10);
        return QFileInfo(askWhereToSave(window_.get(), "Save",
                                        folder_->path("proposed." + kinds.front().suffix), kinds))
            .fileName();
    }

    const std::string servers_ = R"(, "demo": {"question": "Do servers help?", "measure": ["step_seconds"],
        "controls": [{"path": "algorithm.servers", "values": [1, 2]}]})";
    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
    int firstEdit_ = 0;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        window_ = folder_->openAsInstalled(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
    }
    void cleanup() { window_.reset(); }

    void randomEdits_openAgain_orAreRefused_data() {
        QTest::addColumn<int>("seed");
        const int first = chosenSeed().value_or(1);
        for (int seed = first; seed < first + (exhaustive() ? 12 : 2); ++seed)
            QTest::addRow("seed %d", seed) << seed;
    }
    void randomEdits_openAgain_orAreRefused() {
        QFETCH(int, seed);
        std::mt19937 random(static_cast<unsigned>(seed));
        open({});
        firstEdit_ = document().undoStack().index();
        QStringList done;
        int saved = 0;
        for (int step = 0; step < 40; ++step) {
            done << edit(random);
            QVERIFY(settles());
            const QByteArray before = folder_->read("mine.json");
            const QString refusal = save();
            const QString story = done.join(", ") + ": " + refusal;
            if (refusal.isEmpty()) {
                ++saved;
                QVERIFY2(faultOfSavedFile().isEmpty(), qPrintable(story + faultOfSavedFile()));
                continue;
            }
            QVERIFY2(refusal.contains("was not saved") && folder_->read("mine.json") == before,
                     qPrintable(story));
            QVERIFY2(!done.last().startsWith("remedy"), qPrintable(story));
            // The message advises Undo, which must lead back to settings that can be saved.
            while (!save().isEmpty() && document().undoStack().index() > firstEdit_)
                document().undoStack().undo();
            QVERIFY2(save().isEmpty(), qPrintable(story));
            done << "refused and undone";
        }
        QVERIFY2(saved >= 20, qPrintable(done.join(", ")));
    }

    void aRemedy_leavesADemoAsItIs() {
        open(servers_);
        QVERIFY(settles());
        document().change("algorithm.servers", 2, false);
        window_->startRun();
        QVERIFY(settles());
        const boost::json::value before = document().json();
        const auto ring = [this]() -> QAction* {
            for (QAction* entry : remedyButton().findChild<QMenu*>()->actions())
                if (entry->text().contains("all-reduce")) return entry;
            return nullptr;
        };
        QTRY_VERIFY(ring());
        ring()->trigger();
        QVERIFY(settles());
        QVERIFY(std::holds_alternative<AllReduceAlgorithm>(window_->store().spec().algorithm));
        QVERIFY(document().json() == before);
        QCOMPARE(save(), QString());
        QCOMPARE(faultOfSavedFile(), QString());
    }

    void aControlThatNoLongerExists_isNamed_andTheFileStays() {
        open(servers_);
        const QByteArray before = folder_->read("mine.json");
        document().chooseStrategy(Strategy::AllReduce);
        QVERIFY2(save().contains("\"Servers\""), qPrintable(save()));
        QCOMPARE(folder_->read("mine.json"), before);
    }

    void aDemoWithATypingError_canStillBeSaved() {
        open(R"(, "demo": {"qestion": "Why?"})");
        document().change("batch", 8, false);
        save();
        QCOMPARE(loadRunSpec(folder_->path("mine.json").toStdString())->batch, 8);
    }

    void aName_getsASuffix_unlessItHasOneOfTheOfferedKinds() {
        const std::vector<FileKind> settings{{"Settings", "json"}}, pictures{{"PNG", "png"}, {"SVG", "svg"}};
        QCOMPARE(chooseName("Zürich & Co. #2", settings), "Zürich & Co. #2.json");
        QCOMPARE(chooseName("loss lr 0.002", settings), "loss lr 0.002.json");
        QCOMPARE(chooseName("etc.", settings), "etc.json");
        QCOMPARE(chooseName("plot.SVG", pictures), "plot.svg");
        folder_->write("lr 0.1.json", "{}");
        QCOMPARE(chooseName("lr 0.1.json", {{"CSV", "csv"}}), "lr 0.1.json.csv");
        QString question;
        QCOMPARE(chooseName("lr 0.1", settings, &question), QString());
        QVERIFY2(question.startsWith("lr 0.1.json already exists"), qPrintable(question));
    }
};

RONDO_TEST(TestSavedSettings)

}  // namespace tst_saved_settings

#include "tst_saved_settings.moc"

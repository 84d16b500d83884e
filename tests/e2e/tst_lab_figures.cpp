// Figures of the same name agree in every view of the Lab, and a crowded Lab drops no text. Set
// RONDO_SCREENSHOTS to a folder to look at it.
#include <QComboBox>
#include <QDir>
#include <QHeaderView>
#include <QRegularExpression>
#include <QTableView>
#include <QTest>
#include <map>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/form_input.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/lab/experiment_runs.h"
#include "ui/pages/lab/view_picture.h"
#include "ui/pages/runs/recorded_runs.h"
#include "ui/pages/runs/run_list.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/settings/strategies.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/notice_list.h"
#include "ui/views/panels/results_panel.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"
#include "ui/window/settings_files.h"

namespace tst_lab_figures {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;

/// A number as some view shows it, in its base unit.
struct Shown {
    QString view, text;
    double value = 0, rounding = 0;
};

std::optional<Shown> firstNumberIn(const QString& view, const QString& text) {
    static const QRegularExpression number(R"((\d[\d,]*)(?:\.(\d+))?\s?(%|[µmkMG](?=s\b|B\b|bit))?)",
                                           QRegularExpression::UseUnicodePropertiesOption);
    static const std::map<QString, double> factors{{"", 1},    {"%", 0.01}, {"µ", 1e-6}, {"m", 1e-3},
                                                   {"k", 1e3}, {"M", 1e6},  {"G", 1e9}};
    const auto match = number.match(text);
    if (!match.hasMatch()) return std::nullopt;
    const double factor = factors.at(match.captured(3));
    return Shown{view, text,
                 (match.captured(1).remove(',') + '.' + match.captured(2) + '0').toDouble() * factor,
                 0.501 * factor * std::pow(10, -static_cast<double>(match.capturedLength(2)))};
}

QStringList textsOf(QWidget& widget) {
    QStringList texts;
    for (const PaintedText& painted : TextRecorder::record(widget)) texts << painted.text;
    return texts;
}

class TestLabFigures final : public QObject {
    Q_OBJECT
    using Figures = std::map<QString, std::vector<Shown>>;

    RunController& controller() const { return window_->controller(); }
    const RunStore& store() const { return window_->store(); }
    CurveCanvas& plots() const { return window_->panels().get<CurvePlot>().canvas(); }
    SetupForm& form() const { return *window_->findChild<SetupForm*>(); }
    KeptRuns& kept() const { return window_->kept(); }
    static bool waitFor(const std::function<bool()>& holds) { return QTest::qWaitFor(holds, 120'000); }
    bool finishes() const {
        return waitFor(
            [this] { return !controller().busy() && !window_->findChild<ExperimentRuns*>()->isReading(); });
    }
    bool runs() const {
        window_->startRun();
        return controller().busy() && finishes();
    }
    void beginSmallExperiment() const {
        window_->findChild<SettingsFiles*>()->startNew();
        window_->document().change("model.hidden", boost::json::array{8}, false);
        window_->document().change("stop.steps", 40, false);
    }
    void save(const QString& name) const {
        settleLayouts();
        if (const QString folder = qEnvironmentVariable("RONDO_SCREENSHOTS"); !folder.isEmpty())
            QVERIFY(window_->grab().save(QDir(folder).filePath(name + ".png")));
    }

    void addPlots(Figures& figures) const {
        for (const CurveQuantity quantity : plots().offeredPlots()) {
            const ChartHeader header = plots().headerOf(CurveChart{quantity});
            const bool isTestLoss = quantity == CurveQuantity::TestLoss;
            const bool isLoss = quantity == CurveQuantity::Loss;
            QString name = isLoss ? "Training loss" : header.titles.first();
            if (isTestLoss) name = "Test loss";
            if (const auto shown = firstNumberIn("plot", header.value))
                figures[name.replace("Round time", "Step time")].push_back(*shown);
            const auto used = QRegularExpression("[\\d.]+% of").match(header.details.value(0));
            if (quantity == CurveQuantity::Link && used.hasMatch())
                figures["Highest utilisation"].push_back(*firstNumberIn("plot", used.captured()));
        }
    }
    void addPicture(Figures& figures, const QString& section) const {
        auto& picture = window_->panels().get<TopologyView>();
        picture.showSection(section);
        std::optional<Shown> highest;
        const QString all = textsOf(picture).join('\n');
        for (const auto& match : QRegularExpression("[\\d.]+% (used|utilisation)").globalMatch(all))
            if (const auto one = firstNumberIn(section, match.captured());
                !highest || one->value > highest->value)
                highest = one;
        if (highest) figures["Highest utilisation"].push_back(*highest);
    }
    void addTables(Figures& figures) const {
        const ComparisonModel& table = window_->panels().get<ComparisonPanel>().model();
        for (int column = ComparisonModel::FirstMetric; store().over() && column < table.columnCount();
             ++column) {
            const QString name = table.headerData(column, Qt::Horizontal, Qt::DisplayRole).toString();
            if (const auto shown = firstNumberIn("Compare", table.index(0, column).data().toString()))
                figures[name].push_back(*shown);
        }
        for (const Metric metric : metricsIn(kInResults))
            if (const auto shown = firstNumberIn(
                    "Results", window_->findChild<ResultsPanel*>()->cell(infoOf(metric).label, 0)))
                figures[infoOf(metric).label].push_back(*shown);
        for (const QString& text : textsOf(window_->panels().get<TimelineView>()))
            if (text.startsWith("Bubble ")) figures["Bubble"].push_back(*firstNumberIn("timeline", text));
    }
    /// From the report's bytes, where every link has 1 Gbit/s.
    void addExpected(Figures& figures) const {
        if (!store().result()) return;
        std::map<std::pair<int, bool>, double> bytes;
        for (const LinkReport& link : store().result()->links)
            for (const auto& end : {std::pair(link.from.value, true), {link.to.value, false}})
                bytes[end] += static_cast<double>(link.traffic.payloadBytes);
        std::map<int, double> sums;
        double one = 0, both = 0;
        for (const auto& [end, own] : bytes) {
            one = std::max(one, own);
            both = std::max(both, sums[end.first] += own);
        }
        // A ring uses both directions at once, and a synchronous server in turns. The others lie between.
        const RunSpec& spec = store().spec();
        const bool hasServer = serversOf(spec) > 0;
        const double perByte = 8 / store().result()->seconds / 1e9,
                     least = perByte * (hasServer && traitsOf(spec).lockStep() ? both : one),
                     most = perByte * (hasServer || meshOf(spec).pipeline > 1 ? both : one);
        const double used = (least + most) / 2;
        if (used > 0)
            figures["Highest utilisation"].push_back(
                {"report", QString::number(used), used, 0.02 * used + (most - least) / 2});
    }
    /// Empty if all figures agree.
    QString disagreement(const QStringList& required) const {
        settleLayouts();
        Figures figures;
        addPlots(figures);
        addPicture(figures, "map");
        addPicture(figures, "network");
        addTables(figures);
        addExpected(figures);
        for (const QString& name : required)
            if (figures[name].size() < 2) return name + " is not shown twice";
        for (const auto& [name, all] : figures)
            for (const Shown& a : all)
                for (const Shown& b : all)
                    if (std::abs(a.value - b.value) > a.rounding + b.rounding)
                        return QString("%1: %2 has %3, %4 has %5").arg(name, a.view, a.text, b.view, b.text);
        return {};
    }

    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        QApplication::setStyle(QStringLiteral("Fusion"));
        folder_ = std::make_unique<WindowFolder>(kEngine);
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
        window_->findChild<SettingsFiles*>()->startNew();
    }
    void cleanup() { window_.reset(); }

    void figuresOfOneName_agree_data() {
        QTest::addColumn<int>("strategy");
        QTest::addColumn<QString>("mode");
        const auto& kinds = KindsOf<AlgorithmSpec>::names;
        for (int strategy = 0; strategy < std::ssize(kinds); ++strategy)
            if (static_cast<Strategy>(strategy) != Strategy::LargeModel)
                QTest::newRow(std::string(kinds.at(static_cast<std::size_t>(strategy))).c_str())
                    << strategy << "";
        QTest::newRow("async") << static_cast<int>(Strategy::ParameterServer) << "async";
    }
    void figuresOfOneName_agree() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(const int, strategy);
        QFETCH(const QString, mode);
        window_->document().change("stop.steps", 36, false);
        window_->document().chooseStrategy(static_cast<Strategy>(strategy));
        if (!mode.isEmpty()) window_->document().change("algorithm.mode", mode.toStdString().c_str(), false);
        const RunSpec spec = window_->document().validSpec();
        const std::int64_t steps = clientsOf(spec) ? 2 : 6 + traitsOf(spec).stepsPerRound;
        while (std::ssize(store().steps()) < steps) {
            const std::size_t before = store().steps().size();
            controller().step(spec);
            QVERIFY(waitFor([&] {
                return store().steps().size() > before &&
                       controller().state() == RunController::State::Paused;
            }));
        }
        const bool sends = static_cast<Strategy>(strategy) != Strategy::Single;
        const bool labelsLinks = sends && static_cast<Strategy>(strategy) != Strategy::Pipeline;
        QStringList required = labelsLinks ? QStringList{"Highest utilisation"} : QStringList();
        if (meshOf(spec).pipeline > 1) required << "Bubble";
        QTRY_COMPARE(disagreement(required), QString());
        double samples = 0;
        for (const StepPoint& step : store().steps()) samples += static_cast<double>(step.samples);
        const double epochs = plots().curves().xOf({.done = store().steps().back().step + 1}, Along::Epochs);
        QVERIFY2(!traitsOf(spec).lockStep() || std::abs(epochs - samples / 7680) < 0.001,
                 qPrintable(QString("%1 epochs for %2 samples").arg(epochs).arg(samples)));
        controller().setSpeed(0);
        controller().resume();
        QVERIFY(finishes());
        if (sends) required << "Highest utilisation";
        QTRY_COMPARE(disagreement(required << "Test accuracy"
                                           << "Step time"),
                     QString());
        save(QString("figures-") + QTest::currentDataTag());
    }

    void crowdedLab_losesNoSentence_andNamesEveryCurve() {
        beginSmallExperiment();
        for (const Strategy strategy :
             {Strategy::ParameterServer, Strategy::Gossip, Strategy::Zero, Strategy::LocalSgd}) {
            window_->document().chooseStrategy(strategy);
            QVERIFY(runs());
            QCOMPARE(kept().keep(store()), KeptRuns::Answer::Kept);
        }
        window_->document().chooseStrategy(Strategy::AllReduce);
        window_->document().choosePlace(RunOn::Processes, false);
        window_->document().modify("faults", [](RunSpec& spec) {
            spec.faults = {{.kind = FaultKind::Kill, .worker = 2, .atStep = 15}};
        });
        QVERIFY(runs());
        QCOMPARE(store().state(), RunState::Finished);
        auto& notices = *window_->findChild<NoticeList*>();
        const qsizetype before = notices.texts().size();
        notices.add("The first notice has one sentence. It has a second one too.", true);
        notices.add("This is the second notice.", false);
        QCOMPARE(window_->messages().count(), 0);
        window_->panels().show({"compare"});
        for (const Theme* theme : {&Theme::light(), &Theme::dark(), &Theme::projector()}) {
            window_->setTheme(*theme);
            window_->resize(1366, 768);
            settleLayouts();
            save("crowded-" + theme->name);
            QCOMPARE(textProblems(*window_).join(u';'), QString());
            QVERIFY(notices.isVisible() && notices.text().startsWith(QString::number(before + 2)));
            const auto& line = *window_->findChild<FittingLabel*>("hintText");
            QVERIFY2(line.isVisible() && line.text().endsWith('.'), qPrintable(line.fullText()));
            const QStringList legend = plots().scene().legend.texts();
            QVERIFY2(legend.size() >= 5 && legend.filter("more").isEmpty(), qPrintable(legend.join('|')));
            QVERIFY(textsOf(plots()).contains("4 → 3 workers"));
            const QTableView& table = window_->panels().get<ComparisonPanel>().table();
            if (theme == &Theme::light())
                QVERIFY(
                    table.viewport()->rect().contains(table.visualRect(table.model()->index(4, 0)).center()));
            QTest::mouseClick(&notices, Qt::LeftButton);
            QWidget* popup = QApplication::activePopupWidget();
            QVERIFY(popup && labelsOf(*popup).contains("It has a second one too."));
            QCOMPARE(textProblems(*popup).join(u';'), QString());
            popup->close();
            plots().reveal(CurveQuantity::Link);
            QVERIFY(textsOf(plots()).contains("Busiest link") || textsOf(plots()).contains("Link"));
            plots().reset();
        }
        window_->messages().show(Severity::Warning, "The run was killed.");
        window_->showPlace(Place::Home);
        QVERIFY(!window_->messages().isVisible() && !notices.isVisible());
    }

    void onePlot_isExportedWithoutReadouts() {
        beginSmallExperiment();
        QVERIFY(runs());
        Focus focus;
        focus.setCursor(store().duration() / 2);
        const auto panel =
            std::ranges::find(window_->panels().table(), std::string_view("curves"), &Panel::name);
        ViewPicture picture(*panel, focus, PictureUse::Column, "", CurveQuantity::Link);
        if (const QString folder = qEnvironmentVariable("RONDO_SCREENSHOTS"); !folder.isEmpty())
            QVERIFY(picture.image().save(folder + "/one-plot.png"));
        const QStringList texts = textsOf(*picture.stage().findChild<CurveCanvas*>());
        QVERIFY2(texts.contains("Busiest link (bit/s)") && texts.contains("Steps"),
                 qPrintable(texts.join('|')));
        QVERIFY(texts.filter(QRegularExpression("Mbit/s|%|Loss|step \\d")).isEmpty());
    }

    void options_leaveOutWhatHasNoEffect() {
        for (const Strategy strategy : {Strategy::AllReduce, Strategy::Federated, Strategy::ParameterServer})
            for (const RunOn place : {RunOn::Virtual, RunOn::Processes})
                for (const char* link : {"Strategy options", "Cluster options"}) {
                    window_->document().chooseStrategy(strategy);
                    window_->document().choosePlace(place, false);
                    form().showTop();
                    QVERIFY(clickOn(form(), link));
                    settleLayouts();
                    save(QString("options-%1-%2-%3").arg(int(strategy)).arg(int(place)).arg(link[0]));
                    int shown = 0;
                    for (const SettingEditor* editor : form().findChildren<SettingEditor*>()) {
                        if (!editor->isVisible() || !editor->field()) continue;
                        ++shown;
                        QVERIFY2(editor->field()->isEnabled(), editor->path().c_str());
                    }
                    QVERIFY(shown > 0);
                }
    }

    void firstClicks_teachTheUsualLesson() {
        QVERIFY(clickInForm(form(), "Pipeline") && runs());
        for (const TimeSplit& stage : store().result()->timeSplit)
            QVERIFY(stage.compute > 0.55 * store().result()->seconds);
        const auto steps = std::span(store().steps()).subspan(1);
        for (const StepPoint& step : steps)
            QVERIFY(std::abs((step.seconds - step.begin) / (steps[0].seconds - steps[0].begin) - 1) < 0.01);
        save("first-pipeline");
        if (!exhaustive()) return;  // journeys/Convergence makes the same clicks
        QVERIFY(clickInForm(form(), "Federated") && clickInForm(form(), "Non-IID") && runs());
        QVERIFY(window_->document().validSpec().split == SplitSpec(DirichletSplit{.alpha = 0.3}));
        const double strong = *store().result()->testAccuracy;
        QVERIFY2(strong > 0.55, qPrintable(QString::number(strong)));
        save("first-non-iid");
        QVERIFY(clickSlider(form(), "split.alpha", 0.03) && runs());
        QVERIFY(*store().result()->testAccuracy < strong);
    }

    void experiment_keepsItsIdentity() {
        const auto looks = [this] {
            QStringList all;
            for (const KeptRuns::Entry& entry : kept().entries())
                all << QString("%1 %2 %3 %4")
                           .arg(entry.name)
                           .arg(entry.slot)
                           .arg(entry.shown)
                           .arg(entry.isKept);
            return all;
        };
        const auto runWith = [this](std::initializer_list<int> workers) {
            return std::ranges::all_of(workers, [this](int count) {
                window_->document().change("workers", count, false);
                return runs();
            });
        };
        beginSmallExperiment();
        QVERIFY(runWith({2, 3, 5, 6}));
        kept().remove(std::vector{kept().entries()[0].id});
        kept().rename(kept().entries()[0].id, "mine");
        kept().setShown(kept().entries()[0].id, true);
        const QString file = folder_->path("rings.json");
        QCOMPARE(window_->document().save(file), QString());
        const QStringList before = looks();
        for (int others = 0; others < 2; ++others) {
            beginSmallExperiment();
            QVERIFY(runWith({2, 4}));
        }
        for (int again = 0; again < 2; ++again) {
            window_->findChild<SettingsFiles*>()->open(file);
            QVERIFY(finishes());
            QCOMPARE(looks(), before);
            QCOMPARE(plots().scene().compared.size(), 3U);
            QVERIFY(kept().earlier().empty());
        }
        save("reopened");
        QVERIFY(runWith({8}));
        QCOMPARE(kept().tickedCount(), 3);

        window_->showPlace(Place::Runs);
        const RunListModel& model = window_->findChild<RecordedRuns*>()->list().model();
        QVERIFY(waitFor([&] { return !model.reading() && model.runs().size() == 9; }));
        QStringList groups;
        for (int row = 0; row < model.rowCount(); ++row)
            if (const auto* experiment = model.experimentAt(row))
                groups << QString("%1: %2").arg(experiment->name).arg(experiment->runs.size());
        QCOMPARE(groups, (QStringList{"rings: 5", "Ring all-reduce · 2 workers: 2",
                                      "Ring all-reduce · 2 workers: 2"}));
        save("runs");
    }
};

RONDO_TEST(TestLabFigures)

}  // namespace tst_lab_figures

#include "tst_lab_figures.moc"

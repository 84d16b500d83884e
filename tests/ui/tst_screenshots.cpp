// Pictures of every view, to be looked at, in <build>/tests/screenshots. Each must have the theme's
// background and legible text, and differ from the other pictures of its group, which show other data.
#include <QAction>
#include <QApplication>
#include <QComboBox>
#include <QDir>
#include <QDoubleSpinBox>
#include <QHBoxLayout>
#include <QImage>
#include <QLineEdit>
#include <QPushButton>
#include <QRgb>
#include <QSlider>
#include <QSpinBox>
#include <QTabBar>
#include <QTest>
#include <QToolButton>
#include <QWidget>
#include <numeric>

#include "engine/data/sources/data_files.h"
#include "tests/support/exhaustive.h"
#include "tests/support/samples/made_answers.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/samples/served_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "tests/support/window/text_audit.h"
#include "ui/kit/theme.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/views/charts/boundary_view.h"
#include "ui/views/charts/load_view.h"
#include "ui/views/charts/update_view.h"
#include "ui/views/classroom/class_board.h"
#include "ui/views/classroom/class_panel.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/inference/ask_panel.h"
#include "ui/views/inference/mistakes_panel.h"
#include "ui/views/inference/plane_pad.h"
#include "ui/views/panels/client_panel.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/compression_panel.h"
#include "ui/views/panels/results_panel.h"
#include "ui/views/panels/results_view.h"
#include "ui/views/panels/serving_panel.h"
#include "ui/views/panels/staleness_panel.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_screenshots {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::ComparedRun;
using rondo::test::RingRun;

namespace {

/// Samples that look like digits: a few strokes that differ by label.
DataPreview imagesPreview() {
    DataPreview preview;
    preview.width = preview.height = 28;
    for (int i = 0; i < 48; ++i) {
        preview.labels.push_back(static_cast<std::uint8_t>(i % 10));
        for (int y = 0; y < 28; ++y) {
            for (int x = 0; x < 28; ++x) {
                const double r = std::hypot(x - 14, y - 14) - 4 - i % 10 * 0.6;
                preview.pixels.push_back(static_cast<std::uint8_t>(std::max(0.0, 255 - r * r * 60)));
            }
        }
    }
    return preview;
}

std::vector<Event> planeEvents() {
    DataPreview preview;
    for (int i = 0; i < 400; ++i) {
        const double turn = i / 400.0 * 6, r = i / 400.0;
        const int label = i % 2;
        preview.points.push_back(static_cast<float>(r * std::cos(turn + label * 3.14159)));
        preview.points.push_back(static_cast<float>(r * std::sin(turn + label * 3.14159)));
        preview.labels.push_back(static_cast<std::uint8_t>(label));
    }
    DecisionBoundary boundary;
    boundary.side = 64;
    boundary.extent = 1.2f;
    boundary.step = 59;
    for (int y = 0; y < 64; ++y) {
        for (int x = 0; x < 64; ++x) {
            const double px = (x / 63.0 * 2 - 1) * 1.2, py = (1 - y / 63.0 * 2) * 1.2;
            const double wave = std::sin(std::atan2(py, px) - std::hypot(px, py) * 6 + 1.5);
            boundary.cells.push_back(
                static_cast<std::uint8_t>((wave > 0 ? 0 : 16) + static_cast<int>(std::abs(wave) * 15)));
        }
    }
    return {preview, boundary};
}

}  // namespace

class tst_screenshots : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void cleanup();
    void everyPanel_data();
    void everyPanel();
    void timelines_data();
    void timelines();
    void topologies_data();
    void topologies();
    void serving_data();
    void serving();
    void curves_data();
    void curves();
    void comparisons_data();
    void comparisons();
    void charts_data();
    void charts();
    void lowerPanels_data();
    void lowerPanels();
    void answers_data();
    void answers();
    void rooms_data();
    void rooms();
    void controls_data();
    void controls();

  private:
    /// The application in the theme of the data row.
    const Theme& dressed(QString (*sheet)(const Theme&));
    void save(QWidget& widget, const QString& name, QSize size);
    template <class View>
    void shoot(const RunStore& run, const QString& name, QSize size,
               const std::function<void(View&)>& prepare = {});
    QString theme_;
    QMap<QString, QImage> pictures_;  ///< of the current data row, by name
    QStringList problems_;
    Focus focus_;
    ClassNames names_;
};

const Theme& tst_screenshots::dressed(QString (*sheet)(const Theme&)) {
    QFETCH(QString, theme);
    theme_ = theme;
    const Theme& colours = Theme::byName(theme_);
    qApp->setStyle(QStringLiteral("Fusion"));
    qApp->setPalette(paletteOf(colours));
    qApp->setStyleSheet(sheet(colours));
    return colours;
}

void tst_screenshots::save(QWidget& widget, const QString& name, QSize size) {
    widget.resize(size);
    widget.show();
    QVERIFY(QTest::qWaitForWindowExposed(&widget));
    QCoreApplication::processEvents();
    const QImage image = widget.grab().toImage();
    QDir().mkpath(QStringLiteral("screenshots"));
    QVERIFY(image.save(QStringLiteral("screenshots/%1_%2.png").arg(name, theme_)));

    QHash<QRgb, int> pixels;
    for (int y = 0; y < image.height(); y += 3)
        for (int x = 0; x < image.width(); x += 3) ++pixels[image.pixel(x, y)];
    QVERIFY2(pixels.size() > 3, qPrintable(name));
    const Theme& theme = Theme::byName(theme_);
    const int background =
        pixels[theme.panel.rgb()] + (theme.window == theme.panel ? 0 : pixels[theme.window.rgb()]);
    if (10 * background < std::accumulate(pixels.cbegin(), pixels.cend(), 0))
        problems_ << name + ": less than a tenth has the theme's background";
    // The table of a class elides long cells, and the panel is shown here in less room than its page gives
    // it.
    if (!qobject_cast<ClassPanel*>(&widget))
        for (const QString& problem : test::textProblems(widget)) problems_ << name + ": " + problem;
    if (const QString twin = pictures_.key(image); !twin.isEmpty())
        problems_ << name + " is the same picture as " + twin;
    pictures_.insert(name, image);
}

void tst_screenshots::cleanup() {
    pictures_.clear();
    const QStringList problems = std::exchange(problems_, {});
    for (const QString& problem : problems) qInfo("%s", qUtf8Printable(problem));
    QCOMPARE(problems.size(), 0);
}

template <class View>
void tst_screenshots::shoot(const RunStore& run, const QString& name, QSize size,
                            const std::function<void(View&)>& prepare) {
    View view = [&] {
        if constexpr (std::is_constructible_v<View, const RunStore&, Focus&>)
            return View(run, focus_);
        else
            return View(run, names_);
    }();
    setTheme(view, Theme::byName(theme_));
    view.resize(size);
    if (prepare) prepare(view);
    save(view, name, size);
}

void tst_screenshots::everyPanel_data() {
    QTest::addColumn<QString>("theme");
    for (const QString& name : test::sample(QStringList{"projector", "light", "dark"}, 3))
        QTest::newRow(qPrintable(name)) << name;
}

/// Every panel of the window's table, with a run that has ended.
void tst_screenshots::everyPanel() {
    const Theme& colours = dressed(windowSheet);
    RunStore store;
    store.apply(RingRun{}.all());
    store.apply(std::vector<Event>{imagesPreview()});
    KeptRuns kept;
    ComparedRun{}.keepIn(kept);
    EngineProcess engine({QStringLiteral("/nowhere"), {}});
    RoomKeeper room(engine);
    QAction baseline;
    for (const Panel& panel : panelTable(store, focus_, kept, names_, room, {baseline, baseline})) {
        const std::unique_ptr<QWidget> widget(panel.widget);
        setTheme(*panel.widget, colours);
        save(*widget, QStringLiteral("panel_") + QLatin1String(panel.name),
             panel.place == PanelPlace::Lower ? QSize(1366, 260) : QSize(480, 260));
    }
}

void tst_screenshots::timelines_data() {
    everyPanel_data();
}

void tst_screenshots::timelines() {
    dressed(windowSheet);
    RunStore none, store, eight, many;
    store.apply(RingRun{}.all());
    eight.apply(RingRun{.workers = 8, .steps = 400, .virtualTime = false}.all());
    many.apply(RingRun{.workers = 64, .steps = 20}.all());
    const QSize size(1366, 230);
    shoot<TimelineView>(store, "timeline", size);
    shoot<TimelineView>(none, "timeline_empty", size);
    shoot<TimelineView>(many, "timeline_many", size);
    shoot<TimelineView>(eight, "timeline_all8", {1920, 300}, [](TimelineView& view) { view.zoomToAll(); });
    focus_.selectRank(2);
    focus_.selectStep(58);
    focus_.setCursor(0.7);
    shoot<TimelineView>(store, "timeline_cursor", size);
    shoot<TopologyView>(store, "topology_cursor", {560, 430});
    shoot<CurvePlot>(store, "curve_cursor", {380, 190});
    shoot<CurvePlot>(store, "step_time_cursor", {700, 200},
                     [](CurvePlot& plot) { plot.setPlots({"stepTime"}); });
    shoot<CurvePlot>(store, "bandwidth_cursor", {700, 200},
                     [](CurvePlot& plot) { plot.setPlots({"bandwidth"}); });
    focus_.clear();
    focus_.setCursor({});
}

void tst_screenshots::topologies_data() {
    everyPanel_data();
}

void tst_screenshots::topologies() {
    dressed(windowSheet);
    RunStore none, store, live, late, eight, many, single;
    RingRun ring, running{.steps = 60, .ended = false};
    store.apply(ring.all());
    late.apply(ring.start());
    late.apply(ring.step(123'456));
    live.apply(running.start());
    for (int i = 0; i < 41; ++i) live.apply(running.step(i));
    eight.apply(RingRun{.workers = 8, .steps = 400, .virtualTime = false}.all());
    many.apply(RingRun{.workers = 64, .steps = 20}.all());
    single.apply(RingRun{.workers = 1}.all());
    const QSize size(560, 430);
    shoot<TopologyView>(store, "topology", size);
    shoot<TopologyView>(live, "topology_live", size, [&](TopologyView&) {
        focus_.setPlayhead(Playhead{std::midpoint(live.steps().back().begin, live.steps().back().seconds)});
    });
    focus_.setPlayhead({});
    shoot<TopologyView>(eight, "topology_eight", size);
    shoot<TopologyView>(late, "topology_late", size);
    shoot<TopologyView>(many, "topology_many", size);
    shoot<TopologyView>(single, "topology_single", size);
    shoot<TopologyView>(none, "topology_empty", size, [](TopologyView& view) {
        RunSpec spec;
        spec.workers = 5;
        spec.algorithm = AllReduceAlgorithm{.collective = Collective::Naive};
        view.setPreview(resolveRun(spec));
    });
}

void tst_screenshots::serving_data() {
    everyPanel_data();
}

void tst_screenshots::serving() {
    const Theme& colours = dressed(windowSheet);
    RunStore none, store, burst;
    store.apply(test::ServedRun{.perSecond = 240, .maxBatch = 8}.events());
    burst.apply(test::ServedRun{.seconds = 60, .waiting = 3, .busier = 20}.events(false));
    KeptRuns kept;
    for (const int most : {1, 8})
        for (int load = 1; load <= 11; ++load) {
            const double share = std::min(0.99, load * 0.1), perSecond = load * 10.0 * most;
            RunStore run;
            run.apply(test::ServedRun{.perSecond = perSecond, .latencyMs = 9 / (1 - share), .maxBatch = most}
                          .events());
            kept.keep(run);
        }
    shoot<LoadView>(store, "load", {480, 270});
    shoot<LoadView>(burst, "load_burst", {480, 270});
    shoot<LoadView>(none, "load_empty", {480, 270});
    shoot<TopologyView>(burst, "topology_serving", {560, 430});
    ResultsPanel results(store);
    save(results, QStringLiteral("results_serving"), {480, 260});
    QAction knee(QStringLiteral("Find the knee"));
    const KeptRuns noneKept;
    const auto panelOf = [&](const RunStore& run, const KeptRuns& runs, const char* name) {
        ServingPanel panel(run, runs, knee);
        setTheme(panel, colours);
        panel.setPreview(test::ServedRun{}.spec());
        save(panel, QLatin1String(name), {1366, theme_ == QLatin1String("projector") ? 260 : 225});
    };
    panelOf(store, kept, "serving");
    panelOf(burst, noneKept, "serving_live");
    panelOf(none, noneKept, "serving_empty");
    QAction reference;
    ComparisonPanel compared(kept, reference);
    setTheme(compared, colours);
    save(compared, QStringLiteral("compare_serving"), {1366, 225});
}

void tst_screenshots::curves_data() {
    everyPanel_data();
}

void tst_screenshots::curves() {
    dressed(windowSheet);
    RunStore none, store, live, sick;
    store.apply(RingRun{}.all());
    RingRun running{.steps = 60, .ended = false};
    live.apply(running.start());
    for (int i = 0; i < 41; ++i) live.apply(running.step(i));
    sick.apply(RingRun{.nanAtStep = 41}.all());
    shoot<CurvePlot>(store, "curve", {380, 190});
    shoot<CurvePlot>(live, "curve_live", {700, 300},
                     [](CurvePlot& plot) { plot.setAlong(CurvePlot::Along::Seconds); });
    shoot<CurvePlot>(sick, "curve_nan", {480, 420});
    shoot<CurvePlot>(store, "curve_log", {480, 420}, [](CurvePlot& plot) { plot.setLogarithmic(true); });
    shoot<CurvePlot>(none, "curve_empty", {380, 190});
}

void tst_screenshots::comparisons_data() {
    everyPanel_data();
}

void tst_screenshots::comparisons() {
    const Theme& colours = dressed(windowSheet);
    KeptRuns empty, kept, many;
    for (const ComparedRun& run :
         {ComparedRun{.seed = 1}, ComparedRun{.seed = 2, .height = 2.4},
          ComparedRun{.seed = 3, .height = 1.5}, ComparedRun{.workers = 8, .height = 3},
          ComparedRun{.name = "Tree", .steps = 60, .height = 5, .lostFrom = 45}})
        run.keepIn(kept);
    for (int i = 0; i < 30; ++i)
        ComparedRun{.workers = i + 1, .height = 1 + 0.2 * i, .begun = i}.keepIn(many);
    RunStore none, store;
    store.apply(RingRun{}.all());
    shoot<CurvePlot>(store, "curve_kept", {480, 240}, [&](CurvePlot& plot) { plot.setKept(kept); });
    shoot<CurvePlot>(store, "curve_kept_30", {700, 300}, [&](CurvePlot& plot) { plot.setKept(many); });
    shoot<CurvePlot>(none, "curve_kept_log", {700, 300}, [&](CurvePlot& plot) {
        plot.setKept(kept);
        plot.setLogarithmic(true);
        plot.setAlong(Along::Bytes);
    });
    QAction baseline(QStringLiteral("Run the baseline"));
    const auto compare = [&](KeptRuns& runs, const QString& name, QSize size) {
        ComparisonPanel panel(runs, baseline);
        setTheme(panel, colours);
        save(panel, name, size);
    };
    compare(empty, "compare_empty", {1366, 220});
    compare(kept, "compare", {1366, 220});
    compare(many, "compare_30", {1920, 260});
}

void tst_screenshots::charts_data() {
    everyPanel_data();
}

void tst_screenshots::charts() {
    dressed(windowSheet);
    RunStore store, live, eight, many;
    store.apply(RingRun{}.all());
    store.apply(std::vector<Event>{imagesPreview()});
    RingRun running{.steps = 60, .ended = false};
    live.apply(running.start());
    for (int i = 0; i < 41; ++i) live.apply(running.step(i));
    eight.apply(RingRun{.workers = 8, .steps = 400, .virtualTime = false}.all());
    eight.apply(planeEvents());
    many.apply(RingRun{.workers = 64, .steps = 20}.all());
    shoot<CurvePlot>(store, "bandwidth", {700, 200}, [](CurvePlot& plot) { plot.setPlots({"bandwidth"}); });
    shoot<CurvePlot>(live, "bandwidth_wide", {700, 200},
                     [](CurvePlot& plot) { plot.setPlots({"bandwidth"}); });
    shoot<CurvePlot>(many, "bandwidth_many", {700, 200},
                     [](CurvePlot& plot) { plot.setPlots({"bandwidth"}); });
    shoot<CurvePlot>(store, "step_time", {700, 200}, [](CurvePlot& plot) { plot.setPlots({"stepTime"}); });
    shoot<CurvePlot>(eight, "step_time_many", {700, 200},
                     [](CurvePlot& plot) { plot.setPlots({"stepTime"}); });
    shoot<BoundaryView>(store, "images", {380, 260});
    shoot<BoundaryView>(eight, "plane", {300, 320});
}

void tst_screenshots::lowerPanels_data() {
    everyPanel_data();
}

void tst_screenshots::lowerPanels() {
    const Theme& colours = dressed(windowSheet);
    const QSize size(1366, theme_ == QLatin1String("projector") ? 260 : 225);

    KeptRuns kept;
    test::ComparedRun{.height = 1.5}.keepIn(kept);
    RunStore compressed;
    for (Event event : test::ComparedRun{}.events()) {
        if (std::holds_alternative<RunEnded>(event)) continue;
        if (auto* started = std::get_if<RunStarted>(&event)) {
            RunSpec spec = test::ComparedRun{}.spec();
            spec.compression = TopKCompression{};
            started->spec = toText(spec);
        }
        std::vector<Event> batch{event};
        if (const auto* step = std::get_if<StepCompleted>(&event))
            batch.push_back(CompressionMeasured{{},
                                                step->step,
                                                796'840LL * (step->step + 1),
                                                15'936LL * (step->step + 1),
                                                0.9 + 0.05 * std::sin(step->step)});
        compressed.apply(batch);
    }
    CompressionPanel compression(compressed, kept);
    setTheme(compression, colours);
    save(compression, QStringLiteral("compression"), size);

    RunStore server;
    RunStarted started;
    RunSpec spec;
    spec.algorithm = ParameterServerAlgorithm{.mode = ServerMode::Async};
    spec.stop.steps = 100;
    started.spec = toText(spec);
    started.workers = 4;
    std::vector<Event> aged{started};
    for (int i = 0; i < 400; ++i) {
        GradientApplied applied;
        applied.staleness = i < 3 ? i : i % 7 == 0 ? 5 : i % 3 == 0 ? 2 : 3;
        aged.push_back(applied);
    }
    server.apply(aged);
    StalenessPanel staleness(server);
    setTheme(staleness, colours);
    save(staleness, QStringLiteral("staleness"), size);

    RunStore federated;
    federated.apply(test::madeClients(100, 12));
    ClientPanel clients(federated, focus_);
    setTheme(clients, colours);
    save(clients, QStringLiteral("clients"), size);

    RunStore lied;
    lied.apply(test::madeLiars());
    ClientPanel liars(lied, focus_);
    setTheme(liars, colours);
    save(liars, QStringLiteral("clients_liars"), size);
    shoot<UpdateView>(lied, "updates", {478, 147});
    shoot<UpdateView>(lied, "updates_large", {800, 400});
    focus_.hideLiars(true);
    save(liars, QStringLiteral("clients_secret"), size);
    shoot<UpdateView>(lied, "updates_secret", {478, 147});
    focus_.hideLiars(false);
}

void tst_screenshots::answers_data() {
    everyPanel_data();
}

void tst_screenshots::answers() {
    const Theme& colours = dressed(windowSheet);
    const QSize size(1366, theme_ == QLatin1String("projector") ? 260 : 225);
    RunStore store, plane;
    store.apply(RingRun{}.start());
    store.apply(std::vector<Event>{test::digitsPreview(), test::digitsExamined()});
    AskPanel ask(store, names_);
    MistakesPanel mistakes(store, names_);
    setTheme(ask, colours);
    setTheme(mistakes, colours);
    save(ask, QStringLiteral("ask_empty"), size);
    ask.put(3);
    store.apply(std::vector<Event>{test::answerOf(1, 0.87f)});
    save(ask, QStringLiteral("ask"), size);
    save(ask, QStringLiteral("ask_small"), {1000, 155});
    store.apply(std::vector<Event>{test::answerOf(1, 0.87f, 0), test::answerOf(7, 0.5f, 1),
                                   test::answerOf(1, 0.97f, 2), test::answerOf(2, 0.4f, 3)});
    save(ask, QStringLiteral("ask_workers"), size);
    save(mistakes, QStringLiteral("mistakes"), size);
    save(mistakes, QStringLiteral("mistakes_large"), {1920, 400});

    RunSpec spec = RingRun{}.spec();
    spec.data = SpiralsData{};
    RunStarted started;
    started.spec = toText(spec);
    started.workers = 4;
    plane.apply(std::vector<Event>{started});
    plane.apply(planeEvents());
    AskPanel point(plane, names_);
    setTheme(point, colours);
    point.findChild<PlanePad*>()->setPoint(QPointF(0.5, 0.3));
    plane.apply(std::vector<Event>{test::answerOf(1, 0.8f, kNone, 2)});
    save(point, QStringLiteral("ask_plane"), size);
}

void tst_screenshots::rooms_data() {
    everyPanel_data();
}

void tst_screenshots::rooms() {
    const Theme& colours = dressed(windowSheet);
    const QSize small(1366, theme_ == QLatin1String("projector") ? 260 : 225), large(1920, 340);
    EngineProcess noProcess({QStringLiteral("/nowhere"), {}});
    const auto shoot = [&](const std::vector<Event>& events, const char* name, QSize size,
                           bool lost = false) {
        RoomKeeper keeper(noProcess);
        keeper.store().apply(events);
        if (lost) keeper.store().setLost(QStringLiteral("The training process ended (signal 9, killed)."));
        ClassPanel panel(keeper);
        setTheme(panel, colours);
        panel.resize(size);
        save(panel, QLatin1String(name), size);
        if (!keeper.store().open() || lost) return;
        ClassBoard board(keeper.store());
        setTheme(board, colours);
        save(board, QLatin1String(name) + QStringLiteral("_board"), {1366, 768});
    };
    RoomChanged refused;
    refused.detail = "port 7077 is taken by another program; choose another port, or 0 for any";
    const RoomChanged secure = test::madeEncryptedRoom();
    shoot({}, "class_closed", small);
    shoot({refused}, "class_refused", small);
    shoot({test::madeRoom()}, "class_empty", small);
    shoot(test::madeClass(3), "class", small);
    shoot(test::madeClass(7), "class_7", small);
    shoot(test::madeClass(40), "class_40", large);
    shoot({secure, test::madeMember(1, "desk-1")}, "class_secure", small);
    shoot(test::madeClass(5), "class_lost", small, true);
}

void tst_screenshots::controls_data() {
    everyPanel_data();
}

void tst_screenshots::controls() {
    dressed(windowSheet);
    QWidget window;
    auto* row = new QHBoxLayout(&window);
    auto* run = new QPushButton(QStringLiteral("Run"));
    run->setProperty("accent", true);
    auto* off = new QPushButton(QStringLiteral("Off"));
    off->setEnabled(false);
    auto* tool = new QToolButton;
    tool->setText(QStringLiteral("Log"));
    tool->setCheckable(true);
    tool->setChecked(true);
    auto* combo = new QComboBox;
    combo->addItems({QStringLiteral("ring"), QStringLiteral("naive")});
    auto* slider = new QSlider(Qt::Horizontal);
    slider->setValue(40);
    auto* tabs = new QTabBar;
    tabs->addTab(QStringLiteral("Setup"));
    tabs->addTab(QStringLiteral("PresetWindow"));
    auto* wrong = new QLineEdit(QStringLiteral("-1"));
    wrong->setProperty("fault", true);
    for (QWidget* one : std::initializer_list<QWidget*>{
             run, new QPushButton(QStringLiteral("Pause")), off, tool, combo, new QSpinBox,
             new QDoubleSpinBox, new QLineEdit(QStringLiteral("Text")), wrong, slider, tabs}) {
        row->addWidget(one);
    }
    save(window, QStringLiteral("controls"), {1366, 60});
}

RONDO_TEST(tst_screenshots)

}  // namespace tst_screenshots

#include "tst_screenshots.moc"

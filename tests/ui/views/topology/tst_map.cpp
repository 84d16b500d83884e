// The Map: what it shows of any cluster, and what its edits do to the settings.
#include <QRegularExpression>
#include <boost/json/serialize.hpp>
#include <set>

#include "engine/base/random.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/preview/step_preview.h"
#include "engine/spec/link_sharing.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/test_main.h"
#include "tests/support/window/inspected_window.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/topology/map_editor.h"

namespace tst_map {

using namespace rondo;
using namespace rondo::ui;
using test::InspectedWindow;

/// Workers are dealt to the sites in turn.
RunSpec withSites(RunSpec spec, int workers, int sites) {
    spec.workers = workers;
    spec.batch = 1;
    spec.data = DigitsData{.train = 8192, .test = 10};
    for (int site = 0; site < sites; ++site) spec.cluster.sites.push_back({"S" + std::to_string(site)});
    for (int worker = 0; sites > 0 && worker < workers; ++worker)
        spec.cluster.sites[static_cast<std::size_t>(worker % sites)].workers.push_back(worker);
    return spec;
}

QStringList textsOf(TopologyView& view) {
    QStringList texts;
    for (const test::PaintedText& painted : test::TextRecorder::record(view)) texts << painted.text;
    return texts;
}

std::map<int, QRectF> discsOf(const TopologyView& view) {
    std::map<int, QRectF> discs;
    for (const DiagramNode& node : view.diagram().layout().nodes) discs[node.rank] = node.box;
    return discs;
}

/// A run without steps, whose workers have become those of `left`.
std::vector<Event> runThatKeeps(const RunSpec& spec, const std::vector<std::int32_t>& left) {
    Prediction prediction{.steps = 1};
    prediction.totals = {.sent = {0}};
    std::vector<std::int32_t> all(static_cast<std::size_t>(spec.workers));
    std::iota(all.begin(), all.end(), 0);
    const Stamp later{.at = Nanoseconds{1000}};
    const auto count = static_cast<std::int32_t>(left.size());
    return {RunStarted{.spec = toText(spec),
                       .prediction = boost::json::serialize(toJson(prediction)),
                       .workers = static_cast<std::int32_t>(spec.workers)},
            WorkersPlaced{{}, all, std::vector<std::uint32_t>(all.begin(), all.end()), all},
            WorldChanged{{}, 0, 0, static_cast<std::int32_t>(all.size()), {}},
            WorkersPlaced{later, left, std::vector<std::uint32_t>(left.begin(), left.end()), left},
            WorldChanged{later, 1, 1, count, "lost"}};
}

class TestMap : public QObject {
    Q_OBJECT
    std::unique_ptr<InspectedWindow> lab_;

    void open(const RunSpec& spec) {
        lab_ = std::make_unique<InspectedWindow>();
        lab_->load(spec);
        lab_->picture.showSection("map");
    }
    QPoint siteAt(int site) const {
        const QRectF box = lab_->picture.map()->map().boxOf(site)->box;
        return QPointF(box.center().x(), box.bottom() - 4).toPoint();
    }
    void drag(QPoint from, QPoint to, bool drops = true) {
        QTest::mousePress(&lab_->picture, Qt::LeftButton, {}, from);
        QTest::mouseMove(&lab_->picture, to);
        if (drops) QTest::mouseRelease(&lab_->picture, Qt::LeftButton, {}, to);
    }
    void keys(std::initializer_list<Qt::Key> all, Qt::KeyboardModifiers modifiers = {}) {
        for (const Qt::Key key : all) QTest::keyClick(&lab_->picture, key, modifiers);
    }
    std::vector<std::int64_t> membersOf(std::size_t site) const {
        return lab_->spec().cluster.sites.at(site).workers;
    }

  private Q_SLOTS:
    void cleanup() { lab_.reset(); }

    void anyCluster_fitsWithItsOutlierApart_data() {
        QTest::addColumn<int>("workers");
        QTest::addColumn<int>("sites");
        for (const auto& [workers, sites] : {std::pair(1, 0),
                                             {6, 3},
                                             {8, 8},
                                             {24, 12},
                                             {30, 2},
                                             {40, 0},
                                             {40, 5},
                                             {100, 3},
                                             {1024, 32},
                                             {4096, 4},
                                             {512, 256}})
            QTest::addRow("%d in %d", workers, sites) << workers << sites;
    }
    void anyCluster_fitsWithItsOutlierApart() {
        QFETCH(const int, workers);
        QFETCH(const int, sites);
        RunSpec spec = withSites(InspectedWindow::cluster(ParameterServerAlgorithm{}), workers, sites);
        if (sites == 3) spec.cluster.serverSite = "S1";
        QStringList names;
        for (int worker = 0; worker < workers && workers <= 40; ++worker) {
            names << QString("lab-%1").arg(worker);
            spec.cluster.overrides.push_back({.worker = worker, .name = names.last().toStdString()});
        }
        spec.cluster.overrides.resize(std::max<std::size_t>(1, spec.cluster.overrides.size()),
                                      {.worker = workers - 1});
        spec.cluster.overrides.back().speed = 0.5;
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.setShowsPredictions(false);
        view.setPreview(resolveRun(spec));
        view.showSection("map");
        for (const auto& [theme, size] : {std::pair(&Theme::light(), QSize(400, 300)),
                                          {&Theme::dark(), {585, 435}},
                                          {&Theme::projector(), {885, 405}}}) {
            view.resize(size);
            setTheme(view, *theme);
            if (const QString folder = qEnvironmentVariable("RONDO_SCREENSHOTS"); !folder.isEmpty())
                view.grab().save(
                    QString("%1/map %2 %3.png").arg(folder, QTest::currentDataTag(), theme->name));
            const QStringList problems = test::textProblems(view);
            QVERIFY2(problems.isEmpty(), qPrintable(theme->name + problems.join('\n')));
            for (const auto& [seat, disc] : discsOf(view)) {
                const MapLayout::Box* box = view.map()->map().boxOf(view.map()->model().siteOf(seat).index);
                const bool isOnSwitch = seat == workers && spec.cluster.serverSite.empty();
                QVERIFY(isOnSwitch ? QRectF(view.rect()).contains(disc)
                                   : box->box.adjusted(-1, -1, 1, 1).contains(disc));
            }
            const MapLayout::Seat& slow = view.map()->map().seats.at(workers - 1);
            QVERIFY(slow.isApart || view.map()->map().shape.style < SeatShape::Style::Dot);
            const QStringList texts = textsOf(view);
            for (const QString& name : theme->isDark ? names : QStringList())
                QVERIFY2(texts.contains(name), qPrintable(name));
        }
    }

    void map_opensForSitesAndLargeClasses_andIsTheSameUnderEveryStrategy() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(585, 435);
        const auto showsMap = [&](const RunSpec& spec) {
            view.setPreview(resolveRun(spec));
            view.forgetSection();
            return view.map() != nullptr;
        };
        RunSpec spec = InspectedWindow::cluster(AllReduceAlgorithm{});
        QVERIFY(!showsMap(spec));
        spec.runOn = RunOn::Lab;
        QVERIFY(!showsMap(withSites(spec, 8, 0)) && showsMap(withSites(spec, 9, 0)));
        std::optional<std::map<int, QRectF>> first;
        for (const AlgorithmSpec& algorithm :
             std::vector<AlgorithmSpec>{AllReduceAlgorithm{}, ParameterServerAlgorithm{}, GossipAlgorithm{},
                                        ZeroAlgorithm{}, FederatedAlgorithm{}, TensorAlgorithm{}}) {
            QVERIFY(showsMap(withSites(InspectedWindow::cluster(algorithm), 4, 2)));
            std::map<int, QRectF> discs = discsOf(view);
            discs.erase(view.map()->model().server());
            QVERIFY(discs.size() == 4 && discs == first.value_or(discs));
            first = discs;
        }
    }

    void messages_takeTheUplinks() {
        open(withSites(InspectedWindow::cluster(AllReduceAlgorithm{}), 6, 3));
        const MapDiagram& map = *lab_->picture.map();
        const auto highest = [&](LinkId link) {
            double top = 1e9;
            for (int i = 0; i <= 100; ++i)
                top = std::min(top, map.pointOn(link, i / 100.0).value_or(QPointF()).y());
            return top;
        };
        QVERIFY(highest({0, 1}) <= map.map().switchBox.bottom() &&
                highest({0, 3}) > map.map().boxOf(0)->box.top());
    }

    void eachConnectionBetweenSites_hasALaneOnBothUplinks_data() {
        QTest::addColumn<int>("workers");
        QTest::addColumn<int>("sites");
        for (const auto& [workers, sites] : {std::pair(8, 2), {6, 3}, {24, 12}, {30, 2}, {30, 3}})
            QTest::addRow("%d workers in %d sites", workers, sites) << workers << sites;
    }
    void eachConnectionBetweenSites_hasALaneOnBothUplinks() {
        QFETCH(int, workers);
        QFETCH(int, sites);
        open(withSites(InspectedWindow::cluster(AllReduceAlgorithm{}), workers, sites));
        const MapLanes& lanes = lab_->picture.map()->lanes();
        // The ring changes its site after every worker.
        const int each = workers / sites;
        for (int site = 0; site < sites; ++site) {
            const MapLanes::Port& port = lanes.ports().at(site);
            QCOMPARE(std::pair(port.out, port.in), std::pair(each, each));
            std::set<int> places;
            for (const auto& [link, lane] : lanes.lanes())
                for (const MapLanes::Leg& leg : {lane.from, lane.to})
                    if (leg.port == site) places.insert(qRound(leg.onPort.center().x()));
            if (2 * each <= 8) QCOMPARE(std::ssize(places), 2 * each);
        }
        if (2 * each > 8)
            QVERIFY2(textsOf(lab_->picture)
                         .join(u'|')
                         .contains(QRegularExpression(QString("↑%1|\\|%2\\|").arg(each).arg(2 * each))),
                     "the band's number");
    }

    void lostMachines_keepTheirSeats_andLeaveTheStacks() {
        std::vector<std::int32_t> left(60);
        std::iota(left.begin(), left.end(), 0);
        std::erase_if(left, [](int worker) { return worker == 0 || worker == 17 || worker == 19; });
        for (const AlgorithmSpec& algorithm :
             std::vector<AlgorithmSpec>{AllReduceAlgorithm{}, ParameterServerAlgorithm{}, ZeroAlgorithm{}}) {
            RunSpec spec = withSites(InspectedWindow::cluster(algorithm), 60, 0);
            spec.runOn = RunOn::Processes;
            const std::vector<Event> events = runThatKeeps(spec, left);
            RunStore store;
            Focus focus;
            TopologyView view(store, focus);
            view.resize(585, 435);
            store.apply(std::span(events).first(3));
            view.showSection("map");
            const std::map<int, QRectF> before = discsOf(view);
            store.apply(std::span(events).subspan(3));
            QVERIFY(discsOf(view) == before);
            QVERIFY(view.diagram().title().first().contains("57 of 60 machines"));

            view.showSection("network");
            int stacked = 0;
            for (const DiagramNode& node : view.diagram().layout().nodes) {
                if (node.rank >= 60) continue;
                stacked += node.count - node.absent;
                QVERIFY2(std::ranges::count(left, node.rank) == 1 &&
                             std::ranges::count(left, node.rank + node.count - 1) == 1,
                         qPrintable(QString("%1: %2 from %3")
                                        .arg(nameOf(algorithm).data())
                                        .arg(node.count)
                                        .arg(node.rank)));
            }
            QCOMPARE(stacked, 57);
        }
    }

    void drag_predictsTheStep_movesNothingElse_andIsOneUndo() {
        open(withSites(InspectedWindow::cluster(AllReduceAlgorithm{.overlap = false}), 6, 3));
        const RunSpec before = lab_->spec();
        std::map<int, QRectF> discs = discsOf(lab_->picture);
        drag(*lab_->picture.pointOf(1), siteAt(0), false);
        QTRY_VERIFY(lab_->picture.note().value(0).contains("With worker 1 in S0, a step"));
        QVERIFY(lab_->spec() == before);
        QTest::mouseRelease(&lab_->picture, Qt::LeftButton, {}, siteAt(0));
        QVERIFY(membersOf(0) == std::vector<std::int64_t>({0, 1, 3}) &&
                membersOf(1) == std::vector<std::int64_t>{4});
        discs[1] = discsOf(lab_->picture).at(1);
        QVERIFY(discsOf(lab_->picture) == discs);
        lab_->undoStack().undo();
        QVERIFY(lab_->spec() == before);

        drag(*lab_->picture.pointOf(1), {3, 3});
        drag(*lab_->picture.pointOf(1), siteAt(2), false);
        keys({Qt::Key_Escape});
        QTest::mouseRelease(&lab_->picture, Qt::LeftButton, {}, siteAt(2));
        QVERIFY(lab_->spec() == before);
    }

    void draggedStep_isThatOfTheFullPrediction() {
        for (const AlgorithmSpec& algorithm : std::vector<AlgorithmSpec>{
                 AllReduceAlgorithm{}, ParameterServerAlgorithm{}, GossipAlgorithm{}, LocalSgdAlgorithm{},
                 FederatedAlgorithm{.clients = {.clients = 12, .fraction = 1}, .siteRounds = 5}}) {
            const ResolvedRun run = resolveRun(withSites(InspectedWindow::cluster(algorithm), 6, 3));
            QVERIFY2(std::abs(previewStepSeconds(run).value_or(0) /
                                  meanStepSeconds(previewPrediction(run)).value_or(1) -
                              1) < 0.05,
                     nameOf(algorithm).data());
        }
    }

    void severalMachinesAndTheServer_moveByFrameAndByKeys() {
        open(withSites(InspectedWindow::cluster(ParameterServerAlgorithm{}), 6, 3));
        drag(siteAt(0) - QPoint(60, 0), *lab_->picture.pointOf(3));
        drag(*lab_->picture.pointOf(3), siteAt(2));
        QVERIFY(membersOf(0).empty() && membersOf(2) == std::vector<std::int64_t>({0, 2, 3, 5}));
        drag(*lab_->picture.pointOf(6), siteAt(1));
        QCOMPARE(lab_->spec().cluster.serverSite, "S1");
        keys({Qt::Key_G, Qt::Key_Left, Qt::Key_Left, Qt::Key_Return});
        QCOMPARE(lab_->spec().cluster.serverSite, "");

        lab_->click(1);
        keys({Qt::Key_Right}, Qt::ShiftModifier);
        keys({Qt::Key_G, Qt::Key_Right, Qt::Key_Right, Qt::Key_Return});
        QVERIFY(membersOf(3) == std::vector<std::int64_t>({1, 4}));
        keys({Qt::Key_Escape, Qt::Key_Delete});
        QCOMPARE(lab_->spec().cluster.sites.size(), 3U);
        QCOMPARE(lab_->picture.map()->model().siteOf(4).index, kNone);
    }

    void popover_editsItsSubject_andNeverCoversIt() {
        RunSpec spec = withSites(InspectedWindow::cluster(ParameterServerAlgorithm{}), 6, 2);
        spec.cluster.serverSite = "S0";
        const auto rename = [this](const QString& name) {
            lab_->popover.nameField().setFocus();
            lab_->popover.nameField().selectAll();
            QTest::keyClicks(&lab_->popover.nameField(), name);
            QTest::keyClick(&lab_->popover.nameField(), Qt::Key_Return);
        };
        const auto isClear = [this] {
            const QRect subject =
                lab_->picture.selectionRect().translated(lab_->picture.mapToGlobal(QPoint()));
            return lab_->popover.isVisible() &&
                   !subject.intersects({lab_->popover.mapToGlobal(QPoint()), lab_->popover.size()});
        };
        open(spec);
        QTest::mouseClick(&lab_->picture, Qt::LeftButton, {}, siteAt(0));
        QVERIFY(isClear());
        rename("S1");
        QVERIFY(lab_->spec().cluster == spec.cluster);
        rename("Home");
        lab_->type(PartSetting::Medium, "50 Mbit/s");
        lab_->type(PartSetting::Bandwidth, "5 Mbit/s");
        lab_->type(PartSetting::Download, "5 MB/s");
        lab_->click(3);
        QVERIFY(isClear());
        rename("old laptop");
        lab_->type(PartSetting::Speed, "0.5");
        spec.cluster.sites[0] = {"Home", {0, 2, 4}, 0.005, {}, 0.05, 0.04};
        spec.cluster.serverSite = "Home";
        spec.cluster.overrides = {{.worker = 3, .speed = 0.5, .name = "old laptop"}};
        QVERIFY(lab_->spec().cluster == spec.cluster);

        open(withSites(InspectedWindow::cluster(AllReduceAlgorithm{}), 6, 1));
        QTest::mouseClick(&lab_->picture, Qt::LeftButton, {}, siteAt(0));
        QVERIFY(isClear());
    }

    /// Edits, undos and other strategies in any order, with the popover open or not.
    void randomGestures_keepTheSettingsValid_andCanBeUndone() {
        Random random(static_cast<std::uint64_t>(test::chosenSeed().value_or(1)));
        const auto below = [&](int count) { return static_cast<int>(count * random.uniform()); };
        RunSpec racks = InspectedWindow::cluster(ParameterServerAlgorithm{});
        racks.cluster.groups.size = 4;
        open(racks);
        const boost::json::value before = lab_->window->document().json();
        const auto anywhere = [&] {
            const auto& nodes = lab_->picture.diagram().layout().nodes;
            if (below(2) == 0)
                return nodes.at(static_cast<std::size_t>(below(static_cast<int>(nodes.size()))))
                    .box.center()
                    .toPoint();
            return QPoint(below(lab_->picture.width()), below(lab_->picture.height()));
        };
        const std::array strategies{Strategy::Federated, Strategy::AllReduce, Strategy::ParameterServer,
                                    Strategy::Serving};
        const std::array all{Qt::Key_A,      Qt::Key_S,      Qt::Key_G,    Qt::Key_Left,  Qt::Key_Right,
                             Qt::Key_Return, Qt::Key_Delete, Qt::Key_Plus, Qt::Key_Escape};
        for (int i = 0; i < 300; ++i) {
            const int gesture = below(12);
            if (gesture < 3) drag(anywhere(), anywhere(), gesture > 0);
            if (gesture == 3)
                QTest::mouseClick(&lab_->picture, Qt::LeftButton,
                                  below(2) ? Qt::ShiftModifier : Qt::NoModifier, anywhere());
            if (gesture > 3 && gesture < 10) keys({all.at(static_cast<std::size_t>(below(all.size())))});
            if (gesture == 10) lab_->undoStack().undo();
            if (gesture == 11)
                lab_->window->document().chooseStrategy(
                    strategies.at(static_cast<std::size_t>(below(strategies.size()))));
            lab_->picture.repaint();
            QVERIFY2(lab_->window->document().problems().empty(),
                     qPrintable(lab_->window->document().problemText()));
        }
        while (lab_->undoStack().canUndo()) lab_->undoStack().undo();
        QVERIFY(lab_->window->document().json() == before);
    }

    void racks_becomeTheSameNetwork() {
        Random random(static_cast<std::uint64_t>(test::chosenSeed().value_or(1)));
        for (int i = 0; i < 20; ++i) {
            RunSpec racks = InspectedWindow::cluster(i % 2 ? AlgorithmSpec(ParameterServerAlgorithm{})
                                                           : AllReduceAlgorithm{});
            racks.workers = 2 + static_cast<std::int64_t>(9 * random.uniform());
            racks.stop.steps = 3;
            racks.cluster.link.sharing = LinkSharing::Fair;
            racks.cluster.groups = {1 + static_cast<std::int64_t>(5 * random.uniform()),
                                    900 * random.uniform(), 0.01 + random.uniform()};
            if (i % 3 == 0) racks.cluster.serverLink.gbitPerS = 0.3;
            const RunSpec sites = withRacksAsSites(racks);
            QVERIFY(sites.cluster.groups.size == 0 && !sites.cluster.sites.empty());
            QCOMPARE(previewStepSeconds(resolveRun(sites)), previewStepSeconds(resolveRun(racks)));
        }
    }

    void racks_areConvertedOnlyByEditsOfTheNetwork() {
        RunSpec racks = InspectedWindow::cluster(ParameterServerAlgorithm{});
        racks.cluster.groups = {4, 100, 0.1};
        open(racks);
        QCOMPARE(lab_->picture.map()->model().siteOf(6).name, "Rack 1");
        lab_->click(2);
        lab_->type(PartSetting::Speed, "0.5");
        QVERIFY(lab_->spec().cluster.sites.empty());

        lab_->picture.showSection("network");
        lab_->click(6);
        lab_->type(PartSetting::Bandwidth, "500 Mbit/s");
        QCOMPARE(lab_->spec().cluster.serverSite, "Rack 1");
        QVERIFY(!lab_->picture.map() && lab_->spec().cluster.link.sharing == LinkSharing::Fair);
        lab_->undoStack().undo();
        QVERIFY(lab_->spec().cluster.groups == racks.cluster.groups);
    }

    void clientsPopover_changesThatClientOrNone() {
        for (const int clients : {6, 30}) {
            open(
                InspectedWindow::cluster(FederatedAlgorithm{.clients = {.clients = clients, .fraction = 1}}));
            lab_->picture.showSection("network");
            const LinkSpec usual = lab_->spec().cluster.link;
            lab_->click(2);
            QCOMPARE(lab_->popover.slider(PartSetting::Bandwidth).isVisible(), clients == 6);
            if (clients > 6) continue;
            lab_->type(PartSetting::Bandwidth, "5 Mbit/s");
            QVERIFY(lab_->spec().cluster.overrides ==
                    std::vector<WorkerOverride>({{.worker = 2, .gbitPerS = 0.005}}));
            QCOMPARE(lab_->spec().cluster.link.gbitPerS, usual.gbitPerS);
        }
    }

    void gossipNodes_stayWhileEdgesAreDrawn() {
        open(InspectedWindow::cluster(GossipAlgorithm{}));
        lab_->picture.showSection("network");
        QTRY_VERIFY(!lab_->picture.isPredicting());
        const QSize size = lab_->picture.size();
        const std::map<int, QRectF> before = discsOf(lab_->picture);
        for (const auto& [from, to] : {std::pair(0, 3), {1, 3}, {0, 2}}) {
            drag(*lab_->picture.pointOf(from), *lab_->picture.pointOf(to));
            QTRY_VERIFY(!lab_->picture.isPredicting());
            QVERIFY(lab_->picture.pointOf(LinkId{from, to}));
            QCOMPARE(lab_->picture.size(), size);
            for (const auto& [worker, disc] : before) QCOMPARE(discsOf(lab_->picture).at(worker), disc);
        }
    }
};

RONDO_TEST(TestMap)

}  // namespace tst_map

#include "tst_map.moc"

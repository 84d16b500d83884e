// What the pictures of federated learning, pipelines, meshes, gossip, local SGD and serving claim.
#include <QImage>
#include <QRegularExpression>
#include <QSignalSpy>
#include <QTest>
#include <memory>
#include <set>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/data/sources/data_files.h"
#include "tests/support/exhaustive.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/samples/pipeline_run.h"
#include "tests/support/samples/served_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/topology/federated_roster.h"
#include "ui/views/topology/gossip_layout.h"
#include "ui/views/topology/pipeline_stages.h"
#include "ui/views/topology/serving_load.h"
#include "ui/views/topology/topology_view.h"

namespace tst_strategy_diagrams {

using namespace rondo;
using namespace rondo::ui;

Nanoseconds at(double seconds) {
    return Nanoseconds{std::llround(seconds * 1e9)};
}

RunSpec specOf(const AlgorithmSpec& algorithm, int workers) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = workers;
    spec.algorithm = algorithm;
    spec.stop.steps = 10;
    return spec;
}

RunStarted startOf(const RunSpec& spec) {
    RunStarted started;
    started.spec = toText(spec);
    started.workers = static_cast<std::int32_t>(spec.workers);
    started.virtualTime = true;
    return started;
}

GossipAlgorithm twoCliques() {
    GossipAlgorithm graph{.graph = GraphKind::Edges, .edges = {{0, 5}}};
    for (const int first : {0, 5})
        for (int a = first; a < first + 5; ++a)
            for (int b = a + 1; b < first + 5; ++b) graph.edges.emplace_back(a, b);
    return graph;
}

class TestStrategyDiagrams final : public QObject {
    Q_OBJECT
    std::unique_ptr<RunStore> store_;
    std::unique_ptr<Focus> focus_;
    std::unique_ptr<TopologyView> view_;

    const DiagramLayout& layout() const { return view_->diagram().layout(); }
    QStringList texts() const {
        QStringList all;
        for (const test::PaintedText& painted : test::TextRecorder::record(*view_)) all << painted.text;
        return all;
    }
    QString text() const { return texts().join(QLatin1Char('\n')); }
    /// The colour at a point of a rank's node, given in fractions of its box.
    QColor colourOf(int rank, double x, double y) const {
        const QImage image = view_->grab().toImage();
        const QRectF box = layout().nodeOf(rank)->box;
        return image.pixelColor((box.topLeft() + QPointF(x * box.width(), y * box.height())).toPoint());
    }
    void preview(const RunSpec& spec) {
        view_->setPreview(resolveRun(spec));
        view_->grab();
    }

  private Q_SLOTS:
    void init() {
        store_ = std::make_unique<RunStore>();
        focus_ = std::make_unique<Focus>();
        view_ = std::make_unique<TopologyView>(*store_, *focus_);
        view_->resize(698, 412);
        view_->show();
    }
    void cleanup() { view_.reset(); }

    void federated_showsTheLabelsOfEachClient_andWhichWereSelected() {
        store_->apply(test::madeClients(30, 1));
        QCOMPARE(view_->diagram().status().first(), QString("Round 1 · 5 of 30 clients selected"));
        QVERIFY(texts().contains("4 of 5 updates aggregated"));
        QVERIFY(texts().contains("Offline or dropped out"));
        // Clients 13 and 23 mostly have label 3, and only the first was selected.
        QCOMPARE(colourOf(13, 0.5, 0.5), classColour(3));
        QVERIFY(colourOf(23, 0.5, 0.6).lightness() > classColour(3).lightness() + 20);
    }

    void faultColour_isKeptForAPartThatIsWorseThanItsPeers() {
        const auto hasFaultColour = [this] {
            const QImage image = view_->grab().toImage();
            for (int y = 0; y < image.height(); ++y)
                for (int x = 0; x < image.width(); ++x)
                    if (image.pixelColor(x, y) == Theme::light().fault ||
                        image.pixelColor(x, y) == Theme::light().faultSoft)
                        return true;
            return false;
        };
        RunSpec spec = specOf(AllReduceAlgorithm{}, 4);
        spec.cluster.link.gbitPerS = 0.1;
        preview(spec);
        QTRY_VERIFY_WITH_TIMEOUT(view_->bannerText().contains("bandwidth"), 60'000);
        QVERIFY(!hasFaultColour());
        spec.cluster.overrides = {{.worker = 2, .speed = 0.01}};
        preview(spec);
        QTRY_VERIFY(hasFaultColour());
    }

    void federated_beforeARun_inventsNoLabels() {
        preview(specOf(FederatedAlgorithm{.clients = {.clients = 20, .fraction = 0.25}}, 2));
        QCOMPARE(view_->diagram().status().first(), QString("5 of 20 clients per round"));
        for (int client = 0; client < 20; ++client) QCOMPARE(colourOf(client, 0.5, 0.5), Theme::light().grid);
    }

    void federated_showsTheRoundUnderTheCursor() {
        std::vector<Event> events = test::madeClients(30, 0);
        const auto add = [&](int client, int round, double seconds, ClientReturned::Outcome outcome) {
            events.emplace_back(ClientReturned{{.at = at(seconds)}, outcome, client, round});
        };
        add(1, 0, 1.0, ClientReturned::Outcome::Counted);
        add(2, 0, 0.5, ClientReturned::Outcome::Late);
        events.emplace_back(StepCompleted{{.at = at(1)}, 0});
        add(3, 0, 1.5, ClientReturned::Outcome::Dropped);  // selected in the round before
        add(4, 1, 2.0, ClientReturned::Outcome::Counted);
        add(5, 1, 1.2, ClientReturned::Outcome::LeftOut);
        events.emplace_back(StepCompleted{{.at = at(2)}, 1});
        store_->apply(events);
        const FederatedRound latest = FederatedRound::at(*store_, {});
        QCOMPARE(latest.results.size(), std::size_t{3});
        QCOMPARE(latest.count(UpdateFate::DroppedOut), 1);
        QCOMPARE(latest.count(UpdateFate::Rejected), 1);
        focus_->setCursor(0.7);
        QCOMPARE(view_->diagram().status().first(), QString("Round 1 · 2 of 30 clients selected"));
        QVERIFY(texts().contains("Late"));
    }

    void federated_marksAttackers_unlessTheyAreHidden() {
        std::vector<Event> events = test::madeLiars();
        store_->apply(events);
        QVERIFY(text().simplified().contains("Server · Multi-Krum · 1 Gbit/s"));
        QVERIFY(texts().contains("5 of 10 updates aggregated"));
        QVERIFY(text().contains("4 Byzantine clients"));
        QVERIFY2(
            view_->bannerText().startsWith("4 of 10 clients are Byzantine, and Multi-Krum has caught 3."),
            qPrintable(view_->bannerText()));
        QVERIFY(Theme::contrast(colourOf(6, 0, 0.5), Theme::light().fault) < 1.2);
        QVERIFY(Theme::contrast(colourOf(1, 0, 0.5), Theme::light().text) < 1.8);
        focus_->hideLiars(true);
        const QImage hidden = view_->grab().toImage();
        // The picture is the same whoever the attackers are.
        for (Event& event : events)
            if (auto* attackers = std::get_if<LiarsDescribed>(&event)) attackers->liars = {1, 3};
        store_->apply(events);
        QCOMPARE(view_->grab().toImage(), hidden);
    }

    void federated_groupsTheClientsThatDoNotFit() {
        store_->apply(test::madeClients(5'000, 1));
        QVERIFY2(text().contains("more clients"), qPrintable(text()));
        QVERIFY(layout().nodes.size() < 210);
        QVERIFY(layout().nodeOf(4'999)->count > 4'700);
        store_->apply(
            std::vector<Event>{LiarsDescribed{{}, {3'333}},
                               ClientReturned{{.at = at(9)}, ClientReturned::Outcome::Counted, 4'444, 1},
                               StepCompleted{{.at = at(9)}, 1}});
        QCOMPARE(layout().nodeOf(4'444)->count, 1);
        QCOMPARE(layout().nodeOf(3'333)->count, 1);
    }

    void federated_clientIsOffline_exactlyIfTheSimulationCouldNotSelectIt() {
        constexpr int kClients = 12;
        RunSpec spec = specOf(FederatedAlgorithm{.clients = {.clients = kClients, .fraction = 1}}, 1);
        spec.cluster.devices = {{.available = 0.6}, {.batteryJoules = 700}};
        std::vector<Event> start = test::madeClients(kClients, 0);
        start.front() = startOf(spec);
        store_->apply(start);
        ClientTimeline timeline(spec, {{.gflop = 500}});
        const OfflineClients offline(spec);
        for (int number = 0; number < 7; ++number) {
            const RoundPlan plan = timeline.next();
            std::vector<Event> events;
            for (const ClientTask& task : plan.returns)
                events.emplace_back(ClientReturned{.stamp = {.at = nanosecondsOf(task.returned)},
                                                   .outcome = task.outcome,
                                                   .client = static_cast<int>(task.client),
                                                   .round = number,
                                                   .begin = nanosecondsOf(task.begin),
                                                   .joules = task.joules});
            events.emplace_back(StepCompleted{{.at = nanosecondsOf(plan.ends)}, number});
            store_->apply(events);
            const FederatedRound round = FederatedRound::at(*store_, {});
            for (int client = 0; client < kClients; ++client)
                QCOMPARE(offline.wasOffline(*store_, round, client),
                         std::ranges::count(plan.begins, client, &ClientTask::client) == 0);
        }
        QVERIFY(FederatedRound::at(*store_, {}).results.size() < kClients);
        QVERIFY(texts().contains("Offline or dropped out"));
    }

    void pipeline_stacksTheActivationsThatItsScheduleKeeps() {
        for (const auto& [schedule, first, last] :
             {std::tuple(ScheduleChoice::OneFOneB, 4.0, 1.0), std::tuple(ScheduleChoice::GPipe, 8.0, 8.0)}) {
            const DiagramScene scene{.focus = *focus_,
                                     .preview = resolveRun(test::PipelineRun(schedule).spec)};
            const PipelineStages stages(scene);
            QCOMPARE(stages.storedBy(0).now, first);
            QCOMPARE(stages.storedBy(3).now, last);
        }
    }

    void pipeline_showsThePassesAndStacksAtTheCursor() {
        store_->apply(test::PipelineRun(ScheduleChoice::GPipe).all(2));
        focus_->setCursor(0.005);  // a forward pass takes 2 ms
        const QStringList shown = texts();
        for (const char* expected : {"F 2", "F 1", "F 0", "idle", "fc1", "Pipeline parallelism · GPipe"})
            QVERIFY2(shown.contains(expected), expected);
        const DiagramScene scene{.focus = *focus_, .shownRun = store_.get()};
        const PipelineStages stages(scene);
        for (int stage = 0; stage < 4; ++stage) QCOMPARE(stages.storedBy(stage).now, 3.0 - stage);
    }

    void pipeline_boundaryCanBeDraggedOntoALayer() {
        RunSpec spec = test::PipelineRun().spec;
        stagesOf(spec)->cut = CutBy::Layers;
        preview(spec);
        QCOMPARE(layout().handles.size(), std::size_t{3});
        const DiagramHandle handle = layout().handles[1];
        QCOMPARE(handle.firstLayer, 4);
        QCOMPARE(handle.stops.size(), std::size_t{3});  // each stage keeps a layer
        QSignalSpy moved(view_.get(), &TopologyView::boundaryMoved);
        const QPoint target = handle.stops.back().box.center().toPoint();
        QTest::mousePress(view_.get(), Qt::LeftButton, {}, handle.box.center().toPoint());
        QTest::mouseMove(view_.get(), target);
        QTest::mouseRelease(view_.get(), Qt::LeftButton, {}, target);
        QCOMPARE(moved.size(), 1);
        QCOMPARE(moved.first(), QVariantList({1, 5}));
    }

    void mesh_hasReplicasInRowsAndStagesInColumns() {
        preview(specOf(HybridAlgorithm{}, 8));
        const auto centre = [&](int rank) { return layout().nodeOf(rank)->box.center(); };
        QCOMPARE(centre(0).y(), centre(3).y());
        QCOMPARE(centre(0).x(), centre(4).x());
        QVERIFY(centre(1).x() - centre(0).x() < centre(2).x() - centre(1).x());
        QVERIFY(layout().linkOf({0, 1}) && layout().linkOf({0, 2}) && layout().linkOf({0, 4}));
        for (const char* kind : {"Tensor", "Pipeline", "Data"}) QVERIFY2(text().contains(kind), kind);
    }

    void mesh_keepsAStragglerVisibleAmongThousands() {
        RunSpec spec = specOf(HybridAlgorithm{.data = 1024, .pipeline = 2, .tensor = 2}, 4096);
        spec.cluster.overrides = {{.worker = 2001, .speed = 0.25}};
        preview(spec);
        QVERIFY(layout().nodes.size() <= 40);
        QVERIFY(layout().nodeOf(2001) && layout().nodeOf(2001)->count == 1);
    }

    void mesh_keepsLinkAlertsOffItsHeaders() {
        RunEnded ended;
        ended.report = R"({"status": "finished", "bottleneck": {"kind": "latency", "text": "Latency."}})";
        RunSpec spec = specOf(HybridAlgorithm{.data = 4}, 16);
        spec.model = MlpModel{{8, 8, 8}};
        store_->apply(std::vector<Event>{startOf(spec), ended});
        QVERIFY(text().contains("µs"));
        QCOMPARE(test::textProblems(*view_), QStringList());
    }

    void gossip_drawsTwoCliquesOnEitherSideOfTheirBridge() {
        const GossipLayout graph(twoCliques(), 10);
        QVERIFY(graph.bridge() == GossipEdge({0, 5}));
        const auto centres = graph.fit({0, 0, 600, 300}, 20).centres;
        for (std::size_t worker = 1; worker < 5; ++worker) {
            QVERIFY(centres[worker].x() < centres[0].x());
            QVERIFY(centres[worker + 5].x() > centres[5].x());
        }
        QVERIFY(centres == GossipLayout(twoCliques(), 10).fit({0, 0, 600, 300}, 20).centres);
        QVERIFY(!GossipLayout(GossipAlgorithm{.graph = GraphKind::Line}, 10).bridge());
    }

    void gossip_showsTheUtilisationOfTheNic_whichItsEdgesShare() {
        RunSpec spec = specOf(GossipAlgorithm{}, 8);
        spec.cluster.link.gbitPerS = 0.001;
        preview(spec);
        QTRY_VERIFY(view_->utilisation({0, 1}));
        QVERIFY2(text().contains(QRegularExpression("per worker.*(99|100)% ",
                                                    QRegularExpression::DotMatchesEverythingOption)),
                 qPrintable(text()));
    }

    void severalServers_shareAWorkersLink() {
        RunSpec spec = specOf(ParameterServerAlgorithm{.servers = 2}, 6);
        spec.cluster.link.gbitPerS = 0.0001;
        preview(spec);
        QTRY_VERIFY(view_->utilisation({0, 6}));
        // A step takes 2NS/(Kβ), of which a worker's link takes S/β for its push, and again for its pull.
        QVERIFY2(text().contains(
                     QRegularExpression("per worker.*33% ", QRegularExpression::DotMatchesEverythingOption)),
                 qPrintable(text()));
    }

    void gossip_coloursConverge() {
        store_->apply(std::vector<Event>{startOf(specOf(GossipAlgorithm{}, 4)),
                                         WeightsProjected{{.at = at(1)}, 1, {-2, 2, 0, 0}},
                                         WeightsProjected{{.at = at(2)}, 2, {-1e-4f, 1e-4f, 0, 0}}});
        QCOMPARE(colourOf(0, 0.2, 0.5), colourOf(1, 0.2, 0.5));
        focus_->setCursor(1.5);
        QCOMPARE(colourOf(0, 0.2, 0.5), classColour(0));
        QCOMPARE(colourOf(1, 0.2, 0.5), classColour(1));
    }

    void survivors_keepTheirPlaces_andAreLinkedAnew() {
        const std::vector<AlgorithmSpec> algorithms{
            GossipAlgorithm{}, AllReduceAlgorithm{}, AllReduceAlgorithm{.collective = Collective::Tree},
            AllReduceAlgorithm{.collective = Collective::HalvingDoubling}};
        for (const AlgorithmSpec& algorithm : algorithms) {
            store_->apply(std::vector<Event>{startOf(specOf(algorithm, 4)), WorldChanged{{}, 0, 0, 4}});
            view_->grab();
            const double before = layout().nodeOf(3)->box.center().x();
            store_->apply(std::vector<Event>{FaultHappened{{.rank = Rank{1}, .at = at(0.5)}, FaultKind::Kill},
                                             WorkersPlaced{{}, {0, 2, 3}, {1, 3, 4}, {0, 0, 0}},
                                             WorldChanged{{.at = at(1)}, 1, 5, 3}});
            view_->grab();
            QCOMPARE(layout().nodes.size(), std::size_t{4});
            QVERIFY(std::abs(layout().nodeOf(3)->box.center().x() - before) < 20);
            std::set<int> linked;
            for (const DiagramLink& link : layout().links) linked.insert({link.link.from, link.link.to});
            QCOMPARE(linked, std::set<int>({0, 2, 3}));
        }
    }

    void localSgd_showsThePlaceInThePeriod_andTheDrift() {
        std::vector<Event> events{startOf(specOf(LocalSgdAlgorithm{20}, 2))};
        for (int step = 0; step < 27; ++step) {
            const auto offset = static_cast<float>((step + 1) % 20);
            events.emplace_back(StepCompleted{.stamp = {.at = at(step + 1)}, .step = step});
            events.emplace_back(WeightsProjected{{.at = at(step + 1)}, step + 1, {-offset, offset}});
        }
        store_->apply(events);
        QVERIFY2(texts().contains("Local step 7 of 20"), qPrintable(text()));
        QVERIFY2(text().contains("mean weights (up to 19"), qPrintable(text()));
        focus_->setCursor(2.5);
        QVERIFY(texts().contains("Local step 3 of 20"));
        focus_->setCursor(19.9);
        QCOMPARE(view_->diagram().status().first(), QString("Synchronising after step 20"));
    }

    void localSgd_beforeARun_labelsItsDriftAsASketch() {
        preview(specOf(LocalSgdAlgorithm{20, OuterNesterov{}}, 4));
        QCOMPARE(view_->diagram().title().last(), QString("DiLoCo"));
        QVERIFY(texts().contains("20 local steps") && text().contains("Sketch"));
    }

    void serving_showsTheQueueAndReplicasOfTheMoment() {
        store_->apply(test::ServedRun{.busier = 10}.events());
        QVERIFY(texts().contains("5 waiting · sampled peak 50"));
        const DiagramScene scene{.focus = *focus_, .shownRun = store_.get()};
        QVERIFY(ServingLoad::of(scene, {}).basis == ServingLoad::Basis::Mean);
        focus_->setCursor(6);
        QVERIFY(texts().contains("50 waiting · sampled peak 50"));
        QCOMPARE(texts().count("off"), 0);
        focus_->setCursor(1);
        QCOMPARE(texts().count("off"), 3);
        QVERIFY(layout().nodeOf(4)->box.right() < layout().nodeOf(0)->box.left());
    }

    void serving_marksSaturation() {
        std::vector<Event> events = test::ServedRun{}.events(false);
        store_->apply(events);
        QVERIFY(!texts().contains("Saturated"));
        std::get<ServingMeasured>(events.back()).busy = 0.99;
        store_->apply(events);
        QVERIFY(texts().contains("Saturated"));
        RunSpec batched = test::ServedRun{.maxBatch = 64}.spec();
        batched.cluster.times.forwardMs = 10;
        QVERIFY(!ServingLoad{.meanBatch = 30}.saturates(batched, 0.99));
        QVERIFY(ServingLoad{.meanBatch = 63}.saturates(batched, 0.99));
    }

    void everySize_isLegible_data() {
        QTest::addColumn<RunSpec>("spec");
        for (const int n : {1, 2, 7, 64, 4096}) {
            QTest::addRow("federated %d", n)
                << specOf(FederatedAlgorithm{.clients = {.clients = n, .fraction = 1}}, 1);
            QTest::addRow("tensor %d", n) << specOf(TensorAlgorithm{}, n);
            QTest::addRow("local SGD %d", n) << specOf(LocalSgdAlgorithm{500}, n);
            RunSpec pipeline = specOf(PipelineAlgorithm{}, n);
            pipeline.model = MlpModel{std::vector<std::int64_t>(63, 8)};
            QTest::addRow("pipeline %d", n) << pipeline;
            QTest::addRow("serving %d", n) << test::ServedRun{.workers = n, .maxBatch = 8}.spec();
            for (const GraphKind kind : {GraphKind::Ring, GraphKind::Torus, GraphKind::Star, GraphKind::Line})
                QTest::addRow("gossip %s %d", std::string(nameOf(kind)).c_str(), n)
                    << specOf(GossipAlgorithm{.graph = kind}, n);
        }
        QTest::newRow("mesh") << specOf(HybridAlgorithm{.data = 32, .pipeline = 16, .tensor = 8}, 4096);
    }
    void everySize_isLegible() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(RunSpec, spec);
        preview(spec);
        for (const Theme& theme : {Theme::light(), Theme::projector()}) {
            setTheme(*view_, theme);
            QCOMPARE(test::textProblems(*view_), QStringList());
            QVERIFY(!layout().nodes.empty() && layout().nodes.size() <= 256);
            for (const DiagramNode& node : layout().nodes) QVERIFY(QRectF(view_->rect()).contains(node.box));
        }
        view_->resize(view_->minimumSizeHint());
        QCOMPARE(test::textProblems(*view_), QStringList());
    }
};

RONDO_TEST(TestStrategyDiagrams)

}  // namespace tst_strategy_diagrams

#include "tst_strategy_diagrams.moc"

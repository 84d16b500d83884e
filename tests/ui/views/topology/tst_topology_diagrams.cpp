// The diagrams of data parallelism, drawn from the messages that the algorithms' own code sends.
#include <QTest>
#include <algorithm>
#include <boost/json/serialize.hpp>
#include <numeric>
#include <set>

#include "engine/data/sources/data_files.h"
#include "engine/preview/step_preview.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/topology/rank_groups.h"
#include "ui/views/topology/ring_diagram.h"
#include "ui/views/topology/topology_view.h"

namespace tst_topology_diagrams {

using namespace rondo;
using namespace rondo::ui;

namespace {

RunSpec clusterOf(const QString& strategy, int workers) {
    RunSpec spec = test::RingRun{.workers = workers}.spec();
    spec.batch = 1;
    if (const auto collective = strategy == "tree"           ? std::optional(Collective::Tree)
                                : strategy == "halving"      ? std::optional(Collective::HalvingDoubling)
                                : strategy == "naive"        ? std::optional(Collective::Naive)
                                : strategy == "hierarchical" ? std::optional(Collective::Hierarchical)
                                                             : std::nullopt)
        spec.algorithm = AllReduceAlgorithm{.collective = *collective, .overlap = false};
    else
        spec.algorithm = AllReduceAlgorithm{.overlap = false};
    if (strategy == "racks" || strategy == "hierarchical")
        spec.cluster.groups.size = workers % 4 == 0 ? 4 : 1;
    if (strategy == "server") spec.algorithm = ParameterServerAlgorithm{};
    if (strategy == "shards") spec.algorithm = ParameterServerAlgorithm{.servers = 3};
    if (strategy == "map_reduce") spec.algorithm = MapReduceAlgorithm{};
    if (strategy == "star") spec.algorithm = MapReduceAlgorithm{.reduce = ReduceShape::Star};
    return spec;
}

/// A run that has started and has no other events.
std::vector<Event> startOf(const RunSpec& spec) {
    RunStarted started;
    started.spec = toText(spec);
    started.workers = static_cast<int>(spec.workers);
    // Without totals the store would predict the run itself, which takes long for thousands of ranks.
    Prediction prediction;
    prediction.steps = 1;
    prediction.totals = {.sent = {0}};
    started.prediction = boost::json::serialize(toJson(prediction));
    return {started};
}

QString textOf(TopologyView& view) {
    QStringList texts;
    for (const test::PaintedText& painted : test::TextRecorder::record(view)) texts << painted.text;
    return texts.join(' ');
}

Message transfer(int from, int to, double sentMs, double arrivedMs, std::int64_t bytes) {
    const auto nanoseconds = [](double ms) { return Nanoseconds{std::llround(ms * 1e6)}; };
    return {.stamp = {.rank = Rank{to}, .at = nanoseconds(arrivedMs)},
            .from = Rank{from},
            .to = Rank{to},
            .payloadBytes = bytes,
            .begin = nanoseconds(sentMs)};
}

}  // namespace

class tst_topology_diagrams : public QObject {
    Q_OBJECT
    static QStringList layoutProblems(const TopologyView& view, int workers) {
        QStringList problems;
        const DiagramLayout& layout = view.diagram().layout();
        for (const DiagramNode& node : layout.nodes) {
            if (!QRectF(view.rect()).contains(node.box) || node.box.width() < 12)
                problems << QString("node %1 is clipped or tiny").arg(node.rank);
            for (const DiagramNode& other : layout.nodes)
                if (&other != &node &&
                    distanceBetween(node.box.center(), other.box.center()) < node.box.height())
                    problems << QString("node %1 covers node %2").arg(node.rank).arg(other.rank);
        }
        for (int rank = 0; rank < workers; ++rank)
            if (!layout.nodeOf(rank)) problems << QString("rank %1 is missing").arg(rank);
        return problems;
    }

  private Q_SLOTS:
    void labelsAndNodes_neverOverlap_andTheStragglerStaysVisible_data() {
        QTest::addColumn<QString>("strategy");
        for (const char* name :
             {"ring", "naive", "tree", "halving", "racks", "hierarchical", "server", "shards", "star"})
            QTest::newRow(name) << QString(name);
    }
    void labelsAndNodes_neverOverlap_andTheStragglerStaysVisible() {
        QFETCH(QString, strategy);
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        const std::pair<const Theme*, QSize> screens[] = {{&Theme::light(), {400, 300}},
                                                          {&Theme::dark(), {698, 412}},
                                                          {&Theme::light(), {1100, 660}},
                                                          {&Theme::projector(), {885, 405}}};
        for (const int workers : {1, 2, 6, 8, 16, 33, 100, 4096}) {
            RunSpec spec = clusterOf(strategy, workers);
            const int straggler = workers * 2 / 3;
            spec.cluster.overrides = {
                {.worker = straggler, .speed = 0.25, .latencyUs = {}, .gbitPerS = 0.01}};
            store.apply(workers <= 8 ? previewStep(resolveRun(spec)) : startOf(spec));
            QCOMPARE(store.workers(), workers);
            for (const auto& [theme, size] : screens) {
                view.resize(size);
                setTheme(view, *theme);
                const QString where = QString("%1 workers, width %2: ").arg(workers).arg(size.width());
                const QStringList problems = test::textProblems(view) + layoutProblems(view, workers);
                QVERIFY2(problems.isEmpty(), qPrintable(where + problems.join('\n')));
                QVERIFY2(view.diagram().layout().nodeOf(straggler)->count == 1, qPrintable(where));
                QVERIFY2(size.width() < 600 || textOf(view).contains("0.25× speed"), qPrintable(where));
            }
        }
    }

    void everyMessage_hasItsRound_afterThoseItDependsOn_data() {
        QTest::addColumn<QString>("strategy");
        QTest::addColumn<int>("workers");
        for (const char* name : {"ring", "naive", "tree", "halving", "hierarchical", "map_reduce"})
            for (const int workers : {6, 8})
                QTest::addRow("%s of %d", name, workers) << QString(name) << workers;
    }
    void everyMessage_hasItsRound_afterThoseItDependsOn() {
        QFETCH(QString, strategy);
        QFETCH(int, workers);
        RunStore store;
        RunSpec spec = clusterOf(strategy, workers);
        spec.cluster.link.sharing = LinkSharing::Fifo;  // otherwise a tree sends several rounds at once
        store.apply(previewStep(resolveRun(spec)));
        const ExchangePlan plan = ExchangePlan::of(store.resolved(), workers);
        std::vector<Message> messages = store.messages();
        std::ranges::stable_sort(messages, {}, &Message::begin);
        std::map<LinkId, int> sent;
        std::map<Rank, int> latestRound;
        std::set<int> rounds;
        for (const Message& message : messages) {
            if (message.bucket != messages.front().bucket) continue;
            const LinkId link{message.from.value, message.to.value};
            const int round = plan.roundOf(link, sent[link]++);
            QVERIFY(!latestRound.contains(message.from) || round > latestRound[message.from]);
            latestRound[message.from] = round;
            rounds.insert(round);
        }
        QCOMPARE(std::ssize(rounds), plan.rounds());
        QCOMPARE(*rounds.rbegin(), plan.rounds() - 1);
    }

    void ring_fillsItsChunks_asTheMessagesArrive() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(698, 412);
        view.grab();
        store.apply(previewStep(resolveRun(clusterOf("ring", 4))));
        std::vector<Message> toWorker1;
        std::ranges::copy_if(store.messages(), std::back_inserter(toWorker1), [&](const Message& message) {
            return message.to == Rank{1} && message.bucket == store.messages().front().bucket;
        });
        QCOMPARE(toWorker1.size(), std::size_t{6});
        const auto sumsDuring = [&](const Message& message) {
            focus.setCursor((secondsOf(message.begin) + secondsOf(message.stamp.at)) / 2);
            return dynamic_cast<const RingDiagram&>(view.diagram()).chunkSums()[1];
        };
        QCOMPARE(sumsDuring(toWorker1[0]), (std::vector{1, 1, 1, 1}));
        QCOMPARE(sumsDuring(toWorker1[1]), (std::vector{2, 1, 1, 1}));
        QCOMPARE(view.diagram().status().front(), QString("Reduce-scatter, step 2 of 3"));
        QCOMPARE(view.messagesHeld().size(), std::size_t{4});
        QVERIFY(textOf(view).contains("transferring"));
        QCOMPARE(sumsDuring(toWorker1[3]), (std::vector{2, 1, 4, 3}));
        QCOMPARE(sumsDuring(toWorker1[5]), (std::vector{4, 4, 4, 3}));
        QCOMPARE(view.diagram().status().front(), QString("All-gather, step 3 of 3"));
    }

    void tree_hasEachWorkerBelowItsParent() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(698, 412);
        view.grab();
        store.apply(startOf(clusterOf("tree", 8)));
        for (const LinkId link : ExchangePlan::of(store.resolved(), 8).links()) {
            QVERIFY(view.pointOf(link));
            QCOMPARE(view.pointOf(link.from)->y() > view.pointOf(link.to)->y(), link.from > link.to);
        }
    }

    void finishedRun_showsItsTimeSplitAndUtilisation() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(698, 412);
        store.apply(test::RingRun{}.all());
        const QString text = textOf(view);
        for (const char* part :
             {"Ring all-reduce · 4 workers", "Each worker:", "% compute", "% utilisation", "Reduce-scatter"})
            QVERIFY2(text.contains(part), qPrintable(text));
    }

    void finishedRun_namesAFaultThatIsOver_andAFailedOneItsCause() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(698, 412);
        store.apply(test::RingRun{.ended = false}.all());
        store.apply(std::vector<Event>{
            FaultHappened{.stamp = {.rank = Rank{2}}, .kind = FaultKind::Slow, .seconds = 1e-4, .factor = 4},
            RunEnded{.state = RunState::Failed, .report = R"({"error": "deadlock: all wait"})"}});
        QVERIFY2(textOf(view).contains("4× slower"), qPrintable(textOf(view)));
        QCOMPARE(view.bannerText(), QString("The run failed: deadlock: all wait."));
    }

    void byzantineWorker_isMarked_unlessAttackersAreHidden() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(698, 412);
        store.apply(startOf(clusterOf("server", 100)));
        const QImage honest = view.grab().toImage();
        store.apply(std::vector<Event>{LiarsDescribed{{}, {37}}});
        QVERIFY(textOf(view).contains("Byzantine"));
        focus.hideLiars(true);
        QCOMPARE(view.grab().toImage(), honest);
    }

    void utilisation_isTheRateInTheBusierDirection_ofAllPeers() {
        const auto loadIn = [](const RunSpec& spec) {
            RunStore store;
            // At 1 Gbit/s, 125 kB take 1 ms.
            store.apply(startOf(spec));
            store.apply(std::vector<Event>{transfer(0, 1, 0, 1, 125'000), transfer(1, 0, 1.5, 2.5, 125'000),
                                           transfer(2, 1, 3, 4, 125'000)});
            return LinkLoad(store, {0, 0.01});
        };
        RunSpec spec = clusterOf("ring", 3);
        const LinkLoad load = loadIn(spec);
        QCOMPARE(*load.utilisation({.index = 0}), 0.1);
        QCOMPARE(*load.utilisation({.index = 1}), 0.2);
        QVERIFY(load.busiest()->direction == (LinkDirection{{.index = 1}, false}));
        spec.runOn = RunOn::Threads;
        const LinkLoad real = loadIn(spec);
        QVERIFY(!real.utilisation({.index = 0}));
        QCOMPARE(real.bytesPerSecond({0, 1}), 12.5e6);
    }

    void utilisation_isNotUnderstated_whenMessagesWereDropped() {
        const test::RingRun run{.steps = 4, .ended = false};
        std::vector<Event> events = run.all();
        RunStore complete, thinned;
        complete.apply(events);
        std::erase_if(events, [](const Event& event) {
            const auto* message = std::get_if<Message>(&event);
            return message && message->step >= 2 && message->chunk > 0;
        });
        events.emplace_back(EventsDropped{{}, 80});
        thinned.apply(events);
        const auto utilisationIn = [](const RunStore& store) {
            return LinkLoad(store, intervalToMeasure(store, {})).utilisation({.index = 0}).value_or(0);
        };
        QVERIFY(std::abs(utilisationIn(thinned) - utilisationIn(complete)) < 0.01);
    }

    void groups_holdEveryRankOnce_withinTheirBudget() {
        for (const int count : {1, 9, 100, 1024}) {
            std::vector<int> ranks(static_cast<std::size_t>(count));
            std::iota(ranks.begin(), ranks.end(), 0);
            const auto nodes = groupRanks(ranks, 8, std::vector{5, 70, 71, 3});
            QVERIFY(nodes.size() <= 8);
            int next = 0;
            for (const DiagramNode& node : nodes) QCOMPARE(node.rank, std::exchange(next, next + node.count));
            QCOMPARE(next, count);
        }
    }
};

RONDO_TEST(tst_topology_diagrams)

}  // namespace tst_topology_diagrams

#include "tst_topology_diagrams.moc"
#include "ui/run/store/run_verdict.h"

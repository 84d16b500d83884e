// The stage's views of clients, their updates and gossip, and what `lesson check` refuses in them.
#include <QTest>
#include <cmath>
#include <memory>
#include <numeric>

#include "engine/algorithms/robustness/attacks.h"
#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/data/batches/client_split.h"
#include "engine/data/batches/planned_labels.h"
#include "engine/lessons/view_kinds.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/pages/course/views/client/round_updates.h"
#include "ui/pages/course/views/stage_views.h"

namespace tst_stage_client {

using namespace rondo;
using namespace rondo::ui;

RunSpec federated(const DefenceSpec& defence = NoDefence{}, const AttackSpec& attack = SignFlipAttack{}) {
    RunSpec spec;
    DigitsData digits;
    digits.train = 205;
    digits.test = 10;
    spec.data = digits;
    FederatedAlgorithm algorithm;
    algorithm.clients.clients = 5;
    algorithm.clients.fraction = 1;
    spec.algorithm = algorithm;
    spec.attack = attack;
    spec.defence = defence;
    spec.stop = {};
    spec.stop.rounds = 3;
    return spec;
}

RunSpec gossip(GraphKind graph = GraphKind::Ring) {
    RunSpec spec;
    GossipAlgorithm algorithm;
    algorithm.graph = graph;
    spec.algorithm = algorithm;
    spec.workers = 10;
    spec.stop = {};
    spec.stop.steps = 20;
    return spec;
}

/// Four honest updates, and a Byzantine one.
const std::vector<std::vector<float>> kUpdates{
    {1, 0.2F, 0}, {0.9F, -0.3F, 0.1F}, {1.1F, 0, 0.4F}, {1, 0.1F, -0.2F}, {-10, 1, 2}};

RobustAggregate aggregateOf(const RunSpec& spec) {
    const std::vector<std::span<const float>> updates(kUpdates.begin(), kUpdates.end());
    return robustAggregate(spec.defence, spec.assumedAttackers, updates,
                           [](std::span<const float>) { return 0.0; });
}

double dot(const std::vector<float>& a, const std::vector<float>& b) {
    return std::inner_product(a.begin(), a.end(), b.begin(), 0.0);
}

std::vector<Event> eventsOf(const RunSpec& spec) {
    RunStarted started;
    started.spec = toText(spec);
    started.workers = static_cast<std::int32_t>(spec.workers);
    std::vector<Event> events{started};
    if (!clientsOf(spec)) {
        for (int step = 0; step <= 20; ++step) {
            WeightsProjected projected{{}, step, {}};
            for (int worker = 0; worker < 10; ++worker)
                projected.positions.push_back(static_cast<float>((worker - 4.5) * step / 100));
            events.emplace_back(projected);
        }
        return events;
    }
    events.emplace_back(LiarsDescribed{{}, {4}});
    const RobustAggregate aggregate = aggregateOf(spec);
    for (std::size_t client = 0; client < kUpdates.size(); ++client) {
        ClientReturned update;
        update.client = static_cast<std::int32_t>(client);
        update.samples = 41;
        update.updateNorm = std::sqrt(dot(kUpdates[client], kUpdates[client]));
        update.cosine = dot(kUpdates[client], aggregate.mean) / update.updateNorm /
                        std::sqrt(dot(aggregate.mean, aggregate.mean));
        if (!aggregate.rejected.empty() && aggregate.rejected[client] != 0)
            update.outcome = ClientReturned::Outcome::LeftOut;
        events.emplace_back(update);
    }
    return events;
}

StageRun runOf(const std::string& name, const RunSpec& spec,
               StageRun::State state = StageRun::State::Measured) {
    auto store = std::make_shared<RunStore>();
    store->apply(eventsOf(spec));
    StageRun run;
    run.name = name;
    run.label = QStringLiteral("Trimmed mean, 2 attackers");
    run.state = state;
    run.settings = ResolvedRun().with(spec);
    run.store = store;
    if (run.hasMetrics()) run.headline = QStringLiteral("80% test accuracy");
    return run;
}

std::unique_ptr<StageView> viewOf(const std::string& kind, std::vector<StageRun> runs,
                                  const Theme& theme = Theme::light(), QSize size = {920, 610}) {
    std::unique_ptr<StageView> view(makeStageView(kind));
    StageScene scene;
    scene.view.kind = kind;
    scene.title = QStringLiteral("Ten client updates and their aggregate");
    scene.runs = std::move(runs);
    setTheme(*view, theme);
    view->resize(size);
    view->setScene(std::move(scene));
    return view;
}

LessonNote noteOf(const std::string& run, const std::string& target,
                  std::vector<std::string> arguments = {}) {
    return {0, run, target, std::move(arguments), {}};
}

class TestStageClient final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void plannedLabels_areThoseOfTheLoadedData() {
        RunSpec spec = federated();
        spec.seed = 7;
        const Dataset data = loadDataset(spec.data, 7);
        for (const SplitSpec& split :
             std::vector<SplitSpec>{IidSplit{}, LabelsSplit{}, DirichletSplit{}, WritersSplit{}}) {
            spec.split = split;
            QCOMPARE(plannedLabelCounts(spec), labelCounts(splitAmongClients(spec, data.train), data.train));
        }
        spec.data = MoonsData{};
        QVERIFY(plannedLabelCounts(spec).empty());
    }

    void clients_showTheirLabelsBeforeTheRun() {
        const auto view = viewOf("clients", {runOf("a", federated(), StageRun::State::Missing)});
        QVERIFY(!view->isBlank());
        QVERIFY(view->anchorOf(noteOf("a", "client", {"0"})).right() <
                view->anchorOf(noteOf("a", "client", {"1"})).left());
        QVERIFY(!view->anchorOf(noteOf("a", "byzantine")).isEmpty());
        QVERIFY(view->anchorOf(noteOf("a", "client", {"5"})).isEmpty());
        const std::string attacker = std::to_string(selectAttackers(federated()).at(0));
        QCOMPARE(view->anchorOf(noteOf("a", "byzantine")), view->anchorOf(noteOf("a", "client", {attacker})));
    }

    void theAggregatesNorm_isExactOrNotShown() {
        for (const DefenceSpec& defence :
             std::vector<DefenceSpec>{NoDefence{}, KrumDefence{}, MultiKrumDefence{}}) {
            const std::vector<float> mean = aggregateOf(federated(defence)).mean;
            const RoundUpdates round = roundUpdatesOf(*runOf("a", federated(defence)).store, 0);
            QVERIFY(std::abs(round.aggregateNorm.value() - std::sqrt(dot(mean, mean))) < 1e-5);
        }
        QVERIFY(!roundUpdatesOf(*runOf("a", federated(MedianDefence{})).store, 0).aggregateNorm);
        QVERIFY(roundUpdatesOf(*runOf("a", federated()).store, 1).updates.empty());
    }

    void theMeanPointsAtTheAttacker_andTheMedianAway() {
        const auto view =
            viewOf("updates", {runOf("mean", federated()), runOf("median", federated(MedianDefence{}))});
        const auto at = [&](const char* run, const char* target) {
            return view->anchorOf(noteOf(run, target));
        };
        QVERIFY(at("mean", "byzantine").right() < at("mean", "honest").left());
        QVERIFY(at("mean", "aggregate").right() < at("mean", "honest").left());
        QVERIFY(at("median", "aggregate").right() > at("median", "honest").left());
        QVERIFY(at("median", "rejected").isEmpty());
        QVERIFY(!viewOf("updates", {runOf("a", federated(KrumDefence{}))})
                     ->anchorOf(noteOf("a", "rejected"))
                     .isEmpty());
    }

    void aMissingRun_revealsNothing() {
        for (const auto& [kind, spec] :
             {std::pair("updates", federated()), std::pair("consensus", gossip())}) {
            StageRun hidden = runOf("a", spec, StageRun::State::Missing), empty = hidden;
            empty.store = std::make_shared<RunStore>();
            QVERIFY(viewOf(kind, {hidden})->isBlank());
            QCOMPARE(viewOf(kind, {hidden})->grab().toImage(), viewOf(kind, {empty})->grab().toImage());
        }
    }

    void theWorkersPaths_growWithTheReplay() {
        const auto view = viewOf("consensus", {runOf("a", gossip())});
        const QRectF end = view->anchorOf(noteOf("a", "end"));
        QVERIFY(end.height() > 10 * view->anchorOf(noteOf("a", "start")).height());
        view->setReplayPosition(0.5);
        QVERIFY(view->anchorOf(noteOf("a", "end")).right() < end.left());
    }

    void theMatrix_isShownWithOneRun_orWithTwoIfANotePointsAtARow() {
        const StageRun run = runOf("a", gossip(), StageRun::State::Missing);
        QVERIFY(!viewOf("mixing", {run})->anchorOf(noteOf("a", "row", {"3"})).isEmpty());
        const auto pair = viewOf("mixing", {run, runOf("b", gossip())});
        QVERIFY(pair->anchorOf(noteOf("a", "row", {"3"})).isEmpty());
        StageScene noted = pair->scene();
        noted.view.notes = {noteOf("a", "row", {"3"})};
        pair->setScene(noted);
        QVERIFY(!pair->anchorOf(noted.view.notes.front()).isEmpty());
        const auto graphs = viewOf("mixing", {run, runOf("b", gossip()), runOf("c", gossip())});
        QVERIFY(graphs->anchorOf(noteOf("a", "row", {"3"})).isEmpty());
        QVERIFY(!graphs->anchorOf(noteOf("a", "worker", {"3"})).isEmpty());
    }

    void everyView_isLegibleWithAnyNumberOfRuns() {
        const std::vector clients{federated(), federated(KrumDefence{}), federated(MedianDefence{})};
        const std::vector peers{gossip(), gossip(GraphKind::Full), gossip(GraphKind::Line),
                                gossip(GraphKind::Torus)};
        for (const auto& [kind, specs] : {std::pair("clients", clients), std::pair("updates", clients),
                                          std::pair("mixing", peers), std::pair("consensus", peers)}) {
            std::vector<StageRun> runs;
            while (runs.size() < viewKindNamed(kind)->maxRuns) {
                runs.push_back(runOf(std::to_string(runs.size()), specs[runs.size()]));
                for (const auto& [theme, size] :
                     {std::pair(Theme::light(), QSize(640, 400)), std::pair(Theme::dark(), QSize(1400, 900)),
                      std::pair(Theme::projector(), QSize(860, 590))}) {
                    const auto view = viewOf(kind, runs, theme, size);
                    QVERIFY2(!view->isBlank(), kind);
                    QCOMPARE(test::textProblems(*view).join(u'\n'), QString());
                }
            }
        }
    }

    void lessonCheck_refusesEmptyViewsAndTargets() {
        const auto isEmpty = [](const char* kind, const RunSpec& spec,
                                std::vector<LessonView::Option> options = {}) {
            LessonView view;
            view.options = std::move(options);
            return !viewKindNamed(kind)->whyEmpty(view, ResolvedRun().with(spec)).empty();
        };
        QVERIFY(!isEmpty("clients", federated()) && isEmpty("clients", gossip()));
        QVERIFY(!isEmpty("consensus", gossip()) && isEmpty("consensus", federated()));
        QVERIFY(!isEmpty("updates", federated(), {{0, "round", "", "3"}}));
        QVERIFY(isEmpty("updates", federated(), {{0, "round", "", "4"}}));
        QVERIFY(isEmpty("mixing", gossip(), {{0, "worker", "", "10"}}));
        RunSpec masked = federated();
        masked.privacy = SecureAggregationSpec{};
        QVERIFY(isEmpty("updates", masked));

        const auto finds = [](const char* kind, const RunSpec& spec, const LessonNote& note) {
            return viewKindNamed(kind)->whyNoTarget({}, note, ResolvedRun().with(spec)).empty();
        };
        QVERIFY(finds("updates", federated(), noteOf("a", "byzantine")));
        QVERIFY(!finds("updates", federated(NoDefence{}, NoAttack{}), noteOf("a", "byzantine")));
        QVERIFY(finds("updates", federated(KrumDefence{}), noteOf("a", "rejected")));
        QVERIFY(!finds("updates", federated(MedianDefence{}), noteOf("a", "rejected")));
        QVERIFY(finds("clients", federated(), noteOf("a", "client", {"4"})));
        QVERIFY(!finds("clients", federated(), noteOf("a", "client", {"5"})));
        QVERIFY(!finds("mixing", gossip(), noteOf("a", "row")));
        QVERIFY(!finds("consensus", gossip(), noteOf("a", "end", {"1"})));
    }
};

RONDO_TEST(TestStageClient)

}  // namespace tst_stage_client

#include "tst_stage_client.moc"

// Seeded sequences of kills, returns and slowdowns on real processes, under every strategy.
#include <signal.h>

#include <QJsonArray>
#include <QRegularExpression>
#include <QTemporaryDir>
#include <QTest>
#include <map>
#include <random>
#include <set>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/engine_program.h"
#include "tests/support/test_main.h"

namespace tst_come_and_go {

using namespace rondo;
using namespace rondo::test;

namespace {

constexpr int kWorkers = 3, kSteps = 60, kActions = 5;

struct Strategy {
    const char* algorithm;
    int servers = 0;
    bool isReplaced = false;  ///< a lost process gets a successor by itself
};
constexpr std::array<Strategy, 8> kStrategies{{
    {R"({"kind":"all_reduce"})"},
    {R"({"kind":"parameter_server"})", 1},
    {R"({"kind":"pipeline","micro_batches":2})", 0, true},
    {R"({"kind":"zero","stage":3})", 0, true},
    {R"({"kind":"parameter_server","servers":2,"mode":"async"})", 2},
    {R"({"kind":"gossip"})"},
    {R"({"kind":"local_sgd","period":1})"},
    {R"({"kind":"zero","stage":1})", 0, true},
}};

using Faults = std::multiset<std::pair<QString, int>>;

Faults faultsIn(const QJsonObject& report) {
    Faults faults;
    for (const auto& fault : report["faults"].toArray())
        faults.emplace(fault.toObject()["kind"].toString(), fault.toObject()["worker"].toInt());
    return faults;
}

QList<QStringList> exportedTable(const QString& recording, const QString& table) {
    QList<QStringList> rows;
    const Outcome csv = call({"export", recording, "--to", "csv", "--table", table, "--out", "-"});
    for (const QString& line : csv.out.split('\n', Qt::SkipEmptyParts).mid(1)) rows << line.split(',');
    return rows;
}

/// A run that advances only when it is told to, and what was done to it. Workers go by their numbers.
class Story {
  public:
    Story(const Strategy& strategy, unsigned seed) : strategy_(strategy), random_(seed) {}

    bool start(const QString& recording) {
        const QString spec = QString(R"({"run_on":"processes","workers":%1,"batch":4,"algorithm":%2,
            "data":{"kind":"digits","train":600,"test":50},"model":{"kind":"mlp","hidden":[8,8]},
            "optimizer":{"kind":"adam"},"evaluate_every":2,"stop":{"steps":%3}})")
                                 .arg(kWorkers)
                                 .arg(strategy_.algorithm)
                                 .arg(kSteps);
        engine.send(StartRun{spec.toStdString(), recording.toStdString()});
        engine.send(PauseRun{});
        return engine.until([&] { return !engine.worlds.empty(); }) && advance();
    }

    bool act() {
        std::vector<int> gone;
        for (int worker = 0; worker < numbered; ++worker)
            if (!present.contains(worker)) gone.push_back(worker);
        const int worker = *std::next(present.begin(), draw(present.size()));
        const std::size_t worlds = engine.worlds.size();
        const int choice = draw(5);
        if (choice == 0) {
            diary += QString(" slow %1").arg(worker);
            engine.send(InjectFault{{.kind = FaultKind::Slow, .worker = placeOf(worker), .factor = 2}});
            faults.emplace("slow", worker);
            return advance();
        }
        if (!gone.empty() && (choice == 1 || present.size() <= 2)) {
            const int returning = gone[static_cast<std::size_t>(draw(gone.size()))];
            diary += QString(" restart %1").arg(returning);
            engine.send(StartWorker{placeOf(returning)});
            present.insert(returning);
        } else if (choice == 2 && !strategy_.isReplaced) {
            diary += " add";
            engine.send(StartWorker{});
            present.insert(numbered++);
        } else {
            kill(worker, choice == 3);
        }
        // A paused run takes a new worker at its next step.
        const auto hasRegrouped = [&] { return engine.worlds.size() > worlds; };
        if (!engine.until([&] { return hasRegrouped() || readyWorkers() > 0; })) return false;
        while (!hasRegrouped())
            if (!advance()) return false;
        return engine.worlds.back().workers == std::ssize(present) && advance();
    }

    Engine engine;
    std::set<int> present{0, 1, 2};
    int numbered = kWorkers;
    Faults faults;
    QString diary;

  private:
    int draw(std::size_t count) { return static_cast<int>(random_() % count); }
    int placeOf(int worker) const { return worker < kWorkers ? worker : worker + strategy_.servers; }
    std::ptrdiff_t readyWorkers() const {
        return std::ranges::count(engine.members, Engine::State::Ready,
                                  [](const auto& member) { return member.second.state; });
    }
    /// Enough steps for every worker to have made one.
    bool advance() {
        for (int i = 0; i < 3; ++i) {
            const int before = engine.steps;
            engine.send(StepRun{});
            if (!engine.until([&] { return engine.steps > before; })) return false;
        }
        return true;
    }
    void kill(int worker, bool bySignal) {
        diary += QString(bySignal ? " kill -9 %1" : " kill %1").arg(worker);
        const WorkersPlaced& placed = engine.placed.back();
        const auto rank = std::ranges::find(placed.numbers, worker) - placed.numbers.begin();
        if (bySignal)
            ::kill(placed.processes.at(static_cast<std::size_t>(rank)), SIGKILL);
        else
            engine.send(InjectFault{{.kind = FaultKind::Kill, .worker = placeOf(worker)}});
        faults.emplace("kill", worker);
        if (!strategy_.isReplaced) present.erase(worker);
    }

    const Strategy strategy_;
    std::mt19937 random_;
};

}  // namespace

class TestComeAndGo : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void reportReplayAndExports_agreeOnWhoDidWhat_data() {
        QTest::addColumn<unsigned>("seed");
        for (unsigned seed = 0; seed < (exhaustive() ? 64U : 5U); ++seed) QTest::addRow("%u", seed) << seed;
    }
    void reportReplayAndExports_agreeOnWhoDidWhat() {
        QFETCH(unsigned, seed);
        const Strategy& strategy = kStrategies.at(seed % kStrategies.size());
        const QTemporaryDir folder;
        const QString recording = folder.filePath("run.rondo");
        Story story(strategy, seed);
        Engine& engine = story.engine;
        const auto account = [&] {
            QString text = strategy.algorithm + story.diary;
            for (const std::string& notice : engine.notices) text += '\n' + QString::fromStdString(notice);
            return (text + (engine.ends.empty() ? "" : reportOf(engine.ends.back())["error"].toString()))
                .toUtf8();
        };
        QVERIFY2(story.start(recording), account());
        for (int i = 0; i < kActions; ++i) QVERIFY2(story.act(), account());
        engine.send(ResumeRun{});
        QVERIFY2(engine.until([&] { return !engine.ends.empty(); }), account());
        QCOMPARE(engine.leave(), 0);

        const QJsonObject report = reportOf(engine.ends.back());
        QVERIFY2(report["status"] == "finished" && report["steps"] == kSteps, account());
        QVERIFY2(faultsIn(report) == story.faults,
                 account() + QJsonDocument(report["faults"].toArray()).toJson());
        QVERIFY2(faultsIn(call({"replay", recording, "--json"}).json()) == story.faults, account());

        const QJsonObject traffic = report["traffic"].toObject();
        QCOMPARE(traffic["per_rank"].toArray().size(), story.numbered + strategy.servers);
        for (const auto& rank : traffic["per_rank"].toArray())
            QVERIFY2(rank.toObject()["sent"].toDouble() > 0, account());
        std::set<std::pair<int, int>> reported;
        for (const auto& link : traffic["links"].toArray())
            reported.emplace(link.toObject()["from"].toInt(), link.toObject()["to"].toInt());
        // Steps that were rolled back stay in the recording, but they used the same links.
        for (const QStringList& link : exportedTable(recording, "links"))
            QVERIFY2(reported.contains({link[0].toInt(), link[1].toInt()}),
                     account() + link.join(',').toUtf8());

        std::set<int> finishers;
        for (const QStringList& span : exportedTable(recording, "spans"))
            if (span[2] == "forward" && span[3].toInt() >= kSteps) finishers.insert(span[0].toInt());
        QVERIFY2(finishers == story.present, account());
    }

    void frozenWorker_isNamedWithItsStep() {
        Engine engine;
        engine.send(StartRun{
            R"({"run_on":"processes","workers":3,"batch":4,"model":{"kind":"logistic"},"evaluate_every":0,
            "data":{"kind":"digits","train":600,"test":50},"cluster":{"paced":true,"times":{"forward_ms":100}},"stop":{"steps":16}})",
            {}});
        engine.send(PauseRun{});
        QVERIFY(engine.until([&] { return !engine.worlds.empty(); }));
        while (engine.steps < 4) {
            const int before = engine.steps;
            engine.send(StepRun{});
            QVERIFY(engine.until([&] { return engine.steps > before; }));
        }
        const pid_t process = engine.placed.back().processes.at(1);
        ::kill(process, SIGSTOP);
        engine.send(ResumeRun{});
        QTest::qSleep(2800);
        ::kill(process, SIGCONT);
        QVERIFY(engine.until([&] { return !engine.ends.empty(); }));
        const QJsonValue found = reportOf(engine.ends.back())["bottleneck"];
        // On a busy computer, the worker may stay silent until it counts as lost.
        QVERIFY2(found["text"].toString().contains(
                     QRegularExpression("Worker 1 was frozen for|Recovery .* worker-1 was lost")),
                 qPrintable(found["text"].toString()));
    }
};

RONDO_TEST(TestComeAndGo)

}  // namespace tst_come_and_go

#include "tst_come_and_go.moc"

// Every preset, shortened, in every way of running it.
#include <set>
#include <tuple>

#include "engine/settings/validate.h"
#include "tests/support/exhaustive.h"
#include "tests/support/programs/engine_program.h"
#include "tests/support/test_main.h"

namespace tst_every_preset {

using namespace rondo;
using namespace rondo::test;

namespace {

constexpr int kMachines = 8;

struct Way {
    RunOn runOn;
    const char* name;
};
constexpr Way kWays[]{{RunOn::Virtual, "virtual"},
                      {RunOn::Threads, "threads"},
                      {RunOn::Processes, "processes"},
                      {RunOn::Lab, "lab"},
                      {RunOn::Gloo, "gloo"}};

/// A few steps over few samples; instead of a folder of images, generated ones.
RunSpec shortened(RunSpec spec) {
    if (std::holds_alternative<IdxData>(spec.data)) spec.data = DigitsData{};
    const std::int64_t least = clientsOf(spec) ? clientsOf(spec)->clients : 0;  // a sample for each
    std::visit(
        [&](auto& data) {
            data.train = std::min(data.train, std::max<std::int64_t>(least, 400));
            if constexpr (std::is_integral_v<decltype(data.test)>)
                data.test = std::min<std::int64_t>(data.test, 50);
        },
        spec.data);
    spec.stop = {};
    if (clientsOf(spec))
        spec.stop.rounds = 2;
    else
        spec.stop.steps = spec.weights.modelled ? 1 : 3;
    if (auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm)) federated->localEpochs = 1;
    spec.evaluateEvery = 0;
    return spec;
}

/// The same settings elsewhere, without what only a modelled cluster has.
RunSpec elsewhere(RunSpec spec, RunOn runOn) {
    spec.runOn = runOn;
    if (runOn != RunOn::Virtual) spec.cluster.times = {};
    return spec;
}

bool isAsync(const RunSpec& spec) {
    const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    return server && server->mode == ServerMode::Async;
}

}  // namespace

class TestEveryPreset : public QObject {
    Q_OBJECT
    /// Workers that a run starts itself take a second, so not every preset is run over them: over Gloo one
    /// for each algorithm, compression and schedule; over processes, whose messages are those of a room's
    /// machines, one for each algorithm.
    bool isNew(const RunSpec& spec) {
        if (spec.runOn != RunOn::Processes && spec.runOn != RunOn::Gloo) return true;
        bool isNew = seen_.emplace(spec.runOn, "algorithm", spec.algorithm.index()).second;
        if (spec.runOn == RunOn::Processes) return isNew;
        isNew |= seen_.emplace(spec.runOn, "compression", spec.compression.index()).second;
        if (const StagesSpec* stages = stagesOf(spec))
            isNew |= seen_.emplace(spec.runOn, "schedule", static_cast<std::size_t>(stages->schedule)).second;
        return isNew;
    }

    std::unique_ptr<Engine> engine_;
    std::vector<std::unique_ptr<Machine>> machines_;
    std::set<std::tuple<RunOn, std::string, std::size_t>> seen_;

  private Q_SLOTS:
    void initTestCase() {
        engine_ = std::make_unique<Engine>();
        const RoomChanged room = engine_->roomAfter(OpenRoom{.listen = "127.0.0.1:0"});
        QVERIFY2(room.open, room.detail.c_str());
        for (int desk = 0; desk < kMachines; ++desk)
            machines_.push_back(std::make_unique<Machine>(room, QString("desk-%1").arg(desk)));
        for (int desk = 0; desk < kMachines; ++desk)
            QVERIFY(engine_->untilReady("desk-" + std::to_string(desk)));
    }
    void cleanupTestCase() {
        QCOMPARE(engine_->leave(), 0);
        machines_.clear();
        engine_.reset();
    }

    void preset_learnsTheSameWeightsInEveryWayOfRunningIt_data() {
        QTest::addColumn<QString>("file");
        // Of presets alike, isNew() takes the first one: that with the fewest workers.
        std::set<std::pair<std::int64_t, QString>> files;
        for (const QString& file : QDir(kRuns).entryList({"*.json"})) {
            if (file == "presets.json") continue;
            const auto preset = loadRunSpec((kRuns + file).toStdString());
            files.emplace(preset.ok() ? preset->workers : 0, file);
        }
        for (const auto& [workers, file] : files) QTest::newRow(qPrintable(file)) << file;
    }
    void preset_learnsTheSameWeightsInEveryWayOfRunningIt() {
        SKIP_UNLESS_ROW("phones.json", "pipeline-gpipe.json", "break-send-first.json");
        QFETCH(QString, file);
        const auto preset = loadRunSpec((kRuns + file).toStdString());
        QVERIFY2(preset.ok(), preset.ok() ? "" : preset.error().c_str());
        if (serves(*preset)) QSKIP("It learns nothing.");
        const RunSpec small = shortened(*preset);
        const auto* allReduce = std::get_if<AllReduceAlgorithm>(&small.algorithm);
        const bool deadlock = allReduce && allReduce->collective == Collective::SendFirst;

        QJsonObject first;
        for (const Way& way : kWays) {
            const RunSpec spec = elsewhere(small, way.runOn);
            if (!validate(spec).empty() || (way.runOn == RunOn::Lab && spec.workers > kMachines)) continue;
            if (!isNew(spec) && way.runOn != preset->runOn) continue;  // some presets have only their own way
            const RunEnded end = engine_->run(spec);
            const QJsonObject report = reportOf(end);
            const QString what =
                QString("%1: %2 %3").arg(way.name, report["status"].toString(), report["error"].toString());
            if (deadlock) {
                QVERIFY2(end.state == RunState::Failed, qPrintable(what));
                return;
            }
            QVERIFY2(end.state == RunState::Finished, qPrintable(what));
            if (first.isEmpty()) {
                first = report;
                QVERIFY2(report["steps"].toInt() > 0, qPrintable(what));
                QVERIFY2(small.weights.modelled || report["update_l2"].toDouble() > 0, qPrintable(what));
                continue;
            }
            QCOMPARE(report["steps"], first["steps"]);
            QCOMPARE(report["traffic"].toObject()["payload_bytes"],
                     first["traffic"].toObject()["payload_bytes"]);
            if (isAsync(spec)) continue;  // its weights depend on the order in which gradients arrive
            // Gloo sums in another order, and measured speeds divide the batch differently.
            if (way.runOn == RunOn::Gloo || spec.batchSplit == BatchSplit::Speed) {
                const double norm = first["weights_l2"].toDouble();
                QVERIFY2(std::abs(report["weights_l2"].toDouble() - norm) < 1e-5 * norm, qPrintable(what));
            } else {
                QVERIFY2(report["weights_sha256"] == first["weights_sha256"],
                         qPrintable(what + ": other weights"));
            }
        }
        QVERIFY2(!first.isEmpty(), "there is no way to run it");
    }
};

RONDO_TEST(TestEveryPreset)

}  // namespace tst_every_preset

#include "tst_every_preset.moc"

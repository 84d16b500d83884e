// A federated run that resumes from a checkpoint equals the run that never stopped, and remembers the privacy
// that it has spent.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>

#include "engine/algorithms/privacy/privacy_accountant.h"
#include "engine/training/checkpoint/federated_state.h"
#include "tests/support/places.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_federated_checkpoints {

using namespace rondo;
using namespace rondo::test;

namespace {

namespace json = boost::json;
using Saved = std::shared_ptr<const Checkpoint>;

/// Eight rounds of ten clients, with `changes` to the top-level settings.
RunSpec settings(const std::string& changes) {
    json::object all = json::parse(R"({
        "seed": 7, "run_on": "simulated", "workers": 2, "batch": 10, "evaluate_every": 2, "stop": {"rounds": 8},
        "data": {"kind": "moons", "train": 200, "test": 50}, "model": {"kind": "mlp", "hidden": [8]},
        "optimizer": {"kind": "sgd", "learning_rate": 0.1}})")
                           .as_object();
    json::object algorithm{{"kind", "federated"}, {"clients", 10}, {"fraction", 0.5}};
    const json::value parsed = json::parse("{" + changes + "}");
    for (const auto& [key, value] : parsed.as_object()) all[key] = value;
    if (all.contains("algorithm"))
        for (const auto& [key, value] : all["algorithm"].as_object()) algorithm[key] = value;
    all["algorithm"] = algorithm;
    auto spec = parseRunSpec(json::serialize(all));
    if (!spec) qFatal("%s", spec.error().c_str());
    return *spec;
}

const std::string kDevices = R"("cluster": {"devices": [
    {"kind": "phone", "down_mbit_per_s": 0.001, "available": 0.7, "dropout": 0.1, "broken": 0.1},
    {"kind": "phone", "down_mbit_per_s": 0.01, "joules_per_mb": 1000, "battery_joules": 1.2}]})";
const std::string kRemembering =
    R"("algorithm": {"correction": "scaffold", "server": {"kind": "adam"}}, "compression": {"kind": "top_k", "density": 0.2})";

std::string noise(const std::string& more) {
    return R"("privacy": {"kind": "dp", "delta": 1e-5, )" + more + "}";
}

RunSpec upTo(RunSpec spec, std::int64_t rounds) {
    spec.stop = {.rounds = rounds};
    return spec;
}
RunSpec on(RunSpec spec, RunOn runOn, std::int64_t workers) {
    spec.runOn = runOn;
    spec.workers = workers;
    return spec;
}

Report run(const RunSpec& spec, TrainingOptions options = {}) {
    if (ranksAreProcesses(spec)) return Coordinated(spec).train(options).report;
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    NullSink sink;
    options.source = dataOnce;
    return runTraining(spec, control, sink, options).report;
}

/// The report without what depends on real time or on the workers.
std::string comparable(Report report) {
    report.signs.resumed = false;
    report.signs.resumedWithChanges = false;  // the number of workers changes
    json::object all = toJson(report);
    for (const char* name : {"wall_seconds", "phases", "bottleneck", "verdict", "spec", "predicted"})
        all.erase(name);
    all.erase("notices");  // a private run that resumes is reminded of its earlier rounds
    all.erase("memory");   // it has an entry for each worker, and their number differs
    if (all.contains("compression") && all["compression"].is_object())
        all["compression"].as_object().erase("error");
    return json::serialize(all);
}

/// The slow obvious composition: adds the divergences of rounds at each whole order.
double composed(const PrivacyHistory& periods) {
    double epsilon = std::numeric_limits<double>::infinity();
    for (int tenths = 11; tenths < 640; tenths += tenths < 110 ? 1 : 10) {
        const double a = tenths / 10.0;
        double rdp = 0;
        for (const auto& [rounds, rate, multiplier] : periods)
            rdp += static_cast<double>(rounds) * computeRdp(rate, multiplier, a);
        epsilon = std::min(epsilon, rdp + std::log1p(-1 / a) - std::log(1e-5 * a) / (a - 1));
    }
    return epsilon;
}

}  // namespace

class TestFederatedCheckpoints : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

    std::string file() const { return folder_.filePath("checkpoint.safetensors").toStdString(); }
    Saved saved() const {
        auto read = readCheckpoint(file());
        if (!read) qFatal("%s", read.error().c_str());
        return std::make_shared<const Checkpoint>(*std::move(read));
    }
    Saved after(const RunSpec& spec, std::int64_t rounds, Saved resume = nullptr) const {
        std::filesystem::remove(file());
        run(upTo(spec, rounds), {.checkpoints = {.file = file()}, .resume = std::move(resume)});
        return saved();
    }
    static QString refusal(const RunSpec& spec, const Saved& checkpoint) {
        try {
            run(spec, {.resume = checkpoint});
        } catch (const BadInput& problem) {
            return problem.what();
        }
        return {};
    }

  private Q_SLOTS:
    void storedSample_resumes() {
        const auto sample = std::make_shared<const Checkpoint>(
            readCheckpoint(sourcePath("tests/training/federated-1.safetensors")).value());
        const RunSpec longer = upTo(sample->spec, 6);
        const Report resumed = run(longer, {.resume = sample}), whole = run(longer);
        compareClosely(resumed.seconds, whole.seconds, 1e-7, "seconds");  // its server's link was infinite
        QVERIFY(std::abs(*resumed.weightsL2 - *whole.weightsL2) <
                1e-3);  // another processor rounds differently
    }

    void resumedRun_equalsTheWholeOne_data() {
        QTest::addColumn<QString>("changes");
        const auto row = [](const char* name, const std::string& changes) {
            QTest::newRow(name) << QString::fromStdString(changes);
        };
        row("momentum", R"("algorithm": {"server": {"kind": "momentum"}})");
        row("adagrad, fednova", R"("algorithm": {"server": {"kind": "adagrad"}, "correction": "fednova"})");
        row("yogi, devices", R"("algorithm": {"server": {"kind": "yogi"}}, )" + kDevices);
        row("adam, scaffold, error feedback", kRemembering);
        row("fedsgd, adam", R"("algorithm": {"kind": "large_batch"}, "optimizer": {"kind": "adam"},
                               "compression": {"kind": "quantize"})");
        row("fedsgd, dgc",
            R"("algorithm": {"kind": "large_batch"}, "compression": {"kind": "dgc", "density": 0.2})");
        row("fedbuff, scaffold", R"("algorithm": {"buffer": 2, "correction": "scaffold"}, )" + kDevices);
        row("late updates", R"("algorithm": {"deadline_seconds": 1, "late_updates": "accept"}, )" + kDevices);
        row("attack, defence",
            R"("attack": {"kind": "sign_flip", "fraction": 0.1}, "defence": {"kind": "krum"},
                                  "algorithm": {"fraction": 1})");
        row("secure aggregation", R"("privacy": {"kind": "secure_aggregation"})");
        row("differential privacy", noise(R"("added_by": "clients", "secure_aggregation": true)"));
        row("batch norm",
            R"("data": {"kind": "digits", "train": 20, "test": 4}, "algorithm": {"fraction": 0.2},
                             "model": {"kind": "lenet", "norm": "batch"})");
        row("faults", R"("algorithm": {"buffer": 2}, "faults": [
            {"kind": "kill", "worker": 0, "at_step": 2}, {"kind": "slow", "worker": 1, "at_step": 1, "for_seconds": 4},
            {"kind": "restart", "worker": 2, "at_second": 0.5, "for_seconds": 3}, {"kind": "kill", "worker": 3, "at_step": 5},
            {"kind": "cut_link", "worker": 4, "at_step": 6, "for_seconds": 9}], )" +
                          kDevices);
    }
    void resumedRun_equalsTheWholeOne() {
        QFETCH(QString, changes);
        const RunSpec spec = settings(changes.toStdString());
        // The request arrives while the workers race from round 3 into round 4.
        RunControl control(3, true);
        RunLog log;
        log.onStep = [&](std::int32_t step) {
            if (step == 2) control.saveCheckpoint(file());
        };
        std::filesystem::remove(file());
        const Report whole =
            runTraining(on(spec, RunOn::Virtual, 3), control, log, {.source = dataOnce}).report;
        QCOMPARE(whole.error, std::string());
        QCOMPARE(whole.rounds, 8);
        const Saved middle = saved();
        QVERIFY(middle->stepsDone < 8);
        QCOMPARE(comparable(run(on(spec, RunOn::Virtual, 3), {.resume = middle})), comparable(whole));
        const Saved twice = after(on(spec, RunOn::Virtual, 1), 5, after(spec, 1));
        QCOMPARE(comparable(run(on(spec, RunOn::Virtual, 4), {.resume = twice})), comparable(whole));
    }

    void clientState_movesBetweenWaysOfRunning() {
        const RunSpec spec = settings(kRemembering);
        const Report whole = run(spec);
        const Saved first = after(on(spec, RunOn::Processes, 3), 2);
        const Saved second = after(on(spec, RunOn::Threads, 2), 4, first);
        std::filesystem::remove(file());
        Coordinated last(on(spec, RunOn::Processes, 2));
        last.sink.onStep = [&](std::int32_t step) {
            if (step == 4) last.control.saveCheckpoint(file());
        };
        for (const Report& report : {last.train({.resume = second}).report, run(spec, {.resume = saved()})}) {
            QCOMPARE(report.weightsSha256, whole.weightsSha256);
            QCOMPARE(report.traffic.payloadBytes, whole.traffic.payloadBytes);
            QCOMPARE(report.history.back().payloadBytes, whole.history.back().payloadBytes);
        }
    }

    void stateOfPrivateData_staysOnItsMachine() {
        const RunSpec spec = on(settings(kRemembering), RunOn::Lab, 2);
        Coordinated(upTo(spec, 4), {dataOnce(spec, {})}).train({.checkpoints = {.file = file()}});
        QVERIFY(!readMemories(saved()->states.of(Rank{0}), kSavedMemories, 10));
        Coordinated resumed(spec, {dataOnce(spec, {})});
        QCOMPARE(resumed.train({.resume = saved()}).report.status, RunState::Finished);
        QVERIFY(resumed.sink.hasNotice("Control variates and error feedback restart from zero"));
    }

    void size_doesNotGrowWithIdleClients() {
        const auto bytes = [&](const std::string& clients) {
            after(settings(R"("data": {"kind": "moons", "train": 2000, "test": 50},
                              "algorithm": {"correction": "scaffold", )" +
                           clients + "}"),
                  1);
            return static_cast<double>(std::filesystem::file_size(file()));
        };
        QVERIFY(bytes(R"("clients": 1000, "fraction": 0.005)") < 1.05 * bytes(R"("clients": 10)"));
    }

    void otherSettings_canBeTurnedOnAndOff() {
        const RunSpec plain = settings(""), scaffold = settings(R"("algorithm": {"correction": "scaffold"})");
        QCOMPARE(run(scaffold, {.resume = after(plain, 3)}).status, RunState::Finished);
        QCOMPARE(run(plain, {.resume = after(scaffold, 3)}).status, RunState::Finished);
        QVERIFY(refusal(settings(R"("algorithm": {"clients": 20})"), saved()).contains("20, expected 10"));
        QVERIFY(refusal(plain, after(settings(R"("algorithm": {"buffer": 2})"), 3)).contains("in flight"));
    }

    void otherNoiseAndSampling_compose() {
        const Saved first = after(settings(noise(R"("noise_multiplier": 1)")), 3);
        const RunSpec second =
            settings(R"("algorithm": {"fraction": 0.2}, )" + noise(R"("noise_multiplier": 2)"));
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Processes}) {
            const Report report = run(on(second, runOn, 2), {.resume = first});
            compareClosely(*report.epsilon, composed({{3, 0.5, 1}, {5, 0.2, 2}}), 1e-9, "epsilon");
            QCOMPARE(report.history.back().epsilon, report.epsilon);
            compareClosely(*report.history.front().epsilon, composed({{2, 0.5, 1}}), 1e-9, "before");
            compareClosely(report.predicted.at("epsilon").to_number<double>(), *report.epsilon, 1e-9,
                           "predicted");
        }
    }

    void budget_includesWhatWasSpent() {
        const Saved first = after(settings(noise(R"("noise_multiplier": 1)")), 3);
        const double budget = composed({{3, 0.5, 1}, {2, 0.5, 2}}) + 1e-3;
        const RunSpec limited =
            settings(noise(R"("noise_multiplier": 2, "max_epsilon": )" + std::to_string(budget)));
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Processes}) {
            const Report report = run(on(limited, runOn, 2), {.resume = first});
            QCOMPARE(report.status, RunState::Finished);
            QCOMPARE(report.rounds, 5);
        }
        QVERIFY(refusal(settings(noise(R"("noise_multiplier": 9, "max_epsilon": 2)")), first)
                    .contains("already spent"));
    }

    void roundsWithoutNoise_endTheGuarantee() {
        const RunSpec plain = settings(""), noisy = settings(noise(R"("noise_multiplier": 1)"));
        const Saved first = after(noisy, 2);
        const Report off = run(plain, {.resume = first});
        QVERIFY(!off.epsilon && !off.history.back().epsilon && !toJson(off).contains("privacy"));
        const Saved gap = after(noisy, 6, after(plain, 4, first));
        const Report again = run(noisy, {.resume = gap});
        QVERIFY(std::isinf(*again.epsilon) && std::isinf(*again.history.back().epsilon));
        QVERIFY(toJson(again).at("privacy").at("trust").as_string().starts_with("There is no"));
        QVERIFY(refusal(settings(noise(R"("max_epsilon": 100)")), gap).contains("no limit can be met"));
        QVERIFY(refusal(settings(noise(R"("added_by": "clients")")), first).contains("privacy.added_by"));
    }

    void secureNoise_isNeverRepeated() {
        const RunSpec secure = settings(noise(R"("secure_mode": true)"));
        const Saved first = after(secure, 7);
        const Report one = run(secure, {.resume = first});
        QVERIFY(one.weightsSha256 != run(secure, {.resume = first}).weightsSha256);
        QCOMPARE(one.secureRounds, 8);
        QVERIFY(std::isfinite(one.epsilon.value()));
        const Saved seeded = after(settings(noise(R"("secure_mode": false)")), 2);
        QVERIFY(std::isinf(run(secure, {.resume = seeded}).epsilon.value()));
    }

    void damagedState_isRefused() {
        const RunSpec spec = settings(R"("algorithm": {"buffer": 2})");
        const Saved good = after(spec, 3);
        const auto refusalAfter = [&](const std::function<void(FederatedState&)>& damage) {
            Checkpoint checkpoint = *good;
            RankState& server = checkpoint.states.own.back();
            FederatedState state = *readFederatedState(server, 10);
            damage(state);
            std::erase_if(server.floats, [](const auto& entry) { return entry.first == kFederatedState; });
            saveFederatedState(state, server);
            return refusal(spec, std::make_shared<const Checkpoint>(checkpoint));
        };
        QCOMPARE(refusalAfter([](FederatedState&) {}), QString());
        QVERIFY(refusalAfter([](FederatedState& s) { s.privacy.clear(); }).contains("privacy history"));
        QVERIFY(refusalAfter([](FederatedState& s) { s.clients[10]; }).contains("does not exist"));
        QVERIFY(refusalAfter([](FederatedState& s) {
                    s.rounds.inFlight.clear();
                }).contains("without its update"));
        QVERIFY(refusalAfter([](FederatedState& s) {
                    s.rounds.inFlight.begin()->second.update.values.pop_back();
                }).contains("expected"));
    }
};

RONDO_TEST(TestFederatedCheckpoints)

}  // namespace tst_federated_checkpoints

#include "tst_federated_checkpoints.moc"

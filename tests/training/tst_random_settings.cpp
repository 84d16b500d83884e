// What must hold for every run, whichever features meet in it. Each setting has a row in which it meets
// random others. RONDO_SEED draws other combinations.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/serialize.hpp>

#include "engine/spec/link_sharing.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "tests/support/every_setting.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/runs/promised_keys.h"
#include "tests/support/runs/setting_drawer.h"
#include "tests/support/test_main.h"

namespace tst_random_settings {

using namespace rondo;
using namespace rondo::test;
using Focus = SettingDrawer::Focus;

/// The test chooses these settings itself, or they need files, real links, a serving run, a large model or a
/// list of a certain length.
const std::set<std::string> kFixed{"origin",
                                   "task",
                                   "run_on",
                                   "stop.*",
                                   "data",
                                   "data.train",
                                   "data.test",
                                   "data.share_samples",
                                   "device",  // tests/gpu crosses it with the others
                                   "model",
                                   "distill.*",
                                   "requests.*",
                                   "serving",
                                   "serving.*",
                                   "cluster.gpu.*",
                                   "cluster.shaped",
                                   "cluster.paced",
                                   "cluster.times.layers",
                                   "cluster.times.layers.*",
                                   "split.missing"};

bool canBeDrawn(const SettingWords& setting) {
    const std::set<std::string> types{"object", "string", "file", "folder", "list of strings"};
    const auto fixesIt = [&](const std::string& path) {
        return path == setting.path ||
               (path.ends_with('*') && setting.path.starts_with(path.substr(0, path.size() - 1)));
    };
    const auto isOtherKind = [](const std::string& kind) {
        if (kind.starts_with("data.")) return !kind.ends_with(": digits");
        if (kind.starts_with("model.")) return !kind.ends_with(": layers");
        return kind.ends_with(": large_model");
    };
    return !types.contains(setting.type) && std::ranges::none_of(kFixed, fixesIt) &&
           std::ranges::none_of(setting.under, isOtherKind);
}

/// Every setting that can be drawn, by the name of its row. If it has named values, `tests/run --all` has a
/// row for each, and the default depth for the last, which is the newest.
std::map<std::string, Focus> everyFocus() {
    const std::set<std::string> needMore{"algorithm=large_model", "algorithm.schedule=manual",
                                         "split=column"};
    std::map<std::string, Focus> all;
    for (const SettingWords& setting : everySetting()) {
        if (!canBeDrawn(setting)) continue;
        if (setting.choices.empty()) all[setting.path] = {setting.path};
        for (auto choice = setting.choices.rbegin(); choice != setting.choices.rend(); ++choice) {
            const std::string name = setting.path + '=' + *choice;
            if (needMore.contains(name)) continue;
            all[name] = {setting.path, *choice};
            if (!exhaustive()) break;
        }
    }
    return all;
}

/// Smooth layers (see smooth()), so that equivalent strategies stay within rounding of each other.
LayersModel drawLayers(RandomRuns& random) {
    std::vector<std::string> layers;
    const auto add = [&](double probability, std::initializer_list<const char*> words) {
        if (random.chance(probability)) layers.insert(layers.end(), words.begin(), words.end());
    };
    const double batchNorm = random.oneOf({0.0, 0.0, 0.4});
    add(0.5, {"conv 2 7x7 stride 7", "tanh"});
    if (layers.empty()) layers = {"avgpool 4"};
    for (int block = random.oneOf({2, 2, 5}); block > 0; --block) {
        add(1, {random.oneOf({"linear 8", "linear 8", "linear 8 no bias"})});
        add(batchNorm, {"norm batch"});
        add(0.1, {"norm layer"});
        add(1, {random.oneOf({"gelu", "tanh"})});
        add(0.15, {"dropout 0.2"});
        add(0.1, {"branch", "linear 12", "tanh", "linear 8", "add"});
    }
    return {layers};
}

/// A few steps, with an epoch's last, smaller batch among them. Empty if no valid run has the focus.
std::optional<RunSpec> drawRun(RandomRuns& random, const Focus& focus) {
    // Once the focus is drawn, it stays, and so do the kinds that have it.
    std::set<std::string> settled = kFixed;
    for (std::size_t end = 0; end != std::string::npos;) {
        end = focus.path.find('.', end + 1);
        settled.insert(focus.path.substr(0, end));
    }
    const auto change = [&](RunSpec& spec, const Focus& wanted) {
        RunSpec changed = spec;
        SettingDrawer drawer(random, wanted.path.empty() ? settled : kFixed, wanted);
        changed.describe(drawer);
        for (int number = 0; SiteSpec & site : changed.cluster.sites)
            site.name = "site " + std::to_string(number++);
        if (!changed.cluster.sites.empty()) changed.cluster.link.sharing = LinkSharing::Fair;
        changed.stop = clientsOf(changed) ? StopSpec{.rounds = 3} : StopSpec{.steps = 6};
        // Otherwise the length of a cosine schedule would change with that of a run that is interrupted.
        if (changed.rateSchedule.kind == RateSchedule::Cosine && !changed.rateSchedule.decaySteps)
            return false;
        if (!(drawer.reachedFocus() || wanted.path.empty()) || !validate(changed).empty()) return false;
        spec = changed;
        return true;
    };
    for (int base = 0; base < 2000; ++base) {
        RunSpec spec = random.run(static_cast<int>(random.below(RandomRuns::kAlgorithms)));
        spec.data = DigitsData{.train = 101, .test = 16};
        spec.model = drawLayers(random);
        if (focus.path == "model.output") {  // A single output needs two classes.
            spec.data = MoonsData{.train = 101, .test = 16};
            spec.model = LayersModel{{"linear 8", "tanh", "linear 8", "tanh", "linear 8", "tanh"}};
        }
        spec.cluster.deviceGflops = random.logUniform(0.001, 1);
        for (int attempt = 0; attempt < 10; ++attempt) {
            if (!change(spec, focus)) continue;
            for (int other = 0; other < 12; ++other) change(spec, {});
            return spec;
        }
    }
    return std::nullopt;
}

bool hasBatchNorm(const RunSpec& spec) {
    return std::ranges::count(std::get<LayersModel>(spec.model).layers, "norm batch") > 0;
}

/// True if the settings ask for a deadlock, or may take away a worker, a link or all clients for good.
bool mayFail(const RunSpec& spec) {
    const auto lasts = [](const FaultSpec& fault) {
        return fault.kind == FaultKind::Kill || (fault.kind == FaultKind::CutLink && !fault.forSeconds);
    };
    const auto hasBattery = [](const auto& device) { return device.batteryJoules.has_value(); };
    return traitsOf(spec).collective == Collective::SendFirst || std::ranges::any_of(spec.faults, lasts) ||
           std::ranges::any_of(spec.cluster.devices, hasBattery);
}

/// True if times decide neither the order of the updates nor who takes part.
bool hasFixedOrder(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.synchrony != Synchrony::Synchronous || traits.skipsSteps()) return false;
    if (!traits.hasClients()) return true;
    return spec.faults.empty() && spec.cluster.devices.empty() && traits.updateBuffer == 0 &&
           !clientsOf(spec)->deadline;
}

/// The same run on threads, which have neither a cluster nor its faults. Empty if its weights may differ.
std::optional<RunSpec> onThreads(RunSpec spec) {
    if (!hasFixedOrder(spec) || spec.batchSplit == BatchSplit::Speed) return std::nullopt;
    if (traitsOf(spec).collective == Collective::Auto) return std::nullopt;
    spec.runOn = RunOn::Threads;
    spec.cluster = {.groups = {.size = spec.cluster.groups.size}, .sites = spec.cluster.sites};
    spec.faults.clear();
    return spec;
}

/// The plainest strategy that computes the same updates, if the manual names one: a single worker, or a ring
/// if the replicas have their own samples or batch statistics.
std::optional<RunSpec> plainEquivalent(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const StagesSpec* stages = stagesOf(spec);
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    const bool averagesGradients = hasFixedOrder(spec) && traits.replicasAgree && traits.flushes &&
                                   !traits.hasClients() && (!allReduce || allReduce->average);
    const bool changesGradients = spec.compression != CompressionSpec{} || spec.attack != AttackSpec{} ||
                                  spec.defence != DefenceSpec{} || (stages && stages->freezeLayers > 0);
    if (!averagesGradients || changesGradients || spec.weights.modelled) return std::nullopt;
    // A pipeline's replicas average their running statistics, whereas a ring adopts those of worker 0.
    const bool hasOtherStatistics = spec.batchSplit == BatchSplit::Speed || (stages && traits.mesh.data > 1);
    // Normalising two or three samples amplifies rounding a thousandfold.
    const std::int64_t passes = stages ? stages->microBatches : spec.accumulation;
    const bool hasTinyBatches = spec.batch < 4 * passes || spec.quantitySkew > 0;
    if (hasBatchNorm(spec) && (hasOtherStatistics || hasTinyBatches)) return std::nullopt;

    // A bias before batch normalisation has only rounding errors as its gradient, and Adam scales them up.
    const auto& layers = std::get<LayersModel>(spec.model).layers;
    const std::vector<std::string> biasAndNorm{"linear 8", "norm batch"};
    if (std::holds_alternative<AdamOptimizer>(spec.optimizer) &&
        !std::ranges::search(layers, biasAndNorm).empty())
        return std::nullopt;

    RunSpec plain = spec;
    plain.faults.clear();
    plain.batchSplit = BatchSplit::Equal;
    if (!hasBatchNorm(spec) && !workersOwnSamples(spec) && !std::holds_alternative<SameSplit>(spec.split)) {
        plain.accumulation = 1;
        return unsplit(plain);
    }
    if (stages) plain.accumulation = stages->microBatches;
    plain.algorithm = AllReduceAlgorithm{};
    plain.workers = traits.mesh.data;
    plain.cluster = {};
    return plain;
}

/// In other runs, the manual allows the time to differ by a fraction of a step.
bool timesResumeExactly(const RunSpec& spec) {
    if (const StagesSpec* stages = stagesOf(spec); stages && stages->freezeLayers + spec.weights.frozen > 0)
        return false;
    const ClusterSpec& cluster = spec.cluster;
    return cluster.link.jitterUs == 0 && cluster.link.sharing == LinkSharing::Fifo &&
           cluster.overrides.empty() && cluster.groups.size == 0 &&
           !std::holds_alternative<HybridAlgorithm>(spec.algorithm);
}

Report trainWith(const RunSpec& spec, TrainingOptions options) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    NullSink sink;
    options.source = dataOnce;
    return runTraining(spec, control, sink, options).report;
}

class TestRandomSettings final : public QObject {
    Q_OBJECT
    const PromisedKeys promised_;
    const std::map<std::string, Focus> focuses_ = everyFocus();
    QStringList problems_;

    void requireEqual(const char* what, const boost::json::value& a, const boost::json::value& b,
                      std::initializer_list<const char*> pointers) {
        for (const char* pointer : pointers) {
            const auto textIn = [&](const boost::json::value& report) {
                boost::json::error_code missing;
                const auto* value = report.find_pointer(pointer, missing);
                return QString::fromStdString(value ? boost::json::serialize(*value) : "nothing");
            };
            if (textIn(a) != textIn(b))
                problems_ << QString("%1: %2 is %3 instead of %4")
                                 .arg(what, pointer, textIn(b).left(200), textIn(a).left(200));
        }
    }
    /// False if the run failed, so that nothing else can be checked.
    bool checkReport(const Report& report) {
        const RunSpec& spec = report.spec;
        if (report.status != RunState::Finished) {
            if (!mayFail(spec)) problems_ << "failed: " + QString::fromStdString(report.error);
            return false;
        }
        const boost::json::value json = toJson(report);
        for (const QString& key : promised_.missingFrom(json, spec)) problems_ << "the report lacks " + key;
        const bool sizesVary = std::holds_alternative<DgcCompression>(spec.compression) ||
                               std::holds_alternative<DifferentialPrivacySpec>(spec.privacy);
        if (hasFixedOrder(spec) && !sizesVary && traitsOf(spec).taskFailure.value_or(0) == 0)
            requireEqual("predicted", json, report.predicted,
                         {"/traffic/payload_bytes", "/traffic/messages"});
        return true;
    }
    void checkThreads(const Report& simulated) {
        auto spec = onThreads(simulated.spec);
        if (!spec || !validate(*spec).empty()) return;
        // Several threads round differently, so they only have to repeat their own bits.
        if (spec->workerThreads != 1) {
            const Report several = train(*spec).report;
            if (checkReport(several))
                requireEqual("with several threads", toJson(several), toJson(train(*spec).report),
                             {"/weights_sha256"});
            spec->workerThreads = 1;
        }
        const Report threads = train(*spec).report;
        if (!checkReport(threads)) return;
        // A split by time follows the cluster, which threads do not have, and the rounding follows the split.
        const StagesSpec* stages = stagesOf(*spec);
        RunSpec alike = *spec;
        alike.runOn = RunOn::Virtual;
        const Report expected = stages && stages->cut == CutBy::Time ? train(alike).report : simulated;
        requireEqual("on threads", toJson(expected), toJson(threads), {"/weights_sha256", "/steps"});
    }
    void checkEquivalent(const TrainingResult& run) {
        const auto plain = plainEquivalent(run.report.spec);
        if (!plain || !validate(*plain).empty()) return;
        const double distance = apart(run.weights, train(*plain).weights);
        if (!(distance <= 1e-3 * run.report.updateL2.value_or(0) + 1e-6))
            problems_ << QString("the plain strategy's weights differ by %1").arg(distance);
    }
    void checkResuming(const Report& whole, RandomRuns& random) {
        const QTemporaryDir folder;
        TrainingOptions saving, resuming;
        saving.checkpoints.file = folder.filePath("run.safetensors").toStdString();
        RunSpec beginning = whole.spec;
        std::optional<std::int64_t>& length =
            beginning.stop.steps ? beginning.stop.steps : beginning.stop.rounds;
        length = 1 + random.below(length.value_or(2) - 1);
        QCOMPARE(trainWith(beginning, saving).status, RunState::Finished);
        // Local SGD can end before it misses a killed worker. No step then has the state of every rank.
        const bool mayLackRank =
            std::holds_alternative<LocalSgdAlgorithm>(beginning.algorithm) && mayFail(beginning);
        if (mayLackRank && !std::filesystem::exists(saving.checkpoints.file)) return;
        resuming.resume =
            std::make_shared<const Checkpoint>(valueOrThrow(readCheckpoint(saving.checkpoints.file)));
        const Report resumed = trainWith(whole.spec, resuming);
        requireEqual(
            "resumed", toJson(whole), toJson(resumed),
            {"/status", "/weights_sha256", "/steps", "/test_loss", "/epsilon", "/staleness", "/clients"});
        // PipeDream repeats the forward passes that were under way.
        if (!traitsOf(whole.spec).flushes) return;
        requireEqual("resumed", toJson(whole), toJson(resumed), {"/traffic"});
        if (timesResumeExactly(whole.spec))
            requireEqual("resumed", toJson(whole), toJson(resumed), {"/seconds", "/slowest_step_seconds"});
        else if (std::abs(resumed.seconds - whole.seconds) > whole.slowestStepSeconds.value_or(0))
            problems_ << "resumed: the time differs by more than a step";
    }
    /// Draws again if the settings are refused once the data is known, as when a client gets no samples.
    static std::optional<TrainingResult> trainDrawn(RandomRuns& random, const Focus& focus) {
        for (int attempt = 0; attempt < 10; ++attempt) {
            const std::optional<RunSpec> spec = drawRun(random, focus);
            if (!spec) break;
            try {
                return train(*spec);
            } catch (const BadInput& refusal) {
                qInfo("Refused: %s", refusal.what());
            }
        }
        return std::nullopt;
    }
    void check(const TrainingResult& run, RandomRuns& random) {
        if (!checkReport(run.report)) return;
        const auto* noise = std::get_if<DifferentialPrivacySpec>(&run.report.spec.privacy);
        if (noise && noise->secure == true) return;  // Its noise does not come from the seed.
        checkThreads(run.report);
        checkEquivalent(run);
        checkResuming(run.report, random);
    }

  private Q_SLOTS:
    void initTestCase() { QVERIFY(promised_.size() > 200 && focuses_.size() > 100); }
    void init() { problems_.clear(); }

    void everySetting_keepsThePromises_data() {
        QTest::addColumn<int>("seed");
        // A row keeps its seed when settings are added.
        const auto base = static_cast<std::uint64_t>(chosenSeed().value_or(0));
        for (const auto& [name, focus] : focuses_)
            QTest::newRow(name.c_str()) << static_cast<int>(seedFor(base, name) % 1'000'000);
    }
    void everySetting_keepsThePromises() {
        QFETCH(const int, seed);
        RandomRuns random(seed);
        for (int runs = exhaustive() ? 2 : 1; runs > 0; --runs) {
            const auto run = trainDrawn(random, focuses_.at(QTest::currentDataTag()));
            if (!run) QFAIL("No valid run has this setting. If it needs more than a draw, add it to kFixed.");
            try {
                check(*run, random);
            } catch (const std::exception& error) {
                problems_ << error.what();
            }
            if (!problems_.isEmpty())
                qInfo("%s", boost::json::serialize(toStandardJson(run->report.spec)).c_str());
            QVERIFY2(problems_.isEmpty(), qUtf8Printable(problems_.join('\n')));
        }
    }

    /// A reply that waits for bandwidth at the checkpoint, and racks whose links have no terms of their own.
    void rareCrossings_keepThePromises() {
        RunSpec waitingReply = smooth(smallSpec(RunOn::Virtual, 4, 8));
        waitingReply.stop = {.steps = 6};
        RunSpec fixedMessageTime = waitingReply;
        waitingReply.algorithm = ParameterServerAlgorithm{.mode = ServerMode::Async};
        waitingReply.cluster.link.sharing = LinkSharing::Fair;
        waitingReply.cluster.mediumGbitPerS = 0.004;
        waitingReply.cluster.serverLink.gbitPerS = 0.01;
        fixedMessageTime.algorithm = AllReduceAlgorithm{Collective::Hierarchical};
        fixedMessageTime.cluster.groups.size = 2;
        fixedMessageTime.cluster.times.messageMs = 1;
        RandomRuns random(1);
        for (const RunSpec& spec : {waitingReply, fixedMessageTime}) check(train(spec), random);
        QCOMPARE(problems_, QStringList());
    }

    void batchNorm_underAlie_doesNotDependOnTheNumberOfServers() {
        RunSpec whole = smallSpec(RunOn::Virtual, 4, 8);
        whole.model = LayersModel{{"linear 8", "norm batch", "tanh"}};
        whole.stop = {.steps = 4};
        whole.algorithm = ParameterServerAlgorithm{};
        whole = valueOrThrow(runSpecFrom(valueOrThrow(
            withAssignment(toJson(whole), R"(attack={"kind":"alie","fraction":0.5,"deviations":1})"))));
        RunSpec sharded = whole;
        std::get<ParameterServerAlgorithm>(sharded.algorithm).servers = 2;
        QCOMPARE(train(sharded).report.weightsSha256, train(whole).report.weightsSha256);
    }

    void batchNorm_withClipping_inAPipeline() {
        RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB, 2);
        spec.model = LayersModel{{"linear 8", "norm batch", "tanh", "linear 8", "norm batch", "tanh"}};
        spec.stop = {.steps = 6};
        checkEquivalent(train(spec));
        QCOMPARE(problems_, QStringList());
        spec.clipNorm = 0.1;
        checkEquivalent(train(spec));
        QCOMPARE(problems_, QStringList());
    }
};

RONDO_TEST(TestRandomSettings)

}  // namespace tst_random_settings

#include "tst_random_settings.moc"

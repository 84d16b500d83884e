// The printed arithmetic of a derivation is recomputed from its text, as a student would do it.
#include <QRegularExpression>
#include <QTest>

#include "engine/account/account_words.h"
#include "engine/account/derivation.h"
#include "engine/base/json/read_json.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict_delay.h"
#include "engine/preview/predicted_measures.h"
#include "engine/preview/step_preview.h"
#include "engine/results/step_parts.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/runs/random_runs.h"
#include "tests/support/test_main.h"

namespace tst_derivation {

using namespace rondo;
using namespace rondo::test;

constexpr int kStrategies = RandomRuns::kAlgorithms + 5;

RunSpec candidate(RandomRuns& random, int strategy) {
    RunSpec spec = random.run(strategy < RandomRuns::kAlgorithms ? strategy : 0);
    const std::array<AlgorithmSpec, 5> others{
        ZeroAlgorithm{.stage = 1 + random.below(3)}, LocalSgdAlgorithm{.period = 4},
        ParameterServerAlgorithm{.mode = ServerMode::Async},
        ParameterServerAlgorithm{.mode = ServerMode::Stale}, SingleAlgorithm{}};
    if (strategy >= RandomRuns::kAlgorithms)
        spec.algorithm = others.at(static_cast<std::size_t>(strategy - RandomRuns::kAlgorithms));
    if (strategy == kStrategies - 1) spec.workers = 1;
    spec.quantitySkew = 0;
    spec.cluster.deviceGflops = random.logUniform(0.005, 5);
    spec.cluster.link.gbitPerS = random.logUniform(0.001, 10);
    spec.cluster.link.latencyUs = random.logUniform(1, 20'000);
    if (random.chance(0.3))
        spec.cluster.overrides = {{.worker = random.below(spec.workers), .speed = random.logUniform(0.1, 1)}};
    if (random.chance(0.1))
        spec.cluster.overrides.push_back({.worker = random.below(spec.workers), .latencyUs = 30'000});
    if (random.chance(0.15)) spec.cluster.mediumGbitPerS = random.logUniform(0.001, 1);
    if (random.chance(0.4) && spec.cluster.groups.size == 0) {
        spec.cluster.sites.resize(2);
        for (char name = 'A'; SiteSpec & site : spec.cluster.sites) {
            site.name = {name++};
            site.gbitPerS = random.logUniform(0.001, 1);
            if (random.chance(0.5)) site.latencyUs = random.logUniform(1000, 50'000);
        }
        for (int worker = 0; worker < spec.workers; ++worker)
            spec.cluster.sites[static_cast<std::size_t>(random.below(2))].workers.push_back(worker);
    }
    return spec;
}

RunSpec drawnRun(int index) {
    RandomRuns random(1000 * chosenSeed().value_or(1) + index);
    for (;;)
        if (RunSpec spec = candidate(random, index % kStrategies); validate(resolveRun(spec)).empty())
            return spec;
}

/// "4.7 MB" is 4.7e6, and "100 Mbit/s" is 12.5e6. Any other word counts things.
double quantityIn(const QString& text) {
    static const QRegularExpression kQuantity(QStringLiteral("^([0-9.,]+)\\s*(\\S*)$"),
                                              QRegularExpression::UseUnicodePropertiesOption);
    static const QHash<QString, double> kUnits{
        {"kB", 1e3},      {"MB", 1e6},       {"GB", 1e9},       {"ns", 1e-9},
        {"µs", 1e-6},     {"ms", 1e-3},      {"min", 60},       {"kFLOP", 1e3},
        {"MFLOP", 1e6},   {"GFLOP", 1e9},    {"kFLOP/s", 1e3},  {"MFLOP/s", 1e6},
        {"GFLOP/s", 1e9}, {"kbit/s", 125.0}, {"Mbit/s", 125e3}, {"Gbit/s", 125e6}};
    const QRegularExpressionMatch match = kQuantity.match(text.trimmed());
    return match.hasMatch() ? match.captured(1).remove(u',').toDouble() * kUnits.value(match.captured(2), 1)
                            : NAN;
}

struct Sum {
    double value = 0, magnitude = 0;  ///< the second bounds the error of the rounded terms
};

Sum sumOf(QString terms) {
    Sum sum;
    terms.replace(QStringLiteral(" − "), QStringLiteral(" + -"));
    for (QString term : terms.split(QStringLiteral(" + "))) {
        double product = term.startsWith(u'-') ? -1 : 1;
        if (product < 0) term.remove(0, 1);
        const QStringList quotient = term.split(u'÷');
        for (const QString& factor : quotient.first().split(u'×')) product *= quantityIn(factor);
        if (quotient.size() > 1) product /= quantityIn(quotient[1]);
        sum = {sum.value + product, sum.magnitude + std::abs(product)};
    }
    return sum;
}

/// Empty if all is right.
QString faultIn(const std::vector<DerivationLine>& lines, double step) {
    constexpr double kRounding = 0.02;  // four numbers of three digits
    if (lines.size() > 4) return "There are too many lines.";
    double seconds = 0;
    for (const DerivationLine& line : lines) {
        const QString text = QString::fromStdString(line.text());
        const QStringList sides = QString::fromStdString(line.arithmetic).split(QStringLiteral(" = "));
        if (!(line.value > 0) || !(std::abs(quantityIn(sides.last()) - line.value) <= 0.006 * line.value))
            return "Its value is another: " + text;
        if (line.unit == "s" && line.value > 1.000001 * step) return "It exceeds the step: " + text;
        if (line.unit == "s" && !line.isSymbolic) seconds += line.value;
        if (sides.size() < (line.isSymbolic ? 4 : 2)) continue;
        const Sum sum = sumOf(sides[sides.size() - 2]);
        if (!(std::abs(sum.value - line.value) <= kRounding * sum.magnitude)) return "It is wrong: " + text;
    }
    const bool addsUp = lines.empty() || (seconds <= 1.00001 * step && seconds >= 0.8 * step);
    return addsUp ? QString() : QStringLiteral("%1 s of %2 s are explained.").arg(seconds).arg(step);
}

/// True if some entries add up to this rounded time.
bool isSumOfEntries(double seconds, const StepAccount& account) {
    constexpr std::size_t kMaxEntries = 16;
    for (unsigned chosen = 1; chosen < 1U << std::min(account.size(), kMaxEntries); ++chosen) {
        double sum = 0;
        for (std::size_t i = 0; i < std::min(account.size(), kMaxEntries); ++i)
            sum += (chosen >> i & 1U) * account[i].seconds;
        if (std::abs(sum - seconds) <= 0.006 * seconds) return true;
    }
    return false;
}

class TestDerivation : public QObject {
    Q_OBJECT
    static void addDraws(int each) {
        QTest::addColumn<int>("index");
        for (int i = 0; i < kStrategies * each; ++i) QTest::addRow("%d", i) << i;
    }

  private Q_SLOTS:
    void eachLine_isRightAndWithinTheStep_data() { addDraws(exhaustive() ? 40 : 6); }
    void eachLine_isRightAndWithinTheStep() {
        QFETCH(int, index);
        const ResolvedRun run = resolveRun(drawnRun(index));
        const Prediction prediction = predict(run);
        const auto work = predictedWork(run, prediction);
        if (!work) QFAIL(toText(run.spec()).c_str());
        std::vector<DerivationSubject> subjects{{}, {.site = 0}, {.site = 1}};
        for (const auto& [rank, worker] : work->workers) subjects.push_back({.rank = rank});
        for (const auto& [ends, traffic] : work->connections) subjects.push_back({.connection = ends});
        QVERIFY(!deriveStep(run, prediction, *work).empty());
        for (const DerivationSubject& subject : subjects) {
            const QString fault = faultIn(deriveStep(run, prediction, *work, subject), work->step);
            QVERIFY2(fault.isEmpty(), qPrintable(fault + QString::fromStdString(toText(run.spec()))));
        }
    }

    void theAccount_addsUp_isDerived_andHasTheVerdictsFigures_data() { addDraws(exhaustive() ? 40 : 4); }
    void theAccount_addsUp_isDerived_andHasTheVerdictsFigures() {
        QFETCH(int, index);
        const ResolvedRun run = resolveRun(drawnRun(index));
        Prediction prediction = predict(run);
        prediction.delay =
            predictDelay(run.spec(), run.model(), *run.data().trainSamples, {}, prediction.steps);
        addAccount(prediction, run);
        const StepAccount& account = prediction.account;
        const double step = prediction.stepSeconds.value_or(*meanStepSeconds(prediction));
        const QString verdict = QString::fromStdString(previewVerdict(run, prediction).bottleneck.text());
        const QByteArray context = (verdict + QString::fromStdString(toText(run.spec()))).toUtf8();
        QVERIFY2(std::abs(secondsIn(account) / step - 1) < 0.01, context);
        // Only clients can keep a round waiting for nothing.
        QVERIFY2(clientsOf(run.spec()) || secondsIn(account, StepResource::Waiting) < 0.01 * step, context);

        const std::vector<DerivationLine> lines =
            deriveStep(run, prediction, *predictedWork(run, prediction));
        QVERIFY2(std::ranges::contains(lines, account.front().seconds, &DerivationLine::value), context);
        for (const DerivationLine& line : lines)
            if (line.unit == "s" && !line.isSymbolic && !line.label.starts_with("The rest"))
                QVERIFY2(std::ranges::contains(account, line.value, &AccountEntry::seconds),
                         line.text().c_str());

        QVERIFY2(!verdict.contains(u'%'), context);
        static const QRegularExpression kPart(
            QStringLiteral(R"((?:takes?|for|with|another|each|average) ([\d.,]+\x{a0}(?:[nµm]?s|min)\b))"));
        for (const auto& part : kPart.globalMatch(verdict.section(QStringLiteral("would take"), 0, 0)))
            QVERIFY2(isSumOfEntries(quantityIn(part.captured(1)), account), context);
    }

    void aSaving_isTheStepOfARunWithoutTheCause_data() {
        QTest::addColumn<QString>("cause");
        QTest::addColumn<QString>("repair");
        QTest::addColumn<QString>("words");
        const QString server = R"(algorithm={"kind":"parameter_server"} )";
        QTest::newRow("server") << server << "cluster.server_link.gbit_per_s=1e6" << "It is busy for";
        QTest::newRow("straggler") << R"(cluster.overrides=[{"worker":1,"speed":0.02}])"
                                   << "cluster.overrides=[]" << "It computes for";
        QTest::newRow("latency") << "cluster.link.latency_us=40000" << "cluster.link.latency_us=0"
                                 << "Without latency";
        QTest::newRow("next uplink")
            << server +
                   R"(cluster.sites=[{"name":"Alder","workers":[0,1],"gbit_per_s":0.004},{"name":"Brook","workers":[2,3],"gbit_per_s":0.0062}])"
            << "cluster.sites.0.gbit_per_s=1e6" << "the uplink of Brook would take over";
    }
    void aSaving_isTheStepOfARunWithoutTheCause() {
        QFETCH(QString, cause);
        QFETCH(QString, repair);
        QFETCH(QString, words);
        const auto specWith = [](const QString& changes) {
            boost::json::value settings =
                readJson(R"({"run_on": "simulated", "workers": 4, "batch": 16, "stop": {"steps": 60},
                "model": {"kind": "mlp", "hidden": [64], "weights": "shape_only"}, "data": {"kind": "digits", "train": 6400},
                "cluster": {"device_gflops": 1, "link": {"gbit_per_s": 0.1}}})")
                    .value;
            for (const QString& change : changes.split(u' ', Qt::SkipEmptyParts))
                settings = valueOrThrow(withAssignment(settings, change.toStdString()));
            return valueOrThrow(runSpecFrom(settings));
        };
        const QString verdict =
            QString::fromStdString(previewVerdict(resolveRun(specWith(cause))).bottleneck.text());
        QVERIFY2(verdict.contains(words), qPrintable(verdict));
        const Report repaired = train(specWith(cause + ' ' + repair)).report;
        const QString promised =
            QRegularExpression(R"(would take ([\d.]+\x{a0}\w+))").match(verdict).captured(1);
        compareClosely(quantityIn(promised), repaired.seconds / 60, 0.02, qPrintable(verdict));
    }

    void exactPrediction_isTheResultOfTheRun_data() { addDraws(exhaustive() ? 20 : 3); }
    void exactPrediction_isTheResultOfTheRun() {
        QFETCH(int, index);
        RunSpec spec = drawnRun(index);
        constexpr std::array kMeasures{Metric::StepSeconds, Metric::Seconds, Metric::SamplesPerSecond};
        const auto predicted = exactOutcome(resolveRun(spec), kMeasures);
        QVERIFY(!exactOutcome(resolveRun(spec), std::array{Metric::Seconds, Metric::TestAccuracy}));
        if (index % kStrategies == 0) QVERIFY(predicted);  // a plain all-reduce
        if (!predicted) return;
        const RunOutcome measured = RunOutcome::of(train(spec).report);
        for (const Metric metric : kMeasures) {
            const double ratio = (*predicted)[metric].value_or(0) / measured[metric].value_or(0);
            QVERIFY2(std::abs(ratio - 1) < 1e-3, qPrintable(QStringLiteral("%1 is off by %2: %3")
                                                                .arg(infoOf(metric).column)
                                                                .arg(ratio)
                                                                .arg(toText(spec).c_str())));
        }
    }

    void partsOnALongPath_areThoseOfTheRunAfterItsSlowStart() {
        for (const AlgorithmSpec& algorithm :
             {AlgorithmSpec(AllReduceAlgorithm{.overlap = false}), pipeline(ScheduleChoice::GPipe)}) {
            RunSpec spec = smallSpec(RunOn::Virtual, 2, 200);
            spec.algorithm = algorithm;
            spec.data = DigitsData{400, 10};
            spec.model = MlpModel{{200}};
            spec.weights.modelled = true;
            spec.cluster.deviceGflops = 5;
            spec.cluster.link = {.latencyUs = 10'000, .gbitPerS = 0.1};
            spec.stop = {.steps = 200};
            const ResolvedRun run = resolveRun(spec);
            const StepParts predicted =
                stepPartsOf(predictedWork(run, predict(run)).value_or(StepWork()).account);
            Report report = train(spec).report;
            report.predicted.clear();  // so that the parts are the measured ones
            const StepParts measured = stepPartsOf(report).value_or(StepParts());
            QVERIFY(measured.communication > 0);
            QVERIFY2(std::abs(predicted.communication - measured.communication) < 0.05 * measured.step,
                     qPrintable(QStringLiteral("%1 s instead of %2 s")
                                    .arg(predicted.communication)
                                    .arg(measured.communication)));
        }
    }

    void previewOfUnequalClients_hasTheRoundOfTheRun() {
        RunSpec spec = smallSpec(RunOn::Virtual, 2, 8);
        spec.algorithm = FederatedAlgorithm{.clients = {.clients = 6, .fraction = 0.5}};
        spec.split = DirichletSplit{};
        spec.cluster.deviceGflops = 0.05;
        spec.stop = {.rounds = 20};
        const double round = train(spec).report.seconds / 20;
        const ResolvedRun run = resolveRun(spec);
        for (const auto predicted : {meanStepSeconds(previewPrediction(run)), previewStepSeconds(run)})
            QVERIFY(std::abs(predicted.value_or(0) / round - 1) < 1e-3);
    }
};

RONDO_TEST(TestDerivation)

}  // namespace tst_derivation

#include "tst_derivation.moc"

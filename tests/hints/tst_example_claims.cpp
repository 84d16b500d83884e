// Trains each alternative of an example once, and checks its conclusion, its hint and its explanation on
// those runs. resources/runs/README.md describes the `checks` of an example. By default, only the
// alternatives of the featured examples are trained.
#include <QDir>
#include <QTemporaryFile>
#include <QTest>
#include <boost/json/serialize.hpp>
#include <set>

#include "engine/data/sources/data_files.h"
#include "engine/lessons/conclusions.h"
#include "engine/lessons/run_metrics.h"
#include "engine/quantization/model_footprint.h"
#include "engine/results/demo_file.h"
#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/gradient_inversion/invert_update.h"
#include "engine/training/serving_run/serving_run.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/programs/programs.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_example_claims {

using namespace rondo;
using namespace rondo::test;
namespace json = boost::json;

constexpr const char* kMnist = "../shared/data/mnist-10k";

struct CheckedRun {
    RunOutcome outcome;
    json::value metrics;
};

CheckedRun invert(const RunSpec& spec) {
    PictureGuessed guess;
    invertUpdate(0, initialSnapshot(spec, {}), {}, [&](PictureGuessed next) { guess = std::move(next); });
    RunOutcome outcome{spec, {}};
    outcome.metrics[Metric::ReconstructionError] = guess.distance;
    return {outcome, json::object{{"reconstruction_error", guess.distance},
                                  {"attempts", guess.attempts},
                                  {"label", guess.label},
                                  {"guessed_label", guess.guessedLabel}}};
}

/// The payload that the first group of workers sends to the others.
std::int64_t uplinkBytes(const Report& report) {
    const std::int64_t size = report.spec.cluster.groups.size;
    std::int64_t bytes = 0;
    for (const LinkReport& link : report.links)
        if (link.from.value < size && link.to.value >= size) bytes += link.traffic.payloadBytes;
    return bytes;
}

Report serve(const RunSpec& spec) {
    RunControl control(static_cast<int>(spec.workers), true);
    NullSink sink;
    return runServing(spec, control, sink, {.source = dataOnce}).report;
}

/// Only a host can kill and replace its workers' processes.
Report trainWithProcessFaults(const RunSpec& spec) {
    QTemporaryFile settings;
    if (!settings.open()) throw std::runtime_error("no temporary file");
    settings.write(json::serialize(toStandardJson(spec)).c_str());
    settings.flush();
    const Outcome outcome = execute({"run", settings.fileName(), "--json"});
    std::optional<Report> report = readReport(outcome.out.toStdString());
    if (!report) throw std::runtime_error(outcome.err.toStdString());
    return *std::move(report);
}

Report reportOf(const RunSpec& spec) {
    if (serves(spec)) return serve(spec);
    if (ranksAreProcesses(spec) && !spec.faults.empty()) return trainWithProcessFaults(spec);
    return train(spec).report;
}

/// Its metrics are those of a lesson, and a few that only an example's texts state.
CheckedRun trainOrServe(const RunSpec& spec, bool quantises) {
    const Report report = reportOf(spec);
    const ResolvedRun run = resolveRun(spec);
    json::object metrics = metricsOf(run, toJson(report)).as_object();
    metrics["uplink_bytes"] = uplinkBytes(report);
    metrics["deadlock"] = RunEnding::of(report).deadlocked ? 1 : 0;
    if (!report.clients.empty() && report.clients.size() == report.clientScores.size()) {
        // On equal devices, the client that works longest has the most samples.
        const auto largest = std::ranges::max_element(report.clients, {}, &ClientFigures::seconds);
        const auto index = static_cast<std::size_t>(largest - report.clients.begin());
        metrics["busiest_client_seconds"] = largest->seconds;
        metrics["busiest_client_accuracy"] = report.clientScores[index].federated.value_or(0);
        metrics["fewest_rounds"] = std::ranges::min(report.clients, {}, &ClientFigures::rounds).rounds;
    }
    if (quantises) metrics["int8_bytes"] = footprintOf(run.model(), Precision::Int8).flash;
    if (!spec.distill.from.empty())
        metrics["teacher_parameters"] = readModel(spec.distill.from).plan.parameters();
    return {RunOutcome::of(report), std::move(metrics)};
}

/// The names of the runs that a claim reads.
std::set<std::string> runsIn(const Claim& claim) {
    std::set<std::string> runs;
    for (const std::string& term : claim.terms)
        for (const FigureName& name : valueOrThrow(namesIn(term))) runs.insert(name.run);
    return runs;
}

/// An entry of presets.json.
class Example {
  public:
    explicit Example(const json::value& entry)
        : checks_(entry.at("checks").as_object()),
          question_(valueOrThrow(loadQuestion(sourcePath("resources/runs/") + presetText(entry, "file")))) {}

    const ExampleQuestion& question() const { return question_; }
    std::vector<std::string> claims() const { return presetTexts(checks_, "claims"); }

    /// The alternatives of the first control, which are called a, b and so on, and the runs of `checks`.
    std::map<std::string, RunSpec> runs(bool withExtraRuns) const {
        std::map<std::string, RunSpec> all;
        const ExampleControl& control = question_.controls.front();
        const RunSpec base = baseline();
        for (std::size_t i = 0; i < control.values.size(); ++i)
            all[letterOf(i)] = valueOrThrow(question_.with(base, control, control.values[i]));
        if (!withExtraRuns || !checks_.contains("runs")) return all;
        for (const auto& [name, run] : checks_.at("runs").as_object()) {
            json::value settings = toStandardJson(all.at(presetText(run, "from")));
            for (const std::string& assignment : presetTexts(run, "set"))
                settings = valueOrThrow(withAssignment(settings, assignment));
            all[name] = valueOrThrow(runSpecFrom(settings));
        }
        return all;
    }
    CheckedRun run(const RunSpec& spec) const {
        if (question_.measures(Metric::ReconstructionError)) return invert(spec);
        return trainOrServe(spec, claimsMention("int8_bytes"));
    }
    static std::string letterOf(std::size_t alternative) { return {static_cast<char>('a' + alternative)}; }

  private:
    bool claimsMention(std::string_view key) const {
        return std::ranges::any_of(
            claims(), [&](const std::string& claim) { return claim.find(key) != std::string::npos; });
    }
    /// The example's settings, without the steps and evaluations that no text depends on.
    RunSpec baseline() const {
        RunSpec spec = question_.baseline;
        if (const auto seed = chosenSeed()) spec.seed = *seed;
        if (auto* files = std::get_if<IdxData>(&spec.data)) files->path = sourcePath(kMnist);
        if (const auto* steps = checks_.if_contains("steps")) spec.stop = {.steps = steps->as_int64()};
        const bool needsHistory =
            spec.stop.accuracy || question_.measures(Metric::FinalStep) || claimsMention("history");
        if (!needsHistory && !serves(spec)) spec.evaluateEvery = 0;
        return spec;
    }

    json::object checks_;
    ExampleQuestion question_;
};

class TestExampleClaims final : public QObject {
    Q_OBJECT
    const json::array entries_ = valueOrThrow(loadJson(sourcePath("resources/runs/presets.json"))).as_array();

    void addRows() const {
        QTest::addColumn<std::size_t>("index");
        for (std::size_t i = 0; i < entries_.size(); ++i) {
            const std::string file = presetText(entries_[i], "file");
            QTest::newRow(file.substr(0, file.rfind('.')).c_str()) << i;
        }
    }

  private Q_SLOTS:
    void everySettingsFile_hasAnEntry() {
        const QDir folder(sourcePath("resources/runs"));
        QCOMPARE(std::ssize(entries_) + 1, folder.entryList({"*.json"}).size());
    }

    void texts_haveClaims_data() { addRows(); }
    void texts_haveClaims() {
        QFETCH(const std::size_t, index);
        const json::value& entry = entries_[index];
        const std::string hint = presetText(entry, "hint"), why = presetText(entry, "why");
        QVERIFY(!hint.empty() && std::ranges::count(hint, ' ') < 30 && !why.empty());
        QVERIFY(!presetList(entry, "conclusions").empty());
        for (const json::value& conclusion : presetList(entry, "conclusions"))
            QVERIFY(!presetList(conclusion, "claims").empty());

        const Example example(entry);
        const auto runs = example.runs(true);
        QVERIFY(!example.claims().empty());
        for (const std::string& text : example.claims()) {
            const Result<Claim> claim = parseClaim(text);
            QVERIFY2(claim.ok(), text.c_str());
            QVERIFY2(
                hint.find(claim->phrase) != std::string::npos || why.find(claim->phrase) != std::string::npos,
                ("the texts do not say " + text).c_str());
            for (const std::string& name : runsIn(*claim))
                QVERIFY2(runs.contains(name), ("an unknown run in " + text).c_str());
        }
    }

    void claims_hold_data() { addRows(); }
    void claims_hold() {
        QFETCH(const std::size_t, index);
        if (!entries_[index].as_object().contains("featured")) SKIP_UNLESS_EXHAUSTIVE();
        const Example example(entries_[index]);
        const ExampleQuestion& question = example.question();
        if (isFromFiles(question.baseline.data) && !QFileInfo::exists(sourcePath(kMnist)))
            QSKIP("This example needs the MNIST files.");

        RunReports reports;
        std::map<std::string, RunOutcome> outcomes;
        for (const auto& [name, spec] : example.runs(exhaustive())) {
            const CheckedRun run = example.run(spec);
            QVERIFY2(run.outcome.ending.state == RunState::Finished || run.outcome.ending.deadlocked,
                     name.c_str());
            reports.set(name, run.metrics);
            outcomes.emplace(name, run.outcome);
        }
        std::string failures;
        for (const std::string& text : example.claims()) {
            const Claim claim = valueOrThrow(parseClaim(text));
            const auto hasRun = [&](const std::string& name) { return outcomes.contains(name); };
            if (!exhaustive() && !std::ranges::all_of(runsIn(claim), hasRun)) continue;
            if (const std::string why = whyNot(claim, reports); !why.empty()) failures += '\n' + why;
            for (const std::string& term : claim.terms)
                if (const auto value = figureOf(term, reports)) logMeasurement(term.c_str(), *value);
        }

        const ExampleControl& control = question.controls.front();
        std::vector<NamedOutcome> alternatives;
        alternatives.reserve(control.values.size());
        for (std::size_t i = 0; i < control.values.size(); ++i) {
            alternatives.push_back({control.phraseOf(control.values[i]), outcomes.at(Example::letterOf(i))});
            // The shortened run stands for the example's own.
            alternatives.back().outcome.spec =
                valueOrThrow(question.with(question.baseline, control, control.values[i]));
        }
        const bool dependsOnTheCores = question.baseline.runOn != RunOn::Virtual && question.isAboutSpeed();
        if (!dependsOnTheCores && Conclusions::of(question).wordings(alternatives).empty())
            failures += "\nNo conclusion holds. " + answerWordings(question.measure, alternatives).at(0);
        QVERIFY2(failures.empty(), failures.c_str());
    }
};

RONDO_TEST(TestExampleClaims)

}  // namespace tst_example_claims

#include "tst_example_claims.moc"

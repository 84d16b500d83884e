// A shared cluster's settings, examples, reports, recordings and exports.
#include <QFile>
#include <QTemporaryDir>
#include <QTest>
#include <QXmlStreamReader>
#include <cmath>
#include <protozero/pbf_reader.hpp>

#include "engine/base/json/read_json.h"
#include "engine/events/recording.h"
#include "engine/exports/jobs_export.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/jobs_examples.h"
#include "engine/shared_cluster/jobs_json.h"
#include "engine/shared_cluster/report/jobs_recording.h"
#include "engine/shared_cluster/report/jobs_report.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_jobs_files {

using namespace rondo;
using Changes = std::vector<std::string>;

template <class T>
T required(Result<T> result) {
    if (!result) throw std::runtime_error(result.error());
    return std::move(result).value();
}

Result<JobsPlan> planOf(boost::json::value json, const Changes& changes) {
    for (const std::string& change : changes) json = required(withAssignment(std::move(json), change));
    const auto spec = jobsSpecFrom(json);
    return spec ? planJobs(*spec) : spec.problems();
}

/// One plain job on two machines with four devices each.
Result<JobsPlan> smallPlan(const Changes& changes) {
    return planOf(readJson(R"({"jobs": [{"seconds": 10}]})").value, changes);
}

SimulatedJobs example(const std::string& name, const Changes& changes = {}) {
    JobsPlan plan = required(
        planOf(required(loadJobsJson(test::sourcePath("resources/jobs/") + name + ".json")), changes));
    JobsOutcome outcome = required(simulateJobs(plan, {.history = true}));
    return {std::move(plan), std::move(outcome)};
}

bool near(double value, double expected, double tolerance = 1e-6) {
    if (std::abs(value - expected) <= tolerance) return true;
    qWarning() << value << "instead of" << expected;
    return false;
}

QByteArray bytesOf(const QString& path) {
    QFile file(path);
    return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
}

std::string written(const QString& path, const QByteArray& bytes) {
    QFile file(path);
    if (!file.open(QIODevice::WriteOnly) || file.write(bytes) != bytes.size())
        throw std::runtime_error("cannot write");
    return path.toStdString();
}

class TestJobsFiles : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

  private Q_SLOTS:
    void badSettings_areRefusedWithPlaceAndLimit() {
        const std::string run = R"(jobs.0={"run": {"stop": {"steps": 5}}})",
                          second = R"(jobs.1={"seconds": 1e9, "devices": 8})";
        const std::vector<std::pair<Changes, std::string>> cases{
            {{"jobs.0.devices=9"}, "jobs.0.devices: 9, expected at most 8"},
            {{"jobs.0.arrival_seconds=-1"}, "jobs.0.arrival_seconds: -1, expected 0 to"},
            {{"jobs.0.seconds=0"}, "jobs.0.seconds: 0, expected"},
            {{"jobs.0.seconds=null"}, "jobs.0: it needs either"},
            {{"jobs.0.run=welcome"}, "jobs.0: it has both"},
            {{"jobs.0.gpus=2"}, "jobs.0.gpus: unknown setting"},
            {{"jobs=[]"}, "jobs: expected at least one job"},
            {{"jobs.0.train=true"}, "jobs.0.train: this setting needs a run"},
            {{R"(jobs.0.name="a\nb")"}, "jobs.0.name: a name cannot"},
            {{R"(jobs.0.speeds=[{"type": "TPU"}])"}, R"(jobs.0.speeds.0.type: "TPU", expected one of GPU)"},
            {{"cluster.memory_gb=16", "jobs.0.memory_gb=17"}, "jobs.0.memory_gb: the job needs 17 GB"},
            {{"cluster.machines=65536"},
             "cluster.machines: the cluster has 262144 devices, expected at most 65536"},
            {{R"(cluster.overrides=[{"machine": 2}])"}, "cluster.overrides.0.machine: 2, expected 0 to 1"},
            {{R"(cluster.overrides=[{"machine": 1, "count": 2}])"},
             "cluster.overrides.0.count: 2, expected at most 1"},
            {{R"(cluster.overrides=[{"count": 2}, {"machine": 1}])"},
             "cluster.overrides.1.machine: machine 1 is also"},
            {{R"(migration.moves=[{"job": 1}])"}, "migration.moves.0.job: 1, expected 0 to 0"},
            {{R"(migration.moves=[{"worker": 1}])"}, "migration.moves.0.worker: 1, expected 0 to 0"},
            {{R"(failures.planned=[{"machine": 2}])"}, "failures.planned.0.machine: 2, expected 0 to 1"},
            {{"scheduler.kind=sjf"}, R"(scheduler.kind: "sjf", expected one of fifo, srtf, las, gavel)"},
            {{"scheduler.kind=gavel", "scheduler.jobs_per_device=2"},
             "scheduler.jobs_per_device: 2, expected 1"},
            {{"scheduler.kind=gavel", "cluster.overrides.0.speed=2", "jobs.0.devices=5"},
             "jobs.0.devices: 5, expected at most 4"},
            {{"scheduler.kind=las", "scheduler.interval_seconds=1", second},
             "scheduler.interval_seconds: las decides every 1 s"},
            {{"checkpoint.interval_seconds=1", second}, "checkpoint.interval_seconds: 1 would give"},
            {{"failures.mtbf_seconds=0.1"},
             "failures.mtbf_seconds: 0.1 would cause more than 10 million failures"},
            {{R"(jobs.0={"run": "no-such-run"})"},
             R"(jobs.0.run: "no-such-run" is neither a file nor a preset)"},
            {{run, "jobs.0.run.batch=0"}, "jobs.0.run.batch: 0, expected"},
            {{run, "jobs.0.run.algorithm.kind=federated"}, "jobs.0.run.algorithm.kind: a federated run"},
            {{run, R"(jobs.0.run.stop={"seconds": 5})"},
             "jobs.0.run.stop: a job needs a known number of steps"},
            {{run, "jobs.0.run.stop.steps=100000000"}, "jobs: the runs have"},
            {{run, "jobs.0.run.model.weights=shape_only", "jobs.0.train=true"},
             "jobs.0.train: a shape-only model"},
        };
        for (const auto& [changes, expected] : cases) {
            const auto plan = smallPlan(changes);
            QVERIFY2(!plan && plan.error().starts_with(expected),
                     (expected + " ≠ " + (plan ? "" : plan.error())).c_str());
        }
    }

    void settingsMadeInCode_haveTheSameLimits() {
        QVERIFY(planJobs({.jobs = {{.seconds = std::nan("")}}})
                    .error()
                    .starts_with("jobs.0.seconds: nan, expected"));
        JobsSpec spec;
        spec.jobs.assign(1000, {.seconds = -1});
        QCOMPARE(planJobs(spec).problems().size(), 21);
        spec.jobs.resize(JobsLimits::jobs + 1);
        QCOMPARE(planJobs(spec).error(), "jobs: a list of 250001, expected at most 250000");
    }

    void files_areReadAsPeopleSaveThem() {
        written(folder_.filePath("run.json"), R"({"workers": 3, "stop": {"steps": 7}})");
        const QString text = R"({"Scheduler": {"kind": "SRTF", "interval-seconds": 0},
            "jobs": [{"seconds": "1,5"}, {"run": "run.json"}, {"run": "run.json"}, {"run": "run.json", "devices": 2, "set": ["stop.steps=9"]}]})";
        const QByteArray utf16 =
            "\xFF\xFE" + QByteArray(reinterpret_cast<const char*>(text.utf16()), text.size() * 2);
        const JobsPlan plan =
            required(planOf(required(loadJobsJson(written(folder_.filePath("jobs.json"), utf16))), {}));
        QVERIFY(plan.spec.scheduler.kind == PolicyKind::Srtf && !plan.spec.scheduler.intervalSeconds);
        QCOMPARE(plan.jobs[0].work, 1'500'000'000);
        QVERIFY(plan.jobs[1].devices == 3 && plan.jobs[1].work == 7 && plan.jobs[1].run == plan.jobs[2].run);
        QVERIFY(plan.jobs[3].run->spec().workers == 2 && plan.jobs[3].work == 9);
        QVERIFY(required(jobsSpecFrom(toJson(plan.spec))) == plan.spec);
    }

    void aRun_losesWhatTheClusterDecidesAndSaysSo() {
        const JobsPlan plan =
            required(smallPlan({R"(jobs.0={"run": {"run_on": "processes", "evaluate_every": 1,
            "stop": {"steps": 5, "accuracy": 0.5}, "faults": [{"kind": "slow", "at_step": 1}]}})"}));
        const RunSpec& spec = plan.jobs[0].run->spec();
        QVERIFY(spec.runOn == RunOn::Virtual && spec.faults.empty() && !spec.stop.accuracy);
        QCOMPARE(plan.notes, (Changes{"jobs.0.run: the cluster's links, devices and failures replace faults",
                                      "jobs.0.run: stop.accuracy is ignored, so it runs for all 5 steps"}));
    }

    void aShardedModel_needsLessMemoryOnEachDevice() {
        const std::string run =
            R"(jobs.0={"devices": 2, "run": {"optimizer": {"kind": "adam"}, "stop": {"steps": 1},
            "model": {"kind": "mlp", "weights": "shape_only", "megabytes": 100}}})";
        QVERIFY(near(required(smallPlan({run})).jobs[0].memoryGb, 0.3, 1e-4));
        // Both ranks hold the whole output layer, which has 1% of the parameters.
        QVERIFY(near(required(smallPlan({run, "jobs.0.run.algorithm.kind=tensor"})).jobs[0].stateBytes,
                     151.5e6, 1e5));
    }

    void formRows_havePathsThatCanBeSet() {
        const JobsSpec spec = example("interrupted-training").plan.spec;
        std::vector<FormRow> rows = formRows(spec);
        std::ranges::copy(formRows(spec.jobs[2], 2), std::back_inserter(rows));
        for (const FormRow& row : rows)
            if (row.editor != FormRow::Editor::List && !row.value.is_null())
                QVERIFY2(
                    required(jobsSpecFrom(required(withValue(toJson(spec), row.path, row.value)))) == spec,
                    row.path.c_str());
    }

    void everyExample_runsWithoutNotesAndSurvivesARecording() {
        const std::vector<JobsExample> examples = jobsExamples(test::sourcePath("resources"));
        QCOMPARE(std::ssize(examples) + 1,
                 QDir(test::sourcePath("resources/jobs")).entryList({"*.json"}).size());
        const std::string file = folder_.filePath("example.rondo").toStdString();
        for (const JobsExample& one : examples) {
            const SimulatedJobs jobs = example(one.name);
            QVERIFY2(notesOf(jobs).empty() && writeJobsRecording(file, jobs).empty() && isJobsRecording(file),
                     one.name.c_str());
            const SimulatedJobs read = required(readJobsRecording(file));
            QVERIFY2(read.outcome == jobs.outcome && read.plan.spec == jobs.plan.spec &&
                         jobsReport(read) == jobsReport(jobs),
                     one.name.c_str());
        }
    }

    void hints_ofScheduling() {
        const auto busy = comparePolicies(example("busy-cluster").plan);
        QCOMPARE(busy.size(), 3);
        for (const int other : {1, 2})
            QVERIFY(busy[other].outcome->meanCompletionSeconds < busy[0].outcome->meanCompletionSeconds / 2);
        const auto paper = comparePolicies(example("scheduling").plan);
        for (const auto& [policy, sum] : {std::pair{0, 28}, {1, 26}, {2, 35}})
            QCOMPARE(paper[policy].outcome->meanCompletionSeconds, sum / 3.0);
        QCOMPARE(preemptionsOf(*paper[2].outcome), 10);

        const SimulatedJobs unequal = example("unequal-devices");
        QVERIFY(near(gavelAllocation(unequal).value().minRatio, 12.0 / 11) &&
                near(timeFractionOn(unequal, 2, 1), 10.0 / 11, 0.02));
        QCOMPARE(comparePolicies(unequal.plan).size(), 4);
    }

    void hints_ofSharing() {
        QVERIFY(near(example("shared-link").completionSeconds(0), 26));
        QVERIFY(near(example("shared-link", {"jobs.1.arrival_seconds=0.08"}).completionSeconds(0), 18));

        const Migration move = example("migration").outcome.migrations.at(0);
        QVERIFY(near(move.costSeconds, 1.24) && near(move.secondsPerUnitBefore, 0.26) &&
                near(move.secondsPerUnitAfter, 0.108));
        QVERIFY(move.breakEven() == 9 && move.remainingUnits == 100);

        QVERIFY(near(example("multiplexing").completionSeconds(1), 10.04));
        QVERIFY(near(example("multiplexing", {"scheduler.multiplexing=overlap"}).completionSeconds(1), 20));

        const JobOutcome interrupted = example("interrupted-training").outcome.jobs[0];
        QVERIFY(interrupted.preemptions == 1 && interrupted.migrations == 1 && interrupted.failures == 1);
    }

    void goodput_reproducesThePolluxExample() {
        const SimulatedJobs jobs = example("goodput");
        const std::vector<GoodputPoint>& points = jobs.plan.jobs[1].goodput;
        QVERIFY(points[0].batch == 400 && near(points[0].goodput(), 680));
        QVERIFY(points[1].batch == 100 && near(points[1].goodput(), 500));
        QVERIFY(points.back().batch == 3200 && near(points.back().goodput(), 343, 0.5));
        QCOMPARE(jobs.plan.jobs[2].goodput[0].batch, 800);
        QVERIFY(near(jobs.completionSeconds(0) / jobs.completionSeconds(1), 680.0 / 500));
        const SimulatedJobs tight =
            example("goodput", {"cluster.memory_gb=4", "jobs.1.memory_gb=1", "jobs.1.step_memory_gb=1"});
        QCOMPARE(tight.plan.jobs[1].goodput[0].batch, 300);
    }

    void checkpointSweep_agreesWithYoungAndDaly() {
        const CheckpointSweep sweep = required(sweepCheckpointInterval(example("checkpoint-interval").plan));
        const double daly = sweep.model.dalyInterval();
        QVERIFY(near(sweep.model.youngInterval(), 1138.4, 0.05) && near(daly, 1098.8, 0.05));
        for (const auto& [interval, useful] :
             {std::pair{daly, 0.874}, {daly / 2, 0.852}, {2 * daly, 0.851}, {120, 0.643}, {10'800, 0.561}}) {
            const auto point =
                std::ranges::find(sweep.points, interval, &CheckpointSweep::Point::intervalSeconds);
            QVERIFY(point != sweep.points.end() &&
                    near(sweep.model.usefulFraction(interval), useful, 0.0005));
            QVERIFY(near(point->useful, useful, 0.005) &&
                    near(point->useful + point->saving + point->lost + point->restarting, 1));
        }
        QVERIFY(
            sweepCheckpointInterval(example("scheduling").plan).error().starts_with("failures.mtbf_seconds"));
    }

    void recordings_ofVersion1AreReadAndDamageIsReported() {
        const std::string sample = test::sourcePath("tests/engine/cluster-version-1.rondo");
        const SimulatedJobs jobs = required(readJobsRecording(sample));
        QVERIFY(jobs.plan.jobs[1].name == "Urgent" && jobs.completionSeconds(1) == 2 &&
                jobs.outcome.jobs[0].trained->resumes == 3);
        QVERIFY(readRecording(sample).error().find("recording of a shared cluster") != std::string::npos);

        const QByteArray bytes = bytesOf(QString::fromStdString(sample));
        const auto errorFor = [&](const QByteArray& changed) {
            return QString::fromStdString(
                readJobsRecording(written(folder_.filePath("bad.rondo"), changed)).error());
        };
        QVERIFY(errorFor(bytes.chopped(1)).contains("truncated or damaged"));
        QVERIFY(errorFor(QByteArray(bytes).replace(500, 2, "xx")).contains("truncated or damaged"));
        QVERIFY(errorFor(QByteArray(bytes).replace(6, 1, "\2")).contains("format version 2"));
        QVERIFY(errorFor(QByteArray("RONDO\0\2\0", 8)).contains("recording of a single run"));
        SimulatedJobs wrong = jobs;
        wrong.outcome.history.placements[0][0] = 6;
        QVERIFY(!decodeJobs(encodeJobs(wrong)));
    }

    /// Release 9b0e10b7 wrote both files. Its utilisation counted from 0, although the first job arrives
    /// later.
    void releasedFiles_openWholeAndGiveTheSameOutcome() {
        const std::string sample = test::sourcePath("tests/engine/cluster-9b0e10b7");
        const SimulatedJobs recorded = required(readJobsRecording(sample + ".rondo"));
        const JobsPlan plan = required(planOf(required(loadJobsJson(sample + ".json")), {}));
        const JobsOutcome again = required(simulateJobs(plan, {.history = true}));
        QVERIFY(recorded.plan.spec == plan.spec && recorded.outcome.jobs == again.jobs);
        QVERIFY(recorded.outcome.history == again.history && recorded.outcome.migrations == again.migrations);
        QVERIFY(again.migrations.size() == 1 && again.failures == 1 && !again.history.uplinks.empty());
        QCOMPARE(recorded.outcome.utilisation, again.utilisation);
        QCOMPARE(recorded.outcome.allocation, again.allocation);
        const boost::json::object report = jobsReport(recorded);
        QCOMPARE(report.at("span_seconds").as_double(), report.at("makespan_seconds").as_double() - 100);
    }

    void exports_keepNamesAsText() {
        const SimulatedJobs jobs = example("scheduling", {"jobs.0.name==<a>,b"});
        QVERIFY(jobsCsv(jobs).find("\r\n0,\"'=<a>,b\",2,0,0,5,5,3,2,0,0,0,0,0,1,0,0,0,\r\n") !=
                std::string::npos);
        QVERIFY(jobSpansCsv(jobs).find("\r\n2,Wide,running,2,3,0..1\r\n") != std::string::npos);
        QXmlStreamReader svg(QByteArray::fromStdString(jobsSvg(jobs)));
        QStringList texts;
        while (!svg.atEnd())
            if (svg.readNext() == QXmlStreamReader::Characters) texts << svg.text().toString();
        QVERIFY(!svg.hasError() && texts.contains("=<a>,b") && texts.contains("Queued") &&
                !texts.contains("Saving"));

        const std::string trace = jobsPerfetto(jobs);
        std::size_t packets = 0;
        for (protozero::pbf_reader reader(trace); reader.next(1); reader.skip()) ++packets;
        QCOMPARE(packets, 4 + 2 * jobs.outcome.history.segments.size());
    }
};

RONDO_TEST(TestJobsFiles)

}  // namespace tst_jobs_files

#include "tst_jobs_files.moc"

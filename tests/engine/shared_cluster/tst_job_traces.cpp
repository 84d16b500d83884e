// Tables of jobs: their layouts, the guessed columns, and the ways to write a time.
#include <QTest>

#include "engine/shared_cluster/jobs_json.h"
#include "engine/shared_cluster/trace/job_trace.h"
#include "engine/shared_cluster/trace/sacct.h"
#include "engine/shared_cluster/trace/time_cell.h"
#include "tests/support/test_main.h"

namespace tst_job_traces {

using namespace rondo;

JobTrace traceOf(const QByteArray& text, const TraceOptions& options = {}) {
    return readJobTrace(parseTraceTable("trace.csv", text.toStdString()), options);
}

/// Each job as "arrival/devices/duration".
QString jobsIn(const QByteArray& text, const TraceOptions& options = {}) {
    QStringList jobs;
    for (const JobSpec& job : traceOf(text, options).spec.jobs)
        jobs << QString("%1/%2/%3").arg(job.arrivalSeconds).arg(*job.devices).arg(*job.seconds);
    return jobs.join(' ');
}

QString errorOf(const QByteArray& text, const TraceOptions& options = {}) {
    try {
        traceOf(text, options);
        return {};
    } catch (const BadInput& bad) {
        return bad.what();
    }
}

class TestJobTraces : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void layouts_giveTheSameJobs_data() {
        QTest::addColumn<QByteArray>("text");
        QTest::addColumn<QString>("note");
        const auto add = [](const char* name, const char* note, const char* text) {
            QTest::newRow(name) << QByteArray(text) << note;
        };
        add("Tiresias", "Arrival is read from submit_time (seconds), devices from num_gpu, and duration from",
            "job_id,num_gpu,submit_time,iterations,model_name,duration,interval\n"
            "0,2,0,500,vgg19,90061,45\n1,1,45,100,vgg11,30,0\n");
        add("Helios", "Skipped 2 of 4 rows: 1 without a GPU, 1 without a duration.",
            "job_id,user,vc,gpu_num,cpu_num,node_num,state,submit_time,start_time,end_time,duration,queue\n"
            "6,ua,vca,0,1,1,FAILED,2020-05-01 23:00:00,2020-05-01 23:00:00,2020-05-01 23:00:09,9,0\n"
            "7,ua,vca,2,8,1,COMPLETED,2020-05-01 23:59:30,2020-05-02 00:00:00,2020-05-03 01:01:01,90061,30\n"
            "8,ub,vca,1,4,1,FAILED,2020-05-02 00:00:15,2020-05-02 00:00:15,2020-05-02 00:00:45,30,0\n"
            "9,ub,vca,8,4,1,CANCELLED,2020-05-02 00:01:00,2020-05-02 00:02:00,2020-05-02 00:02:00,0,60\n");
        add("Alibaba 2020", "plan_gpu (percent of a GPU, times inst_num)",
            "a1f,worker,4.0,Terminated,1000.0,91061.0,400.0,29.296875,50.0,T4\n"
            "a1f,ps,1.0,Terminated,1000.0,91061.0,600.0,29.296875,,\n"
            "b2e,tensorflow,1.0,Failed,1045.0,1075.0,600.0,10.0,25.0,MISC\n"
            "c3d,worker,1.0,Running,1100.0,,600.0,10.0,100.0,V100\n");
        add("Alibaba 2023", "duration from deletion_time minus scheduled_time",
            "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,creation_time,deletion_time,"
            "scheduled_time\n"
            "pod-0,8000,4096,2,1000,V100M16|V100M32,LS,Running,500,90571,510\n"
            "pod-1,4000,4096,1,460,,BE,Failed,545,575,545\npod-2,4000,4096,1,1000,,LS,Pending,600,700,\n");
        add("sacct", "Skipped 4 of 6 rows: 3 job steps, 1 without a GPU.",
            "JobID           JobName              Submit    Elapsed                                AllocTRES "
            "\n"
            "------------ ---------- ------------------- ---------- ---------------------------------------- "
            "\n"
            "41           my \"a\" job 2024-02-29T23:59:30 1-01:01:01 "
            "billing=8,cpu=8,gres/gpu=2,mem=64G,node+ \n"
            "41.batch          batch 2024-03-01T00:00:00 1-01:01:01          cpu=8,gres/gpu=2,mem=64G,node=1 "
            "\n"
            "41.0             python 2024-03-01T00:00:00 1-01:00:00          cpu=8,gres/gpu=2,mem=64G,node=1 "
            "\n"
            "12345678_10       sweep 2024-03-01T00:00:15   00:00:30      cpu=1,gres/gpu:t4=1,mem=1G,node=1\n"
            "12345678_10+     extern 2024-03-01T00:00:15   00:00:30      cpu=1,gres/gpu:t4=1,mem=1G,node=1\n"
            "43                 next 2024-03-01T00:01:00   00:00:00\n");
        add("sacct -P", "devices from AllocTRES (gres/gpu)",
            "Submit|Elapsed|AllocTRES\n"
            "2024-02-29T23:59:30|1-01:01:01|billing=8,cpu=8,gres/gpu:a100=2,gres/gpu=2,mem=64G,node=1\n"
            "2024-03-01T00:00:15|00:00:30|billing=1,cpu=1,gres/gpu=1,gres/gpumem=16G,mem=1G,node=1\n");
        add("sacct -p", "duration from End minus Start (Unix time in seconds)",
            "JobID|Submit|Start|End|ReqTRES|\n40|1700000000|None|Unknown|cpu=1,gres/gpu=8|\n"
            "41|1700000100|1700000200|1700090261|cpu=8,gres/"
            "gpu=2|\n41.extern|1700000200|1700000200|1700090261||\n"
            "42|1700000145|1700000150|1700000180|cpu=1,gres/gpu=1|\n");
        add("GPUs per instance", "num_gpu (times num_inst)",
            "num_inst,submit_time,num_gpu,duration\n4,0,0.5,90061\n1,45,1,30\n");
        add("GPUs per node", "times nodes", "nodes,submit,gpus_per_node,duration\n2,0,1,90061\n1,45,1,30\n");
        add("several GPU columns", "devices from gpu_request",
            "gpu,gpu_limit,gpu_request,submit,duration\nV100,4,2,0,90061\nT4,4,1,45,30\n");
        add("TRES without GPUs", "devices from ReqGRES",
            "JobID|Submit|Elapsed|AllocTRES|ReqGRES\n1|0|90061|cpu=1|gpu:2\n2|45|30|cpu=1|gpu:1\n");
        add("cut IDs", "3 job steps.Some job IDs are cut off",
            "JobID|Submit|Elapsed|AllocTRES\n52000417_10|0|90061|billing=1,gres/gpu=2\n"
            "52000417_10+|0|90061|billing=1,gres/gpu=2\n52000417_10+|0|9|gres/gpu=2\n"
            "52000418_10+|45|30|billing=1,gres/gpu=1\n52000418_10+|45|30|gres/gpu=1\n");
        add("joined exports", "2 still running, 1 listed more than once",
            "JobID|Submit|Elapsed|State|AllocTRES\n1|0|50|RUNNING|gres/gpu=2\n"
            "JobID|Submit|Elapsed|State|AllocTRES\n1|0|90061|TIMEOUT|gres/gpu=2\n2|45|30|FAILED|gres/gpu=1\n"
            "2|45|30|FAILED|gres/gpu=1\n3|50|5|RUNNING|gres/gpu=1\n");
        add("no end yet", "1 still running",
            "submit,gpus,elapsed,end\n0,2,90061,90061\n45,1,30,80\n50,1,5,Unknown\n");
        add("duration with waiting", "differs from end minus start in 1 of 2 rows, so it is ignored",
            "submit,start,end,gpus,duration\n0,0,90061,2,90061\n45,145,175,1,130\n");
        add("suspended job", "differs from End minus Start in 2 of 2 rows.",
            "Submit,Start,End,NGPUs,Elapsed\n0,0,99999,2,90061\n45,45,175,1,30\n");
        add("bars in text", "devices from AllocTRES",
            "JobID|JobName|Submit|Constraints|Elapsed|AllocTRES\n1|lr=1|wd=0|7|0||90061|cpu=1,gres/gpu=2\n"
            "2|a|45|a100|v100|30|cpu=1,gres/gpu=1\n");
        add("overflowing time", "devices from AllocTRES",
            "   CPUTime Submit    Elapsed  AllocTRES \n---------- ------ ---------- ---------- \n"
            "106-16:00:00      0 1-01:01:01 gres/gpu=2 \n  00:00:30     45   00:00:30 gres/gpu=1 \n");
        add("PBS", "devices from Resource_List.ngpus",
            "JobID,Submit,Elapsed,Resource_List.ngpus\n7.pbs01,0,90061,2\n8[1].batch.example,45,30,1\n");
        add("Slurm's steps under other column names", "2 job steps",
            "job_id,submit,elapsed,gpus\n90,0,90061,2\n90.batch,0,90061,2\n90.0,0,90000,2\n91,45,30,1\n");
        add("Unix milliseconds", "Unix time in milliseconds",
            "createdAt,GPUs,runtime\n1700000000500,2,25:01:01\n1700000045500,1,00:30\n");
        add("units in names", "Duration (min) (minutes)",
            "Arrival (h);Number of GPUs;Duration (min);GPU hours\n0;2;1501,01666667;50\n0,0125;1;0,5;0\n");
        add("spreadsheet dates", "submit (days)",
            "submit,gpus,duration\n45000.5,2,90061\n45000.5005208333,1,30\n");
        add("local dates", "dates with the day first",
            "submitted\tdevices\telapsed\n01/02/2024 11:59:30 PM\t2\t1 day, 1:01:01\n"
            "02/02/2024 12:00:15 AM\t1\t30s\n");
    }
    void layouts_giveTheSameJobs() {
        QFETCH(QByteArray, text);
        QFETCH(QString, note);
        QCOMPARE(jobsIn(text), "0/2/90061 45/1/30");
        QString notes;
        for (const std::string& one : traceOf(text).notes) notes += QString::fromStdString(one);
        QVERIFY2(notes.contains(note), qPrintable(notes));
    }

    void withoutAHeader_stepsAndRunningJobsAreSkipped() {
        QCOMPARE(jobsIn("7|0|60|COMPLETED|gres/gpu=2\n7.batch|0|60|COMPLETED|gres/gpu=2\n"
                        "7.0|0|60|COMPLETED|gres/gpu=2\n8|5|9|RUNNING|gres/gpu=1\n",
                        {.arrival = "2", .devices = "5", .duration = "3"}),
                 "0/2/60");
    }

    void theRecordedOutcome_comesFromTheStartTimes() {
        const RecordedOutcome recorded =
            traceOf("submit,start,gpus,duration\n0,0,4,10\n0,10,3,10\n0,5,1,10\n").recorded;
        QVERIFY(recorded.peakDevices == 5 && recorded.meanWaitingSeconds == 5 &&
                recorded.meanCompletionSeconds == 15);
        const RecordedOutcome unknown = traceOf("submit,gpus,duration\n0,4,10\n0,3,10\n").recorded;
        QVERIFY(unknown.peakDevices == 7 && !unknown.meanWaitingSeconds);
    }

    void sacctJson_isNotMistakenForSettings() {
        QVERIFY(parseJobsJson("a.json", R"({"jobs": [{"job_id": 5}]})").error().ends_with(kSacctCommand));
    }

    void timeCells_keepSecondsAndZones() {
        for (const auto& [text, seconds] : {std::pair{"1970-01-02", 86'400.0},
                                            {"1970-01-02T08:00:01.5+08:00", 86'401.5},
                                            {"1970-01-01 00:00:07-0130", 5407},
                                            {"1970-01-01T00:00:07Z", 7},
                                            {"Jan 2, 1970 1:00:05 PM", 133'205},
                                            {"0 days 01:00:00", 3600},
                                            {"2-03:00", 183'600},
                                            {"1h30m", 5400},
                                            {"2.5 min", 150}})
            QCOMPARE(timeCell(text, DateOrder::Auto).value_or(TimeCell{}).seconds, seconds);
        for (const char* text :
             {"soon", "1:75:00", "12:", ":", "1:00:00 later", "2024-13-01 00:00", "5 GPUs"})
            QVERIFY2(!timeCell(text, DateOrder::Auto), text);
    }

    void resourceLists_countEachGpuOnce() {
        QCOMPARE(gpusInTres("gres/gpu:a100=2,gres/gpu:v100=1"), 3.0);
        QCOMPARE(gpusInTres("gpu:v100:4(IDX:0-3)"), 4.0);
        QCOMPARE(gpusInTres("cpu=1,gres/gpuutil=90,mem+"), 0.0);
        QVERIFY(!gpusInTres("cpu=8,gres/gpu=1+") && !gpusInTres("V100"));
    }

    void options_overrideEveryGuess() {
        const QByteArray text =
            "submit,gpus,duration,when,cards,took,until\n5,1,1,3,2,1:30,10\n0,1,1,2,4,2,6\n";
        QCOMPARE(jobsIn(text), "5/1/1 0/1/1");
        QCOMPARE(jobsIn(text, {.arrival = "When", .devices = "5", .duration = "took"}), "1/2/90 0/4/2");
        QCOMPARE(jobsIn(text, {.duration = "took", .durationUnit = TimeUnit::Hours}), "5/1/5400 0/1/7200");
        QCOMPARE(jobsIn(text, {.start = "when", .end = "until", .timeUnit = TimeUnit::Minutes}),
                 "300/1/420 0/1/240");
        QCOMPARE(jobsIn(text, {.devices = "cards", .maxJobs = 1}), "0/4/1");
        QCOMPARE(jobsIn("7,2,60\n9,1,30\n", {.arrival = "1", .devices = "2", .duration = "3"}),
                 "0/2/60 2/1/30");
        QCOMPARE(jobsIn("num_inst,submit,gpus,duration\n4,0,2,9\n", {.instances = "none"}), "0/2/9");
        const QByteArray dates = "submit,gpus,duration\n1/2/2024,1,1\n1/3/2024,1,1\n";
        QCOMPARE(traceOf(dates).spec.jobs[1].arrivalSeconds, 86'400.0);
        QCOMPARE(traceOf(dates, {.dateOrder = DateOrder::DayFirst}).spec.jobs[1].arrivalSeconds,
                 29 * 86'400.0);
    }

    void badTables_areRefusedWithCauseAndPlace() {
        for (const auto& [text, expected] : {
                 std::pair{"submit,cards,duration\n0,1,5\n",
                           "trace.devices: no column of trace.csv was recognised"},
                 {"submit,gpus,duration\n0,1,5\n1,1,long\n",
                  "data row 2, column 3 (duration): long, expected"},
                 {"submit,gpus,duration\n0,1,5\n1,1e9,5\n", "data row 2, column 2 (gpus)"},
                 {"submit,gpus,duration\n0,1,5\n5e9,1,5\n", "check the time unit"},
                 {"submit,gpus,duration\n0,0,5\n", "no usable jobs. Skipped 1 of 1 row: 1 without a GPU."},
                 {"submit,gpus,duration\n", "has no data rows"},
                 {"JobID|Submit|Elapsed|AllocTRES\n1|0|00:00:05|billing=1+\n", "billing=1+ is cut off"},
                 {"JobID     State\n----- ---------\n1     COMPLETED\n",
                  "--starttime=now-30days --format=JobID,JobName,Submit"},
                 {R"([{"submit": 0, "gpus": 1}])", "a job trace in JSON"},
             })
            QVERIFY2(errorOf(text).contains(expected), qPrintable(expected + (" ≠ " + errorOf(text))));
        QVERIFY(errorOf("submit,gpus,duration\n0,1,5\n", {.arrival = "t"}).startsWith("trace.arrival: "));
    }

    void aCluster_holdsTheLargestJobAndTheMeanLoad() {
        const auto machinesFor = [](const QByteArray& rows) {
            JobsSpec spec = traceOf("submit,gpus,duration\n" + rows).spec;
            sizeClusterForJobs(spec);
            return spec.cluster.machines;
        };
        QCOMPARE(machinesFor("0,9,1\n1000,1,1\n"), 3);
        QCOMPARE(machinesFor(QByteArray("0,4,10\n").repeated(6)), 8);
    }
};

RONDO_TEST(TestJobTraces)

}  // namespace tst_job_traces

#include "tst_job_traces.moc"

// Damaged input from a script's process and from trace files. tests/outside has the behaviour with valid
// input.
#include <QFile>
#include <QTemporaryDir>
#include <QTest>

#include "engine/outside/profiler/assemble_job.h"
#include "engine/outside/profiler/rank_reader.h"
#include "engine/outside/profiler/trace_report.h"
#include "engine/outside/script/launch.h"
#include "tests/support/test_main.h"

namespace tst_outside_input {

using namespace rondo;

class TestOutsideInput final : public QObject {
    Q_OBJECT
    /// A shell script stands in for Python. Each of two ranks answers with the line, and then exits.
    Report launchAnswering(QByteArray line) const {
        const QByteArray batch = "read a <&3; echo '" + line.replace('`', '"') + "' >&3\n";
        QFile python(folder_.filePath("python"));
        if (python.open(QIODevice::WriteOnly))
            python.write("#!/bin/sh\necho '[{\"do\": \"clock\"}]' >&3\n" + batch + batch +
                         "while read a <&3; do echo '[{\"do\": \"exit\"}]' >&3; done\n");
        python.setPermissions(QFile::ReadOwner | QFile::WriteOwner | QFile::ExeOwner);
        python.close();
        const std::string file = python.fileName().toStdString();
        return launchScript({.script = file,
                             .spec = {.origin = RunOrigin::Script, .workers = 2},
                             .python = file,
                             .records = true})
            .report;
    }
    static Result<profiler::RankTrace> read(std::string_view text, profiler::EventNames& names) {
        const auto source = [&](std::span<char> buffer) {
            const std::size_t count = text.copy(buffer.data(), 150);
            text.remove_prefix(count);
            return count;
        };
        const auto traces = profiler::readRanks("trace.json", source, names);
        if (!traces) return traces.problems();
        return traces->front();
    }

    QTemporaryDir folder_;

  private Q_SLOTS:
    void invalidRequests_failTheRun() {
        const auto posting = [](const QByteArray& fields) -> QByteArray {
            return "[{`do`: `group`, `members`: [0, 1]}, {`do`: `post`, " + fields + "}, {`do`: `wait`}]";
        };
        const Report valid =
            launchAnswering(posting("`kind`: `all_reduce`, `peer`: -1, `elements`: 10, `element_bytes`: 2"));
        QVERIFY2(valid.traffic.payloadBytes == 40, valid.error.c_str());
        QVERIFY(launchAnswering(posting("`kind`: `recv`, `peer`: -1")).error.starts_with("Deadlock"));
        for (const QByteArray& line : QByteArrayList{
                 "nonsense", "[]", "[7]", "[{`do`: `step`}]",
                 "[{`do`: `group`, `members`: [2]}, {`do`: `exit`}]", posting("`kind`: `send`, `peer`: 2"),
                 posting("`kind`: `all_to_all`, `peer`: -1, `sends`: [1]"),
                 posting("`kind`: `barrier`, `peer`: -1, `group`: `x`")})
            QVERIFY2(QString::fromStdString(launchAnswering(line).error).contains("invalid data"), line);
    }

    void traceCutAnywhere_keepsTheEventsBeforeTheCut() {
        std::string text = "{`traceEvents`: [";
        std::vector<std::size_t> ends;
        for (int index = 0; index < 8; ++index) {
            text += std::string("{`ph`: `X`, `cat`: `kernel`, `name`: `") +
                    (index % 3 == 2 ? "ncclKernel_AllReduce" : "a `b` \\c \xff") +
                    "`, `ts`: " + std::to_string(10 * index) + ", `dur`: 14, `args`: {`device`: 0}}";
            ends.push_back(text.size());
            text += ",\n";
        }
        std::ranges::replace(text, '`', '"');
        for (std::size_t length = 0; length <= text.size(); ++length) {
            profiler::TracedJob job;
            const auto trace = read(std::string_view(text).substr(0, length), job.names);
            QCOMPARE(trace ? std::ssize(trace->work) + std::ssize(trace->comms) : 0,
                     std::ranges::upper_bound(ends, length) - ends.begin());
            if (!trace) continue;
            QVERIFY(trace->header.truncated);
            job.ranks = {*trace, *trace};
            profiler::assembleJob(job);
            const double measured = profiler::meanSeconds(job.steps());
            QVERIFY(profiler::replayJob(std::move(job), {.noStraggler = true, .speed = 2}).report.seconds <
                    measured);
        }
    }
};

RONDO_TEST(TestOutsideInput)

}  // namespace tst_outside_input

#include "tst_outside_input.moc"

#include "ui/pages/runs/run_reader.h"

#include <QElapsedTimer>
#include <utility>

#include "engine/events/recording.h"
#include "engine/events/recording_ends.h"
#include "engine/results/report.h"
#include "engine/results/run_names.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

constexpr int kTellAfterMs = 50;

void readFigures(RecordedRun& run) {
    run.read = true;
    run.over = !isBeingRecorded(run.file.toStdString());  // before its end is read, which may still come
    const auto ends = readEnds(run.file.toStdString());
    if (!ends) {
        run.problem = QString::fromStdString(ends.problems().front().what);
        return;
    }
    if (ends->started) {
        run.begun = ends->started->unixMilliseconds;
        if (auto spec = parseRecordedSpec(ends->started->spec)) {
            run.name = QString::fromStdString(spec->name);
            run.algorithm = algorithmWords(*spec);
            run.spec = std::make_shared<const RunSpec>(std::move(*spec));
        }
    }
    if (!ends->ended) return;
    run.end = ends->ended->state;
    const auto report = readReport(ends->ended->report);
    if (!report) return;
    if (run.spec) run.spec = std::make_shared<const RunSpec>(withLiveFaults(*run.spec, report->faults));
    run.accuracy = report->testAccuracy;
    run.r2 = report->testR2;
    run.testLoss = report->testLoss;
    if (report->serving) run.latencyMs = report->serving->latencyMs.p95;
}

}  // namespace

RecordedRun::RecordedRun(const QFileInfo& info)
    : file(info.absoluteFilePath()), bytes(info.size()), changed(info.lastModified()) {}

bool RecordedRun::sameFile(const RecordedRun& other) const {
    return file == other.file && bytes == other.bytes && changed == other.changed;
}

QDateTime RecordedRun::when() const {
    return begun > 0 ? QDateTime::fromMSecsSinceEpoch(begun) : changed;
}

void RunReader::read(std::vector<RecordedRun> runs) {
    job_.cancel();
    if (runs.empty()) return Q_EMIT finished();
    auto readAll = [this, runs = std::move(runs)](const SideJob::Token& token) mutable {
        std::vector<RecordedRun> some;
        const auto tell = [&] {
            const auto batch = std::make_shared<const std::vector<RecordedRun>>(std::exchange(some, {}));
            token.post([this, batch] { Q_EMIT found(batch); });
        };
        QElapsedTimer sinceTold;
        sinceTold.start();
        for (RecordedRun& run : runs) {
            if (token.stop_requested()) return;  // one file takes only milliseconds
            readFigures(run);
            some.push_back(std::move(run));
            if (sinceTold.elapsed() < kTellAfterMs) continue;
            tell();
            sinceTold.restart();
        }
        tell();
    };
    job_.start(std::move(readAll), [this] { Q_EMIT finished(); });
}

}  // namespace rondo::ui

#include "ui/pages/runs/run_reader.h"

#include <QElapsedTimer>
#include <algorithm>
#include <map>
#include <utility>

#include "engine/events/recording.h"
#include "engine/events/recording_ends.h"
#include "engine/results/report.h"
#include "engine/results/run_names.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"
#include "ui/run/sources/recordings.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

/// Each batch makes the list sort itself, so the batches become rarer.
constexpr qint64 kFirstBatchMs = 50, kMaxBatchMs = 800;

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

void compareWith(RecordedRun& run, const RecordedRun& before) {
    run.comparedWith = before.spec;
    run.difference = differenceLabel(*run.spec, *before.spec, false);
    if (run.difference.isEmpty() && isSameRun(*run.spec, *before.spec))
        run.difference = RunReader::tr("Same settings");
}

}  // namespace

RecordedRun::RecordedRun(const QFileInfo& info)
    : file(info.absoluteFilePath()),
      weightsBytes(QFileInfo(RecordingsFolder::weightsOf(file)).size()),
      bytes(info.size() + weightsBytes),
      written(info.lastModified().toMSecsSinceEpoch()) {}

bool RecordedRun::sameFile(const RecordedRun& other) const {
    return file == other.file && bytes == other.bytes && written == other.written;
}

QDateTime RecordedRun::when() const {
    return QDateTime::fromMSecsSinceEpoch(begun > 0 ? begun : written);
}

void RunReader::read(std::vector<RecordedRun> runs) {
    job_.cancel();
    auto readAll = [this, runs = std::move(runs)](const SideJob::Token& token) mutable {
        std::map<const RecordedRun*, RecordedRun> changed;
        const auto tell = [&] {
            const auto batch = std::make_shared<std::vector<RecordedRun>>();
            for (auto& [place, run] : std::exchange(changed, {})) batch->push_back(std::move(run));
            token.post([this, batch] { Q_EMIT found(batch); });
        };
        QElapsedTimer sinceTold;
        sinceTold.start();
        qint64 batchMs = kFirstBatchMs;
        RecordedRun* later = nullptr;
        for (RecordedRun& run : runs) {
            if (token.stop_requested()) return;  // one file takes only milliseconds
            if (!run.read) {
                readFigures(run);
                changed.insert_or_assign(&run, run);
            }
            if (!run.spec) continue;
            if (later && later->comparedWith != run.spec) {
                compareWith(*later, run);
                changed.insert_or_assign(later, *later);
            }
            later = &run;
            if (sinceTold.elapsed() < batchMs) continue;
            tell();
            sinceTold.restart();
            batchMs = std::min(2 * batchMs, kMaxBatchMs);
        }
        if (later && later->comparedWith) {  // the run before it has been deleted
            later->comparedWith.reset();
            later->difference.clear();
            changed.insert_or_assign(later, *later);
        }
        tell();
    };
    job_.start(std::move(readAll), [this] { Q_EMIT finished(); });
}

}  // namespace rondo::ui

#include "ui/views/comparison/sweep_trainer.h"

#include <QFile>
#include <QJsonDocument>
#include <QJsonValue>
#include <utility>

#include "engine/base/platform/priority.h"
#include "engine/settings/run_spec_json.h"
#include "ui/run/sources/recordings.h"

namespace rondo::ui {

SweepTrainer::SweepTrainer(QString engine, QObject* parent) : QObject(parent), engine_(std::move(engine)) {
    connect(&process_, &ChildProcess::outputReceived, this,
            [this](const QByteArray& bytes) { output_ += bytes; });
    connect(&process_, &ChildProcess::finished, this, &SweepTrainer::onExit);
}

void SweepTrainer::start(const RunSpec& spec, const QString& recording) {
    attacks_ = false;
    QStringList options{"--quiet"};
    if (!recording.isEmpty())
        options += {"--record", recording, "--kept-weights", RecordingsFolder::weightsOf(recording)};
    launch(spec, QStringLiteral("run"), options);
}

void SweepTrainer::attack(const RunSpec& spec) {
    attacks_ = true;
    launch(spec, QStringLiteral("reconstruct"), {});
}

void SweepTrainer::launch(const RunSpec& spec, const QString& command, const QStringList& options) {
    cancel();
    spec_ = spec;
    output_.clear();
    const auto folder = std::make_shared<QTemporaryDir>();
    if (!folder->isValid()) return Q_EMIT failed(folder->errorString());
    QFile settings(folder->filePath(QStringLiteral("settings.json")));
    const QByteArray text = QByteArray::fromStdString(toText(spec));
    if (!settings.open(QIODevice::WriteOnly) || settings.write(text) != text.size() || !settings.flush())
        return Q_EMIT failed(settings.errorString());
    process_.start(engine_, QStringList{command, settings.fileName(), "--json"} + options, folder);
    if (process_.pid() > 0 && spec.runOn == RunOn::Virtual)
        platform::lowerPriority(static_cast<pid_t>(process_.pid()));
}

void SweepTrainer::onExit(const ChildProcess::Exit& exit) {
    if (const QJsonValue error = attacks_ ? QJsonDocument::fromJson(output_)[u"distance"] : QJsonValue();
        error.isDouble()) {
        RunOutcome outcome{spec_, {}};
        outcome.metrics[Metric::ReconstructionError] = error.toDouble();
        return Q_EMIT finished(outcome, {});
    }
    if (const auto report = attacks_ ? std::nullopt : readReport(output_.toStdString());
        report && (exit.succeeded() || report->status == RunState::Failed)) {
        RunOutcome outcome = RunOutcome::of(*report);
        outcome.spec = spec_;
        return Q_EMIT finished(outcome, QString::fromStdString(report->error));
    }
    const QString said = process_.lastErrorLine();
    Q_EMIT failed(said.isEmpty() ? exit.description : said);
}

}  // namespace rondo::ui

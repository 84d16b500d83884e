#include "ui/views/comparison/sweep_trainer.h"

#include <QFile>
#include <utility>

#include "engine/settings/run_spec_json.h"

namespace rondo::ui {

SweepTrainer::SweepTrainer(QString engine, QObject* parent) : QObject(parent), engine_(std::move(engine)) {
    connect(&process_, &ChildProcess::outputReceived, this,
            [this](const QByteArray& bytes) { output_ += bytes; });
    connect(&process_, &ChildProcess::finished, this, &SweepTrainer::onExit);
}

void SweepTrainer::start(const RunSpec& spec) {
    cancel();
    output_.clear();
    const auto folder = std::make_shared<QTemporaryDir>();
    if (!folder->isValid()) return Q_EMIT failed(folder->errorString());
    QFile settings(folder->filePath(QStringLiteral("settings.json")));
    const QByteArray text = QByteArray::fromStdString(toText(spec));
    if (!settings.open(QIODevice::WriteOnly) || settings.write(text) != text.size() || !settings.flush())
        return Q_EMIT failed(settings.errorString());
    process_.start(engine_, {"run", settings.fileName(), "--json", "--quiet"}, folder);
}

void SweepTrainer::onExit(const ChildProcess::Exit& exit) {
    const auto report = exit.succeeded() ? readReport(output_.toStdString()) : std::nullopt;
    if (report) return Q_EMIT finished(*report);
    const QString said = process_.lastErrorLine();
    Q_EMIT failed(said.isEmpty() ? exit.description : said);
}

}  // namespace rondo::ui

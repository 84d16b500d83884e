#include "ui/run/form/layer_measurement.h"

#include <QFile>

#include "engine/settings/run_spec_json.h"

namespace rondo::ui {

LayerMeasurement::LayerMeasurement(QString program, SettingsDocument& document, QObject* parent)
    : QObject(parent), program_(std::move(program)), document_(document) {
    connect(&process_, &ChildProcess::finished, this, &LayerMeasurement::onExit);
}

void LayerMeasurement::toggle() {
    if (busy())
        end();
    else
        start();
}

void LayerMeasurement::serve(StageTable& table) {
    connect(&table, &StageTable::measureWanted, this, &LayerMeasurement::toggle);
    connect(this, &LayerMeasurement::busyChanged, &table, &StageTable::setMeasuring);
}

void LayerMeasurement::start() {
    folder_ = std::make_unique<QTemporaryDir>();
    of_ = document_.validSpec();
    QFile settings(file("settings.json"));
    const std::string text = prettyPrint(toJson(of_));
    if (!folder_->isValid() || !settings.open(QIODevice::WriteOnly) ||
        settings.write(text.data(), static_cast<qint64>(text.size())) != static_cast<qint64>(text.size())) {
        folder_.reset();
        Q_EMIT failed(tr("The layers can't be profiled, because a temporary file can't be written."));
        return;
    }
    settings.close();
    Q_EMIT busyChanged(true);
    process_.request(program_, {QStringLiteral("measure"), file("settings.json"), QStringLiteral("--out"),
                                file("timed.json")});
}

void LayerMeasurement::onExit() {
    const auto timed = loadRunSpec(file("timed.json").toStdString());
    const QString said = QString::fromUtf8(process_.errorOutput()).trimmed();
    const bool same = document_.validSpec() == of_;
    end();
    if (!timed)
        Q_EMIT failed(tr("Profiling the layers failed.\n%1").arg(said));
    else if (!same)
        Q_EMIT failed(tr("The settings changed during profiling. Profile the layers again."));
    else
        document_.changeTo(*timed, "cluster.times.layers");
}

void LayerMeasurement::end() {
    process_.cancel();
    folder_.reset();
    Q_EMIT busyChanged(false);
}

}  // namespace rondo::ui

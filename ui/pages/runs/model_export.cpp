#include "ui/pages/runs/model_export.h"

#include <QDir>
#include <utility>

#include "engine/data/sources/data_files.h"
#include "engine/settings/run_spec_json.h"
#include "ui/kit/save_file.h"
#include "ui/run/sources/recordings.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {
/// An export that is under way may finish after the window has closed.
constexpr std::chrono::seconds kTimeToExport{30};
}  // namespace

QString askWhereToSaveModel(QWidget* parent, const QString& folder, const QString& runName) {
    const QString name = fileNameFor(runName, tr("model")) + QStringLiteral(".safetensors");
    return askWhereToSave(parent, tr("Save model"), QDir(folder).filePath(name),
                          {{tr("Weights for another run"), QStringLiteral("safetensors")},
                           {tr("ONNX model"), QStringLiteral("onnx")},
                           {tr("TorchScript for PyTorch"), QStringLiteral("pt")},
                           {tr("C source for small devices"), QStringLiteral("c")}});
}

ModelExport::ModelExport(QString program, QObject* parent)
    : QObject(parent), program_(std::move(program)), process_(this, kTimeToExport) {
    connect(&process_, &ChildProcess::finished, this, [this](const ChildProcess::Exit& exit) {
        if (exit.succeeded()) return Q_EMIT done(file_, {});
        const QString said = process_.lastErrorLine().remove(QStringLiteral("rondo-cli: "));
        Q_EMIT done(file_, said.isEmpty() ? exit.description : said);
    });
}

void ModelExport::start(const RecordedRun& run, const QString& file) {
    file_ = file;
    const QString suffix = QFileInfo(file).suffix();
    QStringList arguments{"export", RecordingsFolder::weightsOf(run.file),
                          "--to",   suffix == u"pt" ? "torch" : suffix,
                          "--out",  file};
    const auto folder = std::make_shared<QTemporaryDir>();
    // Quantisation calibrates on the data, and only the settings say where its files are.
    if (suffix == u"c" && run.spec && isFromFiles(run.spec->data)) {
        const QString settings = folder->filePath(QStringLiteral("settings.json"));
        if (const QString problem = saveFile(settings, QByteArray::fromStdString(toText(*run.spec)));
            !problem.isEmpty())
            return Q_EMIT done(file, problem);
        arguments << QStringLiteral("--settings") << settings;
    }
    process_.request(program_, arguments, folder);
}

}  // namespace rondo::ui

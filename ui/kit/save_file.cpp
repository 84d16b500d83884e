#include "ui/kit/save_file.h"

#include <QCoreApplication>
#include <QFileDialog>
#include <QFileInfo>
#include <QMessageBox>
#include <algorithm>

#include "engine/base/atomic_file.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Only the suffixes of `kinds` count, so "loss lr 0.002" has none.
QString withSuffix(const QString& file, const std::vector<FileKind>& kinds, const FileKind& chosen) {
    for (const FileKind& kind : kinds)
        if (file.endsWith(u'.' + kind.suffix, Qt::CaseInsensitive))
            return QFileInfo::exists(file) ? file : file.chopped(kind.suffix.size()) + kind.suffix;
    return file + (file.endsWith(u'.') ? chosen.suffix : u'.' + chosen.suffix);
}

bool mayReplaceFile(QWidget* parent, const QString& title, const QString& file) {
    if (!QFileInfo::exists(file)) return true;
    QMessageBox question(QMessageBox::Question, title,
                         tr("%1 already exists. Do you want to replace it?").arg(QFileInfo(file).fileName()),
                         QMessageBox::Yes | QMessageBox::No, parent);
    question.setTextFormat(Qt::PlainText);
    question.setDefaultButton(QMessageBox::No);
    return question.exec() == QMessageBox::Yes;
}

}  // namespace

ProtectedInputs::ProtectedInputs(QObject* window, std::function<std::vector<InputFile>()> inputs)
    : QObject(window), inputs_(std::move(inputs)) {}

QString ProtectedInputs::whyRefused(const QWidget* widget, const QString& file) {
    const std::vector<OutputFile> outputs{{"", file.toStdString()}};
    if (!QFileInfo(file).isFile()) return {};  // nothing can be lost, and saving reports its own errors
    std::vector<InputFile> inputs;
    for (const QObject* owner = widget; owner; owner = owner->parent())
        for (const QObject* child : owner->children())
            if (const auto* known = dynamic_cast<const ProtectedInputs*>(child)) inputs = known->inputs_();
    return QString::fromStdString(textOf(checkOutputs(outputs, inputs)));
}

QString askWhereToSave(QWidget* parent, const QString& title, const QString& proposed,
                       const std::vector<FileKind>& kinds) {
    const QFileInfo place(proposed);
    QFileDialog dialog(parent, title, place.absolutePath());
    dialog.setAcceptMode(QFileDialog::AcceptSave);
    QStringList filters;
    for (const FileKind& kind : kinds) filters << QStringLiteral("%1 (*.%2)").arg(kind.name, kind.suffix);
    dialog.setNameFilters(filters);
    // The dialog would ask about the name as it was typed, and not about the name with its suffix.
    dialog.setOption(QFileDialog::DontConfirmOverwrite);
    const auto first = std::ranges::find(kinds, place.suffix(), &FileKind::suffix);
    const qsizetype proposedKind = first == kinds.end() ? 0 : first - kinds.begin();
    dialog.selectNameFilter(filters[proposedKind]);
    dialog.selectFile(place.fileName());
    while (dialog.exec() == QDialog::Accepted) {
        const qsizetype chosen =
            filters.indexOf(dialog.selectedNameFilter());  // a desktop's dialog may have none
        QString file = withSuffix(dialog.selectedFiles().value(0), kinds,
                                  kinds[static_cast<std::size_t>(chosen < 0 ? proposedKind : chosen)]);
        const QString why = ProtectedInputs::whyRefused(parent, file);
        if (why.isEmpty() && mayReplaceFile(parent, title, file)) return file;
        if (why.isEmpty()) continue;
        QMessageBox refusal(QMessageBox::Warning, title, why, QMessageBox::Ok, parent);
        refusal.setTextFormat(Qt::PlainText);
        refusal.exec();
    }
    return {};
}

QString saveFile(const QString& file, const QByteArray& bytes) {
    // Qt 6.4's QSaveFile would replace the old file even if its last buffer does not fit on the disk.
    AtomicFile out(file.toStdString());
    out.write(std::as_bytes(std::span(bytes.constData(), static_cast<std::size_t>(bytes.size()))));
    const Problems problems = out.finish();
    return problems.empty() ? QString() : file + u' ' + QString::fromStdString(problems.front().what);
}

const QEvent::Type ExportEvent::kType = static_cast<QEvent::Type>(QEvent::registerEventType());

void announceExport(const QStringList& files) {
    ExportEvent event(files);
    QCoreApplication::sendEvent(QCoreApplication::instance(), &event);
}

QString fileNameFor(const QString& subject, const QString& what) {
    constexpr int kLongest = 60;  ///< letters of the subject
    QString name;
    for (const QChar letter : subject.left(kLongest) + QLatin1Char(' ') + what) {
        if (letter.isLetterOrNumber())
            name += letter.toLower();
        else if (!name.isEmpty() && !name.endsWith(QLatin1Char('-')))
            name += QLatin1Char('-');
    }
    if (name.endsWith(QLatin1Char('-'))) name.chop(1);
    return name;
}

}  // namespace rondo::ui

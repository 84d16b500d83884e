#include "ui/pages/lab/script_on_disk.h"

#include <QDir>
#include <QStandardPaths>

#include "engine/base/atomic_file.h"
#include "engine/base/resources.h"
#include "engine/base/text_file.h"
#include "engine/outside/script/script_file.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

QByteArray contentOf(const QString& path) {
    constexpr std::size_t kMaxBytes = 2'000'000;
    if (!QFileInfo(path).isFile()) return {};
    const auto bytes = readBytes(path.toStdString(), kMaxBytes, "a script");
    return bytes ? QByteArray::fromStdString(*bytes) : QByteArray();
}

}  // namespace

QString ownScriptsFolder() {
    return QStandardPaths::writableLocation(QStandardPaths::DocumentsLocation) + QStringLiteral("/Rondo");
}

ScriptOnDisk::ScriptOnDisk(QString path) : path_(std::move(path)), content_(contentOf(path_)) {
    const auto script = readScript(path_.toStdString());
    editable_ = script && !script->isNotebook && content_.isValidUtf8() && !content_.contains('\0');
}

QByteArray ScriptOnDisk::encoded(QString code) const {
    if (content_.contains("\r\n")) code.replace(u'\n', QStringLiteral("\r\n"));
    return code.toUtf8().prepend(content_.startsWith(kByteOrderMark.data()) ? kByteOrderMark.data() : "");
}

bool ScriptOnDisk::isShipped() const {
    const QString resources = QFileInfo(QString::fromStdString(resourcesFolder())).canonicalFilePath();
    return QFileInfo(path_).canonicalFilePath().startsWith(resources + u'/');
}

ScriptOnDisk::Saved ScriptOnDisk::save(const QString& code) const {
    const QString name = QFileInfo(path_).fileName();
    if (isShipped()) return saveCopy(code, tr("%1 is part of Rondo.").arg(name));
    if (QFile::exists(path_) && contentOf(path_) != content_)
        return saveCopy(code, tr("Another program has changed %1.").arg(name));
    if (!QFile::exists(path_) || QFileInfo(path_).isWritable()) {
        const QByteArray bytes = encoded(code);
        AtomicFile file(path_.toStdString());
        file.write(std::as_bytes(std::span(bytes.constData(), static_cast<std::size_t>(bytes.size()))));
        if (file.finish().empty()) return {path_, {}};
    }
    return saveCopy(code, tr("%1 cannot be written.").arg(name));
}

ScriptOnDisk::Saved ScriptOnDisk::saveCopy(const QString& code, const QString& reason) const {
    const QFileInfo original(path_);
    // Beside the original, the copy finds the same modules and data.
    const bool staysBeside = !isShipped() && QFileInfo(original.path()).isWritable();
    const QDir folder(staysBeside ? original.path() : ownScriptsFolder());
    folder.mkpath(QStringLiteral("."));
    QFile copy;
    for (int number = 2; copy.fileName().isEmpty() || copy.exists(); ++number)
        copy.setFileName(folder.filePath(original.completeBaseName() + u'_' + QString::number(number) +
                                         QStringLiteral(".py")));
    const QByteArray bytes = encoded(code);
    if (copy.open(QIODevice::NewOnly) && copy.write(bytes) == bytes.size() && copy.flush())
        return {copy.fileName(), tr("%1 Your version is saved as %2.").arg(reason, copy.fileName())};
    return {{}, tr("%1 Saving a copy as %2 failed: %3.").arg(reason, copy.fileName(), copy.errorString())};
}

}  // namespace rondo::ui

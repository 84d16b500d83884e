#include "ui/pages/runs/kept_file.h"

#include <QDateTime>
#include <QDir>
#include <QFileInfo>
#include <utility>

#include "ui/views/curves/comparison_file.h"

namespace rondo::ui {

KeptFile::KeptFile(KeptRuns& kept, QString file, bool stores, QObject* parent)
    : QObject(parent),
      kept_(kept),
      file_(std::move(file)),
      stores_(stores),
      lock_(file_ + QStringLiteral(".lock")) {
    lock_.setStaleLockTime(0);  // it ends with its process, never by its age
    connect(&kept_, &KeptRuns::changed, this, &KeptFile::onChanged);
}

KeptFile::~KeptFile() {
    // The kept runs themselves may be gone by now.
    writer_.wait();
    if (waiting_) writeComparison(file_, latest_);
}

void KeptFile::restore() {
    if (!QFileInfo::exists(file_)) return;
    read_ = QFileInfo(file_).lastModified();
    auto runs = readComparison(file_);
    if (runs) {
        restoring_ = true;
        kept_.restore(std::move(runs.value()));
        restoring_ = false;
        return;
    }
    const QString why = QString::fromStdString(runs.problems().front().what);
    const QFileInfo old(file_);
    const QString aside = old.dir().filePath(
        QDateTime::currentDateTime().toString(QStringLiteral("'kept until 'yyyy-MM-dd HH-mm-ss.")) +
        old.suffix());
    if (stores_ && !QFile::rename(file_, aside)) stores_ = false;  // else the next change would replace it
    Q_EMIT failed(tr("The runs that were kept for comparison can't be read: %1. The file was left at %2")
                      .arg(why, stores_ ? aside : file_));
}

/// The first window that stores anything holds the lock until it closes. Later, one that was open meanwhile
/// lacks the runs that were stored, so it leaves the file alone.
bool KeptFile::mayStore() {
    if (!stores_ || lock_.isLocked()) return stores_;
    if (QDir().mkpath(QFileInfo(file_).absolutePath()) && lock_.tryLock(0)) {
        const QFileInfo now(file_);
        if (!now.exists() || now.lastModified() == read_) return true;
        lock_.unlock();
    } else if (lock_.error() != QLockFile::LockFailedError) {
        return true;  // the folder can't be written: the attempt says why
    }
    if (!std::exchange(told_, true))
        Q_EMIT failed(
            tr("Another window of Rondo is storing its kept runs. The runs kept in this window will be lost "
               "when it closes, unless you choose File → Save comparison as…"));
    return false;
}

void KeptFile::onChanged() {
    // The runs themselves are shared.
    const std::vector<KeptRuns::Entry> before = std::exchange(latest_, kept_.stored());
    if (before == latest_ || restoring_ || !mayStore()) return;
    waiting_ = true;
    if (!writer_.busy()) write();
}

void KeptFile::write() {
    waiting_ = false;
    writer_.start(
        [file = file_, runs = latest_] { return writeComparison(file, runs); },
        [this](const QString& problem) {
            if (!problem.isEmpty() && !std::exchange(told_, true))
                Q_EMIT failed(tr("The kept runs can't be stored for the next start. %1").arg(problem));
            if (waiting_) write();
        });
}

}  // namespace rondo::ui

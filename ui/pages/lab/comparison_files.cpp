#include "ui/pages/lab/comparison_files.h"

#include <QAction>
#include <QDateTime>
#include <QDir>
#include <QFileInfo>
#include <QMenu>

#include "engine/base/phrases.h"
#include "engine/studies/study.h"
#include "ui/kit/number_text.h"
#include "ui/kit/save_file.h"
#include "ui/kit/toast.h"
#include "ui/views/curves/comparison_file.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

/// Of a comparison file, or of the report of a run.
Result<std::vector<KeptRuns::Entry>> runsToCompareIn(const QString& file) {
    try {
        const std::optional<Study> study = readStudy(file.toStdString());
        if (!study || study->isSweep()) return readComparison(file);
        // The run is not kept, since the file has it.
        const Report& report = study->runs.front().report;
        const qint64 written = QFileInfo(file).lastModified().toMSecsSinceEpoch();
        return std::vector<KeptRuns::Entry>{
            {.slot = -1,
             .name = QString::fromStdString(report.spec.name),
             .run = std::make_shared<const KeptRun>(KeptRun::of(report, written)),
             .isKept = false}};
    } catch (const BadInput& bad) {
        return Problem{"", capitalised(bad.problems().front().what) + '.'};
    }
}

}  // namespace

ComparisonFiles::ComparisonFiles(QWidget& window, KeptRuns& kept, Session& session, MessageBar& messages,
                                 const QString& stored)
    : QObject(&window),
      window_(window),
      kept_(kept),
      session_(session),
      messages_(messages),
      stored_(kept, stored, session.keeps(), nullptr),
      save_(new QAction(tr("Save &comparison as…"), this)) {
    const auto refresh = [this] {
        save_->setEnabled(!kept_.entries().empty());
        save_->setToolTip(kept_.entries().empty() ? tr("The Compare tab has no runs yet")
                                                  : tr("Saves the runs in the Compare tab as one file"));
    };
    connect(save_, &QAction::triggered, this, &ComparisonFiles::saveAs);
    connect(&kept_, &KeptRuns::changed, this, refresh);
    connect(&stored_, &KeptFile::failed, this,
            [this](const QString& why) { messages_.show(Severity::Warning, why); });
    refresh();
}

void ComparisonFiles::fillMenu(QMenu& menu) {
    menu.addAction(save_);
}

void ComparisonFiles::open(const QString& file) {
    const QString name = QFileInfo(file).fileName();
    auto runs = runsToCompareIn(file);
    if (!runs)
        return messages_.show(
            Severity::Error,
            tr("%1 can't be opened. %2").arg(name, QString::fromStdString(runs.problems().front().what)));
    const std::size_t there = runs->size();
    const auto added = kept_.add(std::move(runs.value()));
    if (!added)
        return messages_.show(
            Severity::Warning,
            tr("%1 has %2 runs, but there is room for only %3 more. Remove some in the Compare tab first.")
                .arg(name)
                .arg(there)
                .arg(kept_.room()));
    session_.keepFolderOf(file);
    Q_EMIT opened();
    const QString words =
        *added > 0 ? countedText(static_cast<qint64>(*added), tr("1 run was added"), tr("%1 runs were added"))
                   : tr("all its runs are already in the comparison");
    showToast(*this, tr("%1: %2").arg(name, words));
}

void ComparisonFiles::saveAs() {
    const QString proposed =
        QDir(session_.folder()).filePath(tr("Comparison") + QLatin1Char('.') + kComparisonSuffix);
    const QString file =
        askWhereToSave(&window_, tr("Save comparison"), proposed, {{tr("Comparisons"), kComparisonSuffix}});
    if (file.isEmpty()) return;
    const Problems problems = writeComparison(file, kept_.entries());
    if (!problems.empty()) return messages_.show(Severity::Error, QString::fromStdString(textOf(problems)));
    session_.keepFolderOf(file);
    announceExport({file});
    showToast(*this, tr("Saved: %1").arg(QFileInfo(file).fileName()));
}

}  // namespace rondo::ui

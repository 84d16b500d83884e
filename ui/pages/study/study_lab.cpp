#include "ui/pages/study/study_lab.h"

#include <QDir>
#include <QElapsedTimer>
#include <QFileInfo>
#include <csignal>

#include "engine/data/decoded_files.h"
#include "engine/exports/study_export.h"
#include "engine/results/example_question.h"
#include "engine/settings/run_spec_json.h"
#include "ui/kit/cards.h"
#include "ui/kit/controls.h"
#include "ui/kit/save_file.h"
#include "ui/kit/toast.h"
#include "ui/kit/widgets.h"
#include "ui/pages/study/study_board.h"
#include "ui/pages/study/study_editor.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

constexpr int kStudyPollMs = 400;

/// The plan's own settings need not be valid without the values of a run.
RunSpec settingsOfStudy(const Study& study) {
    const Result<RunSpec> own = storedSpecFrom(study.plan.settings);
    if (own && study.plan.listed.empty()) return *own;
    return study.runs.empty() ? study.plan.uncheckedSpecOf(study.plan.values().front())
                              : study.runs.front().report.spec;
}

std::string exportOfStudy(const Study& study, const StudyGrid& grid, const QString& suffix) {
    if (suffix == u"tex") return studyLatex(grid);
    if (suffix == u"md") return studyMarkdown(grid);
    return suffix == u"svg" ? studySvg(study) : studyCsv(study, StudyTable::Summary);
}

}  // namespace

StudyLab::StudyLab(Parts parts) : LabMode(&parts.lab), parts_(std::move(parts)) {
    following_.markAsPartOfRun();
    poll_.setInterval(kStudyPollMs);
    connect(&poll_, &QTimer::timeout, this, [this] {
        if (!following_.pending() && !previewing_.pending()) followFile(following_);
    });
    connect(&parts_.document, &SettingsDocument::changed, this, &StudyLab::followForm);
    connect(&process_, &ChildProcess::finished, this, &StudyLab::onExit);
}

StudyLab::~StudyLab() {
    if (process_.pid() > 0 && !isStopping_) ::kill(static_cast<pid_t>(process_.pid()), SIGINT);
}

void StudyLab::makeView() {
    view_ = new QWidget(&parts_.lab);
    view_->setObjectName(QStringLiteral("study"));
    view_->hide();
    editor_ = new StudyEditor;
    board_ = new StudyBoard;
    status_ = styledLabel({}, TextStyle::Body);
    status_->setObjectName(QStringLiteral("studyStatus"));
    status_->setWordWrap(true);
    start_ = styledButton({}, ButtonStyle::Primary);
    start_->setObjectName(QStringLiteral("studyStart"));
    export_ = styledButton(tr("Export…"), ButtonStyle::Secondary);
    export_->setToolTip(
        tr("Saves the table for LaTeX, Markdown or a spreadsheet, or the curves as a figure"));
    QPushButton* close = styledButton(tr("Close"), ButtonStyle::Secondary);
    close->setToolTip(tr("Returns to the single run. Run → Study… shows the study again"));
    auto* head = new QWidget;
    auto* rows = new QVBoxLayout(head);
    auto* bar = new QHBoxLayout;
    bar->addWidget(status_, 1);
    for (QPushButton* button : {start_, export_, close}) bar->addWidget(button);
    rows->addWidget(editor_);
    rows->addLayout(bar);
    QBoxLayout* column = gaplessBox(QBoxLayout::TopToBottom, view_, kCardGap);
    column->addWidget(cardAround("studyPlanCard", head));
    column->addWidget(board_, 1);
    view_->setMinimumSize(1, 1);
    connect(editor_, &StudyEditor::edited, this, [this] {
        isPreviewOld_ = true;
        previewSoon_.start();
    });
    connect(start_, &QPushButton::clicked, this, [this] { isRunning() ? stop() : start(); });
    connect(export_, &QPushButton::clicked, this, &StudyLab::exportTable);
    connect(close, &QPushButton::clicked, this, &StudyLab::leave);
}

bool StudyLab::belongsToForm() const {
    return stored_ && isSameRun(base_, parts_.document.validSpec());
}

void StudyLab::show() {
    const bool isFirst = !view_;
    if (isFirst) makeView();
    const RunSpec& spec = parts_.document.validSpec();
    if (!isRunning() && !isShown_) {
        const bool isOther =
            isFirst || base_.algorithm.index() != spec.algorithm.index() || (stored_ && !belongsToForm());
        if (isOther) {
            stored_ = nullptr;
            file_.clear();
            isEditable_ = true;
            base_ = spec;
        }
        editor_->offerSettingsOf(spec, isOther);
        preview();
    }
    isShown_ = true;
    poll_.start();
    Q_EMIT changed();
    Q_EMIT shown();
}

void StudyLab::leave() {
    opening_.cancel();
    poll_.stop();
    if (std::exchange(isShown_, false)) Q_EMIT changed();
}

void StudyLab::describe(LabLook& look) const {
    const bool hasFile = !file_.isEmpty() && (isRunning() || preview_.continues);
    look.title = hasFile ? QFileInfo(file_).fileName() : tr("New study");
    look.cards = {.cover = view_, .staysBesideCover = true};
    if (isRunning()) look.transport = {.name = look.title, .busy = true};
}

void StudyLab::open(const QString& file) {
    const QString path = QFileInfo(file).absoluteFilePath();
    if (isRunning() && path == file_) return show();
    opening_.start([path](const std::stop_token& /*stop*/) { return StudyReading::of(path); },
                   [this, path](const StudyReading& read) {
                       const QString name = QFileInfo(path).fileName();
                       if (!read.study)
                           return parts_.messages.show(Severity::Error,
                                                       tr("%1 can't be opened. %2").arg(name, read.problem));
                       if (!read.study->isSweep()) return Q_EMIT singleRunChosen(path);
                       if (!isRunning()) return adopt(path, read.study);
                       show();
                       parts_.messages.show(
                           Severity::Warning,
                           tr("This study is still running. Stop it before you open %1.").arg(name));
                   });
}

void StudyLab::adopt(const QString& file, const std::shared_ptr<const Study>& study) {
    if (!parts_.loadSettings(settingsOfStudy(*study))) return;
    if (!view_) makeView();
    file_ = file;
    stamp_ = stampOfFile(file.toStdString());
    stored_ = study;
    base_ = parts_.document.validSpec();
    editor_->offerSettingsOf(base_, true);
    isEditable_ = editor_->showPlan(study->plan);
    parts_.session.keepFolderOf(file);
    parts_.session.addRecent(file);
    show();
}

void StudyLab::followForm() {
    if (!isShown_ || isRunning()) return;
    editor_->offerSettingsOf(parts_.document.validSpec(), false);
    isPreviewOld_ = true;
    previewSoon_.start();
}

void StudyLab::preview() {
    previewSoon_.stop();
    following_.cancel();
    isPreviewOld_ = true;
    RunSpec spec = parts_.document.validSpec();
    if (parts_.document.hasAutomaticName())
        spec.name = RunSpec().name;  // it would name only one of the methods
    const std::shared_ptr<const Study> stored = belongsToForm() ? stored_ : nullptr;
    const auto sweep = stored && !isEditable_ ? std::nullopt : std::optional(editor_->sweep());
    previewing_.start(
        [stored, sweep, settings = toStandardJson(spec)](const std::stop_token& /*stop*/) {
            return StudyPreview::of(stored, sweep, settings);
        },
        [this](StudyPreview next) {
            isPreviewOld_ = previewSoon_.isActive();
            present(std::move(next));
        });
}

/// Another program may be writing the file too. A long report is read less often.
void StudyLab::followFile(SideJob& job) {
    constexpr int kRestPerReading = 2;
    const std::string stamp = stampOfFile(file_.toStdString());
    if (file_.isEmpty() || stamp.empty() || stamp == stamp_) return;
    QElapsedTimer clock;
    clock.start();
    job.start(
        [file = file_](const std::stop_token& /*stop*/) {
            const std::shared_ptr<const Study> study = StudyReading::of(file).study;
            return study && study->isSweep() ? StudyPreview::of(study, std::nullopt, nullptr)
                                             : StudyPreview();
        },
        [this, stamp, clock, isOwn = isRunning() || &job != &following_](StudyPreview read) {
            stamp_ = stamp;
            poll_.setInterval(std::max(kStudyPollMs, kRestPerReading * static_cast<int>(clock.elapsed())));
            // Another study may have taken the file, and the form does not have its settings.
            if (!isOwn && (!read.study || !stored_ || !read.study->plan.hasSameRuns(stored_->plan))) return;
            if (read.study) stored_ = read.study;
            if (!isRunning()) return preview();
            if (read.study) present(std::move(read));
        });
}

void StudyLab::present(StudyPreview next) {
    preview_ = std::move(next);
    if (preview_.grid) board_->present(preview_.study, *preview_.grid);
    setFaded(*board_, !preview_.grid);
    showButtons();
    Q_EMIT changed();
}

void StudyLab::showButtons() {
    const bool isValid = preview_.study && preview_.problem.isEmpty();
    editor_->setEnabled(!isRunning() && (isEditable_ || !belongsToForm()));
    status_->setText(isRunning() && isStopping_ ? tr("Stopping…") : preview_.status(isRunning()));
    restyle(*status_, "problem", !preview_.problem.isEmpty());
    start_->setText(preview_.continues ? tr("Continue") : tr("Start…"));
    if (isRunning()) start_->setText(tr("Stop the study"));
    start_->setEnabled(isRunning() || isValid);
    start_->setVisible(isRunning() || !preview_.study || preview_.study->missing > 0);
    export_->setEnabled(preview_.grid && !preview_.grid->metrics.empty());
}

void StudyLab::start() {
    if (isPreviewOld_) {
        preview();
        previewing_.finish();
    }
    if (!preview_.study || !preview_.problem.isEmpty() || preview_.study->missing == 0) return;
    if (!parts_.document.problems().empty())
        return parts_.messages.show(Severity::Error, parts_.document.problemText());
    QStringList arguments{QStringLiteral("run"), file_, QStringLiteral("--quiet")};
    const auto folder = std::make_shared<QTemporaryDir>();
    if (!preview_.continues || preview_.study != stored_) arguments << preview_.sweepOptions();
    if (!preview_.continues) {
        const QString proposed = QDir(parts_.session.folder()).filePath(tr("study.json"));
        const QString file =
            askWhereToSave(view_, tr("Save the study"), proposed, {{tr("Studies"), QStringLiteral("json")}});
        if (file.isEmpty()) return;
        arguments[1] = folder->filePath(QStringLiteral("settings.json"));
        if (const QString why =
                saveFile(arguments[1], QByteArray::fromStdString(prettyPrint(preview_.study->plan.settings)));
            !why.isEmpty())
            return parts_.messages.show(Severity::Error, why);
        arguments << QStringLiteral("--report=") + file;
        file_ = file;
        stored_ = nullptr;
        isEditable_ = true;
        base_ = parts_.document.validSpec();
        parts_.session.keepFolderOf(file);
        parts_.session.addRecent(file);
    }
    previewSoon_.stop();
    previewing_.cancel();
    following_.cancel();
    stamp_ = stampOfFile(file_.toStdString());
    isStopping_ = false;
    process_.start(parts_.program, arguments, folder);
    showButtons();
    Q_EMIT changed();
}

void StudyLab::stop() {
    if (process_.pid() <= 0) return;
    if (std::exchange(isStopping_, true)) return process_.kill();
    ::kill(static_cast<pid_t>(process_.pid()), SIGINT);
    showButtons();
}

void StudyLab::onExit(const ChildProcess::Exit& exit) {
    const QString prefix = QStringLiteral("rondo-cli: ");
    QStringList problems;
    for (const QString& line : QString::fromUtf8(process_.errorOutput()).split('\n'))
        if (line.startsWith(prefix)) problems << line.mid(prefix.size());
    if (problems.isEmpty() && exit.kind != ChildProcess::Exit::Kind::Exited && !isStopping_)
        problems
            << tr("The training process has ended (%1). The finished runs are saved.").arg(exit.description);
    if (!problems.isEmpty()) parts_.messages.show(Severity::Error, problems.join('\n'));
    if (problems.isEmpty() && !isStopping_ && !isShown_)
        showToast(*this, tr("The study has finished. Run → Study… shows it."));
    following_.cancel();
    editor_->offerSettingsOf(parts_.document.validSpec(), false);
    if (stampOfFile(file_.toStdString()) == stamp_) return preview();
    followFile(previewing_);
}

void StudyLab::exportTable() {
    const QFileInfo study(file_);
    const QString file =
        askWhereToSave(view_, tr("Export the study"),
                       study.dir().filePath(study.completeBaseName() + QStringLiteral(".tex")),
                       {{tr("LaTeX table"), QStringLiteral("tex")},
                        {tr("Markdown table"), QStringLiteral("md")},
                        {tr("Figure of the curves"), QStringLiteral("svg")},
                        {tr("All metrics for a spreadsheet"), QStringLiteral("csv")}});
    if (file.isEmpty() || !preview_.grid) return;
    QString why;
    try {
        why = saveFile(file, QByteArray::fromStdString(exportOfStudy(*preview_.study, *board_->grid(),
                                                                     QFileInfo(file).suffix().toLower())));
    } catch (const BadInput& bad) {
        why = tr("The figure cannot be drawn: %1.")
                  .arg(QString::fromStdString(bad.problems().front().what).section(';', 0, 0));
    }
    if (!why.isEmpty()) return parts_.messages.show(Severity::Error, why);
    announceExport({file});
    showToast(*this, tr("Saved: %1").arg(QFileInfo(file).fileName()));
}

}  // namespace rondo::ui

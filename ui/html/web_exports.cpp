#include "ui/html/web_exports.h"

#include <QCheckBox>
#include <QDesktopServices>
#include <QDialogButtonBox>
#include <QFileDialog>
#include <QFormLayout>
#include <QMenu>
#include <QProgressBar>
#include <QProgressDialog>
#include <QRegularExpression>
#include <QSpinBox>

#include "ui/html/course_site.h"
#include "ui/html/demo_lesson.h"
#include "ui/kit/save_file.h"
#include "ui/kit/themed.h"
#include "ui/kit/widgets.h"
#include "ui/pages/lab/example_answers.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/run/store/run_forks.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

WebExports::WebExports(const Parts& parts) : QObject(&parts.window), parts_(parts) {
    connect(&process_, &ChildProcess::outputReceived, this, &WebExports::showProgress);
    connect(&process_, &ChildProcess::finished, this, &WebExports::onFinished);
}

void WebExports::addRunEntry(QMenu& menu) {
    const auto add = [&](const QString& text, const QString& tip, void (WebExports::*act)()) {
        QAction* action = menu.addAction(text, this, act);
        const auto refresh = [this, action, tip] {
            action->setEnabled(!parts_.controller.recordingFile().isEmpty() &&
                               !parts_.controller.recording());
            action->setToolTip(action->isEnabled() ? tip : tr("Finish a run or open a recording first"));
        };
        connect(&menu, &QMenu::aboutToShow, action, refresh);
        connect(&parts_.controller, &RunController::stateChanged, action, refresh);
        refresh();
    };
    add(tr("Export run as a we&b page…"), tr("Write one HTML file that replays this run in any browser"),
        &WebExports::exportRun);
    add(tr("Export step as s&lides or GIF…"), tr("Write the narration of one step as a PDF or an animation"),
        &WebExports::exportSlides);
}

void WebExports::addCourseEntries(QMenu& menu) {
    QMenu* entries = menu.addMenu(tr("Export as &web pages"));
    entries->addAction(tr("&Built-in course…"), this, [this] { exportLessons({}); });
    entries->addAction(tr("&Your own lessons…"), this, [this] {
        QStringList files = QFileDialog::getOpenFileNames(&parts_.window, tr("Choose the lessons to export"),
                                                          parts_.session.folder(), tr("Lessons (*.md)"));
        if (files.isEmpty()) return;
        files.sort();
        parts_.session.keepFolderOf(files.front());
        exportLessons(files);
    });
}

std::optional<QStringList> WebExports::askForRunOptions() {
    const RunStore& store = parts_.controller.store();
    const std::span<const StepPoint> steps =
        serves(store.spec()) ? std::span<const StepPoint>() : ownSteps(store);
    QStringList arguments;
    if (parts_.focus.liarsHidden()) arguments << QStringLiteral("--hide-attackers");
    if (steps.empty() && store.all<SourceAttached>().empty()) return arguments;

    QDialog dialog(&parts_.window);
    dialog.setWindowTitle(tr("Export run as a web page"));
    auto* form = new QFormLayout(&dialog);
    auto* step = new QSpinBox;
    auto* source = new QCheckBox(tr("Include the script's source &code"));
    form->addRow(traitsOf(store.spec()).hasClients() ? tr("&Round to replay") : tr("&Step to replay"), step);
    form->addRow(source);
    form->setRowVisible(step, !steps.empty());
    form->setRowVisible(source, !store.all<SourceAttached>().empty());
    if (!steps.empty()) {
        step->setRange(steps.front().step, steps.back().step + 1);
        step->setSpecialValueText(tr("Automatic"));
        if (const auto cursor = parts_.focus.cursor())
            step->setValue(steps[*stepIndexAt(steps, *cursor)].step + 1);
    }
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Save | QDialogButtonBox::Cancel, &dialog);
    buttons->button(QDialogButtonBox::Save)->setText(tr("&Export…"));
    form->addRow(buttons);
    connect(buttons, &QDialogButtonBox::accepted, &dialog, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, &dialog, &QDialog::reject);
    if (dialog.exec() != QDialog::Accepted) return std::nullopt;
    if (step->value() > step->minimum())
        arguments << QStringLiteral("--step") << QString::number(step->value());
    if (source->isChecked()) arguments << QStringLiteral("--with-source");
    return arguments;
}

void WebExports::exportRun() {
    const QString recording = QFileInfo(parts_.controller.recordingFile()).absoluteFilePath();
    const QString name =
        fileNameFor(QString::fromStdString(parts_.controller.store().spec().name), tr("run"));
    const auto options = askForRunOptions();
    if (!options) return;
    const QString file =
        askWhereToSave(&parts_.window, tr("Export run as a web page"),
                       QDir(parts_.session.folder()).filePath(name + QStringLiteral(".html")),
                       {{tr("Web pages"), QStringLiteral("html")}});
    if (file.isEmpty()) return;
    parts_.session.keepFolderOf(file);
    start(tr("Exporting the run"), QStringList{recording, QStringLiteral("--export-html"), file} + *options,
          file);
}

void WebExports::exportSlides() {
    const RunStore& store = parts_.controller.store();
    const auto cursor = parts_.focus.cursor();
    const auto step = cursor ? stepIndexAt(store.steps(), *cursor) : std::nullopt;
    const int stepNumber = step ? store.steps()[*step].step + 1 : 0;
    const QString name = fileNameFor(QString::fromStdString(store.spec().name), tr("step"));
    const QString file =
        askWhereToSave(&parts_.window, tr("Export step as slides or GIF"),
                       QDir(parts_.session.folder()).filePath(name + QStringLiteral(".pdf")),
                       {{tr("Slides"), QStringLiteral("pdf")}, {tr("Animation"), QStringLiteral("gif")}});
    if (file.isEmpty()) return;
    parts_.session.keepFolderOf(file);
    const bool isPdf = file.endsWith(u".pdf", Qt::CaseInsensitive);
    if (isPdf && !parts_.demo() && !awaitAlternatives()) return;
    const bool onTimeline = QLatin1String(parts_.panels.featured().name) == u"timeline";
    const auto scratch = std::make_shared<QTemporaryDir>();
    QStringList arguments{QFileInfo(parts_.controller.recordingFile()).absoluteFilePath()};
    if (parts_.focus.liarsHidden()) arguments << QStringLiteral("--hide-attackers");
    if (step) arguments << QStringLiteral("--step") << QString::number(stepNumber);
    if (onTimeline) arguments << QStringLiteral("--on-timeline");
    if (Result<DemoSubject> demo = parts_.demo()) {
        if (onTimeline) demo.value().all.picture = "timeline";
        demo.value().all.moment = cursor;
        if (const auto lecture = lectureOfDemo(*demo, scratch->path(), parts_.resources))
            arguments = {QString::fromStdString(lecture->file())};
    }
    start(tr("Exporting the step"), arguments << QStringLiteral("--export-animation") << file, file, scratch);
}

bool WebExports::awaitAlternatives() {
    if (!parts_.answers.isRunning()) parts_.answers.runForPresentation();
    if (!parts_.answers.isRunning()) return true;
    QProgressDialog waiting(tr("The slides are exported once all alternatives have run…"), tr("Cancel"), 0, 0,
                            &parts_.window);
    waiting.setWindowTitle(tr("Export step as slides"));
    waiting.findChild<QProgressBar*>()->setTextVisible(false);
    connect(&parts_.answers, &ExampleAnswers::changed, &waiting, [&] {
        if (!parts_.answers.isRunning()) waiting.accept();
    });
    return waiting.exec() == QDialog::Accepted;
}

void WebExports::offerPage() {
    announceExport(written_);
    parts_.messages.offer(
        tr("Exported %1.").arg(page_), page_.endsWith(u".html") ? tr("Open in browser") : tr("Open"),
        [page = page_] { QDesktopServices::openUrl(QUrl::fromLocalFile(page)); }, Severity::Information);
}

void WebExports::exportLessons(const QStringList& files) {
    const QString folder = QFileDialog::getExistingDirectory(
        &parts_.window, tr("Choose a folder for the pages"), parts_.session.folder());
    if (folder.isEmpty()) return;
    QStringList written;
    try {
        for (const QString& name : CourseSite(files, parts_.resources).fileNames())
            written << QDir(folder).filePath(name);
    } catch (const BadInput& bad) {
        return parts_.messages.show(Severity::Error,
                                    tr("The export failed: %1").arg(QString::fromUtf8(bad.what())));
    }
    QStringList arguments{QStringLiteral("--export-course"), folder};
    for (const QString& file : files) arguments << QStringLiteral("--lesson") << file;
    start(tr("Exporting the course"), arguments, written.front());
    written_ = written;
}

void WebExports::start(const QString& title, const QStringList& arguments, const QString& page,
                       std::shared_ptr<QTemporaryDir> scratch) {
    page_ = page;
    written_ = {page};
    delete progress_;
    progress_ = new QProgressDialog({}, tr("Cancel"), 0, 0, &parts_.window);
    progress_->setWindowTitle(title);
    progress_->setLabel(styledLabel(title + u'…', TextStyle::Body));
    progress_->findChild<QProgressBar*>()->setTextVisible(false);  // The themes' bars are too thin for it.
    progress_->setMinimumWidth(themeOf(parts_.window).space(130));
    progress_->setAutoReset(false);
    connect(progress_, &QProgressDialog::canceled, this, [this] {
        process_.cancel();
        progress_->deleteLater();
    });
    progress_->show();
    process_.request(parts_.program, arguments, std::move(scratch));
}

void WebExports::showProgress(const QByteArray& lines) {
    static const QRegularExpression kProgress(QStringLiteral("^Page (\\d+) of (\\d+): "));
    const QString line = QString::fromUtf8(lines).trimmed().section(u'\n', -1);
    const QRegularExpressionMatch match = kProgress.match(line);
    if (!progress_ || !match.hasMatch()) return;
    progress_->setLabelText(line);
    progress_->setMaximum(match.captured(2).toInt());
    progress_->setValue(match.captured(1).toInt() - 1);
}

void WebExports::onFinished(const ChildProcess::Exit& exit) {
    delete progress_;
    if (exit.succeeded()) return offerPage();
    const bool explained =
        exit.kind == ChildProcess::Exit::Kind::Exited && !process_.lastErrorLine().isEmpty();
    parts_.messages.show(
        Severity::Error,
        tr("The export failed: %1").arg(explained ? process_.lastErrorLine() : exit.description));
}

}  // namespace rondo::ui

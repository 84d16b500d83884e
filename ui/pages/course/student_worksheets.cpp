#include "ui/pages/course/student_worksheets.h"

#include <QDateTime>
#include <QDir>
#include <QInputDialog>
#include <QMenu>
#include <algorithm>
#include <cmath>

#include "engine/lessons/answers/lesson_grade.h"
#include "engine/stored/stored_lessons.h"
#include "ui/kit/save_file.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/course/player/lesson_outcome.h"
#include "ui/pages/course/worksheet_files.h"
#include "ui/pages/session.h"
#include "ui/tr.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {

constexpr const char* kStudentNameKey = "worksheet/name";

LessonProgress earlierProgress(const Session& session, const LessonEntry& lesson) {
    return LessonProgress::from(
        session.text(progressKeyOf(lesson.name.toStdString(), lesson.format).c_str()));
}

void saveEarlierWorksheet(const WorksheetSaver& saver, const LessonEntry& entry, const QString& resources,
                          const QString& recordings) {
    const std::string presets = resources.toStdString() + "/runs";
    const auto lesson = readLesson(entry.file.toStdString(), presets);
    if (!lesson) return saver.messages.show(Severity::Error, QString::fromStdString(lesson.error()));
    const LessonProgress progress = earlierProgress(saver.session, entry);
    // The progress has the measured values, and the folder has the pictures.
    LessonResults results(*lesson, presets, {});
    saver.save({*lesson, progress, results,
                recordings + u'/' + QString::fromStdString(runsFolderNameOf(lesson->name, lesson->format))});
}

std::optional<QString> askForStudent(const WorksheetSaver& saver, const LessonProgress& progress,
                                     const QString& title, const QString& label) {
    const QString known = progress.student.isEmpty() ? saver.session.text(kStudentNameKey) : progress.student;
    bool accepted = false;
    const QString name =
        QInputDialog::getText(&saver.window, title, label, QLineEdit::Normal, known, &accepted)
            .simplified()
            .left(kMaxStudentCharacters);
    if (!accepted) return {};
    saver.session.keep(kStudentNameKey, name);
    return name;
}

/// Returns the numbers of the pages whose prediction or explanation is missing.
QStringList fillInAnswers(AnswersFile& answers, const WorksheetSource& source) {
    QStringList missing;
    auto prediction = answers.predictions.begin();
    auto explanation = answers.explanations.begin();
    int index = 0;
    for (const LessonPage& page : source.lesson.pages) {
        bool complete = true;
        if (const auto& question = page.question) {
            const auto answer = source.progress.answers.value(QString::fromStdString(question->name));
            const LessonOutcome outcome = outcomeOf(source.lesson, *question, answer, source.results);
            const auto isFinite = [](double value) { return std::isfinite(value); };
            if (!question->hasOptions() && std::ranges::all_of(outcome.result, isFinite))
                prediction->result = outcome.result;
            (prediction++)->answer = outcome.given;
            complete = !outcome.given.empty();
        }
        if (page.task && page.task->kind == LessonTask::Kind::Explain) {
            explanation->text = source.progress.sentences.value(index).toStdString();
            complete = !writtenWords((explanation++)->text, 1).empty() && complete;
        }
        ++index;
        if (!complete) missing << QString::number(index);
    }
    return missing;
}

}  // namespace

std::optional<QString> WorksheetSaver::saveAnswers(const WorksheetSource& source, AnswersFile answers) const {
    auto name =
        askForStudent(*this, source.progress, tr("Save answers"), tr("Your name, as your teacher knows it:"));
    if (!name) return {};
    if (name->isEmpty()) {
        messages.show(Severity::Warning,
                      tr("Your answers were not saved, because the file needs your name."));
        return {};
    }
    const QString proposed = fileNameFor(QString::fromStdString(answers.lesson), *name) + "-answers.json";
    const QString file =
        askWhereToSave(&window, tr("Save answers"), QDir(session.folder()).filePath(proposed),
                       {{tr("Answers files"), QStringLiteral("json")}});
    if (file.isEmpty()) return {};
    session.keepFolderOf(file);
    answers.student = name->toStdString();
    answers.saved = QDateTime::currentDateTimeUtc().toString(Qt::ISODateWithMs).toStdString();
    const QStringList missing = fillInAnswers(answers, source);
    const QString problem = saveFile(file, QByteArray::fromStdString(answersText(answers)));
    if (problem.isEmpty()) announceExport({file});
    if (!problem.isEmpty())
        messages.show(Severity::Error, problem);
    else if (missing.isEmpty())
        messages.show(Severity::Information, tr("Saved your answers as %1.").arg(file));
    else
        messages.show(Severity::Warning,
                      (missing.size() == 1 ? tr("Saved %1, but it is incomplete: page %2 has no answer.")
                                           : tr("Saved %1, but it is incomplete: pages %2 have no answer."))
                          .arg(file, missing.join(QStringLiteral(", "))));
    return name;
}

std::optional<QString> WorksheetSaver::save(const WorksheetSource& source) const {
    auto name = askForStudent(*this, source.progress, tr("Save worksheet"),
                              tr("Your name (leave it empty to write it by hand):"));
    if (!name) return {};
    const QString proposed =
        fileNameFor(QString::fromStdString(source.lesson.title), tr("worksheet")) + ".pdf";
    const QString file =
        askWhereToSave(&window, tr("Save worksheet"), QDir(session.folder()).filePath(proposed),
                       {{tr("PDF"), QStringLiteral("pdf")}, {tr("Markdown"), QStringLiteral("md")}});
    if (file.isEmpty()) return {};
    session.keepFolderOf(file);
    Worksheet sheet = worksheetOf(source, QDate::currentDate());
    sheet.student = *name;
    const QString problem = writeWorksheet(file, sheet);
    if (problem.isEmpty()) announceExport({file});
    if (!problem.isEmpty())
        messages.show(Severity::Error, tr("The worksheet could not be saved as %1: %2.").arg(file, problem));
    else
        messages.show(Severity::Information, tr("Saved the worksheet as %1.").arg(file));
    return name;
}

void WorksheetSaver::addEarlierEdition(QMenu& menu, const QString& resources,
                                       const QString& recordings) const {
    QMenu* earlier = nullptr;
    for (const LessonEntry& lesson : findLessons(resources + QStringLiteral("/lessons/earlier"))) {
        const LessonProgress progress = earlierProgress(session, lesson);
        if (progress.answers.isEmpty() && progress.sentences.isEmpty() && progress.done.isEmpty()) continue;
        if (!earlier) earlier = menu.addMenu(tr("Worksheets from the &earlier course"));
        earlier->addAction(lesson.title + u'…', earlier, [saver = *this, lesson, resources, recordings] {
            saveEarlierWorksheet(saver, lesson, resources, recordings);
        });
    }
}

}  // namespace rondo::ui

#include "ui/pages/course/editor/lecture_editor.h"

#include <algorithm>

namespace rondo::ui {

namespace {

Problems takeLeftOut(const Result<std::vector<std::string>>& result, QStringList& leftOut) {
    if (!result) return result.problems();
    for (const std::string& sentence : *result) leftOut << QString::fromStdString(sentence);
    return {};
}

}  // namespace

LectureEditor::LectureEditor(const QString& presets)
    : presets_(presets.toStdString()),
      history_([](const State& /*saved*/) {},
               [this](const State& state, const std::string& /*path*/) {
                   const Problems problems = lecture_->restore(state.text);
                   if (!problems.empty()) return Q_EMIT undoFailed(QString::fromStdString(textOf(problems)));
                   Q_EMIT restructured(state.page);
               }) {}

QString LectureEditor::open(const QString& wanted) {
    const bool isSame = wanted == file() && !lecture_->isOutdated();
    auto lecture = Lecture::open(wanted.toStdString(), presets_);
    if (!lecture) return QString::fromStdString(lecture.error());
    lecture_ = std::move(lecture).value();
    if (!isSame) undoStack().clear();
    return {};
}

void LectureEditor::create(const QString& file, const QString& title) {
    lecture_ = Lecture::create(file.toStdString(), title.toStdString(), presets_);
    undoStack().clear();
}

QString LectureEditor::edit(const UndoStep& step, int before, int after,
                            const std::function<Problems()>& change) {
    const State old{lecture_->text(), before};
    const bool hadPages = !lecture_->lesson().pages.empty();
    if (const Problems problems = change(); !problems.empty())
        return QString::fromStdString(textOf(problems));
    if (lecture_->text() == old.text) return {};
    if (hadPages) history_.push(old, {lecture_->text(), after}, step);
    if (step.merges)
        Q_EMIT retyped(after);
    else
        Q_EMIT restructured(after);
    return {};
}

QString LectureEditor::setTitle(int page, const QString& typed) {
    return edit({tr("typing"), "title " + std::to_string(page), true}, page, page,
                [&] { return lecture_->setTitle(page, typed.toStdString()); });
}

QString LectureEditor::setText(int page, const QString& typed) {
    return edit({tr("typing"), "text " + std::to_string(page), true}, page, page,
                [&] { return lecture_->setText(page, typed.toStdString()); });
}

QString LectureEditor::movePage(int from, int to) {
    return edit({tr("moving the page")}, from, to, [&] { return lecture_->movePage(from, to); });
}

QString LectureEditor::removePage(int page) {
    const int next = std::min(page, static_cast<int>(lecture_->lesson().pages.size()) - 2);
    return edit({tr("deleting the page")}, page, next, [&] { return lecture_->removePage(page); });
}

QString LectureEditor::addQuestion(int page, const QuestionDraft& question) {
    return edit({tr("adding the question")}, page, page,
                [&] { return lecture_->addQuestion(page, question); });
}

QString LectureEditor::changeQuestion(int page, const QuestionDraft& question) {
    return edit({tr("changing the question")}, page, page,
                [&] { return lecture_->changeQuestion(page, question); });
}

QString LectureEditor::addPage(const PageSubject& subject, QStringList& leftOut) {
    const int page = static_cast<int>(lecture_->lesson().pages.size());
    return edit({tr("adding the page")}, page - 1, page,
                [&] { return takeLeftOut(lecture_->addPage(subject), leftOut); });
}

QString LectureEditor::updatePage(int page, const PageSubject& subject, QStringList& leftOut) {
    return edit({tr("updating the page")}, page, page,
                [&] { return takeLeftOut(lecture_->updatePage(page, subject), leftOut); });
}

}  // namespace rondo::ui

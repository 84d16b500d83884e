#include "ui/pages/course/editor/lecture_editor.h"

#include <algorithm>

#include "engine/lessons/lecture/typed_text.h"
#include "ui/pages/course/pictures/picture_file.h"

namespace rondo::ui {

namespace {

Problems takeLeftOut(const Result<std::vector<std::string>>& result, QStringList& leftOut) {
    if (!result) return result.problems();
    for (const std::string& sentence : *result) leftOut << QString::fromStdString(sentence);
    return {};
}

/// If the PDF is gone, the titles of the lecture's pages stand in for its own.
SlideDeck deckInLecture(const Lesson& lesson, const LessonPicture& slide) {
    if (const auto path = findPicture(lesson.folder, slide))
        if (const auto deck = readSlideDeck(QString::fromStdString(*path));
            deck && deck->titles.size() <= kMaxLessonPages)
            return {slide.file, deck->titles};
    SlideDeck deck{slide.file, {}};
    for (const LessonPage& page : lesson.pages)
        for (const LessonPicture& picture : page.pictures) {
            const auto number = static_cast<std::size_t>(picture.slide);
            if (picture.file != slide.file || number == 0 || number > kMaxLessonPages) continue;
            deck.titles.resize(std::max(deck.titles.size(), number));
            deck.titles[number - 1] = lineAsTyped(page.title);
        }
    return deck;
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

QString LectureEditor::whyBusy() const {
    if (!isUnsaved()) return {};
    return tr("“%1” has words that are not saved. Open it, and choose Save as… or Reload.")
        .arg(QString::fromStdString(lecture_->lesson().title));
}

QString LectureEditor::reload() {
    auto lecture = Lecture::open(lecture_->file(), presets_);
    if (!lecture) return QString::fromStdString(lecture.error());
    lecture_ = std::move(lecture).value();
    undoStack().clear();
    return {};
}

QString LectureEditor::saveAs(const QString& file) {
    return QString::fromStdString(textOf(lecture_->saveAs(file.toStdString())));
}

QString LectureEditor::open(const QString& wanted) {
    if (isUnsaved()) return wanted == file() ? QString() : whyBusy();
    const bool isSame = wanted == file() && !lecture_->isOutdated();
    auto lecture = Lecture::open(wanted.toStdString(), presets_);
    if (!lecture) return QString::fromStdString(lecture.error());
    lecture_ = std::move(lecture).value();
    if (!isSame) undoStack().clear();
    return {};
}

QString LectureEditor::create(const QString& file, const QString& title) {
    if (isUnsaved()) return whyBusy();
    lecture_ = Lecture::create(file.toStdString(), title.toStdString(), presets_);
    undoStack().clear();
    return {};
}

QString LectureEditor::edit(const UndoStep& step, int before, int after,
                            const std::function<Problems()>& change) {
    const State old{lecture_->text(), before};
    const bool hadPages = !lecture_->lesson().pages.empty();
    if (const Problems problems = change(); !problems.empty()) {
        Q_EMIT refused();
        return QString::fromStdString(textOf(problems));
    }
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

QString LectureEditor::addTextPage(int page, const QString& title) {
    return edit({tr("adding the page")}, std::max(0, page - 1), page,
                [&] { return lecture_->addTextPage(page, title.toStdString()); });
}

QString LectureEditor::addPicture(int page, const QString& file) {
    if (QString why = whyNoPicture(file); !why.isEmpty()) return why;
    return edit({tr("adding the picture")}, page, page,
                [&] { return lecture_->addPicture(page, file.toStdString()); });
}

QString LectureEditor::removePictures(int page) {
    return edit({tr("removing the picture")}, page, page, [&] { return lecture_->removePictures(page); });
}

QString LectureEditor::addSlides(int page, const QString& file) {
    const auto deck = readSlideDeck(file);
    if (!deck) return QString::fromStdString(deck.error());
    return edit({tr("adding the slides")}, std::max(0, page - 1), page,
                [&] { return lecture_->addSlides(page, *deck); });
}

QString LectureEditor::replaceSlides(int page, const QString& file) {
    const auto deck = readSlideDeck(file);
    if (!deck) return QString::fromStdString(deck.error());
    const Lesson& lesson = lecture_->lesson();
    const SlideDeck old =
        deckInLecture(lesson, lesson.pages.at(static_cast<std::size_t>(page)).pictures.at(0));
    return edit({tr("replacing the slides")}, page, page,
                [&] { return lecture_->replaceSlides(old, *deck); });
}

QString LectureEditor::setView(int page, const ViewChoice& view, QStringList& leftOut) {
    return edit({tr("changing the view")}, page, page,
                [&] { return takeLeftOut(lecture_->setView(page, view), leftOut); });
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

QString LectureEditor::addDemo(const DemoSubject& demo) {
    const int page = static_cast<int>(lecture_->lesson().pages.size());
    return edit({tr("adding the example")}, page - 1, page, [&] { return lecture_->addDemo(demo); });
}

QString LectureEditor::updatePage(int page, const PageSubject& subject, QStringList& leftOut) {
    return edit({tr("updating the page")}, page, page,
                [&] { return takeLeftOut(lecture_->updatePage(page, subject), leftOut); });
}

}  // namespace rondo::ui

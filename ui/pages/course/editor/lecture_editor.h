#pragma once

#include <QObject>
#include <functional>
#include <optional>

#include "engine/lessons/lecture/lecture.h"
#include "ui/kit/undo_history.h"

namespace rondo::ui {

/// The lecture that the window edits, with its undo history. The functions that return a text return why
/// nothing was changed, or an empty one. Thread: GUI only.
class LectureEditor final : public QObject {
    Q_OBJECT
  public:
    explicit LectureEditor(const QString& presets);

    /// Keeps the history if this file is open already and no other program has changed it. Words that could
    /// not be saved stay, and keep another lecture from opening.
    QString open(const QString& file);
    /// Discards those words.
    QString reload();
    QString saveAs(const QString& file);
    bool isUnsaved() const { return lecture_ && !lecture_->whyUnsaved().empty(); }
    /// The file is written with the first page.
    QString create(const QString& file, const QString& title);
    const Lecture& lecture() const { return lecture_.value(); }
    QString file() const { return lecture_ ? QString::fromStdString(lecture_->file()) : QString(); }
    QUndoStack& undoStack() { return history_.stack(); }

    /// Typing in one field is one step, until endTyping().
    QString setTitle(int page, const QString& typed);
    QString setText(int page, const QString& typed);
    void endTyping() { history_.endGesture(); }
    QString movePage(int from, int to);
    QString removePage(int page);
    QString addTextPage(int page, const QString& title);
    QString addPicture(int page, const QString& file);
    QString removePictures(int page);
    QString addSlides(int page, const QString& file);
    /// Replaces the PDF from which this page has its slide.
    QString replaceSlides(int page, const QString& file);
    QString addQuestion(int page, const QuestionDraft& question);
    QString changeQuestion(int page, const QuestionDraft& question);
    QString addDemo(const DemoSubject& demo);
    /// `leftOut` gets a sentence for each part of the subject that the page does not have.
    QString addPage(const PageSubject& subject, QStringList& leftOut);
    QString updatePage(int page, const PageSubject& subject, QStringList& leftOut);
    QString setView(int page, const ViewChoice& view, QStringList& leftOut);

  Q_SIGNALS:
    /// Only the title or the text of this page has changed.
    void retyped(int page);
    /// Anything may have changed. `page` is the one to show.
    void restructured(int page);
    void refused();
    void undoFailed(const QString& why);

  private:
    struct State {
        std::string text;
        int page = 0;
    };
    QString whyBusy() const;
    /// `before` and `after` are the pages to show for undo and redo.
    QString edit(const UndoStep& step, int before, int after, const std::function<Problems()>& change);

    const std::string presets_;
    std::optional<Lecture> lecture_;
    UndoHistory<State> history_;
};

}  // namespace rondo::ui

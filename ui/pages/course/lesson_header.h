#pragma once

#include <QWidget>

#include "ui/kit/themed.h"

class QLabel;
class QPushButton;

namespace rondo::ui {

class FittingLabel;

/// A segment for each page of a lesson, filled up to the current one. A click or the arrow keys choose a
/// page.
class PageProgress final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit PageProgress(QWidget* parent);
    void setPage(int page, int pages);
    /// The area in which a click chooses this page.
    QRectF segment(int page) const;

  Q_SIGNALS:
    void pageChosen(int page);

  protected:
    void themeChanged() override;
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    int pageAt(double x) const;
    QString nameOf(int page) const;

    int page_ = 0, pages_ = 1;
};

/// The top bar's part of an open lesson: the way back to the list, the title and the progress. A lecture
/// that is edited has its buttons instead of the progress.
class LessonHeader final : public QWidget {
    Q_OBJECT
  public:
    explicit LessonHeader(QWidget* parent = nullptr);
    /// `number` is 0 for a lesson that is not part of the course.
    void setLesson(int number, const QString& title, bool isEdited);
    /// The recordings that Prepare would make, and those that are missing for good.
    void setUnprepared(int repeatable, int others, bool isPreparing);
    /// Offers a way out when the lecture cannot be saved to its file.
    void setUnsaved(bool on);
    PageProgress& progress() const { return *progress_; }

  Q_SIGNALS:
    void listWanted();
    void preparationWanted();
    void presentationWanted();
    void exportWanted();
    void saveAsWanted();
    void reloadWanted();

  private:
    FittingLabel* title_;
    PageProgress* progress_;
    QWidget* lectureButtons_;
    QLabel* stored_;
    QPushButton* prepare_;
    QWidget *saveAs_ = nullptr, *reload_ = nullptr;
};

}  // namespace rondo::ui

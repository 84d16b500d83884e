#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/run/store/run_store.h"

class QBoxLayout;
class QLabel;

namespace rondo::ui {

/// A panel about the run on the screen: lines of words at the left, a picture beside them. While there is
/// nothing to show, a sentence in their place says when there will be. Out of sight it costs nothing; shown
/// again, it catches up. Thread: GUI only.
class RunPanel : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// For a picture, with its words above where it is narrow.
    void mirror(const RunPanel& shown);
    QSize pictureSize() const;
    QString words() const;
    QSize minimumSizeHint() const override;

  protected:
    /// In multiples of the letters' height.
    struct Widths {
        int words, whole;
        bool stacks = false;  ///< the words above the picture, if the panel is about as high as it is wide
        int maxWordsPercent = 60;  ///< of the panel's width
    };
    RunPanel(const RunStore& store, const QString& name, Widths widths, QWidget* parent);

    /// Whether refresh() is needed after these changes of the store; it is after a reset.
    virtual bool shows(const RunStore::Changes& changes) const = 0;
    /// Called only in sight.
    virtual void refresh() = 0;
    /// Calls refresh() now, or when the panel is shown.
    void refreshInSight();

    /// Makes the layout: to be called once, with the picture.
    void setPicture(QWidget* picture);
    /// A wrapped line. `property`: "title" or "muted", as the style sheet has them.
    QLabel* addLine(const char* property = nullptr);
    /// Below the lines that there are.
    void addToColumn(QWidget* widget);
    /// An empty line takes no room.
    static void say(QLabel* line, const QString& words);
    void showWords(bool on);
    /// `instead` stands in the picture's place while that is not shown.
    void showPicture(bool on, const QString& instead);

    /// True on a projector, where a panel shows fewer things.
    bool isSparse() const { return theme().sparse; }

    void themeChanged() override;
    void showEvent(QShowEvent* event) override;
    void resizeEvent(QResizeEvent* /*event*/) override { chooseDirection(); }

    const RunStore& store_;

  private:
    void chooseDirection();

    const Widths widths_;
    bool stale_ = true;
    QBoxLayout* row_ = nullptr;
    QWidget *column_, *picture_ = nullptr;
    QLabel* empty_;
    QList<QLabel*> lines_;
};

}  // namespace rondo::ui

#pragma once

#include <QAbstractButton>
#include <QStringList>

#include "ui/kit/themed.h"

namespace rondo::ui {

/// The first of `wordings` that is at most `width` wide; empty if none is.
QString firstThatFits(const QStringList& wordings, const QFont& font, int width);

/// A line of the front page that names a section, says what it is set to, and opens it.
class SummaryRow final : public Themed<QAbstractButton> {
    Q_OBJECT
  public:
    enum class Mark { None, Suggested, Problem };
    SummaryRow(const QString& title, QWidget* parent);
    /// Shows the first of `wordings` that fits.
    void present(const QStringList& wordings, Mark mark);
    /// Makes it this high instead of sharing the free space.
    void setRowHeight(int pixels);
    QString summary() const { return wordings_.value(0); }
    Mark mark() const { return mark_; }
    QSize sizeHint() const override;

  protected:
    void themeChanged() override;
    void paintEvent(QPaintEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    QStringList wordings_;
    Mark mark_ = Mark::None;
    int rowHeight_ = 0;
};

}  // namespace rondo::ui

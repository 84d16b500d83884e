#pragma once

#include <QTextBrowser>

#include "engine/lessons/glossary.h"
#include "ui/kit/theme.h"

namespace rondo::ui {

/// The glossary term that a link names; empty for any other link.
QString linkedTerm(const QString& link);

/// Only these links of a lesson can be followed, since it may come from anyone.
bool isWebLink(const QString& link);

/// Markdown of a lesson, exactly as high as its text. Glossary terms have a dotted underline, and show their
/// first sentence on hover. Links to the web open in a browser, and other links are ordinary text. Pictures
/// are left to PictureRow. Thread: GUI only.
class LessonText final : public QTextBrowser {
    Q_OBJECT
  public:
    LessonText(const Glossary& glossary, QWidget* parent);
    void present(const QString& markdown, const Theme& theme);

    std::vector<QRect> lineBoxes() const;

    int heightForWidth(int width) const override;
    QSize sizeHint() const override { return {width(), heightForWidth(width())}; }
    QSize minimumSizeHint() const override { return {0, 0}; }

  Q_SIGNALS:
    /// A term was clicked, or chosen with Tab and Return.
    void termChosen(const QString& term);

  protected:
    bool viewportEvent(QEvent* event) override;
    void wheelEvent(QWheelEvent* event) override;

  private:
    void styleLinks(const Theme& theme);

    const Glossary& glossary_;
    QString shown_;  ///< the Markdown and the theme
};

}  // namespace rondo::ui

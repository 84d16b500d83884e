#pragma once

#include <QDialog>
#include <QDir>

#include "ui/kit/themed.h"

class QLineEdit;
class QListWidget;
class QTextBrowser;

namespace rondo::ui {

/// Shows the manual: the pages that its README.md lists, under its headings, with a search over their text.
/// Thread: GUI only.
class ManualWindow final : public Themed<QDialog> {
    Q_OBJECT
  public:
    ManualWindow(const QString& folder, QWidget* parent);
    /// `heading` is the text of a heading on that page, or its anchor.
    void showSection(const QString& file, const QString& heading);

  protected:
    void themeChanged() override;

  private:
    void listPages();
    void showPage();
    /// `link`: a page's file name, optionally followed by # and the anchor of a heading.
    void follow(const QUrl& link);

    const QDir folder_;
    QLineEdit* search_;
    QListWidget* pages_;
    QTextBrowser* text_;
};

}  // namespace rondo::ui

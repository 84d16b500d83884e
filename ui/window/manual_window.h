#pragma once

#include <QDir>
#include <QDockWidget>
#include <QHash>
#include <QStringList>

#include "ui/kit/pending_work.h"
#include "ui/kit/themed.h"

class QLineEdit;
class QListWidget;
class QListWidgetItem;
class QMainWindow;
class QPushButton;
class QTextBrowser;

namespace rondo::ui {

class Session;

/// Shows the manual beside the rest of the window: the pages that its README.md lists, under its headings,
/// with a search over their text. Thread: GUI only.
class ManualWindow final : public Themed<QDockWidget> {
    Q_OBJECT
  public:
    /// Shows the window's one manual, at the place where its reader has left it.
    static ManualWindow& showIn(QMainWindow& window, const QString& folder, Session& session);

    /// `session`, if there is one, keeps the page and the place on it.
    ManualWindow(const QString& folder, QWidget* parent, Session* session = nullptr);
    /// `heading` is the text of a heading on that page, or its anchor.
    void showSection(const QString& file, const QString& heading);

  protected:
    void themeChanged() override;
    bool event(QEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void listPages();
    void turnTo(const QString& file);
    void choose(const QListWidgetItem* page);
    void showPage();
    void scrollToPlace();
    void keepPlace();
    void focusContent();
    void fitScreen();
    /// `link`: a page's file name, optionally followed by # and the anchor of a heading.
    void follow(const QUrl& link);

    const QDir folder_;
    Session* session_;
    QPushButton *back_, *contents_;
    QLineEdit* search_;
    QListWidget* pages_;
    QTextBrowser* text_;
    QString file_;
    QStringList earlier_;         ///< the pages that Back returns to
    QHash<QString, int> places_;  ///< for each page, the position in its text of the first visible line
    /// While it runs, scrolling is not the reader's.
    DebounceTimer relayout_{std::chrono::milliseconds(60), [this] { showPage(); }};
};

}  // namespace rondo::ui

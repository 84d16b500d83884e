#pragma once

#include <QFileSystemWatcher>
#include <QLineEdit>
#include <QPointer>
#include <QTimer>
#include <QWidget>
#include <functional>
#include <string>

#include "ui/draw/theme.h"
#include "ui/setup/overview_loader.h"

class QCompleter;
class QLabel;
class QTableWidget;

namespace rondo::ui {

/// What is understood of the data in files: the first rows of a table with the label's column marked, or some
/// pictures with their classes; below, a sentence, or what is wrong. A click on a column's name makes it the
/// label. Hidden for data that isn't in files. Thread: GUI only.
class DataPreviewBox final : public QWidget {
    Q_OBJECT
  public:
    explicit DataPreviewBox(QWidget* parent = nullptr);
    void setTheme(const Theme& theme);
    /// Looks at the data soon, unless it was looked at with the same settings.
    void present(const DataSpec& data);
    /// Lists the columns below the field of the label.
    void serve(QLineEdit& label);

    /// Hides a problem that already stands at a field in these words; empty: none does.
    void setSaidElsewhere(const QString& words);

    bool looking() const { return wait_.isActive() || looking_; }
    QString words() const;
    const QTableWidget& table() const { return *table_; }
    const QLabel& pictures() const { return *pictures_; }

  Q_SIGNALS:
    void labelWanted(const QString& column);
    /// The box is about to get another height. The receiver calls `change`, and can keep fields in their
    /// places.
    void resizing(const std::function<void()>& change);

  protected:
    void resizeEvent(QResizeEvent* event) override;

  private:
    void look();
    void show(const std::shared_ptr<const DataOverview>& overview);
    void showLabel();
    void fillTable();
    void drawPictures();
    void say(const QString& words, bool isProblem);
    void showWords();
    QString nameOf(std::size_t column) const;

    DataSpec data_;
    std::shared_ptr<const DataOverview> overview_;
    OverviewLoader loader_;
    QTimer wait_;                 ///< until typing pauses
    QFileSystemWatcher watcher_;  ///< of the path: a mended table is looked at again
    bool looking_ = false, isProblem_ = false;
    QString saidElsewhere_;
    Theme theme_ = Theme::light();
    QTableWidget* table_;
    QLabel *pictures_, *icon_, *words_, *warnings_;
    QCompleter* columns_;
    QPointer<QLineEdit> label_;  ///< the form's field
};

}  // namespace rondo::ui

#pragma once

#include <QFileSystemWatcher>
#include <QLineEdit>
#include <QPointer>
#include <QWidget>
#include <functional>
#include <string>

#include "ui/kit/pending_work.h"
#include "ui/kit/themed.h"
#include "ui/run/form/column_table.h"
#include "ui/run/settings/overview_loader.h"

class QCompleter;
class QLabel;
class QPushButton;

namespace rondo::ui {

/// How the data in files was read: a table's columns with their roles, or some images with their classes, and
/// below them a summary or the error. Augmented images follow in a second row, and generated data shows only
/// those. Thread: GUI only.
class DataPreviewBox final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit DataPreviewBox(QWidget* parent = nullptr);
    /// Looks at the data soon, unless it was looked at with the same settings.
    void present(const DataSpec& data, const ImageTransforms& transforms = {});
    /// Lists the columns below the field of the label.
    void serve(QLineEdit& label);

    /// Hides a problem that already stands at a field in these words; empty: none does.
    void setSaidElsewhere(const QString& words);

    bool looking() const { return wait_.isActive() || looking_; }
    QString words() const;
    ColumnTable& table() const { return *table_; }
    const QLabel& pictures() const { return *pictures_; }

  Q_SIGNALS:
    void labelWanted(const QString& column);
    void sheetWanted();
    /// The box is about to get another height. The receiver calls `change`, and can keep fields in their
    /// places.
    void resizing(const std::function<void()>& change);

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    void look();
    void show(const std::shared_ptr<const DataOverview>& overview);
    void showLabel();
    void drawPictures();
    void say(const QString& words, bool isProblem);
    void showWords();

    DataSpec data_;
    ImageTransforms transforms_;
    std::shared_ptr<const DataOverview> overview_;
    OverviewLoader loader_;
    /// The files are read once typing pauses.
    DebounceTimer wait_{std::chrono::milliseconds(200), [this] { look(); }};
    QFileSystemWatcher watcher_;  ///< of the path: a mended table is looked at again
    bool looking_ = false, isProblem_ = false;
    QString saidElsewhere_;
    QPushButton* sheet_;
    ColumnTable* table_;
    QLabel *pictures_, *icon_, *words_, *warnings_;
    QCompleter* columns_;
    QPointer<QLineEdit> label_;  ///< the form's field
};

}  // namespace rondo::ui

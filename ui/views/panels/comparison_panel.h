#pragma once

#include <QWidget>

#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/views/panels/comparison_model.h"

class QAction;
class QDoubleSpinBox;
class QLabel;
class QStackedWidget;
class QTableView;
class QToolButton;

namespace rondo::ui {

class FittingLabel;

/// The Compare tab: a table of this experiment's runs, and a menu that shows earlier experiments
/// again. Thread: GUI only.
class ComparisonPanel final : public Themed<QWidget> {
    Q_OBJECT
  public:
    /// The action is the window's, and must outlive the panel.
    ComparisonPanel(KeptRuns& kept, QAction& reference, QWidget* parent = nullptr);
    QTableView& table() { return *table_; }
    ComparisonModel& model() { return *model_; }
    /// Shows the rows that `shown` shows, for a picture.
    void mirror(const ComparisonPanel& shown);
    QSize pictureSize() const;
    Sheet sheet() const;
    QSize minimumSizeHint() const override;

  Q_SIGNALS:
    /// The IDs of two kept runs.
    void sideBySideWanted(int a, int b);
    void chartWanted();
    void fairCheckWanted();
    void exportWanted();  ///< of its table, as a file

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;
    void showEvent(QShowEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void refresh();
    void showRun(int id);
    void followTargetOfRuns();
    void listEarlier();
    void chooseColumns();
    std::vector<int> pair() const;
    void refreshButtons();
    void fitButtons();
    /// Hides the least important columns until the table need not scroll, and returns its width. Copy and
    /// Export have all of them.
    int leaveOutColumns();
    void fitColumns();
    void removeSelected();
    void copy() const;
    void toggleSelected();
    std::vector<int> selected() const;

    KeptRuns& kept_;
    ComparisonModel* model_;
    QTableView* table_;
    QStackedWidget* pages_;
    int tableWidth_ = 0;   ///< of a picture
    int latestShown_ = 0;  ///< the id of the newest run that it has scrolled to
    QDoubleSpinBox* target_;
    QLabel* targetName_;
    std::optional<double> targetOfRuns_;  ///< the accuracy at which the latest of them was set to stop
    QToolButton *remove_, *putBack_, *copy_, *export_, *earlier_;
    QToolButton *sideBySide_ = nullptr, *chart_ = nullptr, *check_ = nullptr;
    FittingLabel* same_ = nullptr;
};

}  // namespace rondo::ui

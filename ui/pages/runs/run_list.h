#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/pages/runs/deleted_runs.h"
#include "ui/pages/runs/run_list_model.h"
#include "ui/run/sources/run_controller.h"
#include "ui/views/curves/kept_runs.h"

class QLabel;
class QLineEdit;
class QPushButton;
class QSpinBox;
class QTableView;

namespace rondo::ui {

/// The runs that this computer has recorded, to search, open, rename and delete. The folder is read whenever
/// the list is shown. Thread: GUI only.
class RunList final : public Themed<QWidget> {
    Q_OBJECT
  public:
    RunList(RunController& controller, const KeptRuns& kept, int gigabytes, QWidget* parent);
    /// Shows what the folder holds now.
    void present();
    /// The same, and once all runs are read, asks whether the oldest may go, as far as they exceed the limit.
    void offerRoom();
    QTableView& table() { return *table_; }
    RunListModel& model() { return *model_; }

  Q_SIGNALS:
    void chosen(const QString& file);
    void comparisonWanted(const QStringList& files);  ///< two or more, oldest first
    void modelWanted(const QString& file);            ///< of this recording
    void limitChanged(int gigabytes);

  protected:
    void themeChanged() override;
    bool eventFilter(QObject* watched, QEvent* event) override;
    void showEvent(QShowEvent* event) override;

  private:
    void prepareTable();
    QWidget* makeBottom();
    void connectParts();
    void refresh();
    void refreshButtons();
    void refreshSpace();
    void showProblem(const QString& text);
    void search(const QString& text);
    void openCurrent();
    void renameCurrent();
    void deleteSelected();
    void putBack();
    void showInFolder();
    void askForRoom();
    void removeForGood(const QStringList& files);
    bool isOwnLive(const QString& file) const;
    QStringList selected() const;
    QString listed(const QStringList& files) const;

    RunController& controller_;
    const KeptRuns& kept_;
    RunListModel* model_;
    RunFilter* filter_;
    DeletedRuns deleted_;
    bool wantsRoom_ = false;  ///< offerRoom() waits until all runs are read
    QLineEdit* search_;
    QTableView* table_;
    QLabel *summary_, *space_, *problem_, *empty_;
    QSpinBox* limit_;
    QPushButton *open_, *compare_, *export_, *rename_, *delete_, *putBack_, *folder_, *room_;
};

}  // namespace rondo::ui

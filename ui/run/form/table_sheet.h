#pragma once

#include <QDialog>
#include <functional>
#include <optional>

#include "engine/data/sources/overview.h"
#include "engine/data/tables/table_file.h"
#include "ui/kit/themed.h"

class QCheckBox;
class QComboBox;
class QLabel;
class QPushButton;
class QTableWidget;

namespace rondo::ui {

class SegmentedControl;
class SettingsDocument;

/// Asks what to predict from a table or a folder of tables: the column, whether it is a class or a number,
/// the client column, and the test set. A click on a header of the preview leaves that column out, and a menu
/// leaves out a folder's file. Each
/// change reads the first megabytes of the table again. Thread: GUI only.
class TableSheet final : public Themed<QDialog> {
    Q_OBJECT
  public:
    /// Opens the sheet for the document's table, and does not wait. Accepting it changes the document and
    /// calls `accepted`. Returns false, without a sheet, if the data is no table that can be opened.
    static bool open(SettingsDocument& document, QWidget& window, const QString& action,
                     const std::function<void()>& accepted);

  protected:
    void themeChanged() override;

  private:
    TableSheet(const RunSpec& spec, const QString& action, QWidget* parent);
    /// `spec` with the choices, and with the strategy, model and optimiser that suit them.
    RunSpec appliedTo(const RunSpec& spec) const;

    void addChoices();
    void addTestChoices();
    void openFiles();
    void listFiles(const DataFolder& layout);
    void toggleFile(const DataFile& file);
    void chooseTestSet(HoldOut holdOut, std::optional<std::size_t> group);
    void chooseLabel(std::size_t column);
    void chooseClient(std::optional<std::size_t> column);
    void toggleColumn(std::size_t column);
    void removeFrom(std::vector<std::string>& list, std::size_t column) const;
    std::optional<std::size_t> columnCalled(const std::string& name) const;
    void read();
    void showChoices();
    void showTestSet();
    void showWarnings();
    void fitHeight();
    void showRows();

    TableFile file_;  ///< without columns if it cannot be opened
    CsvData data_;
    const std::string clientAtStart_;
    std::optional<DataOverview> overview_;  ///< empty if the table cannot be read with these choices
    QString problem_;
    std::vector<std::size_t> previewed_;  ///< the columns of the preview
    QComboBox *label_, *client_, *group_;
    QCheckBox* copies_;
    SegmentedControl *kind_, *holdOut_;
    QPushButton *suggestedClient_, *files_, *accept_ = nullptr;
    QLabel *labelHint_, *rowsHint_, *testHint_, *summary_, *warnings_;
    QTableWidget* rows_;
};

}  // namespace rondo::ui

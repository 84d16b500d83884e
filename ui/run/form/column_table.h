#pragma once

#include <QTableWidget>
#include <memory>

#include "engine/data/sources/overview.h"
#include "engine/spec/run_spec.h"
#include "ui/kit/themed.h"

namespace rondo::ui {

/// What the settings can make of a table's column.
enum class ColumnUse { Label, Numeric, Categorical, Client, Ignored };

/// How settings refer to a column: by its name if that is unique, else by its number.
QString columnKey(const DataSchema& schema, std::size_t column);
/// Gives a column of the run's table another use. Does nothing for other kinds of data.
void setColumnUse(RunSpec& spec, const DataSchema& schema, std::size_t column, ColumnUse use);

/// The columns of a table, one in each row, with their roles. A click, Return or Space opens
/// a menu of roles. Hidden for data without columns.
class ColumnTable final : public Themed<QTableWidget> {
    Q_OBJECT
  public:
    explicit ColumnTable(QWidget* parent);
    void present(std::shared_ptr<const DataOverview> overview);

  Q_SIGNALS:
    void useChosen(const rondo::DataSchema& schema, std::size_t column, rondo::ui::ColumnUse use);

  protected:
    void themeChanged() override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    void fill();
    void openMenu(int row);

    std::shared_ptr<const DataOverview> overview_;
};

}  // namespace rondo::ui

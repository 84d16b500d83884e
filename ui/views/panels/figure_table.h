#pragma once

#include <QString>
#include <QWidget>
#include <vector>

class QGridLayout;
class QLabel;

namespace rondo::ui {

/// Figures below each other: name, what was measured, what theory says. Thread: GUI only.
class FigureTable final : public QWidget {
    Q_OBJECT
  public:
    struct Row {
        QString name, measured, theory, tip;
    };
    explicit FigureTable(QWidget* parent = nullptr);
    void set(const std::vector<Row>& rows, bool isSimulated);
    /// "Waiting: 12 (theory 10)", a line for each.
    QString words() const;

  private:
    std::vector<Row> rows_;
    QGridLayout* grid_;
    QLabel* origin_ = nullptr;
    std::vector<QLabel*> cells_;  ///< three a row, after the head
};

}  // namespace rondo::ui

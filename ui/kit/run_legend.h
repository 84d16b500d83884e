#pragma once

#include <QPainter>
#include <QStringList>
#include <span>
#include <vector>

#include "ui/kit/run_style.h"

namespace rondo::ui {

/// A legend of lines, laid out in rows. Every entry is named: if even the shortest names need
/// more than `maxRows`, it is set densely in small type, and takes the rows that it needs.
class RunLegend {
  public:
    struct Entry {
        QStringList names;  ///< longest first; only the last one is ever elided
        RunStyle style;
        bool band = false;
    };

    RunLegend() = default;
    RunLegend(std::span<const Entry> entries, double width, int maxRows, const Theme& theme);
    int rows() const { return rows_; }
    double height() const { return rows_ * rowHeight_; }
    QStringList texts() const;
    void paint(QPainter& painter, QPointF topLeft, const Theme& theme) const;

  private:
    struct Item {
        Entry entry;  ///< with one name; without a valid colour it has no swatch
        double left = 0, right = 0;
        int row = 0;
    };
    void layOut(std::span<const Entry> entries, qsizetype skippedNames, double width);
    void append(Entry entry, double width);
    double indentOf(const Entry& entry) const { return entry.style.colour.isValid() ? indent_ : 0; }

    std::vector<Item> items_;
    int rows_ = 0;
    QFont font_;
    double rowHeight_ = 0, indent_ = 0, gap_ = 0;
};

}  // namespace rondo::ui

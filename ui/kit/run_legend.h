#pragma once

#include <QPainter>
#include <QStringList>
#include <span>
#include <vector>

#include "ui/kit/run_style.h"

namespace rondo::ui {

/// A legend of lines, laid out in rows. Entries that don't fit are counted in a last one.
class RunLegend {
  public:
    struct Entry {
        QStringList names;  ///< longest first; only the last one is ever elided
        RunStyle style;
        bool band = false;
    };

    RunLegend() = default;
    RunLegend(std::span<const Entry> entries, double width, int maxRows, const Theme& theme);
    double height() const { return rows_ * rowHeight_; }
    QStringList texts() const;
    void paint(QPainter& painter, QPointF topLeft, const Theme& theme) const;

  private:
    struct Item {
        Entry entry;  ///< with one name; without a valid colour it has no swatch
        double left = 0, right = 0;
        int row = 0;
    };
    void append(Entry entry, double width, const Theme& theme);

    std::vector<Item> items_;
    int rows_ = 0;
    double rowHeight_ = 0;
};

}  // namespace rondo::ui

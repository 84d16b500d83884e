#pragma once

#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/views/curves/metrics_values.h"

namespace rondo::ui {

/// Three large numbers side by side, each with a name and a note.
class MetricsRow : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit MetricsRow(QWidget* parent = nullptr);

    virtual const HeadlineMetrics& metrics() const = 0;
    /// "Step time: 406 ms (theory 406 ms)", a line for each number.
    QString words() const;

    QSize sizeHint() const override;
    QSize minimumSizeHint() const override;
    QSize pictureSize() const { return sizeHint(); }

  protected:
    void paintEvent(QPaintEvent* event) override;
    bool event(QEvent* event) override;

  private:
    QRectF columnOf(std::size_t index) const;
    QFont valueFont() const;
};

}  // namespace rondo::ui

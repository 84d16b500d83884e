#pragma once

#include <QWidget>
#include <optional>

#include "ui/draw/theme.h"
#include "ui/panels/metrics_values.h"
#include "ui/store/shown_run.h"

namespace rondo::ui {

/// Three large numbers that suit the run, such as step time, traffic and efficiency. Before a run and after
/// an edit they are predictions, and are labelled so. Thread: GUI only.
class MetricsCard final : public QWidget {
    Q_OBJECT
  public:
    explicit MetricsCard(const RunStore& store, QWidget* parent = nullptr);
    void setTheme(const Theme& theme);
    void setPreview(const ResolvedRun& next) { shown_.setPreview(next); }
    /// False where a prediction would give away the answer, as in a lesson: then only runs are shown.
    void setShowsPredictions(bool shows);
    void mirror(const MetricsCard& shown);

    const HeadlineMetrics& metrics() const;
    /// "Step time: 406 ms (theory 406 ms)", a line for each number.
    QString words() const;

    QSize sizeHint() const override;
    QSize minimumSizeHint() const override;
    QSize pictureSize() const { return sizeHint(); }

  protected:
    void paintEvent(QPaintEvent* event) override;
    bool event(QEvent* event) override;

  private:
    void invalidate();
    HeadlineMetrics currentMetrics() const;
    QRectF columnOf(std::size_t index) const;
    QFont valueFont() const;

    const RunStore& store_;
    ShownRun shown_;
    Theme theme_ = Theme::light();
    bool showsPredictions_ = true;
    mutable std::optional<HeadlineMetrics> metrics_;  ///< computed when it is needed
};

}  // namespace rondo::ui

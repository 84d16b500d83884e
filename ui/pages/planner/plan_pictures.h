#pragma once

#include <QWidget>
#include <optional>

#include "engine/model/large/plan_estimate.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/themed.h"

namespace rondo::ui {

/// A picture of the selected plan, with a header above it and a sentence below that says what it shows.
class PlanPicture : public Themed<QWidget> {
    Q_OBJECT
  public:
    void present(const LargeRun& run, const PlanEstimate& estimate);

  protected:
    explicit PlanPicture(const QString& title);
    virtual ChartHeader header() const = 0;
    virtual QString caption() const = 0;
    virtual void paintBody(QPainter& painter, const QRectF& box) const = 0;
    void paintEvent(QPaintEvent* event) final;

    const LargeRun& run() const { return run_; }
    const PlanEstimate& estimate() const { return estimate_; }

  private:
    LargeRun run_;
    PlanEstimate estimate_;
};

/// A labelled bar for each part of a step.
class PlanTimePicture final : public PlanPicture {
  public:
    PlanTimePicture();

  private:
    ChartHeader header() const override;
    QString caption() const override;
    void paintBody(QPainter& painter, const QRectF& box) const override;
};

/// The memory of each stage's GPUs against their capacity.
class PlanMemoryPicture final : public PlanPicture {
  public:
    PlanMemoryPicture();

  private:
    ChartHeader header() const override;
    QString caption() const override;
    void paintBody(QPainter& painter, const QRectF& box) const override;
};

/// How tensor ranks, replicas and stages lie on the machines.
class PlanLayoutPicture final : public PlanPicture {
  public:
    PlanLayoutPicture();

  private:
    ChartHeader header() const override;
    QString caption() const override;
    void paintBody(QPainter& painter, const QRectF& box) const override;
};

}  // namespace rondo::ui

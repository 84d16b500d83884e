#pragma once

#include <QWidget>
#include <optional>
#include <vector>

#include "ui/kit/plot_frame.h"
#include "ui/kit/sheet.h"
#include "ui/kit/themed.h"
#include "ui/views/charts/trust_marks.h"

namespace rondo::ui {

/// A scatter plot of one round's updates as the server sees them: their L2 norm against their cosine
/// similarity to the aggregate. It shows the round under the time cursor, else the latest.
/// Thread: GUI only.
class UpdateView final : public Themed<QWidget> {
    Q_OBJECT
  public:
    UpdateView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    static bool concerns(const RunSpec& spec);
    QSize sizeHint() const override { return {380, 150}; }
    QSize minimumSizeHint() const override { return {260, 110}; }
    /// A row for each update of all rounds.
    Sheet sheet() const;
    /// The text above the plot, or in its place.
    QString words() const;
    /// What is known of the update under a point, or of several; empty where there is none.
    QString tipAt(QPointF point) const;
    /// Where an update of the round is drawn.
    QPointF placeOf(const TrustHistory::Update& update) const { return placeIn(frame(), update); }

  protected:
    void paintEvent(QPaintEvent* event) override;
    bool event(QEvent* event) override;

  private:
    const TrustHistory::Round* round() const { return store_.trust().at(focus_.cursor()); }
    TrustMark markOf(const TrustHistory::Update& update) const;
    QString senderOf(const TrustHistory::Update& update) const;
    QString emptyWords() const;
    double besidePlot() const;  ///< width of the legend
    double markSide() const { return theme().fontPixels * 0.75; }
    PlotFrame frame() const;  ///< y: powers of ten
    static QPointF placeIn(const PlotFrame& frame, const TrustHistory::Update& update);
    void paintHead(QPainter& painter) const;
    void paintLegend(QPainter& painter, const PlotFrame& frame) const;

    const RunStore& store_;
    Focus& focus_;
};

}  // namespace rondo::ui

#pragma once

#include <QWidget>
#include <optional>
#include <vector>

#include "ui/draw/plot_frame.h"
#include "ui/draw/theme.h"
#include "ui/store/focus.h"

class QScrollBar;

namespace rondo::ui {

/// Payload bytes per second over run time, and a row for every link with its total and its rate. In `virtual`
/// the capacity of the modelled network is drawn in both. The selected link is highlighted; a click or the up
/// and down keys select. Faults are marked over the time axis and at their links. Thread: GUI only.
class BandwidthView final : public QWidget {
    Q_OBJECT
  public:
    BandwidthView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    void setTheme(const Theme& theme);
    QSize sizeHint() const override { return {380, 190}; }
    QSize minimumSizeHint() const override { return {24 * theme_.fontPixels, 110}; }

  Q_SIGNALS:
    /// The context menu of the selected link was asked for.
    void menuWanted(const QPoint& globalPlace);

  protected:
    bool event(QEvent* event) override;
    void contextMenuEvent(QContextMenuEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void leaveEvent(QEvent* event) override;
    void wheelEvent(QWheelEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

  private:
    struct Row {
        LinkId link;
        LinkCounter counter;
    };
    void onChanged(const RunStore::Changes& changes);
    void updateScroll();
    PlotFrame frame() const;
    QRect chartArea() const;
    QRect tableArea() const;
    int cards() const;                            ///< network cards: one for each worker and server
    std::optional<double> totalCapacity() const;  ///< of all network cards together
    /// The capacity of all network cards in words, as long as fits into `room`; empty when nothing fits.
    QString capacityWords(double capacity, bool inside, double room) const;
    double rateOf(const LinkCounter& counter) const;  ///< the present rate; after the run the mean
    int rowHeight() const;
    std::vector<double> ratesFor(
        const PlotFrame& frame) const;  ///< bytes per second, for columns of equal width
    std::vector<Row> rows() const;
    std::optional<LinkId> linkAt(QPoint point) const;
    void openMenuByKey();
    void paintChart(QPainter& painter) const;
    void paintTable(QPainter& painter) const;
    QString tipAt(QPoint point) const;

    const RunStore& store_;
    Focus& focus_;
    Theme theme_ = Theme::light();
    QScrollBar* scroll_;
};

}  // namespace rondo::ui

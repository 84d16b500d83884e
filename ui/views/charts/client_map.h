#pragma once

#include <QRectF>
#include <QString>
#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/run/store/client_history.h"
#include "ui/run/store/focus.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

QString deviceName(std::optional<DeviceKind> device);
/// What became of the latest update: "aggregated", "late"; a dash if the client was never selected.
QString outcomeWords(const ClientHistory::Client& client);
/// A few lines about a client. With `secret`, they don't reveal whether it is Byzantine.
QString clientTip(const RunStore& store, int number, bool secret);

/// A column for each client: its samples stacked by label, its mark from trust_marks.h, and below them its
/// part in each of the latest rounds. The topology shows a single round; this shows their history. Thread:
/// GUI only.
class ClientMap final : public Themed<QWidget> {
    Q_OBJECT
  public:
    ClientMap(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    void select(int client);  ///< −1 selects none
    QSize minimumSizeHint() const override { return {16 * theme().fontPixels, 7 * theme().fontPixels}; }

    // The three parts of a client's column.
    QRectF samplesBox(int client) const { return columnIn(bands().samples, client); }
    QRectF markBox(int client) const { return columnIn(bands().marks, client); }
    QRectF roundBox(int client, int round) const { return cellIn(bands(), client, round); }

  Q_SIGNALS:
    void clicked(int client);

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    bool event(QEvent* event) override;

  private:
    /// From top to bottom. `samples` and `marks` may have no height.
    struct Bands {
        QRectF samples, marks, rounds, axis, key;
        int firstRound = 0, rows = 1;
    };
    Bands bands() const;
    QRectF columnIn(const QRectF& band, int client) const;
    QRectF cellIn(const Bands& bands, int client, int round) const;
    int clientAt(QPointF point) const;  ///< −1 beside the columns
    void paintSamples(QPainter& painter, const QRectF& band) const;
    void paintMarks(QPainter& painter, const QRectF& band) const;
    void paintRounds(QPainter& painter, const Bands& bands) const;
    void paintAxes(QPainter& painter, const Bands& bands) const;
    void paintLegend(QPainter& painter, const QRectF& row) const;

    const RunStore& store_;
    Focus& focus_;
    int selected_ = -1;
};

}  // namespace rondo::ui

#pragma once

#include <QWidget>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// The final model's test accuracy or RMSE for each client, as bars from the worst to the best. Thread: GUI
/// only.
class ClientBars final : public Themed<QWidget> {
    Q_OBJECT
  public:
    ClientBars();
    void present(const std::optional<Report>& report);
    bool isEmpty() const { return scores_.empty(); }
    bool showsEstimates() const { return estimates_; }
    bool showsBaselines() const { return !isEmpty() && scores_.front().pooled.has_value(); }

  private:
    void paintEvent(QPaintEvent* event) override;
    bool event(QEvent* event) override;
    /// A stored report may have baselines without these.
    bool showsPersonalised() const;
    /// Returns the width that is left for the title.
    double paintKey(QPainter& painter) const;
    QString valueText(std::optional<double> score) const;
    QString textOf(const ClientScore& score) const;

    std::vector<ClientScore> scores_;  ///< sorted, and only those with a score
    bool estimates_ = false;
    bool showsErrors_ = false;  ///< the scores are a regression's RMSE
    double fullScale_ = 1;
};

}  // namespace rondo::ui

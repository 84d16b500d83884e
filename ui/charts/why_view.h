#pragma once

#include <QWidget>
#include <vector>

#include "engine/report/critical_path.h"
#include "ui/draw/sheet.h"
#include "ui/draw/theme.h"
#include "ui/store/focus.h"

namespace rondo::ui {

/// Why a step took so long: a sentence, its critical path on a time axis, and the share of each worker and
/// link in it. It shows the step under the time cursor, else the latest whole one; a click selects the worker
/// or link. The sentence is the diagnosis of report/bottleneck.h: the report's once the run has ended, unless
/// the cursor picks a step. Thread: GUI only.
class WhyView final : public QWidget {
    Q_OBJECT
  public:
    WhyView(const RunStore& store, Focus& focus, QWidget* parent = nullptr);
    void setTheme(const Theme& theme);
    QString words() const { return words_; }
    const std::vector<PathPart>& path() const { return path_; }
    /// A row for each part of the path.
    Sheet sheet() const;
    QSize sizeHint() const override { return {380, 150}; }
    QSize minimumSizeHint() const override { return {220, 100}; }

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    bool event(QEvent* event) override;

  private:
    void readReport();
    void trace();
    /// Follows the path of another step. Costs as much as the step has spans and messages.
    void traceStep(const StepPoint& step);
    QString nameOf(Rank rank, Rank peer) const;
    QColor colourOf(const PathPart& part) const;
    QRectF strip() const;
    const PathPart* partAt(QPointF point) const;

    const RunStore& store_;
    Focus& focus_;
    Theme theme_ = Theme::light();
    int step_ = -1;  ///< that was traced
    std::vector<PathPart> path_;
    std::vector<Blame> blame_;
    QString words_, stepDiagnosis_, runDiagnosis_;
};

}  // namespace rondo::ui

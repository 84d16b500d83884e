#pragma once

#include <QStringList>
#include <optional>
#include <vector>

#include "engine/results/example_question.h"
#include "engine/studies/answer.h"
#include "ui/run/form/setting_editor.h"

class QButtonGroup;

namespace rondo::ui {

/// What the alternatives of an example's first control have measured so far.
struct AnswerChart {
    struct Entry {
        std::optional<RunOutcome> outcome = {};
        bool running = false;
        std::optional<RunOutcome> previous = {};  ///< before another control moved
    };
    std::vector<Metric> measure;
    QStringList titles;  ///< of the metrics
    std::vector<Entry> entries;
    std::optional<std::size_t> chosen;
    QStringList names = {};   ///< of the alternatives

    std::optional<double> value(std::size_t entry, Metric metric) const;
    std::optional<double> previousValue(std::size_t entry, Metric metric) const;
    /// Empty unless the seed changes the value.
    std::optional<MetricRange> range(std::size_t entry, Metric metric) const;
    /// Empty unless the entry has a measured value too.
    std::optional<double> theory(std::size_t entry, Metric metric) const;
    /// The largest finite value; 1 for an accuracy, whose bar thus keeps its length when others arrive.
    double largest(Metric metric) const;
    bool hasFlaw(std::size_t entry) const;
    /// "88%" or "85–88%"; empty without a value.
    QString valueText(std::size_t entry, Metric metric) const;
    /// The entry's flaw, or why it has no values.
    QString note(std::size_t entry) const;
    /// "88%, 4.85", "85–88%" or "10%, diverged".
    QString summary(std::size_t entry) const;
};

/// A chart of a demo's first control, without results.
AnswerChart chartOfAlternatives(const ExampleQuestion& question);

/// A row for each alternative, with a bar for each metric. A click chooses it. The chart must outlive it.
class AlternativeBars final : public SettingEditor {
    Q_OBJECT
  public:
    AlternativeBars(const FormRow& row, const ExampleControl& control, const AnswerChart& chart,
                    QWidget* parent);
    /// Call it when the chart has changed.
    void refresh();
    QWidget* field() const override;
    std::vector<QWidget*> tabOrder() const override { return {field()}; }

  private:
    void showValue(const ShownRow& /*shown*/) override { refresh(); }

    const AnswerChart& chart_;
    QButtonGroup* rows_;
};

/// A point for each stop of a slider, in a small plot for each metric. The chart must outlive it.
class AlternativePoints final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit AlternativePoints(const AnswerChart& chart) : chart_(chart) {}

  private:
    void themeChanged() override;
    void paintEvent(QPaintEvent* event) override;
    void paintPlot(QPainter& painter, const QRectF& box, Metric metric) const;
    void paintStops(QPainter& painter, double top) const;
    double xOf(std::size_t entry) const;
    /// The chosen stop comes first, because a label that would touch an earlier one is left out.
    std::vector<std::size_t> labelOrder() const;

    const AnswerChart& chart_;
};

}  // namespace rondo::ui

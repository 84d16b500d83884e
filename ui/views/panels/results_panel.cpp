#include "ui/views/panels/results_panel.h"

#include <QBoxLayout>
#include <QGridLayout>
#include <QLabel>
#include <algorithm>

#include "engine/data/schema_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/widgets.h"
#include "ui/run/store/run_forks.h"
#include "ui/run/store/run_verdict.h"
#include "ui/tr.h"
#include "ui/views/curves/metrics_values.h"

namespace rondo::ui {

ResultsPanel::ResultsPanel(const RunStore& store, QWidget* parent) : Themed(parent), store_(store) {
    setWidgetResizable(true);
    setFrameShape(QFrame::NoFrame);
    setAccessibleName(tr("Results of the run"));
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.state || changes.reset) refresh();
    });
    refresh();
}

void ResultsPanel::add(Metric metric, double measured, std::optional<double> predicted) {
    const MetricInfo& info = infoOf(metric);
    const bool isServing = metric >= Metric::RequestsPerSecond && metric <= Metric::RequestsRetried;
    Row& row = shown_.emplace_back(Row{metricLabel(metric),
                                       metricText(metric, measured),
                                       {},
                                       {},
                                       metricHelp(metric),
                                       isServing ? info.key : info.column,
                                       {measured}});
    if (metric == Metric::Seconds && store_.virtualTime()) row.name = tr("Simulated time");
    if (metric == Metric::Traffic && store_.result()->largeModel) row.name = tr("Sent by one GPU per stage");
    if (metric == Metric::Bubble) row.tip = bubbleMeaning(store_.resolved());
    if (!predicted) return;
    row.predicted = metricText(metric, *predicted);
    row.difference = measured == predicted ? tr("exact") : differenceText(measured, *predicted);
    row.theory = {*predicted};
}

void ResultsPanel::addRows(const Report& report) {
    MetricValues measured = MetricValues::measuredIn(report),
                 theory = MetricValues::predictedBy(store_.prediction());
    // A run may have ended before its planned steps.
    theory[Metric::Seconds] = predictedSeconds(store_.prediction(), report);
    theory[Metric::Traffic] = predictedPayload(store_.prediction(), report.steps);
    // Theory describes a run that has the same settings throughout.
    if (isBranch(store_)) theory[Metric::Epsilon].reset();
    if (isBranch(store_) || countsFastestWorker(store_))
        theory[Metric::Seconds] = theory[Metric::SamplesPerSecond] = theory[Metric::Traffic] = std::nullopt;
    if (report.serving) measured[Metric::Steps] = measured[Metric::Traffic] = std::nullopt;
    if (report.stages) measured[Metric::Bubble] = verdictAt(store_, std::nullopt).shares.bubble;
    const auto formula = report.stages ? textbookBubble(store_.resolved()) : std::nullopt;
    for (const Metric metric : metricsIn(kInResults)) {
        if (measured[metric]) add(metric, *measured[metric], theory[metric]);
        if (metric == Metric::Bubble && formula)
            shown_.push_back({.name = tr("Formula for equal stages"),
                              .predicted = metricText(metric, *formula),
                              .tip = bubbleTheoryText(store_.resolved()),
                              .key = "equal_stage_bubble",
                              .theory = {*formula}});
        if (metric == Metric::LongestStageIdle && report.stages) addStageRows(*report.stages);
    }
}

void ResultsPanel::addStageRows(const StagesReport& stages) {
    const Prediction::Parts theory = store_.prediction().parts.value_or(Prediction::Parts{});
    const auto addByStage = [&](const char* key, const QString& name, const QString& what,
                                const std::vector<double>& measured, const std::vector<double>& predicted) {
        if (measured.empty()) return;
        QStringList lines{what};
        for (std::size_t stage = 0; stage < measured.size(); ++stage)
            lines << tr("Stage %1: %2").arg(stage).arg(measured[stage], 0, 'g', 4);
        const QString difference = predicted.empty()       ? QString()
                                   : measured == predicted ? tr("exact")
                                                           : tr("differs");
        shown_.push_back({name, byStageText(measured), byStageText(predicted), difference, lines.join('\n'),
                          key, measured, predicted});
    };
    const auto reals = [](const auto& list) { return std::vector<double>(list.begin(), list.end()); };
    addByStage("peak_activations", tr("Peak activations"),
               tr("The most micro-batches whose activations a stage stored at once"), stages.peakActivations,
               theory.peakActivations);
    addByStage("weight_versions", tr("Weight versions"),
               tr("The most weight versions that a stage stored at once"), reals(stages.weightVersions),
               reals(theory.weightVersions));
    if (std::ranges::any_of(stages.weightDelay, [](auto updates) { return updates > 0; }))
        addByStage("weight_delay", tr("Weight delay"),
                   tr("The most updates between computing a gradient and applying it"),
                   reals(stages.weightDelay), {});
}

void ResultsPanel::refresh() {
    const auto& report = store_.result();
    shown_.clear();
    if (report && store_.hasRun()) addRows(*report);  // the report of a run that never began holds only zeros
    theory_ = shown_.empty() ? QString() : bubbleTheoryText(store_.resolved());
    makePage();
}

void ResultsPanel::themeChanged() {
    makePage();
}

void ResultsPanel::resizeEvent(QResizeEvent* event) {
    QScrollArea::resizeEvent(event);
    if (tablesThatFit() != tables_) makePage();
}

void ResultsPanel::mirror(const ResultsPanel&) {
    setSizePolicy(QSizePolicy::Preferred, QSizePolicy::Maximum);
    exported_ = true;
    Theme detailed = theme();
    detailed.sparse = false;
    setTheme(*this, detailed);
}

int ResultsPanel::tablesThatFit() const {
    if (exported_) return 1;
    const QFontMetrics metrics(titleFont(theme()));
    int needed = theme().space(theme().sparse ? 70 : 84);
    const int otherColumns = theme().space(theme().sparse ? 36 : 54);
    for (const Row& row : shown_)
        needed = std::max(needed, otherColumns + metrics.horizontalAdvance(row.measured + row.predicted));
    return std::clamp(width() / needed, 1, 3);
}

QLayout* ResultsPanel::makeTable(std::span<const Row> rows) const {
    auto* grid = new QGridLayout;
    grid->setHorizontalSpacing(theme().space(tables_ > 1 ? 3 : 1) + 2);
    grid->setVerticalSpacing(theme().space(1));
    const bool predicts = std::ranges::any_of(rows, [](const Row& row) { return !row.predicted.isEmpty(); });
    const int columns = !predicts ? 2 : theme().sparse ? 3 : 4;
    const QStringList heads{QString(), store_.virtualTime() ? tr("Simulated") : tr("Measured"),
                            tr("Predicted"), tr("Difference")};
    for (int column = 1; column < columns; ++column)
        grid->addWidget(styledLabel(heads[column], TextStyle::Caption), 0, column, Qt::AlignRight);
    int line = 1;
    for (const Row& row : rows) {
        const QStringList texts{row.name, row.measured, row.predicted, row.difference};
        for (int column = 0; column < columns; ++column) {
            QLabel* label = styledLabel(texts[column], column == 1 ? TextStyle::Title : TextStyle::Body);
            label->setProperty("muted", column > 1);
            label->setToolTip(row.tip);
            label->setWordWrap(column == 0);
            if (column == 0) label->setMinimumWidth(theme().space(8));
            if (column == 1) label->setTextInteractionFlags(Qt::TextSelectableByMouse);
            label->setContextMenuPolicy(Qt::NoContextMenu);  // the panel has one
            grid->addWidget(label, line, column, column == 0 ? Qt::Alignment() : Qt::AlignRight);
        }
        ++line;
    }
    grid->setRowStretch(line, 1);
    grid->setColumnStretch(0, 1);
    return grid;
}

void ResultsPanel::makePage() {
    tables_ = tablesThatFit();
    auto* page = new QWidget;
    auto* column = new QVBoxLayout(page);
    const int margin = theme().space(tables_ > 1 ? 3 : 2);
    column->setContentsMargins(margin, theme().space(2), margin, theme().space(1));
    column->setSpacing(theme().space(2));
    const auto addSentence = [column](const QString& text, TextStyle style) {
        QLabel* label = styledLabel(text, style);
        label->setWordWrap(true);
        label->setTextInteractionFlags(Qt::TextSelectableByMouse);
        column->addWidget(label);
        return label;
    };
    if (shown_.empty()) {
        addSentence(store_.ended()         ? tr("The run ended before its first step.")
                    : store_.interrupted() ? tr("The run was interrupted, so it has no report.")
                                           : tr("Results appear when the run finishes."),
                    TextStyle::Caption)
            ->setAlignment(Qt::AlignCenter);
    } else {
        for (const std::string& leak :
             store_.result() ? store_.result()->data.leaks : std::vector<std::string>()) {
            QLabel* warning =
                addSentence(tr("The score may be too high, because %1.").arg(QString::fromStdString(leak)),
                            TextStyle::Caption);
            warning->setTextFormat(Qt::PlainText);  // it quotes a file
            warning->setProperty("problem", true);
        }
        if (const std::string ignored = store_.result() ? ignoredTextColumns(store_.result()->data) : "";
            !ignored.empty())
            addSentence(tr("Ignored columns: %1.").arg(QString::fromStdString(ignored)), TextStyle::Caption)
                ->setTextFormat(Qt::PlainText);
        auto* tables = new QHBoxLayout;
        tables->setSpacing(theme().space(8));
        const auto each = (shown_.size() - 1) / static_cast<std::size_t>(tables_) + 1;
        for (std::size_t from = 0; from < shown_.size(); from += each)
            tables->addLayout(
                makeTable(std::span(shown_).subspan(from, std::min(each, shown_.size() - from))), 1);
        column->addLayout(tables);
        if (const auto& report = store_.result();
            report && !report->bottleneck.cause.empty() && !theme().sparse)
            addSentence(QString::fromStdString(report->bottleneck.text()), TextStyle::Body);
        if (!theory_.isEmpty() && !theme().sparse) addSentence(theory_, TextStyle::Caption);
        if (const QString formula = communicationFormulaText(store_.spec());
            !formula.isEmpty() && !theme().sparse)
            addSentence(formula, TextStyle::Caption);
        column->addStretch(1);
    }
    setWidget(page);
    page->setAutoFillBackground(false);
}

Sheet ResultsPanel::sheet() const {
    Sheet sheet{{QStringLiteral("figure"), QStringLiteral("stage"), QStringLiteral("measured"),
                 QStringLiteral("predicted")},
                {}};
    for (const Row& row : shown_)
        for (std::size_t i = 0; i < std::max<std::size_t>(1, row.figures.size()); ++i)
            sheet.rows.push_back({QLatin1String(row.key), row.figures.size() > 1 ? cellOf(i) : QString(),
                                  i < row.figures.size() ? cellOf(row.figures[i]) : QString(),
                                  i < row.theory.size() ? cellOf(row.theory[i]) : QString()});
    return sheet;
}

QSize ResultsPanel::pictureSize() const {
    const int wide = 36 * widget()->fontInfo().pixelSize();
    const int high = widget()->hasHeightForWidth() ? widget()->heightForWidth(std::min(wide, width()))
                                                   : widget()->sizeHint().height();
    return {std::min(wide, width()), high};
}

QString ResultsPanel::cell(const QString& name, int column) const {
    for (const Row& row : shown_)
        if (row.name == name)
            return column == 0 ? row.measured : column == 1 ? row.predicted : row.difference;
    return {};
}

}  // namespace rondo::ui

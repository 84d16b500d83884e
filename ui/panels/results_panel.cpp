#include "ui/panels/results_panel.h"

#include <QGridLayout>
#include <QLabel>
#include <algorithm>
#include <cmath>

#include "ui/draw/number_text.h"
#include "ui/draw/outcome_words.h"

namespace rondo::ui {

namespace {

QString difference(double measured, double predicted) {
    return measured == predicted ? QObject::tr("exact") : differenceText(measured, predicted);
}
QString rateOfSamples(double value) {
    if (!std::isfinite(value)) return QStringLiteral("–");
    return value >= 1000 ? wholeText(value) : numberText(value, 0.1);
}

}  // namespace

ResultsPanel::ResultsPanel(const RunStore& store, QWidget* parent) : QScrollArea(parent), store_(store) {
    setWidgetResizable(true);
    setFrameShape(QFrame::NoFrame);
    setAccessibleName(tr("Results of the run"));
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.state || changes.reset) refresh();
    });
    refresh();
}

std::vector<ResultsPanel::Row> ResultsPanel::rowsOfServing(const ServingFigures& measured) const {
    std::vector<Row> rows;
    const ServingFigures theory = store_.prediction().serving.value_or(ServingFigures{});
    const auto add = [&](const char* key, const QString& name, std::optional<double> value,
                         std::optional<double> predicted, QString (*text)(double)) {
        if (!value) return;
        rows.push_back({name,
                        text(*value),
                        predicted ? text(*predicted) : QString(),
                        predicted ? difference(*value, *predicted) : QString(),
                        {},
                        key,
                        {*value}});
        if (predicted) rows.back().theory = {*predicted};
    };
    const auto number = [](double value) { return numberText(value, value >= 100 ? 1 : 0.01); };
    add("answers_per_second", tr("Answers/s"), measured.answersPerSecond, theory.answersPerSecond, number);
    add("latency_ms.mean", tr("Latency, mean"), measured.latencyMs.mean, theory.latencyMs.mean,
        millisecondsText);
    add("latency_ms.p50", tr("50 % within"), measured.latencyMs.p50, theory.latencyMs.p50, millisecondsText);
    add("latency_ms.p95", tr("95 % within"), measured.latencyMs.p95, theory.latencyMs.p95, millisecondsText);
    add("latency_ms.p99", tr("99 % within"), measured.latencyMs.p99, theory.latencyMs.p99, millisecondsText);
    add("wait_ms.mean", tr("Wait, mean"), measured.waitMs.mean, theory.waitMs.mean, millisecondsText);
    add("utilisation", tr("Busy"), measured.utilisation, theory.utilisation, percentText);
    add("mean_queue", tr("Waiting, mean"), measured.meanQueue, theory.meanQueue, number);
    add("mean_batch", tr("Batch, mean"), measured.meanBatch, theory.meanBatch, number);
    add("machine_seconds", tr("Machine time"), measured.machineSeconds, theory.machineSeconds, durationText);
    const auto whole = [](std::optional<std::int64_t> count) {
        return count ? std::optional(static_cast<double>(*count)) : std::nullopt;
    };
    add("answered", tr("Answered"), whole(measured.answered), whole(theory.answered), wholeText);
    if (measured.askedAgain.value_or(0) > 0)
        add("asked_again", tr("Asked again"), whole(measured.askedAgain), {}, wholeText);
    return rows;
}

std::vector<ResultsPanel::Row> ResultsPanel::rows() const {
    const auto outcome = Outcome::of(store_.report());
    if (!outcome || !store_.hasRun()) return {};  // the report of a run that never began holds only zeros
    const Prediction& theory = store_.prediction();
    std::vector<Row> rows;
    const auto add = [&](const char* key, const QString& name, std::optional<double> measured,
                         QString (*text)(double), std::optional<double> predicted = {}) {
        if (!measured) return;
        rows.push_back({name,
                        text(*measured),
                        predicted ? text(*predicted) : QString(),
                        predicted ? difference(*measured, *predicted) : QString(),
                        {},
                        key,
                        {*measured}});
        if (predicted) rows.back().theory = {*predicted};
    };
    const auto real = [](std::optional<qint64> whole) {
        return whole ? std::optional(static_cast<double>(*whole)) : std::nullopt;
    };
    add("test_accuracy", tr("Test accuracy"), outcome->accuracy, percentText);
    add("backdoor_accuracy", tr("Back door"), outcome->backdoorAccuracy, percentText);
    if (outcome->backdoorAccuracy)
        rows.back().tip =
            tr("Test pictures of other classes that get the liars' label once they have their mark");
    add("epsilon", tr("ε spent"), outcome->epsilon, epsilonText, theory.epsilon);
    if (outcome->epsilon)
        rows.back().tip = tr("Differential privacy: the lower, the less can be learned of a single client");
    add("test_loss", tr("Test loss"), outcome->testLoss, lossText);
    add("train_loss", tr("Training loss"), outcome->trainLoss, lossText);
    add("seconds", store_.virtualTime() ? tr("Time (virtual)") : tr("Time"), outcome->seconds, durationText,
        predictedSeconds(theory, *outcome));
    if (outcome->serving) {
        for (Row& row : rowsOfServing(*outcome->serving)) rows.push_back(std::move(row));
        add("parameters", tr("Parameters"), real(outcome->parameters), wholeText);
        return rows;
    }
    // First what pipelines are compared by, so that it can be read without scrolling.
    add("bubble_fraction", tr("Bubble, longest stage"), outcome->bubble, percentText,
        theory.parts ? theory.parts->bubbleFraction : std::nullopt);
    if (outcome->bubble)
        rows.back().tip =
            tr("Of the stage that takes longest, from its first pass of a step to its last: the "
               "share in which it computes nothing, in the mean of all steps. The timeline "
               "shows every stage's bubble, and their mean.");
    for (Row& row : rowsByStage(*outcome)) rows.push_back(std::move(row));
    add("samples_per_second", tr("Samples/s"), outcome->samplesPerSecond, rateOfSamples,
        theory.samplesPerSecond);
    add("steps", tr("Steps"), real(outcome->steps), wholeText);
    add("parameters", tr("Parameters"), real(outcome->parameters), wholeText);
    add("payload_bytes", tr("Payload sent"), real(outcome->payloadBytes), bytesText,
        predictedPayload(theory, outcome->steps));
    return rows;
}

std::vector<ResultsPanel::Row> ResultsPanel::rowsByStage(const Outcome& outcome) const {
    std::vector<Row> rows;
    const auto add = [&](const char* key, const QString& name, const QString& what,
                         const std::vector<double>& measured, const std::vector<double>& predicted) {
        if (measured.empty()) return;
        QStringList lines{what};
        for (std::size_t stage = 0; stage < measured.size(); ++stage)
            lines << tr("Stage %1: %2").arg(stage).arg(measured[stage], 0, 'g', 4);
        rows.push_back({name, byStageText(measured), byStageText(predicted),
                        predicted.empty()       ? QString()
                        : measured == predicted ? tr("exact")
                                                : tr("differs"),
                        lines.join('\n'), key, measured, predicted});
    };
    const Prediction::Parts none, &theory = store_.prediction().parts ? *store_.prediction().parts : none;
    add("peak_activations", tr("Activations"),
        tr("Micro-batches whose activations a stage kept at once, at most"), outcome.peakActivations,
        theory.peakActivations);
    add("weight_versions", tr("Weight versions"),
        tr("Versions of its weights that a stage had at once, at most"), outcome.weightVersions,
        {theory.weightVersions.begin(), theory.weightVersions.end()});
    const auto& delay = outcome.weightDelay;
    if (std::any_of(delay.begin(), delay.end(), [](double updates) { return updates > 0; }))
        add("weight_delay", tr("Weight delay"),
            tr("Updates of the weights between computing a gradient and applying it"), delay, {});
    return rows;
}

void ResultsPanel::refresh() {
    shown_ = rows();
    theory_.clear();
    auto* page = new QWidget;
    page->setObjectName(QStringLiteral("setupPage"));
    auto* grid = new QGridLayout(page);
    grid->setContentsMargins(8, 10, 8, 10);
    grid->setHorizontalSpacing(6);
    grid->setVerticalSpacing(4);
    if (shown_.empty()) {
        auto* empty =
            new QLabel(store_.ended()         ? tr("The run ended before it began.")
                       : store_.interrupted() ? tr("The run was interrupted; it left no report.")
                                              : tr("The results stand here when the run has ended."));
        empty->setProperty("muted", true);
        empty->setAlignment(Qt::AlignCenter);
        empty->setWordWrap(true);
        grid->addWidget(empty, 0, 0);
    } else {
        const QString heads[] = {QString(), tr("Measured"), tr("Predicted"), tr("Difference")};
        for (int column = 1; column < 4; ++column) {
            auto* head = new QLabel(heads[column]);
            head->setProperty("muted", true);
            grid->addWidget(head, 0, column, Qt::AlignRight);
        }
        int line = 1;
        for (const Row& row : shown_) {
            auto* name = new QLabel(row.name);
            name->setWordWrap(true);  // else long names would push the figures out of sight
            name->setMinimumWidth(name->fontMetrics().averageCharWidth() * 5);
            grid->addWidget(name, line, 0);
            auto* measured = new QLabel(row.measured);
            measured->setProperty("title", true);
            measured->setTextInteractionFlags(Qt::TextSelectableByMouse);
            measured->setContextMenuPolicy(Qt::NoContextMenu);  // the panel has one
            grid->addWidget(measured, line, 1, Qt::AlignRight);
            grid->addWidget(new QLabel(row.predicted), line, 2, Qt::AlignRight);
            grid->addWidget(new QLabel(row.difference), line, 3, Qt::AlignRight);
            for (int column = 0; column < 4; ++column)
                grid->itemAtPosition(line, column)->widget()->setToolTip(row.tip);
            ++line;
        }
        theory_ = bubbleTheoryText(store_.spec());
        if (!theory_.isEmpty()) {
            auto* words = new QLabel(theory_);
            words->setProperty("muted", true);
            words->setWordWrap(true);
            words->setTextInteractionFlags(Qt::TextSelectableByMouse);
            grid->addWidget(words, line++, 0, 1, 4);
        }
        if (const auto outcome = Outcome::of(store_.report()); outcome && !outcome->bottleneck.isEmpty()) {
            auto* words = new QLabel(outcome->bottleneck);
            words->setTextFormat(Qt::PlainText);
            words->setWordWrap(true);
            words->setTextInteractionFlags(Qt::TextSelectableByMouse);
            grid->addWidget(words, line++, 0, 1, 4);
        }
        grid->setRowStretch(line, 1);
        grid->setColumnStretch(0, 1);
    }
    setWidget(page);
}

Sheet ResultsPanel::sheet() const {
    Sheet sheet{{QStringLiteral("figure"), QStringLiteral("stage"), QStringLiteral("measured"),
                 QStringLiteral("predicted")},
                {}};
    for (const Row& row : shown_)
        for (std::size_t i = 0; i < row.figures.size(); ++i)
            sheet.rows.push_back({QLatin1String(row.key), row.figures.size() > 1 ? cellOf(i) : QString(),
                                  cellOf(row.figures[i]),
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

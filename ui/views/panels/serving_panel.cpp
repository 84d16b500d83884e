#include "ui/views/panels/serving_panel.h"

#include <QAction>
#include <QBoxLayout>
#include <QPushButton>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/widgets.h"
#include "ui/views/charts/knee_view.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kSparseRows = 3;
constexpr double kDecadesOfBin = 0.05, kFirstDecade = -3;  ///< of LatencyBins, in ms

/// "12 ms"; where theory has bounds only, "≥ 10 ms" or "10 ms – 20 ms".
QString boundsText(const RequestTimes& times) {
    if (times.mean) return millisecondsText(*times.mean);
    if (times.atLeast && times.atMost)
        return QStringLiteral("%1 – %2").arg(millisecondsText(*times.atLeast),
                                             millisecondsText(*times.atMost));
    if (times.atLeast) return QStringLiteral("≥ ") + millisecondsText(*times.atLeast);
    return times.atMost ? QStringLiteral("≤ ") + millisecondsText(*times.atMost) : QString();
}

QString tipOfLatency(std::size_t bin, quint64 count, double share) {
    return ServingPanel::tr("%1 between %2 and %3 (%4)")
        .arg(countedText(static_cast<qint64>(count), ServingPanel::tr("1 request took"),
                         ServingPanel::tr("%1 requests took")),
             millisecondsText(LatencyBins::lowMs(static_cast<double>(bin))),
             millisecondsText(LatencyBins::lowMs(static_cast<double>(bin) + 1)), percentText(share));
}

QString tipOfBatch(std::size_t place, quint64 count, double share) {
    return ServingPanel::tr("%1 %2 (%3)")
        .arg(countedText(static_cast<qint64>(count), ServingPanel::tr("1 batch had"),
                         ServingPanel::tr("%1 batches had")),
             countedText(static_cast<qint64>(place) + 1, ServingPanel::tr("1 request"),
                         ServingPanel::tr("%1 requests")),
             percentText(share));
}

}  // namespace

ServingPanel::ServingPanel(const RunStore& store, const KeptRuns& kept, QAction& knee, QWidget* parent)
    : RunPanel(store, tr("Serving"), {.words = 23, .whole = 60}, parent),
      kept_(kept),
      figures_(new FigureTable),
      latencies_(new Histogram(
          tr("Latency distribution"),
          [](double power, double) { return millisecondsText(std::pow(10, power)); }, tipOfLatency)),
      batches_(new Histogram(
          tr("Batch sizes"),
          [](double size, double step) {
              return step < 1 && size != std::floor(size) ? QString() : countText(std::llround(size));
          },
          tipOfBatch)),
      knee_(new KneeView(store, kept)) {
    addToColumn(figures_);
    setPicture(makePicture(knee));
    connect(&kept_, &KeptRuns::changed, this, &ServingPanel::refreshInSight);
    applyTheme(*this);
}

QWidget* ServingPanel::makePicture(QAction& knee) {
    auto* picture = new QWidget(this);
    charts_ = new QHBoxLayout(picture);
    charts_->setContentsMargins(0, 4, 0, 0);
    charts_->setSpacing(2);
    charts_->addWidget(latencies_, 4);
    charts_->addWidget(batches_, 2);
    auto* button = styledButton({}, ButtonStyle::Link);
    connect(button, &QPushButton::clicked, &knee, &QAction::trigger);
    const auto follow = [button, &knee] {
        button->setText(knee.text());
        button->setToolTip(knee.toolTip());
        button->setEnabled(knee.isEnabled());
    };
    connect(&knee, &QAction::changed, button, follow);
    follow();
    knee_->setButton(button);
    charts_->addWidget(knee_, 5);
    return picture;
}

void ServingPanel::setPreview(const RunSpec& spec) {
    if (nextServes_ == serves(spec)) return;
    nextServes_ = serves(spec);
    refreshInSight();
}

void ServingPanel::mirror(const ServingPanel& shown) {
    RunPanel::mirror(shown);
    if (width() < minimumSizeHint().width()) charts_->setDirection(QBoxLayout::TopToBottom);
    setPreview(shown.nextServes_ ? RunSpec{.task = Task::Serve} : RunSpec{});
}

std::vector<FigureTable::Row> ServingPanel::rows() const {
    const auto measured = servingFigures(store_);
    if (!measured) return {};
    const ServingFigures theory = store_.prediction().serving.value_or(ServingFigures{});
    std::vector<FigureTable::Row> rows;
    const auto add = [&](const QString& name, std::optional<double> value, std::optional<double> predicted,
                         QString (*text)(double), const QString& tip = {}) {
        if (value) rows.push_back({name, text(*value), predicted ? text(*predicted) : QString(), tip});
    };
    add(tr("Requests/s"), measured->answersPerSecond, theory.answersPerSecond, threeDigitText);
    add(tr("Mean latency"), measured->latencyMs.mean, {}, millisecondsText,
        tr("The time from a request to its response"));
    if (measured->latencyMs.mean) rows.back().theory = boundsText(theory.latencyMs);
    add(tr("p95 latency"), measured->latencyMs.p95, theory.latencyMs.p95, millisecondsText);
    add(tr("Mean queue length"), measured->meanQueue, theory.meanQueue, threeDigitText,
        tr("The requests in all queues, averaged over the run"));
    add(tr("Utilisation"), measured->utilisation, theory.utilisation, percentText,
        tr("The fraction of time in which the running replicas compute"));
    add(tr("Mean batch size"), measured->meanBatch, theory.meanBatch, threeDigitText,
        tr("The number of requests that are processed together"));
    if (const auto& points = store_.serving().points(); !points.empty()) {
        const ServingPoint& now = points.back();
        QString replicas = QString::number(now.replicas);
        if (now.startingUp > 0) replicas += tr(" + %1 starting").arg(now.startingUp);
        rows.push_back({tr("Replicas now"), replicas, {}, {}});
    }
    // Theory knows the whole run only.
    add(tr("Machine time"), measured->machineSeconds, store_.ended() ? theory.machineSeconds : std::nullopt,
        durationText,
        tr("The total running time of all replicas, including start-up. It determines the cost."));
    if (isSparse() && rows.size() > kSparseRows) rows.resize(kSparseRows);
    return rows;
}

void ServingPanel::fillLatencies() {
    const LatencyBins& bins = store_.serving().latencies();
    Histogram::Content content{kFirstDecade, kDecadesOfBin, true, bins.counts, {}};
    const auto figures = servingFigures(store_);
    const RequestTimes measured = figures ? figures->latencyMs : RequestTimes{};
    const auto mark = [&](std::optional<double> ms, const QString& words) {
        if (ms && *ms > 0 && std::isfinite(*ms))
            content.marks.push_back({std::log10(*ms), words.arg(millisecondsText(*ms))});
    };
    mark(measured.p50, tr("p50 %1"));
    mark(measured.p95, tr("p95 %1"));
    mark(measured.p99, tr("p99 %1"));
    latencies_->set(std::move(content));
}

void ServingPanel::refresh() {
    const bool now = store_.hasRun() && serves(store_.spec());
    const bool shown = now || nextServes_ || !knee_->curves().empty();
    const auto figures = rows();
    showWords(!figures.empty());
    showPicture(shown,
                tr("Choose inference serving as the strategy to see queues, latency and throughput here."));
    figures_->set(figures, store_.virtualTime());
    fillLatencies();
    const auto& batches = store_.serving().batches();
    batches_->set({0.5, 1, false, batches, {}});
    batches_->setVisible(batches.size() > 1 && !isSparse());
}

Sheet ServingPanel::sheet() const {
    Sheet sheet{
        {QStringLiteral("what"), QStringLiteral("from"), QStringLiteral("to"), QStringLiteral("count")}, {}};
    const auto& latencies = store_.serving().latencies().counts;
    for (std::size_t bin = 0; bin < latencies.size(); ++bin)
        if (latencies[bin] > 0)
            sheet.rows.push_back(
                {QStringLiteral("latency_ms"), cellOf(LatencyBins::lowMs(static_cast<double>(bin))),
                 cellOf(LatencyBins::lowMs(static_cast<double>(bin) + 1)), cellOf(latencies[bin])});
    const auto& batches = store_.serving().batches();
    for (std::size_t size = 0; size < batches.size(); ++size)
        if (batches[size] > 0)
            sheet.rows.push_back(
                {QStringLiteral("batch"), cellOf(size + 1), cellOf(size + 1), cellOf(batches[size])});
    return sheet;
}

}  // namespace rondo::ui

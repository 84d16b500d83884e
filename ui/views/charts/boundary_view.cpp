#include "ui/views/charts/boundary_view.h"

#include <QCoreApplication>
#include <QFontMetricsF>
#include <QPainter>
#include <algorithm>
#include <cmath>
#include <set>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/views/charts/data_painting.h"
#include "ui/views/charts/plane.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

/// Writes wrapped text at the top of `space`, if it fits, and takes its height off `space`.
void writeParagraph(QPainter& painter, QRectF& space, const QString& text, TextStyle style,
                    const Theme& theme) {
    painter.setFont(fontOf(theme, style));
    const double height = wrappedHeight(text, painter.font(), space.width());
    if (text.isEmpty() || height > space.height()) return;
    painter.setPen(style == TextStyle::Caption ? theme.mutedText : theme.text);
    painter.drawText(space, Qt::TextWordWrap, text);
    space.setTop(space.top() + height + theme.space(1));
}

}  // namespace

BoundaryView::BoundaryView(const RunStore& store, ClassNames& names, QWidget* parent)
    : Themed(parent), store_(store), names_(names), shown_(store) {
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Training data and decision boundary"));
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.has<DecisionBoundary, DataPreview>()) refresh();
    });
    connect(&shown_, &ShownRun::changed, this, &BoundaryView::refresh);
    connect(&names_, &ClassNames::changed, this, qOverload<>(&QWidget::update));
    refresh();
}

BoundaryView::~BoundaryView() {
    stop_.request_stop();
}

void BoundaryView::setKept(const KeptRuns& kept) {
    const auto follow = [this, &kept] {
        const auto run = kept.previous(store_);
        const bool fits = run && run->excerpt->boundary() && store_.hasRun() &&
                          run->spec.data == store_.spec().data && run->spec.seed == store_.spec().seed;
        previous_ = fits ? run->excerpt : nullptr;
        if (fits)
            labels_ = QStringList{differenceLabel(run->spec, store_.spec(), true, kept.question()),
                                  differenceLabel(store_.spec(), run->spec, true, kept.question())};
        update();
    };
    connect(&kept, &KeptRuns::changed, this, follow);
    follow();
}

void BoundaryView::themeChanged() {
    refresh();
}

void BoundaryView::mirror(const BoundaryView& shown) {
    shown_.mirror(shown.shown_);
    refresh();
    if (shown.sample_ && shown.requested_ == requested_) {
        stop_.request_stop();
        sample_ = shown.sample_;
    }
    // An export is drawn at once, so it waits for data that the window has not read yet.
    while (!sample_ && reader_.busy()) {
        reader_.wait();
        QCoreApplication::sendPostedEvents(&reader_, QEvent::MetaCall);
    }
}

void BoundaryView::showEvent(QShowEvent*) {
    requestSample();
}

const RunSpec* BoundaryView::shownSpec() const {
    if (showsRun()) return &store_.spec();
    return shown_.preview() ? &shown_.preview()->spec() : nullptr;
}

const DataPreview* BoundaryView::preview() const {
    if (showsRun() && store_.preview() && !store_.preview()->labels.empty()) return &*store_.preview();
    if (!sample_ || sample_->preview.labels.empty()) return nullptr;
    // A table with two features shows its rows until there is a decision boundary.
    const bool showsRows = sample_->preview.width == 0 && !sample_->columns.empty() && plane_.isNull();
    return showsRows ? nullptr : &sample_->preview;
}

QString BoundaryView::whySamplesAreMissing() const {
    if (!showsRun() || sharesSamples(store_.spec()) || preview() || !sample_ || !sample_->isUnreadable)
        return {};
    return tr("The samples are private. They appear only on a computer that has the data files.");
}

QString BoundaryView::className(int label) const {
    const bool sampled = sample_ && preview() == &sample_->preview;
    return sampled ? sample_->classes.value(label, QString::number(label)) : names_.of(label);
}

void BoundaryView::refresh() {
    if (store_.preview()) names_.follow(store_);
    plane_ = showsRun() ? planeImage(store_, theme()) : QImage();
    requestSample();
    update();
}

void BoundaryView::requestSample() {
    const RunSpec* spec = shownSpec();
    if (!spec) {
        stop_.request_stop();
        requested_.reset();
        sample_.reset();
        return;
    }
    if (!isVisible() || requested_ == std::pair(spec->data, spec->seed)) return;
    if (showsRun() && store_.preview() && !store_.preview()->labels.empty()) return;
    requested_.emplace(spec->data, spec->seed);
    sample_.reset();
    stop_.request_stop();
    stop_ = {};
    const auto read = std::make_shared<DataSample>();
    reader_.start(
        [read, wanted = *requested_, stop = stop_.get_token()]() -> Problems {
            *read = DataSample::of(wanted.first, static_cast<std::uint64_t>(wanted.second), LoadWatch(stop));
            return {};
        },
        [this, read, stop = stop_.get_token()](const QString&) {
            if (stop.stop_requested()) return;
            sample_ = read;
            const QString why = whySamplesAreMissing();
            setAccessibleDescription(why.isEmpty() ? read->summary : why);
            update();
        });
}

QRectF BoundaryView::content() const {
    return QRectF(rect()).adjusted(theme().space(3), theme().space(2), -theme().space(3), -theme().space(2));
}

bool BoundaryView::hasSideColumn() const {
    return content().width() - content().height() >= theme().space(42);
}

QRectF BoundaryView::planeArea() const {
    QRectF space = content();
    if (hasSideColumn())
        space.setWidth(std::max(space.height(), space.width() - theme().space(60)));
    else
        space.setTop(space.top() + ChartHeader::heightIn(theme()) + theme().space(1));
    const double side = std::max(10.0, std::min(space.width(), space.height()));
    return {std::round(space.center().x() - side / 2), space.top(), side, side};
}

void BoundaryView::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    const DataPreview* shown = preview();
    if (previous_ && !plane_.isNull() && content().height() > theme().space(60))
        return paintBesidePrevious(painter);
    if (!plane_.isNull() || (shown && shown->width == 0)) return paintBoundary(painter);
    QRectF area = content();
    const bool rows = sample_ && !sample_->columns.empty();
    const bool titled = !rows || area.height() > theme().space(45);
    if (titled)
        ChartHeader{{shown ? tr("Training images and their labels") : tr("Training data"), tr("Data")}}.paint(
            painter, area, theme());
    if (titled) area.setTop(area.top() + ChartHeader::heightIn(theme()) + 2);
    if (shown)
        paintImageGrid(
            painter, area, *shown, shownSpec()->data, [this](int label) { return className(label); },
            theme());
    else if (rows)
        paintTable(painter, area);
    else if (const QString why = whySamplesAreMissing(); !why.isEmpty())
        paintPlaceholder(painter, area, {why, tr("The samples are private.")}, theme());
    else if (sample_)
        paintPlaceholder(painter, area, {sample_->summary, tr("This data has no preview.")}, theme());
    else
        paintEmptyPlot(painter, area,
                       shownSpec() ? tr("Reading the data") : tr("The training data appears here."), theme());
}

void BoundaryView::paintTable(QPainter& painter, QRectF area) const {
    if (!theme().sparse &&
        wrappedHeight(sample_->summary, captionFont(theme()), area.width()) < area.height() / 4)
        writeParagraph(painter, area, sample_->summary, TextStyle::Caption, theme());
    area.setTop(area.top() + theme().space(1));
    const double balance = theme().space(52), rows = firstRowsHeight(*sample_, theme()) + theme().space(2);
    const bool counted = !sample_->classCounts.empty();
    if (counted && area.height() - rows >= theme().space(22)) {
        paintClassBalance(
            painter,
            QRectF(area.left(), area.top() + rows, std::min(area.width(), 2 * balance), area.height() - rows),
            *sample_, theme());
    } else if (counted && area.width() > 2.4 * balance) {
        paintClassBalance(painter, QRectF(area.right() - balance, area.top(), balance, area.height()),
                          *sample_, theme());
        area.setRight(area.right() - balance - theme().space(5));
    }
    area.setHeight(std::min(area.height(), firstRowsHeight(*sample_, theme())));
    paintFirstRows(painter, area, *sample_, theme());
}

void BoundaryView::paintSquare(QPainter& painter, const QRectF& area, const QImage& plane,
                               const RunStore& run) const {
    const DataPreview* points = preview();
    // The model's grid reaches well beyond the samples, so the view zooms in on them.
    const double extent = !plane.isNull() || !points ? planeExtent(run) : planeExtent(*points);
    const double beyond =
        points ? std::clamp(extent / planeExtent(*points) - 1, 0.0, 0.5) * area.width() / 2 : 0;
    painter.save();
    painter.setClipRect(area.adjusted(0, 0, 1, 1), Qt::IntersectClip);
    paintPlane(painter, area.adjusted(-beyond, -beyond, beyond, beyond), plane, points, extent, theme());
    painter.restore();
}

void BoundaryView::paintBesidePrevious(QPainter& painter) const {
    ChartHeader{{tr("Decision boundary")}}.paint(painter, content(), theme());
    const double header = ChartHeader::heightIn(theme()), gap = theme().space(3);
    const double side = std::min((content().width() - gap) / 2, content().height() - 3 * header);
    QRectF area(content().center().x() - side - gap / 2, content().center().y() - side / 2 + header, side,
                side);
    for (const RunStore* run : {previous_.get(), &store_}) {
        const bool isPrevious = run != &store_;
        paintSquare(painter, area, isPrevious ? planeImage(*run, theme()) : plane_, *run);
        QStringList titles{labels_.value(isPrevious ? 0 : 1),
                           isPrevious ? tr("Previous run") : tr("This run")};
        titles.removeAll(QString());
        ChartHeader{titles, run->evaluations().empty()
                                ? QString()
                                : shortPercentText(run->evaluations().back().testAccuracy)}
            .paint(painter, QRectF(area.left(), area.top() - header - 2, side, header), theme());
        area.translate(side + gap, 0);
    }
}

void BoundaryView::paintBoundary(QPainter& painter) const {
    const QRectF area = planeArea();
    const bool trained = !plane_.isNull();
    paintSquare(painter, area, plane_, store_);
    const QString title = trained ? tr("Decision boundary") : tr("Training data");
    const QString when =
        !trained ? tr("before training")
                 : (traitsOf(store_.spec()).hasClients() ? tr("after round %1") : tr("after step %1"))
                       .arg(countText(store_.boundary()->step));
    const bool isPrivate = !whySamplesAreMissing().isEmpty();
    if (!hasSideColumn())
        return ChartHeader{{title}, {}, {isPrivate ? tr("the samples are private") : when}}.paint(
            painter, content(), theme());
    QRectF column = content();
    column.setLeft(area.right() + theme().space(4));
    column.setWidth(std::min<double>(column.width(), theme().space(70)));
    paintSideColumn(painter, column, title, when);
}

void BoundaryView::paintSideColumn(QPainter& painter, QRectF column, const QString& title,
                                   const QString& when) const {
    writeParagraph(painter, column, title, TextStyle::Title, theme());
    writeParagraph(painter, column, when, TextStyle::Caption, theme());
    if (!plane_.isNull() && !store_.evaluations().empty()) {
        column.setTop(column.top() + theme().space(2));
        writeParagraph(painter, column, percentText(store_.evaluations().back().testAccuracy),
                       TextStyle::Metric, theme());
        writeParagraph(painter, column, tr("test accuracy"), TextStyle::Caption, theme());
    }
    column.setTop(column.top() + theme().space(2));
    const DataPreview* points = preview();
    const std::set<int> labels =
        points ? std::set<int>(points->labels.begin(), points->labels.end()) : std::set<int>();
    const double row = theme().space(5);
    painter.setFont(bodyFont(theme()));
    painter.setRenderHint(QPainter::Antialiasing);
    for (const int label : labels) {
        if (column.height() < row) break;
        painter.setPen(Qt::NoPen);
        paintClassMark(painter, column.topLeft() + QPointF(row / 3, row / 2), label, row / 4);
        const QString name = className(label);
        const QRectF box(column.left() + row, column.top(), column.width() - row, row);
        painter.setPen(theme().text);
        painter.drawText(box, Qt::AlignVCenter | Qt::TextSingleLine,
                         QFontMetricsF(painter.font())
                             .elidedText(name == QString::number(label) ? tr("Class %1").arg(label) : name,
                                         Qt::ElideRight, box.width()));
        column.setTop(column.top() + row);
    }
    column.setTop(column.top() + theme().space(3));
    if (const QString why = whySamplesAreMissing(); !why.isEmpty())
        writeParagraph(painter, column, why, TextStyle::Caption, theme());
    else if (!theme().sparse)
        writeParagraph(painter, column,
                       plane_.isNull()
                           ? tr("Each mark is a training sample. During a run, the background shows the "
                                "class that the model predicts.")
                           : tr("Each mark is a training sample. The background shows the predicted class, "
                                "and is stronger where the model is more confident."),
                       TextStyle::Caption, theme());
}

}  // namespace rondo::ui

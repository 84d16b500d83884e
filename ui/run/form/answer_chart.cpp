#include "ui/run/form/answer_chart.h"

#include <QAbstractButton>
#include <QBoxLayout>
#include <QButtonGroup>
#include <QPainter>
#include <algorithm>
#include <cmath>
#include <numeric>

#include "ui/kit/cards.h"
#include "ui/kit/controls.h"
#include "ui/kit/jumping_slider.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/answer_marks.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QColor answerColour(const AnswerChart& chart, std::size_t entry, const Theme& theme) {
    if (chart.hasFlaw(entry)) return theme.fault;
    return chart.chosen == entry ? theme.accent : theme.line;
}

/// One metric is written beside the name. Two are written beside their bars, in two columns.
class AlternativeRow final : public Themed<QAbstractButton> {
  public:
    AlternativeRow(const AnswerChart& chart, std::size_t entry, QWidget* parent)
        : Themed(parent), chart_(chart), entry_(entry) {
        setCheckable(true);
        setAttribute(Qt::WA_Hover);
    }

  private:
    bool hasColumns() const { return chart_.measure.size() > 1; }
    void themeChanged() override { setFixedHeight(theme().space(hasColumns() ? 10 : 8)); }

    void paintEvent(QPaintEvent* /*event*/) override {
        QPainter painter(this);
        painter.setRenderHint(QPainter::Antialiasing);
        const QColor edge = isChecked() || hasFocus() ? theme().accent : theme().border;
        painter.setPen(QPen(edge, hasFocus() ? 2 : 1));
        const QColor ground = underMouse() ? theme().raised : theme().panel;
        painter.setBrush(isChecked() ? theme().accentSoft : ground);
        painter.drawRoundedRect(QRectF(rect()).adjusted(1, 1, -1, -1), kControlRadius, kControlRadius);
        const QRectF inside =
            rect().adjusted(theme().space(2), theme().space(1), -theme().space(2), -theme().space(1));
        QRectF line(inside.topLeft(), QSizeF(inside.width(), theme().space(4)));
        const bool hasBars = chart_.value(entry_, chart_.measure.front()).has_value();
        if (!hasBars && !chart_.previousValue(entry_, chart_.measure.front())) line = inside;
        painter.setFont(isChecked() ? titleFont(theme()) : bodyFont(theme()));
        painter.setPen(theme().text);
        const QString result = hasColumns() ? chart_.note(entry_) : chart_.summary(entry_);
        // A user's own name may have any length. The tooltip has all of it.
        const int room =
            static_cast<int>(line.width()) -
            QFontMetrics(hasBars && !chart_.hasFlaw(entry_) ? painter.font() : captionFont(theme()))
                .horizontalAdvance(result);
        painter.drawText(line, Qt::AlignVCenter | Qt::TextDontClip,
                         painter.fontMetrics().elidedText(text(), Qt::ElideMiddle, room));
        const bool isValue = hasBars && !hasColumns() && !chart_.hasFlaw(entry_);
        if (!isValue) painter.setFont(captionFont(theme()));
        painter.setPen(isValue                  ? theme().text
                       : chart_.hasFlaw(entry_) ? theme().faultText
                                                : theme().mutedText);
        painter.drawText(line, Qt::AlignVCenter | Qt::AlignRight | Qt::TextDontClip, result);
        const double gap = theme().space(2),
                     width = (inside.width() + gap) / static_cast<double>(chart_.measure.size()) - gap;
        QRectF column(inside.left(), line.bottom(), width, inside.bottom() - line.bottom());
        for (const Metric metric : chart_.measure) {
            paintBar(painter, column, metric);
            column.translate(width + gap, 0);
        }
    }

    void paintBar(QPainter& painter, QRectF box, Metric metric) const {
        const auto value = chart_.value(entry_, metric), previous = chart_.previousValue(entry_, metric);
        painter.setFont(captionFont(theme()));
        painter.setPen(theme().text);
        if (hasColumns() && value)
            painter.drawText(box, Qt::AlignVCenter | Qt::TextDontClip,
                             QString::fromStdString(measureText(metric, *value)));
        if (hasColumns()) box.setLeft(box.left() + theme().space(13));
        const double height = 0.42 * theme().fontPixels, middle = box.center().y() - (previous ? 1 : 0);
        const double largest = chart_.largest(metric);
        if (previous)
            painter.fillRect(QRectF(box.left(), middle + height / 2 + 1,
                                    std::max(2.0, fractionOfLargest(*previous, largest) * box.width()), 2),
                             theme().mutedText);
        AnswerMarks(painter, theme(), metric, rect())
            .bar(chart_, entry_, {box.left(), middle - height / 2, box.width(), height}, largest,
                 answerColour(chart_, entry_, theme()));
    }

    const AnswerChart& chart_;
    const std::size_t entry_;
};

}  // namespace

std::optional<double> AnswerChart::value(std::size_t entry, Metric metric) const {
    const auto& outcome = entries[entry].outcome;
    return outcome ? (*outcome)[metric] : std::nullopt;
}

std::optional<double> AnswerChart::previousValue(std::size_t entry, Metric metric) const {
    const auto& outcome = entries[entry].previous;
    return outcome ? (*outcome)[metric] : std::nullopt;
}

std::optional<MetricRange> AnswerChart::range(std::size_t entry, Metric metric) const {
    const auto& outcome = entries[entry].outcome;
    const auto range = outcome ? outcome->rangeOf(metric) : std::nullopt;
    return range && range->min < range->max ? range : std::nullopt;
}

std::optional<double> AnswerChart::theory(std::size_t entry, Metric metric) const {
    const auto& outcome = entries[entry].outcome;
    const auto predicted = outcome && value(entry, metric) ? outcome->theory[metric] : std::nullopt;
    return predicted && std::isfinite(*predicted) ? predicted : std::nullopt;
}

bool AnswerChart::hasFlaw(std::size_t entry) const {
    const auto& outcome = entries[entry].outcome;
    return outcome && outcome->flawFor(measure) != RunOutcome::Flaw::None;
}

QString AnswerChart::valueText(std::size_t entry, Metric metric) const {
    const auto known = value(entry, metric);
    if (!known) return {};
    return QString::fromStdString(
        measureText(metric, range(entry, metric).value_or(MetricRange{*known, *known})));
}

double AnswerChart::largest(Metric metric) const {
    double largest = isScore(metric) ? 1 : 0;
    for (std::size_t entry = 0; entry < entries.size(); ++entry)
        for (const double other : {value(entry, metric).value_or(0), previousValue(entry, metric).value_or(0),
                                   range(entry, metric).value_or(MetricRange{}).max})
            if (std::isfinite(other)) largest = std::max(largest, other);
    return largest;
}

QString AnswerChart::note(std::size_t entry) const {
    const auto& [outcome, running, previous] = entries[entry];
    if (outcome && !hasFlaw(entry) && !value(entry, measure.front())) return tr("not measured");
    if (outcome) return QString::fromStdString(labelOf(outcome->flawFor(measure)));
    return running ? tr("Running…") : tr("Not run yet");
}

QString AnswerChart::summary(std::size_t entry) const {
    QStringList parts;
    for (const Metric metric : measure)
        if (value(entry, metric)) parts << valueText(entry, metric);
    if (!note(entry).isEmpty()) parts << note(entry);
    return parts.join(QStringLiteral(", "));
}

AnswerChart chartOfAlternatives(const ExampleQuestion& question) {
    AnswerChart chart{question.measure, {}, {}, {}};
    for (const Metric metric : question.measure)
        chart.titles << QString::fromStdString(measureTitle(metric, question.baseline));
    if (!question.controls.empty())
        for (const boost::json::value& value : question.controls.front().values)
            chart.names << QString::fromStdString(question.controls.front().nameOf(value));
    chart.entries.resize(static_cast<std::size_t>(chart.names.size()));
    return chart;
}

AlternativeBars::AlternativeBars(const FormRow& row, const ExampleControl& control, const AnswerChart& chart,
                                 QWidget* parent)
    : SettingEditor(row, Bare{}, parent), chart_(chart), rows_(new QButtonGroup(this)) {
    const QString label = QString::fromStdString(control.label);
    QBoxLayout* column = gaplessBox(QBoxLayout::TopToBottom, this, 2);
    auto* head = new QHBoxLayout;
    QLabel* name = styledLabel(label, TextStyle::Body, this);
    name->setWordWrap(true);
    head->addWidget(name, 1);
    column->addLayout(head);
    if (chart.titles.size() > 1) {
        column->addLayout(head = new QHBoxLayout);
        head->setContentsMargins(kCardGap, 0, 0, 0);
    }
    for (const QString& title : chart.titles)
        head->addWidget(styledLabel(title, TextStyle::Caption, this), chart.titles.size() > 1 ? 1 : 0);
    for (std::size_t entry = 0; entry < control.values.size(); ++entry) {
        auto* button = new AlternativeRow(chart, entry, this);
        button->setText(QString::fromStdString(control.nameOf(control.values[entry])));
        button->setShortcut({});  // an ampersand is text
        button->setAccessibleName(label + QStringLiteral(": ") + button->text());
        rows_->addButton(button, static_cast<int>(entry));
        column->addWidget(button);
    }
    connect(rows_, &QButtonGroup::idClicked, this, [this, values = control.values](int entry) {
        Q_EMIT edited(path(), values.at(static_cast<std::size_t>(entry)), false);
    });
}

QWidget* AlternativeBars::field() const {
    return rows_->button(std::max(0, rows_->checkedId()));
}

void AlternativeBars::refresh() {
    rows_->setExclusive(false);  // an exclusive group never unchecks its last button
    for (QAbstractButton* row : rows_->buttons()) row->setChecked(chart_.chosen == rows_->id(row));
    rows_->setExclusive(true);
    for (QAbstractButton* row : rows_->buttons()) {
        row->setAccessibleDescription(chart_.summary(static_cast<std::size_t>(rows_->id(row))));
        row->setToolTip(plainTip(row->text() + QStringLiteral(": ") + row->accessibleDescription()));
        row->setFocusPolicy(row == field() ? Qt::StrongFocus : Qt::ClickFocus);
    }
    update();
}

void AlternativePoints::themeChanged() {
    const int one = theme().sparse ? 21 : 30, two = theme().sparse ? 32 : 39;
    setFixedHeight(theme().space(chart_.measure.size() > 1 ? two : one));
}

void AlternativePoints::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setFont(captionFont(theme()));
    const int plotsHeight = height() - painter.fontMetrics().height();
    paintStops(painter, plotsHeight);
    QRectF box(0, 0, width(), plotsHeight / static_cast<double>(chart_.measure.size()));
    for (qsizetype i = 0; const Metric metric : chart_.measure) {
        painter.setPen(theme().mutedText);
        painter.drawText(box, Qt::AlignTop, chart_.titles.value(i++));
        paintPlot(painter, box.adjusted(0, painter.fontMetrics().height(), 0, -theme().space(1)), metric);
        box.translate(0, box.height());
    }
}

double AlternativePoints::xOf(std::size_t entry) const {
    return std::lerp(JumpingSlider::kInset, width() - JumpingSlider::kInset,
                     static_cast<double>(entry) / static_cast<double>(chart_.entries.size() - 1));
}

std::vector<std::size_t> AlternativePoints::labelOrder() const {
    std::vector<std::size_t> order(chart_.entries.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_partition(order, [this](std::size_t entry) { return chart_.chosen == entry; });
    return order;
}

void AlternativePoints::paintStops(QPainter& painter, double top) const {
    AnswerMarks marks(painter, theme(), chart_.measure.front(), rect());
    for (const std::size_t entry : labelOrder())
        marks.label(chart_.names.value(static_cast<qsizetype>(entry)), {xOf(entry), top},
                    chart_.chosen == entry ? theme().accent : theme().mutedText);
}

void AlternativePoints::paintPlot(QPainter& painter, const QRectF& box, Metric metric) const {
    const double lineHeight = QFontMetricsF(painter.font()).height();
    const double radius = 0.27 * theme().fontPixels, rise = box.height() - lineHeight - radius;
    const auto pointOf = [&, largest = chart_.largest(metric)](std::size_t entry, double value) {
        return QPointF(xOf(entry), box.bottom() - rise * fractionOfLargest(value, largest));
    };
    painter.fillRect(QRectF(box.left(), box.bottom(), box.width(), 1), theme().border);
    AnswerMarks marks(painter, theme(), metric, rect());
    marks.line(chart_, &AnswerChart::previousValue, pointOf, QPen(theme().mutedText, 1, Qt::DotLine),
               0.6 * radius);
    marks.line(chart_, &AnswerChart::value, pointOf, QPen(theme().line, 1), 0);
    for (const std::size_t entry : labelOrder()) {
        marks.point(chart_, entry, pointOf, radius, answerColour(chart_, entry, theme()));
            marks.valueLabel(chart_, entry, pointOf, radius,
                             chart_.chosen == entry ? theme().accent : theme().text);
    }
}

}  // namespace rondo::ui

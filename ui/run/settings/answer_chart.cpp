#include "ui/run/settings/answer_chart.h"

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
#include "ui/tr.h"

namespace rondo::ui {

namespace {

bool hasFlaw(const AnswerChart& chart, std::size_t entry) {
    const auto& outcome = chart.entries[entry].outcome;
    return outcome && outcome->flawFor(chart.measure) != RunOutcome::Flaw::None;
}

QColor answerColour(const AnswerChart& chart, std::size_t entry, const Theme& theme) {
    return hasFlaw(chart, entry) ? theme.fault : chart.chosen == entry ? theme.accent : theme.line;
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
        painter.setPen(QPen(isChecked() || hasFocus() ? theme().accent : theme().border, hasFocus() ? 2 : 1));
        painter.setBrush(isChecked() ? theme().accentSoft : underMouse() ? theme().raised : theme().panel);
        painter.drawRoundedRect(QRectF(rect()).adjusted(1, 1, -1, -1), kControlRadius, kControlRadius);
        const QRectF inside =
            rect().adjusted(theme().space(2), theme().space(1), -theme().space(2), -theme().space(1));
        QRectF line(inside.topLeft(), QSizeF(inside.width(), theme().space(4)));
        const bool hasBars = chart_.value(entry_, chart_.measure.front()).has_value();
        if (!hasBars) line = inside;
        painter.setFont(isChecked() ? titleFont(theme()) : bodyFont(theme()));
        painter.setPen(theme().text);
        const QString result = hasColumns() ? chart_.note(entry_) : chart_.summary(entry_);
        // A user's own name may have any length. The tooltip has all of it.
        const int room =
            static_cast<int>(line.width()) -
            QFontMetrics(hasBars && !hasFlaw(chart_, entry_) ? painter.font() : captionFont(theme()))
                .horizontalAdvance(result);
        painter.drawText(line, Qt::AlignVCenter | Qt::TextDontClip,
                         painter.fontMetrics().elidedText(text(), Qt::ElideMiddle, room));
        const bool isValue = hasBars && !hasColumns() && !hasFlaw(chart_, entry_);
        if (!isValue) painter.setFont(captionFont(theme()));
        painter.setPen(isValue                   ? theme().text
                       : hasFlaw(chart_, entry_) ? theme().faultText
                                                 : theme().mutedText);
        painter.drawText(line, Qt::AlignVCenter | Qt::AlignRight | Qt::TextDontClip, result);
        const double gap = theme().space(2),
                     width = (inside.width() + gap) / static_cast<double>(chart_.measure.size()) - gap;
        QRectF column(inside.left(), line.bottom(), width, inside.bottom() - line.bottom());
        for (const Metric metric : chart_.measure) {
            if (const auto value = chart_.value(entry_, metric)) paintBar(painter, column, metric, *value);
            column.translate(width + gap, 0);
        }
    }

    void paintBar(QPainter& painter, QRectF box, Metric metric, double value) const {
        painter.setFont(captionFont(theme()));
        if (hasColumns()) {
            painter.setPen(theme().text);
            painter.drawText(box, Qt::AlignVCenter | Qt::TextDontClip,
                             QString::fromStdString(measureText(metric, value)));
            box.setLeft(box.left() + theme().space(13));
        }
        const double height = 0.42 * theme().fontPixels;
        painter.setPen(Qt::NoPen);
        painter.setBrush(answerColour(chart_, entry_, theme()));
        painter.drawRoundedRect(QRectF(box.left(), box.center().y() - height / 2,
                                       std::max(2.0, chart_.length(metric, value) * box.width()), height),
                                2, 2);
    }

    const AnswerChart& chart_;
    const std::size_t entry_;
};

}  // namespace

std::optional<double> AnswerChart::value(std::size_t entry, Metric metric) const {
    const auto& outcome = entries[entry].outcome;
    return outcome ? (*outcome)[metric] : std::nullopt;
}

double AnswerChart::length(Metric metric, double value) const {
    // An accuracy has a natural end, so its bar keeps its length when others arrive.
    double largest = metric == Metric::TestAccuracy || metric == Metric::BackdoorAccuracy ? 1 : 0;
    for (std::size_t entry = 0; entry < entries.size(); ++entry)
        if (const auto other = this->value(entry, metric); other && std::isfinite(*other))
            largest = std::max(largest, *other);
    return value > 0 ? std::min(1.0, value / largest) : 0;
}

QString AnswerChart::note(std::size_t entry) const {
    const auto& [outcome, running] = entries[entry];
    if (outcome && !hasFlaw(*this, entry) && !value(entry, measure.front())) return tr("not measured");
    if (outcome) return QString::fromStdString(labelOf(outcome->flawFor(measure)));
    return running ? tr("Running…") : tr("Not run yet");
}

QString AnswerChart::summary(std::size_t entry) const {
    QStringList parts;
    for (const Metric metric : measure)
        if (const auto known = value(entry, metric))
            parts << QString::fromStdString(measureText(metric, *known));
    if (!note(entry).isEmpty()) parts << note(entry);
    return parts.join(QStringLiteral(", "));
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
        button->setToolTip(plainTip(button->text()));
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
        row->setFocusPolicy(row == field() ? Qt::StrongFocus : Qt::ClickFocus);
    }
    update();
}

void AlternativePoints::themeChanged() {
    const int one = theme().sparse ? 20 : 28, two = theme().sparse ? 30 : 36;
    setFixedHeight(theme().space(chart_.measure.size() > 1 ? two : one));
}

void AlternativePoints::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setFont(captionFont(theme()));
    QRectF box(0, 0, width(), height() / static_cast<double>(chart_.measure.size()));
    for (qsizetype i = 0; const Metric metric : chart_.measure) {
        painter.setPen(theme().mutedText);
        painter.drawText(box, Qt::AlignTop, chart_.titles.value(i++));
        paintPlot(painter, box.adjusted(0, painter.fontMetrics().height(), 0, -theme().space(1)), metric);
        box.translate(0, box.height());
    }
}

void AlternativePoints::paintPlot(QPainter& painter, const QRectF& box, Metric metric) const {
    const QFontMetricsF metrics(painter.font());
    const double radius = 0.27 * theme().fontPixels, rise = box.height() - metrics.height() - radius;
    const double apart =
        (box.width() - 2 * JumpingSlider::kInset) / static_cast<double>(chart_.entries.size() - 1);
    const auto pointOf = [&](std::size_t entry) {
        return QPointF(JumpingSlider::kInset + apart * static_cast<double>(entry),
                       box.bottom() - rise * chart_.length(metric, chart_.value(entry, metric).value_or(0)));
    };
    painter.fillRect(QRectF(box.left(), box.bottom(), box.width(), 1), theme().border);
    painter.setPen(QPen(theme().line, 1));
    for (std::size_t entry = 1; entry < chart_.entries.size(); ++entry)
        if (chart_.value(entry - 1, metric) && chart_.value(entry, metric))
            painter.drawLine(pointOf(entry - 1), pointOf(entry));
    // The chosen stop comes first, because a label that would touch an earlier one is left out.
    std::vector<std::size_t> order(chart_.entries.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_partition(order, [this](std::size_t entry) { return chart_.chosen == entry; });
    std::vector<QRectF> labels;
    for (const std::size_t entry : order) {
        const auto value = chart_.value(entry, metric);
        painter.setPen(answerColour(chart_, entry, theme()));
        painter.setBrush(value ? answerColour(chart_, entry, theme()) : theme().panel);
        painter.drawEllipse(pointOf(entry), radius, radius);
        const QString text = value ? QString::fromStdString(measureText(metric, *value))
                             : chart_.entries[entry].outcome ? QStringLiteral("–")
                             : chart_.entries[entry].running ? tr("running")
                                                             : QString();
        QRectF label(0, pointOf(entry).y() - radius - metrics.height(), metrics.horizontalAdvance(text) + 1,
                     metrics.height());
        label.moveLeft(
            std::max(0.0, std::min(pointOf(entry).x() - label.width() / 2, box.right() - label.width())));
        const auto touches = [&](const QRectF& other) {
            return other.adjusted(-2, 0, 2, 0).intersects(label);
        };
        if (text.isEmpty() || std::ranges::any_of(labels, touches)) continue;
        painter.setPen(chart_.chosen == entry ? theme().accent : theme().text);
        painter.drawText(labels.emplace_back(label), Qt::AlignCenter, text);
    }
}

}  // namespace rondo::ui

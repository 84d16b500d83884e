#include "ui/kit/value_slider.h"

#include <QGridLayout>
#include <QHBoxLayout>
#include <QLineEdit>
#include <QRegularExpression>
#include <QSlider>
#include <QToolTip>
#include <algorithm>
#include <cmath>

#include "ui/kit/controls.h"
#include "ui/kit/jumping_slider.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {

struct SliderUnit {
    QString name;
    double factor;
};

/// A scale of positive numbers, shown in the largest of the ascending `units` that is not larger. A number
/// that is typed without a unit has the factor 1. A unit can be shortened to its first letters.
ValueSlider::Scale scaleWithUnits(std::vector<double> stops, const std::vector<SliderUnit>& units,
                                  const QString& expected) {
    const auto format = [units](double value) {
        const SliderUnit* unit = &units.front();
        for (const SliderUnit& larger : units)
            if (value >= larger.factor * (1 - 1e-9)) unit = &larger;
        return QString::number(value / unit->factor, 'g', 6) + unit->name;
    };
    const auto parse = [units, min = stops.front()](const QString& text) -> std::optional<double> {
        static const QRegularExpression kForm(QStringLiteral(R"(^\s*(\d*\.?\d+(?:e[-+]?\d+)?)\s*(\S*)\s*$)"));
        const QRegularExpressionMatch parts = kForm.match(text);
        bool valid = false;
        const double number = parts.captured(1).toDouble(&valid);
        if (!valid || (number == 0 && min > 0)) return {};
        QString typed = parts.captured(2).toLower();
        if (typed.isEmpty()) return number;
        if (typed.endsWith(u'b')) return {};  // "MB" could mean bytes
        typed.replace(u'u', u'µ').replace(u'x', u'×').replace(QLatin1String("bps"), QLatin1String("bit/s"));
        for (const SliderUnit& unit : units)
            if (unit.name.trimmed().toLower().startsWith(typed)) return number * unit.factor;
        return {};
    };
    return {std::move(stops), format, parse, expected};
}

}  // namespace

ValueSlider::Scale ValueSlider::Scale::count(int min, int max) {
    std::vector<double> stops{static_cast<double>(min)};
    for (const int stop :
         {1, 2, 3, 4, 5, 6, 7, 8, 10, 12, 16, 20, 24, 32, 50, 64, 100, 128, 256, 512, 1024, 4096})
        if (stop > min && stop < max) stops.push_back(stop);
    stops.push_back(max);
    const auto parse = [min, max](const QString& text) -> std::optional<double> {
        bool valid = false;
        const int number = text.toInt(&valid);
        return valid && number >= min && number <= max ? std::optional<double>(number) : std::nullopt;
    };
    return {stops, [](double value) { return QString::number(std::llround(value)); }, parse,
            tr("Enter a whole number from %1 to %2.").arg(min).arg(max)};
}

ValueSlider::Scale ValueSlider::Scale::bandwidth() {
    Scale scale =
        scaleWithUnits({0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 25, 100, 400},
                       {{" kbit/s", 1e-6}, {" Mbit/s", 1e-3}, {" Gbit/s", 1}},
                       tr("Enter a bandwidth, such as 100 Mbit/s or 2 GB/s."));
    scale.parse = [inBits = scale.parse](QString text) {
        static const QRegularExpression kBytes(QStringLiteral(R"((?<=[kKMG])B(/s|ps)\s*$)"));
        if (!text.contains(kBytes)) return inBits(text);
        const std::optional<double> value = inBits(text.replace(kBytes, QStringLiteral("bit/s")));
        return value ? std::optional(8 * *value) : std::nullopt;
    };
    return scale;
}

ValueSlider::Scale ValueSlider::Scale::latency() {
    return scaleWithUnits({0, 1, 5, 10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 2e4, 5e4, 1e5},
                          {{" µs", 1}, {" ms", 1e3}, {" s", 1e6}},
                          tr("Enter a latency, such as 50 µs or 20 ms."));
}

ValueSlider::Scale ValueSlider::Scale::speed() {
    return scaleWithUnits({0.05, 0.1, 0.2, 0.25, 0.5, 0.75, 1, 1.5, 2, 4}, {{"×", 1}},
                          tr("Enter a factor, such as 0.5 for half the speed."));
}

ValueSlider::ValueSlider(const QString& label, Scale scale, QWidget* parent)
    : QWidget(parent),
      label_(styledLabel({}, TextStyle::Body, this)),
      field_(new QLineEdit(this)),
      slider_(new JumpingSlider(this)),
      groove_(new QHBoxLayout) {
    field_->setAlignment(Qt::AlignRight);
    field_->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
    slider_->setPageStep(2);
    auto* grid = new QGridLayout(this);
    grid->setContentsMargins(0, 0, 0, 0);
    grid->setSpacing(0);
    grid->addWidget(label_, 0, 0);
    grid->addWidget(field_, 0, 1);
    grid->addLayout(groove_, 2, 0, 1, 2);
    groove_->setSpacing(4);
    groove_->addWidget(slider_, 1);
    grid->setColumnStretch(1, 1);
    setFocusProxy(slider_);
    setLabel(label);
    setScale(std::move(scale));
    connect(slider_, &QSlider::valueChanged, this, [this](int index) {
        setValue(scale_.stops[static_cast<std::size_t>(index)]);
        Q_EMIT edited(value_);
        if (!slider_->isSliderDown()) Q_EMIT finished();
    });
    connect(slider_, &QSlider::sliderReleased, this, &ValueSlider::finished);
    connect(field_, &QLineEdit::editingFinished, this, &ValueSlider::takeTypedValue);
}

void ValueSlider::setLabel(const QString& label) {
    label_->setText(label);
    field_->setAccessibleName(label);
    slider_->setAccessibleName(label);
}

void ValueSlider::addButton(QWidget* button) {
    groove_->addWidget(button);
}

void ValueSlider::addChart(QWidget* chart) {
    static_cast<QGridLayout*>(layout())->addWidget(chart, 1, 0, 1, 2);
}

void ValueSlider::setScale(Scale scale) {
    scale_ = std::move(scale);
    const QSignalBlocker quiet(slider_);
    slider_->setRange(0, static_cast<int>(scale_.stops.size()) - 1);
    setValue(value_);
}

void ValueSlider::setValue(double value) {
    value_ = value;
    const auto nearest =
        std::ranges::min_element(scale_.stops, {}, [value](double stop) { return std::abs(stop - value); });
    const QSignalBlocker quiet(slider_);
    slider_->setValue(static_cast<int>(nearest - scale_.stops.begin()));
    field_->setText(scale_.format(value));
    slider_->setAccessibleDescription(field_->text());
    showError({});
}

void ValueSlider::takeTypedValue() {
    if (!field_->isModified()) return;
    const std::optional<double> typed = scale_.parse(field_->text());
    if (!typed) {
        // The field must not go on showing a value that the run won't use.
        if (!field_->hasFocus())
            setValue(value_);
        else
            showError(scale_.expected);
        QToolTip::showText(field_->mapToGlobal(field_->rect().bottomLeft()), scale_.expected, field_);
        return;
    }
    setValue(*typed);
    Q_EMIT edited(value_);
    Q_EMIT finished();
}

void ValueSlider::showError(const QString& text) {
    restyle(*field_, "fault", !text.isEmpty());
    field_->setAccessibleDescription(text);
}

}  // namespace rondo::ui

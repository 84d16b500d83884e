#include "ui/setup/key_editors.h"

#include <QAbstractButton>
#include <QHBoxLayout>
#include <QLineEdit>
#include <QSlider>
#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/core/typed_input.h"
#include "ui/draw/segmented_control.h"
#include "ui/draw/value_slider.h"
#include "ui/draw/widgets.h"
#include "ui/setup/option_labels.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QHBoxLayout* rowWithoutMargins(QWidget* editor) {
    auto* line = new QHBoxLayout(editor);
    line->setContentsMargins(0, 0, 0, 0);
    return line;
}

std::optional<double> positiveNumberIn(const QString& text) {
    const TypedNumber number = typedNumber(text.toStdString(), false);
    return number.sure() && number.value() > 0 ? std::optional(number.value()) : std::nullopt;
}

ValueSlider::Scale clientFractionScale() {
    const auto parse = [](const QString& text) -> std::optional<double> {
        auto value = positiveNumberIn(text);
        if (value && *value >= 1 && !text.contains('%')) *value /= 100;
        return value && *value <= 1 ? value : std::nullopt;
    };
    return {{0.01, 0.02, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.75, 1},
            [](double value) { return tr("%1%").arg(100 * value); },
            parse,
            tr("Enter a fraction up to 100%, such as 10% or 0.1.")};
}

ValueSlider::Scale requestRateScale() {
    return {{1, 2, 5, 10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 2e4, 5e4, 1e5},
            [](double value) { return tr("%1/s").arg(value, 0, 'g', 9); },
            [](const QString& text) { return positiveNumberIn(text.section('/', 0, 0)); },
            tr("Enter the number of requests per second.")};
}

/// The slider covers the usual values; any other within the setting's limits can be typed.
ValueSlider::Scale keySliderScale(const FormRow& row, const QString& label) {
    if (row.path == "cluster.link.gbit_per_s") return ValueSlider::Scale::bandwidth();
    if (row.path == "algorithm.fraction") return clientFractionScale();
    if (row.path == "requests.per_second") return requestRateScale();
    auto scale = ValueSlider::Scale::count(static_cast<int>(row.low), static_cast<int>(row.high));
    const double last = row.path == "algorithm.clients" ? 1024 : label == tr("Workers") ? 128 : 16;
    std::erase_if(scale.stops, [last](double stop) { return stop > last; });
    if (row.path == "algorithm.micro_batches") scale.stops = {1, 2, 4, 8, 16, 32, 64};
    return scale;
}

class SliderEditor final : public SettingEditor {
  public:
    SliderEditor(const FormRow& row, const QString& label, QWidget* parent)
        : SettingEditor(row, Bare{}, parent),
          slider_(new ValueSlider(label, keySliderScale(row, label), this)) {
        rowWithoutMargins(this)->addWidget(slider_);
        slider_->setFocusProxy(
            nullptr);  // a proxy would be another Tab stop once the form orders its children
        connect(slider_, &ValueSlider::edited, this, [this](double value) {
            const bool whole = value == std::floor(value) && value < 1e15;
            Q_EMIT edited(path(), whole ? boost::json::value(static_cast<std::int64_t>(value)) : value, true);
        });
        connect(slider_, &ValueSlider::finished, this, &SettingEditor::finishedTyping);
    }
    QWidget* field() const override { return &slider_->slider(); }
    ValueSlider* slider() const override { return slider_; }
    std::vector<QWidget*> tabOrder() const override { return {&slider_->field(), &slider_->slider()}; }

  private:
    void showValue(const ShownRow& shown) override {
        const boost::json::value& value = shown.row.value;
        if (value.is_number())
            slider_->setValue(value.to_number<double>());
        else
            slider_->field().setText(fieldText(value));
    }
    ValueSlider* slider_;
};

/// A segment stands for one or more options, and chooses the first.
struct OptionSegment {
    QString label;
    std::vector<std::string> options;
};

std::vector<OptionSegment> segmentsOf(const FormRow& row) {
    if (row.path == "run_on")
        return {{tr("Simulated"), {"simulated"}},
                {tr("This PC"), {"threads", "processes", "gloo"}},
                {tr("Class"), {"class"}}};
    if (row.path == "split.kind")
        return {{tr("IID"), {"iid"}},
                {tr("Non-IID"), {"shards", "dirichlet", "labels", "writers", "column"}}};
    if (row.path == "serving.kind")
        return {{tr("Replicas"), {"replicas"}}, {tr("Pipeline"), {"pipeline"}}, {tr("Tensor"), {"tensor"}}};
    std::vector<OptionSegment> segments;
    for (const std::string& option : row.choices)
        segments.push_back({optionLabel(row.path, option), {option}});
    return segments;
}

class SegmentEditor final : public SettingEditor {
  public:
    SegmentEditor(const FormRow& row, std::vector<OptionSegment> segments, const QString& label,
                  QWidget* parent)
        : SettingEditor(row, Bare{}, parent), segments_(std::move(segments)) {
        QStringList labels;
        for (const OptionSegment& segment : segments_) labels << segment.label;
        control_ = new SegmentedControl(label, labels, this);
        rowWithoutMargins(this)->addWidget(control_);
        connect(control_, &SegmentedControl::chosen, this, [this](int index) {
            if (index == current_) return;
            Q_EMIT edited(path(),
                          boost::json::value(segments_[static_cast<std::size_t>(index)].options.front()),
                          false);
        });
    }
    QWidget* field() const override { return &control_->option(std::max(0, current_)); }
    std::vector<QWidget*> tabOrder() const override { return {field()}; }

  private:
    void showValue(const ShownRow& shown) override {
        const std::string option = fieldText(shown.row.value).toStdString();
        current_ = -1;
        for (int i = 0; i < std::ssize(segments_); ++i)
            if (std::ranges::count(segments_[static_cast<std::size_t>(i)].options, option) > 0) current_ = i;
        control_->setCurrent(current_);
        for (int i = 0; i < std::ssize(segments_); ++i)
            control_->option(i).setFocusPolicy(&control_->option(i) == field() ? Qt::StrongFocus
                                                                               : Qt::ClickFocus);
    }
    std::vector<OptionSegment> segments_;
    SegmentedControl* control_;
    int current_ = -1;
};

class DropDownEditor final : public SettingEditor {
  public:
    DropDownEditor(const FormRow& row, const QString& label, QWidget* parent)
        : SettingEditor(row, Bare{}, parent) {
        makeChoice();
        QWidget* box = SettingEditor::field();
        box->setAccessibleName(label);
        QHBoxLayout* line = rowWithoutMargins(this);
        line->addWidget(styledLabel(label, TextStyle::Body, this), 1);
        line->addWidget(box, 2);
    }
};

}  // namespace

std::vector<KeyControl> keyControlsOf(const RunSpec& spec) {
    const KeyControl workers{"workers", "Workers"};
    switch (strategyOf(spec)) {
        case Strategy::Single:
            return {};
        case Strategy::AllReduce:
            return {{"algorithm.collective", "Collective"}, workers};
        case Strategy::ParameterServer:
            return {{"algorithm.mode", "Mode"},
                    workers,
                    traitsOf(spec).synchrony == Synchrony::BoundedStaleness
                        ? KeyControl{"algorithm.staleness", "Staleness bound"}
                        : KeyControl{"algorithm.servers", "Servers"}};
        case Strategy::Gossip:
            return {{"algorithm.graph", "Graph"}, workers};
        case Strategy::MapReduce:
            return {{"algorithm.reduce", "Reduce"}, workers};
        case Strategy::Pipeline:
            return {{"algorithm.schedule", "Schedule"},
                    {"workers", "Stages"},
                    {"algorithm.micro_batches", "Micro-batches"}};
        case Strategy::Tensor:
            return {{"workers", "Tensor ranks"}};
        case Strategy::Hybrid:
            return {{"algorithm.data", "Replicas"},
                    {"algorithm.pipeline", "Stages"},
                    {"algorithm.tensor", "Tensor ranks"}};
        case Strategy::Federated:
        case Strategy::FedSgd:
            return {{"split.kind", "Split"},
                    {"algorithm.clients", "Clients"},
                    {"algorithm.fraction", "Client fraction"}};
        case Strategy::Serving:
            return {{"serving.kind", "Serving"}, workers, {"requests.per_second", "Request rate"}};
    }
    return {};
}

QString strategyCaption(Strategy strategy) {
    switch (strategy) {
        case Strategy::Single:
            return tr(
                "One worker trains alone and sends nothing. It is the baseline for all other strategies.");
        case Strategy::AllReduce:
            return tr("The workers average their gradients with each other after every step.");
        case Strategy::Gossip:
            return tr("Each worker averages its weights with its neighbours only.");
        case Strategy::MapReduce:
            return tr("Worker 0 broadcasts the weights and collects the summed gradients.");
        case Strategy::Tensor:
            return tr(
                "Every layer is sharded across the ranks, which all-reduce their activations in both "
                "passes.");
        default:
            return {};
    }
}

SettingEditor* makeKeyEditor(const FormRow& row, const QString& label, QWidget* parent) {
    constexpr std::size_t kMaxSegments = 3;
    if (row.choices.empty()) return new SliderEditor(row, label, parent);
    std::vector<OptionSegment> segments = segmentsOf(row);
    if (segments.size() > kMaxSegments) return new DropDownEditor(row, label, parent);
    return new SegmentEditor(row, std::move(segments), label, parent);
}

}  // namespace rondo::ui

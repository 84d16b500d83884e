#include "ui/run/form/key_editors.h"

#include <QAbstractButton>
#include <QApplication>
#include <QCheckBox>
#include <QComboBox>
#include <QHBoxLayout>
#include <QLineEdit>
#include <QSlider>
#include <QTimer>
#include <QToolButton>
#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/base/plain_number.h"
#include "engine/base/typed_input.h"
#include "engine/spec/sites.h"
#include "engine/spec/spec_visitor.h"
#include "ui/kit/controls.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/value_slider.h"
#include "ui/kit/widgets.h"
#include "ui/run/settings/option_labels.h"
#include "ui/run/settings/this_pc.h"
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

QString skewWord(double alpha) {
    if (alpha >= 3) return tr("mild");
    if (alpha >= 1) return tr("moderate");
    return alpha > 0.1 ? tr("strong") : tr("extreme");
}

ValueSlider::Scale dirichletScale(const FormRow& row) {
    const auto parse = [row](const QString& text) {
        const auto value = positiveNumberIn(text.section(u'(', 0, 0));
        return value >= row.low && value <= row.high ? value : std::nullopt;
    };
    return {{0.03, 0.1, 0.3, 1, 3, 10},
            [](double alpha) { return tr("%1 (%2)").arg(alpha).arg(skewWord(alpha)); },
            parse,
            tr("Enter a number such as 0.3. A smaller α gives each client fewer labels.")};
}

ValueSlider::Scale requestRateScale() {
    return {{1, 2, 5, 10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 2e4, 5e4, 1e5},
            [](double value) { return tr("%1/s").arg(value, 0, 'g', 9); },
            [](const QString& text) { return positiveNumberIn(text.section('/', 0, 0)); },
            tr("Enter the number of requests per second.")};
}

ValueSlider::Scale slowMotionScale() {
    return {{0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 3, 5, 10, 20, 30, 50, 100, 200, 500, 1000},
            [](double value) { return tr("%1×").arg(value); },
            [](QString text) { return positiveNumberIn(text.remove(QChar(u'×')).remove(QChar(u'x'))); },
            tr("Enter a factor, such as 5.")};
}

/// The last stop of a slider whose setting can be left open. It stands for openValueOf().
constexpr double kOpenStop = 1e7;

boost::json::value openValueOf(const std::string& path) {
    return path == "algorithm.shard_group" ? boost::json::value(0) : boost::json::value();
}

/// Adds a stop called `name` at the right end. It can also be typed, or chosen by clearing the field.
ValueSlider::Scale withOpenStop(ValueSlider::Scale scale, const QString& name) {
    scale.stops.push_back(kOpenStop);
    scale.format = [name, format = scale.format](double value) {
        return value == kOpenStop ? name : format(value);
    };
    scale.parse = [name, parse = scale.parse](const QString& text) {
        return name.startsWith(text.trimmed(), Qt::CaseInsensitive) ? kOpenStop : parse(text);
    };
    return scale;
}

ValueSlider::Scale capacityScale(std::vector<double> stops) {
    return {std::move(stops), gigabytesText, gigabytesIn, tr("Enter a capacity, such as 500 MB or 80 GB.")};
}

ValueSlider::Scale countScale(const FormRow& row, std::vector<double> stops) {
    auto scale = ValueSlider::Scale::count(static_cast<int>(row.low), static_cast<int>(row.high));
    scale.stops = std::move(stops);
    return scale;
}

/// The slider covers the usual values; any other within the setting's limits can be typed.
ValueSlider::Scale keySliderScale(const FormRow& row, const QString& label) {
    if (row.path == "cluster.link.gbit_per_s") return ValueSlider::Scale::bandwidth();
    if (row.path == "cluster.slow_motion") return slowMotionScale();
    if (row.path == "algorithm.fraction") return clientFractionScale();
    if (row.path == "split.alpha") return dirichletScale(row);
    if (row.path == "requests.per_second") return requestRateScale();
    if (row.path == "cluster.gpu.machine_gbit_per_s") {
        auto scale = ValueSlider::Scale::bandwidth();
        scale.stops = {10, 25, 50, 100, 200, 400, 800, 1600, 3200, 6400};
        return scale;
    }
    if (label == tr("GPU memory")) return capacityScale({16, 24, 32, 40, 48, 80, 96, 141, 192});
    if (row.path == "cluster.memory_gb")
        return withOpenStop(
            capacityScale({0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 4, 8, 16, 24, 40, 80}),
            tr("Unlimited"));
    if (row.path == "algorithm.shard_group")
        return withOpenStop(countScale(row, {1, 2, 4, 8, 16, 32}), tr("All workers"));
    if (row.path == "batch") return countScale(row, {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024});
    if (row.path == "algorithm.local_epochs") return countScale(row, {1, 2, 3, 5, 10, 20});
    if (row.path == "algorithm.local_steps") return countScale(row, {1, 2, 5, 10, 20, 50, 100, 200});
    if (row.path == "algorithm.period") return countScale(row, {1, 2, 5, 10, 20, 50, 100, 200, 500, 1000});
    if (row.path == "algorithm.micro_batches") return countScale(row, {1, 2, 4, 8, 16, 32, 64});
    if (row.path == "algorithm.data" && row.high == RunLimits::gpus)
        return countScale(row, {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024});
    if (label == tr("Tensor-parallel GPUs")) return countScale(row, {1, 2, 4, 8, 16});
    auto scale = ValueSlider::Scale::count(static_cast<int>(row.low), static_cast<int>(row.high));
    const double last = row.path == "algorithm.clients" ? 1024 : label == tr("Workers") ? 128 : 16;
    std::erase_if(scale.stops, [last](double stop) { return stop > last; });
    return scale;
}

/// The stops of a slider, each at least twice the previous one where there are many.
SweepAxis sweepAxisOf(const FormRow& row, const QString& label) {
    const ValueSlider::Scale scale = keySliderScale(row, label);
    SweepAxis axis{row.path, label, {}, scale.format};
    const bool isWide = scale.stops.back() > 16;
    for (const double stop : scale.stops)
        if (stop != kOpenStop && (!isWide || axis.values.empty() || stop >= 2 * axis.values.back()))
            axis.values.push_back(stop);
    return axis;
}

/// Stops at the given values. Any other within the setting's limits can be typed.
ValueSlider::Scale exampleScale(const FormRow& row, const ExampleControl& control) {
    const auto parse = [row](const QString& text) -> std::optional<double> {
        const TypedNumber number = typedNumber(text.toStdString(), false);
        const bool valid = number.sure() && number.value() >= row.low && number.value() <= row.high;
        return valid ? std::optional(number.value()) : std::nullopt;
    };
    ValueSlider::Scale scale{{},
                             [](double value) { return QString::fromStdString(plainNumber(value)); },
                             parse,
                             tr("Enter a number: %1.").arg(QString::fromStdString(row.allowed))};
    if (row.editor == FormRow::Editor::Integer) scale = countScale(row, {});
    if (row.unit == "Gbit/s") scale = ValueSlider::Scale::bandwidth();
    if (row.unit == "µs") scale = ValueSlider::Scale::latency();
    if (row.path.ends_with(".speed")) scale = ValueSlider::Scale::speed();
    if (row.path.ends_with(".fraction") || row.path.ends_with(".density")) scale = clientFractionScale();
    if (row.path == "requests.per_second") scale = requestRateScale();
    scale.stops.clear();
    for (const boost::json::value& value : control.values) scale.stops.push_back(value.to_number<double>());
    return scale;
}

class SweepButton final : public Themed<QToolButton> {
  public:
    SweepButton(SettingEditor& editor, const SweepAxis& axis) : Themed(&editor) {
        setObjectName(QStringLiteral("sweepButton"));
        setAccessibleName(tr("Sweep %1").arg(axis.label));
        setToolTip(tr("Sweep this setting, and chart its effect"));
        setFocusPolicy(Qt::StrongFocus);
        connect(this, &QToolButton::clicked, &editor, [&editor, axis] { Q_EMIT editor.sweepWanted(axis); });
    }

  private:
    void themeChanged() override {
        setIcon(ui::icon(QStringLiteral("sweep"), theme().accent));
        setIconSize(QSize(theme().space(4), theme().space(4)));
        setFixedSize(theme().space(6), theme().space(4) + 2);
    }
};

class SliderEditor final : public SettingEditor {
  public:
    SliderEditor(const FormRow& row, const ValueSlider::Scale& scale, const SweepAxis& axis, QWidget* parent,
                 QWidget* chart = nullptr)
        : SettingEditor(row, Bare{}, parent),
          slider_(new ValueSlider(axis.label, scale, this)),
          sweep_(new SweepButton(*this, axis)) {
        slider_->addButton(sweep_);
        if (chart) slider_->addChart(chart);
        // A sweep simulates the cluster without its faults.
        canSweep_ = !chart && !row.path.starts_with("faults") && row.path != "cluster.slow_motion";
        QSizePolicy policy = sweep_->sizePolicy();
        policy.setRetainSizeWhenHidden(canSweep_);
        sweep_->setSizePolicy(policy);
        sweep_->hide();
        connect(qApp, &QApplication::focusChanged, sweep_,
                [this](const QWidget* /*before*/, const QWidget* now) {
                    if (isAncestorOf(now)) return offerSweep(true);
                    // Hiding it during the change would move the focus once more.
                    if (!sweep_->isHidden())
                        QTimer::singleShot(0, this, [this] { offerSweep(underMouse()); });
                });
        rowWithoutMargins(this)->addWidget(slider_);
        slider_->setFocusProxy(
            nullptr);  // a proxy would be another Tab stop once the form orders its children
        connect(slider_, &ValueSlider::edited, this, [this](double value) {
            if (value == kOpenStop) return Q_EMIT edited(path(), openValueOf(path()), true);
            const bool whole = value == std::floor(value) && value < 1e15;
            Q_EMIT edited(path(), whole ? boost::json::value(static_cast<std::int64_t>(value)) : value, true);
        });
        connect(slider_, &ValueSlider::finished, this, &SettingEditor::finishedTyping);
    }
    ~SliderEditor() override { disconnect(qApp, nullptr, sweep_, nullptr); }
    QWidget* field() const override { return &slider_->slider(); }
    ValueSlider* slider() const override { return slider_; }
    std::vector<QWidget*> tabOrder() const override {
        return {&slider_->field(), &slider_->slider(), sweep_};
    }

  private:
    bool event(QEvent* event) override {
        if (event->type() == QEvent::Enter || event->type() == QEvent::Leave)
            offerSweep(event->type() == QEvent::Enter);
        return SettingEditor::event(event);
    }
    /// Only the slider in use shows its button.
    void offerSweep(bool isPointedAt) {
        sweep_->setVisible(canSweep_ && (isPointedAt || isAncestorOf(QApplication::focusWidget())));
    }
    void showValue(const ShownRow& shown) override {
        const boost::json::value& value = shown.row.value;
        if (value == openValueOf(path()))
            slider_->setValue(shown.fallback.value_or(kOpenStop));
        else if (value.is_number())
            slider_->setValue(value.to_number<double>());
        else
            slider_->field().setText(fieldText(value));
    }
    ValueSlider* slider_;
    SweepButton* sweep_;
    bool canSweep_ = false;
};

class CheckEditor final : public SettingEditor {
  public:
    CheckEditor(const FormRow& row, const QString& label, QWidget* parent)
        : SettingEditor(row, Bare{}, parent),
          box_(new QCheckBox(QString(label).replace(u'&', QStringLiteral("&&")), this)) {
        box_->setAccessibleName(label);
        rowWithoutMargins(this)->addWidget(box_);
        connect(box_, &QCheckBox::clicked, this, [this](bool on) { Q_EMIT edited(path(), on, false); });
    }
    QWidget* field() const override { return box_; }
    std::vector<QWidget*> tabOrder() const override { return {box_}; }

  private:
    void showValue(const ShownRow& shown) override { box_->setChecked(shown.row.value == true); }
    QCheckBox* box_;
};

/// A segment stands for one or more options, and chooses the first.
struct OptionSegment {
    QString label;
    std::vector<std::string> options;
};

std::vector<OptionSegment> segmentsOf(const FormRow& row) {
    if (row.path == "run_on")
        return {{tr("Simulated"), {"simulated"}},
                {tr("This PC"), {std::string(kThisPc), "processes", "threads", "gloo"}},
                {tr("Machines"), {"class"}}};
    if (row.path == "split.kind")
        return {{tr("IID"), {"iid"}},
                {tr("Non-IID"), {"non_iid", "shards", "dirichlet", "labels", "writers", "column"}}};
    if (row.path == "serving.kind")
        return {{tr("Replicas"), {"replicas"}}, {tr("Pipeline"), {"pipeline"}}, {tr("Tensor"), {"tensor"}}};
    if (row.path == "algorithm.outer.kind") return {{tr("Local SGD"), {"sgd"}}, {tr("DiLoCo"), {"nesterov"}}};
    if (row.path == "algorithm.stage")
        return {{tr("0"), {"0"}}, {tr("1"), {"1"}}, {tr("2"), {"2"}}, {tr("3"), {"3"}}};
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
        auto* line = rowWithoutMargins(this);
        line->addWidget(control_, 1);
        if (row.path == "algorithm.stage") {
            line->insertWidget(0, styledLabel(tr("Stage"), TextStyle::Body, this));
            sweep_ = new SweepButton(
                *this, {row.path, label, {0, 1, 2, 3}, [](double stage) { return QString::number(stage); }});
            line->addWidget(sweep_);
        }
        connect(control_, &SegmentedControl::chosen, this, [this, row](int index) {
            if (index == current_) return;
            const std::string& option = segments_[static_cast<std::size_t>(index)].options.front();
            Q_EMIT edited(path(), valueOfText(row, QString::fromStdString(option)), false);
        });
    }
    QWidget* field() const override { return &control_->option(std::max(0, current_)); }
    std::vector<QWidget*> tabOrder() const override {
        if (sweep_) return {field(), sweep_};
        return {field()};
    }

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
    SweepButton* sweep_ = nullptr;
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

/// The alternatives of an example below their label: segments if they fit into the card, or else a drop-down.
class AlternativesEditor final : public SettingEditor {
  public:
    AlternativesEditor(const FormRow& row, const ExampleControl& control, QWidget* parent)
        : SettingEditor(row, Bare{}, parent), values_(control.values) {
        constexpr int kMaxLetters = 33;
        const QString label = QString::fromStdString(control.label);
        QStringList names = alternativeLabels(row, control);
        auto* column = new QVBoxLayout(this);
        column->setContentsMargins({});
        column->setSpacing(4);
        column->addWidget(styledLabel(label, TextStyle::Body, this));
        const auto choose = [this](int index) {
            Q_EMIT edited(path(), values_.at(static_cast<std::size_t>(index)), false);
        };
        if (std::ranges::max(names, {}, &QString::size).size() * names.size() <= kMaxLetters) {
            column->addWidget(segments_ =
                                  new SegmentedControl(label, names.replaceInStrings(u"&", u"&&"), this));
            connect(segments_, &SegmentedControl::chosen, this, choose);
            return;
        }
        column->addWidget(list_ = new QComboBox(this));
        list_->addItems(names);
        list_->setAccessibleName(label);
        list_->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
        list_->setFocusPolicy(Qt::StrongFocus);
        list_->installEventFilter(new WheelGuard(list_));
        connect(list_, &QComboBox::activated, this, choose);
    }
    QWidget* field() const override {
        if (list_) return list_;
        return &segments_->option(std::max(0, segments_->current()));
    }
    std::vector<QWidget*> tabOrder() const override { return {field()}; }

  private:
    void showValue(const ShownRow& shown) override {
        const auto* const found = std::ranges::find(values_, fieldText(shown.row.value), fieldText);
        const int index = found == values_.end() ? -1 : static_cast<int>(found - values_.begin());
        if (list_) {
            list_->setPlaceholderText(valueLabel(shown.row, shown.row.value));
            return list_->setCurrentIndex(index);
        }
        segments_->setCurrent(index);
        for (int i = 0; i < std::ssize(values_); ++i)
            segments_->option(i).setFocusPolicy(&segments_->option(i) == field() ? Qt::StrongFocus
                                                                                 : Qt::ClickFocus);
    }
    const boost::json::array values_;
    SegmentedControl* segments_ = nullptr;
    QComboBox* list_ = nullptr;
};

}  // namespace

std::vector<KeyControl> keyControlsOf(const RunSpec& spec) {
    const KeyControl workers{"workers", "Workers"}, batch{"batch", "Batch"};
    switch (strategyOf(spec)) {
        case Strategy::Single:
            return {batch};
        case Strategy::AllReduce:
            return {{"algorithm.collective", "Collective"}, workers, batch};
        case Strategy::ParameterServer:
            return {{"algorithm.mode", "Mode"},
                    workers,
                    batch,
                    traitsOf(spec).synchrony == Synchrony::BoundedStaleness
                        ? KeyControl{"algorithm.staleness", "Staleness bound"}
                        : KeyControl{"algorithm.servers", "Servers"}};
        case Strategy::Gossip:
            return {{"algorithm.graph", "Graph"}, workers, batch};
        case Strategy::MapReduce:
            return {{"algorithm.reduce", "Reduce"}, workers, batch};
        case Strategy::Pipeline:
            return {{"algorithm.schedule", "Schedule"},
                    {"workers", "Stages"},
                    {"algorithm.micro_batches", "Micro-batches"}};
        case Strategy::Tensor:
            return {{"workers", "Tensor ranks"}, batch};
        case Strategy::Hybrid:
            return {{"algorithm.data", "Replicas"},
                    {"algorithm.pipeline", "Stages"},
                    {"algorithm.tensor", "Tensor ranks"}};
        case Strategy::Federated:
        case Strategy::FedSgd: {
            std::vector<KeyControl> all{{"split.kind", "Split"},
                                        {"algorithm.clients", "Clients"},
                                        {"algorithm.fraction", "Client fraction"},
                                        {"algorithm.local_epochs", "Local epochs"}};
            if (traitsOf(spec).localSteps > 0) all.back() = {"algorithm.local_steps", "Local steps"};
            if (std::holds_alternative<DirichletSplit>(spec.split))
                all.insert(all.begin() + 1, {"split.alpha", "Dirichlet α"});
            if (hasOwnMachines(spec.cluster)) all.push_back(workers);
            return all;
        }
        case Strategy::Zero:
            return {{"algorithm.stage", "ZeRO stage"},
                    workers,
                    {"algorithm.shard_group", "Shard group"},
                    {"algorithm.prefetch", "Prefetch the next layer"}};
        case Strategy::LocalSgd:
            return {{"algorithm.outer.kind", "Outer optimiser"},
                    workers,
                    batch,
                    {"algorithm.period", "Local steps"}};
        case Strategy::LargeModel:
            return {{"algorithm.data", "Replicas"},
                    {"workers", "Stages"},
                    {"algorithm.tensor", "Tensor-parallel GPUs"}};
        case Strategy::Serving:
            return {{"serving.kind", "Serving"}, workers, {"requests.per_second", "Request rate"}};
    }
    return {};
}

std::vector<KeyControl> clusterControlsOf(const RunSpec& spec) {
    if (strategyOf(spec) == Strategy::LargeModel)
        return {{"cluster.gpu.kind", "GPU"},
                {"cluster.gpu.machine_gbit_per_s", "Network per machine"},
                {"cluster.memory_gb", "GPU memory"}};
    std::vector<KeyControl> all{{"run_on", "Run on"}, {"cluster.link.gbit_per_s", "Bandwidth"}};
    const bool savesMemory = strategyOf(spec) == Strategy::Zero || cutsModel(spec);
    if (spec.runOn == RunOn::Processes && !serves(spec))
        all.push_back({"cluster.slow_motion", "Slow motion"});
    else if (savesMemory || spec.cluster.memoryGb)
        all.push_back({"cluster.memory_gb", "Device memory"});
    return all;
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

QStringList alternativeLabels(const FormRow& row, const ExampleControl& control) {
    QStringList names;
    for (const boost::json::value& value : control.values) {
        if (control.isSlider())
            names << exampleScale(row, control).format(value.to_number<double>());
        else
            names << (control.names.empty() ? valueLabel(row, value)
                                            : QString::fromStdString(control.nameOf(value)));
    }
    return names;
}

SettingEditor* makeExampleEditor(const FormRow& row, const ExampleControl& control, QWidget* chart,
                                 QWidget* parent) {
    const QString label = QString::fromStdString(control.label);
    if (row.editor == FormRow::Editor::Boolean) return new CheckEditor(row, label, parent);
    if (control.values.empty()) return new SettingEditor(row, parent);
    if (!control.isSlider()) return new AlternativesEditor(row, control, parent);
    const ValueSlider::Scale scale = exampleScale(row, control);
    return new SliderEditor(row, scale, {row.path, label, scale.stops, scale.format}, parent, chart);
}

SettingEditor* makeKeyEditor(const FormRow& row, const QString& label, QWidget* parent) {
    constexpr std::size_t kMaxSegments = 3;
    if (row.editor == FormRow::Editor::Boolean) return new CheckEditor(row, label, parent);
    std::vector<OptionSegment> segments = segmentsOf(row);
    if (segments.empty())
        return new SliderEditor(row, keySliderScale(row, label), sweepAxisOf(row, label), parent);
    if ((segments.size() > kMaxSegments && !row.choices.empty()) || row.path == "cluster.gpu.kind")
        return new DropDownEditor(row, label, parent);
    return new SegmentEditor(row, std::move(segments), label, parent);
}

}  // namespace rondo::ui

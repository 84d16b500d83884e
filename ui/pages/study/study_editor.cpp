#include "ui/pages/study/study_editor.h"

#include <QComboBox>
#include <QGridLayout>
#include <QLineEdit>
#include <QRegularExpression>
#include <QSpinBox>
#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/base/plain_number.h"
#include "ui/kit/widgets.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr int kMaxStudySeeds = 1000;

bool canBeStudied(const FormRow& row) {
    using enum FormRow::Editor;
    constexpr std::array kEditors{Integer, Real, Boolean, OptionalInteger, OptionalReal, Choice, Kind};
    return row.applies && row.path != "seed" && std::ranges::contains(kEditors, row.editor);
}

/// "Optimiser › Learning rate"
QString studiedLabel(const FormRow& row, const std::vector<FormRow>& all) {
    if (row.path == "algorithm.kind") return tr("Method");
    QStringList parts;
    for (const FormRow& other : all) {
        const bool isKind = other.editor == FormRow::Editor::Kind;
        const std::string group = isKind ? other.path.substr(0, other.path.rfind('.')) : other.path;
        if (&other != &row && row.path.starts_with(group + '.'))
            parts = {QString::fromStdString(other.label)};
    }
    return (parts << QString::fromStdString(row.label)).join(QStringLiteral(" › "));
}

QStringList usualValuesOf(const FormRow& row, const RunSpec& spec) {
    constexpr std::size_t kMaxProposed = 3;
    if (row.path == "algorithm.kind" && clientsOf(spec)) return {"FedAvg", "FedProx", "SCAFFOLD", "FedNova"};
    if (row.path == "algorithm.kind") return {"all_reduce", "parameter_server", "local_sgd"};
    if (row.editor == FormRow::Editor::Boolean) return {"false", "true"};
    QStringList values;
    for (const std::string& choice : std::span(row.choices).first(std::min(kMaxProposed, row.choices.size())))
        values << QString::fromStdString(choice);
    if (!row.value.is_number()) return values;
    const auto present = row.value.to_number<double>();
    const bool isWhole =
        row.editor == FormRow::Editor::Integer || row.editor == FormRow::Editor::OptionalInteger;
    for (const double value : {isWhole ? std::floor(present / 2) : present / 2, present, 2 * present})
        if (value == present || (value > 0 && value >= row.low && value <= row.high))
            values << QString::fromStdString(plainNumber(value));
    values.removeDuplicates();
    return values;
}

/// As --sweep takes them. Between semicolons, a comma may be a decimal one.
std::string sweptValuesIn(const QString& typed) {
    static const QRegularExpression kDecimalComma(QStringLiteral(R"(^(-?\d+),(\d+)$)"));
    static const QRegularExpression kSpacedComma(QStringLiteral(R"(\s*,\s*)"));
    if (!typed.contains(';')) return typed.trimmed().replace(kSpacedComma, QStringLiteral(",")).toStdString();
    QStringList values;
    for (const QString& value : typed.split(';'))
        if (!value.trimmed().isEmpty())
            values << value.trimmed().replace(kDecimalComma, QStringLiteral("\\1.\\2"));
    return values.join(',').toStdString();
}

}  // namespace

StudyEditor::StudyEditor() : seeds_(new QSpinBox) {
    auto* grid = new QGridLayout(this);
    grid->setContentsMargins({});
    const auto addLabel = [grid](const QString& text, QWidget* field, int row, int column) {
        QLabel* label = styledLabel(text, TextStyle::Body);
        label->setBuddy(field);
        field->setAccessibleName(text);
        grid->addWidget(label, row, column);
        grid->addWidget(field, row, column + 1);
    };
    for (int row = 0; Side& side : sides_) {
        side = {new QComboBox, new QLineEdit};
        side.setting->setObjectName(row == 0 ? QStringLiteral("studyColumns") : QStringLiteral("studyRows"));
        side.setting->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
        side.setting->setMaxVisibleItems(20);
        side.values->setObjectName(side.setting->objectName() + QStringLiteral("Values"));
        side.values->setAccessibleName(row == 0 ? tr("Values of the columns") : tr("Values of the rows"));
        addLabel(row == 0 ? tr("Columns") : tr("Rows"), side.setting, row, 0);
        grid->addWidget(side.values, row++, 2);
        connect(side.setting, &QComboBox::activated, this, [this, &side] {
            proposeValues(side);
            Q_EMIT edited();
        });
        connect(side.values, &QLineEdit::textEdited, this, &StudyEditor::edited);
    }
    seeds_->setObjectName(QStringLiteral("studySeeds"));
    seeds_->setRange(1, kMaxStudySeeds);
    addLabel(tr("Seeds"), seeds_, 0, 3);
    grid->setColumnStretch(1, 2);
    grid->setColumnStretch(2, 3);
    connect(seeds_, &QSpinBox::valueChanged, this, &StudyEditor::edited);
}

void StudyEditor::offerSettingsOf(const RunSpec& spec, bool proposes) {
    constexpr int kUsualSeeds = 3;
    spec_ = spec;
    rows_ = formRows(spec);
    for (const Side& side : sides_) {
        const QString chosen = proposes ? QString() : side.setting->currentData().toString();
        side.setting->clear();
        side.setting->addItem(tr("None"), QString());
        for (const FormRow& row : rows_)
            if (canBeStudied(row))
                side.setting->addItem(studiedLabel(row, rows_), QString::fromStdString(row.path));
        choose(side, chosen);
    }
    if (!proposes) return;
    plannedSeeds_.clear();
    seeds_->setValue(kUsualSeeds);
    choose(sides_.front(), clientsOf(spec) ? QStringLiteral("algorithm.kind") : QStringLiteral("workers"));
    for (const Side& side : sides_) proposeValues(side);
}

/// A setting that only some of the values have is not in the form, so it is listed by its path.
void StudyEditor::choose(const Side& side, const QString& path) {
    if (side.setting->findData(path) < 0 && !path.isEmpty()) side.setting->addItem(path, path);
    side.setting->setCurrentIndex(std::max(0, side.setting->findData(path)));
    side.values->setEnabled(!path.isEmpty());
}

void StudyEditor::proposeValues(const Side& side) {
    const std::string path = side.setting->currentData().toString().toStdString();
    const auto row = std::ranges::find(rows_, path, &FormRow::path);
    side.values->setEnabled(!path.empty());
    side.values->setText(row == rows_.end() ? QString()
                                            : usualValuesOf(*row, spec_).join(QStringLiteral("; ")));
    side.values->setPlaceholderText(path.empty() ? QString() : tr("Values, separated by semicolons"));
    QStringList choices;
    for (const std::string& choice : row == rows_.end() ? std::vector<std::string>() : row->choices)
        choices << QString::fromStdString(choice);
    if (path == "algorithm.kind")
        choices << QStringLiteral(
            "FedAvg; FedProx; SCAFFOLD; FedNova; FedBuff; FedAvgM; FedAdagrad; FedAdam; FedYogi; FedSGD");
    side.values->setToolTip(choices.isEmpty() ? tr("Separate the values by semicolons")
                                              : tr("Any of: %1").arg(choices.join(QStringLiteral("; "))));
}

bool StudyEditor::showPlan(const StudyPlan& plan) {
    std::vector<Sweep::Axis> axes = plan.axes;
    plannedSeeds_.clear();
    bool areSeedsClear = true;
    if (const auto seeds = std::ranges::find(axes, "seed", &Sweep::Axis::key); seeds != axes.end()) {
        for (const std::string& seed : seeds->values) {
            plannedSeeds_.push_back(QString::fromStdString(seed).toLongLong());
            areSeedsClear &= std::to_string(plannedSeeds_.back()) == seed;
        }
        axes.erase(seeds);
    }
    seeds_->setValue(plan.seeds.value_or(static_cast<int>(plannedSeeds_.size())));
    for (std::size_t i = 0; i < sides_.size(); ++i) {
        choose(sides_[i], i < axes.size() ? QString::fromStdString(axes[i].key) : QString());
        proposeValues(sides_[i]);
        QStringList values;
        for (const std::string& value : i < axes.size() ? axes[i].values : std::vector<std::string>())
            values << QString::fromStdString(value);
        sides_[i].values->setText(values.join(QStringLiteral("; ")));
        sides_[i].values->setCursorPosition(0);
    }
    return axes.size() <= sides_.size() && areSeedsClear &&
           std::cmp_less_equal(plannedSeeds_.size(), kMaxStudySeeds) && !plan.isFair && plan.listed.empty() &&
           plan.shard.isWhole();
}

Result<Sweep> StudyEditor::sweep() const {
    std::vector<std::string> axes;
    for (const Side& side : sides_) {
        const std::string path = side.setting->currentData().toString().toStdString();
        const std::string values = sweptValuesIn(side.values->text());
        if (path.empty()) continue;
        if (values.empty())
            return Problem{"", tr("enter the values of %1").arg(side.setting->currentText()).toStdString()};
        axes.emplace_back(path).append("=").append(values);
    }
    std::vector<std::int64_t> seeds = plannedSeeds_.empty() ? std::vector{spec_.seed} : plannedSeeds_;
    for (std::int64_t next = std::ranges::max(seeds); std::ssize(seeds) < seeds_->value();)
        seeds.push_back(++next);
    seeds.resize(static_cast<std::size_t>(seeds_->value()));
    if (seeds.size() > 1 || !plannedSeeds_.empty() || axes.empty()) {
        std::string& text = axes.emplace_back("seed=");
        for (const std::int64_t seed : seeds) text += (text.ends_with('=') ? "" : ",") + std::to_string(seed);
    }
    return Sweep::parse(axes);
}

}  // namespace rondo::ui

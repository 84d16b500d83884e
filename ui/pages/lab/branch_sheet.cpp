#include "ui/pages/lab/branch_sheet.h"

#include <QBoxLayout>
#include <QCheckBox>
#include <QComboBox>
#include <QGraphicsDropShadowEffect>
#include <QGridLayout>
#include <QLineEdit>
#include <QSlider>
#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/resume.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/value_slider.h"
#include "ui/kit/widgets.h"
#include "ui/run/settings/option_labels.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/views/curves/kept_runs.h"
#include "ui/views/curves/run_family.h"

namespace rondo::ui {

namespace {

constexpr double kQuickSlowdown = 4;

ValueSlider::Scale learningRateScale() {
    const auto parse = [](QString text) -> std::optional<double> {
        const double rate = text.replace(u',', u'.').toDouble();
        return rate > 0 && std::isfinite(rate) ? std::optional(rate) : std::nullopt;
    };
    return {{1e-4, 2e-4, 5e-4, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5},
            [](double rate) { return QString::number(rate); },
            parse,
            BranchSheet::tr("Enter a positive number, such as 0.01.")};
}

/// Evenly spaced, unlike the stops of other counts.
ValueSlider::Scale branchStepScale(int first, int last) {
    constexpr int kMaxStops = 200;
    ValueSlider::Scale scale = ValueSlider::Scale::count(first, last);
    scale.stops = {static_cast<double>(first)};
    const std::int64_t stride = (last - first) / kMaxStops + 1;
    for (std::int64_t stop = (first / stride + 1) * stride; stop < last; stop += stride)
        scale.stops.push_back(static_cast<double>(stop));
    scale.stops.push_back(last);
    return scale;
}

double& learningRateIn(auto& optimizer) {
    return std::visit([](auto& one) -> double& { return one.learningRate; }, optimizer);
}

QLabel* wrappedCaption(QWidget* parent) {
    QLabel* label = styledLabel({}, TextStyle::Caption, parent);
    label->setWordWrap(true);
    return label;
}

/// The worker that is chosen in a list that begins with "None".
std::optional<std::int64_t> chosenWorker(const QComboBox& box) {
    return box.currentIndex() > 0 ? std::optional<std::int64_t>(box.currentIndex() - 1) : std::nullopt;
}

}  // namespace

BranchSheet::BranchSheet(QWidget* parent)
    : Themed(parent),
      stepSlider_(new ValueSlider({}, branchStepScale(1, 2), this)),
      rateSlider_(new ValueSlider(tr("Learning rate"), learningRateScale(), this)),
      serverRateSlider_(new ValueSlider(tr("Server learning rate"), learningRateScale(), this)),
      killNote_(wrappedCaption(this)),
      formNote_(wrappedCaption(this)),
      outcome_(wrappedCaption(this)),
      useForm_(new QCheckBox(tr("Apply the form's changes"), this)),
      run_(styledButton(tr("Run branch"), ButtonStyle::Primary, this)) {
    setSurface(*this, Surface::Card);
    setAttribute(Qt::WA_NoMousePropagation);
    setGraphicsEffect(new QGraphicsDropShadowEffect(this));
    stepSlider_->setObjectName(QStringLiteral("branchStep"));
    rateSlider_->setObjectName(QStringLiteral("branchRate"));
    outcome_->setObjectName(QStringLiteral("branchOutcome"));
    run_->setObjectName(QStringLiteral("runBranch"));
    auto* column = new QVBoxLayout(this);
    column->setSizeConstraint(QLayout::SetNoConstraint);
    column->addLayout(makeHead());
    for (ValueSlider* slider : {stepSlider_, rateSlider_, serverRateSlider_}) column->addWidget(slider);
    column->addLayout(makeChoices());
    for (QWidget* part : std::initializer_list<QWidget*>{killNote_, useForm_, formNote_, run_, outcome_})
        column->addWidget(part);
    connectControls();
    hide();
}

QLayout* BranchSheet::makeHead() {
    title_ = styledLabel({}, TextStyle::Title, this);
    close_ = textButton(this, {}, tr("Close (Esc)"));
    close_->setObjectName(QStringLiteral("popoverClose"));
    close_->setAccessibleName(tr("Close"));
    auto* row = new QHBoxLayout;
    row->addWidget(title_, 1);
    row->addWidget(close_);
    return row;
}

QLayout* BranchSheet::makeChoices() {
    auto* grid = new QGridLayout;
    const auto addRow = [this, grid](QLabel* label, const char* name) {
        auto* box = new QComboBox(this);
        box->setObjectName(QLatin1String(name));
        label->setBuddy(box);
        const int row = grid->count() / 2;
        grid->addWidget(label, row, 0);
        grid->addWidget(box, row, 1);
        return box;
    };
    compressionBox_ = addRow(styledLabel(tr("Compression"), TextStyle::Body, this), "branchCompression");
    compressionBox_->setAccessibleName(tr("Compression"));
    for (const std::string_view kind : KindsOf<CompressionSpec>::names)
        compressionBox_->addItem(optionLabel("compression.kind", kind));
    killBox_ = addRow(killLabel_ = styledLabel({}, TextStyle::Body, this), "branchKill");
    slowBox_ = addRow(slowLabel_ = styledLabel({}, TextStyle::Body, this), "branchSlow");
    grid->setColumnStretch(1, 1);
    return grid;
}

void BranchSheet::connectControls() {
    connect(stepSlider_, &ValueSlider::edited, this,
            [this](double step) { setStep(static_cast<int>(step)); });
    for (const auto& [slider, rate] : {std::pair{rateSlider_, &rate_}, {serverRateSlider_, &serverRate_}})
        connect(slider, &ValueSlider::edited, this, [this, chosen = rate](double value) {
            *chosen = value;
            refresh();
        });
    connect(compressionBox_, &QComboBox::activated, this, [this](int index) {
        compression_ = alternativeAt<CompressionSpec>(static_cast<std::size_t>(index));
        refresh();
    });
    for (QComboBox* box : {killBox_, slowBox_})
        connect(box, &QComboBox::activated, this, &BranchSheet::refresh);
    connect(useForm_, &QCheckBox::clicked, this, &BranchSheet::refresh);
    connect(run_, &QPushButton::clicked, this, &BranchSheet::runWanted);
    connect(close_, &QToolButton::clicked, this, &BranchSheet::closeWanted);
}

void BranchSheet::themeChanged() {
    layout()->setContentsMargins(theme().space(4), theme().space(3), theme().space(4), theme().space(3));
    layout()->setSpacing(theme().space(theme().sparse ? 1 : 2));
    close_->setIcon(icon(QStringLiteral("close"), theme().mutedText));
    close_->setIconSize({theme().space(3), theme().space(3)});
    auto* shadow = static_cast<QGraphicsDropShadowEffect*>(graphicsEffect());
    shadow->setColor(faded(theme().isDark ? theme().line : theme().text, 110));
    shadow->setBlurRadius(theme().space(7));
    shadow->setOffset(0, theme().isDark ? 0 : theme().space(1));
    if (!isHidden()) refresh();
}

void BranchSheet::open(Subject subject, int step, const RunSpec& form) {
    subject_ = std::move(subject);
    form_ = form;
    rate_ = serverRate_ = std::nullopt;
    compression_.reset();
    for (QComboBox* box : {killBox_, slowBox_}) box->clear();
    stepSlider_->setScale(branchStepScale(subject_.firstStep, subject_.lastStep));
    stepSlider_->setValue(step);
    // The form may show another experiment altogether.
    useForm_->setChecked(branchSettings(parentSpec(), {step, withFormChanges(parentSpec())}).ok());
    show();
    setStep(step);
    rateSlider_->setFocus(Qt::TabFocusReason);
}

int BranchSheet::step() const {
    return static_cast<int>(stepSlider_->value());
}

void BranchSheet::setStep(int step) {
    stepSlider_->setValue(std::clamp(step, subject_.firstStep, subject_.lastStep));
    refresh();
    Q_EMIT stepChanged(this->step());
}

void BranchSheet::setForm(const RunSpec& form) {
    if (form == form_) return;
    // The latest edit wins over a quick change of the same setting.
    if (form.optimizer != form_.optimizer) rate_.reset();
    if (form.algorithm != form_.algorithm) serverRate_.reset();
    if (form.compression != form_.compression) compression_.reset();
    form_ = form;
    useForm_->setChecked(true);
    refresh();
}

RunSpec BranchSheet::withFormChanges(const RunSpec& parent) const {
    if (parent == subject_.lineage.spec) return form_;
    // The form is compared with the run that is shown, but `parent` is one of its ancestors.
    boost::json::value settings = toStandardJson(parent);
    for (const SettingChange& change : changedSettings({.spec = subject_.lineage.spec}, form_))
        if (auto changed = withAssignment(settings, change.assignment)) settings = std::move(changed).value();
    RunSpec spec;
    Problems ignored;  // branchSettings() validates the result
    readInto(spec, settings.as_object(), ignored);
    return spec;
}

BranchChoice BranchSheet::changes() const {
    BranchChoice chosen{step(), useForm_->isChecked() ? withFormChanges(parentSpec()) : parentSpec()};
    RunSpec& spec = chosen.spec;
    if (rate_) learningRateIn(spec.optimizer) = *rate_;
    if (auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm); federated && serverRate_)
        learningRateIn(federated->server) = *serverRate_;
    if (compression_ && compression_->index() != spec.compression.index()) spec.compression = *compression_;
    if (const auto worker = chosenWorker(*slowBox_))
        spec.faults.push_back({.worker = *worker, .atStep = chosen.step, .factor = kQuickSlowdown});
    if (const auto worker = chosenWorker(*killBox_)) chosen.killed = {*worker};
    return chosen;
}

namespace {

QString changesInWords(const RunSpec& parent, const WorkerNumbers& numbers, const BranchChoice& chosen,
                       const RunSpec& branch) {
    Fork fork{.parent = parent, .parentNumbers = numbers.first()};
    if (!clientsOf(parent)) fork.killed = chosen.killed;
    return branchWords(fork, branch).join(QStringLiteral(", "));
}

}  // namespace

BranchChoice BranchSheet::choice() const {
    BranchChoice chosen = changes();
    const RunSpec parent = parentSpec();
    const auto branch = branchSettings(parent, chosen);
    const WorkerNumbers numbers = subject_.lineage.upTo(step()).numbers();
    const QString words = branch ? changesInWords(parent, numbers, chosen, *branch) : QString();
    constexpr qsizetype kMaxWords = 60;
    const QString suffix =
        words.isEmpty() || words.size() > kMaxWords ? tr("branch at %1").arg(step()) : words;
    chosen.spec.name = parent.name + " · " + suffix.toStdString();
    if (!branchSettings(parent, chosen)) chosen.spec.name = parent.name;  // the name has become too long
    return chosen;
}

void BranchSheet::offerWorkers(const RunSpec& parent) {
    const ClientsSpec* clients = clientsOf(parent);
    const auto count = static_cast<int>(clients ? clients->clients : parent.workers);
    killLabel_->setText(clients ? tr("Kill a client") : tr("Kill a worker"));
    slowLabel_->setText(tr("Make %1× slower").arg(kQuickSlowdown));
    killBox_->setAccessibleName(killLabel_->text());
    slowBox_->setAccessibleName(slowLabel_->text());
    const WorkerNumbers numbers = subject_.lineage.upTo(step()).numbers();
    QStringList names{tr("None")};
    for (int i = 0; i < count; ++i)
        names << (clients ? tr("Client %1").arg(i) : tr("Worker %1").arg(numbers.numberOf(i)));
    if (killBox_->count() != names.size()) {
        for (QComboBox* box : {killBox_, slowBox_}) {
            box->clear();
            box->addItems(names);
        }
    }
    const std::string why = whyNoKill(parent);
    killBox_->setEnabled(why.empty());
    killNote_->setText(tr("No worker can be killed: %1.").arg(QString::fromStdString(why)));
    killNote_->setVisible(!why.empty());
}

void BranchSheet::showValues(const RunSpec& shown) {
    RunSpec spec = shown;
    const bool rounds = traitsOf(spec).hasClients();
    title_->setText((rounds ? tr("Branch at round %1") : tr("Branch at step %1")).arg(countText(step())));
    setAccessibleName(title_->text());
    stepSlider_->setLabel(rounds ? tr("Common rounds") : tr("Common steps"));
    rateSlider_->setValue(learningRateIn(spec.optimizer));
    auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm);
    serverRateSlider_->setVisible(federated != nullptr);
    if (federated) serverRateSlider_->setValue(learningRateIn(federated->server));
    const bool compresses = traitsOf(spec).compression != CompressionSupport::None;
    compressionBox_->setCurrentIndex(static_cast<int>(spec.compression.index()));
    compressionBox_->setEnabled(compresses);
    compressionBox_->setToolTip(compresses ? QString() : tr("This strategy does not support compression."));

    const QString edits = differenceWords(form_, subject_.lineage.spec);
    useForm_->setVisible(!edits.isEmpty());
    formNote_->setText(edits.isEmpty() ? tr("To change anything else, edit the form.")
                                       : tr("Changed in the form: %1").arg(edits));
}

void BranchSheet::showOutcome(const RunSpec& parent, const BranchChoice& chosen) {
    const auto branch = branchSettings(parent, chosen);
    const bool atEnd = chosen.step == subject_.plannedSteps && chosen.spec.stop == subject_.lineage.spec.stop;
    const bool possible = branch && !atEnd;
    QString text;
    if (atEnd) {
        text = tr("The run ends here. Choose an earlier step, or make the run longer in the form.");
    } else if (!branch) {
        const Problem& problem = branch.problems().front();
        text = problem.where == "kill" ? problemSentence(problem) : labelledProblem(problem, chosen.spec);
    } else {
        const QString words =
            changesInWords(parent, subject_.lineage.upTo(step()).numbers(), chosen, *branch);
        text = words.isEmpty() ? tr("Without changes, the branch repeats its parent.")
                               : tr("Branch: %1.").arg(words);
        if (branch->workers < parent.workers) text += u' ' + tr("The survivors are renumbered from 0.");
        if (parent != subject_.lineage.spec)
            text += u' ' + tr("It starts from the run that this one branched from.");
    }
    outcome_->setText(text);
    restyle(*outcome_, "problem", !possible);
    run_->setEnabled(possible);
    run_->setAccessibleDescription(text);
}

void BranchSheet::refresh() {
    const RunSpec parent = parentSpec();
    offerWorkers(parent);
    const BranchChoice chosen = changes();
    showValues(chosen.spec);
    showOutcome(parent, chosen);
    ensurePolished();
    layout()->invalidate();
    const int wide = std::max(theme().space(76), layout()->totalMinimumSize().width());
    resize(wide, layout()->totalHeightForWidth(wide));
    layout()->activate();
    Q_EMIT resized();
}

void BranchSheet::keyPressEvent(QKeyEvent* event) {
    if (event->key() == Qt::Key_Escape) Q_EMIT closeWanted();
    // In a field, Return only confirms the value.
    if ((event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter) &&
        !qobject_cast<QLineEdit*>(focusWidget()))
        run_->click();
}

bool BranchSheet::focusNextPrevChild(bool next) {
    std::vector<QWidget*> stops;
    for (const ValueSlider* one : {stepSlider_, rateSlider_, serverRateSlider_})
        stops.insert(stops.end(), {&one->slider(), &one->field()});
    stops.insert(stops.end(), {compressionBox_, killBox_, slowBox_, useForm_, run_, close_});
    std::erase_if(stops,
                  [this](const QWidget* stop) { return !stop->isVisibleTo(this) || !stop->isEnabled(); });
    const auto current =
        static_cast<std::size_t>(std::ranges::find(stops, window()->focusWidget()) - stops.begin());
    stops[(current + (next ? 1 : stops.size() - 1)) % stops.size()]->setFocus(Qt::TabFocusReason);
    return true;
}

}  // namespace rondo::ui

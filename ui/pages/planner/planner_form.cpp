#include "ui/pages/planner/planner_form.h"

#include <QApplication>
#include <QBoxLayout>
#include <QComboBox>

#include "engine/model/named_models.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"
#include "ui/pages/planner/plan_editor.h"
#include "ui/pages/planner/plan_words.h"
#include "ui/run/form/setting_note.h"

namespace rondo::ui {

namespace {

QString publishedGpuTitle(GpuKind kind) {
    GpuSpec spec;
    spec.kind = kind;
    return QString::fromStdString(gpuOf(spec).title);
}

}  // namespace

PlannerForm::PlannerForm(PlannerDocument& document)
    : document_(document),
      column_(new QVBoxLayout(new QWidget(this))),
      parameters_(styledLabel({}, TextStyle::Caption, this)),
      machines_(styledLabel({}, TextStyle::Caption, this)),
      modelNote_(new SettingNote(this)) {
    setAccessibleName(tr("Planner settings"));
    setFocusPolicy(Qt::NoFocus);
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setWidgetResizable(true);
    setWidget(column_->parentWidget());
    widget()->setObjectName(QStringLiteral("setupPage"));
    addModel();
    addCluster();
    addMemorySavings();
    addChoices();
    column_->addStretch();
    connect(&document, &PlannerDocument::changed, this, &PlannerForm::present);
    connect(qApp, &QApplication::focusChanged, this, [this](QWidget*, QWidget* now) {
        if (widget()->isAncestorOf(now) && !QApplication::mouseButtons()) ensureWidgetVisible(now);
    });
    present();
}

void PlannerForm::addModel() {
    QPushButton* open = styledButton(tr("Open config.json…"), ButtonStyle::Link);
    open->setToolTip(tr("Read the shape of a Hugging Face model (Ctrl+O)"));
    connect(open, &QPushButton::clicked, this, &PlannerForm::configWanted);
    auto* head = new QHBoxLayout;
    column_->addLayout(head);
    head->addWidget(styledLabel(tr("Model"), TextStyle::Section), 1);
    head->addWidget(open);
    models_ = addList(tr("Model"));
    for (const NamedModel& named : namedModels())
        models_->addItem(QString::fromStdString(std::string(named.title)));
    models_->addItem(tr("Custom shape"));
    column_->addWidget(modelNote_);
    std::vector<PlanEditor*> shape{PlanEditor::options(document_, "family", {tr("GPT"), tr("Llama")})};
    for (const char* flag :
         {"layers", "width", "heads", "kv-heads", "mlp-width", "vocabulary", "tied-embeddings"})
        shape.push_back(PlanEditor::plain(document_, flag));
    QPushButton* fold = addFold(tr("Shape"), parameters_, shape);
    connect(models_, &QComboBox::activated, this, [this, fold](int index) {
        if (index == std::ssize(namedModels())) return fold->setChecked(true);
        document_.chooseModel(namedModels()[static_cast<std::size_t>(index)].model);
    });
    add(PlanEditor::slider(document_, "sequence", 512, 131'072));
    add(PlanEditor::slider(document_, "batch", 1, 16'384));
    add(PlanEditor::plain(document_, "tokens"));
    add(PlanEditor::plain(document_, "price"));
}

void PlannerForm::addCluster() {
    addMinorHeading(tr("Cluster"));
    gpus_ = addList(tr("GPU"));
    for (std::size_t kind = 0; kind <= lastOf(GpuKind{}); ++kind)
        gpus_->addItem(publishedGpuTitle(static_cast<GpuKind>(kind)));
    gpus_->addItem(tr("Custom GPU"));
    std::vector<PlanEditor*> specifications;
    for (const char* flag :
         {"tflops", "memory-gb", "memory-gb-per-s", "nvlink-gb-per-s", "devices-per-machine"})
        specifications.push_back(PlanEditor::plain(document_, flag));
    QPushButton* fold = addFold(tr("Specs"), machines_, specifications);
    connect(gpus_, &QComboBox::activated, this, [this, fold](int index) {
        if (index == gpus_->count() - 1) return fold->setChecked(true);
        document_.chooseGpu(static_cast<GpuKind>(index));
    });
    add(PlanEditor::slider(document_, "devices", 1, 16'384));
    add(PlanEditor::slider(document_, "machine-gbit", 25, 6400));
}

void PlannerForm::addMemorySavings() {
    addMinorHeading(tr("Saving memory"));
    add(PlanEditor::plain(document_, "lora"));
    add(PlanEditor::options(document_, "lora-targets", {tr("Attention"), tr("All")}));
    for (const char* flag : {"weight-bits", "optimizer-bits"})
        add(PlanEditor::options(document_, flag, planField(flag).options));
    add(PlanEditor::plain(document_, "offload"));
}

void PlannerForm::addChoices() {
    const QStringList offOrOn{tr("Off"), tr("On")};
    addFold({}, nullptr,
            {PlanEditor::autoOrNumber(document_, "tp", {1, 2, 4, 8, 16}),
             PlanEditor::autoOrNumber(document_, "cp", {1, 2, 4, 8, 16, 32}),
             PlanEditor::autoOrNumber(document_, "ep", {1, 2, 4, 8, 16, 32, 64}),
             PlanEditor::autoOrNumber(document_, "pp", {1, 2, 4, 8, 16, 32, 64}),
             PlanEditor::autoOrNumber(document_, "micro-batch", {1, 2, 4, 8, 16}),
             PlanEditor::autoOrNumber(document_, "chunks", {1, 2, 3, 4, 8}),
             PlanEditor::options(document_, "zero", planField("zero").options),
             PlanEditor::options(document_, "recompute", recomputationNames()),
             PlanEditor::options(document_, "sequence-parallel", offOrOn),
             PlanEditor::options(document_, "flash-attention", offOrOn),
             PlanEditor::autoOrNumber(document_, "shard-group", {2, 4, 8, 16, 32}),
             PlanEditor::options(document_, "framework", {tr("Auto"), tr("PyTorch"), tr("Megatron")}),
             PlanEditor::options(document_, "overlap-gradients", offOrOn),
             PlanEditor::options(document_, "gradient-bits", planField("gradient-bits").options),
             PlanEditor::plain(document_, "imbalance"), PlanEditor::plain(document_, "keep-gathered")});
}

void PlannerForm::addMinorHeading(const QString& title) {
    QLabel* heading = minorHeadings_.emplace_back(styledLabel(title, TextStyle::Section));
    heading->setContentsMargins(0, kCardRadius / 2, 0, 0);
    column_->addWidget(heading);
}

QComboBox* PlannerForm::addList(const QString& name) {
    auto* list = new QComboBox;
    list->setAccessibleName(name);
    list->setMaxVisibleItems(24);
    list->setFocusPolicy(Qt::StrongFocus);
    list->installEventFilter(new WheelGuard(list));
    column_->addWidget(list);
    return list;
}

QPushButton* PlannerForm::addFold(const QString& title, QLabel* summary,
                                  const std::vector<PlanEditor*>& editors) {
    const Fold fold{styledButton(title, ButtonStyle::Link), new QWidget};
    fold.button->setCheckable(true);
    auto* row = new QHBoxLayout;
    column_->addLayout(row);
    if (summary) row->addWidget(summary, 1);
    row->addWidget(fold.button, 0, Qt::AlignLeft);
    column_->addWidget(fold.body);
    auto* inner = new QVBoxLayout(fold.body);
    inner->setContentsMargins({});
    for (PlanEditor* editor : editors) inner->addWidget(editors_.emplace_back(editor));
    connect(fold.button, &QPushButton::toggled, this, [this, fold] { showFold(fold); });
    showFold(folds_.emplace_back(fold));
    return fold.button;
}

void PlannerForm::add(PlanEditor* editor) {
    column_->addWidget(editors_.emplace_back(editor));
}

void PlannerForm::showFold(const Fold& fold) {
    const bool open = fold.button->isChecked();
    fold.body->setVisible(open);
    fold.button->setIcon(icon(open ? QStringLiteral("down") : QStringLiteral("right"), theme().accent));
    fold.button->setIconSize({theme().space(3), theme().space(3)});
}

void PlannerForm::themeChanged() {
    column_->setContentsMargins(theme().space(3), theme().space(theme().sparse ? 1 : 2), theme().space(3),
                                theme().sparse ? 0 : theme().space(1));
    column_->setSpacing(theme().sparse ? theme().space(1) : theme().space(3) / 2);
    for (QLabel* heading : minorHeadings_) heading->setVisible(!theme().sparse);
    for (const Fold& fold : folds_) {
        fold.body->layout()->setSpacing(theme().space(1));
        showFold(fold);
    }
}

void PlannerForm::showFileProblem(const QString& text) {
    modelNote_->present(text, SettingNote::Kind::Problem);
    ensureWidgetVisible(models_);
}

void PlannerForm::present() {
    presentModel();
    presentGpu();
    presentFixedChoices();
    const Problems problems = document_.problems();
    for (PlanEditor* editor : editors_) {
        if (!editor->present(problems)) continue;
        for (const Fold& fold : folds_)
            if (fold.body->isAncestorOf(editor)) fold.button->setChecked(true);
    }
}

/// The fold may be closed, so its button says if it narrows the search.
void PlannerForm::presentFixedChoices() {
    const Fold& fold = folds_.back();
    const auto fixed = std::ranges::count_if(editors_, [&](const PlanEditor* editor) {
        const PlanField& field = planField(qPrintable(editor->objectName()));
        return fold.body->isAncestorOf(editor) && field.get(document_.request()) != field.get({});
    });
    fold.button->setText(fixed == 0
                             ? tr("Plan: automatic")
                             : countedText(fixed, tr("Plan: 1 fixed choice"), tr("Plan: %1 fixed choices")));
}

void PlannerForm::presentModel() {
    const LanguageModel& model = document_.request().model;
    const NamedModel* named = namedModelLike(model);
    models_->setCurrentIndex(named ? static_cast<int>(named - namedModels().data()) : models_->count() - 1);
    modelNote_->present(document_.guesses().join('\n'), SettingNote::Kind::Doubt);
    const bool valid = shapeProblems(model, planFieldLabels()).empty();
    const auto size = [&model] {
        const QString all = largeCountText(model.parameters());
        return model.hasExperts() ? tr("%1, %2 active").arg(all, largeCountText(model.activeParameters()))
                                  : tr("%1 parameters").arg(all);
    };
    parameters_->setText(valid ? size() : QString());
    parameters_->setToolTip(valid ? countText(model.parameters()) : QString());
}

void PlannerForm::presentGpu() {
    const PlanRequest& request = document_.request();
    const QString title = QString::fromStdString(gpuOf(request.gpu, request.memoryGb).title);
    const QString published = publishedGpuTitle(request.gpu.kind);
    gpus_->setItemText(gpus_->count() - 1,
                       title == published ? tr("Custom GPU") : tr("Custom, based on %1").arg(published));
    gpus_->setCurrentIndex(title == published ? static_cast<int>(request.gpu.kind) : gpus_->count() - 1);
    const std::int64_t each = request.gpu.perMachine;
    machines_->setText(countedText((request.devices + each - 1) / each, tr("1 machine"), tr("%1 machines")));
}

}  // namespace rondo::ui

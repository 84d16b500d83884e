#include "ui/pages/planner/plan_table.h"

#include <QHeaderView>
#include <QKeyEvent>
#include <QStyledItemDelegate>
#include <algorithm>

#include "engine/planner/plan_assumptions.h"
#include "engine/planner/plan_text.h"
#include "ui/kit/controls.h"
#include "ui/kit/memory_bar.h"
#include "ui/kit/number_text.h"
#include "ui/pages/planner/plan_words.h"
#include "ui/pages/planner/step_parts.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

struct PlanColumn {
    QString title, briefTitle, help;
    QString widest;  ///< of its texts, unless they are counts; empty for a bar
    QString (*text)(const RankedPlan&);
};
constexpr int kContextColumn = 1, kExpertColumn = 4, kStepTimeColumn = 9, kTimeBarColumn = 11,
              kMemoryBarColumn = 12, kPeakColumn = 13;

QString peakOrExcessText(const RankedPlan& one) {
    const RankMemory& memory = one.estimate.memory;
    if (memory.fits()) return bytesText(static_cast<double>(memory.peak));
    return tr("%1 over").arg(bytesText(static_cast<double>(memory.peak - *memory.capacity)));
}

const std::vector<PlanColumn>& planColumns() {
    using P = const RankedPlan&;
    static const std::vector<PlanColumn> columns{
        {tr("Tensor t"), "t", tr("Tensor ranks (t)"), "1", [](P p) { return countText(p.plan.tensor); }},
        {tr("Context c"), "c", tr("Context ranks (c)"), "1", [](P p) { return countText(p.plan.context); }},
        {tr("Pipeline p"), "p", tr("Pipeline stages (p)"), "1",
         [](P p) { return countText(p.plan.pipeline); }},
        {tr("Data d"), "d", tr("Data-parallel replicas (d)"), "1",
         [](P p) { return countText(p.plan.data); }},
        {tr("Expert e"), "e", tr("Expert ranks (e)"), "1", [](P p) { return countText(p.plan.expert); }},
        {tr("Micro-batch b"), "b", tr("Sequences in a micro-batch (b)"), "1",
         [](P p) { return countText(p.plan.microBatch); }},
        {tr("Chunks v"), "v", tr("Chunks per stage (v)"), "1", [](P p) { return countText(p.plan.chunks); }},
        {tr("ZeRO"), tr("ZeRO"), tr("The ZeRO stage"), "0", [](P p) { return countText(p.plan.zero); }},
        {tr("Recompute"), tr("Recompute"), tr("Activation recomputation"), tr("Selective"),
         [](P p) { return recomputationNames()[static_cast<int>(p.plan.layers.recompute)]; }},
        {tr("Step time"), tr("Step"), tr("The estimated time of one training step"), "88.8 ms",
         [](P p) { return durationText(p.estimate.stepSeconds()); }},
        {tr("MFU"), tr("MFU"),
         tr("Model FLOPs utilisation: the fraction of the GPUs' peak that the model uses"), "0.8%",
         [](P p) { return shortPercentText(p.estimate.mfu); }},
        {tr("Time breakdown"),
         tr("Time"),
         tr("The parts of one step"),
         {},
         [](P p) { return stepPartsText(p.estimate.time); }},
        {tr("GPU memory"),
         tr("Memory"),
         tr("The fullest stage; the dashed line is the capacity"),
         {},
         [](P p) { return memoryTip(p.estimate.memory); }},
        {tr("Peak"), tr("Peak"), tr("The peak memory, or by how much it exceeds the capacity"),
         tr("88.8 MB over"), peakOrExcessText}};
    return columns;
}

}  // namespace

class PlanTable::Model final : public QAbstractTableModel {
  public:
    using QAbstractTableModel::QAbstractTableModel;

    void present(std::shared_ptr<const PlannedRequest> next) {
        beginResetModel();
        planned = std::move(next);
        endResetModel();
    }
    void setBrief(bool on) {
        if (std::exchange(brief_, on) != on) Q_EMIT headerDataChanged(Qt::Horizontal, 0, kPeakColumn);
    }
    const RankedPlan& planAt(const QModelIndex& index) const {
        return planned->list.plans[static_cast<std::size_t>(index.row())];
    }
    int rowCount(const QModelIndex& parent) const override {
        return planned && !parent.isValid() ? static_cast<int>(planned->list.plans.size()) : 0;
    }
    int columnCount(const QModelIndex&) const override { return kPeakColumn + 1; }

    QVariant headerData(int section, Qt::Orientation orientation, int role) const override {
        if (orientation != Qt::Horizontal) return {};
        const PlanColumn& column = planColumns()[static_cast<std::size_t>(section)];
        if (role == Qt::DisplayRole) return brief_ ? column.briefTitle : column.title;
        if (role == Qt::ToolTipRole) return column.help;
        return role == Qt::TextAlignmentRole ? alignmentOf(section) : QVariant();
    }

    QVariant data(const QModelIndex& index, int role) const override {
        const PlanColumn& column = planColumns()[static_cast<std::size_t>(index.column())];
        const RankedPlan& plan = planAt(index);
        const bool isBar = column.widest.isEmpty(), isPeak = index.column() == kPeakColumn;
        if (role == Qt::AccessibleTextRole || role == (isBar ? Qt::ToolTipRole : Qt::DisplayRole))
            return column.text(plan);
        if (role == Qt::ToolTipRole)
            return QString::fromStdString(whyItDoesNotFit(plan) + memoryCaveats(planned->request, plan));
        if (role == Qt::TextAlignmentRole) return alignmentOf(index.column());
        if (role == Qt::FontRole && index.column() == kStepTimeColumn) return titleFont(theme);
        if (role == Qt::ForegroundRole && !plan.estimate.fits())
            return isPeak ? theme.faultText : theme.mutedText;
        return {};
    }

    std::shared_ptr<const PlannedRequest> planned;
    Theme theme = Theme::light();

  private:
    static QVariant alignmentOf(int column) {
        return static_cast<int>(column >= kTimeBarColumn ? Qt::AlignLeft | Qt::AlignVCenter
                                                         : Qt::AlignCenter);
    }

    bool brief_ = false;
};

class PlanTable::Bars final : public QStyledItemDelegate {
  public:
    explicit Bars(Model& model) : QStyledItemDelegate(&model), model_(model) {}

    void paint(QPainter* painter, const QStyleOptionViewItem& option,
               const QModelIndex& index) const override {
        QStyledItemDelegate::paint(painter, option, index);
        const Theme& theme = model_.theme;
        const int inset = (option.rect.height() - theme.space(3)) / 2;
        const QRectF box = option.rect.adjusted(theme.space(1) + 2, inset, -theme.space(2), -inset);
        const PlanEstimate& estimate = model_.planAt(index).estimate;
        painter->save();
        if (index.column() == kTimeBarColumn) {
            paintStepBar(*painter, box, estimate.time, theme);
        } else {
            constexpr double kBeyondCapacity = 1.25;
            MemoryBar bar = MemoryBar::of(estimate.memory,
                                          kBeyondCapacity * static_cast<double>(*estimate.memory.capacity));
            bar.labelled = false;
            bar.paint(*painter, box, theme);
        }
        painter->restore();
    }

  private:
    const Model& model_;
};

PlanTable::PlanTable() : model_(new Model(this)) {
    setAccessibleName(tr("Plans, fastest first"));
    setModel(model_);
    makePlain(*this);
    setSelectionMode(SingleSelection);
    setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOn);
    horizontalHeader()->setSectionsClickable(false);
    horizontalHeader()->setSectionResizeMode(QHeaderView::Fixed);
    horizontalHeader()->setMinimumSectionSize(1);
    auto* bars = new Bars(*model_);
    for (const int column : {kTimeBarColumn, kMemoryBarColumn}) setItemDelegateForColumn(column, bars);
    connect(selectionModel(), &QItemSelectionModel::currentRowChanged, this, &PlanTable::planSelected);
    connect(this, &QTableView::doubleClicked, this, &PlanTable::planOpened);
}

void PlanTable::themeChanged() {
    model_->theme = theme();
    dress(*this, theme());
    verticalHeader()->setDefaultSectionSize(theme().space(6));
    sizeColumns();
}

void PlanTable::present(std::shared_ptr<const PlannedRequest> planned) {
    model_->present(std::move(planned));
    sizeColumns();
    const auto& recommended = model_->planned->recommended;
    jumpTo(recommended.empty() ? 0 : recommended.front().plan);
    scrollToTop();
}

std::size_t PlanTable::selected() const {
    return static_cast<std::size_t>(std::max(0, currentIndex().row()));
}

void PlanTable::jumpTo(std::size_t plan) {
    const QModelIndex index = model_->index(static_cast<int>(plan), 0);
    selectionModel()->setCurrentIndex(index, QItemSelectionModel::ClearAndSelect | QItemSelectionModel::Rows);
    scrollTo(index, PositionAtTop);
}

/// Texts get the width that they need, and the two bars share the rest.
void PlanTable::sizeColumns() {
    if (!model_->planned) return;
    const Theme& theme = model_->theme;
    const PlannedRequest& planned = *model_->planned;
    const bool experts = planned.request.model.hasExperts(),
               context = std::ranges::any_of(planned.list.plans,
                                             [](const RankedPlan&one) { return one.plan.context > 1; });
    setColumnHidden(kContextColumn, !context);
    setColumnHidden(kExpertColumn, !experts);
    model_->setBrief(width() < theme.space(259 + (context ? 22 : 0) + (experts ? 22 : 0)));
    RankedPlan largest;
    for (const RankedPlan& one : model_->planned->list.plans)
        for (const auto choice :
             {&ParallelPlan::tensor, &ParallelPlan::pipeline, &ParallelPlan::data, &ParallelPlan::context,
              &ParallelPlan::expert, &ParallelPlan::microBatch, &ParallelPlan::chunks})
            largest.plan.*choice = std::max({largest.plan.*choice, one.plan.*choice, std::int64_t{88}});
    const QFontMetrics metrics(titleFont(theme));
    constexpr int kPadding = 21, kCountColumns = 7;
    int rest = viewport()->width();
    for (int i = 0; const PlanColumn& column : planColumns()) {
        const QString title = model_->headerData(i, Qt::Horizontal, Qt::DisplayRole).toString();
        const QString widest = i < kCountColumns ? column.text(largest) : column.widest;
        const int needed = std::max(metrics.horizontalAdvance(title), metrics.horizontalAdvance(widest));
        setColumnWidth(i, needed + kPadding);
        rest -= columnWidth(i++);
    }
    for (const int bar : {kTimeBarColumn, kMemoryBarColumn})
        setColumnWidth(bar, columnWidth(bar) + std::max(0, rest / 2));
}

void PlanTable::resizeEvent(QResizeEvent* event) {
    QTableView::resizeEvent(event);
    sizeColumns();
}

void PlanTable::keyPressEvent(QKeyEvent* event) {
    if (event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter) return Q_EMIT planOpened();
    if (event->key() == Qt::Key_Home) return jumpTo(0);
    if (event->key() == Qt::Key_End) return jumpTo(model_->planned->list.plans.size() - 1);
    QTableView::keyPressEvent(event);
}

}  // namespace rondo::ui

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <vector>

#include "engine/model/large/gpu_group.h"
#include "ui/kit/number_text.h"
#include "ui/kit/swatch_row.h"
#include "ui/pages/planner/plan_pictures.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Without a pipeline, a row for each machine shows more than the one row of the only stage.
bool hasRowPerMachine(const LargeRun& run) {
    constexpr std::int64_t kMaxInRow = 8;
    return run.plan.pipeline == 1 && run.gpu.perMachine <= kMaxInRow &&
           run.plan.gpus() % run.gpu.perMachine == 0 && !run.tensorSpansMachines();
}

/// A row for each stage or machine, with its first GPUs side by side in the order of their ranks.
class GpuGrid {
  public:
    GpuGrid(QPainter& painter, const QRectF& box, const LargeRun& run, const Theme& theme)
        : painter_(painter),
          theme_(theme),
          plan_(run.plan),
          perMachine_(run.gpu.perMachine),
          byMachine_(hasRowPerMachine(run)),
          box_(box) {
        const double line = metrics_.height();
        left_ = box.left() + metrics_.horizontalAdvance(rowName(allRows())) + theme.space(2);
        top_ = box.top() + (byMachine_ ? 1 : line + 2);
        const double whole = box.right() - left_;
        columns_ = perRow();
        if (static_cast<double>(columns_) * theme.space(3) > whole) {
            const double beside = metrics_.horizontalAdvance(moreText(0)) + theme.space(1);
            columns_ =
                std::max<std::int64_t>(1, static_cast<std::int64_t>((whole - beside) / theme.space(3)));
            if (columns_ > perMachine_) columns_ -= columns_ % perMachine_;
            across_ = (whole - beside) / static_cast<double>(columns_);
        } else {
            across_ =
                std::min<double>(theme.space(byMachine_ ? 10 : 8), whole / static_cast<double>(columns_));
        }
        const double height = box.bottom() - top_;
        rows_ = std::clamp<std::int64_t>(static_cast<std::int64_t>(height / theme.space(byMachine_ ? 8 : 7)),
                                         1, allRows());
        down_ = std::min<double>(theme.space(10), height / static_cast<double>(rows_));
        side_ = std::floor(std::min(across_ * 0.62, down_ * (byMachine_ ? 0.56 : 0.42)));
    }

    void paint() {
        for (std::int64_t row = 0; row < rows_; ++row) paintMachines(row);
        for (std::int64_t row = 0; row < rows_; ++row) paintLinks(row);
        for (std::int64_t row = 0; row < rows_ && plan_.expert > 1; ++row) paintExpertGroups(row);
        for (std::int64_t row = 0; row < rows_; ++row) paintGpus(row);
        if (!byMachine_) paintReplicaNames();
    }

  private:
    std::int64_t perRow() const { return byMachine_ ? perMachine_ : plan_.stageGpus(); }
    std::int64_t perReplica() const { return plan_.tensor * plan_.context; }
    std::int64_t allRows() const { return plan_.gpus() / perRow(); }
    QString rowName(std::int64_t index) const {
        return (byMachine_ ? tr("Machine %1") : tr("Stage %1")).arg(index);
    }
    /// The last row is the last stage or machine, even if those before it are left out.
    std::int64_t indexOf(std::int64_t row) const { return row > 0 && row == rows_ - 1 ? allRows() - 1 : row; }
    std::int64_t rankOf(std::int64_t row, std::int64_t column) const {
        return indexOf(row) * perRow() + column;
    }
    std::int64_t machineOf(std::int64_t row, std::int64_t column) const {
        return rankOf(row, column) / perMachine_;
    }
    QPointF centreOf(std::int64_t row, std::int64_t column) const {
        return {std::round(left_ + across_ * (static_cast<double>(column) + 0.5)),
                std::round(top_ + down_ * (static_cast<double>(row) + 0.5))};
    }
    QPointF gpuSize() const { return {byMachine_ ? std::floor(across_ * 0.78) : side_, side_}; }
    QString moreText(std::int64_t shown) const { return '+' + countText(perRow() - shown); }

    /// A machine that holds several whole stages is one box around their rows.
    void paintMachines(std::int64_t row) {
        const auto fills = [&](std::int64_t other, std::int64_t machine) {
            return other >= 0 && other < rows_ && machineOf(other, 0) == machine &&
                   machineOf(other, columns_ - 1) == machine;
        };
        painter_.setPen(QPen(theme_.line, 1));
        painter_.setBrush(theme_.raised);
        for (std::int64_t first = 0, last = 0; first < columns_; first = ++last) {
            const std::int64_t machine = machineOf(row, first);
            while (last + 1 < columns_ && machineOf(row, last + 1) == machine) ++last;
            if (fills(row, machine) && fills(row - 1, machine)) return;
            std::int64_t lastRow = row;
            while (fills(row, machine) && fills(lastRow + 1, machine)) ++lastRow;
            const QPointF margin(std::floor(across_ / 2) - 1, std::floor(down_ * 0.4) + 0.5);
            painter_.drawRoundedRect(QRectF(centreOf(row, first) - margin, centreOf(lastRow, last) + margin),
                                     4, 4);
        }
    }

    void paintLinks(std::int64_t row) {
        const bool skips = row > 0 && indexOf(row) != indexOf(row - 1) + 1;
        for (std::int64_t column = 0; column < columns_; ++column) {
            const QPointF centre = centreOf(row, column);
            painter_.setPen(QPen(theme_.line, 1, skips ? Qt::DotLine : Qt::SolidLine));
            if (row > 0 && !byMachine_) painter_.drawLine(centreOf(row - 1, column), centre);
            if (column % plan_.tensor == 0) {
                painter_.setPen(QPen(theme_.text, side_ * 0.25, Qt::SolidLine, Qt::FlatCap));
                if (column > 0 && rankOf(row, column) % perReplica() != 0)
                    painter_.drawLine(centreOf(row, column - 1), centre);
                continue;
            }
            const bool leaves = machineOf(row, column) != machineOf(row, column - 1);
            painter_.setPen(QPen(leaves ? theme_.fault : theme_.communication, side_ * (leaves ? 1.4 : 0.45),
                                 Qt::SolidLine, Qt::FlatCap));
            painter_.drawLine(centreOf(row, column - 1), centre);
        }
    }

    /// A bar below the GPUs that together hold one copy of the experts.
    void paintExpertGroups(std::int64_t row) {
        for (std::int64_t first = 0, last = 0; first < columns_; first = ++last) {
            while (last + 1 < columns_ && rankOf(row, last + 1) % plan_.expert != 0) ++last;
            const QPointF below(gpuSize().x() / 2, side_ / 2 + 2);
            painter_.fillRect(QRectF(centreOf(row, first) + QPointF(-below.x(), below.y()),
                                     centreOf(row, last) + below + QPointF(0, 3)),
                              theme_.update);
        }
    }

    void paintGpus(std::int64_t row) {
        painter_.setPen(Qt::NoPen);
        painter_.setBrush(theme_.forward);
        const QPointF half = gpuSize() / 2;
        for (std::int64_t column = 0; column < columns_; ++column)
            painter_.drawRoundedRect(QRectF(centreOf(row, column) - half, centreOf(row, column) + half), 2,
                                     2);
        if (indexOf(row) != row) {  // three dots stand for the rows that are left out
            painter_.setBrush(theme_.text);
            for (const double x : {1.0, 2.5, 4.0})
                painter_.drawEllipse(
                    QPointF(box_.left() + x * theme_.space(1), centreOf(row, 0).y() - down_ / 2), 1.3, 1.3);
        }
        const double baseline = std::round(centreOf(row, 0).y() + metrics_.capHeight() / 2);
        if (byMachine_) paintReplicaNumbers(row);
        painter_.setPen(theme_.text);
        painter_.drawText(QPointF(box_.left(), baseline), rowName(indexOf(row)));
        if (columns_ == perRow()) return;
        const QString more = moreText(columns_);
        painter_.setPen(theme_.mutedText);
        painter_.drawText(QPointF(box_.right() - metrics_.horizontalAdvance(more), baseline), more);
    }

    void paintReplicaNumbers(std::int64_t row) {
        painter_.setPen(Theme::inkOn(theme_.forward));
        for (std::int64_t column = 0; column < columns_; ++column) {
            const QString number = QString::number(rankOf(row, column) / perReplica());
            const QPointF offset(-metrics_.horizontalAdvance(number) / 2, metrics_.capHeight() / 2);
            if (-2 * offset.x() <= gpuSize().x()) painter_.drawText(centreOf(row, column) + offset, number);
        }
    }

    /// Each replica is named above its GPUs. Narrow ones only get their number, and not each of them.
    void paintReplicaNames() {
        const double width = across_ * static_cast<double>(std::min(perReplica(), columns_));
        const double baseline = box_.top() + metrics_.ascent();
        const bool roomy = width > metrics_.horizontalAdvance(tr("Replica %1").arg(88));
        painter_.setPen(theme_.mutedText);
        if (!roomy) painter_.drawText(QPointF(box_.left(), baseline), tr("Replica"));
        double free = left_;
        for (std::int64_t first = 0; first < columns_; first += perReplica()) {
            const std::int64_t replica = first / perReplica(),
                               last = std::min(first + perReplica(), columns_) - 1;
            const QString name = roomy ? tr("Replica %1").arg(replica) : QString::number(replica);
            const double length = metrics_.horizontalAdvance(name);
            const double x = (centreOf(0, first).x() + centreOf(0, last).x() - length) / 2;
            if (x < free || x + length > box_.right()) continue;
            painter_.drawText(QPointF(x, baseline), name);
            free = x + length + theme_.space(1);
        }
    }

    QPainter& painter_;
    const Theme& theme_;
    const ParallelPlan& plan_;
    const std::int64_t perMachine_;
    const bool byMachine_;
    const QRectF box_;
    const QFontMetricsF metrics_{captionFont(theme_)};
    std::int64_t rows_ = 1, columns_ = 1;
    double left_ = 0, top_ = 0, across_ = 0, down_ = 0, side_ = 0;
};

}  // namespace

PlanLayoutPicture::PlanLayoutPicture() : PlanPicture(tr("GPU layout")) {}

ChartHeader PlanLayoutPicture::header() const {
    const ParallelPlan& plan = run().plan;
    QStringList sizes{countText(plan.tensor), countText(plan.pipeline), countText(plan.data)};
    if (plan.context > 1) sizes.insert(1, countText(plan.context));
    return {{accessibleName()},
            sizes.join(QStringLiteral(" × ")),
            {plan.context > 1 ? tr("t × c × p × d") : tr("t × p × d")}};
}

QString PlanLayoutPicture::caption() const {
    const ParallelPlan& plan = run().plan;
    if (plan.gpus() == 1) return tr("One GPU holds the whole model.");
    if (plan.gpus() <= run().gpu.perMachine)
        return tr("All GPUs are in one machine, so all transfers use NVLink.");
    QStringList sentences;
    const auto describe = [&sentences](const QString& what, const GpuGroup& group) {
        if (group.size() > 1)
            sentences
                << (group.spansMachines() ? tr("%1 crosses the network.") : tr("%1 uses NVLink.")).arg(what);
    };
    describe(tr("The all-to-all of %1 expert ranks").arg(plan.expert), GpuGroup::expertRanks(run()));
    describe(tr("The ring of %1 context ranks").arg(plan.context), GpuGroup::contextRanks(run()));
    if (!sentences.isEmpty() && !run().tensorSpansMachines()) return sentences.join(' ');
    if (plan.tensor == 1)
        return tr("No layer is split by tensor parallelism, so no activations are all-reduced.");
    if (run().tensorSpansMachines())
        return tr("Tensor groups span machines, so the all-reduces of every layer cross the network.");
    return tr("Each tensor group stays inside a machine, so the all-reduces of every layer use NVLink.");
}

void PlanLayoutPicture::paintBody(QPainter& painter, const QRectF& box) const {
    const ParallelPlan& plan = run().plan;
    const bool brief = plan.context > 1 || plan.expert > 1;
    std::vector<Swatch> legend{
        {hasRowPerMachine(run()) ? tr("GPU (replica number)") : tr("GPU"), theme().forward},
        {tr("Machine"), theme().border}};
    if (plan.tensor > 1) legend.push_back({brief ? tr("Tensor") : tr("Tensor group"), theme().communication});
    if (plan.context > 1) legend.push_back({tr("Context"), theme().text});
    if (plan.expert > 1) legend.push_back({tr("Expert group"), theme().update});
    if (run().tensorSpansMachines()) legend.push_back({tr("Network"), theme().fault});
    if (brief && swatchRowWidth(legend, theme()) > box.width())
        legend.erase(legend.begin(), legend.begin() + 2);
    const double legendHeight = swatchRowWidth(legend, theme()) <= box.width() ? theme().space(5) : 0;
    painter.setRenderHint(QPainter::Antialiasing);
    GpuGrid(painter, box.adjusted(0, 0, 0, -legendHeight), run(), theme()).paint();
    if (legendHeight > 0)
        paintSwatchRow(painter, box.adjusted(0, box.height() - legendHeight, 0, 0), legend, theme());
}

}  // namespace rondo::ui

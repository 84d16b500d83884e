// TEMPORARY
#include "ui/cluster/views/cluster_finding.h"
#include "ui/cluster/views/completion_view.h"
#include "ui/cluster/views/gantt_view.h"
#include "ui/cluster/views/machines_view.h"
#include "ui/cluster/views/policies_view.h"
#include "ui/cluster/views/series_view.h"
#include "ui/cluster/views/sweep_view.h"
namespace rondo::ui {
MachinesView::MachinesView(ClusterFocus& f, QWidget* p) : ClusterView(f, tr("Machines"), p) {}
void MachinesView::paint(QPainter&, const QRectF&, const Theme&) const {}
QString MachinesView::tipAt(QPointF) const {
    return {};
}
GanttView::GanttView(ClusterFocus& f, GanttRows, QWidget* p) : ClusterView(f, tr("Gantt"), p) {}
void GanttView::paint(QPainter&, const QRectF&, const Theme&) const {}
QString GanttView::tipAt(QPointF) const {
    return {};
}
SeriesView::SeriesView(ClusterFocus& f, ClusterSeries, QWidget* p) : ClusterView(f, tr("Series"), p) {}
void SeriesView::paint(QPainter&, const QRectF&, const Theme&) const {}
QString SeriesView::tipAt(QPointF) const {
    return {};
}
CompletionView::CompletionView(ClusterFocus& f, QWidget* p) : ClusterView(f, tr("Completion"), p) {}
void CompletionView::paint(QPainter&, const QRectF&, const Theme&) const {}
QString CompletionView::tipAt(QPointF) const {
    return {};
}
PoliciesView::PoliciesView(ClusterFocus& f, QWidget* p) : ClusterView(f, tr("Policies"), p) {}
void PoliciesView::paint(QPainter&, const QRectF&, const Theme&) const {}
QString PoliciesView::tipAt(QPointF) const {
    return {};
}
SweepView::SweepView(ClusterFocus& f, QWidget* p) : ClusterView(f, tr("Sweep"), p) {}
void SweepView::paint(QPainter&, const QRectF&, const Theme&) const {}
QString SweepView::tipAt(QPointF) const {
    return {};
}
void MachinesView::setEditable(bool) {}
void PoliciesView::setPolicies(std::vector<IndexedPolicy>) {}
void SweepView::setSweep(std::optional<Result<CheckpointSweep>>) {}
std::vector<IndexedPolicy> indexPolicies(const JobsPlan&, std::vector<PolicyOutcome>) {
    return {};
}
ClusterFinding findingOf(const ClusterIndex&) {
    return {};
}
}  // namespace rondo::ui

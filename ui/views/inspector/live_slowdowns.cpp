#include "ui/views/inspector/live_slowdowns.h"

#include <QPointer>
#include <QUndoCommand>
#include <cmath>

#include "engine/comm/control/recovery.h"
#include "ui/run/store/fault_times.h"

namespace rondo::ui {

class LiveSlowdowns::Change final : public QUndoCommand {
  public:
    Change(LiveSlowdowns& owner, Target target, double factor)
        : QUndoCommand(LiveSlowdowns::tr("change of speed in this run")),
          owner_(&owner),
          run_(owner.run_),
          target_(target),
          before_(owner.factorOf(target)),
          after_(factor) {}
    void undo() override { apply(before_); }
    void redo() override { apply(after_); }

  private:
    void apply(double factor) {
        if (owner_ && owner_->run_ == run_ && owner_->context_.isLive())
            owner_->inject(target_, factor);
        else
            setObsolete(true);
    }

    const QPointer<LiveSlowdowns> owner_;
    const int run_;
    const Target target_;
    const double before_, after_;
};

LiveSlowdowns::LiveSlowdowns(const EditContext& context, QObject* parent)
    : QObject(parent), context_(context) {
    connect(&context_.store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) {
            ++run_;
            pending_.clear();
        }
        if (!changes.has<FaultHappened>()) return;
        std::erase_if(pending_,
                      [this](const auto& one) { return reportedFactorOf(one.first) == one.second; });
        Q_EMIT changed();
    });
}

double LiveSlowdowns::reportedFactorOf(Target target) const {
    double factor = 1;
    for (const FaultHappened& fault : context_.store.faults()) {
        const bool matches = target.peer == kNone ? strikes(fault, target.worker)
                                                  : strikes(fault, LinkId{target.worker, target.peer});
        if (matches && isSlowdown(fault.kind) && std::isinf(fault.seconds)) factor *= fault.factor;
    }
    return factor;
}

double LiveSlowdowns::factorOf(Target target) const {
    const auto found = pending_.find(target);
    return found == pending_.end() ? reportedFactorOf(target) : found->second;
}

void LiveSlowdowns::set(Target target, double factor) {
    if (factor != factorOf(target)) context_.document.undoStack().push(new Change(*this, target, factor));
}

void LiveSlowdowns::inject(Target target, double factor) {
    const bool ofLink = target.peer != kNone;
    FaultSpec fault{.kind = ofLink ? FaultKind::DegradeLink : FaultKind::Slow, .worker = target.worker};
    if (ofLink) fault.peer = target.peer;
    if (!context_.isPresent(target.worker) || (ofLink && !context_.isPresent(target.peer))) return;
    const auto send = [&](double value) {
        fault.factor = value;
        context_.controller.injectFault(fault);
    };
    if (factorOf(target) != 1) send(1);  // factors would multiply without this recovery
    if (factor != 1) send(factor);
    pending_[target] = factor;
    Q_EMIT changed();
}

}  // namespace rondo::ui

#include "ui/views/inspector/part_editor.h"

#include <QLineEdit>
#include <QPushButton>
#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "engine/comm/control/world_settings.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "ui/kit/faults.h"
#include "ui/kit/toast.h"
#include "ui/kit/value_slider.h"
#include "ui/run/settings/site_edits.h"
#include "ui/tr.h"
#include "ui/views/inspector/fault_actions.h"
#include "ui/views/inspector/memory_scale.h"
#include "ui/views/inspector/site_scales.h"
#include "ui/views/inspector/structure_edits.h"

namespace rondo::ui {

namespace {

/// The first choice of a kind is the one that ends by itself, if there is one.
const FaultChoice* choiceForAction(const std::vector<FaultChoice>& choices, Popover::Action action) {
    const FaultKind kind = action == Popover::Action::Pause  ? FaultKind::Pause
                           : action == Popover::Action::Kill ? FaultKind::Kill
                                                             : FaultKind::CutLink;
    const auto found =
        std::ranges::find(choices, kind, [](const FaultChoice& one) { return one.fault.kind; });
    return found == choices.end() ? nullptr : &*found;
}

ValueSlider::Scale scaleWithin(ValueSlider::Scale scale, double min, double max) {
    std::erase_if(scale.stops, [max](double stop) { return stop > max; });
    scale.expected += ' ' + tr("The range is %1 to %2.").arg(scale.format(min), scale.format(max));
    scale.parse = [parse = scale.parse, min, max](const QString& text) {
        const std::optional<double> value = parse(text);
        return value && *value >= min && *value <= max ? value : std::nullopt;
    };
    return scale;
}

/// Only values that the settings accept. A real worker cannot be made faster.
ValueSlider::Scale inspectorScale(PartSetting quantity, const RunSpec& spec) {
    if (quantity == PartSetting::Memory) return memoryScale(!usualCapacity(spec));
    if (quantity == PartSetting::Medium) return mediumScale();
    if (quantity == PartSetting::SiteRounds) return siteRoundsScale();
    if (quantity == PartSetting::Speed)
        return scaleWithin(ValueSlider::Scale::speed(), 1e-3, hasModelledCompute(spec) ? 1e3 : 1);
    if (quantity == PartSetting::Bandwidth || quantity == PartSetting::Download)
        return scaleWithin(ValueSlider::Scale::bandwidth(), 1e-6, 1e5);
    return scaleWithin(ValueSlider::Scale::latency(), 0, 1e9);
}

QString scopeOfPart(const Part& part, const RunSpec& spec) {
    if (traitsOf(spec).represented)
        return part.link ? tr("The network's bandwidth is in the GPU settings.")
                         : tr("Applies to all GPUs of this stage.");
    if (part.kind == Part::Kind::ServerLink && traitsOf(spec).trainsLocally() && !spec.cluster.sites.empty())
        return tr("With site rounds, each site aggregates its own clients between two global averages.");
    if (part.kind == Part::Kind::ServerLink)
        return serversOf(spec) > 1 ? tr("Applies to the link of each server.")
                                   : tr("All traffic of the server shares this link.");
    if (part.site) return tr("All traffic into and out of this site shares its uplink.");
    if (part.kind == Part::Kind::Uplink) return tr("Applies to the uplink of every rack.");
    if (part.kind == Part::Kind::AllClients) return tr("The link settings apply to all clients.");
    if (part.hasClients && clientsOf(spec)->clients > spec.workers)
        return tr("Each of its clients has this speed and link.");
    const bool betweenWorkers = part.link && std::max(part.link->from, part.link->to) < spec.workers;
    return betweenWorkers ? tr("Applies to all traffic of %1, in and out.")
                                .arg(rankWord(part.worker, RankNames::of(spec)))
                          : QString();
}

}  // namespace

PartEditor::PartEditor(const EditContext& context, FaultActions& faults, Popover& popover, QObject* parent)
    : QObject(parent), context_(context), faults_(faults), popover_(popover), slowdowns_(context, this) {
    for (const PartSetting quantity : Popover::kQuantities) {
        const ValueSlider* slider = &popover_.slider(quantity);
        connect(slider, &ValueSlider::edited, this,
                [this, quantity](double value) { onEdited(quantity, value); });
        connect(slider, &ValueSlider::finished, this, [this, quantity] { onFinished(quantity); });
    }
    for (const Action action : Popover::kActions)
        connect(&popover_.button(action), &QPushButton::clicked, this, [this, action] { perform(action); });
    connect(&popover_, &Popover::renamed, this, &PartEditor::rename);
    connect(&context_.document, &SettingsDocument::changed, this, &PartEditor::refresh);
    connect(&context_.controller, &RunController::stateChanged, this, &PartEditor::refresh);
    connect(&context_.store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.has<WorldChanged>()) refresh();
    });
    connect(&slowdowns_, &LiveSlowdowns::changed, this, &PartEditor::refresh);
}

void PartEditor::setPart(std::optional<Part> part) {
    part_ = std::move(part);
    sawRun_ = false;
    beforeDrag_.reset();
    draggedTo_.reset();
    context_.document.endTyping();
    refresh();
}

std::optional<LiveSlowdowns::Target> PartEditor::liveTarget(PartSetting quantity) const {
    if (!context_.isLive() || !faults_.whyNothing().isEmpty() || !part_->hasOwner() ||
        clientsOf(context_.store.spec()))
        return std::nullopt;
    if (quantity == PartSetting::Speed) return LiveSlowdowns::Target{part_->worker};
    if (quantity != PartSetting::Bandwidth || !part_->link || !linksAreModelled(context_.store.spec()))
        return std::nullopt;
    const auto [low, high] = std::minmax(part_->link->from, part_->link->to);
    return LiveSlowdowns::Target{low, high};
}

std::vector<LiveSlowdowns::Target> PartEditor::liveTargets(PartSetting quantity) const {
    const auto selected = liveTarget(quantity);
    if (!selected) return {};
    std::set<LiveSlowdowns::Target> all{*selected};
    for (const auto& [link, sent] : context_.store.links()) {
        const bool isOwn = link.from != link.to && (link.from == part_->worker || link.to == part_->worker);
        if (selected->peer != kNone && isOwn && context_.isPresent(link.from) && context_.isPresent(link.to))
            all.insert({std::min(link.from, link.to), std::max(link.from, link.to)});
    }
    return {all.begin(), all.end()};
}

double PartEditor::nominalInRun(PartSetting quantity) const {
    RunSpec spec = context_.store.spec();
    spec.faults.clear();  // LiveSlowdowns counts them
    return part_->valueIn(spec, quantity);
}

double PartEditor::valueOf(PartSetting quantity) const {
    if (const auto& machine = part_->measured; machine && !linksAreModelled(context_.document.validSpec())) {
        if (quantity == PartSetting::Bandwidth && machine->mbitPerS())
            return QString::number(*machine->mbitPerS() / 1e3, 'g', 3).toDouble();
        if (quantity == PartSetting::Latency) return std::round(machine->roundTripMs.value_or(0) * 500);
    }
    const double planned = part_->valueIn(context_.document.validSpec(), quantity);
    const auto target = liveTarget(quantity);
    if (!target) return planned;
    const double factor = slowdowns_.factorOf(*target), nominal = nominalInRun(quantity);
    return factor == 1 ? std::max(nominal, planned) : nominal / factor;
}

bool PartEditor::isGossipEdge() const {
    return part_->link && !context_.isLive() && hasGossipEdge(context_.document.validSpec(), *part_->link);
}

bool PartEditor::canReset() const {
    if (context_.isLive()) {
        const auto target = liveTarget(part_->link ? PartSetting::Bandwidth : PartSetting::Speed);
        if (target && slowdowns_.factorOf(*target) != 1) return true;
    }
    RunSpec spec = context_.document.validSpec();
    part_->resetIn(spec);
    return spec != context_.document.validSpec();
}

QString PartEditor::noteText() const {
    const RunSpec& spec = context_.document.validSpec();
    const bool ofWorker = part_->kind == Part::Kind::Worker;
    if (liveTarget(PartSetting::Speed) && ofWorker)
        return workersCanChange(context_.store.spec())
                   ? tr("A lower speed applies to this run.")
                   : tr("A lower speed applies to this run. Kill cannot be undone.");
    if (ofWorker && faults_.canStartAgain()) return faults_.whyNothing() + u'.';
    if (liveTarget(PartSetting::Bandwidth))
        return tr("A lower bandwidth applies to this run, other changes to the next. A cut ends by itself.");
    if (QString why = part_->whyFixed(spec); !why.isEmpty()) return why;
    QStringList sentences;
    if (const QString why = faults_.whyNothing(); !why.isEmpty()) sentences << why + '.';
    if (context_.controller.busy()) sentences << tr("These values apply to the next run.");
    if (!context_.controller.busy() || !part_->hasOwner()) sentences << scopeOfPart(*part_, spec);
    if (!popover_.slider(PartSetting::Bandwidth).isHidden()) sentences << linkAdjustmentIn(spec);
    for (const FaultSpec& fault : spec.faults)
        if (part_->isStruckBy(fault) && fault.atStep > 0 && sentences.size() < 4)
            sentences << (clientsOf(spec) ? tr("After round %1: %2.") : tr("After step %1: %2."))
                             .arg(*fault.atStep)
                             .arg(faultBadge(fault.kind, fault.factor));
    sentences.removeAll(QString());
    return sentences.join(' ');
}

void PartEditor::refresh() {
    // Nothing may move under the mouse.
    if (!part_ || popover_.isDragging()) return;
    sawRun_ = sawRun_ || context_.isLive();
    const std::optional<QString> name = part_->nameIn(context_.document.validSpec());
    if (name) part_->title = name->isEmpty() ? tr("Worker %1").arg(part_->worker) : *name;
    popover_.setTitle(part_->title, name);
    for (const PartSetting quantity : Popover::kQuantities) showSlider(quantity);
    showActions();
    const QString measured = part_->measured
                                 ? tr("Measured: %1. ").arg(QString::fromStdString(part_->measured->text()))
                                 : QString();
    const RunStore& store = context_.store;
    const bool isRunning = context_.isLive() && part_->kind == Part::Kind::Worker && !part_->hasClients;
    const int id = isRunning ? store.places().processAt(part_->worker, store.duration()) : 0;
    const QString process = id > 0 ? tr("Process id %1. ").arg(id) : QString();
    popover_.setNote((process + measured + noteText()).trimmed());
    Q_EMIT refreshed();
}

bool PartEditor::hasSlider(PartSetting quantity) const {
    const RunSpec& spec = context_.document.validSpec();
    if (quantity == PartSetting::Medium || quantity == PartSetting::Download)
        return part_->site && part_->isInMap;
    if (quantity == PartSetting::SiteRounds)
        return part_->kind == Part::Kind::ServerLink && traitsOf(spec).trainsLocally() &&
               !spec.cluster.sites.empty();
    const bool ofClients =
        part_->kind == Part::Kind::Client || part_->kind == Part::Kind::AllClients || part_->hasClients;
    if (ofClients && !part_->whyFixed(spec).isEmpty()) return false;
    const bool ofWorker = part_->kind == Part::Kind::Worker;
    // A compact popover leaves more of the picture visible. In Network, the worker's links have their own.
    const bool compact = ofWorker && (popover_.theme().sparse || sawRun_);
    if (quantity == PartSetting::Speed)
        return (ofWorker && !faults_.canStartAgain()) || part_->kind == Part::Kind::Client;
    if (quantity == PartSetting::Memory)
        return ofWorker && !ofClients && ((!compact && !part_->isInMap) || (hasCapacity(spec) && !sawRun_));
    const bool showsLink = !compact || (part_->isInMap && !sawRun_ && quantity == PartSetting::Bandwidth);
    return spec.workers + serversOf(spec) > 1 && showsLink && !traitsOf(spec).represented;
}

void PartEditor::showSlider(PartSetting quantity) {
    const RunSpec& spec = context_.document.validSpec();
    const QString why = liveTarget(quantity) ? QString() : part_->whyFixed(spec);
    ValueSlider& slider = popover_.slider(quantity);
    slider.setVisible(hasSlider(quantity));
    if (quantity == PartSetting::Bandwidth)
        slider.setLabel(part_->site && part_->isInMap ? tr("Uplink") : tr("Bandwidth"));
    slider.setEnabled(why.isEmpty());
    slider.setToolTip(why);
    if (slider.field().isModified() && slider.field().hasFocus()) return;
    slider.setScale(inspectorScale(quantity, spec));
    slider.setValue(valueOf(quantity));
}

void PartEditor::showFault(Action action, bool visible, const std::vector<FaultChoice>& choices) {
    const FaultChoice* choice = choiceForAction(choices, action);
    if (!choice || !visible) return popover_.showAction(action, false, false, {});
    if (!choice->possible) return popover_.showAction(action, true, false, choice->tip);
    if (context_.isLive()) return popover_.showAction(action, true, true, choice->text + '\n' + choice->tip);
    if (std::ranges::any_of(context_.document.validSpec().faults, [&](const FaultSpec& fault) {
            return part_->isStruckBy(fault) && fault.kind == choice->fault.kind &&
                   fault.atStep == choice->fault.atStep;
        }))
        return popover_.showAction(action, true, false,
                                   tr("This fault is already planned. Reset removes it"));
    popover_.showAction(
        action, true, true,
        (clientsOf(context_.document.validSpec()) ? tr("%1, after round %2 of the next run\n%3")
                                                  : tr("%1, after step %2 of the next run\n%3"))
            .arg(choice->text)
            .arg(*choice->fault.atStep)
            .arg(choice->tip));
}

void PartEditor::showActions() {
    const RunSpec& spec = context_.document.validSpec();
    const bool ofWorker = part_->kind == Part::Kind::Worker;
    const std::vector<FaultChoice> choices = faults_.choices();
    const bool hasLeft = ofWorker && faults_.canStartAgain();
    // The faults of a federated run strike clients, which are not the Map's machines.
    const bool canFail = (ofWorker && !hasLeft && !part_->hasClients) || part_->kind == Part::Kind::Client;
    popover_.showAction(Action::StartAgain, hasLeft, true,
                        tr("It joins the run again, with the weights that the others have by then"));
    showFault(Action::Pause, canFail, choices);
    showFault(Action::Kill, canFail, choices);
    showFault(Action::Cut, part_->link && part_->kind != Part::Kind::ServerLink, choices);
    // The title names a worker's whole link, but a cut concerns only the selected pair.
    if (const auto link = part_->link) {
        const RankNames names = context_.isLive() ? RankNames::of(context_.store) : RankNames::of(spec);
        popover_.button(Action::Cut)
            .setText(tr("Cut %1–%2").arg(rankNumber(link->from, names), rankNumber(link->to, names)));
    }
    popover_.showAction(Action::RemoveSite, part_->site && part_->isInMap,
                        part_->whyFixed(spec).isEmpty() && !context_.isLive(),
                        tr("Its machines return to the switch"));
    popover_.showAction(Action::RemoveEdge, isGossipEdge(), true, tr("Remove this edge from the graph"));
    popover_.showAction(Action::Devices,
                        part_->kind == Part::Kind::Client || part_->kind == Part::Kind::AllClients, true,
                        tr("Give the clients different speeds, links and dropout rates"));
    const QString why = spec.workers == 1 ? tr("A run needs at least one worker") : part_->whyFixed(spec);
    popover_.showAction(Action::RemoveWorker, ofWorker && !context_.isLive() && !part_->hasClients,
                        why.isEmpty(), why.isEmpty() ? tr("Remove this worker from the settings") : why);
    popover_.showAction(Action::Reset, (part_->hasOwner() && part_->kind != Part::Kind::Client) || canReset(),
                        canReset(), tr("Restore the cluster's values and remove planned faults"));
}

void PartEditor::changeSettings(PartSetting quantity, double value) {
    if (!beforeDrag_) beforeDrag_ = context_.document.validSpec();
    RunSpec next = *beforeDrag_;
    if (value != part_->valueIn(next, quantity)) part_->setIn(next, quantity, value);
    context_.document.changeTo(next, part_->pathIn(*beforeDrag_, quantity), true);
}

void PartEditor::changeRun(PartSetting quantity, double value) {
    constexpr double kMaxFactor = 1e6;
    const RunSpec& spec = context_.document.validSpec();
    const LiveSlowdowns::Target target = *liveTarget(quantity);
    const double nominal = nominalInRun(quantity), planned = part_->valueIn(spec, quantity);
    const double factor = std::clamp(nominal / value, 1.0, kMaxFactor), next = std::max(value, nominal);
    // A run cannot be sped up, so a higher value goes to the settings.
    const bool changesSettings = part_->whyFixed(spec).isEmpty() && next != std::max(planned, nominal);
    const std::vector<LiveSlowdowns::Target> targets = liveTargets(quantity);
    const bool changesSeveral =
        factor != slowdowns_.factorOf(target) && (changesSettings || targets.size() > 1);
    if (changesSeveral) context_.document.undoStack().beginMacro(tr("change of speed"));
    for (const LiveSlowdowns::Target one : targets) slowdowns_.set(one, factor);
    if (changesSettings) changeSettings(quantity, next);
    if (changesSeveral) context_.document.undoStack().endMacro();
    if (value > nominal && changesSettings)
        showToast(*this, tr("A run cannot be sped up, so this value applies to the next run."));
}

void PartEditor::onEdited(PartSetting quantity, double value) {
    if (!part_) return;
    if (liveTarget(quantity))
        draggedTo_ = value;
    else if (part_->whyFixed(context_.document.validSpec()).isEmpty())
        changeSettings(quantity, value);
}

void PartEditor::onFinished(PartSetting quantity) {
    if (!part_) return;
    if (const auto value = std::exchange(draggedTo_, std::nullopt)) {
        if (liveTarget(quantity))
            changeRun(quantity, *value);
        else
            onEdited(quantity, *value);  // the run ended during the drag
    }
    beforeDrag_.reset();
    context_.document.endTyping();
    refresh();
}

void PartEditor::reset() {
    context_.document.undoStack().beginMacro(tr("reset"));
    for (const LiveSlowdowns::Target target :
         liveTargets(part_->link ? PartSetting::Bandwidth : PartSetting::Speed))
        slowdowns_.set(target, 1);
    context_.document.modify("cluster.overrides", [this](RunSpec& spec) { part_->resetIn(spec); });
    context_.document.undoStack().endMacro();
}

void PartEditor::rename(const QString& name) {
    RunSpec next = context_.document.validSpec();
    if (!part_ || part_->nameIn(next).value_or(name) == name) return;
    const QString whyNot = part_->renameIn(next, name);
    if (whyNot.isEmpty())
        context_.document.changeTo(next, part_->site ? "cluster.sites" : "cluster.overrides");
    else
        showToast(*this, whyNot);
    refresh();
}

void PartEditor::perform(Action action) {
    if (!part_) return;
    const Part part = *part_;
    switch (action) {
        case Action::Reset:
            return reset();
        case Action::StartAgain:
            faults_.startAgain();
            Q_EMIT finished();
            return;
        case Action::RemoveEdge:
            Q_EMIT finished();
            return setGossipEdge(context_.document, *part.link, false);
        case Action::RemoveWorker:
            Q_EMIT finished();
            return context_.document.removeWorker(part.worker);
        case Action::RemoveSite:
            Q_EMIT finished();
            return removeSite(context_.document, static_cast<int>(part.site.value_or(0)));
        case Action::Devices:
            Q_EMIT finished();
            Q_EMIT settingWanted(QStringLiteral("cluster.devices"));
            return;
        default:
            const std::vector<FaultChoice> choices = faults_.choices();
            if (const FaultChoice* choice = choiceForAction(choices, action)) faults_.apply(*choice);
            if (action == Action::Kill) Q_EMIT finished();
    }
}

}  // namespace rondo::ui

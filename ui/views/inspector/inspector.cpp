#include "ui/views/inspector/inspector.h"

#include <QKeyEvent>
#include <QMenu>

#include "ui/kit/themed.h"
#include "ui/views/inspector/fault_actions.h"
#include "ui/views/inspector/part_editor.h"
#include "ui/views/inspector/structure_edits.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

/// The selected link and its ends matter most, then the other nodes, the links between them and the banner.
std::vector<Obstacle> obstaclesInPicture(const TopologyView& picture, std::optional<LinkId> selected) {
    constexpr int kSamples = 10;
    const DiagramLayout& layout = picture.diagram().layout();
    std::vector<Obstacle> obstacles{{QRect(0, 0, picture.width(), picture.height() / 5), 6}};
    QRectF all;
    for (const DiagramNode& node : layout.nodes) {
        all |= node.box;
        const bool isEnd = selected && (node.holds(selected->from) || node.holds(selected->to));
        obstacles.push_back({node.box.toRect(), isEnd ? 4.0 : 1.0});
    }
    obstacles.push_back({all.toRect(), 8});
    if (const DiagramLink* link = selected ? layout.linkOf(*selected) : nullptr)
        for (int i = 0; i <= kSamples; ++i)
            obstacles.push_back({boxAround(link->at(1.0 * i / kSamples), 6, 6).toRect(), 1});
    return obstacles;
}

}  // namespace

Inspector::Inspector(const EditContext& context, TopologyView& picture, TimelineView& timeline)
    : QObject(&picture),
      context_(context),
      picture_(picture),
      faults_(new FaultActions(context, this)),
      popover_(new Popover(&picture)),
      editor_(new PartEditor(context, *faults_, *popover_, this)) {
    const auto serveMenu = [this]<class View>(View& view) {
        connect(&view, &View::menuWanted, this, [this, &view](QPoint at) { openMenu(view, at); });
    };
    serveMenu(picture);
    serveMenu(timeline);
    connect(faults_, &FaultActions::added, this, &Inspector::settingWanted);
    connect(editor_, &PartEditor::settingWanted, this, &Inspector::settingWanted);

    picture_.installEventFilter(this);
    connect(&picture_, &TopologyView::inspectWanted, this, &Inspector::open);
    connect(&picture_, &TopologyView::layoutChanged, this, [this] { place(true); });
    connect(editor_, &PartEditor::refreshed, this, [this] { place(true); });
    connect(editor_, &PartEditor::finished, this, [this] {
        close();
        context_.focus.clear();
    });
    connect(popover_, &Popover::closeWanted, this, &Inspector::close);
    connect(&context_.focus, &Focus::selectionChanged, this, &Inspector::onSelectionChanged);
    connect(&context_.store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) close();
        if (changes.has<StepCompleted, ServingMeasured>()) showUtilisation();
    });
    connectStructureEdits();
    onThemeChange(picture_, this, [this] { editor_->refresh(); });
}

void Inspector::connectStructureEdits() {
    SettingsDocument* document = &context_.document;
    const auto workers = [document] { return static_cast<int>(document->validSpec().workers); };
    const auto offerWorkerButtons = [this, document, workers] {
        // With clients, the workers are only the cores that train them.
        const RunSpec& spec = document->validSpec();
        const bool editable = !clientsOf(spec) && traitsOf(spec).layout != RankLayout::Alone;
        picture_.setWorkerButtons(editable, editable && workers() > 1);
    };
    offerWorkerButtons();
    connect(document, &SettingsDocument::changed, this, offerWorkerButtons);
    const auto offerGrowth = [this] { picture_.setRunCanGrow(faults_->canAddWorker()); };
    connect(&context_.controller, &RunController::stateChanged, this, offerGrowth);
    connect(&context_.store, &RunStore::changed, this, offerGrowth);
    connect(&picture_, &TopologyView::addWorkerWanted, this, [this, document, workers] {
        if (faults_->canAddWorker())
            faults_->addWorker();
        else
            document->setWorkers(workers() + 1);
    });
    connect(&picture_, &TopologyView::removeWorkerWanted, this, [this, document, workers](int rank) {
        close();
        document->removeWorker(rank == kNone || rank >= workers() ? workers() - 1 : rank);
    });
    connect(&picture_, &TopologyView::linkDrawn, this, [=](int a, int b) {
        setGossipEdge(*document, {a, b}, true);
    });
    connect(&picture_, &TopologyView::linkRemoved, this, [=](int a, int b) {
        setGossipEdge(*document, {a, b}, false);
    });
    connect(&picture_, &TopologyView::boundaryMoved, this,
            [=](int boundary, int firstLayer) { moveStageBoundary(*document, boundary, firstLayer); });
}

Part Inspector::inspectedPart() const {
    RunSpec shown = picture_.showsRun() ? context_.store.spec() : context_.document.validSpec();
    const LinkCapacities& network = context_.store.capacities();
    const bool isMeasured = picture_.showsRun() && network.measured().hasLinks() && !clientsOf(shown);
    if (isMeasured) shown.cluster = network.cluster();
    Part part = inspectedLink_ ? Part::ofLink(shown, *inspectedLink_) : Part::ofRank(shown, *inspectedRank_);
    const int rank = inspectedRank_.value_or(part.worker);
    // Only the run knows the numbers and names of its workers.
    if (picture_.showsRun() && part.worker != kNone) {
        const RankNames names = RankNames::of(context_.store).ofClients();
        if (part.kind == Part::Kind::Worker || part.kind == Part::Kind::Clients)
            part.title = rankName(part.worker, names);
        if (part.kind == Part::Kind::WorkerLink)
            part.title = tr("Link of %1").arg(rankWord(part.worker, names));
    }
    if (const MeasuredMachine* machine = isMeasured ? network.machineOf(rank) : nullptr;
        machine && part.kind != Part::Kind::Uplink) {
        part.measured = *machine;
        if (part.kind != Part::Kind::Worker)
            part.title = linkName({.index = network.ownerOfLink(rank)}, context_.store);
    }
    return part;
}

void Inspector::open() {
    if ((!context_.focus.rank() && !context_.focus.link()) || isOutside(context_.store.spec())) return;
    inspectedRank_ = context_.focus.rank();
    inspectedLink_ = context_.focus.link();
    editor_->setPart(inspectedPart());
    popover_->show();
    popover_->raise();
    place(false);
    // After a click, the picture keeps the focus for its own keys.
    if (usesKeyboard_) popover_->focusFirstControl();
}

void Inspector::close() {
    if (popover_->isHidden()) return;
    // Leaving a field applies what was typed into it, which needs the part.
    if (popover_->isAncestorOf(popover_->window()->focusWidget())) picture_.setFocus();
    popover_->hide();
    editor_->setPart({});
}

void Inspector::onSelectionChanged() {
    if (context_.focus.rank() != inspectedRank_ || context_.focus.link() != inspectedLink_) close();
}

void Inspector::place(bool stay) {
    if (popover_->isHidden()) return;
    showUtilisation();
    if (popover_->isDragging()) return;
    const QRect subject = picture_.selectionRect();
    // An undo or another strategy may have removed the subject.
    if (stay && (subject.isEmpty() || inspectedPart().kind != editor_->part()->kind)) return close();
    popover_->placeBeside(subject, obstaclesInPicture(picture_, inspectedLink_), stay);
}

void Inspector::showUtilisation() {
    if (popover_->isHidden()) return;
    const std::optional<LinkId>& link = editor_->part()->link;
    popover_->setUtilisation(link ? picture_.utilisation(*link) : std::nullopt, !picture_.showsRun());
}

bool Inspector::eventFilter(QObject*, QEvent* event) {
    if (event->type() == QEvent::MouseButtonPress) usesKeyboard_ = false;
    if (event->type() != QEvent::KeyPress) return false;
    usesKeyboard_ = true;
    const int key = static_cast<QKeyEvent*>(event)->key();
    if (popover_->isHidden() || (key != Qt::Key_Escape && key != Qt::Key_Tab)) return false;
    key == Qt::Key_Escape ? close() : popover_->focusFirstControl();
    return true;
}

void Inspector::openMenu(QWidget& view, QPoint globalPlace) {
    if (isOutside(context_.store.spec())) return;
    QMenu menu(view.window());
    if (picture_.drawable()) addEdgeActions(menu);
    faults_->fill(menu);
    menu.addSeparator();
    menu.addActions(view.actions());
    if (!menu.isEmpty()) menu.exec(globalPlace);
}

void Inspector::addEdgeActions(QMenu& menu) {
    constexpr int kMaxListed = 64;
    if (const auto link = context_.focus.link()) {
        menu.addAction(tr("Remove this edge"), this, [this, edge = *link] {
            context_.focus.selectLink({});
            setGossipEdge(context_.document, edge, false);
        });
        return;
    }
    const RunSpec& spec = context_.document.validSpec();
    const auto rank = context_.focus.rank();
    const auto workers = static_cast<int>(spec.workers);
    if (!rank || workers > kMaxListed) return;
    QMenu* others = menu.addMenu(tr("Connect %1 to").arg(rankWord(*rank, workers)));
    for (int other = 0; other < workers; ++other) {
        const LinkId edge{*rank, other};
        if (other == *rank || hasGossipEdge(spec, edge)) continue;
        others->addAction(rankName(other, workers), this,
                          [this, edge] { setGossipEdge(context_.document, edge, true); });
    }
    others->setEnabled(!others->isEmpty());
}

}  // namespace rondo::ui

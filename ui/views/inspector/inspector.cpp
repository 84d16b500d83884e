#include "ui/views/inspector/inspector.h"

#include <QKeyEvent>
#include <QLineEdit>
#include <QMenu>

#include "ui/kit/themed.h"
#include "ui/views/inspector/fault_actions.h"
#include "ui/views/inspector/part_editor.h"
#include "ui/views/inspector/structure_edits.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/map_editor.h"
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
        picture_.mapEditor().selectSite({});
    });
    connect(popover_.data(), &Popover::closeWanted, this, &Inspector::close);
    connect(&context_.focus, &Focus::selectionChanged, this, &Inspector::onSelectionChanged);
    connect(&context_.store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) close();
        if (changes.has<StepCompleted, ServingMeasured>()) showUtilisation();
    });
    connectStructureEdits();
    connectMapEdits();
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

void Inspector::connectMapEdits() {
    MapEditor* map = &picture_.mapEditor();
    connect(map, &MapEditor::siteSelected, this, &Inspector::onSelectionChanged);
    connect(map, &MapEditor::changed, this, [this, map] {
        if (!map->feedback().isEmpty()) close();
    });
    connect(map, &MapEditor::siteRemovalWanted, this,
            [this](int site) { removeSite(context_.document, site); });
    connect(map, &MapEditor::moveWanted, this, [this, map](const SiteMove& move) {
        close();
        moveMachines(context_.document, move);
        if (move.site != SiteMove::kNewSite || !context_.document.problems().empty()) return;
        // The new site can be named at once.
        map->selectSite(static_cast<int>(context_.document.validSpec().cluster.sites.size()) - 1);
        open();
        if (popover_->isVisible()) popover_->focusFirstControl();
    });
}

Part Inspector::partInMap(const RunSpec& shown) const {
    if (inspectedSite_) return Part::ofSite(shown, *inspectedSite_);
    const MapModel& model = picture_.map()->model();
    const int seat = model.seatOf(inspectedRank_.value_or(0));
    if (model.isServer(seat)) return Part::ofServer(shown, seat);
    return {.worker = seat, .title = model.name(seat), .isInMap = true, .hasClients = model.hasClients()};
}

Part Inspector::inspectedPart() const {
    RunSpec shown = picture_.showsRun() ? context_.store.spec() : context_.document.validSpec();
    if (picture_.map() && (shown.runOn != RunOn::Lab || clientsOf(shown))) return partInMap(shown);
    const LinkCapacities& network = context_.store.capacities();
    const bool isMeasured = picture_.showsRun() && network.measured().hasLinks() && !clientsOf(shown);
    if (isMeasured) shown.cluster = network.cluster();
    Part part = inspectedLink_ ? Part::ofLink(shown, *inspectedLink_) : Part::ofRank(shown, *inspectedRank_);
    const int rank = inspectedRank_.value_or(part.worker);
    // Only the run knows the numbers and names of its workers.
    if (picture_.showsRun() && part.worker != kNone) {
        const RankNames names = RankNames::of(context_.store).ofClients();
        if (part.kind == Part::Kind::Worker || part.kind == Part::Kind::Client)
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
    inspectedSite_ = picture_.mapEditor().selectedSite();
    const RunSpec& shown = picture_.showsRun() ? context_.store.spec() : context_.document.validSpec();
    if (inspectedSite_ ? !canHaveSites(shown) : !context_.focus.rank() && !context_.focus.link()) return;
    if (isOutside(context_.store.spec()) && !picture_.map()) return;
    inspectsMap_ = picture_.map() != nullptr;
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
    if (!popover_ || popover_->isHidden()) return;
    // Leaving a field applies what was typed into it, which needs the part.
    if (popover_->isAncestorOf(popover_->window()->focusWidget())) picture_.setFocus();
    popover_->hide();
    editor_->setPart({});
}

void Inspector::onSelectionChanged() {
    if (context_.focus.rank() != inspectedRank_ || context_.focus.link() != inspectedLink_ ||
        picture_.mapEditor().selectedSite() != inspectedSite_)
        close();
}

void Inspector::place(bool stay) {
    if (popover_->isHidden()) return;
    if (inspectsMap_ != (picture_.map() != nullptr)) return close();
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
    std::optional<double> utilisation = link ? picture_.utilisation(*link) : std::nullopt;
    if (const MapDiagram* map = picture_.map();
        map && inspectedSite_ && *inspectedSite_ + 1 < std::ssize(map->model().sites()))
        utilisation = map->model().uplinkUtilisation(
            map->model().sites()[static_cast<std::size_t>(*inspectedSite_) + 1]);
    popover_->setUtilisation(utilisation, !picture_.showsRun());
}

bool Inspector::eventFilter(QObject*, QEvent* event) {
    if (event->type() == QEvent::MouseButtonPress) usesKeyboard_ = false;
    if (event->type() == QEvent::Hide && popover_ && popover_->parentWidget() != &picture_) close();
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
    const MapDiagram* map = &view == &picture_ ? picture_.map() : nullptr;
    if (map && picture_.mapEditor().canEdit() && context_.focus.rank()) addMoveActions(menu);
    if (!map || !map->model().hasClients() || map->model().seatsAreClients()) faults_->fill(menu);
    menu.addSeparator();
    menu.addActions(view.actions());
    if (!menu.isEmpty()) menu.exec(globalPlace);
}

void Inspector::addMoveActions(QMenu& menu) {
    QMenu* places = menu.addMenu(tr("Move to"));
    const auto add = [&](QString name, int site) {
        places->addAction(name.replace(u'&', QStringLiteral("&&")), this, [this, site] {
            MapEditor& map = picture_.mapEditor();
            Q_EMIT map.moveWanted(map.moveTo(site));
        });
    };
    for (const MapSite& site : picture_.map()->model().sites())
        add(site.index == kNone ? tr("The switch") : site.name, site.index);
    add(tr("A new site"), SiteMove::kNewSite);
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

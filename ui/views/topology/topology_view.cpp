#include "ui/views/topology/topology_view.h"

#include <QPushButton>
#include <QToolButton>
#include <algorithm>

#include "engine/lessons/views/network_targets.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/views/topology/diagram_painting.h"
#include "ui/views/topology/diagram_tips.h"
#include "ui/views/topology/map_editor.h"

namespace rondo::ui {

namespace {

constexpr int kMaxEditableGossipWorkers = 64;

QToolButton* workerCountButton(const QString& name, const QString& key, QWidget* parent) {
    auto* button = new QToolButton(parent);
    button->setAccessibleName(name);
    button->setToolTip(QStringLiteral("%1 (%2)").arg(name, key));
    button->setProperty("framed", true);
    button->setStyleSheet(QStringLiteral("QToolButton { padding: 0; }"));
    button->setFocusPolicy(Qt::NoFocus);  // the view has keys for both
    return button;
}

/// Diagrams measure their nodes in lines of text, so a larger font lets them fill a large view.
Theme zoomedToFill(Theme theme, QSize view) {
    constexpr int kWidthInEms = 62, kHeightInEms = 36;
    const int fitting = std::min(view.width() / kWidthInEms, view.height() / kHeightInEms);
    theme.fontPixels = std::clamp(fitting, theme.fontPixels, theme.fontPixels * 5 / 4);
    return theme;
}

}  // namespace

TopologyView::TopologyView(const RunStore& store, Focus& focus, QWidget* parent)
    : Themed(parent),
      store_(store),
      focus_(focus),
      feed_(store, focus),
      mapEditor_(std::make_unique<MapEditor>(feed_.scene(), focus)),
      removeWorker_(workerCountButton(tr("Remove a worker"), tr("−"), this)),
      addWorker_(workerCountButton(tr("Add a worker"), tr("+"), this)),
      addSite_(styledButton(tr("+ Site"), ButtonStyle::Secondary, this)) {
    addSite_->setAccessibleName(tr("Add a site"));
    addSite_->setToolTip(tr("Add a site (A), or drag machines onto this button"));
    addSite_->setStyleSheet(QStringLiteral("QPushButton { padding: 0 10px; min-height: 0; }"));
    addSite_->setFocusPolicy(Qt::NoFocus);
    connect(addSite_, &QPushButton::clicked, this, [this] {
        keepSection();
        Q_EMIT mapEditor_->moveWanted({.site = SiteMove::kNewSite});
    });
    connect(mapEditor_.get(), &MapEditor::inspectWanted, this, &TopologyView::inspectWanted);
    connect(mapEditor_.get(), &MapEditor::changed, this, [this] {
        addSite_->setDown(mapEditor_->pointsAtNewSite());
        describeForScreenReaders();
        update();
    });
    setFocusPolicy(Qt::StrongFocus);
    setMouseTracking(true);
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Topology: workers and links"));
    connect(addWorker_, &QToolButton::clicked, this, &TopologyView::addWorkerWanted);
    connect(removeWorker_, &QToolButton::clicked, this, [this] {
        const int rank = focus_.rank().value_or(kNone);
        Q_EMIT removeWorkerWanted(rank < scene().workers() ? rank : kNone);
    });
    connect(&feed_, &SceneFeed::subjectChanged, this, &TopologyView::rebuild);
    connect(&feed_, &SceneFeed::measured, this, &TopologyView::refresh);
    connect(&store_, &RunStore::changed, this, &TopologyView::onChanged);
    connect(&focus_, &Focus::cursorChanged, this, &TopologyView::refresh);
    connect(&focus_, &Focus::instantChanged, this, &TopologyView::onInstant);
    connect(&focus_, &Focus::selectionChanged, this, &TopologyView::refresh);
    connect(&focus_, &Focus::machinesChanged, this, &TopologyView::relayout);
    connect(&focus_, &Focus::liarsHiddenChanged, this, &TopologyView::relayout);
    replaceDiagram();
    applyTheme(*this);
}

TopologyView::~TopologyView() = default;

bool TopologyView::offersMap() const {
    return hasMap(scene().spec());
}

const MapDiagram* TopologyView::map() const {
    return dynamic_cast<const MapDiagram*>(diagram_.get());
}

bool TopologyView::wantsMap() const {
    constexpr int kMaxClassWithoutMap = 8;
    const RunSpec& spec = scene().spec();
    const bool isLargeClass = spec.runOn == RunOn::Lab && scene().workers() > kMaxClassWithoutMap;
    return offersMap() &&
           showsMap_.value_or(isLargeClass || (canHaveSites(spec) && !spec.cluster.sites.empty()));
}

void TopologyView::replaceDiagram() {
    const std::unique_ptr<Diagram> previous = std::move(diagram_);
    diagram_ = wantsMap() ? std::make_unique<MapDiagram>(scene()) : makeDiagram(scene());
    if (previous) diagram_->continueFrom(*previous);
    if (!map()) mapEditor_->setDiagram(nullptr);
}

void TopologyView::showSection(const QString& name) {
    if (name != u"map" && name != u"network") return;
    showsMap_ = name == u"map";
    if (wantsMap() == (map() != nullptr)) return;
    // The pictures of a federated run number their nodes differently.
    if (focus_.link() || clientsOf(scene().spec())) focus_.selectRank({});
    if (focus_.link()) focus_.selectLink({});
    rebuild();
}

void TopologyView::forgetSection() {
    showsMap_.reset();
    diagram_ = makeDiagram(scene());  // other settings do not continue the old layout
    rebuild();
}

void TopologyView::setGoals(const QStringList& goals) {
    hasRingGoal_ = goals.contains(u"ring_order");
    update();
}

QStringList TopologyView::note() const {
    if (QStringList feedback = mapEditor_->feedback(); !feedback.isEmpty() || !map() || !hasRingGoal_)
        return feedback;
    if (ringEntersEachSiteOnce(scene().spec()))
        return {tr("✓ Goal reached: the ring enters each site only once"), tr("✓ Goal reached")};
    return {tr("Goal: drag workers until the ring enters each site only once, with two workers in each"),
            tr("Goal: the ring enters each site of two workers only once"), tr("Goal: enter each site once")};
}

void TopologyView::themeChanged() {
    addWorker_->setIcon(icon(QStringLiteral("plus"), theme().text));
    removeWorker_->setIcon(icon(QStringLiteral("minus"), theme().text));
    relayout();
}

void TopologyView::setInvites(bool toRun) {
    if (std::exchange(invites_, toRun) != toRun) refresh();
}

void TopologyView::setPreview(const ResolvedRun& next) {
    feed_.setPreview(next);
    refresh();
}

void TopologyView::setShowsPredictions(bool on) {
    feed_.setShowsPredictions(on);
}

void TopologyView::setPaused(bool on) {
    if (std::exchange(paused_, on) == on) return;
    if (!on) selectedMessage_.reset();
    refresh();
}

void TopologyView::setWorkerButtons(bool canAdd, bool canRemove) {
    canAddWorker_ = canAdd;
    removeWorker_->setEnabled(canRemove);
    placeButtons();
    update();
}

void TopologyView::setRunCanGrow(bool can) {
    if (std::exchange(runCanGrow_, can) == can) return;
    placeButtons();
    refresh();
}

void TopologyView::mirror(const TopologyView& shown) {
    invites_ = false;
    showsMap_ = shown.map() != nullptr;
    feed_.mirror(shown.feed_);
    rebuild();
    selectedMessage_ = shown.selectedMessage_;
}

bool TopologyView::drawable() const {
    const RunSpec& spec = scene().spec();
    return scene().editable && !map() && traitsOf(spec).layout == RankLayout::Neighbours &&
           spec.workers > 1 && spec.workers <= kMaxEditableGossipWorkers;
}

DiagramBanner TopologyView::banner() const {
    DiagramBanner shown = DiagramBanner::of(scene(), feed_.verdict(), feed_.isPredicting());
    if (!invites_ || !scene().showsPredictions) shown.kind = VerdictKind::None;
    return shown;
}

QString TopologyView::bannerText() const {
    return banner().wordings.front();
}

std::optional<int> TopologyView::rankAt(QPointF point) const {
    const DiagramNode* node = shapes().nodeAt(point);
    return node ? std::optional(node->rank) : std::nullopt;
}

std::optional<QPoint> TopologyView::pointOf(int rank) const {
    const DiagramNode* node = shapes().nodeOf(rank);
    return node ? std::optional(node->box.center().toPoint()) : std::nullopt;
}

std::optional<QPoint> TopologyView::pointOf(LinkId link) const {
    const DiagramLink* line = shapes().linkOf(link);
    // Off the middle, where links often cross.
    return line ? std::optional(line->at(0.4).toPoint()) : std::nullopt;
}

QRect TopologyView::selectionRect() const {
    if (const MapDiagram* shown = map()) {
        const auto site = mapEditor_->selectedSite();
        if (const MapLayout::Box* box = site ? shown->map().boxOf(*site) : nullptr)
            return box->box.toAlignedRect();
        const DiagramNode* node =
            focus_.rank() ? shapes().nodeOf(shown->model().seatOf(*focus_.rank())) : nullptr;
        if (!node) return {};
        const auto seat = shown->map().seats.find(node->rank);
        return (seat == shown->map().seats.end() ? node->box : seat->second.cell).toAlignedRect();
    }
    if (const DiagramNode* node = focus_.rank() ? shapes().nodeOf(*focus_.rank()) : nullptr)
        return node->box.toAlignedRect();
    const auto point = focus_.link() ? pointOf(*focus_.link()) : std::nullopt;
    return point ? boxAround(*point, scene().unit(), scene().unit()).toAlignedRect() : QRect();
}

std::optional<double> TopologyView::utilisation(LinkId link) const {
    const DiagramLink* line = shapes().linkOf(link);
    return utilisationOf(scene(), line ? *line : DiagramLink{link});
}

void TopologyView::resizeEvent(QResizeEvent*) {
    relayout();
}

void TopologyView::rebuild() {
    selectedMessage_.reset();
    replaceDiagram();
    relayout();
    Q_EMIT sectionChanged();
}

TopologyView::LayoutInputs TopologyView::layoutInputs() const {
    const RankPlaces& places = scene().run().places();
    LayoutInputs inputs{
        scene().outliers(), {}, places.workers() + places.joined(), invites_ && feed_.showsSettings()};
    for (int rank = 0; scene().isRegrouped() && rank < scene().presentWorkers(); ++rank)
        inputs.workers.push_back(scene().placeOf(rank));
    return inputs;
}

void TopologyView::relayout() {
    feed_.scene().theme = zoomedToFill(theme(), size());
    laidOutFor_ = layoutInputs();
    feed_.scene().editable = laidOutFor_.editable;
    if (!drawable()) newEdge_.reset();
    frame_ = DiagramFrame::of(rect(), scene().theme, {diagram_->showsTimeSplit(), !compact_});
    placeTitle();
    diagram_->layOut(frame_.picture);
    mapEditor_->setDiagram(map());
    placeSiteButton();
    if (!heldHandle()) heldBoundary_.reset();
    background_ = {};
    placeButtons();
    describeForScreenReaders();
    update();
    Q_EMIT layoutChanged();
    Q_EMIT bannerChanged();
}

void TopologyView::refresh() {
    if (layoutInputs() != laidOutFor_ || diagram_->isOutdated()) relayout();
    describeForScreenReaders();
    update();
    Q_EMIT bannerChanged();
}

void TopologyView::setTitleWidget(QWidget& title) {
    title_ = &title;
    title.setParent(this);
    relayout();
}

void TopologyView::placeTitle() {
    if (!title_) return;
    QRect place = frame_.heading.toRect();
    place.setWidth(std::min(place.width(), theme().space(108)));
    title_->setGeometry(place);
    frame_.heading.setLeft(place.right());
}

void TopologyView::placeSiteButton() {
    const bool isShown = mapEditor_->canEdit() && !compact_;
    QRect place = frame_.heading.toRect();
    place.setLeft(place.right() + 1 - addSite_->sizeHint().width());
    addSite_->setGeometry(place);
    addSite_->setVisible(isShown);
    mapEditor_->setNewSiteArea(isShown ? place.adjusted(-6, -6, 6, 6) : QRect());
    if (isShown) frame_.heading.setRight(place.left() - theme().space(1));
}

void TopologyView::setCompact(bool on) {
    if (std::exchange(compact_, on) != on) relayout();
}

void TopologyView::placeButtons() {
    const QRect place = frame_.buttons.toRect();
    const int side = place.height();
    removeWorker_->setGeometry(place.left(), place.top(), side, side);
    addWorker_->setGeometry(place.right() + 1 - side, place.top(), side, side);
    addWorker_->setEnabled(canAddWorker_ || runCanGrow_);
    // Only a projector hides the form, whose slider does the same.
    const bool edits =
        theme().sparse && !runCanGrow_ && scene().editable && (canAddWorker_ || removeWorker_->isEnabled());
    for (QToolButton* button : {removeWorker_, addWorker_}) button->setIconSize(QSize(side, side) * 0.6);
    removeWorker_->setVisible(!compact_ && edits);
    addWorker_->setVisible(!compact_ && (edits || runCanGrow_));
}

void TopologyView::describeForScreenReaders() {
    QStringList lines{diagram_->title().value(0), bannerText()};
    if (const QStringList said = note(); !said.isEmpty()) lines << said.first();
    if (const DiagramHandle* handle = heldHandle())
        lines << handle->name;
    else if (const auto site = mapEditor_->selectedSite(); site && map())
        lines << map()->describeSite(map()->model().sites().at(static_cast<std::size_t>(*site) + 1));
    else if (const auto rank = focus_.rank(); rank && map())
        lines << (selectionRect().isEmpty() ? QString() : map()->describeSeat(map()->model().seatOf(*rank)));
    else if (const DiagramNode* node = focus_.rank() ? shapes().nodeOf(*focus_.rank()) : nullptr)
        lines << describeNode(scene(), *node);
    else if (const DiagramLink* link = focus_.link() ? shapes().linkOf(*focus_.link()) : nullptr)
        lines << describeLink(scene(), *link);
    lines << (map() ? tr("Arrow keys select a machine, S steps through the sites, and Enter opens the "
                         "selection's settings.")
                    : tr("Arrow keys select a worker, L steps through its links, and Enter opens the "
                         "selection's settings."));
    if (mapEditor_->canEdit())
        lines << tr(
            "A adds a site, and Delete removes it. Shift and an arrow key select more machines. G picks them "
            "up, the arrow keys choose a site, and Enter drops them.");
    lines << tr(
        "M steps through the messages in flight while the run is paused. Shift+F10 opens the context menu.");
    if (scene().editable) lines << tr("Plus and minus add and remove a worker.");
    if (drawable())
        lines << tr("E starts an edge at the selected worker, and Delete removes the selected edge.");
    if (scene().editable && !shapes().handles.empty())
        lines << tr("B picks a stage boundary, which the left and right arrow keys move.");
    if (const QString text = lines.join(QLatin1Char('\n')); text != accessibleDescription())
        setAccessibleDescription(text);
}

void TopologyView::onChanged(const RunStore::Changes& changes) {
    if (!scene().hasRun()) return;
    if (diagram_->follow(changes) || diagram_->isOutdated() || changes.has<ClassMeasured>()) relayout();
    if (changes.state || changes.has<FaultHappened, WorldChanged, LiarsDescribed>()) refresh();
    update(pictureRows());
}

void TopologyView::onInstant() {
    if (layoutInputs() != laidOutFor_ || diagram_->isOutdated()) relayout();
    update(pictureRows());
}

std::vector<std::pair<QPointF, Message>> TopologyView::messagesHeld() {
    std::vector<std::pair<QPointF, Message>> held;
    if (!scene().hasRun() || !(paused_ || focus_.cursor())) return held;
    for (const TravellingMessage& one : diagram_->travellingMessages())
        if (const auto point =
                diagram_->pointOn({one.message.from.value, one.message.to.value}, one.progress))
            held.emplace_back(*point, one.message);
    return held;
}

QString TopologyView::namedMessage() const {
    return selectedMessage_ ? messageWords(scene().resolved(), *selectedMessage_, scene().names())
                            : QString();
}

}  // namespace rondo::ui

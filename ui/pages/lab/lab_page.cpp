#include "ui/pages/lab/lab_page.h"

#include <QBoxLayout>
#include <QMenu>
#include <QSplitter>
#include <QTabBar>
#include <QToolButton>
#include <algorithm>
#include <utility>

#include "ui/kit/cards.h"
#include "ui/kit/controls.h"
#include "ui/kit/tab_stops.h"
#include "ui/pages/lab/view_switch.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/panels/derivation_card.h"
#include "ui/views/panels/metrics_card.h"
#include "ui/views/timeline/scrubber.h"

namespace rondo::ui {

namespace {

constexpr const char *kRightFractionKey = "lab/right", *kBottomFractionKey = "lab/bottom";

std::optional<double> secondFraction(const QSplitter& splitter) {
    const QList<int> sizes = splitter.sizes();
    if (sizes.contains(0)) return {};
    return static_cast<double>(sizes[1]) / (sizes[0] + sizes[1]);
}

QToolButton* linkToggle() {
    auto* button = new QToolButton;
    button->setProperty("kind", "link");
    button->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    button->setFocusPolicy(Qt::TabFocus);
    button->setCheckable(true);
    return button;
}

}  // namespace

LabPage::LabPage(const Parts& parts, Session& session)
    : parts_(parts),
      session_(session),
      switch_(new ViewSwitch(*parts.panels)),
      formShown_(tr("&Settings")),
      metricsShown_(tr("&Metrics")) {
    setObjectName(QStringLiteral("labPage"));
    makeCards();
    watchDoubleClicks();
    for (QAction* shown : {&formShown_, &metricsShown_}) {
        shown->setCheckable(true);
        shown->setChecked(true);
        connect(shown, &QAction::toggled, this, &LabPage::showCards);
    }
    for (QSplitter* splitter : {columns_, rows_})
        connect(splitter, &QSplitter::splitterMoved, this, &LabPage::onDragged);
    connect(parts_.panels, &PanelTabs::featureChanged, this, [this] {
        enlarge(narrates_ ? enlarged_ : std::nullopt);
        Q_EMIT rebuilt();
    });
    connect(parts_.panels, &PanelTabs::curvesWanted, this, [this] {
        if (isVisible() && !hasRoomForRightColumn()) parts_.panels->feature(QStringLiteral("curves"));
    });
    connect(parts_.panels->curves(), &QStackedWidget::currentChanged, this, &LabPage::showCards);
    connect(parts_.form, &SetupForm::rebuilt, this, &LabPage::rebuilt);
    connect(parts_.form, &SetupForm::pageChanged, this, &LabPage::onFormPage);
    connect(unfold_, &QToolButton::toggled, this, &LabPage::showCards);
    connect(parts_.panels, &PanelTabs::tabWanted, unfold_, [this] {
        unfold_->setChecked(true);
        unfoldedForRun_ = false;
    });
    connect(unfold_, &QToolButton::toggled, this, [this] { unfoldedForRun_ = false; });
    connect(why_, &QToolButton::toggled, this, &LabPage::showCards);
    connect(parts_.panels, &PanelTabs::curvesWanted, why_, [this] { why_->setChecked(false); });
    connect(parts_.derivation, &DerivationCard::changed, this, [this] {
        if (const bool hasRun = parts_.derivation->hasRun(); std::exchange(hadRun_, hasRun) != hasRun)
            why_->setChecked(false);
        showRightColumn(parts_.panels->featured().place == PanelPlace::Curves);
    });
}

void LabPage::makeCards() {
    formCard_ = cardAround("formCard", parts_.form);
    centreCard_ = cardAround("centreCard", parts_.panels->centre());
    sideCard_ = cardAround("sideCard", parts_.panels->curves());
    metricsCard_ = cardAround("metricsCard", parts_.metrics);
    samplesCard_ = cardAround("samplesCard", parts_.samples);
    bottomCard_ = cardAround("bottomCard", parts_.panels->tabs());
    derivationCard_ = cardAround("whyCard", parts_.derivation);
    why_ = linkToggle();
    why_->setObjectName(QStringLiteral("whyButton"));
    rightColumn_ = new QWidget;
    QBoxLayout* right = gaplessBox(QBoxLayout::TopToBottom, rightColumn_, kCardGap);
    right->addWidget(sideCard_, 1);
    right->addWidget(derivationCard_, 1);
    right->addWidget(metricsCard_);
    right->addWidget(samplesCard_);
    right->addWidget(why_, 0, Qt::AlignLeft);
    columns_ = splitterOf(Qt::Horizontal, centreCard_, rightColumn_);
    rows_ = splitterOf(Qt::Vertical, columns_, bottomCard_);
    // Explicit minimum sizes keep a card's contents from moving its neighbours.
    formCard_->setMinimumHeight(1);
    centreCard_->setMinimumSize(280, 200);
    sideCard_->setMinimumSize(1, 1);
    bottomCard_->setMinimumSize(400, 140);

    strip_ = new QWidget;
    strip_->setMinimumWidth(1);
    QBoxLayout* strip = gaplessBox(QBoxLayout::LeftToRight, strip_, kCardGap);
    strip->addWidget(switch_);
    strip->addWidget(parts_.hint, 1);

    unfold_ = linkToggle();
    unfold_->setText(tr("Timeline and details"));

    stage_ = new QVBoxLayout;
    stage_->setSpacing(kCardGap / 2);
    stage_->addWidget(strip_);
    stage_->addWidget(rows_, 1);
    stage_->addWidget(unfold_, 0, Qt::AlignLeft);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(kCardGap, kCardGap, kCardGap, kCardGap);
    row->setSpacing(kCardGap);
    row->addWidget(formCard_);
    row->addLayout(stage_, 1);
}

void LabPage::watchDoubleClicks() {
    parts_.panels->tabs()->tabBar()->installEventFilter(this);
    parts_.panels->table().front().widget->installEventFilter(this);
    for (QWidget* inner : parts_.panels->curves()->findChildren<QWidget*>()) inner->installEventFilter(this);
}

std::vector<QWidget*> LabPage::tabStops() const {
    std::vector<QWidget*> stops = parts_.form->tabOrder();
    if (arranged_.substitute) addTabStops(arranged_.substitute, stops);
    if (arranged_.cover) addTabStops(arranged_.cover, stops);
    for (QWidget* part : {strip_, centreCard_, rightColumn_}) addTabStops(part, stops);
    const QTabWidget* tabs = parts_.panels->tabs();
    stops.push_back(tabs->tabBar());
    addTabStops(tabs->cornerWidget(), stops);
    for (int i = 0; i < tabs->count(); ++i) addTabStops(tabs->widget(i), stops);
    stops.push_back(unfold_);
    return stops;
}

void LabPage::themeChanged() {
    rightColumn_->setMinimumSize(theme().space(theme().sparse ? 64 : 80), 200);
    showCards();
}

void LabPage::showUsualCards() {
    formShown_.setChecked(!theme().sparse || parts_.form->hasQuestion());
    metricsShown_.setChecked(!theme().sparse);
    showPredictions(true);
}

void LabPage::showFewerCards() {
    formShown_.setChecked(false);
    metricsShown_.setChecked(false);
    showPredictions(false);
}

void LabPage::onFormPage() {
    const bool hasQuestion = parts_.form->hasQuestion();
    if (std::exchange(hadQuestion_, hasQuestion) != hasQuestion && theme().sparse && predicts_)
        formShown_.setChecked(hasQuestion);
    showCards();
}

void LabPage::foldTabs() {
    unfold_->setChecked(false);
}

void LabPage::unfoldTabsForRun() {
    if (unfold_->isChecked()) return;
    unfold_->setChecked(true);
    unfoldedForRun_ = true;
}

void LabPage::foldTabsAfterRun() {
    const bool isInUse = bottomCard_->underMouse() || bottomCard_->isAncestorOf(focusWidget());
    if (std::exchange(unfoldedForRun_, false) && !isInUse) foldTabs();
}

void LabPage::showPredictions(bool on) {
    predicts_ = on;
    parts_.panels->setShowsPredictions(on);
    parts_.metrics->setShowsPredictions(on);
    showCards();
}

void LabPage::fillMenu(QMenu& menu) {
    menu.addActions({&formShown_, &metricsShown_});
}

void LabPage::restore() {
    const auto read = [this](const char* key, double& fraction) {
        if (const double stored = session_.text(key).toDouble(); stored > 0 && stored < 1) fraction = stored;
    };
    read(kRightFractionKey, usual_.right);
    read(kBottomFractionKey, usual_.bottom);
    sizeCards();
}

LabPage::Proportions& LabPage::proportions() {
    if (theme().sparse) return showsForm() ? projectedQuestion_ : projected_;
    if (!compact_) return usual_;
    return arranged_.widensCurves ? learningQuestion_ : question_;
}

void LabPage::onDragged() {
    Proportions& now = proportions();
    now = {secondFraction(*columns_).value_or(now.right), secondFraction(*rows_).value_or(now.bottom)};
    session_.keep(kRightFractionKey, usual_.right);
    session_.keep(kBottomFractionKey, usual_.bottom);
}

int LabPage::leftCardWidth() const {
    constexpr double kSourceFraction = 0.39;
    if (arranged_.isSource && (showsForm() || theme().sparse))
        return static_cast<int>(kSourceFraction * width());
    return showsForm() ? formCardWidth(*this, theme()) : 0;
}

void LabPage::arrange(const Arrangement& next) {
    if (next == arranged_) return;
    const Arrangement before = std::exchange(arranged_, next);
    if (before.cover && before.cover != next.cover) before.cover->hide();
    if (before.substitute && before.substitute != next.substitute) before.substitute->hide();
    parts_.form->setVisible(!next.substitute);
    if (next.substitute && next.substitute != before.substitute) {
        if (next.substitute->parentWidget() != formCard_) formCard_->layout()->addWidget(next.substitute);
        applyTheme(*next.substitute);
        next.substitute->show();
    }
    showCards();
    if (next.cover && stage_->indexOf(next.cover) < 0) stage_->addWidget(next.cover, 1);
    if (next.cover) next.cover->show();
    if (next.cover != before.cover) Q_EMIT watchedChanged(isVisible() && !next.cover);
    Q_EMIT rebuilt();
}

bool LabPage::hasRoomForRightColumn() const {
    return arranged_.hasCurves &&
           width() - leftCardWidth() >= 2 * rightColumn_->minimumWidth() + theme().space(24);
}

void LabPage::sizeCards() {
    formCard_->setFixedWidth(std::max(leftCardWidth(), formCardWidth(*this, theme())));
    setSecondFraction(*columns_, proportions().right);
    setSecondFraction(*rows_, proportions().bottom);
}

void LabPage::resizeEvent(QResizeEvent*) {
    showCards();
}

void LabPage::showEvent(QShowEvent* /*event*/) {
    Q_EMIT watchedChanged(!arranged_.cover);
}

void LabPage::hideEvent(QHideEvent* /*event*/) {
    Q_EMIT watchedChanged(false);
}

void LabPage::setShowsOtherRun(bool on) {
    if (std::exchange(showsOtherRun_, on) != on) showCards();
}

void LabPage::updateCompactness() {
    const bool compact =
        parts_.form->showsQuestion() && showsForm() && !arranged_.substitute && !showsOtherRun_;
    strip_->setFixedHeight(
        compact || (arranged_.substitute && parts_.panels->featured().place == PanelPlace::Lower)
            ? 2 * QFontMetrics(titleFont(theme())).lineSpacing() + theme().space(2)
            : hintRowHeight(theme()));
    if (std::exchange(compact_, compact) == compact) return;
    parts_.panels->setCompact(compact);
    parts_.scrubber->setCompact(compact);
    switch_->setCompact(compact);
    Q_EMIT compactChanged();
}

void LabPage::enlarge(std::optional<PanelPlace> place) {
    enlarged_ = place;
    showCards();
}

void LabPage::fillCards(bool curvesInCentre) {
    const auto fill = [](QWidget* card, QWidget* content) {
        if (content->parentWidget() == card) return;
        content->parentWidget()->layout()->removeWidget(content);
        card->layout()->addWidget(content);
        content->show();
    };
    fill(curvesInCentre ? sideCard_ : centreCard_, parts_.panels->centre());
    fill(curvesInCentre ? centreCard_ : sideCard_, parts_.panels->curves());
}

void LabPage::showCards() {
    using enum PanelPlace;
    const bool curvesInCentre = parts_.panels->featured().place == Curves;
    if (presents_) enlarged_ = curvesInCentre ? Curves : Picture;
    const std::optional<PanelPlace> alone = arranged_.fillsStage ? Picture : enlarged_;
    const auto allows = [alone](PanelPlace place) { return alone.value_or(place) == place; };
    updateCompactness();
    fillCards(curvesInCentre);
    strip_->setVisible(!arranged_.cover && !(narrates_ && presents_));
    rows_->setVisible(!arranged_.cover);
    const bool keepsForm = arranged_.cover ? arranged_.staysBesideCover
                                           : !enlarged_ || (presents_ && parts_.form->hasQuestion());
    formCard_->setVisible(keepsForm && leftCardWidth() > 0);
    centreCard_->setVisible(allows(curvesInCentre ? Curves : Picture));
    rightColumn_->setVisible(allows(curvesInCentre ? Picture : Curves) &&
                             (enlarged_ || hasRoomForRightColumn()));
    metricsCard_->setVisible(!enlarged_ && metricsShown_.isChecked() && !arranged_.substitute &&
                             !parts_.panels->showsTrainingCurves());
    showRightColumn(curvesInCentre);
    columns_->setVisible(alone != PanelPlace::Lower);
    const bool folds = compact_ && arranged_.foldsTabs && !alone;
    unfold_->setVisible(folds && !arranged_.cover);
    unfold_->setIcon(icon(QLatin1String(unfold_->isChecked() ? "down" : "right"), theme().accent));
    bottomCard_->setVisible(allows(PanelPlace::Lower) && (!folds || unfold_->isChecked()));
    showNarration(
        !arranged_.cover &&
        (presents_ || (enlarged_ == Picture && (narrates_ || parts_.panels->featured().place == Picture))));
    sizeCards();
}

/// Before a run, the curves are empty, and the derivation has their place.
void LabPage::showRightColumn(bool curvesInCentre) {
    const bool isOffered = predicts_ && arranged_.offersDerivation && !arranged_.substitute && !enlarged_ &&
                           !curvesInCentre && parts_.panels->showsTrainingCurves() &&
                           parts_.derivation->hasSubject();
    const bool derives = isOffered && (why_->isChecked() || !parts_.derivation->hasRun());
    sideCard_->setVisible(!derives);
    derivationCard_->setVisible(derives);
    samplesCard_->setVisible(!enlarged_ && compact_ && arranged_.showsSamples && !derives);
    why_->setVisible(isOffered && parts_.derivation->hasRun());
    why_->setText(derives ? tr("‹ Curves") : tr("Where the time goes ›"));
}

bool LabPage::showsDerivation() const {
    return why_->isChecked() && !derivationCard_->isHidden();
}

void LabPage::showDerivation() {
    why_->setChecked(true);
}

void LabPage::showNarration(bool on) {
    if (on && !narrationCard_) {
        narrationCard_ = cardAround("narrationCard", parts_.makeNarration());
        stage_->addWidget(narrationCard_);
    }
    if (narrationCard_) narrationCard_->setVisible(on);
}

void LabPage::setPresenting(bool on) {
    presents_ = on;
    if (on && parts_.form->hasQuestion()) {
        parts_.form->editDemo(false);
        showForm(true);
    }
    enlarge({});
    Q_EMIT presentingChanged(on);
}

void LabPage::setNarrating(bool on) {
    if (std::exchange(narrates_, on) != on) showCards();
}

bool LabPage::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::MouseButtonDblClick || !watched->isWidgetType()) return false;
    const auto* clicked = static_cast<QWidget*>(watched);
    const bool inCurves = parts_.panels->curves()->isAncestorOf(clicked);
    // A button or field keeps its own double click.
    if (inCurves && clicked->focusPolicy() & Qt::TabFocus && clicked->parent() != parts_.panels->curves())
        return false;
    const PanelPlace place = inCurves                                         ? PanelPlace::Curves
                             : parts_.panels->centre()->isAncestorOf(clicked) ? PanelPlace::Picture
                                                                              : PanelPlace::Lower;
    enlarge(enlarged_ ? std::nullopt : std::optional(place));
    return true;
}

}  // namespace rondo::ui

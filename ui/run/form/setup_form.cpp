#include "ui/run/form/setup_form.h"

#include <QApplication>
#include <QCursor>
#include <QKeyEvent>
#include <QLineEdit>
#include <QMenu>
#include <QPushButton>
#include <QScrollBar>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>
#include <utility>

#include "ui/kit/pending_layouts.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/front_page.h"
#include "ui/run/form/layer_list.h"
#include "ui/run/form/offer_bar.h"
#include "ui/run/form/page_header.h"
#include "ui/run/form/question_page.h"
#include "ui/run/form/settings_page.h"
#include "ui/run/form/strategy_tiles.h"
#include "ui/run/form/table_sheet.h"
#include "ui/run/settings/demo_edits.h"
#include "ui/run/settings/setting_labels.h"

namespace rondo::ui {

namespace {

/// True for the paths that the strategy tiles stand for.
bool isStrategyChoice(const QString& path) {
    return path == QLatin1String("algorithm") || path == QLatin1String("task") ||
           path == QLatin1String("serving");
}

}  // namespace

SetupForm::SetupForm(SettingsDocument& document, QWidget* parent)
    : Themed(parent), document_(document), header_(new PageHeader(this)), offer_(new OfferBar(this)) {
    setWidgetResizable(true);
    setFocusPolicy(Qt::NoFocus);  // Tab stops at the fields, which scroll themselves into sight
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setFrameShape(QFrame::NoFrame);
    setAccessibleName(tr("Run settings"));
    auto* stack = new QWidget(viewport());
    stack->setObjectName(QStringLiteral("setupPage"));
    auto* column = new QVBoxLayout(stack);
    column->setContentsMargins(0, 0, 0, 0);
    column->addWidget(front_ = new FrontPage(document, stack));
    column->addWidget(question_ = new QuestionPage(document, stack));
    question_->hide();
    setWidget(stack);
    header_->hide();
    auto* parking = new QWidget(this);  // until their pages are built
    parking->hide();
    stages_ = new StageTable(parking);
    preview_ = new DataPreviewBox(parking);
    connectAttachments();

    connect(front_, &FrontPage::sweepWanted, this, &SetupForm::sweepWanted);
    connect(front_, &FrontPage::sectionChosen, this, &SetupForm::enter);
    connect(front_, &FrontPage::questionWanted, this,
            [this] { hasQuestion_ ? showQuestion(true) : editDemo(true); });
    connect(question_, &QuestionPage::editingWanted, this, &SetupForm::editDemo);
    connect(question_, &QuestionPage::sweepWanted, this, &SetupForm::sweepWanted);
    connect(question_, &QuestionPage::allSettingsWanted, this, [this] { showQuestion(false); });
    connect(&offer_->button(), &QPushButton::clicked, &document_, &SettingsDocument::acceptOffer);
    connect(&header_->backButton(), &QToolButton::clicked, this, &SetupForm::goBack);
    connect(&header_->searchField(), &QLineEdit::textChanged, this, &SetupForm::search);
    connect(&document_, &SettingsDocument::changed, this, [this] { markFailure({}, {}); });
    connect(&document_, &SettingsDocument::changedAt, this, [this](const QString& path) {
        if (section_) reveal(path);  // the front page shows every change in its summaries
    });
    applyTheme(*this);
    refresh();
}

void SetupForm::connectAttachments() {
    connect(preview_, &DataPreviewBox::labelWanted, this, [this](const QString& column) {
        document_.change("data.label", boost::json::value(column.toStdString()), false);
    });
    connect(&preview_->table(), &ColumnTable::useChosen, this,
            [this](const DataSchema& schema, std::size_t column, ColumnUse use) {
                document_.modify(use == ColumnUse::Client ? "split" : "data",
                                 [&](RunSpec& spec) { setColumnUse(spec, schema, column, use); });
            });
    connect(preview_, &DataPreviewBox::sheetWanted, this,
            [this] { TableSheet::open(document_, *window(), tr("&Apply"), [] {}); });
    connect(preview_, &DataPreviewBox::resizing, this, &SetupForm::keepingRowInPlace);
    connect(stages_, &StageTable::cutWanted, this,
            [this](const RunSpec& spec) { document_.changeTo(spec, "algorithm.partition"); });
}

void SetupForm::themeChanged() {
    placeHeader();
}

QSize SetupForm::sizeHint() const {
    return {theme().space(68), theme().space(170)};
}

void SetupForm::markFailure(const std::string& path, const QString& words) {
    failure_ = {path, words.toStdString()};
    refresh();
}

void SetupForm::hideSection(const std::string& key) {
    if (std::exchange(hiddenGroup_, key) != key) refresh();
}

void SetupForm::refresh() {
    state_ = FormState(document_, hiddenGroup_, failure_);
    upToDate_.clear();
    keepingRowInPlace([this] {
        offer_->present(document_.offer());
        placeHeader();
        page(section_);
        preview_->present(document_.readable().spec().data, document_.readable().spec().images);
        preview_->setSaidElsewhere(inFormLabels(QString::fromStdString(failure_.what), failure_.where));
    });
    updateTabOrder();
}

SettingsPage* SetupForm::makePage(Section section) {
    auto* made = new SettingsPage(section, document_, widget());
    made->hide();
    applyTheme(*made);
    if (section == Section::Strategy)
        made->attach({{"algorithm.partition", "algorithm.split_points"}, stages_, stages_->tabOrder()});
    if (section == Section::Data)
        made->attach({{"data.random_flip", "data.path"}, preview_, {&preview_->table()}});
    if (section == Section::Model) {
        QPushButton* fromFile = styledButton(tr("From a PyTorch file…"), ButtonStyle::Secondary);
        connect(fromFile, &QPushButton::clicked, this, &SetupForm::modelFileWanted);
        made->attach({{"model.kind"}, fromFile, {fromFile}});
    }
    connect(made, &SettingsPage::itemAdded, this, &SetupForm::reveal);
    widget()->layout()->addWidget(made);
    return made;
}

FormPage& SetupForm::page(std::optional<Section> section) {
    FormPage* wanted = front_;
    if (asksQuestion_) wanted = question_;
    if (section) {
        SettingsPage*& built = pages_[static_cast<std::size_t>(*section)];
        if (!built) built = makePage(*section);
        wanted = built;
    }
    if (!upToDate_.insert(wanted).second) return *wanted;
    wanted->present(state_);
    if (section == Section::Strategy && !stages_->isHidden())
        stages_->present(document_.resolved(), document_.problems().empty());
    if (section == Section::Data)
        preview_->present(document_.readable().spec().data, document_.readable().spec().images);
    if (const SettingEditor* label = section == Section::Data ? wanted->editor("data.label") : nullptr)
        preview_->serve(static_cast<QLineEdit&>(*label->field()));
    return *wanted;
}

/// The front page has no room to explain a problem.
std::optional<Section> SetupForm::homeOf(const ShownRow& shown) {
    const Section own = sectionOf(shown.row.path);
    if (section_ == own || section_ == Section::All) return section_;
    return !shown.isWrong && page({}).editor(shown.row.path) ? std::nullopt : std::optional(own);
}

SettingEditor* SetupForm::editor(const std::string& path) {
    const ShownRow* shown = state_.find(path);
    return shown ? page(homeOf(*shown)).editor(path) : nullptr;
}

void SetupForm::setExample(const Preset& example, bool isReplaced) {
    const bool hadQuestion = std::exchange(hasQuestion_, example.isDemo());
    question_->setExample(example, isReplaced);
    front_->offerQuestion(hasQuestion_);
    state_ = FormState(document_, hiddenGroup_, failure_);
    upToDate_.clear();
    if (isReplaced || hadQuestion != hasQuestion_)
        turnTo(hasQuestion_ ? std::nullopt : section_, hasQuestion_);
    updateTabOrder();
    Q_EMIT pageChanged();
}

void SetupForm::editDemo(bool on) {
    Q_EMIT settingWanted();
    if (document_.demo().is_null()) setDemoKey(document_, "question", "");
    showQuestion(true);
    question_->setEditing(on);
    refresh();
    if (auto* fields = question_->findChild<DemoEditor*>(); fields && on) fields->focusQuestion();
}

void SetupForm::contextMenuEvent(QContextMenuEvent* event) {
    const ShownRow* shown = nullptr;
    for (QWidget* part = childAt(mapFromGlobal(event->globalPos())); part && !shown;
         part = part->parentWidget()) {
        if (const auto* one = qobject_cast<SettingEditor*>(part)) shown = state_.find(one->path());
        if (qobject_cast<StrategyTiles*>(part)) shown = state_.find("algorithm.kind");
    }
    if (!shown || !canBePinned(shown->row) || !shown->inactiveReason.isEmpty()) return;
    const std::vector<ExampleControl>& controls = document_.example().question.controls;
    const bool pins = controls.size() < kMaxDemoControls &&
                      std::ranges::count(controls, shown->row.path, &ExampleControl::path) == 0;
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    menu->addAction(pins ? tr("Pin as a control of the demo") : tr("Edit the demo's controls"), this,
                    [this, pins, row = shown->row] {
                        if (pins) pinControl(document_, row);
                        editDemo(true);
                    });
    menu->popup(event->globalPos());
}

void SetupForm::showQuestion(bool on) {
    turnTo({}, on && hasQuestion_);
}

void SetupForm::openSection(std::optional<Section> section) {
    turnTo(section, asksQuestion_);
}

void SetupForm::turnTo(std::optional<Section> section, bool asksQuestion) {
    FormPage& previous = page(section_);
    asksQuestion_ = asksQuestion;
    if (section == section_ && &page(section) == &previous) return;
    const bool hadFocus = isAncestorOf(QApplication::focusWidget());
    FormPage& next = page(section);
    const std::optional<Section> left = std::exchange(section_, section);
    if (section) header_->present(*section);
    if (section) header_->show();
    next.show();
    // The keyboard moves before its widget is hidden, or Qt would pass it on to another part of the window.
    if (hadFocus && section) header_->backButton().setFocus();
    if (hadFocus && !section)
        (asksQuestion ? question_->allSettingsRow() : front_->entryTo(left.value_or(Section::Strategy)))
            .setFocus();
    header_->setVisible(section.has_value());
    previous.hide();
    header_->searchField().clear();
    widget()->setMinimumHeight(0);
    placeHeader();
    finishPendingLayouts();
    verticalScrollBar()->setValue(0);
    updateTabOrder();
    Q_EMIT pageChanged();
}

void SetupForm::enter(Section section) {
    openSection(section);
    for (const ShownRow& shown : state_.rows)
        if (shown.isWrong && sectionOf(shown.row.path) == section)
            return goTo(QString::fromStdString(shown.row.path));
    if (section == Section::All) return header_->searchField().setFocus();
    if (sectionOf(suggestedPath_) == section) goTo(QString::fromStdString(suggestedPath_));
}

void SetupForm::goBack() {
    openSection({});
}

void SetupForm::showTop() {
    pointOut({});
    verticalScrollBar()->setValue(0);
}

void SetupForm::pointOut(const QString& path) {
    if (path == QLatin1String("data.path")) return goTo(path);
    openSection({});
    suggestedPath_ = path.toStdString();
    const ShownRow* shown = state_.nearest(suggestedPath_);
    front_->present(state_);
    const bool isBehind = shown && (shown->isWrong || !front_->editor(shown->row.path));
    front_->suggest(isBehind ? std::optional(sectionOf(shown->row.path)) : std::nullopt);
    front_->present(state_);
}

void SetupForm::search(const QString& query) {
    SettingsPage* all = pages_[static_cast<std::size_t>(Section::All)];
    all->setQuery(query);
    upToDate_.erase(all);
    page(section_);
    updateTabOrder();
}

void SetupForm::reveal(const QString& path) {
    if (isStrategyChoice(path) && section_ != Section::Strategy && section_ != Section::All)
        return showQuestion(false);
    const ShownRow* shown = state_.nearest(path.toStdString());
    if (!shown) return;
    openSection(homeOf(*shown));
    SettingEditor* found = page(section_).editor(shown->row.path);
    if (found->isHidden()) header_->searchField().clear();
    finishPendingLayouts();
    ensureWidgetVisible(found);
    if (found->layers()) found->layers()->reveal(path);
}

void SetupForm::goTo(const QString& path) {
    Q_EMIT settingWanted();
    reveal(path);
    const ShownRow* shown = state_.nearest(path.toStdString());
    const SettingEditor* found = shown ? page(section_).editor(shown->row.path) : nullptr;
    if (found && found->field()) found->field()->setFocus(Qt::OtherFocusReason);
}

void SetupForm::focusFirstProblem() {
    for (const Problem& problem : document_.problems())
        if (const ShownRow* shown = state_.nearest(problem.where))
            return goTo(QString::fromStdString(isWithin(problem.where, shown->row.path) ? problem.where
                                                                                        : shown->row.path));
    if (!state_.otherProblems.isEmpty()) openSection(Section::All);
}

void SetupForm::updateTabOrder() {
    std::vector<QWidget*> order = page(section_).tabOrder();
    if (section_ == Section::All) order.insert(order.begin(), &header_->searchField());
    if (section_) order.insert(order.begin(), &header_->backButton());
    if (offer_->button().isVisibleTo(this)) order.push_back(&offer_->button());
    if (order == tabOrder_) return;
    tabOrder_ = std::move(order);
    for (std::size_t i = 1; i < tabOrder_.size(); ++i) setTabOrder(tabOrder_[i - 1], tabOrder_[i]);
    Q_EMIT rebuilt();
}

void SetupForm::placeHeader() {
    const int height = section_ ? header_->sizeHint().height() : 0;
    const int foot = offer_->isHidden() ? 0 : offer_->heightForWidth(viewport()->width());
    if (const QMargins margins(0, height, 0, foot); viewportMargins() != margins) setViewportMargins(margins);
    offer_->setGeometry(0, this->height() - foot, viewport()->width(), foot);
    header_->setGeometry(0, 0, viewport()->width(), height);
}

void SetupForm::keepingRowInPlace(const std::function<void()>& change) {
    if (!section_ || !isVisible()) return change();
    const QPoint mouse = viewport()->mapFromGlobal(QCursor::pos());
    QPointer<SettingEditor> held;
    int top = 0;
    for (SettingEditor* one : pages_[static_cast<std::size_t>(*section_)]->editors()) {
        const QRect place(one->mapTo(viewport(), QPoint()), one->size());
        const QRect seen = place & viewport()->rect();
        if (one->isHidden() || seen.isEmpty()) continue;
        if (!seen.contains(mouse) && !one->isAncestorOf(QApplication::focusWidget())) continue;
        held = one;
        top = place.top();
        if (seen.contains(mouse)) break;
    }
    change();
    if (!held || held->isHidden()) return;
    finishPendingLayouts();
    scrollTo(verticalScrollBar()->value() + held->mapTo(viewport(), QPoint()).y() - top);
}

/// Also past the last row, by making the page longer until the mouse leaves the form.
void SetupForm::scrollTo(int y) {
    if (y > verticalScrollBar()->maximum()) {
        widget()->setMinimumHeight(viewport()->height() + y);
        finishPendingLayouts();
    }
    verticalScrollBar()->setValue(y);
}

void SetupForm::resizeEvent(QResizeEvent* event) {
    QScrollArea::resizeEvent(event);
    placeHeader();
}

void SetupForm::leaveEvent(QEvent* event) {
    QScrollArea::leaveEvent(event);
    widget()->setMinimumHeight(0);
}

void SetupForm::keyPressEvent(QKeyEvent* event) {
    if (section_ && (event->key() == Qt::Key_Escape || event->matches(QKeySequence::Back))) return goBack();
    QScrollArea::keyPressEvent(event);
}

}  // namespace rondo::ui

#include "ui/run/form/front_page.h"

#include <QCheckBox>
#include <QVBoxLayout>
#include <algorithm>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/overrides_line.h"
#include "ui/run/form/strategy_tiles.h"
#include "ui/run/form/summary_row.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

FrontPage::FrontPage(SettingsDocument& document, QWidget* parent)
    : FormPage(document, parent),
      upper_(new QVBoxLayout),
      tiles_(new StrategyTiles(this)),
      caption_(styledLabel({}, TextStyle::Caption, this)),
      question_(styledButton({}, ButtonStyle::Link, this)),
      overrides_(new OverridesLine(this)),
      unfold_(new SummaryRow(tr("More"), this)) {
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addLayout(upper_);
    addHeading(Section::Strategy);
    upper_->addWidget(tiles_);
    strategyArea_ = addControlArea();
    addHeading(Section::Cluster);
    clusterArea_ = addControlArea();
    caption_->setWordWrap(true);
    column->addStretch();
    for (const Section section : {Section::Data, Section::Model, Section::Optimiser, Section::Compression,
                                  Section::Faults, Section::Privacy, Section::All}) {
        auto* row = rows_[section] = new SummaryRow(sectionTitle(section), this);
        if (section == Section::All) column->addWidget(unfold_, 1);
        column->addWidget(row, 1);
        connect(row, &SummaryRow::clicked, this, [this, section] { Q_EMIT sectionChosen(section); });
    }
    connect(unfold_, &SummaryRow::clicked, this, [this] {
        isUnfolded_ = true;
        const std::vector<SummaryRow*> folded = std::exchange(folded_, {});
        for (SummaryRow* row : folded) row->show();
        if (!folded.empty()) folded.front()->setFocus();
        unfold_->hide();
    });
    question_->setFocusPolicy(Qt::TabFocus);
    offerQuestion(false);
    connect(question_, &QPushButton::clicked, this, &FrontPage::questionWanted);
    connect(tiles_, &StrategyTiles::chosen, &document, &SettingsDocument::chooseStrategy);
    connect(&overrides_->resetButton(), &QPushButton::clicked, &document, [&document] {
        document.modify("cluster.overrides", [](RunSpec& spec) {
            std::vector<WorkerOverride>& all = spec.cluster.overrides;
            std::erase_if(all, [](const WorkerOverride& own) { return own.name.empty(); });
            for (WorkerOverride& own : all) own = {.worker = own.worker, .name = own.name};
        });
    });
    connect(&overrides_->speedButton(), &QPushButton::clicked, &document,
            [&document] { document.choosePlace(RunOn::Processes, !isSlowed(document.readable().spec())); });
    connect(&overrides_->splitButton(), &QPushButton::clicked, &document, [&document] {
        const bool bySpeed = document.readable().spec().batchSplit == BatchSplit::Speed;
        document.change("batch_split", boost::json::value(bySpeed ? "equal" : "speed"), false);
    });
}

void FrontPage::addHeading(Section section) {
    QPushButton* link = links_[section] = styledButton(tr("Options"), ButtonStyle::Link, this);
    link->setFocusPolicy(Qt::TabFocus);
    link->setAccessibleName(tr("%1 options").arg(sectionTitle(section)));
    connect(link, &QPushButton::clicked, this, [this, section] { Q_EMIT sectionChosen(section); });
    auto* line = new QHBoxLayout;
    line->addWidget(styledLabel(sectionTitle(section), TextStyle::Section, this), 1);
    if (section == Section::Strategy) line->addWidget(question_);
    line->addWidget(link);
    upper_->addLayout(line);
}

void FrontPage::offerQuestion(bool on) {
    question_->setText(on ? tr("‹ Question") : tr("Make a demo"));
    question_->setAccessibleName(on ? tr("Back to the example's question") : question_->text());
    question_->setToolTip(on ? QString() : tr("Ask a question, and pin the settings that answer it"));
}

QVBoxLayout* FrontPage::addControlArea() {
    auto* area = new QWidget(this);
    auto* column = new QVBoxLayout(area);
    column->addStretch();
    upper_->addWidget(area);
    return column;
}

void FrontPage::themeChanged() {
    upper_->setContentsMargins(theme().space(3), theme().space(2), theme().space(3), theme().space(2));
    upper_->setSpacing(theme().space(1));
    for (QVBoxLayout* area : {strategyArea_, clusterArea_}) area->setSpacing(theme().space(1));
    strategyArea_->setContentsMargins(0, theme().space(1) / 2, 0, 0);
    sizeStrategyArea();
    clusterArea_->setContentsMargins(0, 0, 0, 0);
    clusterArea_->parentWidget()->setSizePolicy(QSizePolicy::Preferred, QSizePolicy::Fixed);
    for (SettingEditor* one : editors()) alignChoice(*one);
}

/// It has room for a choice and three more controls, so the rows below rarely move.
void FrontPage::sizeStrategyArea() {
    const auto isInside = [this](const SettingEditor* one) {
        return one->parentWidget() == strategyArea_->parentWidget();
    };
    const auto further = static_cast<int>(std::ranges::count_if(editors(), isInside)) - 4;
    strategyArea_->parentWidget()->setFixedHeight(theme().space(37 + 10 * std::max(0, further)));
}

/// Drop-downs and segments are equally high, so the sliders below stay in place from strategy to strategy.
void FrontPage::alignChoice(SettingEditor& editor) const {
    if (!editor.slider())
        editor.setFixedHeight(theme().space(qobject_cast<QCheckBox*>(editor.field()) ? 5 : 8));
}

std::vector<SettingEditor*> FrontPage::presentControls(const std::vector<KeyControl>& controls,
                                                       const FormState& state, QVBoxLayout& area,
                                                       QWidget* footer) {
    std::vector<SettingEditor*> shown;
    for (const KeyControl& control : controls) {
        const ShownRow* row = state.find(control.path);
        if (!row) continue;
        const QString label = tr(control.label);
        SettingEditor* one = editor(control.path);
        if (!one || one->accessibleName() != label || !one->fits(row->row)) {
            one = adopt(makeKeyEditor(row->row, label, area.parentWidget()));
            connect(one, &SettingEditor::sweepWanted, this, &FrontPage::sweepWanted);
            one->setAccessibleName(label);
            one->show();
        }
        one->present(*row);
        alignChoice(*one);
        shown.push_back(one);
    }
    std::vector<QWidget*> widgets(shown.begin(), shown.end());
    widgets.push_back(footer);
    arrange(area, widgets);
    return shown;
}

void FrontPage::present(const FormState& state) {
    const RunSpec& spec = document().readable().spec();
    tiles_->present(strategyOf(spec));
    std::vector<SettingEditor*> all = presentControls(keyControlsOf(spec), state, *strategyArea_, caption_);
    std::ranges::copy(presentControls(clusterControlsOf(spec), state, *clusterArea_, overrides_),
                      std::back_inserter(all));
    setEditors(std::move(all));
    sizeStrategyArea();
    clusterArea_->parentWidget()->updateGeometry();
    caption_->setText(strategyCaption(strategyOf(spec)));
    caption_->setVisible(!caption_->text().isEmpty());
    overrides_->present(spec);
    for (std::size_t i = 0; i < kSectionCount; ++i) presentEntry(static_cast<Section>(i), state);
    foldUnusedRows(spec, state.hidesAttack);
    clusterArea_->activate();
    layout()->activate();
}

void FrontPage::foldUnusedRows(const RunSpec& spec, bool hidesAttack) {
    const bool hasFaults =
        hidesAttack || !spec.faults.empty() || spec.attack.index() != 0 || spec.defence.index() != 0;
    QStringList names;
    folded_.clear();
    for (const auto& [section, isUsed] : {std::pair(Section::Compression, spec.compression.index() != 0),
                                          {Section::Faults, hasFaults},
                                          {Section::Privacy, spec.privacy.index() != 0}}) {
        SummaryRow* row = rows_.at(section);
        const bool isFolded =
            !isUnfolded_ && !isUsed && !row->hasFocus() && row->mark() == SummaryRow::Mark::None;
        row->setVisible(!isFolded);
        if (!isFolded) continue;
        folded_.push_back(row);
        const QString name = sectionTitle(section).section(u',', 0, 0);
        names << (names.isEmpty() ? name : name.toLower());
    }
    unfold_->setVisible(!folded_.empty());
    if (!names.isEmpty())
        unfold_->present({names.join(QStringLiteral(", ")), names.first() + u'…'}, SummaryRow::Mark::None);
}

void FrontPage::presentEntry(Section section, const FormState& state) {
    const ResolvedRun& run = document().readable();
    QStringList wrong = section == Section::All ? state.otherProblems : QStringList();
    for (const ShownRow& shown : state.rows)
        if (shown.isWrong && sectionOf(shown.row.path) == section)
            wrong << QString::fromStdString(shown.row.label);
    const QString count = countedText(wrong.size(), tr("1 error"), tr("%1 errors"));
    if (const auto link = links_.find(section); link != links_.end()) {
        link->second->setText(wrong.isEmpty() ? tr("Options") : count);
        link->second->setAccessibleDescription(wrong.join(QStringLiteral(", ")));
        restyle(*link->second, "mark",
                !wrong.isEmpty()        ? "problem"
                : suggested_ == section ? "suggested"
                                        : "");
        return;
    }
    using Mark = SummaryRow::Mark;
    SummaryRow& row = *rows_.at(section);
    row.setEnabled(section == Section::All ||
                   std::ranges::any_of(state.rows, [section](const ShownRow& shown) {
                       return sectionOf(shown.row.path) == section;
                   }));
    if (!wrong.isEmpty())
        row.present(section == Section::All ? QStringList{count}
                                            : QStringList{tr("Check “%1”").arg(wrong.front()), count},
                    Mark::Problem);
    else if (section == Section::Data && !run.data().shapeKnown)
        row.present({tr("Can't read the data"), tr("1 error")}, Mark::Problem);
    else
        row.present(sectionSummary(section, run, state.hidesAttack),
                    suggested_ == section ? Mark::Suggested : Mark::None);
}

QWidget& FrontPage::entryTo(Section section) const {
    if (links_.contains(section)) return *links_.at(section);
    return rows_.at(section)->isHidden() ? *unfold_ : *rows_.at(section);
}

std::vector<QWidget*> FrontPage::tabOrder() const {
    std::vector<QWidget*> order = tiles_->tabOrder();
    const auto addControlsOf = [&](const QVBoxLayout* area) {
        for (const SettingEditor* one : editors())
            if (one->parentWidget() == area->parentWidget())
                std::ranges::copy(one->tabOrder(), std::back_inserter(order));
    };
    order.insert(order.begin(), links_.at(Section::Strategy));
    order.insert(order.begin(), question_);
    addControlsOf(strategyArea_);
    order.push_back(links_.at(Section::Cluster));
    addControlsOf(clusterArea_);
    order.push_back(&overrides_->speedButton());
    order.push_back(&overrides_->splitButton());
    order.push_back(&overrides_->resetButton());
    for (const auto& [section, row] : rows_) {
        if (section == Section::All) order.push_back(unfold_);
        order.push_back(row);
    }
    return order;
}

}  // namespace rondo::ui

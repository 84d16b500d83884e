#include "ui/pages/home/search_results.h"

#include <QRegularExpression>
#include <QVBoxLayout>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/pages/home/card_contents.h"
#include "ui/pages/home/card_grid.h"
#include "ui/pages/home/chip_row.h"

namespace rondo::ui {

namespace {

constexpr int kMaxTermHits = 3, kMaxSectionHits = 3;

Glossary glossaryForSearch(const QString& resources) {
    auto glossary = Glossary::read((resources + QStringLiteral("/glossary.md")).toStdString());
    return glossary ? std::move(glossary).value() : Glossary();
}

/// No example has the user's own files, so a search for their format gets the way to open them. Otherwise
/// empty.
QString howToOpen(const QString& query) {
    static const QRegularExpression kData(QStringLiteral(
        R"(\b([ct]sv|arff|np[yz]|numpy|excel|xlsx|spreadsheets?|png|jpe?g|(own|my) (data|images?|files?)\w*)\b)")),
        kModel(QStringLiteral(R"(\b(nn\.module|(own|my|pytorch) model|torchvision)\b)"));
    if (query.toLower().contains(kModel))
        return SearchResults::tr("Start a new experiment, open Model, and click “From a PyTorch file…”.");
    if (!query.toLower().contains(kData)) return {};
    return SearchResults::tr(
        "Drop a CSV file, NumPy arrays or a folder of images on this window, or open them from the File "
        "menu. A folder with a table for each client starts federated learning.");
}

}  // namespace

SearchResults::SearchResults(const QString& resources, const std::vector<Preset>& presets,
                             const Course& course, QWidget* parent)
    : Themed(parent),
      index_(presets, course.lessons(), exercises_, glossaryForSearch(resources),
             manualSections(resources + QStringLiteral("/manual"))) {
    const QStringList queries{
        tr("All-reduce"), tr("Straggler"), tr("1F1B"),        tr("Tensor parallelism"),
        tr("FedAvg"),     tr("Non-IID"),   tr("Compression"), tr("Differential privacy")};
    heading_ = styledLabel({}, TextStyle::Heading, this);
    heading_->setWordWrap(true);
    advice_ = styledLabel({}, TextStyle::Body, this);
    advice_->setProperty("muted", true);
    advice_->setWordWrap(true);
    suggestions_ = new ChipRow(tr("Suggested searches"), queries, ChipRow::Kind::Actions, this);
    connect(suggestions_, &ChipRow::chosen, this,
            [this, queries](int index) { Q_EMIT querySuggested(queries[index]); });
    addHits(resources, presets, course);
    termsHeading_ = styledLabel(tr("Glossary"), TextStyle::Heading, this);
    terms_ = new CardGrid(tr("Matching glossary entries"), kMaxTermHits, this);
    for (int i = 0; i < kMaxTermHits; ++i) terms_->add({});
    connect(terms_, &CardGrid::chosen, this,
            [this](std::size_t index) { Q_EMIT termChosen(terms_->card(index).content().title); });
    sectionsHeading_ = styledLabel(tr("Manual"), TextStyle::Heading, this);
    sections_ = new CardGrid(tr("Matching sections of the manual"), kMaxSectionHits, this);
    for (int i = 0; i < kMaxSectionHits; ++i) sections_->add({});
    connect(sections_, &CardGrid::chosen, this, [this](std::size_t index) {
        Q_EMIT sectionChosen(foundSections_[index]->file, foundSections_[index]->heading);
    });

    auto* column = new QVBoxLayout(this);
    column->setContentsMargins({});
    for (QWidget* part : std::initializer_list<QWidget*>{heading_, advice_, suggestions_, hits_,
                                                         termsHeading_, terms_, sectionsHeading_, sections_})
        column->addWidget(part);
}

void SearchResults::addHits(const QString& resources, const std::vector<Preset>& presets,
                            const Course& course) {
    hits_ = new CardGrid(tr("Matching examples and lessons"), 5, this);
    for (const Preset& preset : presets) {
        Card& card = hits_->add(exampleContent(preset));
        card.setToolTip(plainTip(preset.hint));
        connect(&card, &Card::clicked, this, [this, preset] { Q_EMIT presetChosen(preset); });
    }
    for (std::size_t i = 0; i < course.lessons().size(); ++i)
        connect(&hits_->add(foundLessonContent(course, i, resources)), &Card::clicked, this,
                [this, file = course.lessons()[i].file] { Q_EMIT lessonChosen(file); });
    for (const Exercise& exercise : exercises_)
        connect(
            &hits_->add(
                {QString::fromStdString(exercise.title), tr("Programming exercise %1").arg(exercise.number),
                 [] { return std::optional(ThumbnailSubject{QStringLiteral("scripts/neighbours")}); }}),
            &Card::clicked, this,
            [this, name = QString::fromStdString(exercise.name)] { Q_EMIT exerciseChosen(name); });
}

void SearchResults::themeChanged() {
    layout()->setSpacing(theme().space(3));
    for (QLabel* heading : {termsHeading_, sectionsHeading_})
        heading->setContentsMargins(0, theme().space(3), 0, 0);
}

void SearchResults::setQuery(const QString& query) {
    constexpr int kMaxQuoted = 40;
    const auto [found, arePartial] = index_.find(query);
    const QString quoted = query.size() > kMaxQuoted ? query.left(kMaxQuoted) + QStringLiteral("…") : query;
    const QString heading = arePartial ? tr("Closest matches for “%1”") : tr("Examples and lessons for “%1”");
    heading_->setText((found.empty() ? tr("No example or lesson matches “%1”") : heading).arg(quoted));
    hits_->showOnly(found);
    hits_->setVisible(!found.empty());
    const QString howTo = howToOpen(query);
    if (found.empty() && !howTo.isEmpty()) heading_->setText(tr("Use your own files"));
    advice_->setText(howTo.isEmpty() ? tr("Check the spelling, use fewer words, or try one of these topics.")
                                     : howTo);
    advice_->setVisible(found.empty() || !howTo.isEmpty());
    suggestions_->setVisible(found.empty() && howTo.isEmpty());
    prefersTerm_ = arePartial && index_.isTerm(query);
    showTerms(query, arePartial);
    showSections(query);
}

void SearchResults::showSections(const QString& query) {
    foundSections_ = index_.findSections(query);
    std::vector<std::size_t> shown;
    for (const ManualSection* section : foundSections_) {
        if (shown.size() == kMaxSectionHits) break;
        const bool isPage = section->heading == section->page;
        sections_->card(shown.size())
            .setContent(
                {section->heading, isPage ? tr("A page of the manual") : tr("In “%1”").arg(section->page)});
        shown.push_back(shown.size());
    }
    sections_->showOnly(shown);
    sections_->setVisible(!shown.empty());
    sectionsHeading_->setVisible(!shown.empty());
}

void SearchResults::showTerms(const QString& query, bool inFull) {
    std::vector<std::size_t> shown;
    for (const GlossaryEntry* entry : index_.findTerms(query)) {
        if (shown.size() == kMaxTermHits) break;
        QString text = QString::fromStdString(inFull ? entry->text : entry->firstSentence());
        terms_->card(shown.size())
            .setContent({QString::fromStdString(entry->name), text.remove('*').remove('`').simplified()});
        shown.push_back(shown.size());
    }
    terms_->showOnly(shown);
    terms_->setVisible(!shown.empty());
    termsHeading_->setVisible(!shown.empty());
}

Card* SearchResults::bestHit() const {
    if (prefersTerm_) return terms_->first();
    for (const CardGrid* grid : {hits_, terms_, sections_})
        if (grid->first()) return grid->first();
    return nullptr;
}

}  // namespace rondo::ui

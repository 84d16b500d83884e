#include "ui/pages/home/home_page.h"

#include <QBoxLayout>
#include <QScrollBar>
#include <algorithm>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/pages/home/card_contents.h"
#include "ui/pages/home/card_grid.h"
#include "ui/pages/home/chip_row.h"
#include "ui/pages/home/hero.h"
#include "ui/pages/home/page_layout.h"
#include "ui/pages/home/search_results.h"

namespace rondo::ui {

namespace {

std::vector<Preset> examplesOnHome(const QString& resources) {
    std::vector<Preset> all{plannerEntry()};
    std::ranges::move(findPresets(resources + QStringLiteral("/runs")), std::back_inserter(all));
    std::ranges::move(findClusterExamples(resources), std::back_inserter(all));
    std::ranges::move(ownCodeExamples(resources), std::back_inserter(all));
    std::erase_if(all, [](const Preset& preset) { return !preset.partOf.isEmpty(); });
    return all;
}

}  // namespace

HomePage::HomePage(const QString& resources, ProgressOf progressOf, QWidget* parent)
    : Themed(parent),
      resources_(resources),
      presets_(examplesOnHome(resources)),
      course_(resources, std::move(progressOf)) {
    QVBoxLayout* body = makePageBody(*this, tr("Home"));
    overview_ = new QWidget(widget());
    body->addWidget(overview_);
    body->addStretch(1);
    auto* column = new QVBoxLayout(overview_);
    column->setContentsMargins({});
    addHero(*column);
    addExamples(*column);
    addCourse(*column);
    applyTheme(*this);
}

void HomePage::addHero(QVBoxLayout& column) {
    hero_ = new Hero(overview_);
    const auto first = std::ranges::find_if(presets_, [](const Preset& preset) {
        return preset.file.endsWith(QLatin1String("/first-run.json"));
    });
    hero_->mainAction().setEnabled(first != presets_.end());
    connect(hero_, &Hero::firstRunWanted, this, [this, first] { Q_EMIT firstRunWanted(*first); });
    connect(hero_, &Hero::newExperimentWanted, this, &HomePage::newExperimentWanted);
    connect(hero_, &Hero::newLectureWanted, this, &HomePage::newLectureWanted);
    connect(hero_, &Hero::plannerWanted, this, &HomePage::plannerWanted);
    connect(hero_, &Hero::jobsWanted, this, &HomePage::jobsWanted);
    connect(hero_, &Hero::classWanted, this, &HomePage::classWanted);
    connect(hero_, &Hero::recentChosen, this, &HomePage::recentChosen);
    column.addWidget(hero_);
}

QHBoxLayout* HomePage::addHeading(QVBoxLayout& column, const QString& text) {
    auto* row = new QHBoxLayout;
    row->addWidget(styledLabel(text, TextStyle::Heading, overview_), 0, Qt::AlignTop);
    column.addLayout(row);
    headings_.push_back(row);
    return row;
}

void HomePage::addCourse(QVBoxLayout& column) {
    QHBoxLayout* heading = addHeading(column, tr("Course"));
    heading->addWidget(styledLabel(course_.summary(), TextStyle::Caption, overview_), 1);
    QPushButton* all = styledButton(tr("All lessons ›"), ButtonStyle::Link, overview_);
    all->setAccessibleName(tr("All lessons"));
    connect(all, &QPushButton::clicked, this, &HomePage::courseWanted);
    heading->addWidget(all);

    lessons_ = new CardGrid(tr("Next lessons"), 5, overview_);
    for (std::size_t i = 0; i < course_.lessons().size(); ++i) lessons_->add(briefLessonContent(course_, i));
    connect(lessons_, &CardGrid::chosen, this,
            [this](std::size_t index) { Q_EMIT lessonChosen(course_.lessons()[index].file); });
    column.addWidget(lessons_);
}

void HomePage::addExamples(QVBoxLayout& column) {
    QStringList titles{tr("Featured")};
    for (const Topic& topic : presetTopics()) titles << topic.title;
    topics_ = new ChipRow(tr("Topic of the examples"), titles, ChipRow::Kind::Filter, overview_);
    connect(topics_, &ChipRow::chosen, this, &HomePage::showTopic);
    addHeading(column, tr("Examples"));
    column.addWidget(topics_);

    examples_ = new CardGrid(tr("Examples"), 5, overview_);
    for (const Preset& preset : presets_)
        examples_->add(exampleContent(preset)).setToolTip(plainTip(preset.hint));
    connect(examples_, &CardGrid::chosen, this, [this](std::size_t index) { choose(presets_[index]); });
    column.addWidget(examples_);
    showTopic(0);
}

void HomePage::choose(const Preset& preset) {
    if (preset.picture == kPlannerFeature)
        Q_EMIT plannerWanted();
    else if (preset.picture == kMachinesFeature)
        Q_EMIT classWanted();
    else
        Q_EMIT presetChosen(preset);
}

void HomePage::showTopic(int chip) {
    const QString topic = chip > 0 ? presetTopics()[static_cast<std::size_t>(chip - 1)].name : QString();
    std::vector<std::size_t> shown;
    for (std::size_t i = 0; i < presets_.size(); ++i)
        if (chip > 0 ? presets_[i].topic == topic : presets_[i].featured > 0) shown.push_back(i);
    if (chip == 0) std::ranges::sort(shown, {}, [this](std::size_t i) { return presets_[i].featured; });
    // A shorter list must not scroll the chips away from under the mouse.
    const int scrolled = verticalScrollBar()->value();
    widget()->setMinimumHeight(scrolled > 0 ? scrolled + viewport()->height() : 0);
    examples_->showOnly(shown);
}

void HomePage::themeChanged() {
    overview_->layout()->setSpacing(theme().space(2));
    for (QHBoxLayout* heading : headings_) {
        heading->setContentsMargins(0, theme().space(3), 0, 0);
        heading->setSpacing(theme().space(4));
    }
    fitPageBody(*this, theme());
}

void HomePage::setRecent(const QStringList& files) {
    hero_->setRecent(files);
}

void HomePage::makeResults() {
    std::vector<Preset> searched = presets_;
    searched.push_back(machinesEntry());
    results_ = new SearchResults(resources_, searched, course_, widget());
    applyTheme(*results_);
    connect(results_, &SearchResults::presetChosen, this, &HomePage::choose);
    connect(results_, &SearchResults::lessonChosen, this, &HomePage::lessonChosen);
    connect(results_, &SearchResults::exerciseChosen, this, &HomePage::exerciseChosen);
    connect(results_, &SearchResults::sectionChosen, this, &HomePage::sectionChosen);
    connect(results_, &SearchResults::termChosen, this, &HomePage::termChosen);
    connect(results_, &SearchResults::querySuggested, this, [this](const QString& query) {
        setSearch(query);
        focusFirst();
        Q_EMIT searchSuggested(query);
    });
    static_cast<QVBoxLayout*>(widget()->layout())->insertWidget(0, results_);
}

void HomePage::setSearch(const QString& query) {
    const QString words = query.simplified();
    if (!words.isEmpty()) {
        if (!results_) makeResults();
        results_->setQuery(words);
    }
    overview_->setVisible(words.isEmpty());
    if (results_) results_->setVisible(!words.isEmpty());
    widget()->setMinimumHeight(0);
    verticalScrollBar()->setValue(0);
}

Card* HomePage::bestHit() const {
    return overview_->isHidden() ? results_->bestHit() : nullptr;
}

bool HomePage::openFirstHit() {
    Card* hit = bestHit();
    if (hit) hit->click();
    return hit != nullptr;
}

void HomePage::focusFirst() {
    if (!overview_->isHidden()) return hero_->mainAction().setFocus();
    if (Card* hit = bestHit()) hit->setFocus();
}

void HomePage::showEvent(QShowEvent* event) {
    QScrollArea::showEvent(event);
    course_.refresh();
    for (std::size_t i = 0; i < course_.lessons().size(); ++i)
        lessons_->card(i).setContent(briefLessonContent(course_, i));
    lessons_->showRowAround(course_.next());
}

void HomePage::resizeEvent(QResizeEvent* event) {
    fitPageBody(*this, theme());
    QScrollArea::resizeEvent(event);
}

}  // namespace rondo::ui

#pragma once

#include <QScrollArea>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/pages/home/course.h"
#include "ui/run/settings/presets.h"

class QHBoxLayout;
class QVBoxLayout;

namespace rondo::ui {

class Card;
class CardGrid;
class ChipRow;
class Hero;
class SearchResults;

/// The first page: one main action, the next lessons of the course, and the examples by topic. While there is
/// a search query, it shows the matches instead.
class HomePage final : public Themed<QScrollArea> {
    Q_OBJECT
  public:
    /// `resources` is the folder that holds pages/course/, pages/runs/ and glossary.md. Progress is read
    /// whenever the page is shown.
    HomePage(const QString& resources, ProgressOf progressOf, QWidget* parent = nullptr);
    /// The files that the user opened, latest first.
    void setRecent(const QStringList& files);

    /// An empty query returns to the usual page.
    void setSearch(const QString& query);
    /// Chooses the best result of the search. Returns false if there is none.
    bool openFirstHit();
    /// Moves the keyboard focus to the best result or, without a query, to the main action.
    void focusFirst();

  Q_SIGNALS:
    /// The main action: open this example and start it.
    void firstRunWanted(const rondo::ui::Preset& preset);
    void newExperimentWanted();
    void newLectureWanted();
    void plannerWanted();
    void jobsWanted();
    void classWanted();
    void courseWanted();
    void presetChosen(const rondo::ui::Preset& preset);
    void lessonChosen(const QString& file);
    void recentChosen(const QString& file);
    /// A search result: open the glossary at the entry with this name.
    void termChosen(const QString& name);
    void exerciseChosen(const QString& name);
    /// A search result: open this page of the manual at this heading.
    void sectionChosen(const QString& file, const QString& heading);
    /// The user picked a suggested query, which the search field should show.
    void searchSuggested(const QString& query);

  protected:
    void themeChanged() override;
    void showEvent(QShowEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    void addHero(QVBoxLayout& column);
    QHBoxLayout* addHeading(QVBoxLayout& column, const QString& text);
    void addCourse(QVBoxLayout& column);
    void addExamples(QVBoxLayout& column);
    void showTopic(int chip);
    void choose(const Preset& preset);
    void makeResults();
    Card* bestHit() const;

    const QString resources_;
    const std::vector<Preset> presets_;
    Course course_;
    QWidget* overview_;
    Hero* hero_ = nullptr;
    std::vector<QHBoxLayout*> headings_;
    CardGrid* lessons_ = nullptr;
    ChipRow* topics_ = nullptr;
    CardGrid* examples_ = nullptr;
    SearchResults* results_ = nullptr;  ///< made for the first query
};

}  // namespace rondo::ui

#pragma once

#include <QWidget>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/pages/home/course.h"
#include "ui/pages/home/search_index.h"

class QLabel;

namespace rondo::ui {

class Card;
class CardGrid;
class ChipRow;

/// The examples, lessons, exercises, glossary entries and sections of the manual that match a query. If no
/// example, lesson or exercise matches, it says so and suggests other queries.
class SearchResults final : public Themed<QWidget> {
    Q_OBJECT
  public:
    SearchResults(const QString& resources, const std::vector<Preset>& presets, const Course& course,
                  QWidget* parent);
    void setQuery(const QString& query);
    /// Null if nothing matches.
    Card* bestHit() const;

  Q_SIGNALS:
    void presetChosen(const rondo::ui::Preset& preset);
    void lessonChosen(const QString& file);
    void exerciseChosen(const QString& name);
    void sectionChosen(const QString& file, const QString& heading);
    void termChosen(const QString& name);
    void querySuggested(const QString& query);

  private:
    void themeChanged() override;
    void addHits(const QString& resources, const std::vector<Preset>& presets, const Course& course);
    void showTerms(const QString& query, bool inFull);
    void showSections(const QString& query);

    const std::vector<Exercise> exercises_ = builtInExercises();
    const SearchIndex index_;
    QLabel* heading_;
    QLabel* advice_;
    ChipRow* suggestions_;
    CardGrid* hits_;
    QLabel* termsHeading_;
    CardGrid* terms_;
    QLabel* sectionsHeading_;
    CardGrid* sections_;
    std::vector<const ManualSection*> foundSections_;
    bool prefersTerm_ = false;  ///< the query is a glossary entry, and matches everything else only in part
};

}  // namespace rondo::ui

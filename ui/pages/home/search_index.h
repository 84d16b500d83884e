#pragma once

#include <QString>
#include <QStringList>
#include <vector>

#include "engine/lessons/glossary.h"
#include "engine/outside/exercise/exercise.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/run/settings/presets.h"

namespace rondo::ui {

struct ManualSection {
    QString file, page;  ///< the name and title of its page
    QString heading;     ///< the page's title for its beginning
};

/// The headings of all pages in the manual's folder.
std::vector<ManualSection> manualSections(const QString& folder);

/// Finds examples, lessons, exercises, glossary entries and sections of the manual by standard terms and
/// their synonyms. It ignores case, hyphens, plurals, words such as "and" and the difference between British
/// and American spelling, and accepts the beginning of a word. Items that match only the query's rarer words
/// follow those that match all of them.
class SearchIndex {
  public:
    SearchIndex(const std::vector<Preset>& presets, const std::vector<LessonEntry>& lessons,
                const std::vector<Exercise>& exercises, Glossary glossary, std::vector<ManualSection> manual);

    struct Matches {
        std::vector<std::size_t> indices;  ///< the best match comes first
        bool arePartial = false;           ///< no item matches the whole query
    };
    /// Indices count the presets, then the lessons, and then the exercises.
    Matches find(const QString& query) const;
    bool isTerm(const QString& query) const {
        return glossary_.find(query.trimmed().toStdString()) != nullptr;
    }
    /// The best match comes first.
    std::vector<const GlossaryEntry*> findTerms(const QString& query) const;
    std::vector<const ManualSection*> findSections(const QString& query) const;

  private:
    struct Item {
        /// Folded whole phrases, for exact matches.
        QString title;
        QStringList keywords;
        /// The folded words of the title, the keywords and all other text.
        QStringList titleWords, keyWords, otherWords;

        /// 0 if the item does not have the word.
        double pointsFor(const QString& word) const;
    };
    struct Score {
        bool isComplete = false;
        double points = 0;
        auto operator<=>(const Score&) const = default;  // NOLINT(modernize-use-nullptr): there is no pointer
    };
    static Item itemOf(const QString& title, const QStringList& keywords, const QString& text);
    /// Partial matches stand in for complete ones, or fill their list up to `filledTo`.
    static Matches rankedByScore(const std::vector<Score>& scores, std::ptrdiff_t filledTo = 0);
    std::vector<Score> scoresOf(const std::vector<Item>& items, const QString& query) const;
    double rarityOf(const QString& word) const;

    Glossary glossary_;
    std::vector<ManualSection> manual_;
    std::vector<Item> items_, terms_, sections_;
};

}  // namespace rondo::ui

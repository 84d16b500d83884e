#include "ui/pages/home/search_index.h"

#include <QDir>
#include <QFileInfo>
#include <QRegularExpression>
#include <algorithm>
#include <cmath>

namespace rondo::ui {

namespace {

QStringList searchWordsOf(const QString& text) {
    static const QRegularExpression kSeparators(QStringLiteral("[^\\p{L}\\p{N}]+"));
    QStringList words = text.toLower()
                            .replace('z', 's')
                            .replace(QLatin1String("our"), QLatin1String("or"))
                            .replace(QLatin1String("ence"), QLatin1String("ense"))
                            .split(kSeparators, Qt::SkipEmptyParts);
    for (QString& word : words)
        if (word.size() > 4 && word.endsWith('s')) word.chop(1);
    return words;
}

/// Also has each pair of neighbours as one word, so that "allreduce" finds "all-reduce".
QStringList indexedWordsOf(const QString& text) {
    QStringList words = searchWordsOf(text);
    const qsizetype count = words.size();
    for (qsizetype i = 0; i + 1 < count; ++i) words << words[i] + words[i + 1];
    return words;
}

/// An abbreviation such as DP is too short to be taken as the beginning of a word in a long text.
bool hasSearchWord(const QStringList& words, const QString& word, qsizetype minPrefix) {
    return std::ranges::any_of(words, [&](const QString& one) {
        return word.size() < minPrefix ? one == word : one.startsWith(word);
    });
}

QStringList withoutStopWords(const QStringList& words) {
    static const QStringList kStopWords = searchWordsOf(QStringLiteral(
        "a about an and are can do does for how i in is my of on or the to versus vs what when why with"));
    QStringList kept = words;
    kept.removeIf([](const QString& word) { return kStopWords.contains(word); });
    return kept.isEmpty() ? words : kept;
}

/// "profil" for "profiling", so that it finds "profiler". Empty if the word has no such ending.
QString stemOf(const QString& word) {
    static const QRegularExpression kEnding(QStringLiteral("^(.{5,}?)(ing|ation|ism|ity|ed|er)$"));
    return kEnding.match(word).captured(1);
}

}  // namespace

std::vector<ManualSection> manualSections(const QString& folder) {
    std::vector<ManualSection> sections;
    for (const QFileInfo& page : QDir(folder).entryInfoList({QStringLiteral("*.md")}, QDir::Files)) {
        QFile file(page.filePath());
        if (!file.open(QIODevice::ReadOnly)) continue;
        QString title;
        bool isCode = false;
        for (const QString& line : QString::fromUtf8(file.readAll()).split('\n')) {
            isCode ^= line.startsWith(QLatin1String("```"));
            if (isCode || !line.startsWith('#')) continue;
            const QString heading = line.section(' ', 1).remove('`');
            if (title.isEmpty()) title = heading;
            sections.push_back({page.fileName(), title, heading});
        }
    }
    return sections;
}

SearchIndex::SearchIndex(const std::vector<Preset>& presets, const std::vector<LessonEntry>& lessons,
                         const std::vector<Exercise>& exercises, Glossary glossary,
                         std::vector<ManualSection> manual)
    : glossary_(std::move(glossary)), manual_(std::move(manual)) {
    const std::vector<Topic> topics = presetTopics();
    for (const Preset& preset : presets) {
        const auto topic = std::ranges::find(topics, preset.topic, &Topic::name);
        const QString topicTitle = topic == topics.end() ? QString() : topic->title;
        const QStringList texts{QFileInfo(preset.file).baseName(),
                                QString::fromStdString(preset.question.text),
                                preset.subtitle,
                                topicTitle,
                                preset.hint,
                                preset.why};
        items_.push_back(itemOf(preset.title, preset.keywords, texts.join(' ')));
    }
    for (const LessonEntry& lesson : lessons) {
        QStringList taught, texts{QStringLiteral("lesson"), lesson.subtitle, lesson.learn};
        for (const GlossaryEntry& entry : glossary_.entries()) {
            if (entry.lesson != lesson.name.toStdString()) continue;
            taught << QString::fromStdString(entry.name);
            texts << QString::fromStdString(entry.text);
        }
        items_.push_back(itemOf(lesson.title, taught, texts.join(' ')));
    }
    // An exercise's title counts as a keyword, so that the example of the same name comes first.
    for (const Exercise& exercise : exercises)
        items_.push_back(
            itemOf({}, {QString::fromStdString(exercise.title), QStringLiteral("programming exercise")},
                   QString::fromStdString(exercise.summary)));
    for (const ManualSection& section : manual_)
        sections_.push_back(itemOf(section.heading, {}, section.page));
    for (const GlossaryEntry& entry : glossary_.entries())
        terms_.push_back(itemOf(QString::fromStdString(entry.name), {}, {}));
}

SearchIndex::Item SearchIndex::itemOf(const QString& title, const QStringList& keywords,
                                      const QString& text) {
    Item item{searchWordsOf(title).join(QString()), {}, indexedWordsOf(title), {}, indexedWordsOf(text)};
    for (const QString& keyword : keywords) {
        item.keywords << searchWordsOf(keyword).join(QString());
        item.keyWords << indexedWordsOf(keyword);
    }
    return item;
}

double SearchIndex::Item::pointsFor(const QString& word) const {
    const auto pointsOf = [this](const QString& beginning) {
        if (hasSearchWord(titleWords, beginning, 1)) return 12;
        if (hasSearchWord(keyWords, beginning, 3)) return 4;
        return hasSearchWord(otherWords, beginning, 4) ? 1 : 0;
    };
    const QString stem = stemOf(word);
    return std::max<double>(pointsOf(word), stem.isEmpty() ? 0 : pointsOf(stem) / 4.0);
}

/// The inverse document frequency among the examples, lessons and exercises.
double SearchIndex::rarityOf(const QString& word) const {
    const auto count =
        std::ranges::count_if(items_, [&](const Item& item) { return item.pointsFor(word) > 0; });
    return std::log(static_cast<double>(items_.size() + 2) / static_cast<double>(count + 1));
}

std::vector<SearchIndex::Score> SearchIndex::scoresOf(const std::vector<Item>& items,
                                                      const QString& query) const {
    constexpr double kMinMatched = 0.3;  // of the query's rarity
    constexpr qsizetype kMaxWords = 12;
    const QStringList all = searchWordsOf(query), words = withoutStopWords(all).mid(0, kMaxWords);
    if (words.isEmpty()) return std::vector<Score>(items.size());
    const QString phrase = all.join(QString());
    std::vector<double> rarities;
    double total = 0;
    for (const QString& word : words) total += rarities.emplace_back(rarityOf(word));

    std::vector<Score> scores;
    for (const Item& item : items) {
        Score score{.isComplete = true};
        double named = 0, weighted = 0;  // a partial match needs a whole word in the title or keywords
        for (qsizetype i = 0; i < words.size(); ++i) {
            const double points = item.pointsFor(words[i]), rarity = rarities[static_cast<std::size_t>(i)];
            score = {score.isComplete && points > 0, score.points + points};
            weighted += points * rarity;
            if (points > 1 && words[i].size() > 1) named += rarity;
        }
        if (!score.isComplete) score.points = named >= kMinMatched * total ? weighted : 0;
        if (item.title == phrase || item.keywords.contains(phrase))
            score = {true, (score.isComplete ? score.points : 0) + (item.title == phrase ? 100 : 10)};
        scores.push_back(score);
    }
    return scores;
}

SearchIndex::Matches SearchIndex::rankedByScore(const std::vector<Score>& scores, std::ptrdiff_t filledTo) {
    constexpr std::ptrdiff_t kMaxPartial = 5;
    std::vector<std::size_t> found;
    for (std::size_t i = 0; i < scores.size(); ++i)
        if (scores[i].points > 0) found.push_back(i);
    std::ranges::stable_sort(found, [&](std::size_t a, std::size_t b) { return scores[a] > scores[b]; });
    const auto complete = std::ranges::count_if(found, [&](std::size_t i) { return scores[i].isComplete; });
    const std::ptrdiff_t shown = complete == 0 ? kMaxPartial : std::max(complete, filledTo);
    found.resize(static_cast<std::size_t>(std::min(std::ssize(found), shown)));
    return {std::move(found), complete == 0};
}

SearchIndex::Matches SearchIndex::find(const QString& query) const {
    std::vector<Score> scores = scoresOf(items_, query);
    // The glossary knows synonyms: an item that names the query's entry matches too.
    if (const GlossaryEntry* entry = glossary_.find(query.trimmed().toStdString())) {
        const QString synonym = searchWordsOf(QString::fromStdString(entry->name)).join(QString());
        for (std::size_t i = 0; i < items_.size(); ++i)
            if (items_[i].title == synonym || items_[i].keywords.contains(synonym))
                scores[i] = std::max(scores[i], Score{true, 3});
    }
    constexpr std::ptrdiff_t kOneRow = 5;
    return rankedByScore(scores, kOneRow);
}

std::vector<const GlossaryEntry*> SearchIndex::findTerms(const QString& query) const {
    std::vector<Score> scores = scoresOf(terms_, query);
    const GlossaryEntry* named = glossary_.find(query.trimmed().toStdString());
    for (std::size_t i = 0; i < terms_.size(); ++i)
        if (&glossary_.entries()[i] == named) scores[i] = {true, scores[i].points + 50};
    std::vector<const GlossaryEntry*> found;
    for (const std::size_t index : rankedByScore(scores).indices)
        found.push_back(&glossary_.entries()[index]);
    return found;
}

std::vector<const ManualSection*> SearchIndex::findSections(const QString& query) const {
    std::vector<const ManualSection*> found;
    for (const std::size_t index : rankedByScore(scoresOf(sections_, query)).indices)
        found.push_back(&manual_[index]);
    return found;
}

}  // namespace rondo::ui

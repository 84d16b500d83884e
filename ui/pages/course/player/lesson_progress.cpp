#include "ui/pages/course/player/lesson_progress.h"

#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <algorithm>
#include <ranges>

namespace rondo::ui {

namespace {

const QString kPage = QStringLiteral("page"), kFinished = QStringLiteral("finished"),
              kAnswers = QStringLiteral("answers"), kSentences = QStringLiteral("sentences"),
              kSettingsLeft = QStringLiteral("settings"), kAsked = QStringLiteral("asked"),
              kDone = QStringLiteral("done"), kGiven = QStringLiteral("given"),
              kSkipped = QStringLiteral("skipped"), kTheory = QStringLiteral("theory"),
              kOutcome = QStringLiteral("outcome"), kCurve = QStringLiteral("curve"),
              kStudent = QStringLiteral("student"), kEditions = QStringLiteral("questions"),
              kExplanations = QStringLiteral("explanations");

QJsonArray listOf(const QSet<int>& pages) {
    QList<int> sorted(pages.begin(), pages.end());
    std::sort(sorted.begin(), sorted.end());
    QJsonArray list;
    for (const int page : sorted) list.append(page);
    return list;
}
QSet<int> pagesIn(const QJsonValue& value) {
    QSet<int> pages;
    for (const auto& page : value.toArray()) pages.insert(page.toInt());
    return pages;
}
QJsonObject objectOf(const QMap<int, QString>& texts) {
    QJsonObject object;
    for (auto one = texts.begin(); one != texts.end(); ++one) object[QString::number(one.key())] = *one;
    return object;
}
QMap<int, QString> textsIn(const QJsonObject& object) {
    QMap<int, QString> texts;
    for (const QString& page : object.keys()) texts[page.toInt()] = object[page].toString();
    return texts;
}
std::optional<double> numberIn(const QJsonValue& value) {
    return value.isDouble() ? std::optional(value.toDouble()) : std::nullopt;
}

/// The first text, and then the others.
QJsonArray textsAsList(const std::string& first, std::span<const std::string> others) {
    QJsonArray list{QString::fromStdString(first)};
    for (const std::string& text : others) list.append(QString::fromStdString(text));
    return list;
}

}  // namespace

// An order is stored with the options' positions in the lesson's file, and not as they are offered.

AnswerValues LessonProgress::Answer::values(const LessonQuestion& question) const {
    AnswerValues numbers;
    const std::vector<std::size_t> offered = question.offered();
    for (const QString& word : given.split(' ', Qt::SkipEmptyParts))
        numbers.push_back(
            question.hasOptions()
                ? static_cast<double>(std::ranges::find(offered, word.toULongLong()) - offered.begin())
                : word.toDouble());
    return whyNoAnswer(question, numbers).empty() ? numbers : AnswerValues();
}

void LessonProgress::Answer::setValues(const LessonQuestion& question, const AnswerValues& values) {
    QStringList words;
    const std::vector<std::size_t> offered = question.offered();
    for (const double value : values)
        words << (question.hasOptions() ? QString::number(offered.at(static_cast<std::size_t>(value)))
                                        : QString::number(value, 'g', 10));
    given = words.join(' ');
}

void LessonProgress::fitTo(const Lesson& lesson) {
    QMap<int, AskedExplanation> asked;
    for (int index = 0; const LessonPage& one : lesson.pages) {
        if (one.task && one.task->kind == LessonTask::Kind::Explain)
            asked[index] = {one.task->name, one.task->ask};
        ++index;
        if (!one.question) continue;
        const QString name = QString::fromStdString(one.question->name);
        const Edition now{one.question->version, one.question->options}, before = questions.value(name, now);
        if (before.version != now.version || !std::ranges::equal(before.options, now.options, isSameText))
            answers.remove(name);
        questions[name] = now;
    }
    // Progress without this record has its explanations on the pages that they are on now.
    if (explanations.isEmpty()) explanations = asked;
    const QList<int> oldPages = explanations.keys(), pages = asked.keys();
    const std::vector<int> places = placesOfExplanations(explanations.values(), asked.values());
    QMap<int, QString> written;
    for (int aside = -1; const auto [oldPage, place] : std::views::zip(oldPages, places)) {
        if (sentences.value(oldPage).isEmpty()) continue;
        const int newPage = place == kNone ? aside-- : pages[place];
        written[newPage] = sentences[oldPage];
        if (place == kNone) asked[newPage] = explanations[oldPage];
    }
    sentences = std::move(written);
    explanations = std::move(asked);
}

QString LessonProgress::text() const {
    QJsonObject all{{kPage, page}, {kFinished, finished}, {kDone, listOf(done)}};
    QJsonObject given;
    for (auto one = answers.begin(); one != answers.end(); ++one) {
        QJsonObject answer{{kGiven, one->given}, {kSkipped, one->skipped}};
        if (one->theory) answer[kTheory] = *one->theory;
        if (one->outcome) answer[kOutcome] = *one->outcome;
        QJsonArray curve;
        for (const double value : one->curve) curve.append(value);
        if (!curve.isEmpty()) answer[kCurve] = curve;
        if (one->asked) answer[kAsked] = QString::fromStdString(toLine(*one->asked));
        given[one.key()] = answer;
    }
    all[kAnswers] = given;
    if (!student.isEmpty()) all[kStudent] = student;
    QJsonObject editions, blocks;
    for (const auto& [name, edition] : questions.asKeyValueRange())
        editions[name] = textsAsList(edition.version, edition.options);
    for (const auto& [index, block] : explanations.asKeyValueRange())
        blocks[QString::number(index)] = textsAsList(block.name, {&block.ask, 1});
    all[kEditions] = editions;
    all[kExplanations] = blocks;
    all[kSentences] = objectOf(sentences);
    all[kSettingsLeft] = objectOf(settings);
    return QString::fromUtf8(QJsonDocument(all).toJson(QJsonDocument::Compact));
}

LessonProgress LessonProgress::from(const QString& text) {
    const QJsonObject all = QJsonDocument::fromJson(text.toUtf8()).object();
    LessonProgress progress;
    progress.page = all[kPage].toInt();
    progress.finished = all[kFinished].toBool();
    progress.student = all[kStudent].toString();
    progress.sentences = textsIn(all[kSentences].toObject());
    progress.settings = textsIn(all[kSettingsLeft].toObject());
    progress.done = pagesIn(all[kDone]);
    for (const QString& name : all[kEditions].toObject().keys()) {
        QJsonArray texts = all[kEditions][name].toArray();
        Edition& edition = progress.questions[name];
        edition.version = texts.takeAt(0).toString().toStdString();
        for (const auto& option : std::as_const(texts))
            edition.options.push_back(option.toString().toStdString());
    }
    for (const QString& index : all[kExplanations].toObject().keys()) {
        const QJsonValue texts = all[kExplanations][index];
        progress.explanations[index.toInt()] = {texts[0].toString().toStdString(),
                                                texts[1].toString().toStdString()};
    }
    const QJsonObject given = all[kAnswers].toObject();
    for (const QString& name : given.keys()) {
        const QJsonObject answer = given[name].toObject();
        Answer& one = progress.answers[name];
        one.given = answer[kGiven].toString();
        one.skipped = answer[kSkipped].toBool();
        if (const auto asked = parsePollRecord(answer[kAsked].toString().toStdString())) one.asked = *asked;
        one.theory = numberIn(answer[kTheory]);
        one.outcome = numberIn(answer[kOutcome]);
        for (const auto& value : answer[kCurve].toArray()) one.curve.push_back(value.toDouble());
    }
    return progress;
}

}  // namespace rondo::ui

#include "ui/pages/course/player/lesson_progress.h"

#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <algorithm>

namespace rondo::ui {

namespace {

const QString kPage = QStringLiteral("page"), kFinished = QStringLiteral("finished"),
              kAnswers = QStringLiteral("answers"), kSentences = QStringLiteral("sentences"),
              kSettingsLeft = QStringLiteral("settings"), kAsked = QStringLiteral("asked"),
              kDone = QStringLiteral("done"), kGiven = QStringLiteral("given"),
              kSkipped = QStringLiteral("skipped"), kTheory = QStringLiteral("theory"),
              kOutcome = QStringLiteral("outcome"), kCurve = QStringLiteral("curve"),
              kStudent = QStringLiteral("student");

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

#pragma once

#include <QMap>
#include <QSet>
#include <QString>
#include <optional>
#include <vector>

#include "engine/lessons/lasting_answers.h"
#include "engine/lessons/poll.h"

namespace rondo::ui {

/// What a student has done in a lesson so far. It is stored as text, so that a lesson can be left and taken
/// up again.
struct LessonProgress {
    struct Answer {
        QString given;  ///< numbers with spaces between them; empty if there is no answer
        bool skipped = false;
        std::optional<double> theory, outcome;  ///< of a number, once the runs show them
        std::vector<double> curve;              ///< of a drawn one: what the run showed
        std::optional<PollRecord> asked;        ///< where a class answers instead
        /// The answer to LessonQuestion::forClass(); empty if there is none, or if it no longer fits.
        AnswerValues values(const LessonQuestion& question) const;
        void setValues(const LessonQuestion& question, const AnswerValues& values);
        bool settled() const { return asked ? asked->poll.revealed : skipped || !given.isEmpty(); }
    };
    int page = 0;
    bool finished = false;
    QString student;                ///< the name on the worksheet
    QMap<QString, Answer> answers;  ///< by the name of the question
    QMap<int, QString> sentences;   ///< by page
    QMap<int, QString> settings;    ///< of a converted lesson, by the page that opened them
    QSet<int> done;                 ///< pages whose task is done or skipped

    // The lesson as it was when these answers were given.
    struct Edition {
        std::string version;
        std::vector<std::string> options;  ///< in the order of the lesson's file
    };
    QMap<QString, Edition> questions;
    /// By page. Explanations that the lesson no longer asks for are kept under negative numbers.
    QMap<int, AskedExplanation> explanations;
    /// Forgets the answers to questions that have changed since, and moves each explanation to its page.
    void fitTo(const Lesson& lesson);

    QString text() const;
    /// Empty for a text that can't be read.
    static LessonProgress from(const QString& text);
};

}  // namespace rondo::ui

#include "engine/lessons/lesson_question.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/base/plain_words.h"
#include "engine/lessons/poll.h"

namespace rondo {

std::vector<std::size_t> LessonQuestion::offered() const {
    std::vector<std::size_t> places(options.size());
    std::iota(places.begin(), places.end(), 0);
    if (kind != Kind::Order) return places;
    std::ranges::stable_sort(places, {}, [this](std::size_t place) { return options[place]; });
    if (std::ranges::is_sorted(places)) std::rotate(places.begin(), places.end() - 1, places.end());
    return places;
}

Question LessonQuestion::forClass() const {
    Question shown{kind, plainWords(ask, kMostPollTextBytes), {}, plainWords(unit, kMostPollTextBytes), low,
                   high};
    for (const std::size_t place : offered())
        shown.options.push_back(plainWords(options[place], kMostPollTextBytes));
    return shown;
}

AnswerValues LessonQuestion::solutionForClass() const {
    if (kind == Kind::Choice) return {static_cast<double>(right)};
    if (kind != Kind::Order) return {};
    const std::vector<std::size_t> places = offered();
    AnswerValues solution(places.size());
    for (std::size_t i = 0; i < places.size(); ++i) solution[places[i]] = static_cast<double>(i);
    return solution;
}

double toleranceOf(const LessonQuestion& question) {
    const double parts = question.kind == Question::Kind::Curve ? 10 : 20;
    return question.hasOptions() ? 0 : question.within.value_or((question.high - question.low) / parts);
}

AnswerVerdict verdictOn(const LessonQuestion& question, const AnswerValues& answer,
                        const AnswerValues& result) {
    if (answer.empty() || answer.size() != result.size()) return {};
    double bias = 0, distance = 0;
    for (std::size_t i = 0; i < answer.size(); ++i) {
        bias += answer[i] - result[i];
        distance += std::abs(answer[i] - result[i]) / static_cast<double>(answer.size());
    }
    const AnswerSide side = distance <= toleranceOf(question) ? AnswerSide::Within
                            : bias < 0                        ? AnswerSide::Below
                                                              : AnswerSide::Above;
    return verdictOn(question, side, answer.front());
}

AnswerVerdict verdictOn(const LessonQuestion& question, AnswerSide side, double firstValue) {
    using To = LessonQuestion::Reply::To;
    const bool correct = side == AnswerSide::Within;
    const auto applies = [&](const LessonQuestion::Reply& reply) {
        switch (reply.to) {
            case To::Option:
                return reply.value == firstValue;
            case To::Near:
                return !correct && std::abs(reply.value - firstValue) <= toleranceOf(question);
            case To::Correct:
                return correct;
            case To::TooLow:
                return side == AnswerSide::Below;
            case To::TooHigh:
                return side == AnswerSide::Above;
            case To::Wrong:
                return !correct;
        }
        return false;
    };
    const LessonQuestion::Reply* best = nullptr;
    for (const LessonQuestion::Reply& reply : question.replies)
        if (applies(reply) && (!best || reply.to < best->to)) best = &reply;
    AnswerVerdict verdict{correct, best ? best->text : std::string()};
    if (correct || question.hasOptions()) return verdict;
    const bool isTypical = best && best->to == To::Near && question.kind == Question::Kind::Number;
    verdict.mistake = isTypical                   ? "about " + answerText(question, {best->value})
                      : side == AnswerSide::Below ? "too low"
                                                  : "too high";
    return verdict;
}

AnswerValues curveResult(const LessonQuestion& question,
                         const std::vector<std::pair<double, double>>& points) {
    const double scale = question.figure == "test_accuracy" && question.unit == "%" ? 100 : 1;
    AnswerValues curve;
    for (int place = 0; !points.empty() && place < Question::kCurvePlaces; ++place) {
        const double step = points.back().first * place / (Question::kCurvePlaces - 1);
        const auto next = std::find_if(points.begin(), points.end() - 1,
                                       [step](const auto& point) { return point.first >= step; });
        const auto before = next == points.begin() ? next : next - 1;
        const double apart = next->first - before->first;
        curve.push_back(scale * (apart > 0
                                     ? std::lerp(before->second, next->second, (step - before->first) / apart)
                                     : next->second));
    }
    return curve;
}

}  // namespace rondo

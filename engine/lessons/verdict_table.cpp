#include "engine/lessons/verdict_table.h"

#include <algorithm>
#include <functional>
#include <numeric>

namespace rondo {

namespace {

using VerdictOfValue = std::function<AnswerVerdict(double)>;

/// Ascending values that include one from every stretch with a verdict of its own.
std::vector<double> valuesToProbe(const LessonQuestion& question, std::vector<double> centres) {
    for (const LessonQuestion::Reply& reply : question.replies)
        if (reply.to == LessonQuestion::Reply::To::Near) centres.push_back(reply.value);
    std::vector<double> values{question.low, question.high};
    for (const double centre : centres)
        for (const double offset : {-toleranceOf(question), 0.0, toleranceOf(question)})
            values.push_back(std::clamp(centre + offset, question.low, question.high));
    std::ranges::sort(values);
    for (std::size_t i = 1, bounds = values.size(); i < bounds; ++i)
        values.push_back(std::midpoint(values[i - 1], values[i]));
    std::ranges::sort(values);
    return values;
}

/// Bisects until `low` is the last number with its verdict, and `high` is the first with another.
void narrowToChange(double& low, double& high, const VerdictOfValue& verdictOf) {
    const AnswerVerdict before = verdictOf(low);
    for (double middle = std::midpoint(low, high); middle > low && middle < high;
         middle = std::midpoint(low, high))
        (verdictOf(middle) == before ? low : high) = middle;
}

std::vector<VerdictRange> tabulatedVerdicts(const LessonQuestion& question, std::vector<double> centres,
                                            const VerdictOfValue& verdictOf) {
    std::vector<VerdictRange> table;
    if (question.hasOptions()) {
        for (std::size_t i = 0; i < question.options.size(); ++i)
            table.push_back({static_cast<double>(i), verdictOf(static_cast<double>(i))});
        return table;
    }
    table.push_back({question.low, verdictOf(question.low)});
    for (const double value : valuesToProbe(question, std::move(centres))) {
        while (verdictOf(value) != table.back().verdict) {
            double next = value;
            narrowToChange(table.back().upTo, next, verdictOf);
            table.push_back({next, verdictOf(next)});
        }
        table.back().upTo = value;
    }
    return table;
}

}  // namespace

std::vector<VerdictRange> verdictTable(const LessonQuestion& question, double result) {
    return tabulatedVerdicts(question, {result}, [&](double value) {
        return verdictOn(question, AnswerValues{value}, AnswerValues{result});
    });
}

std::vector<VerdictRange> verdictTable(const LessonQuestion& question, AnswerSide side) {
    return tabulatedVerdicts(question, {}, [&](double value) { return verdictOn(question, side, value); });
}

}  // namespace rondo

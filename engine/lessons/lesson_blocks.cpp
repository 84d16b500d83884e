#include "engine/lessons/lesson_blocks.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "engine/base/typed_input.h"
#include "engine/lessons/probe.h"
#include "engine/lessons/trimmed.h"
#include "engine/spec/run_spec.h"

namespace rondo {

namespace {

/// Reads "0 to 4 MB".
void takeRange(const LessonBlock::Line& line, LessonQuestion& question, LineProblems& problems) {
    const std::vector<std::string> words = typedList(line.value + " ");
    const bool complete = words.size() >= 3 && words[1] == "to";
    question.low = complete ? typedNumber(words[0], false).value() : NAN;
    question.high = complete ? typedNumber(words[2], false).value() : NAN;
    if (!(question.low < question.high))
        return problems.add(line.number,
                            "\"" + line.value + "\", expected a range and its unit, such as 0 to 4 MB");
    const auto unit = line.value.find(words[2], line.value.find("to")) + words[2].size();
    question.unit = trimmed(std::string_view(line.value).substr(unit));
}

double numberOnLine(const LessonBlock::Line& line, const std::string& text, LineProblems& problems) {
    const double number = typedNumber(text, false).value();
    if (!std::isfinite(number)) problems.add(line.number, "\"" + text + "\", expected a number");
    return number;
}

/// Reads "reply:", which follows a choice, or "reply correct:", "reply too low:", "reply near 4:" and so on.
void takeReply(const LessonBlock::Line& line, LessonQuestion& question, LineProblems& problems) {
    using To = LessonQuestion::Reply::To;
    static const std::map<std::string, To> cases{
        {"correct", To::Correct}, {"too low", To::TooLow}, {"too high", To::TooHigh}, {"wrong", To::Wrong}};
    if (const auto found = cases.find(line.argument); found != cases.end())
        question.replies.push_back({found->second, 0, line.value});
    else if (line.argument.starts_with("near "))
        question.replies.push_back(
            {To::Near, numberOnLine(line, line.argument.substr(5), problems), line.value});
    else if (line.argument.empty() && !question.options.empty() && question.kind == Question::Kind::Choice)
        question.replies.push_back(
            {To::Option, static_cast<double>(question.options.size() - 1), line.value});
    else
        problems.add(line.number,
                     "put reply: after the choice that it answers, or write reply correct:, reply wrong:, "
                     "reply too low:, reply too high: or reply near NUMBER:");
}

void checkQuestion(const LessonQuestion& question, int correctChoices, LineProblems& problems) {
    using Kind = Question::Kind;
    const auto refuse = [&](std::string what) { problems.add(question.line, std::move(what)); };
    if (question.name.empty()) refuse("the question has no name; add one, as in ```predict speed");
    if (question.ask.empty()) refuse("add an ask: line with the question");
    if (question.kind == Kind::Choice && correctChoices != 1)
        refuse("mark exactly one choice with right:, or use number:, curve: or then:");
    const bool rangeRefused = !question.hasOptions() && !(question.low < question.high);
    if (std::string why = whyUnaskable(question); !why.empty() && !rangeRefused) refuse(std::move(why));
    if (question.kind == Kind::Curve && !question.figure.empty() && question.figure != "test_accuracy" &&
        question.figure != "train_loss")
        refuse("a curve cannot show \"" + question.figure + "\"; use test_accuracy or train_loss");
    if (!question.hasOptions() && question.figure.empty())
        refuse("add a figure: line that names the metric with the answer");
}

}  // namespace

Problems LineProblems::in(const std::string& file) const {
    auto sorted = all_;
    std::ranges::stable_sort(sorted, {}, &std::pair<int, std::string>::first);
    sorted.erase(std::unique(sorted.begin(), sorted.end()), sorted.end());
    Problems problems;
    for (auto& [line, what] : sorted)
        problems.push_back({file + ", line " + std::to_string(line), std::move(what)});
    return problems;
}

void refuseKey(const LessonBlock::Line& line, std::string_view expected, LineProblems& problems) {
    problems.add(line.number, "unknown key \"" + line.whole.substr(0, line.whole.find(": ")) +
                                  "\", expected one of " + std::string(expected));
}

LessonQuestion questionIn(const LessonBlock& block, LineProblems& problems) {
    using Kind = Question::Kind;
    LessonQuestion question;
    question.line = block.line;
    question.name = block.name;
    int correctChoices = 0;
    for (const LessonBlock::Line& line : block.lines) {
        if (line.key == "ask") {
            question.ask = line.value;
        } else if (line.key == "choice" || line.key == "right") {
            if (line.key == "right")
                question.right = static_cast<int>(question.options.size()), ++correctChoices;
            question.options.push_back(line.value);
        } else if (line.key == "then") {
            question.kind = Kind::Order;
            question.options.push_back(line.value);
        } else if (line.key == "number" || line.key == "curve") {
            question.kind = line.key == "number" ? Kind::Number : Kind::Curve;
            takeRange(line, question, problems);
        } else if (line.key == "figure") {
            question.figure = line.value;
        } else if (line.key == "theory") {
            question.theory = line.value;
        } else if (line.key == "within") {
            question.within = std::abs(numberOnLine(line, line.value, problems));
        } else if (line.key == "reply") {
            takeReply(line, question, problems);
        } else {
            refuseKey(
                line,
                "ask:, choice:, right:, then:, number:, curve:, figure:, theory:, within:, reply:", problems);
        }
    }
    checkQuestion(question, correctChoices, problems);
    return question;
}

LessonTask taskIn(const LessonBlock& block, LineProblems& problems) {
    using Kind = LessonTask::Kind;
    LessonTask task;
    task.line = block.line;
    task.name = block.name;
    task.kind = block.kind == "run" ? Kind::Run : block.kind == "explain" ? Kind::Explain : Kind::Setting;
    for (const LessonBlock::Line& line : block.lines) {
        if (line.key == "ask") {
            task.ask = line.value;
        } else if (line.key == "setting" && block.kind == "do") {
            const auto equals = line.value.find('=');
            task.path = line.value.substr(0, equals);
            task.value = equals == std::string::npos ? "" : line.value.substr(equals + 1);
            if (task.value.empty())
                problems.add(line.number,
                             "\"" + line.value + "\", expected a setting and its value, such as workers=8");
        } else if (line.key == "fault" && block.kind == "do") {
            task.kind = Kind::Fault;
            task.value = line.value;
            const auto kinds = namesOf(FaultKind{});
            if (std::ranges::find(kinds, line.value) == kinds.end())
                problems.add(line.number,
                             "unknown fault \"" + line.value + "\", expected one of " + listed(kinds));
        } else {
            refuseKey(line, block.kind == "do" ? "ask:, setting:, fault:" : "ask:", problems);
        }
    }
    if (task.ask.empty() && task.kind != Kind::Run)
        problems.add(block.line, "add an ask: line that describes the task");
    if (task.kind == Kind::Setting && task.path.empty())
        problems.add(block.line, "add a setting: or fault: line");
    return task;
}

LessonRun runIn(const LessonBlock& block, const std::vector<LessonRun>& earlier, LineProblems& problems) {
    LessonRun run;
    run.line = block.line;
    run.name = block.name;
    bool hasBase = false;
    for (const LessonBlock::Line& line : block.lines) {
        hasBase = hasBase || line.key == "preset" || line.key == "cluster" || line.key == "from";
        if (line.key == "preset" || line.key == "cluster") {
            run.preset = line.value;
            run.isCluster = line.key == "cluster";
        } else if (line.key == "from") {
            const auto base = std::ranges::find(earlier, line.value, &LessonRun::name);
            if (base == earlier.end()) {
                problems.add(line.number, "\"" + line.value + "\" is not a run that was opened earlier");
                continue;
            }
            run.preset = base->preset;
            run.isCluster = base->isCluster;
            run.changes.insert(run.changes.begin(), base->changes.begin(), base->changes.end());
        } else if (line.key == "set") {
            run.changes.push_back(line.value);
        } else if (line.key == "label") {
            run.label = line.value;
        } else if (line.key == "recording" && !line.value.empty()) {
            run.recording = line.value;
        } else if (line.key == "repeat" && line.value == "no") {
            run.repeats = false;
        } else if (line.key == "probe") {
            run.probe = line.value;
            if (std::ranges::find(kProbes, line.value) == std::end(kProbes))
                problems.add(line.number,
                             "unknown probe \"" + line.value + "\", expected one of " + listed(kProbes));
        } else {
            refuseKey(line, "preset:, cluster:, from:, set:, label:, probe:, recording:, repeat: no",
                      problems);
        }
    }
    if (!hasBase) problems.add(block.line, "add a preset: line that names the preset to open");
    if (run.isCluster && !run.probe.empty())
        problems.add(block.line, "a shared cluster has no model to probe");
    if (!run.recording.empty() && (run.isCluster || !run.probe.empty()))
        problems.add(block.line,
                     "a recording cannot keep a shared cluster or a probe; remove the recording: line");
    return run;
}

}  // namespace rondo

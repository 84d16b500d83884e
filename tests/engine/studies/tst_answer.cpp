// The sentences that answer an example's question, and the questions of the shipped examples.
#include <QTest>
#include <boost/json/parse.hpp>

#include "engine/lessons/conclusions.h"
#include "engine/results/demo_file.h"
#include "engine/results/example_question.h"
#include "engine/settings/run_spec_json.h"
#include "engine/studies/answer.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_answer {

using namespace rondo;
using enum Metric;

namespace {

NamedOutcome run(std::string phrase, std::initializer_list<std::pair<Metric, double>> values,
                 RunEnding ending = {}) {
    NamedOutcome named{std::move(phrase), {{}, {}, ending}};
    for (const auto& [metric, value] : values) named.outcome.metrics[metric] = value;
    return named;
}

QString answer(const std::vector<Metric>& measure, const std::vector<NamedOutcome>& runs) {
    const auto wordings = answerWordings(measure, runs);
    return wordings.empty() ? QString() : QString::fromStdString(wordings.front()).simplified();
}

Conclusions oneConclusion() {
    return Conclusions(boost::json::parse(R"({"measure": ["test_accuracy"], "why": "Because",
        "controls": [{"path": "n", "values": [1, 2]}],
        "conclusions": [{"text": "B wins, with {{@b.test_accuracy}}.",
                         "claims": ["@b.test_accuracy > @a.test_accuracy"]}]})"),
                       {});
}

}  // namespace

class TestAnswer : public QObject {
    Q_OBJECT

  private Q_SLOTS:
    void anEqualResult_isAnAnswer() {
        QCOMPARE(answer({Bubble, Activations}, {run("1F1B", {{Bubble, 0.27}, {Activations, 4}}),
                                                run("GPipe", {{Bubble, 0.27}, {Activations, 8}})}),
                 "The bubble is 27% with 1F1B, the same as with GPipe. A stage stores the activations of up "
                 "to 4 micro-batches with 1F1B, and 8 with GPipe.");
        QCOMPARE(answer({TestAccuracy}, {run("a", {{TestAccuracy, 0.88}}), run("b", {{TestAccuracy, 0.89}})}),
                 "Test accuracy is 88% with a, about the same as with b (89%).");
    }

    void aFlawOfAllRuns_isNotReadAsAFlawOfSome() {
        const NamedOutcome large = run("a", {}, {.exceedsMemory = true});
        QCOMPARE(answer({StepSeconds}, {large, large}), "The model does not fit in either case.");
        QCOMPARE(answer({StepSeconds}, {large, large, large}), "The model does not fit in any case.");
    }

    void aFailedRun_hasNoFigures() {
        const NamedOutcome hung =
            run("a", {{StepSeconds, 0}}, {.state = RunState::Failed, .deadlocked = true});
        QCOMPARE(answer({StepSeconds}, {run("b", {{StepSeconds, 0.002}}), hung}),
                 "With b, a step takes 2 ms. The run deadlocks with a.");
        QCOMPARE(answer({StepSeconds}, {hung}), "The run deadlocks.");
    }

    void manyRuns_areAllNamed() {
        const std::vector runs{run("a", {{TestAccuracy, 0.5}, {Seconds, 1}}),
                               run("b", {{TestAccuracy, 0.1}, {Seconds, 2}}, {.diverged = true}),
                               run("c", {{TestAccuracy, 0.9}, {Seconds, 4}})};
        QCOMPARE(answer({TestAccuracy}, runs),
                 "Test accuracy is 50% with a, 10% with b and 90% with c. Training diverges with b.");
    }

    void overlappingRanges_haveNoWinner() {
        const Conclusions conclusions = oneConclusion();
        std::vector runs{run("a", {{TestAccuracy, 0.7}}), run("b", {{TestAccuracy, 0.8}})};
        QCOMPARE(conclusions.wordings(runs).at(0), "B wins, with 80%.");
        // B is ahead with each seed, but its worse result is below the better one of A.
        runs[0].outcome.repeats = {run("", {{TestAccuracy, 0.85}}).outcome};
        runs[1].outcome.repeats = {run("", {{TestAccuracy, 0.9}}).outcome};
        QVERIFY(conclusions.wordings(runs).empty());
        QCOMPARE(answer({TestAccuracy}, runs),
                 "Over 2 seeds, test accuracy is 70–85% with a and 80–90% with b. The ranges overlap, so any "
                 "difference may be chance.");
    }

    void aRunThatHasNotLearnt_getsNoConclusion_unlessTheTextIsAboutThat() {
        const Conclusions aboutFailure(boost::json::parse(R"({"measure": ["test_accuracy"],
            "controls": [{"path": "n", "values": [1, 2]}],
            "conclusions": [{"text": "A collapses after {{@a.steps}} steps.", "failing": ["a"]}]})"),
                                       {});
        for (const RunEnding ending : {RunEnding{.diverged = true}, RunEnding{.learntNothing = true}}) {
            std::vector runs{run("a", {{TestAccuracy, 0.1}, {Steps, 7}}, ending),
                             run("b", {{TestAccuracy, 0.8}})};
            QVERIFY(oneConclusion().wordings(runs).empty());
            QVERIFY(oneConclusion().refute("Because",
                                           std::vector<std::optional<RunOutcome>>{runs[0].outcome, {}}));
            QCOMPARE(aboutFailure.wordings(runs).at(0), "A collapses after 7 steps.");
            runs[1].outcome.repeats = {run("", {{TestAccuracy, 0.1}}, ending).outcome};
            QVERIFY(aboutFailure.wordings(runs).empty());
        }
    }

    void aConclusion_needsTheExamplesOwnSettings() {
        const ExampleQuestion question =
            *loadQuestion(test::sourcePath("resources/runs/pipeline-gpipe.json"));
        const Conclusions& conclusions = Conclusions::of(question);
        const auto concludes = [&](const RunSpec& settings) {
            std::vector runs{run("a", {{Bubble, 0.2}, {Activations, 8}}),
                             run("b", {{Bubble, 0.2}, {Activations, 4}})};
            for (std::size_t i = 0; i < runs.size(); ++i)
                runs[i].outcome.spec =
                    *question.with(settings, question.controls[0], question.controls[0].values[i]);
            return !conclusions.wordings(runs).empty();
        };
        RunSpec settings = *question.with(question.baseline, question.controls[1], 16);
        settings.name = "Mine";
        ++settings.seed;
        QVERIFY(concludes(settings));
        settings.batch *= 2;
        QVERIFY(!concludes(settings));
    }

    void onlyResults_refuteTheExplanation() {
        std::vector<std::optional<RunOutcome>> runs{run("a", {{TestAccuracy, 0.9}}).outcome, std::nullopt};
        QVERIFY(!oneConclusion().refute("Because", runs));
        runs[1] = run("b", {{TestAccuracy, 0.8}}).outcome;
        QVERIFY(oneConclusion().refute("Because", runs));
        QVERIFY(!oneConclusion().refute("A lecturer's own words", runs));
    }

    void anExampleWithOtherAlternatives_hasNoConclusion() {
        ExampleQuestion question = *loadQuestion(test::sourcePath("resources/runs/break-sum.json"));
        std::vector runs{run("a", {{TestAccuracy, 0.3}}), run("b", {{TestAccuracy, 0.9}})};
        runs[0].outcome.spec = runs[1].outcome.spec = question.baseline;
        QVERIFY(!Conclusions::of(question).wordings(runs).empty());
        question.controls.front().values = {true, false};
        QVERIFY(Conclusions::of(question).wordings(runs).empty());
    }

    void aMissedTarget_isNotASlowRun() {
        NamedOutcome missed = run("a", {}), reached = run("b", {{StepsToTarget, 1}});
        missed.outcome.spec.stop.accuracy = reached.outcome.spec.stop.accuracy = 0.9;
        QCOMPARE(answer({StepsToTarget}, {missed, reached}),
                 "With b, reaching 90% accuracy takes 1 step. 90% accuracy is never reached with a.");
        QCOMPARE(answer({Bubble}, {missed, reached}), "");
    }

    void aPhrase_agreesWithItsNumber() {
        const ExampleControl control{.path = "n", .values = {1, 2}, .phrases = {"{} micro-batch{es}"}};
        QCOMPARE(control.phraseOf(1), "1 micro-batch");
        QCOMPARE(control.phraseOf(2), "2 micro-batches");
        QCOMPARE(control.phraseOf(7), "7 micro-batches");
    }

    void aMalformedEntry_isLeftOut() {
        for (const char* text : {"7", R"({"question": 1, "measure": 5, "controls": {}})",
                                 R"({"measure": [1, "no such metric"]})"})
            QVERIFY(ExampleQuestion::of(boost::json::parse(text)).measure.empty());
        for (const char* pattern : {"{", "}{", "{{}"})
            QVERIFY(!ExampleControl({.path = "n", .phrases = {pattern}}).phraseOf(2).empty());
    }

    void everyExample_hasAMeasure_andWordsForEachAlternative() {
        const std::string folder = test::sourcePath("resources/runs/");
        const boost::json::value list = *loadJson(folder + "presets.json");
        for (const boost::json::value& entry : list.as_array()) {
            const std::string file(entry.at("file").as_string());
            const auto question = loadQuestion(folder + file);
            QVERIFY2(question, file.c_str());
            QCOMPARE(question->measure.size(), entry.at("measure").as_array().size());
            QVERIFY2(question->measure.size() <= 2, file.c_str());
            for (const ExampleControl& control : question->controls)
                for (const boost::json::value& value : control.values) {
                    const auto changed = question->with(question->baseline, control, value);
                    QVERIFY2(changed, (file + control.path).c_str());
                    QVERIFY2(&control != &question->controls.front() || !control.phraseOf(value).empty(),
                             file.c_str());
                    if (*changed == question->baseline) continue;
                    QCOMPARE(question->phraseFor(*changed, question->baseline), control.phraseOf(value));
                    QCOMPARE(question->phraseFor(question->baseline, *changed),
                             control.phraseOf(control.valueIn(question->baseline)));
                }
        }
    }
};

RONDO_TEST(TestAnswer)

}  // namespace tst_answer

#include "tst_answer.moc"

// The `demo` object of a settings file.
#include <QTest>
#include <boost/json/parse.hpp>

#include "engine/results/demo_file.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_demo_file {

using namespace rondo;
using Texts = std::vector<std::string>;

boost::json::value settingsWith(const std::string& controls) {
    return boost::json::parse(
        R"({"run_on": "simulated", "workers": 4, "algorithm": {"kind": "parameter_server"},
        "cluster": {"overrides": [{"worker": 3, "speed": 0.5}]}, "stop": {"steps": 5},
        "demo": {"question": "Why?", "measure": "step_seconds", "controls": [)" +
        controls + "]}}");
}

ExampleQuestion questionOf(const boost::json::value& settings, Problems& problems) {
    return readDemo(settings.at("demo"), *runSpecFrom(settings), problems);
}

class TestDemoFile : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void aDemo_isNoPartOfTheRun() {
        boost::json::value settings = settingsWith("7");
        const RunSpec withDemo = *runSpecFrom(settings);
        settings.as_object().erase("demo");
        QVERIFY(withDemo == *runSpecFrom(settings));
    }

    void aPathAndValues_getTheirWords() {
        for (const auto& [control, phrases] : std::vector<std::pair<std::string, Texts>>{
                 {R"({"path": "algorithm.servers", "values": [1, 2]})", {"1 server", "2 servers"}},
                 {R"({"path": "algorithm.kind", "values": ["All-Reduce", "parameter_server"]})",
                  {"the ring", "the parameter server"}},
                 {R"({"path": "run_on", "values": ["virtual", "threads"]})",
                  {"the simulated cluster", "threads"}},
                 {R"({"path": "cluster.overrides.0.speed", "values": ["0,5", 1]})",
                  {"a speed of 0.5 for worker 3", "a speed of 1 for worker 3"}}}) {
            Problems problems;
            const ExampleQuestion question = questionOf(settingsWith(control), problems);
            QVERIFY2(problems.empty(), textOf(problems).c_str());
            QVERIFY2(question.controls[0].phrases == phrases, question.controls[0].phrases[0].c_str());
            QVERIFY(question.controls[0].indexOf(question.controls[0].valueIn(question.baseline)));
        }
    }

    void ownLearningRates_followTheUsersRate_andLeadBackToIt() {
        for (const double typed : {0.1, 0.07, 0.000123}) {
            Problems problems;
            const auto settings =
                settingsWith(R"({"path": "workers", "values": [4, 12], "learning_rates": [0.1, 0.3]})");
            const ExampleQuestion question =
                questionOf(*withValue(settings, "optimizer.learning_rate", typed), problems);
            const RunSpec more = *question.with(question.baseline, question.controls[0], 12);
            QCOMPARE(std::get<SgdOptimizer>(more.optimizer).learningRate, 3 * typed);
            QVERIFY(*question.with(more, question.controls[0], 4) == question.baseline);
            QCOMPARE(question.phraseFor(more, question.baseline), "12 workers");
        }
    }

    void aControl_mayDependOnAnother() {
        Problems problems;
        questionOf(settingsWith(R"({"path": "algorithm.kind", "values": ["parameter_server", "all_reduce"]},
                                   {"path": "algorithm.collective", "values": ["ring", "tree"]})"),
                   problems);
        QVERIFY2(problems.empty(), textOf(problems).c_str());
    }

    void aMistake_isReportedAtItsPlace() {
        for (const auto& [change, place] : {std::pair("demo=7", "demo"),
                                            {"demo.question=\" \"", "demo.question"},
                                            {"demo.qestion=Why", "demo.qestion"},
                                            {"demo.measure=speed", "demo.measure"},
                                            {"demo.controls=[]", "demo.controls"},
                                            {"demo.controls=[{},{},{},{}]", "demo.controls"},
                                            {"demo.controls.0.path=wrokers", "demo.controls.0.path"},
                                            {"demo.controls.0.values=[4]", "demo.controls.0.values"},
                                            {"demo.controls.0.values=[4,4.0]", "demo.controls.0.values"},
                                            {"demo.controls.0.values=[4,0]", "demo.controls.0.values"},
                                            {R"(demo.controls.0.names=["a"])", "demo.controls.0.names"}}) {
            Problems problems;
            questionOf(*withAssignment(settingsWith(R"({"path": "workers", "values": [4, 8]})"), change),
                       problems);
            QVERIFY2(!problems.empty() && problems.front().where == place, change);
        }
    }

    void anyValueInAnyPlace_givesAProblemOrARunnableControl() {
        const auto junk =
            boost::json::parse(
                R"([null, true, -1, 1e300, "", "a.b", "data.path", "algorithm", [], [[]], [null, {}],
            [4, 8, "x", 16], {}, {"algorithm": 3}, {"algorithm": {"kind": []}}])")
                .as_array();
        for (const char* control : {R"({"path": "workers", "values": [4, 8]})",
                                    R"({"path": "algorithm.mode", "values": ["sync", "async"]})"})
            for (const std::string place :
                 {"", ".controls", ".controls.0", ".controls.0.path", ".controls.0.values",
                  ".controls.0.values.0", ".controls.0.settings", ".controls.0.phrases",
                  ".controls.0.learning_rates", ".measure", ".lesson"})
                for (const boost::json::value& value : junk) {
                    Problems problems;
                    const ExampleQuestion question = questionOf(
                        withPathsFrom(*withValue(settingsWith(control), "demo" + place, value), "/"),
                        problems);
                    if (!problems.empty()) continue;
                    for (const boost::json::value& alternative : question.controls.at(0).values)
                        QVERIFY(question.with(question.baseline, question.controls[0], alternative));
                }
    }

    void aSavedDemo_stillOpens() {
        const auto question = loadQuestion(test::sourcePath("tests/engine/results/saved_demo.json"));
        QVERIFY(question);
        const RunSpec sparse = *question->with(question->baseline, question->controls[0], "top_k");
        QCOMPARE(toStandardJson(sparse).at("compression").at("density").as_double(), 0.03);
    }
};

RONDO_TEST(TestDemoFile)

}  // namespace tst_demo_file

#include "tst_demo_file.moc"

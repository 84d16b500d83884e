#include <QTest>
#include <bit>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "engine/base/json/read_json.h"
#include "engine/base/random.h"
#include "engine/settings/form.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/message_facts.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_run_spec {

using namespace rondo;

namespace {

QString errorOf(const QByteArray& text) {
    const auto spec = parseRunSpec(std::string_view(text.constData(), static_cast<std::size_t>(text.size())));
    return spec ? QString("(none)") : QString::fromStdString(spec.error());
}

void addProblemColumns() {
    QTest::addColumn<QByteArray>("text");
    QTest::addColumn<QString>("message");
}
void addProblem(const char* name, const char* text, const char* message) {
    QTest::newRow(name) << QByteArray(text) << QString::fromUtf8(message);
}
void checkProblem() {
    QFETCH(QByteArray, text);
    QFETCH(QString, message);
    VERIFY_FACTS(errorOf(text).toStdString(), "…" + message.toStdString() + "…");
}

}  // namespace

class TestRunSpec : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void exampleOfManySettings_isReadWhole() {
        const auto spec = parseRunSpec(
            R"({"name": "Ring of four", "seed": 1, "run_on": "threads", "workers": 4, "batch": 32,
 "data": {"kind": "digits", "train": 8000, "test": 2000}, "split": {"kind": "iid"},
 "model": {"kind": "mlp", "hidden": [200, 200]},
 "optimizer": {"kind": "sgd", "learning_rate": 0.1, "momentum": 0.0},
 "algorithm": {"kind": "all_reduce", "collective": "ring"},
 "compression": {"kind": "none"},
 "cluster": {"device_gflops": 50, "link": {"latency_us": 50, "gbit_per_s": 1.0}, "overrides": [{"worker": 2, "speed": 0.25}]},
 "faults": [], "stop": {"steps": 300}, "evaluate_every": 50})");
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QCOMPARE(spec->name, std::string("Ring of four"));
        QCOMPARE(spec->cluster.overrides.at(0).speed, 0.25);
        QCOMPARE(*spec->stop.steps, 300);
        QCOMPARE(spec->evaluateEvery, 50);
    }

    void unknownNames_areListedBesideTheKnownOnes_data() {
        addProblemColumns();
        addProblem("unknown key", R"({"stop":{"steps":1},"batchsize":3})",
                   "batchsize: unknown setting, expected one of accumulation, algorithm, attack, batch,");
        addProblem("unknown key inside", R"({"stop":{"step":1}})",
                   "stop.step: unknown setting, expected one of accuracy, epochs, rounds, seconds, steps");
        addProblem("key of another kind", R"({"stop":{"steps":1},"model":{"kind":"cnn","hidden":[3]}})",
                   "model.hidden: unknown setting, expected one of frozen, kind");
        addProblem("kind", R"({"stop":{"steps":1},"algorithm":{"kind":"ring"}})",
                   "algorithm.kind: \"ring\", expected one of single, all_reduce");
        addProblem("choice", R"({"stop":{"steps":1},"run_on":"gpu"})",
                   "run_on: \"gpu\", expected one of simulated, threads, processes, class, gloo");
        addProblem("unknown fault", R"({"stop":{"steps":1},"faults":[{"at_step":1,"kind":"flood"}]})",
                   "faults.0.kind: \"flood\", expected");
    }
    void unknownNames_areListedBesideTheKnownOnes() { checkProblem(); }

    void valuesOutOfRange_areNamedWithTheirRange_data() {
        addProblemColumns();
        addProblem("negative batch", R"({"stop":{"steps":1},"batch":-32})",
                   "batch: -32, expected 1 to 1000000");
        addProblem("no workers", R"({"stop":{"steps":1},"workers":0})", "workers: 0, expected 1 to 4096");
        addProblem("fraction of a worker", R"({"stop":{"steps":1},"workers":1.5})",
                   "workers: 1.5, expected an integer, 1 to 4096");
        addProblem("bucket", R"({"stop":{"steps":1},"algorithm":{"kind":"all_reduce","bucket_mb":-1}})",
                   "algorithm.bucket_mb: -1, expected more than 0, at most 100000");
        addProblem("too large", R"({"stop":{"steps":1},"batch":1.5e10})",
                   "batch: 1.5E10, expected 1 to 1000000");
        addProblem("too large, in quotes", R"({"stop":{"steps":1},"seed":"12345678901234567891"})",
                   "seed: 1.2345678");
        addProblem("text for a number",
                   R"({"stop":{"steps":1},"optimizer":{"kind":"sgd","learning_rate":"fast"}})",
                   "optimizer.learning_rate: \"fast\", expected more than 0");
        addProblem("momentum 1", R"({"stop":{"steps":1},"optimizer":{"kind":"sgd","momentum":1}})",
                   "optimizer.momentum: 1, expected 0 or more and less than 1");
        addProblem("list item", R"({"stop":{"steps":1},"cluster":{"overrides":[{"worker":0,"speed":0}]}})",
                   "cluster.overrides.0.speed: 0, expected 0.000001 to 1000000");
        addProblem("negative staleness",
                   R"({"algorithm": {"kind": "parameter_server", "staleness": -1}, "stop": {"steps": 1}})",
                   "algorithm.staleness: -1, expected 0 to 1000000");
    }
    void valuesOutOfRange_areNamedWithTheirRange() { checkProblem(); }

    void contradictions_sayWhichSettingHasToChange_data() {
        addProblemColumns();
        addProblem("worker out of range",
                   R"({"stop":{"steps":1},"workers":2,"cluster":{"overrides":[{"worker":2}]}})",
                   "cluster.overrides.0.worker: 2, expected 0 to 1");
        addProblem("no stop", R"({})", "stop: …at least one of steps, epochs, rounds, accuracy or seconds");
        addProblem("cnn on points", R"({"stop":{"steps":1},"data":{"kind":"moons"},"model":{"kind":"cnn"}})",
                   "model.kind: convolutions need image data");
        addProblem(
            "full graph of thousands",
            R"({"stop":{"steps":1},"run_on":"virtual","workers":1025,"algorithm":{"kind":"gossip","graph":"full"}})",
            "workers: …full graph…1025…at most 1024");
        addProblem("single with four", R"({"stop":{"steps":1},"algorithm":{"kind":"single"}})",
                   "workers: 4, expected 1 with algorithm.kind single");
        addProblem("folder left out", R"({"stop":{"steps":1},"data":{"kind":"idx"}})",
                   "data.path: empty, expected the folder");
        addProblem(
            "times of too few layers",
            R"({"stop":{"steps":1},"run_on":"virtual","cluster":{"times":{"layers":[{"forward_ms":1}]}}})",
            "cluster.times.layers: …1 layer…has 3");
        addProblem(
            "backup of all workers",
            R"({"workers": 2, "algorithm": {"kind": "parameter_server", "backup": 2}, "stop": {"steps": 1}})",
            "algorithm.backup: …2 of 2 workers…at most 1");
        addProblem(
            "groups that don't divide",
            R"({"workers": 6, "algorithm": {"kind": "all_reduce", "collective": "hierarchical"}, "cluster": {"groups": {"size": 4}}, "stop": {"steps": 1}})",
            "cluster.groups.size: hierarchical…divisor of the 6 workers…4");
        addProblem(
            "edge to no worker",
            R"({"algorithm": {"kind": "gossip", "graph": "edges", "edges": [[0, 9]]}, "stop": {"steps": 1}})",
            "algorithm.edges.0: [0, 9], expected workers 0 to 3");
        addProblem(
            "edge of three",
            R"({"algorithm": {"kind": "gossip", "graph": "edges", "edges": [[0, 1, 2]]}, "stop": {"steps": 1}})",
            "algorithm.edges.0: [0,1,2], expected a pair such as [0, 1]");
    }
    void contradictions_sayWhichSettingHasToChange() { checkProblem(); }

    void impossibleFaults_sayWhatTheyNeed_data() {
        addProblemColumns();
        addProblem("fault of no time", R"({"stop":{"steps":1},"faults":[{}]})",
                   "faults.0: …either at_step or at_second");
        addProblem("fault of two times", R"({"stop":{"steps":1},"faults":[{"at_step":1,"at_second":1}]})",
                   "faults.0: …either at_step or at_second");
        addProblem("fault of no worker", R"({"stop":{"steps":1},"faults":[{"at_step":1,"worker":4}]})",
                   "faults.0.worker: 4, expected 0 to 3");
        addProblem("pause without end", R"({"stop":{"steps":1},"faults":[{"at_step":1,"kind":"pause"}]})",
                   "faults.0.for_seconds: …pause…duration");
        addProblem(
            "link to itself",
            R"({"stop":{"steps":1},"run_on":"virtual","faults":[{"at_step":1,"kind":"cut_link","peer":0}]})",
            "faults.0.peer: cut_link…0 to 3, not 0");
        addProblem("link of threads",
                   R"({"stop":{"steps":1},"faults":[{"at_step":1,"kind":"cut_link","peer":1}]})",
                   "faults.0.kind: cut_link…run_on simulated");
        addProblem("rank 0 killed", R"({"stop":{"steps":1},"faults":[{"at_step":1,"kind":"kill"}]})",
                   "faults.0.worker: worker 0…killed");
    }
    void impossibleFaults_sayWhatTheyNeed() { checkProblem(); }

    void distillationWithoutATeacher_isRefused_unlessItIsWrittenDown() {
        const auto refusal = [](const char* text) {
            const auto spec = parseRunSpec(text);
            return spec ? std::string() : spec.error();
        };
        for (const char* forgotten :
             {R"({"distill": {"weight": 0.5}})", R"({"distill": {"temperature": 2}})"})
            VERIFY_FACTS(refusal(forgotten), "distill.teacher: missing…weights…");
        QCOMPARE(refusal(R"({"distill": {}, "stop": {"steps": 1}})"), std::string());
        // As the window has it, once the file is cleared.
        const auto cleared =
            parseRunSpec(R"({"distill": {"from": "", "weight": 0.5}, "stop": {"steps": 1}})");
        QVERIFY(cleared && !toJson(*cleared).as_object().contains("distill"));
        const auto assigned = withAssignment(toJson(*cleared), "distill.weight=0.5");
        QVERIFY(assigned && !runSpecFrom(*assigned));
    }

    void textThatIsNoObject_isRefused_data() {
        addProblemColumns();
        addProblem("not JSON", "{\"stop\": {", "not JSON: ");
        addProblem("two values", "{} {}", "not JSON: ");
        addProblem("empty", "", "not JSON: ");
        addProblem("a list", "[]", "expected an object with the settings of a run");
    }
    void textThatIsNoObject_isRefused() { checkProblem(); }

    void typedSettings_areReadAsMeant_data() {
        QTest::addColumn<QByteArray>("typed");
        QTest::addColumn<QByteArray>("plain");
        const auto row = [](const char* typed, const char* plain) {
            QTest::newRow(typed) << QByteArray(typed) << QByteArray(plain);
        };
        row(R"("workers":"2")", R"("workers":2)");
        row(R"("workers":2.0)", R"("workers":2)");
        row(R"("batch":"1 000")", R"("batch":1000)");
        row(R"("batch":1.500)", R"("batch":1500)");
        row(R"("optimizer":{"kind":"sgd","learning_rate":"0,05"})",
            R"("optimizer":{"kind":"sgd","learning_rate":0.05})");
        row(R"("optimizer":{"kind":"sgd","learning_rate":1.500})",
            R"("optimizer":{"kind":"sgd","learning_rate":1.5})");
        row(R"("Optimizer":{"Kind":"SGD","learningRate":0.5})",
            R"("optimizer":{"kind":"sgd","learning_rate":0.5})");
        row(R"("algorithm":{"kind":"all-reduce","collective":"Halving Doubling","overlap":"False"})",
            R"("algorithm":{"kind":"all_reduce","collective":"halving_doubling","overlap":false})");
        row(R"("run-on":"Virtual")", R"("run_on":"virtual")");
        row(R"("model":{"kind":"mlp","hidden":"200, 100"})", R"("model":{"kind":"mlp","hidden":[200,100]})");
        row(R"("algorithm":{"kind":"gossip","graph":"edges","edges":"0-1, 1-2, 2-3"})",
            R"("algorithm":{"kind":"gossip","graph":"edges","edges":[[0,1],[1,2],[2,3]]})");
        row(R"("name":5)", R"("name":"5")");
        row(R"("name":0.12345678)", R"("name":"0.12345678")");
    }
    void typedSettings_areReadAsMeant() {
        QFETCH(QByteArray, typed);
        QFETCH(QByteArray, plain);
        const auto read = [](const QByteArray& setting) {
            return parseRunSpec(("{\"stop\":{\"steps\":1}," + setting + "}").toStdString());
        };
        const auto one = read(typed), other = read(plain);
        QVERIFY2(one.ok(), one ? "" : one.error().c_str());
        QVERIFY2(other.ok(), other ? "" : other.error().c_str());
        QVERIFY(*one == *other);
    }
    void ambiguousInput_isRefusedWithBothMeanings() {
        QVERIFY(errorOf(R"({"stop":{"steps":1},"batch":1.000})")
                    .startsWith("batch: \"1.000\" could mean 1 or 1000, expected 1 to 1000000"));
        QVERIFY(errorOf(R"({"stop":{"steps":1},"optimizer":{"kind":"sgd","learning_rate":"1,234"}})")
                    .contains("could mean 1.234 or 1234"));
        QVERIFY(errorOf(R"({"stop":{"steps":1},"run_on":"virtual","run-on":"threads"})")
                    .contains("run-on: given twice"));
    }
    void assignments_takeNamesAsTheyAreTyped() {
        auto json =
            boost::json::parse(R"({"stop":{"steps":1},"optimizer":{"kind":"sgd","learning_rate":1}})");
        for (const char* assignment :
             {"optimizer.learning-rate=0,05", "optimizer.Kind=SGD", "algorithm.kind=all-reduce",
              "evaluate every=5", "model.hidden=20,30"}) {
            auto changed = withAssignment(json, assignment);
            QVERIFY2(changed.ok(), changed ? "" : changed.error().c_str());
            json = *changed;
        }
        const auto spec = runSpecFrom(json);
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QCOMPARE(std::get<SgdOptimizer>(spec->optimizer).learningRate, 0.05);
        QCOMPARE(spec->evaluateEvery, 5);
        QCOMPARE(std::get<MlpModel>(spec->model).hidden, (std::vector<std::int64_t>{20, 30}));
        const auto broken = withAssignment(json, "data={\"kind\":\"idx\",}");
        QVERIFY2(broken.error().find("data: not JSON: line 1, column 14: trailing comma") == 0,
                 broken.error().c_str());
    }

    void filesOfSettings_areReadAsTheyAreSaved() {
        const QTemporaryDir folder;
        const auto load = [&](const QByteArray& bytes) {
            QFile file(folder.filePath("run.json"));
            if (!file.open(QIODevice::WriteOnly)) qFatal("no temporary file");
            file.write(bytes);
            file.close();
            return loadRunSpec(file.fileName().toStdString());
        };
        const QString text = "{\"name\": \"Übung\",\r\n \"stop\": {\"steps\": 1}}";
        QByteArray wide("\xFF\xFE");
        for (const QChar c : text)
            (wide += static_cast<char>(c.unicode())) += static_cast<char>(c.unicode() >> 8);
        for (const QByteArray& bytes :
             {text.toUtf8(), "\xEF\xBB\xBF" + text.toUtf8(), wide, text.toLatin1()}) {
            const auto spec = load(bytes);
            QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
            QCOMPARE(QString::fromStdString(spec->name), QString("Übung"));
        }
        QVERIFY(load("").error().ends_with("run.json: not JSON: line 1, column 1: the text is empty"));
        VERIFY_FACTS(load("PK\3\4").error(), "…run.json: …zip file…unpack…not a settings file");
        QVERIFY(load("{\"stop\": 1,\n\n // x\n}").error().find("line 3, column 2: comments") !=
                std::string::npos);
    }
    void pathsInFilesOfSettings_countFromThem() {
        const QTemporaryDir folder;
        QVERIFY(QDir(folder.path()).mkpath("lab/bilder"));
        QFile file(folder.filePath("lab/run.json"));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write(R"({"stop":{"steps":1},"data":{"kind":"csv","path":"bilder/a","test_path":"bilder/b"},
                       "model":{"kind":"logistic","start_from":"bilder/c"}})");
        file.close();
        const auto spec = loadRunSpec(file.fileName().toStdString());
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        const CsvData& data = std::get<CsvData>(spec->data);
        QCOMPARE(QString::fromStdString(data.path), folder.filePath("lab/bilder/a"));
        QCOMPARE(QString::fromStdString(data.testPath), folder.filePath("lab/bilder/b"));
        const auto back = withPathsFor(toJson(*spec), folder.filePath("lab").toStdString());
        QCOMPARE(back.at("data").at("path").as_string(), "bilder/a");
        QCOMPARE(back.at("data").at("test_path").as_string(), "bilder/b");
        QCOMPARE(QString::fromStdString(spec->weights.startFrom), folder.filePath("lab/bilder/c"));
        QCOMPARE(back.at("model").at("start_from").as_string(), "bilder/c");
    }

    void allProblems_areReportedAtOnce() {
        QCOMPARE(errorOf(R"({"workers":0,"batch":0,"x":1})").count('\n'), 2);
    }

    void deepNesting_isRefusedNotFollowed() {
        QVERIFY(errorOf(QByteArray(100'000, '[')).startsWith("not JSON"));
    }

    void everySetting_survivesWritingAndReading() {
        RunSpec spec;
        spec.name = "Ünïcode \"quoted\"";
        spec.runOn = RunOn::Virtual;
        spec.data = SpiralsData{10, 20, 3, 0.125};
        spec.model = MlpModel{{5, 6, 7}};
        spec.optimizer = AdamOptimizer{0.01, 0.8, 0.9, 1e-7};
        spec.algorithm = AllReduceAlgorithm{Collective::Naive, false, 0.3};
        spec.cluster.overrides = {{.worker = 1, .speed = 0.5, .latencyUs = 3.0, .gbitPerS = {}}};
        spec.cluster.times.forwardMs = 1.5;
        spec.stop = {.steps = 3, .epochs = {}, .rounds = 7, .accuracy = 0.5, .seconds = {}};
        spec.evaluateEvery = 2;
        const auto again = parseRunSpec(toText(spec));
        QVERIFY2(again.ok(), again ? "" : again.error().c_str());
        QVERIFY(*again == spec);
    }

    void assignments_changeOnePlace() {
        auto json = boost::json::parse(R"({"stop":{"steps":1},"model":{"kind":"mlp","hidden":[3]}})");
        for (const char* assignment :
             {"data.kind=idx", "data.path=/some/where", "workers=2", "model.kind=cnn",
              "cluster.overrides.0.worker=1", "cluster.overrides.0.speed=0.5", "name=A name"}) {
            auto changed = withAssignment(json, assignment);
            QVERIFY2(changed.ok(), changed ? "" : changed.error().c_str());
            json = *changed;
        }
        const auto spec = runSpecFrom(json);
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QCOMPARE(std::get<IdxData>(spec->data).path, std::string("/some/where"));
        QVERIFY(std::holds_alternative<CnnModel>(spec->model));  // "hidden" went with the kind it belonged to
        QCOMPARE(spec->cluster.overrides.at(0).speed, 0.5);
        QCOMPARE(spec->name, std::string("A name"));
    }

    void kindThatWasTheDefaultAnyway_costsNoSettings() {
        auto changed = withAssignment(boost::json::parse(R"({"stop":{"steps":1},"model":{"hidden":[10]}})"),
                                      "model.kind=mlp");
        const auto spec = runSpecFrom(*changed);
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QCOMPARE(std::get<MlpModel>(spec->model).hidden, std::vector<std::int64_t>{10});
    }

    void keyGivenTwice_isRefusedAtAnyDepth() {
        QVERIFY(errorOf(R"({"stop":{"steps":1},"stop":{"steps":2}})").contains("stop: given twice"));
        QVERIFY(errorOf(R"({"stop":{"steps":1,"st\u0065ps":2}})").contains("steps: given twice"));
        QVERIFY(!errorOf(R"({"cluster":{"overrides":[{"worker":0},{"worker":1}]}})").contains("twice"));
    }

    void longText_isShownInWholeCharacters() {
        std::string name(55, 'x');
        name += "ä and so on, for a long while";
        const QString error = errorOf(R"({"seed":")" + QByteArray::fromStdString(name) + R"("})");
        QVERIFY2(error.contains("x..., expected"), qPrintable(error));
    }

    void badAssignments_areNamed_data() {
        QTest::addColumn<QString>("assignment");
        for (const char* bad : {"workers", "=3", "a..b=1", "cluster.overrides.5.speed=1", "workers.x=1"})
            QTest::newRow(bad) << QString(bad);
    }
    void badAssignments_areNamed() {
        QFETCH(QString, assignment);
        const auto changed = withAssignment(boost::json::parse(R"({"workers":2,"cluster":{"overrides":[]}})"),
                                            assignment.toStdString());
        QVERIFY(!changed.ok());
        QVERIFY(!changed.error().empty());
    }

    void anotherKindOfFault_keepsItsWorkerAndTime() {
        const auto settings = boost::json::parse(
            R"({"workers":4,"faults":[{"kind":"slow","worker":2,"at_step":7}],"stop":{"steps":9}})");
        const auto changed = withAssignment(settings, "faults.0.kind=kill");
        QVERIFY(changed.ok());
        const auto spec = runSpecFrom(*changed);
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QCOMPARE(spec->faults[0].kind, FaultKind::Kill);
        QCOMPARE(spec->faults[0].worker, 2);
        QCOMPARE(spec->faults[0].atStep, std::optional<std::int64_t>(7));
    }

    void unusedSetting_hasNoFormRow_unlessItIsGiven() {
        RunSpec spec;
        spec.faults.resize(2);
        spec.faults[1].peer = 1;
        const auto rows = formRows(spec);
        const auto has = [&](const char* path) {
            return std::any_of(rows.begin(), rows.end(),
                               [&](const FormRow& row) { return row.path == path; });
        };
        QVERIFY(has("faults.0") && has("faults.0.factor") && !has("faults.0.peer"));
        QVERIFY(has("faults.1.peer"));
        QCOMPARE(idlePaths(spec), std::vector<std::string>{"faults.1.peer"});
        spec.faults[1].kind = FaultKind::CutLink;
        QVERIFY(idlePaths(spec).empty());
    }

    void everyNumber_comesBackToTheBit() {
        std::vector<double> numbers{0.1 + 0.2,
                                    5e-324,
                                    -0.0,
                                    1e22,
                                    1e23,
                                    std::numeric_limits<double>::min(),
                                    std::numeric_limits<double>::max(),
                                    9007199254740993.0};
        Random random(7);
        for (int i = 0; i < 20'000; ++i) {
            const std::uint64_t bits = random.bits();
            for (const double value : {std::bit_cast<double>(bits), std::bit_cast<double>(bits >> 12),
                                       static_cast<double>(bits >> 11) * 0x1p-53})
                if (std::isfinite(value)) numbers.push_back(value);
        }
        const boost::json::value all = boost::json::array(numbers.begin(), numbers.end());
        for (const std::string& text : {boost::json::serialize(all), prettyPrint(all)}) {
            const JsonText read = readJson(text);
            QVERIFY(read);
            for (std::size_t i = 0; i < numbers.size(); ++i)
                QCOMPARE(std::bit_cast<std::uint64_t>(read.value.at(i).to_number<double>()),
                         std::bit_cast<std::uint64_t>(numbers[i]));
        }
    }
    void settingsWithLongNumbers_comeBackAsTheyWere() {
        Random random(8);
        RunSpec spec;
        spec.stop.steps = 5;
        for (int i = 0; i < 1000; ++i) {
            const auto number = [&] { return static_cast<double>(1 + (random.bits() >> 11)) * 0x1p-53; };
            spec.optimizer = SgdOptimizer{number(), number() / 2, number()};
            spec.split = DirichletSplit{.alpha = number()};
            spec.algorithm = FederatedAlgorithm{};
            spec.cluster.link.latencyUs = 1e6 * number();
            const auto again = parseRunSpec(toText(spec));
            QVERIFY2(again.ok(), again ? "" : again.error().c_str());
            QVERIFY2(*again == spec, toText(spec).c_str());
        }
    }

    void formRows_editTheSettingTheyName() {
        RunSpec spec;
        spec.stop.steps = 5;
        for (const FormRow& row : formRows(spec)) {
            using Editor = FormRow::Editor;
            if (row.editor == Editor::Heading || row.editor == Editor::List || row.editor == Editor::Item)
                continue;
            const auto changed = withValue(toJson(spec), row.path, row.value);
            QVERIFY2(changed.ok(), row.path.c_str());
            const auto again = runSpecFrom(*changed);
            QVERIFY2(again.ok(), (row.path + ": " + (again ? "" : again.error())).c_str());
            QVERIFY2(*again == spec, row.path.c_str());
            QVERIFY2(!row.label.empty() && !row.help.empty(), row.path.c_str());
        }
    }

    void presets_areValid() {
        const QDir folder(test::sourcePath("resources/runs"));
        const auto files = folder.entryList({"*.json"});
        QVERIFY(files.size() >= 4);
        for (const QString& file : files) {
            if (file == "presets.json") continue;
            const auto spec = loadRunSpec(folder.filePath(file).toStdString());
            QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        }
    }

    void missingFile_isNamed() {
        const auto spec = loadRunSpec("/no/such/file.json");
        QVERIFY(!spec.ok());
        QCOMPARE(spec.error(), std::string("/no/such/file.json: no such file"));
    }
};

RONDO_TEST(TestRunSpec)

}  // namespace tst_run_spec

#include "tst_run_spec.moc"

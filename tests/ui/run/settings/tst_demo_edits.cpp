// Pinning settings, and saving the demo.
#include <QDir>
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>

#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/kit/save_file.h"
#include "ui/run/settings/demo_edits.h"
#include "ui/run/settings/settings_document.h"

namespace tst_demo_edits {

using namespace rondo;
using namespace rondo::ui;

FormRow rowAt(const SettingsDocument& document, const std::string& path) {
    const std::vector<FormRow> rows = document.rows();
    return *std::ranges::find(rows, path, &FormRow::path);
}

class TestDemoEdits : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

  private Q_SLOTS:
    void everySetting_canBePinned_andOneUndoRemovesIt() {
        for (const QString name :
             {"server-or-ring-straggler", "federated", "pipeline-gpipe", "serve-batches"}) {
            SettingsDocument document;
            QVERIFY(document.open(test::sourcePath("resources/runs/") + name + ".json"));
            setDemoKey(document, "question", "Why?");
            const RunSpec before = document.validSpec();
            int pinned = 0, withAlternatives = 0;
            for (const FormRow& row : document.rows()) {
                if (!canBePinned(row)) continue;
                pinControl(document, row);
                const Problems& problems = document.example().problems;
                QVERIFY2(problems.empty() || problems.front().what == "give at least two alternatives",
                         (row.path + textOf(problems)).c_str());
                ++pinned;
                withAlternatives += problems.empty() ? 1 : 0;
                QVERIFY(document.validSpec() == before);
                document.undoStack().undo();
                QVERIFY(document.example().question.controls.empty());
            }
            QVERIFY2(withAlternatives > pinned / 2, qPrintable(name));
        }
    }

    void alternatives_areReadAsPeopleTypeThem() {
        SettingsDocument document;
        document.startNew();
        for (const auto& [path, text, values] : {std::tuple("workers", "2,4, 8", "[2,4,8]"),
                                                 {"workers", "2 4", "[2,4]"},
                                                 {"optimizer.learning_rate", "0,5, 0,25", "[0.5,0.25]"},
                                                 {"optimizer.learning_rate", "0,5; 1;", "[0.5,1]"},
                                                 {"optimizer.learning_rate", "0,5 0,25", "[0.5,0.25]"},
                                                 {"optimizer.learning_rate", "0.5,0.25, 1", "[0.5,0.25,1]"},
                                                 {"cluster.memory_gb", "None, 2", "[null,2]"},
                                                 {"model.hidden", "8; 16, 16", "[[8],[16,16]]"}}) {
            const FormRow row = rowAt(document, path);
            const boost::json::array expected = boost::json::parse(values).as_array();
            QVERIFY2(alternativesIn(row, text) == expected, text);
            QVERIFY2(alternativesIn(row, alternativesText(row, expected)) == expected, text);
        }
    }

    void everyExample_savedAtAnyAlternative_leadsBackToItself() {
        for (const Preset& preset : test::sample(findPresets(test::sourcePath("resources/runs")), 16)) {
            SettingsDocument document, student;
            QVERIFY(document.open(preset.file, true));
            const ExampleQuestion question = document.example().question;
            const ExampleControl& control = question.controls.front();
            for (const boost::json::value& value : control.values) {
                document.changeTo(*question.with(question.baseline, control, value), control.path);
                QCOMPARE(document.save(folder_.filePath("mine.json")), QString());
                QVERIFY(student.open(folder_.filePath("mine.json")) && !document.dirty());
                const Preset& opened = student.example();
                QVERIFY2(opened.problems.empty(), (question.text + textOf(opened.problems)).c_str());
                QVERIFY(opened.why == preset.why && opened.picture == preset.picture);
                const auto back = opened.question.with(student.validSpec(), opened.question.controls.front(),
                                                       control.valueIn(question.baseline));
                QVERIFY2(back && isSameRun(*back, question.baseline), question.text.c_str());
            }
        }
    }

    void anEditAfterPinning_survivesSavingAtAnotherAlternative() {
        SettingsDocument document;
        document.startNew();
        document.change("compression.kind", "top_k", false);
        pinControl(document, rowAt(document, "compression.kind"));
        document.change("compression.density", 0.25, false);
        const RunSpec edited = document.validSpec();
        document.change("compression.kind", "none", false);
        setDemoKey(document, "question", "Why?");
        document.save(folder_.filePath("mine.json"));
        QVERIFY(document.open(folder_.filePath("mine.json")));
        const ExampleQuestion& question = document.example().question;
        QVERIFY(isSameRun(*question.with(document.validSpec(), question.controls[0], "top_k"), edited));
    }

    void theFilesOfAllAlternatives_moveWithTheFolder() {
        QVERIFY(QDir().mkpath(folder_.filePath("lecturer")));
        QByteArray table = "x,label\n";
        for (int row = 0; row < 400; ++row)
            table += QByteArray::number(row * 0.5) + (row % 2 == 0 ? ",a\n" : ",b\n");
        const QString one = folder_.filePath("lecturer/one.csv"), two = folder_.filePath("lecturer/two.csv");
        for (const QString& file : {one, two}) QCOMPARE(saveFile(file, table), QString());
        SettingsDocument document;
        document.startNew();
        document.modify("data", [&](RunSpec& spec) {
            spec.data = CsvData{};
            std::get<CsvData>(spec.data).path = one.toStdString();
        });
        pinControl(document, rowAt(document, "data.path"));
        setAlternatives(document, 0, alternativesIn(rowAt(document, "data.path"), one + "; " + two));
        QCOMPARE(document.save(folder_.filePath("lecturer/demo.json")), QString());
        QVERIFY(QDir(folder_.path()).rename("lecturer", "student"));
        QVERIFY(document.open(folder_.filePath("student/demo.json")));
        const ExampleControl& control = document.example().question.controls.at(0);
        QVERIFY(control.indexOf(control.valueIn(document.validSpec())) == 0U);
        QCOMPARE(control.values.at(1).as_string().c_str(), folder_.filePath("student/two.csv"));
        QCOMPARE(control.names.at(1), "two.csv");
    }
};

RONDO_TEST(TestDemoEdits)

}  // namespace tst_demo_edits

#include "tst_demo_edits.moc"

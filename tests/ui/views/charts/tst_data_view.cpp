#include <QFile>
#include <QTemporaryDir>
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/charts/boundary_view.h"

namespace tst_data_view {

using namespace rondo;
using namespace rondo::ui;

class tst_data_view : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    RunStore store_;
    ClassNames names_;
    std::unique_ptr<BoundaryView> view_;

    std::string write(const QString& name, const QByteArray& bytes) {
        QFile file(folder_.filePath(name));
        if (file.open(QIODevice::WriteOnly)) file.write(bytes);
        return file.fileName().toStdString();
    }
    /// The texts that the view shows once it has read the data.
    QStringList shownOf(const DataSpec& data) {
        RunSpec spec;
        spec.data = data;
        view_->setPreview(resolveRun(spec));
        if (view_->sample() || !QTest::qWaitFor([this] { return view_->sample() != nullptr; }, 30'000))
            return {"it was not read on another thread"};
        QStringList texts;
        for (const auto& painted : test::TextRecorder::record(*view_)) texts << painted.text;
        return texts;
    }

  private Q_SLOTS:
    void init() {
        view_ = std::make_unique<BoundaryView>(store_, names_);
        view_->resize(698, 412);
        view_->show();
    }
    void cleanup() { view_.reset(); }

    void table_showsColumnsRowsAndClassBalance() {
        QByteArray rows = "height,weight,city,outcome\n";
        for (int i = 0; i < 100; ++i)
            rows += QByteArray::number(150 + i % 37) + ',' + QByteArray::number(50 + i % 23) +
                    (i % 3 ? ",Oslo" : ",Rome") + (i % 4 ? ",stays\n" : ",leaves\n");
        CsvData table;
        table.path = write("people.csv", rows);
        const QStringList texts = shownOf(table);
        for (const char* text :
             {"height", "category", "outcome", "label", "151", "Oslo", "Training samples by class"})
            QVERIFY2(texts.contains(text), text);
        const DataSample& sample = *view_->sample();
        QVERIFY(sample.classCounts.at(1) > 2 * sample.classCounts.at(0));
        for (const Theme* theme : {&Theme::light(), &Theme::projector()})
            for (const QSize size : {QSize(698, 412), QSize(1062, 182), QSize(400, 280)}) {
                setTheme(*view_, *theme);
                view_->resize(size);
                QCOMPARE(test::textProblems(*view_), QStringList());
            }
    }

    void sequencesAndText_showInputsAndTargets() {
        QVERIFY(shownOf(SequencesData{.task = SequenceTask::Sort}).contains("Target"));
        const auto& columns = view_->sample()->columns;
        QStringList tokens = columns[0].cells[0].split(' ', Qt::SkipEmptyParts);
        tokens.sort();
        QCOMPARE(columns[1].cells[0].split(' ', Qt::SkipEmptyParts), tokens);
        QVERIFY(shownOf(TextData{write("a.txt", QByteArray("to be or not to be, ").repeated(200))})
                    .contains("Input"));
        QCOMPARE(view_->sample()->columns[1].cells[0].chopped(1),
                 view_->sample()->columns[0].cells[0].mid(1));
    }

    void imagesAndPoints_areShownBeforeARun() {
        QVERIFY(shownOf(DigitsData{}).size() > 30);
        QVERIFY(shownOf(SpiralsData{}).contains("Class 1"));
        QVERIFY(view_->planeArea().height() > 0.9 * view_->height());
    }

    void missingFile_isExplained() {
        CsvData table;
        table.path = folder_.filePath("none.csv").toStdString();
        QVERIFY(shownOf(table).join(' ').contains("can't be read"));
    }
};

RONDO_TEST(tst_data_view)

}  // namespace tst_data_view

#include "tst_data_view.moc"

// The scores and held checkpoints that model files carry, also if they are damaged.
#include <QTemporaryDir>
#include <QTest>
#include <fstream>

#include "engine/training/checkpoint/checkpoint_notes.h"
#include "engine/training/checkpoint/earlier_model.h"
#include "engine/training/checkpoint/export_origin.h"
#include "tests/support/samples/made_checkpoint.h"
#include "tests/support/test_main.h"

namespace tst_checkpoint_notes {

using namespace rondo;
using namespace rondo::test;

class TestCheckpointNotes : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    std::string path(const char* name) const { return folder_.filePath(name).toStdString(); }

  private Q_SLOTS:
    void newMetadata_leavesTheCheckpointAsItWas() {
        const std::string file = path("state.safetensors");
        const CheckpointNotes pending{
            .held = {{path("state-step-3.safetensors"), "ab", TestScore{0.5, 0.75}}}};
        QVERIFY(writeCheckpoint(file, madeCheckpoint(), toMetadata(pending)).empty());
        const HeldCheckpoint held = checkpointNotesIn(file).held.at(0);
        QCOMPARE(held.file, pending.held[0].file);
        QCOMPARE(toText(held.best.value()), "0.5000,0.7500");

        QVERIFY(replaceCheckpointMetadata(file, toMetadata({.best = TestScore{-2.25}})).empty());
        QVERIFY(checkpointNotesIn(file).held.empty());
        QCOMPARE(checkpointNotesIn(file).best.value().main, -2.25);
        QCOMPARE(encodeCheckpoint(readCheckpoint(file).value()), encodeCheckpoint(madeCheckpoint()));
    }

    void damagedCheckpoint_getsNoNewChecksum() {
        const std::string file = path("damaged");
        QVERIFY(writeCheckpoint(file, madeCheckpoint()).empty());
        std::fstream(file).seekp(-40, std::ios::end) << "damage";
        QVERIFY(!replaceCheckpointMetadata(file, {}).empty());
        QVERIFY(!readCheckpoint(file));
    }

    void heldFiles_areOnlyThoseThatARunWouldHaveNamed() {
        const std::string file = path("run.ckpt");
        for (const char* list :
             {"", "7", "[1, null, {}]", R"([{"file": 3}])", R"([{"file": "thesis.tex"}])",
              R"([{"file": "run-step-1/../../thesis.tex"}])", R"([{"file": "/run-step-1.ckpt"}])"}) {
            QVERIFY(writeCheckpoint(file, madeCheckpoint(), {{"rondo_held", list}}).empty());
            QVERIFY2(checkpointNotesIn(file).held.empty(), list);
        }
    }

    void damagedScore_isUnknown() {
        for (const char* text : {"", "nan", "inf", "0.5,", ",0.5", "0.5,0.5,0.5", "0.5 ", "1e999"})
            QVERIFY2(!testScoreFrom(text), text);
    }

    void originOfAnExport_isFoundAmongOtherBytes_butNotIfItIsCut() {
        const ExportOrigin origin{"0123456789abcdef01234567", 42, TestScore{0.9512}};
        const std::string bytes = std::string("\0\xff", 2) + origin.text();
        QCOMPARE(ExportOrigin::foundIn(bytes + "rest").value().text(), origin.text());
        for (std::size_t length = 0; length < bytes.size(); ++length) {
            const std::vector<char> cut(bytes.data(), bytes.data() + length);
            QVERIFY(!ExportOrigin::foundIn(std::string_view(cut)));
        }
    }

    void withARareClass_theAucMustHoldToo() {
        const TestScore best{0.95, 0.9};
        QVERIFY(whyNotAsGood(TestScore{0.92, 0.87}, best, Metric::TestAccuracy).empty());
        QVERIFY(whyNotAsGood(TestScore{0.919, 0.9}, best, Metric::TestAccuracy).contains("accuracy"));
        QVERIFY(whyNotAsGood(TestScore{0.95, 0.5}, best, Metric::TestAccuracy).contains("AUC"));
    }
};

RONDO_TEST(TestCheckpointNotes)

}  // namespace tst_checkpoint_notes

#include "tst_checkpoint_notes.moc"

// The glossary has an entry for every setting and option of the form.
#include <QTest>

#include "engine/lessons/glossary.h"
#include "engine/stored/released_names.h"
#include "tests/support/every_setting.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_glossary {

using namespace rondo;

class TestGlossary final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everySettingAndOption_isExplained() {
        const auto glossary = Glossary::read(test::sourcePath("resources/glossary.md"));
        QVERIFY2(glossary, glossary.ok() ? "" : glossary.error().c_str());
        const std::vector<SettingWords> settings = everySetting();
        QVERIFY(settings.size() > 150);
        std::string missing;
        for (const SettingWords& setting : settings) {
            if (!glossary->find(setting.path)) missing += setting.path + '\n';
            for (const std::string& option : setting.choices)
                if (!glossary->find(setting.path + "=" + option))
                    missing += setting.path + "=" + option + '\n';
        }
        QVERIFY2(missing.empty(), missing.c_str());
        for (const GlossaryEntry& entry : glossary->entries())
            QVERIFY2(entry.firstSentence().size() > 10 && entry.firstSentence().size() < 260,
                     (entry.name + ": " + entry.firstSentence()).c_str());
    }

    void releasedNames_findTheEntryOfTheStandardName() {
        const Glossary glossary = *Glossary::read(test::sourcePath("resources/glossary.md"));
        const auto entryOf = [&](std::string_view path) {
            return glossary.find(QString::fromUtf8(path).replace(".kind=", "=").toStdString());
        };
        for (const SettingAlias& alias : settingAliases()) {
            const std::string released = releasedPath(alias.standard);
            QVERIFY2(entryOf(released), released.c_str());
            // privacy.clip has two meanings, and leads to the more common one.
            if (alias.kind.empty()) QVERIFY2(entryOf(released) == entryOf(alias.standard), released.c_str());
        }
    }

    void termsFromPyTorch_haveAnEntry() {
        const Glossary glossary = *Glossary::read(test::sourcePath("resources/glossary.md"));
        for (const char* term :
             {"DDP", "FSDP", "World size", "All-gather", "Reduce-scatter", "Gradient accumulation",
              "Activation checkpointing", "Device mesh", "FedAvg", "Noise multiplier", "Throughput"})
            QVERIFY2(glossary.find(term), term);
    }

    void entriesAreFound_byWhatTheScreenShows() {
        const auto glossary = Glossary::parse(
            "# Words\nHow it is written.\n\n# Servers\n## Stale\nShown: algorithm.mode=stale; Age, mean\n"
            "Formula: s\nPaper: Ho et al. 2013\nLesson: straggler\nA worker may be **ahead**. Not far.\n"
            "\n## Mode\nShown: algorithm.mode\nAt once (**sync**) or **pipedream-2bw**.\n");
        QVERIFY2(glossary, glossary.ok() ? "" : glossary.error().c_str());
        const GlossaryEntry* stale = glossary->find("algorithm.mode=stale");
        QVERIFY(stale && stale == glossary->find("STALE") && stale == glossary->find("age, mean"));
        QCOMPARE(stale->firstSentence(), std::string("A worker may be ahead."));
        QCOMPARE(stale->section, std::string("Servers"));
        QCOMPARE(stale->formula + stale->paper + stale->lesson, std::string("sHo et al. 2013straggler"));
        // An option that has no entry is in that of its setting.
        QCOMPARE(glossary->find("algorithm.mode=pipedream_2bw")->name, std::string("Mode"));
        QVERIFY(!glossary->find("algorithm.mode=async") && !glossary->find("How it is written."));
    }

    void mistakes_areNamedWithTheirLine() {
        const auto twice = Glossary::parse("## Ring\nText.\n## Circle\nShown: ring\nText.\n");
        QCOMPARE(twice.error(), std::string("line 4: \"ring\" is already defined by the entry \"Ring\""));
        QCOMPARE(Glossary::parse("## Ring\n").error(), std::string("Ring: the entry has no definition"));
    }
};

RONDO_TEST(TestGlossary)

}  // namespace tst_glossary

#include "tst_glossary.moc"

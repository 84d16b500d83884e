// Stored settings get the defaults of their time, and retired keys are converted.
#include <QTest>

#include "engine/base/json/read_json.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/released_names.h"
#include "engine/stored/stored_settings.h"
#include "tests/support/test_main.h"

namespace tst_stored_settings {

using namespace rondo;

QString sharingOf(boost::json::value settings) {
    const boost::json::value* found = findSetting(settings, "cluster.link.sharing");
    return found ? found->as_string().c_str() : "";
}

class TestStoredSettings : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void formerDefault_isWrittenOut_data() {
        QTest::addColumn<QByteArray>("stored");
        QTest::addColumn<QString>("sharing");
        QTest::newRow("no version") << QByteArray(R"({"run_on": "virtual"})") << "fifo";
        QTest::newRow("real links") << QByteArray(R"({"run_on": "lab"})") << "";
        const QByteArray automatic = R"({"run_on": "virtual", "cluster": {"link": {"sharing": "auto"})";
        QTest::newRow("auto on equal links") << automatic + "}}"
                                             << "fifo";
        QTest::newRow("auto on unequal links") << automatic + R"(, "overrides": [{"gbit_per_s": 2}]}})"
                                               << "auto";
        QTest::newRow("given") << QByteArray(R"({"cluster": {"link": {"sharing": "fair"}}})") << "fair";
        QTest::newRow("sites were fair")
            << QByteArray(R"({"run_on": "virtual", "cluster": {"sites": []}})") << "";
        QTest::newRow("0.9") << QByteArray(R"({"run_on": "virtual", "rondo_version": "0.9.0"})") << "";
        QTest::newRow("0.10") << QByteArray(R"({"run_on": "virtual", "rondo_version": "0.10.1"})") << "";
        QTest::newRow("a damaged version")
            << QByteArray(R"({"run_on": "virtual", "rondo_version": 9})") << "fifo";
        QTest::newRow("a damaged group") << QByteArray(R"({"run_on": "virtual", "cluster": 3})") << "";
        QTest::newRow("no object") << QByteArray("[1]") << "";
    }
    void formerDefault_isWrittenOut() {
        QFETCH(QByteArray, stored);
        QFETCH(QString, sharing);
        QCOMPARE(sharingOf(withDefaultsOfTheirTime(readJson(stored.toStdString()).value)), sharing);
    }

    void report_namesTheVersionOfItsSettings() {
        boost::json::object report{{"spec", {{"run_on", "virtual"}}}};
        QCOMPARE(sharingOf(settingsOfReport(report)), "fifo");
        report["rondo_version"] = "0.9.0";
        QCOMPARE(sharingOf(settingsOfReport(report)), "");
    }

    void secondSwitch_keepsTheRacksOfAHierarchicalAllReduce() {
        for (const std::string collective : {"hierarchical", "ring"}) {
            const auto spec = parseRunSpec(
                R"({"run_on": "simulated", "workers": 4, "stop": {"steps": 1}, "algorithm": {"kind": "all_reduce", "collective": ")" +
                collective +
                R"("}, "cluster": {"link": {"sharing": "fair"}, "groups": {"size": 2, "gbit_per_s": 0.5},
                "overrides": [{"worker": 3, "Second-Switch": "yes"}, {"worker": 1, "second_switch": false}]}})");
            QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
            QCOMPARE(spec->cluster.sites.at(0).workers, std::vector<std::int64_t>{3});
            QCOMPARE(spec->cluster.sites.at(0).gbitPerS, 0.5);
            QCOMPARE(spec->cluster.groups.size, collective == "ring" ? 0 : 2);
        }
    }

    void unlistedSwitches_areKept_butNeverOffered() {
        const std::string start = R"({"stop": {"steps": 1}, "data": {"kind": "csv", "path": "no.csv", )";
        const auto spec = parseRunSpec(start + R"("earlier_names": true}})");
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QVERIFY(readsEarlierNames(parseRunSpec(toText(*spec))->data));
        QVERIFY(parseRunSpec(start + R"("nothing": 1}})").error().find("earlier") == std::string::npos);
    }
};

RONDO_TEST(TestStoredSettings)

}  // namespace tst_stored_settings

#include "tst_stored_settings.moc"

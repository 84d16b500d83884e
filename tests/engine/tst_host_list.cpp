// Lists of machines, as people write them for mpirun, DeepSpeed, Dask and Slurm.
#include <QTest>
#include <set>

#include "engine/training/messages/host_list.h"
#include "tests/support/test_main.h"

namespace tst_host_list {

QString parsed(const QString& text) {
    const auto hosts = rondo::parseHostList(text.toStdString(), "hosts");
    if (!hosts) return QString::fromStdString(hosts.error());
    QStringList names;
    for (const auto& host : *hosts)
        names << QString::fromStdString(host.label()) +
                     (host.workers > 1 ? QString("*%1").arg(host.workers) : "");
    return names.join(' ');
}

class TestHostList : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void namesRangesAndSlots() {
        QCOMPARE(parsed("# room 2\r\n\r\n  a, me@b\tc # by the door\r\n"), "a me@b c");
        QCOMPARE(parsed("pc[08-10].lab,n[9-10, 12]"), "pc08.lab pc09.lab pc10.lab n9 n10 n12");
        QCOMPARE(parsed("r[1-2]n[1-2] slots=2"), "r1n1*2 r1n2*2 r2n1*2 r2n2*2");
        QCOMPARE(parsed("a slots = 4 max_slots=8\nb\nb\na"), "a*5 b*2");
        QCOMPARE(parsed("me@school.example@fe80::1%eth0 10.0.0.[1-2]"),
                 "me@school.example@fe80::1%eth0 10.0.0.1 10.0.0.2");
    }
    void hostfilesOfMpichAndOpenMpi() {
        QCOMPARE(parsed("a:4 # big\nb\npc[1-2]:2,c\na:1"), "a*5 b pc1*2 pc2*2 c");
        QCOMPARE(parsed("a:2 binding=user:0,1 ifhn=a-ib user=joe\nb"), "joe@a*2 b");
        QCOMPARE(parsed("a cpu=2 max-cpu=4\nb port=2222 count=3\nb"), "a*2 b port=2222*3 b");
    }
    void workers_haveDistinctNamesThatAHostAccepts() {
        const std::string longName(200, 'x');
        const auto hosts =
            rondo::parseHostList("me@a:2 you@a\na port=23\n" + longName + "[1-3]:300", "hosts");
        std::set<std::string> names;
        for (const auto& host : *hosts)
            for (int slot = 0; slot < host.workers; ++slot) names.insert(host.workerName(slot).substr(0, 64));
        QCOMPARE(names.size(), 904U);
        QVERIFY(names.contains("a") && names.contains("a (2)") && names.contains("you@a"));
    }
    void badEntries_areRefusedWithTheirLine() {
        QStringList entries{"-oProxyCommand=x",
                            "-v",
                            "me@-v",
                            "a;b",
                            "$(a)",
                            "`a`",
                            "a'b",
                            "me@",
                            "@a",
                            "a:2222",
                            "a:0",
                            "a:",
                            ":4",
                            "a port=0",
                            "a port=70000",
                            "port=22",
                            "a user=-oProxyCommand",
                            "a user=x;y",
                            "a gpus=2",
                            "pc[1-",
                            "pc[]",
                            "pc]1[",
                            "pc[3-1]",
                            "pc[a-c]",
                            "pc[1,]",
                            "slots=2",
                            "a slots=0",
                            "a slots=two",
                            "a slots=1024",
                            "a slots=99999999999",
                            "pc[0-999999999]",
                            "a[0-99][0-99]"};
        entries << QString("[1]").repeated(50'000) << QString(100'000, 'a') << QString("a") + QChar(0);
        for (const QString& entry : entries)
            QVERIFY2(parsed("good\n" + entry).startsWith("hosts, line 2: "), qPrintable(entry.left(40)));
        QVERIFY(parsed("# nothing\n").contains("no machine"));
    }
};

RONDO_TEST(TestHostList)

}  // namespace tst_host_list

#include "tst_host_list.moc"

// Lists of machines, as people write them for mpirun, DeepSpeed, Dask and Slurm.
#include <QTest>

#include "engine/training/messages/host_list.h"
#include "tests/support/test_main.h"

namespace tst_host_list {

QString parsed(const QString& text) {
    const auto hosts = rondo::parseHostList(text.toStdString(), "hosts");
    if (!hosts) return QString::fromStdString(hosts.error());
    QStringList names;
    for (const auto& host : *hosts)
        names << QString::fromStdString(host.destination) +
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
                            "a:22",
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

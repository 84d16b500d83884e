// The direction of dependencies: engine includes no other part, ui includes engine but no Torch header, app
// includes all.
#include <QDirIterator>
#include <QTest>

#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_layers {

namespace {

QStringList includesOf(const QString& file) {
    QFile source(file);
    if (!source.open(QIODevice::ReadOnly)) return {};
    QStringList found;
    static const QRegularExpression include("^\\s*#\\s*include\\s*[<\"]([^>\"]+)[>\"]",
                                            QRegularExpression::MultilineOption);
    for (auto i = include.globalMatch(QString::fromUtf8(source.readAll())); i.hasNext();)
        found << i.next().captured(1);
    return found;
}

}  // namespace

class TestLayers : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void includes_runOneWayOnly_data() {
        QTest::addColumn<QString>("folder");
        QTest::addColumn<QString>("except");
        QTest::addColumn<QString>("forbidden");
        QTest::newRow("engine includes no other part") << "engine"
                                                       << ""
                                                       << "^(ui|net|app)/|^Q[A-Z]|^Qt|^boost/(asio|beast)";
        const QString training =
            "engine/(training/"
            "(tensors|gpu|ranks|gradient_inversion|coordinator|live|serving_ranks|serving_run)";
        const QString torch = "^(torch|ATen|c10|gloo)/|^" + training + ")/";
        QTest::newRow("only the training folders of engine include LibTorch")
            << "engine" << training + "|comm/gloo)/" << torch;
        QTest::newRow("ui includes engine") << "ui"
                                            << ""
                                            << "^(net|app)/|" + torch;
        QTest::newRow("net includes engine") << "net"
                                             << ""
                                             << "^(ui|app)/|^Q[A-Z]|^Qt";
        QTest::newRow("the command line has no Qt") << "app/cli"
                                                    << ""
                                                    << "^ui/|^Q[A-Z]|^Qt";
    }
    void includes_runOneWayOnly() {
        QFETCH(QString, folder);
        QFETCH(QString, except);
        QFETCH(QString, forbidden);
        const QDir root(rondo::test::sourcePath());
        const QRegularExpression wrong(forbidden), allowed("^" + except);
        int looked = 0;
        for (QDirIterator files(root.filePath(folder), {"*.h", "*.cpp"}, QDir::Files,
                                QDirIterator::Subdirectories);
             files.hasNext();) {
            const QString file = files.next();
            if (!except.isEmpty() && root.relativeFilePath(file).contains(allowed)) continue;
            ++looked;
            for (const QString& include : includesOf(file))
                QVERIFY2(!wrong.match(include).hasMatch(),
                         qPrintable(root.relativeFilePath(file) + " includes " + include));
        }
        QVERIFY(looked > 0 || folder == "net");
    }

    void linuxOnlyCalls_stayInThePlatformFolder() {
        const QRegularExpression linuxOnly(
            R"re("/proc/|"/sys/|<linux/|<malloc\.h>|\b(prctl|signalfd|eventfd|timerfd_\w+|epoll_\w+|inotify_\w+|)re"
            R"re(pipe2|accept4|dup3|memfd_create|mallopt|sched_[gs]etaffinity|O_TMPFILE|SOCK_CLOEXEC|)re"
            R"re(SOCK_NONBLOCK|TCP_INFO|TCP_CONGESTION|SIOCOUTQ|CLOCK_BOOTTIME)\b)re");
        const QDir root(rondo::test::sourcePath());
        int inPlatform = 0;
        for (const char* folder : {"engine", "net", "ui", "app"})
            for (QDirIterator files(root.filePath(folder), {"*.h", "*.cpp"}, QDir::Files,
                                    QDirIterator::Subdirectories);
                 files.hasNext();) {
                QFile source(files.next());
                QVERIFY(source.open(QIODevice::ReadOnly));
                const auto found = linuxOnly.match(QString::fromUtf8(source.readAll()));
                if (!found.hasMatch()) continue;
                const QString name = root.relativeFilePath(source.fileName());
                QVERIFY2(name.startsWith("engine/base/platform/"),
                         qPrintable(name + " uses " + found.captured()));
                ++inPlatform;
            }
        QVERIFY(inPlatform > 0);
    }
};

RONDO_TEST(TestLayers)

}  // namespace tst_layers

#include "tst_layers.moc"

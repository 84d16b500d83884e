// `rondo --screenshot`, for scripts.
#include <QDir>
#include <QFileInfo>
#include <QProcess>
#include <QProcessEnvironment>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"
#include "ui/pages/session.h"

namespace tst_screenshot {

using namespace rondo;

namespace {
const QString kRuns = test::sourcePath("resources/runs/");
}

class TestScreenshot final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void bothPictures_areWritten_andTheExitCodeIs0() {
        QCOMPARE(rondo(), 0);
        QVERIFY(QFileInfo(folder_.filePath("pictures/start.png")).size() > 1000);
        QVERIFY(QFileInfo(folder_.filePath("pictures/after-0.2s.png")).size() > 1000);
    }

    void unwritablePicture_isExitCode1_data() {
        QTest::addColumn<QString>("name");
        QTest::newRow("first") << "start.png";
        QTest::newRow("second") << "after-0.2s.png";
    }
    void unwritablePicture_isExitCode1() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(QString, name);
        QDir(folder_.path()).mkpath("pictures/" + name);  // a folder stands in its place
        QCOMPARE(rondo(), 1);
        QVERIFY2(errors_.contains(name.toUtf8() + " can't be written: Is a directory"), errors_);
    }
    void unsavedSettings_areKept_andDelayNothing_data() {
        QTest::addColumn<QStringList>("arguments");
        QTest::newRow("no file") << QStringList();
        QTest::newRow("settings") << QStringList(kRuns + "simulated-ring-8.json");
        QTest::newRow("recording") << QStringList(
            QString(test::sourcePath("resources/recordings/welcome.rondo")));
    }
    void unsavedSettings_areKept_andDelayNothing() {
        SKIP_UNLESS_EXHAUSTIVE();
        QFETCH(QStringList, arguments);
        QDir(folder_.path()).mkpath("config/Rondo");
        const QString mine = folder_.filePath("mine.json"),
                      session = folder_.filePath("config/Rondo/rondo.ini");
        write(mine, R"({"name": "Mine", "stop": {"steps": 5}, "batch": 8})");
        ui::Session(session).keepSettings(
            {R"({"name": "Mine", "stop": {"steps": 5}, "batch": 16})", mine, true, ui::fingerprintOf(mine)});
        const QByteArray before = read(session);
        QCOMPARE(rondo(arguments), 0);
        QCOMPARE(read(session), before);
    }

    void missingDisplay_isNamedWithWhatToDo_data() {
        QTest::addColumn<QByteArray>("variable");
        QTest::addColumn<QByteArray>("says");
        QTest::newRow("none") << QByteArray() << QByteArray("There is no display");
        QTest::newRow("X11 without a server")
            << QByteArray("DISPLAY=:4711") << QByteArray("Cannot open the display :4711");
        QTest::newRow("Wayland without a server")
            << QByteArray("WAYLAND_DISPLAY=missing") << QByteArray("ayland");
    }
    void missingDisplay_isNamedWithWhatToDo() {
        SKIP_UNLESS_ROW("X11 without a server", "Wayland without a server");
        QFETCH(QByteArray, variable);
        QFETCH(QByteArray, says);
        auto environment = test::headlessIn(folder_);
        for (const char* name : {"QT_QPA_PLATFORM", "DISPLAY", "WAYLAND_DISPLAY"}) environment.remove(name);
        if (!variable.isEmpty()) environment.insert(variable.split('=')[0], variable.split('=')[1]);
        QCOMPARE(start({kRuns + "welcome.json"}, environment), 1);
        QVERIFY2(errors_.contains(says) && errors_.contains("rondo-cli run"), errors_);
        QVERIFY2(!errors_.contains("qt.qpa") && !errors_.contains("plugin"), errors_);
        QCOMPARE(start({"--try-display"}, environment), 1);
        // Pictures need none.
        if (variable.isEmpty())
            QCOMPARE(start({"--screenshot", folder_.filePath("pictures"), "--after", "0.2"}, environment), 0);
    }
    void cleanup() { QDir(folder_.filePath("pictures")).removeRecursively(); }

  private:
    int rondo(const QStringList& arguments = {}) {
        return start(QStringList{"--screenshot", folder_.filePath("pictures"), "--after", "0.2"} + arguments,
                     test::headlessIn(folder_));
    }
    int start(const QStringList& arguments, const QProcessEnvironment& environment) {
        QProcess program;
        program.setProcessEnvironment(environment);
        program.start(test::buildPath("app/rondo"), arguments);
        if (!program.waitForFinished(60'000)) program.kill();
        errors_ = program.readAllStandardError();
        return program.exitStatus() == QProcess::NormalExit ? program.exitCode() : -1;
    }
    static void write(const QString& name, const QByteArray& bytes) {
        QFile file(name);
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write(bytes);
    }
    static QByteArray read(const QString& name) {
        QFile file(name);
        return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
    }
    QTemporaryDir folder_;
    QByteArray errors_;
};

RONDO_TEST(TestScreenshot)

}  // namespace tst_screenshot

#include "tst_screenshot.moc"

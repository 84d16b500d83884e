#pragma once

#include <QApplication>
#include <QTest>

namespace rondo::test {

/// This process checks every `count`-th example, starting with the one at `index`.
struct Part {
    int index = 0, count = 1;
};

/// Runs a test that is constructed from a Part. A first argument "2/4" checks the second of four parts.
template <class Test>
int runPart(int argc, char** argv) {
    const QApplication application(argc, argv);
    QApplication::setStyle(QStringLiteral("Fusion"));
    QStringList arguments = QApplication::arguments();
    const QStringList part = arguments.value(1).split('/');
    if (part.size() == 2) arguments.removeAt(1);
    Test test(part.size() == 2 ? Part{part[0].toInt() - 1, part[1].toInt()} : Part{});
    return QTest::qExec(&test, arguments);
}

}  // namespace rondo::test

#pragma once

#include <QTest>
#include <functional>
#include <string_view>
#ifdef QT_WIDGETS_LIB
#include <QApplication>
#endif

// Qt Test gives a condition 5 s, which a busy machine can exceed.
#undef QTRY_VERIFY
#undef QTRY_VERIFY2
#undef QTRY_COMPARE
#define QTRY_VERIFY(condition) QTRY_VERIFY_WITH_TIMEOUT(condition, 60'000)
#define QTRY_VERIFY2(condition, message) QTRY_VERIFY2_WITH_TIMEOUT(condition, message, 60'000)
#define QTRY_COMPARE(actual, expected) QTRY_COMPARE_WITH_TIMEOUT(actual, expected, 60'000)

namespace rondo::test {

/// A program holds all tests of a folder; ctest starts it once for each, by the name of its source:
/// `engine_tests tst_dataset [slot …]`.
struct Registered {
    Registered(const char* source, std::function<int(int, char**)> main);
};

/// Another program that this one is when it is started under its name, however many arguments follow.
struct PlayedProgram {
    std::string_view name;
    int (*main)(int, char**) = nullptr;
};
inline PlayedProgram playedProgram;

template <typename Test>
int runs(int argc, char** argv) {
#ifdef QT_WIDGETS_LIB
    QApplication application(argc, argv);
#else
    QCoreApplication application(argc, argv);
#endif
    Test test;
    return QTest::qExec(&test, argc, argv);
}

}  // namespace rondo::test

/// Once in a source, in a namespace of the source's name, since several are compiled as one.
#define RONDO_TEST(Test) static const rondo::test::Registered registered(__FILE__, rondo::test::runs<Test>);

/// The same for a test that has to prepare its process, or plays another program when it starts itself:
/// RONDO_TEST_MAIN(int argc, char** argv) { … }
#define RONDO_TEST_MAIN(...)                                            \
    static int ownMain(__VA_ARGS__);                                    \
    static const rondo::test::Registered registered(__FILE__, ownMain); \
    static int ownMain(__VA_ARGS__)

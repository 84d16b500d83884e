#pragma once

#include <QTest>
#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace rondo::test {

/// True under `tests/run --all`, which sets RONDO_EXHAUSTIVE, and if slots are named on the command line.
/// Tests with costly variants then run all of them instead of a sample.
inline bool exhaustive() {
    return !qEnvironmentVariableIsEmpty("RONDO_EXHAUSTIVE");
}

/// By default, the first variant and every `stride`th after it.
template <class List>
List sample(const List& variants, int stride) {
    List chosen;
    int index = 0;
    for (const auto& variant : variants)
        if (index++ % stride == 0 || exhaustive()) chosen.push_back(variant);
    return chosen;
}

inline bool isRow(std::initializer_list<std::string_view> rows) {
    return std::ranges::count(rows, std::string_view(QTest::currentDataTag())) > 0;
}

}  // namespace rondo::test

/// Leaves a slot or a row to `tests/run --all`.
#define SKIP_UNLESS_EXHAUSTIVE()                                             \
    do {                                                                     \
        if (!rondo::test::exhaustive()) QSKIP("Runs with tests/run --all."); \
    } while (false)

/// By default, runs only the first row of a slot and every `stride`th after it.
#define SKIP_UNLESS_SAMPLED(stride)                           \
    do {                                                      \
        static int rows = 0;                                  \
        if (rows++ % (stride) != 0) SKIP_UNLESS_EXHAUSTIVE(); \
    } while (false)

/// By default, runs only the rows with these names.
#define SKIP_UNLESS_ROW(...)                                              \
    do {                                                                  \
        if (!rondo::test::isRow({__VA_ARGS__})) SKIP_UNLESS_EXHAUSTIVE(); \
    } while (false)

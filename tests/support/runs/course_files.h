#pragma once

#include <QDir>
#include <QTest>

#include "tests/support/places.h"

namespace rondo::test {

/// Adds the column "file", and a row for each lesson of the course.
inline void addCourseRows() {
    QTest::addColumn<QString>("file");
    const QDir folder(sourcePath("resources/lessons"));
    for (const QString& file : folder.entryList({QStringLiteral("[0-9]*.md")}))
        QTest::newRow(qPrintable(file)) << folder.filePath(file);
}

}  // namespace rondo::test

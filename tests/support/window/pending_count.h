#pragma once

#include <QCoreApplication>
#include <QStringList>
#include <QVariant>

namespace rondo::test {

/// The number of pieces of ui::PendingWork, read as the journeys' probe reads it.
inline qsizetype pendingCount() {
    return QCoreApplication::instance()->property("pendingWork").toStringList().size();
}

}  // namespace rondo::test

#pragma once

#include <QPainter>
#include <QPdfWriter>

namespace rondo::test {

/// Writes a PDF whose pages have these titles, below a running head in smaller type.
inline QString writeSlideDeck(const QString& file, const QStringList& titles) {
    QPdfWriter writer(file);
    writer.setPageSize(QPageSize(QSizeF(160, 90), QPageSize::Millimeter, {}, QPageSize::ExactMatch));
    writer.setResolution(72);
    QPainter painter(&writer);
    for (bool isFirst = true; const QString& title : titles) {
        if (!std::exchange(isFirst, false)) writer.newPage();
        painter.setFont(QFont(QStringLiteral("DejaVu Sans"), 7));
        painter.drawText(10, 10, QStringLiteral("Distributed learning, week 6"));
        painter.setFont(QFont(QStringLiteral("DejaVu Sans"), 18));
        painter.drawText(10, 60, title);
    }
    return file;
}

}  // namespace rondo::test

#include "ui/home/thumbnail.h"

#include <algorithm>

#include "ui/home/thumbnail_parts.h"

namespace rondo::ui {

bool ThumbnailSubject::varies(const char* path) const {
    const QString name = QLatin1String(path);
    return field == name ||
           std::ranges::any_of(sweep, [&](const QString& values) { return values.startsWith(name + '='); });
}

void paintThumbnail(QPainter& painter, const QRectF& area, const ThumbnailSubject& subject,
                    const Theme& theme) {
    constexpr double kHalfApart = 53;
    Sketch sketch(painter, area, {228, 102}, theme);
    painter.translate(114, 51);
    if (subject.cluster) return sketchCluster(sketch, *subject.cluster);
    if (sketchWidePicture(sketch, subject.spec)) return;
    const Motif motif = motifOf(subject);
    if (motif) painter.translate(-kHalfApart, 0);
    sketchTopology(sketch, subject.spec);
    if (!motif) return;
    painter.translate(2 * kHalfApart, 0);
    motif(sketch, subject.spec);
}

}  // namespace rondo::ui

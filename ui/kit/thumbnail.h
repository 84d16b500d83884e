#pragma once

#include <QString>
#include <optional>
#include <span>

#include "engine/spec/run_spec.h"
#include "ui/kit/theme.h"

class QPainter;

namespace rondo::ui {

/// What a card shows: one of the pictures in resources/thumbnails.
struct ThumbnailSubject {
    QString picture;  ///< its path in that folder without the suffix, such as "runs/welcome"
};

/// The picture named after a preset, cluster example or lesson, if there is one: runs/NAME.json has the
/// picture "runs/NAME".
std::optional<ThumbnailSubject> thumbnailNamedAfter(const QString& file);
/// For a file without a picture: the picture of a built-in example with the same method as one of `runs`.
ThumbnailSubject thumbnailResembling(std::span<const RunSpec> runs);

/// The picture as SVG in the theme's colours.
QByteArray thumbnailSvg(const ThumbnailSubject& subject, const Theme& theme);
/// Draws the picture in the theme's colours, centred in `area` and as large as fits.
void paintThumbnail(QPainter& painter, const QRectF& area, const ThumbnailSubject& subject,
                    const Theme& theme);

}  // namespace rondo::ui

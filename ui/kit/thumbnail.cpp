#include "ui/kit/thumbnail.h"

#include <QCoreApplication>
#include <QDir>
#include <QFileInfo>
#include <QPainter>
#include <QPixmapCache>
#include <QSvgRenderer>
#include <algorithm>
#include <map>

#include "ui/kit/style_sheet.h"

namespace rondo::ui {

namespace {

QString thumbnailPath(const QString& picture) {
    return QStringLiteral(":/thumbnails/%1.svg").arg(picture);
}

/// Each picture is parsed once for each theme, so resizing the window only renders it again.
QSvgRenderer& thumbnailRenderer(const QString& picture, const Theme& theme) {
    static std::map<std::pair<QString, QString>, QSvgRenderer> renderers;
    if (renderers.empty()) qAddPostRoutine([] { renderers.clear(); });  // fonts need the application
    const auto [entry, isNew] = renderers.try_emplace({picture, theme.name});
    if (isNew) entry->second.load(thumbnailSvg({picture}, theme));
    return entry->second;
}

QPixmap renderedThumbnail(QSvgRenderer& renderer, QSize size) {
    QPixmap pixmap(size);
    pixmap.fill(Qt::transparent);
    QRectF fitted({}, renderer.viewBoxF().size().scaled(size, Qt::KeepAspectRatio));
    fitted.moveCenter(QRectF(pixmap.rect()).center());
    QPainter painter(&pixmap);
    renderer.render(&painter, fitted);
    painter.end();
    return pixmap;
}

}  // namespace

QByteArray thumbnailSvg(const ThumbnailSubject& subject, const Theme& theme) {
    return themedResource(thumbnailPath(subject.picture), theme).toUtf8();
}

std::optional<ThumbnailSubject> thumbnailNamedAfter(const QString& file) {
    const QFileInfo info(file);
    const QString picture = info.dir().dirName() + '/' + info.completeBaseName();
    if (!QFileInfo::exists(thumbnailPath(picture))) return std::nullopt;
    return ThumbnailSubject{picture};
}

ThumbnailSubject thumbnailResembling(std::span<const RunSpec> runs) {
    using std::holds_alternative;
    using Run = const RunSpec&;
    struct Method {
        const char* picture;
        bool (*isUsedBy)(Run);
    };
    // The first match wins, so the more specific methods come first.
    static constexpr Method kMethods[]{
        {"runs/serve-queue", [](Run run) { return serves(run); }},
        {"runs/zero-fsdp", [](Run run) { return traitsOf(run).sharding.has_value(); }},
        {"runs/large-gpt3", [](Run run) { return traitsOf(run).represented.has_value(); }},
        {"runs/tensor-copy", [](Run run) { return meshOf(run).tensor > 1; }},
        {"lessons/05-pipeline", [](Run run) { return stagesOf(run) != nullptr; }},
        {"runs/byzantine-clients", [](Run run) { return !holds_alternative<NoAttack>(run.attack); }},
        {"runs/secure-aggregation",
         [](Run run) { return holds_alternative<SecureAggregationSpec>(run.privacy); }},
        {"runs/differential-privacy",
         [](Run run) { return holds_alternative<DifferentialPrivacySpec>(run.privacy); }},
        {"runs/federated", [](Run run) { return clientsOf(run) != nullptr; }},
        {"runs/dgc", [](Run run) { return !holds_alternative<NoCompression>(run.compression); }},
        {"runs/gossip-ring", [](Run run) { return holds_alternative<GossipAlgorithm>(run.algorithm); }},
        {"runs/local-sgd", [](Run run) { return holds_alternative<LocalSgdAlgorithm>(run.algorithm); }},
        {"lessons/02-server", [](Run run) { return serversOf(run) > 0; }},
        {"runs/straggler-strikes",
         [](Run run) { return !run.faults.empty() || !run.cluster.overrides.empty(); }}};
    for (const Method& method : kMethods)
        if (std::ranges::any_of(runs, method.isUsedBy)) return {QLatin1String(method.picture)};
    return {QStringLiteral("lessons/01-workers")};
}

void paintThumbnail(QPainter& painter, const QRectF& area, const ThumbnailSubject& subject,
                    const Theme& theme) {
    const double ratio = painter.device()->devicePixelRatio();
    const QSize size = (area.size() * ratio).toSize();
    if (size.isEmpty()) return;
    const QString key = QStringLiteral("thumbnail %1 %2 %3x%4@%5")
                            .arg(subject.picture, theme.name)
                            .arg(size.width())
                            .arg(size.height())
                            .arg(ratio);
    QPixmap pixmap;
    if (!QPixmapCache::find(key, &pixmap)) {
        pixmap = renderedThumbnail(thumbnailRenderer(subject.picture, theme), size);
        pixmap.setDevicePixelRatio(ratio);
        QPixmapCache::insert(key, pixmap);
    }
    painter.drawPixmap(area.topLeft(), pixmap);
}

}  // namespace rondo::ui

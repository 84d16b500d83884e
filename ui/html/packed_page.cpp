#include "ui/html/packed_page.h"

#include <QCoreApplication>
#include <QFile>
#include <QJsonDocument>
#include <QPainter>
#include <QRegularExpression>
#include <QWidget>
#include <QXmlStreamReader>
#include <stdexcept>

#include "engine/base/svg.h"
#include "engine/base/web_page.h"
#include "ui/kit/controls.h"
#include "ui/kit/svg_device.h"
#include "ui/kit/themed.h"

namespace rondo::ui {

namespace {

/// Returns the entry's index in `list`, to which it is appended if it is new.
int numberOfEntry(const QByteArray& entry, QHash<QByteArray, int>& numbers, QByteArrayList& list) {
    if (const auto known = numbers.constFind(entry); known != numbers.constEnd()) return *known;
    list.append(entry);
    return *numbers.insert(entry, static_cast<int>(numbers.size()));
}

}  // namespace

void showOffscreen(QWidget& view, QSize size) {
    view.setAttribute(Qt::WA_DontShowOnScreen);
    view.setAttribute(Qt::WA_QuitOnClose, false);
    view.setPalette(paletteOf(Theme::light()));
    view.setFont(bodyFont(Theme::light()));
    view.setStyleSheet(windowSheet(Theme::light()));
    setTheme(view, Theme::light());
    view.setFixedSize(size);
    view.show();
}

int PackedPage::frameOf(QWidget& view) {
    hideControls(view);
    QCoreApplication::sendPostedEvents(nullptr, QEvent::LayoutRequest);
    SvgDevice device(view.size(), 170, {});
    QPainter painter(&device);
    view.render(&painter, {}, {}, QWidget::DrawChildren);
    painter.end();
    // Differences are mostly 1, so they compress better than the numbers.
    QByteArray differences;
    int previous = 0;
    for (const QByteArray& line : device.svg().split('\n')) {
        if (line.isEmpty() || line.startsWith("<?xml") || line.startsWith("<title>")) continue;
        const int number = numberOfEntry(line, lineNumbers_, lines_);
        differences += QByteArray::number(number - std::exchange(previous, number)) + ',';
    }
    return numberOfEntry(differences.chopped(1), frameNumbers_, frames_);
}

QByteArray PackedPage::svgOf(int frame) const {
    QByteArray svg;
    int line = 0;
    for (const QByteArray& difference : frames_[frame].split(',')) svg += lines_[line += difference.toInt()];
    return svg;
}

QStringList PackedPage::labelsIn(const QJsonArray& frame) const {
    static const QRegularExpression kTick(QStringLiteral(R"(^[-−\d.,]+\s?\S{0,3}$)"));
    QStringList labels;
    for (QXmlStreamReader svg(svgOf(frame.first().toInt())); !svg.atEnd();) {
        if (svg.readNext() != QXmlStreamReader::StartElement || svg.name() != u"text") continue;
        const bool isBold = svg.attributes().hasAttribute(QLatin1String("font-weight"));
        if (const QString text = svg.readElementText().simplified();
            text.size() > 2 && (isBold || !kTick.match(text).hasMatch()))
            labels << text;
    }
    return labels;
}

QByteArray PackedPage::stillHtml(const QJsonObject& picture, qsizetype frame) const {
    const auto source = [&](int layout) -> QByteArray {
        return "\"data:image/svg+xml;base64," + svgOf(picture["frames"][frame][layout].toInt()).toBase64() +
               '"';
    };
    return "<picture><source media=\"(max-width: 639px)\" srcset=" + source(1) + "><img alt=\"" +
           htmlText(picture["description"].toString()) + "\" src=" + source(0) + "></picture>\n";
}

QByteArray PackedPage::packed(const QJsonObject& data) const {
    constexpr int kLengthBytes = 4;  // Qt puts them in front of the zlib stream
    QJsonArray lines;
    for (const QByteArray& line : lines_) lines.append(QString::fromUtf8(line));
    const QByteArray json = "{\"data\":" + QJsonDocument(data).toJson(QJsonDocument::Compact) +
                            ",\"lines\":" + QJsonDocument(lines).toJson(QJsonDocument::Compact) +
                            ",\"frames\":[[" + frames_.join("],[") + "]]}";
    return qCompress(json, 9).mid(kLengthBytes).toBase64();
}

QByteArray exportedPage(const QString& resources, const char* name, const QString& title,
                        QMap<QByteArray, QByteArray> parts) {
    const auto page = readWebPage(resources.toStdString() + "/web/export", name);
    if (!page) throw std::runtime_error(page.error());
    parts["POLICY"] = QByteArray::fromStdString(page->policy);
    parts["TITLE"] = htmlText(title);
    // One pass, so that a marker within a part stays text.
    const QByteArray source = QByteArray::fromStdString(page->html);
    QByteArray html;
    qsizetype done = 0;
    for (qsizetype begin = 0; (begin = source.indexOf("%%", done)) >= 0;) {
        const qsizetype end = source.indexOf("%%", begin + 2);
        if (end < 0) break;
        html += source.mid(done, begin - done) + parts.value(source.mid(begin + 2, end - begin - 2));
        done = end + 2;
    }
    return html + source.mid(done);
}

bool isExportedPage(const QString& file) {
    QFile page(file);
    return page.open(QIODevice::ReadOnly) &&
           page.read(500).contains(R"(<meta name="generator" content="Rondo">)");
}

QByteArray htmlText(const QString& text) {
    return QByteArray::fromStdString(svg::escaped(text.toStdString()));
}

}  // namespace rondo::ui

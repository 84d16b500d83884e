
#include "ui/views/classroom/class_board.h"

#include <qrencode.h>

#include <QFontDatabase>
#include <QGridLayout>
#include <QLabel>
#include <QPainter>
#include <QPushButton>
#include <QShortcut>
#include <QVBoxLayout>
#include <algorithm>
#include <memory>
#include <utility>

#include "ui/views/classroom/page_address.h"
#include "ui/views/classroom/room_words.h"

namespace rondo::ui {

ClassCode::ClassCode(QWidget* parent) : Themed(parent) {
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Expanding);
}

void ClassCode::setCode(const QString& code) {
    if (code == code_) return;
    code_ = code;
    // A screen reader must spell the code, or it could not be typed.
    QStringList letters;
    for (const QChar letter : code) letters << QString(letter);
    setAccessibleName(tr("Join code: %1").arg(letters.join(QLatin1Char(' '))));
    update();
}

QFont ClassCode::fontFor(int pixels) const {
    QFont font = QFontDatabase::systemFont(QFontDatabase::FixedFont);
    font.setStyleHint(QFont::Monospace);
    font.setBold(true);
    font.setPixelSize(std::max(pixels, 8));
    return font;
}

int ClassCode::letterPixels() const {
    if (code_.isEmpty()) return 0;
    constexpr int kProbe = 100;
    const int wide = QFontMetrics(fontFor(kProbe)).horizontalAdvance(code_);
    const int byWidth = width() * kProbe / std::max(wide, 1);
    return std::max(8, std::min(byWidth, height() * 4 / 5));
}

void ClassCode::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.setFont(fontFor(letterPixels()));
    painter.setPen(theme().text);
    painter.drawText(rect(), Qt::AlignLeft | Qt::AlignVCenter, code_);
}

QImage qrCode(const QString& text) {
    constexpr int kMargin = 4;
    if (text.isEmpty()) return {};
    struct Free {
        void operator()(QRcode* code) const { QRcode_free(code); }
    };
    // Error correction level M, because a projected code is seen at an angle and through dirty lenses.
    const std::unique_ptr<QRcode, Free> code(
        QRcode_encodeString(text.toUtf8().constData(), 0, QR_ECLEVEL_M, QR_MODE_8, 1));
    if (!code) return {};
    QImage image(code->width + 2 * kMargin, code->width + 2 * kMargin, QImage::Format_RGB32);
    image.fill(Qt::white);
    for (int y = 0; y < code->width; ++y)
        for (int x = 0; x < code->width; ++x)
            if (code->data[y * code->width + x] & 1) image.setPixel(x + kMargin, y + kMargin, qRgb(0, 0, 0));
    return image;
}

QrPicture::QrPicture(QWidget* parent) : QWidget(parent) {
    QSizePolicy square(QSizePolicy::Preferred, QSizePolicy::Preferred);
    setSizePolicy(square);
    setAccessibleName(tr("QR code that opens the voting page"));
}

void QrPicture::setText(const QString& text) {
    if (text == text_) return;
    text_ = text;
    modules_ = qrCode(text);
    setToolTip(text);
    update();
}

void QrPicture::paintEvent(QPaintEvent*) {
    if (modules_.isNull()) return;
    QPainter painter(this);
    // In physical pixels: a module that is blurred over two can't be read.
    const double ratio = devicePixelRatioF();
    const int room = static_cast<int>(std::min(width(), height()) * ratio);
    const int module = std::max(1, room / modules_.width());
    const double side = module * modules_.width() / ratio;
    const QRectF place(std::round((width() - side) / 2), std::round((height() - side) / 2), side, side);
    painter.drawImage(place, modules_);
}

namespace {

QLabel* line(const char* name) {
    auto* made = new QLabel;
    made->setObjectName(QLatin1String(name));
    made->setTextFormat(Qt::PlainText);
    made->setTextInteractionFlags(Qt::TextSelectableByMouse);
    made->setMinimumWidth(1);  // the text follows the size of the window, not the other way round
    return made;
}

/// Sets the largest font size at which the text fits.
void fitText(QLabel& label, QFont font, int room, int most) {
    font.setPixelSize(100);
    const int wide = std::max(1, QFontMetrics(font).horizontalAdvance(label.text()));
    font.setPixelSize(std::clamp(room * 100 / wide, 10, most));
    // The window's style sheet sets a font size for everything, so this needs one of its own.
    label.setStyleSheet(
        QStringLiteral("font-family: \"%1\"; font-size: %2px;").arg(font.family()).arg(font.pixelSize()));
    label.setFont(font);
}

}  // namespace

ClassBoard::ClassBoard(const RoomStore& room, QWidget* parent)
    : Themed(parent),
      room_(room),
      qr_(new QrPicture),
      code_(new ClassCode),
      title_(line("boardTitle")),
      address_(line("boardAddress")),
      line_(line("boardLine")),
      count_(line("boardCount")),
      reveal_(new QPushButton(tr("Show the workers' command"))) {
    setObjectName(QStringLiteral("classBoard"));
    setWindowTitle(tr("Join the class"));
    setModal(false);
    qr_->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Expanding);
    auto* words = new QVBoxLayout;
    words->setSpacing(10);
    words->addStretch(1);
    words->addWidget(title_);
    words->addWidget(address_);
    words->addWidget(code_, 2);
    words->addStretch(1);
    auto* top = new QHBoxLayout;
    top->setSpacing(40);
    top->addWidget(qr_, 2);
    top->addLayout(words, 3);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(40, 30, 40, 30);
    column->setSpacing(20);
    column->addLayout(top, 1);
    column->addWidget(line_);
    column->addWidget(reveal_, 0, Qt::AlignLeft);
    column->addWidget(count_);
    reveal_->setObjectName(QStringLiteral("showCommand"));
    reveal_->setToolTip(tr("Anyone with its code can join as a worker, and so receive samples"));
    // A presenter's space bar or Return must not reveal it.
    reveal_->setAutoDefault(false);
    setFocus();
    connect(reveal_, &QPushButton::clicked, this, [this] {
        showsCommand_ = true;
        refresh();
    });
    connect(&room_, &RoomStore::changed, this, &ClassBoard::refresh);
    applyTheme(*this);
    refresh();
}

void ClassBoard::themeChanged() {
    QPalette palette = paletteOf(theme());
    setPalette(palette);
    count_->setProperty("muted", true);
    fit();
}

void ClassBoard::refresh() {
    if (room_.state() == RoomStore::State::Closed) return close(), void();
    const RoomChanged& place = room_.place();
    const PageAddress page = pageAddressOf(room_);
    const bool hasPage = !page.link.isEmpty();
    title_->setText(hasPage ? tr("Scan to join, or open this address and enter the code")
                            : tr("Join the class with this address and code"));
    code_->setCode(codeToShow(room_));
    address_->setText(hasPage ? page.typed : QString::fromStdString(place.url));
    line_->setText(QString::fromStdString(place.joinLine));
    const bool hidesCommand = hasPage && place.pageCode != place.code && !showsCommand_;
    line_->setVisible(!hidesCommand);
    reveal_->setVisible(hidesCommand);
    qr_->setText(page.link);
    qr_->setVisible(hasPage);
    count_->setText(room_.open() ? rosterWords(room_) : tr("The class is reopening…"));
    fit();
}

void ClassBoard::fit() {
    const QFont plain = bodyFont(Theme::light());
    const int body = std::max(16, height() / 24), right = width() * 3 / 5 - 100;
    fitText(*title_, plain, right, body);
    fitText(*address_, plain, right, body * 5 / 2);
    QFont fixed = QFontDatabase::systemFont(QFontDatabase::FixedFont);
    fitText(*line_, fixed, width() - 90, body);
    fitText(*count_, plain, width() - 90, body);
}

void ClassBoard::hideEvent(QHideEvent* event) {
    Themed::hideEvent(event);
    if (std::exchange(showsCommand_, false) && room_.open()) refresh();
}

void ClassBoard::resizeEvent(QResizeEvent*) {
    fit();
}

}  // namespace rondo::ui

#include "ui/pages/lab/picture_dialog.h"

#include <QCheckBox>
#include <QComboBox>
#include <QDialogButtonBox>
#include <QFormLayout>
#include <QLabel>
#include <QPushButton>

#include "ui/kit/number_text.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"

namespace rondo::ui {

namespace {
constexpr const char *kUse = "picture/use", *kFormat = "picture/format";
constexpr QSize kPreview{480, 300};
}  // namespace

PictureDialog::PictureDialog(const std::vector<Panel>& panels, const Panel& first, const Focus& focus,
                             const QString& run, Session& session, QWidget* parent)
    : QDialog(parent),
      panels_(panels),
      focus_(focus),
      run_(run),
      session_(session),
      views_(new QComboBox),
      plots_(new QComboBox),
      uses_(new QComboBox),
      formats_(new QComboBox),
      cursor_(new QCheckBox(tr("Include the &time cursor"))),
      preview_(new QLabel),
      size_(new QLabel) {
    setWindowTitle(tr("Save image"));
    for (const Panel& panel : panels_) views_->addItem(titleOf(panel));
    views_->setCurrentIndex(static_cast<int>(&first - panels_.data()));
    uses_->addItems({tr("Slide (16:9)"), tr("Page, 170 mm wide"), tr("Text column, 85 mm wide")});
    uses_->setCurrentIndex(static_cast<int>(lastUse(session_)));
    formats_->addItems({tr("PNG (bitmap)"), tr("SVG (editable vector graphic)"), tr("PDF (vector graphic)")});
    formats_->setCurrentIndex(std::clamp(session_.text(kFormat).toInt(), 0, formats_->count() - 1));
    cursor_->setChecked(true);
    cursor_->setVisible(focus_.cursor().has_value());
    preview_->setFixedSize(kPreview);
    preview_->setAlignment(Qt::AlignCenter);
    preview_->setAccessibleName(tr("Preview"));
    size_->setAlignment(Qt::AlignCenter);
    size_->setProperty("muted", true);

    auto* form = new QFormLayout(this);
    form->addRow(tr("&View"), views_);
    form->addRow(tr("&Plot"), plots_);
    form->addRow(tr("Si&ze"), uses_);
    form->addRow(tr("F&ormat"), formats_);
    form->addRow(QString(), cursor_);
    form->addRow(preview_);
    form->addRow(size_);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Save | QDialogButtonBox::Cancel, this);
    buttons->button(QDialogButtonBox::Save)->setText(tr("&Save…"));
    form->addRow(buttons);
    connect(buttons, &QDialogButtonBox::accepted, this, &QDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    offerPlots();
    connect(views_, &QComboBox::currentIndexChanged, this, &PictureDialog::offerPlots);
    for (QComboBox* one : {views_, plots_, uses_, formats_})
        connect(one, &QComboBox::currentIndexChanged, this, &PictureDialog::refresh);
    connect(cursor_, &QCheckBox::toggled, this, &PictureDialog::refresh);
    connect(this, &QDialog::accepted, this, [this] {
        session_.keep(kUse, uses_->currentIndex());
        session_.keep(kFormat, formats_->currentIndex());
    });
    refresh();
}

const Panel& PictureDialog::panel() const {
    return panels_[static_cast<std::size_t>(views_->currentIndex())];
}

PictureFormat PictureDialog::format() const {
    return static_cast<PictureFormat>(formats_->currentIndex());
}

PictureUse PictureDialog::use() const {
    return static_cast<PictureUse>(uses_->currentIndex());
}

PictureUse PictureDialog::lastUse(const Session& session) {
    return static_cast<PictureUse>(
        std::clamp(session.text(kUse).toInt(), 0, static_cast<int>(PictureUse::Column)));
}

std::optional<CurveQuantity> PictureDialog::plot() const {
    const QVariant chosen = plots_->currentData();
    return chosen.isValid() ? std::optional(static_cast<CurveQuantity>(chosen.toInt())) : std::nullopt;
}

void PictureDialog::offerPlots() {
    const QSignalBlocker quiet(plots_);
    plots_->clear();
    plots_->addItem(tr("All, as in the window"));
    const auto* curves = qobject_cast<const CurvePlot*>(panel().widget);
    plots_->setEnabled(curves != nullptr);
    if (!curves) return;
    for (const CurveQuantity quantity : curves->canvas().offeredPlots())
        plots_->addItem(tr("%1 alone").arg(infoOf(quantity).titles.first()), static_cast<int>(quantity));
}

void PictureDialog::refresh() {
    cursor_->setEnabled(!plot());
    Focus seen;
    seen.mirror(focus_);
    if (!cursor_->isChecked()) seen.setCursor({});
    title_ = titleOf(panel(), run_);
    const ViewPicture picture(panel(), seen, use(), title_, plot());
    image_ = picture.image();
    paper_ = picture.millimetres();
    svg_ = picture.file(PictureFormat::Svg);
    pdf_ = picture.file(PictureFormat::Pdf);
    png_.clear();
    auto png = std::make_shared<QByteArray>();
    packer_.start(
        [png, image = image_, title = title_]() -> Problems {
            *png = pngOf(image, title);
            return {};
        },
        [this, png](const QString&) {
            png_ = *png;
            showSize();
        });
    const double ratio = devicePixelRatioF();
    QImage small = image_.scaled(kPreview * ratio, Qt::KeepAspectRatio, Qt::SmoothTransformation);
    small.setDevicePixelRatio(ratio);
    preview_->setPixmap(QPixmap::fromImage(small));
    showSize();
}

void PictureDialog::showSize() {
    const bool pixels = format() == PictureFormat::Png;
    QString words = pixels
                        ? tr("%1 × %2 pixels").arg(image_.width()).arg(image_.height())
                        : tr("%1 × %2 mm").arg(std::lround(paper_.width())).arg(std::lround(paper_.height()));
    if (!pixels || !png_.isEmpty())
        words += QStringLiteral(", ") + bytesText(static_cast<double>(file(format()).size()));
    size_->setText(words);
}

QByteArray PictureDialog::file(PictureFormat format) const {
    if (format == PictureFormat::Png) return png_.isEmpty() ? pngOf(image_, title_) : png_;
    return format == PictureFormat::Svg ? svg_ : pdf_;
}

QString titleOf(const Panel& panel, const QString& run) {
    return run.isEmpty() ? titleOf(panel) : run + QStringLiteral(": ") + titleOf(panel);
}

QString titleOf(const Panel& panel) {
    return panel.tab.isEmpty() ? panel.widget->accessibleName().section(QLatin1Char(':'), 0, 0) : panel.tab;
}

}  // namespace rondo::ui

#include "ui/run/form/data_preview.h"

#include <QAction>
#include <QCompleter>
#include <QFileInfo>
#include <QFontMetrics>
#include <QHBoxLayout>
#include <QLabel>
#include <QLineEdit>
#include <QPainter>
#include <QPushButton>
#include <QStringListModel>
#include <QVBoxLayout>
#include <algorithm>

#include "engine/base/user_path.h"
#include "engine/data/images/image_transforms.h"
#include "engine/data/schema_text.h"
#include "ui/kit/controls.h"
#include "ui/kit/sample_picture.h"
#include "ui/kit/widgets.h"
#include "ui/run/settings/setting_labels.h"

namespace rondo::ui {

namespace {

/// Empty for data that isn't in files.
std::string pathOf(const DataSpec& data) {
    return std::visit(
        [](const auto& kind) {
            if constexpr (requires { kind.path; }) return kind.path;
            return std::string();
        },
        data);
}

}  // namespace

DataPreviewBox::DataPreviewBox(QWidget* parent)
    : Themed(parent),
      sheet_(styledButton(tr("Choose what to predict…"), ButtonStyle::Link, this)),
      table_(new ColumnTable(this)),
      pictures_(new QLabel(this)),
      icon_(new QLabel(this)),
      words_(new QLabel(this)),
      warnings_(new QLabel(this)),
      columns_(new QCompleter(new QStringListModel(this), this)) {
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 2, 0, 4);
    column->setSpacing(3);
    pictures_->setAccessibleName(tr("Sample images with their classes"));
    pictures_->setMinimumWidth(1);  // its picture must not widen the form
    words_->setObjectName(QStringLiteral("understood"));
    words_->setWordWrap(true);
    words_->setTextFormat(Qt::PlainText);  // it quotes files
    words_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    auto* line = new QHBoxLayout;
    line->setSpacing(5);
    line->addWidget(icon_, 0, Qt::AlignTop);
    line->addWidget(words_, 1);
    sheet_->setFocusPolicy(Qt::TabFocus);
    connect(sheet_, &QPushButton::clicked, this, &DataPreviewBox::sheetWanted);
    column->addWidget(sheet_, 0, Qt::AlignLeft);
    column->addWidget(table_);
    column->addWidget(pictures_);
    column->addLayout(line);
    warnings_->setObjectName(QStringLiteral("dataWarnings"));
    warnings_->setWordWrap(true);
    warnings_->setTextFormat(Qt::PlainText);
    warnings_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    warnings_->setProperty("problem", true);
    for (QLabel* text : {words_, warnings_}) {
        text->setProperty("textStyle", "caption");
        text->setMinimumWidth(1);  // a long file name must not widen the form
    }
    warnings_->hide();
    column->addWidget(warnings_);
    for (QWidget* part :
         {static_cast<QWidget*>(table_), static_cast<QWidget*>(pictures_), static_cast<QWidget*>(icon_)})
        part->hide();

    columns_->setCaseSensitivity(Qt::CaseInsensitive);
    connect(columns_, qOverload<const QString&>(&QCompleter::activated), this, &DataPreviewBox::labelWanted);
    for (const auto changed : {&QFileSystemWatcher::fileChanged, &QFileSystemWatcher::directoryChanged})
        connect(&watcher_, changed, &wait_, &DebounceTimer::start);
    connect(&loader_, &OverviewLoader::found, this, [this](const auto& overview) {
        looking_ = !overview->whole;
        Q_EMIT resizing([&] { show(overview); });
    });
    connect(&loader_, &OverviewLoader::failed, this, [this](const QString& why) {
        looking_ = false;
        Q_EMIT resizing([&] { say(inFormLabels(why, "data.path"), true); });
    });
}

void DataPreviewBox::themeChanged() {
    icon_->setPixmap(icon(QStringLiteral("error"), theme().fault).pixmap(14, 14));
    drawPictures();
}

void DataPreviewBox::present(const DataSpec& data, const ImageTransforms& transforms) {
    const std::string path = pathOf(data);
    const bool showsDigits = transforms.augments() && std::holds_alternative<DigitsData>(data);
    setVisible(!path.empty() || showsDigits);
    sheet_->setVisible(std::holds_alternative<CsvData>(data));
    if (std::exchange(transforms_, transforms) != transforms) drawPictures();
    if (data == data_ && (overview_ || !showsDigits)) return;
    const bool elsewhere = path != pathOf(data_) || data.index() != data_.index();
    data_ = data;
    loader_.cancel();
    looking_ = false;
    wait_.stop();
    if (elsewhere) {
        overview_.reset();
        table_->hide();
        pictures_->hide();
        columns_->setModel(new QStringListModel(columns_));
        say(path.empty() ? QString() : tr("Reading the data"), false);
    }
    if (!path.empty()) wait_.start();
    if (!showsDigits) return;
    constexpr std::int64_t kDigits = 12;
    Dataset digits = loadDataset(DigitsData{kDigits, 1}, 1);
    show(std::make_shared<const DataOverview>(
        DataOverview{.schema = std::move(digits.schema), .pictures = std::move(digits.train)}));
}

void DataPreviewBox::look() {
    // A program that writes a file anew often replaces it, and the new one isn't watched yet.
    const QStringList watched = watcher_.files() + watcher_.directories();
    if (!watched.isEmpty()) watcher_.removePaths(watched);
    if (const QString place = QString::fromStdString(resolvedPath(pathOf(data_))); QFileInfo::exists(place))
        watcher_.addPath(place);
    looking_ = true;
    loader_.look(data_);
}

void DataPreviewBox::serve(QLineEdit& label) {
    if (label_ == &label) return;
    label.setCompleter(columns_);
    label_ = &label;
    showLabel();
    auto* list =
        label.addAction(icon(QStringLiteral("down"), theme().mutedText), QLineEdit::TrailingPosition);
    list->setToolTip(tr("Columns of the table"));
    connect(list, &QAction::triggered, &label, [this, field = &label] {
        field->setFocus();
        columns_->setCompletionPrefix({});
        columns_->complete();
    });
}

QString DataPreviewBox::words() const {
    return words_->text();
}

void DataPreviewBox::show(const std::shared_ptr<const DataOverview>& overview) {
    overview_ = overview;
    QStringList names;
    for (std::size_t i = 0; i < overview->schema.columns.size(); ++i)
        names << columnKey(overview_->schema, i);
    columns_->setModel(new QStringListModel(names, columns_));
    showLabel();
    table_->present(overview);
    drawPictures();
    say(inFormLabels(QString::fromStdString(paragraphOf(overview->schema)), {}), false);
    QStringList warnings;
    for (const std::string& warning : overview->schema.warnings)
        warnings << tr("Warning: %1.").arg(inFormLabels(QString::fromStdString(warning), {}));
    warnings_->setText(warnings.join('\n'));
    warnings_->setVisible(!warnings.isEmpty());
}

/// In the empty field: the column that is the label if none is chosen.
void DataPreviewBox::showLabel() {
    if (!label_) return;
    QString name;
    for (std::size_t i = 0; overview_ && i < overview_->schema.columns.size(); ++i)
        if (overview_->schema.columns[i].role == ColumnRole::Label) name = columnKey(overview_->schema, i);
    label_->setPlaceholderText(name);
}

void DataPreviewBox::drawPictures() {
    const bool any = overview_ && overview_->pictures.size() > 0;
    pictures_->setVisible(any);
    if (!any) return;
    const Samples& samples = overview_->pictures;
    const auto& dims = samples.shape.dims;
    const PixelLayout layout{static_cast<int>(dims[2]), static_cast<int>(dims[1]), static_cast<int>(dims[0]),
                             !std::holds_alternative<ImagesData>(data_)};
    constexpr int kTile = 40, kGap = 6;
    const QFontMetrics metrics(captionFont(theme()));
    const int across = std::max(1, (width() + kGap) / (kTile + kGap)),
              count = std::min(across, static_cast<int>(samples.size()));
    const int row = kTile + metrics.height();
    const Samples changed = augmented(transforms_, samples);
    const QSize size(std::max(1, width()), transforms_.augments() ? 2 * row : row);
    QPixmap picture(size * devicePixelRatioF());
    picture.setDevicePixelRatio(devicePixelRatioF());
    picture.fill(Qt::transparent);
    QPainter painter(&picture);
    painter.setRenderHint(QPainter::SmoothPixmapTransform);
    painter.setFont(captionFont(theme()));
    for (int i = 0; i < count; ++i) {
        const QRect box(i * (kTile + kGap), 0, kTile, kTile);
        const auto pixels =
            std::span(samples.pixels).subspan(static_cast<std::size_t>(i) * layout.bytes(), layout.bytes());
        QSize inside(layout.width, layout.height);
        inside.scale(box.size(), Qt::KeepAspectRatio);
        painter.drawImage(QRect(box.topLeft(), inside), samplePicture(pixels, layout, theme()));
        painter.drawImage(
            QRect(QPoint(box.left(), row), inside),
            samplePicture(std::span(changed.pixels)
                              .subspan(static_cast<std::size_t>(i) * layout.bytes(), layout.bytes()),
                          layout, theme()));
        painter.setPen(theme().text);
        const std::size_t label = samples.labels[static_cast<std::size_t>(i)];
        const QString name =
            QString::fromStdString(overview_->schema.className(static_cast<std::int64_t>(label)));
        painter.drawText(QRect(box.left(), box.bottom() + 1, kTile + kGap - 2, metrics.height()),
                         Qt::AlignLeft | Qt::AlignVCenter,
                         metrics.elidedText(name, Qt::ElideRight, kTile + kGap - 2));
    }
    painter.drawText(0, row + kTile + metrics.ascent(), tr("The same images, augmented"));
    painter.end();
    pictures_->setPixmap(picture);
}

void DataPreviewBox::resizeEvent(QResizeEvent* event) {
    QWidget::resizeEvent(event);
    if (event->size().width() == event->oldSize().width()) return;
    drawPictures();
}

void DataPreviewBox::setSaidElsewhere(const QString& words) {
    saidElsewhere_ = words;
    showWords();
}

void DataPreviewBox::showWords() {
    const bool twice = isProblem_ && !saidElsewhere_.isEmpty() && saidElsewhere_.contains(words_->text());
    icon_->setVisible(isProblem_ && !twice);
    words_->setVisible(!twice);
}

void DataPreviewBox::say(const QString& words, bool isProblem) {
    isProblem_ = isProblem;
    warnings_->hide();
    words_->setText(words);
    restyle(*words_, "problem", isProblem);
    showWords();
}

}  // namespace rondo::ui

#include "ui/setup/data_preview.h"

#include <QAction>
#include <QCompleter>
#include <QFileInfo>
#include <QFontMetrics>
#include <QHBoxLayout>
#include <QHeaderView>
#include <QLabel>
#include <QLineEdit>
#include <QPainter>
#include <QScrollBar>
#include <QStringListModel>
#include <QTableWidget>
#include <QVBoxLayout>
#include <algorithm>

#include "engine/core/user_path.h"
#include "engine/data/schema_text.h"
#include "ui/draw/controls.h"
#include "ui/draw/sample_picture.h"

namespace rondo::ui {

namespace {

constexpr int kPauseMs = 200;                  ///< in typing, before the files are looked at
constexpr int kRows = 3;                       ///< the form is low
constexpr int kMostColumns = 60;               ///< that are shown
constexpr int kWidest = 110, kNarrowest = 46;  ///< pixels of a column
constexpr int kPadding = 19;  ///< what a header leaves free beside its text, and a little more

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
    : QWidget(parent),
      table_(new QTableWidget(this)),
      pictures_(new QLabel(this)),
      icon_(new QLabel(this)),
      words_(new QLabel(this)),
      warnings_(new QLabel(this)),
      columns_(new QCompleter(new QStringListModel(this), this)) {
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 2, 0, 4);
    column->setSpacing(3);
    table_->setFocusPolicy(Qt::NoFocus);  // columns are also listed at the label's field
    table_->setSelectionMode(QAbstractItemView::NoSelection);
    table_->setEditTriggers(QAbstractItemView::NoEditTriggers);
    table_->setShowGrid(false);
    table_->setVerticalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    table_->setHorizontalScrollMode(QAbstractItemView::ScrollPerPixel);
    table_->verticalHeader()->hide();
    table_->verticalHeader()->setMinimumSectionSize(1);
    table_->horizontalHeader()->setSectionsClickable(true);
    table_->horizontalHeader()->setDefaultAlignment(Qt::AlignLeft | Qt::AlignVCenter);
    table_->horizontalHeader()->setMinimumSectionSize(20);
    table_->setAccessibleName(tr("First rows of the table"));
    connect(table_->horizontalHeader(), &QHeaderView::sectionClicked, this,
            [this](int place) { Q_EMIT labelWanted(nameOf(static_cast<std::size_t>(place))); });
    pictures_->setAccessibleName(tr("Some pictures with their classes"));
    pictures_->setMinimumWidth(1);  // its picture must not widen the form
    words_->setObjectName(QStringLiteral("understood"));
    words_->setWordWrap(true);
    words_->setTextFormat(Qt::PlainText);  // it quotes files
    words_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    auto* line = new QHBoxLayout;
    line->setSpacing(5);
    line->addWidget(icon_, 0, Qt::AlignTop);
    line->addWidget(words_, 1);
    column->addWidget(table_);
    column->addWidget(pictures_);
    column->addLayout(line);
    warnings_->setObjectName(QStringLiteral("dataWarnings"));
    warnings_->setWordWrap(true);
    warnings_->setTextFormat(Qt::PlainText);
    warnings_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    restyle(*warnings_, "problem", true);
    warnings_->hide();
    column->addWidget(warnings_);
    for (QWidget* part :
         {static_cast<QWidget*>(table_), static_cast<QWidget*>(pictures_), static_cast<QWidget*>(icon_)})
        part->hide();

    columns_->setCaseSensitivity(Qt::CaseInsensitive);
    connect(columns_, qOverload<const QString&>(&QCompleter::activated), this, &DataPreviewBox::labelWanted);
    wait_.setSingleShot(true);
    wait_.setInterval(kPauseMs);
    connect(&wait_, &QTimer::timeout, this, &DataPreviewBox::look);
    for (const auto changed : {&QFileSystemWatcher::fileChanged, &QFileSystemWatcher::directoryChanged})
        connect(&watcher_, changed, &wait_, qOverload<>(&QTimer::start));
    connect(&loader_, &OverviewLoader::found, this, [this](const auto& overview) {
        looking_ = !overview->whole;
        Q_EMIT resizing([&] { show(overview); });
    });
    connect(&loader_, &OverviewLoader::failed, this, [this](const QString& why) {
        looking_ = false;
        Q_EMIT resizing([&] { say(why, true); });
    });
}

void DataPreviewBox::setTheme(const Theme& theme) {
    theme_ = theme;
    icon_->setPixmap(icon(QStringLiteral("error"), theme.fault).pixmap(14, 14));
    fillTable();
    drawPictures();
}

void DataPreviewBox::present(const DataSpec& data) {
    const std::string path = pathOf(data);
    setVisible(!path.empty());
    if (data == data_) return;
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
        say(tr("Looking at the data …"), false);
    }
    if (!path.empty()) wait_.start();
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
    label.setCompleter(columns_);
    label_ = &label;
    showLabel();
    auto* list = label.addAction(icon(QStringLiteral("down"), theme_.mutedText), QLineEdit::TrailingPosition);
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

/// As the setting of the label has it: its name if no other column has it, else its number.
QString DataPreviewBox::nameOf(std::size_t column) const {
    const auto& all = overview_->schema.columns;
    const std::string& name = all[column].name;
    const auto same =
        std::count_if(all.begin(), all.end(), [&](const auto& one) { return one.name == name; });
    return QString::fromStdString(name.empty() || same > 1 ? std::to_string(all[column].position) : name);
}

void DataPreviewBox::show(const std::shared_ptr<const DataOverview>& overview) {
    overview_ = overview;
    QStringList names;
    for (std::size_t i = 0; i < overview->schema.columns.size(); ++i) names << nameOf(i);
    columns_->setModel(new QStringListModel(names, columns_));
    showLabel();
    fillTable();
    drawPictures();
    say(QString::fromStdString(paragraphOf(overview->schema)), false);
    QStringList warnings;
    for (const std::string& warning : overview->schema.warnings)
        warnings << tr("Warning: %1.").arg(QString::fromStdString(warning));
    warnings_->setText(warnings.join('\n'));
    warnings_->setVisible(!warnings.isEmpty());
}

/// In the empty field: the column that is the label if none is chosen.
void DataPreviewBox::showLabel() {
    if (!label_) return;
    QString name;
    for (std::size_t i = 0; overview_ && i < overview_->schema.columns.size(); ++i)
        if (overview_->schema.columns[i].role == ColumnRole::Label) name = nameOf(i);
    label_->setPlaceholderText(name);
}

void DataPreviewBox::fillTable() {
    table_->setVisible(overview_ && !overview_->rows.empty());
    if (!overview_ || overview_->rows.empty()) return;
    const int columns = std::min(static_cast<int>(overview_->schema.columns.size()), kMostColumns),
              rows = std::min(static_cast<int>(overview_->rows.size()), kRows);
    table_->clear();
    table_->setColumnCount(columns);
    table_->setRowCount(rows);
    const QFont font = captionFont(theme_);
    QFont bold = font, crossed = font;
    bold.setBold(true);
    crossed.setStrikeOut(true);
    const int height = QFontMetrics(font).height() + 3;
    // Narrow enough for all to be seen, if they are few.
    const int widest = std::clamp(width() / columns, kNarrowest, kWidest);
    for (int i = 0; i < columns; ++i) {
        const ColumnSchema& column = overview_->schema.columns[static_cast<std::size_t>(i)];
        const bool label = column.role == ColumnRole::Label, out = column.role == ColumnRole::Ignored;
        const QString name =
            column.name.empty() ? QString::number(column.position) : QString::fromStdString(column.name);
        const auto dressed = [&](QTableWidgetItem* item) {
            item->setFont(label ? bold : out ? crossed : font);
            item->setForeground(label ? theme_.accent : out ? theme_.mutedText : theme_.text);
            return item;
        };
        auto* title = dressed(new QTableWidgetItem(label ? tr("%1 (label)").arg(name) : name));
        const QString meaning =
            QStringLiteral("%1: %2.").arg(name, QString::fromStdString(columnText(column, false)));
        title->setToolTip(plainTip(label ? meaning : tr("%1 Click to make it the label.").arg(meaning)));
        table_->setHorizontalHeaderItem(i, title);
        int width = QFontMetrics(bold).horizontalAdvance(title->text());
        for (int row = 0; row < rows; ++row) {
            const QString text = QString::fromStdString(
                overview_->rows[static_cast<std::size_t>(row)][static_cast<std::size_t>(i)]);
            table_->setItem(row, i, dressed(new QTableWidgetItem(text)));
            width = std::max(width, QFontMetrics(bold).horizontalAdvance(text));
        }
        table_->setColumnWidth(i, std::min(width + kPadding, widest));
        // A header with a style sheet cuts long words off without a sign.
        if (width + kPadding > widest)
            title->setText(
                QFontMetrics(label ? bold : font).elidedText(name, Qt::ElideRight, widest - kPadding));
    }
    for (int row = 0; row < rows; ++row) table_->setRowHeight(row, height);
    QHeaderView* const head = table_->horizontalHeader();
    head->setFixedHeight(height + 5);
    table_->setFixedHeight(head->height() + rows * table_->rowHeight(0) + kScrollWidth + 2);
    for (int i = 0; i < columns; ++i)
        if (overview_->schema.columns[static_cast<std::size_t>(i)].role == ColumnRole::Label)
            table_->scrollTo(table_->model()->index(0, i));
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
    const QFontMetrics metrics(captionFont(theme_));
    const int across = std::max(1, (width() + kGap) / (kTile + kGap)),
              count = std::min(across, static_cast<int>(samples.size()));
    const QSize size(std::max(1, width()), kTile + metrics.height());
    QPixmap picture(size * devicePixelRatioF());
    picture.setDevicePixelRatio(devicePixelRatioF());
    picture.fill(Qt::transparent);
    QPainter painter(&picture);
    painter.setRenderHint(QPainter::SmoothPixmapTransform);
    painter.setFont(captionFont(theme_));
    for (int i = 0; i < count; ++i) {
        const QRect box(i * (kTile + kGap), 0, kTile, kTile);
        const auto pixels =
            std::span(samples.pixels).subspan(static_cast<std::size_t>(i) * layout.bytes(), layout.bytes());
        QSize inside(layout.width, layout.height);
        inside.scale(box.size(), Qt::KeepAspectRatio);
        painter.drawImage(QRect(box.topLeft(), inside), samplePicture(pixels, layout, theme_));
        painter.setPen(theme_.text);
        const std::size_t label = samples.labels[static_cast<std::size_t>(i)];
        const QString name = QString::fromStdString(overview_->schema.classes[label]);
        painter.drawText(QRect(box.left(), box.bottom() + 1, kTile + kGap - 2, metrics.height()),
                         Qt::AlignLeft | Qt::AlignVCenter,
                         metrics.elidedText(name, Qt::ElideRight, kTile + kGap - 2));
    }
    painter.end();
    pictures_->setPixmap(picture);
}

void DataPreviewBox::resizeEvent(QResizeEvent* event) {
    QWidget::resizeEvent(event);
    if (event->size().width() == event->oldSize().width()) return;
    fillTable();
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
    restyle(*words_, "muted", !isProblem);
    showWords();
}

}  // namespace rondo::ui

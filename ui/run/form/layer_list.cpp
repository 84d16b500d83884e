#include "ui/run/form/layer_list.h"

#include <QFontMetricsF>
#include <QHBoxLayout>
#include <QKeyEvent>
#include <QMenu>
#include <QMouseEvent>
#include <QPainter>
#include <QPushButton>
#include <QScrollArea>
#include <QVBoxLayout>
#include <algorithm>
#include <boost/json/array.hpp>

#include "engine/base/shape_words.h"
#include "engine/base/typed_input.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/run/form/layer_edit.h"
#include "ui/run/settings/field_text.h"
#include "ui/run/settings/settings_document.h"

namespace rondo::ui {

namespace {

constexpr const char* kPath = "model.layers";
constexpr int kNoteIndent = 20, kColumnGap = 10;
constexpr double kLeastText = 0.4;  ///< of the width, for the layers themselves

QString shapeText(const std::vector<std::int64_t>& shape) {
    return QString::fromStdString(shapeWords(shape));
}

/// The row of the form shows the text itself, so only what was expected instead is said.
QString reasonOf(const Problem& problem) {
    const QString what = QString::fromStdString(problem.what), mark = QStringLiteral(", expected ");
    const qsizetype at = what.indexOf(mark);
    return at < 0 ? what : LayerList::tr("Expected %1").arg(what.mid(at + mark.size()));
}

}  // namespace

/// The rows, painted: hundreds of layers of widgets would make the form slow.
class LayerList::Table final : public QWidget {
  public:
    explicit Table(LayerList& list) : QWidget(&list), list_(list) {
        setFocusPolicy(Qt::StrongFocus);
        setAccessibleName(LayerList::tr("Layers of the model"));
        QSizePolicy policy(QSizePolicy::Preferred, QSizePolicy::Fixed);
        policy.setHeightForWidth(true);
        setSizePolicy(policy);
    }
    bool hasHeightForWidth() const override { return true; }
    int heightForWidth(int width) const override { return tops(width).back(); }
    QSize sizeHint() const override { return {200, heightForWidth(std::max(width(), 200))}; }

    /// Of a row, without its note. Row 0 is the data's shape.
    QRect place(std::size_t row) const {
        const std::vector<int> all = tops(width());
        return {0, all[std::min(row, all.size() - 1)], width(), lineHeight()};
    }
    int textWidth() const {
        return std::max(static_cast<int>(kLeastText * width()), width() - shapes_ - parameters_);
    }
    /// Gives shapes and parameters the width that they need, and the layers the rest.
    void measure() {
        const QFontMetrics metrics(captionFont(list_.theme()));
        shapes_ = parameters_ = 0;
        for (const Row& row : list_.rows_) {
            shapes_ = std::max(shapes_, metrics.horizontalAdvance(row.shape) + kColumnGap);
            parameters_ = std::max(parameters_, metrics.horizontalAdvance(row.parameters) + kColumnGap);
        }
        updateGeometry();
        update();
    }

  protected:
    /// Letters are the list's own: N in the middle of a word must not start a run.
    bool event(QEvent* event) override {
        if (event->type() == QEvent::ShortcutOverride && isText(static_cast<QKeyEvent&>(*event)))
            event->accept();
        return QWidget::event(event);
    }
    void paintEvent(QPaintEvent* event) override {
        QPainter painter(this);
        const Theme& theme = list_.theme();
        painter.setFont(captionFont(theme));
        const std::vector<int> all = tops(width());
        const std::size_t count = list_.rows_.size();
        for (std::size_t row = 0; row < count; ++row) {
            if (all[row] > event->rect().bottom() || all[row + 1] < event->rect().top()) continue;
            const Row& shown = list_.rows_[row];
            const QRect place(0, all[row], width(), lineHeight());
            const bool fixed = row == 0 || row + 2 >= count;
            if (!fixed && static_cast<int>(row) - 1 == list_.chosen_) {
                painter.fillRect(0, all[row], width(), all[row + 1] - all[row], theme.grid);
                painter.fillRect(0, all[row], 3, all[row + 1] - all[row], theme.accent);
            }
            if (row + 1 == count) {
                painter.setPen(theme.mutedText);
                painter.drawLine(0, place.top(), width(), place.top());
            }
            painter.setPen(shown.wrong ? theme.fault : fixed ? theme.mutedText : theme.text);
            const bool alone = shown.shape.isEmpty() && shown.parameters.isEmpty();
            const int text = alone ? width() : textWidth(), right = std::max(text, width() - parameters_);
            drawCell(painter, place, 7, text, Qt::AlignLeft, shown.text);
            drawCell(painter, place, text, right, Qt::AlignRight, shown.shape);
            drawCell(painter, place, right, width(), Qt::AlignRight, shown.parameters);
            if (noteOf(row).isEmpty()) continue;
            const QRect note = noteRect(width()).translated(0, place.bottom() + 1);
            if (shown.wrong)
                icon(QStringLiteral("error"), theme.fault).paint(&painter, 6, note.top() + 1, 12, 12);
            painter.setPen(shown.wrong ? theme.fault : theme.mutedText);
            painter.drawText(note, Qt::TextWordWrap, noteOf(row));
        }
        if (hasFocus()) paintFocusFrame(painter, rect(), theme);
    }
    void mousePressEvent(QMouseEvent* event) override {
        const std::vector<int> all = tops(width());
        const auto below = std::upper_bound(all.begin(), all.end(), static_cast<int>(event->position().y()));
        const int layer = static_cast<int>(below - all.begin()) - 2;
        list_.endTyping();
        if (layer < 0 || layer >= list_.texts_.size()) return;
        list_.choose(layer);
        if (event->button() == Qt::RightButton) return list_.showMenu(event->globalPosition().toPoint());
        if (event->position().x() < textWidth()) list_.beginTyping(layer, false);
    }
    void keyPressEvent(QKeyEvent* event) override {
        const bool alt = event->modifiers() == Qt::AltModifier;
        switch (event->key()) {
            case Qt::Key_Up:
            case Qt::Key_Down: {
                const int by = event->key() == Qt::Key_Up ? -1 : 1;
                return alt ? list_.move(by) : list_.choose(list_.chosen_ + by);
            }
            case Qt::Key_Return:
            case Qt::Key_Enter:
            case Qt::Key_Insert:
                return list_.addBehind(list_.chosen_);
            case Qt::Key_F2:
                return list_.beginTyping(list_.chosen_, false);
            case Qt::Key_Delete:
                return list_.removeChosen();
            case Qt::Key_Menu:
                return list_.showMenu(mapToGlobal(list_.placeOf(list_.chosen_).bottomLeft()));
            case Qt::Key_D:
                if (event->modifiers() == Qt::ControlModifier) return list_.repeat();
                break;
            default:
                break;
        }
        if (isMenuKey(*event)) return list_.showMenu(mapToGlobal(list_.placeOf(list_.chosen_).bottomLeft()));
        if (isText(*event) && list_.chosen_ >= 0) {
            list_.beginTyping(list_.chosen_, false);
            return list_.edit_->insert(event->text());  // in the place of the old text, as in a spreadsheet
        }
        QWidget::keyPressEvent(event);
    }

  private:
    static bool isText(const QKeyEvent& key) {
        const bool plain = key.modifiers() == Qt::NoModifier || key.modifiers() == Qt::ShiftModifier;
        return plain && !key.text().isEmpty() && key.text()[0].isLetter();
    }
    int lineHeight() const {
        return static_cast<int>(QFontMetricsF(captionFont(list_.theme())).height()) + 7;
    }
    /// What is typed isn't judged before it is complete.
    QString noteOf(std::size_t row) const {
        return static_cast<int>(row) - 1 == list_.typed_ ? QString() : list_.rows_[row].note;
    }
    static QRect noteRect(int width) {
        return {kNoteIndent, 0, std::max(width - kNoteIndent - 4, 40), 10'000};
    }
    /// Upper edges of all rows, and the lower edge of the last one.
    std::vector<int> tops(int width) const {
        std::vector<int> all{1};
        const QFontMetrics metrics(captionFont(list_.theme()));
        for (std::size_t row = 0; row < list_.rows_.size(); ++row) {
            const QString note = noteOf(row);
            const int more = note.isEmpty()
                                 ? 0
                                 : metrics.boundingRect(noteRect(width), Qt::TextWordWrap, note).height() + 4;
            all.push_back(all.back() + lineHeight() + more);
        }
        return all;
    }
    static void drawCell(QPainter& painter, const QRect& row, int left, int right, Qt::Alignment side,
                         const QString& words) {
        const QRect place(left, row.top(), right - left - 3, row.height());
        painter.drawText(place, static_cast<int>(Qt::AlignVCenter | side),
                         painter.fontMetrics().elidedText(words, Qt::ElideRight, place.width()));
    }

    LayerList& list_;
    int shapes_ = 0, parameters_ = 0;  ///< widths of these columns
};

LayerList::LayerList(QWidget* parent)
    : Themed(parent),
      table_(new Table(*this)),
      edit_(new LayerEdit(table_)),
      add_(new QPushButton(tr("Add"), this)),
      remove_(new QPushButton(tr("Remove"), this)),
      up_(new QPushButton(QStringLiteral("↑"), this)),
      down_(new QPushButton(QStringLiteral("↓"), this)) {
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 4);
    column->setSpacing(4);
    column->addWidget(table_);
    auto* line = new QHBoxLayout;
    line->setSpacing(6);
    add_->setToolTip(tr("Add a layer after the selected one (Return)"));
    remove_->setToolTip(tr("Remove the selected layer (Delete)"));
    up_->setToolTip(tr("Move the selected layer up (Alt+Up)"));
    down_->setToolTip(tr("Move the selected layer down (Alt+Down)"));
    for (QPushButton* button : {add_, remove_, up_, down_}) {
        button->setFocusPolicy(Qt::StrongFocus);
        button->setAccessibleName(button->toolTip());
        button->setProperty("compact", true);
        line->addWidget(button);
    }
    line->addStretch(1);
    column->addLayout(line);
    edit_->hide();
    connect(add_, &QPushButton::clicked, this, [this] { addBehind(chosen_); });
    connect(remove_, &QPushButton::clicked, this, &LayerList::removeChosen);
    connect(up_, &QPushButton::clicked, this, [this] { move(-1); });
    connect(down_, &QPushButton::clicked, this, [this] { move(+1); });
    connect(edit_, &QLineEdit::textChanged, this, &LayerList::onTyped);
    connect(edit_, &LayerEdit::entered, this, &LayerList::onReturn);
    connect(edit_, &LayerEdit::cancelled, this, &LayerList::onEscape);
    connect(edit_, &LayerEdit::left, this, &LayerList::endTyping);
    connect(edit_, &LayerEdit::moveWanted, this, &LayerList::move);
    connect(edit_, &LayerEdit::stepped, this, [this](int by) {
        endTyping();
        choose(chosen_ + by);
    });
}

void LayerList::themeChanged() {
    refresh();
}

void LayerList::present(const SettingsDocument& document) {
    const RunSpec& spec = document.readable().spec();
    const auto* model = std::get_if<LayersModel>(&spec.model);
    if (!model) return;
    QStringList texts;
    if (const auto typed = valueAt(document.json(), kPath); typed.is_array())
        for (const auto& text : typed.get_array()) texts << fieldText(text);
    else
        for (const std::string& text : model->layers) texts << QString::fromStdString(text);
    if (texts != listed() || rows_.empty()) {  // by undo or a preset, not by this list
        typed_ = -1;
        hideEdit();
        const auto [changed, was] = std::mismatch(texts.begin(), texts.end(), texts_.begin(), texts_.end());
        chosen_ = static_cast<int>(rows_.empty() ? texts.size() - 1 : changed - texts.begin());
        texts_ = texts;
    }
    input_ = document.readable().data().shape;
    head_ = {{}, model->outputBias, model->output};
    problems_ = document.problems();
    outline();
    refresh();
}

/// The settings' own problems say more, for example that a layer can't be shared; but as long as some other
/// setting can't be read, they say nothing of layers.
void LayerList::outline() {
    LayersModel model = head_;
    for (const QString& text : texts_) model.layers.push_back(text.toStdString());
    const LayerOutline outline = outlineOf(model, input_);
    rows_.assign(1, {tr("Input"), shapeText(input_.dims), tr("Params"), {}, false});
    std::int64_t all = 0;
    bool known = true;
    for (std::size_t i = 0; i < outline.layers.size(); ++i) {
        const OutlinedLayer& layer = outline.layers[i];
        const bool last = i + 1 == outline.layers.size();
        known = known && layer.parameters;
        all += layer.parameters.value_or(0);
        rows_.push_back(
            {last ? tr("linear %1 (head)").arg(outputsOf(model, input_)) : texts_[static_cast<int>(i)],
             shapeText(layer.shape),
             layer.parameters.value_or(0) > 0 ? countText(*layer.parameters) : QString(),
             QString::fromStdString(layer.hint), false});
    }
    rows_.push_back({tr("Total"), {}, known ? countText(all) : tr("unknown"), {}, false});
    // While a layer is still empty, the settings count without it.
    const Problems others = listed() == texts_ ? problems_ : Problems();
    for (const Problems* problems : {&outline.problems, &others})
        for (const Problem& problem : *problems) {
            const QString where = QString::fromStdString(problem.where);
            if (!where.startsWith(QStringLiteral("model.layers."))) continue;
            const auto row = static_cast<std::size_t>(where.section('.', 2, 2).toInt()) + 1;
            if (row + 2 >= rows_.size() || rows_[row].wrong) continue;
            rows_[row].wrong = true;
            rows_[row].note = reasonOf(problem);
        }
}

void LayerList::refresh() {
    const int count = static_cast<int>(texts_.size());
    chosen_ = std::clamp(chosen_, std::min(0, count - 1), count - 1);
    remove_->setEnabled(chosen_ >= 0);
    up_->setEnabled(chosen_ > 0);
    down_->setEnabled(chosen_ >= 0 && chosen_ + 1 < count);
    if (chosen_ >= 0 && !rows_.empty()) {
        const Row& row = rows_[static_cast<std::size_t>(chosen_) + 1];
        table_->setAccessibleDescription(
            tr("%1, shape %2, parameters %3. %4").arg(row.text, row.shape, row.parameters, row.note));
    }
    table_->measure();
    if (typed_ >= 0) {
        const QRect row = placeOf(typed_);
        edit_->setGeometry(0, row.top() - 1, table_->textWidth(), row.height() + 2);
    }
}

QRect LayerList::placeOf(int layer) const {
    return table_->place(static_cast<std::size_t>(std::max(layer, 0)) + 1);
}

std::vector<QWidget*> LayerList::tabOrder() const {
    return {table_, add_, remove_, up_, down_};
}

void LayerList::reveal(const QString& path) {
    bool named = false;
    const int layer = path.section('.', 2, 2).toInt(&named);
    choose(named ? layer : chosen_);
}

void LayerList::choose(int layer) {
    chosen_ = layer;
    refresh();
    bringIntoSight();
}

/// The layers as the settings have them: without one that is being typed and still empty.
QStringList LayerList::listed() const {
    QStringList texts = texts_;
    if (typed_ >= 0 && texts[typed_].trimmed().isEmpty()) texts.removeAt(typed_);
    return texts;
}

void LayerList::tell(bool typing) {
    boost::json::array layers;
    for (const QString& text : listed()) layers.emplace_back(text.toStdString());
    Q_EMIT edited(kPath, layers, typing);
    outline();
    refresh();
}

void LayerList::addBehind(int layer) {
    endTyping();
    const int place = std::min<int>(layer + 1, static_cast<int>(texts_.size()));
    texts_.insert(place, QString());
    chosen_ = place;
    typed_ = place;  // else the empty text would be taken for one of the settings
    outline();
    beginTyping(place, true);
}

void LayerList::repeat() {
    endTyping();
    if (chosen_ < 0) return;
    texts_.insert(chosen_ + 1, texts_[chosen_]);
    ++chosen_;
    tell(false);
    bringIntoSight();
}

void LayerList::removeChosen() {
    endTyping();
    if (chosen_ < 0) return;
    texts_.removeAt(chosen_);
    tell(false);
}

void LayerList::move(int by) {
    endTyping();
    const int to = chosen_ + by;
    if (chosen_ < 0 || to < 0 || to >= texts_.size()) return;
    texts_.swapItemsAt(chosen_, to);
    chosen_ = to;
    tell(false);
    bringIntoSight();
}

void LayerList::beginTyping(int layer, bool fresh) {
    if (layer < 0 || layer >= texts_.size()) return;
    typed_ = layer;
    fresh_ = fresh;
    before_ = texts_[layer];
    edit_->setText(before_);
    choose(layer);
    edit_->show();
    edit_->setFocus();
    edit_->selectAll();
    if (before_.isEmpty()) edit_->openMenu();
}

void LayerList::onTyped(const QString& text) {
    if (typed_ < 0 || texts_[typed_] == text) return;
    texts_[typed_] = text;
    tell(true);
}

/// Several layers in one text, as pasted from a file, become rows of their own.
void LayerList::endTyping() {
    if (typed_ < 0) return;
    const int layer = typed_;
    QStringList typed;
    for (const std::string& text : typedTexts(texts_[layer].toStdString()))
        if (!text.empty()) typed << QString::fromStdString(text);
    if (typed.size() != 1) {
        texts_.removeAt(layer);
        for (qsizetype i = 0; i < typed.size(); ++i) texts_.insert(layer + i, typed[i]);
        chosen_ = layer + static_cast<int>(typed.size()) - 1;
    }
    typed_ = -1;
    hideEdit();
    tell(true);
    Q_EMIT finishedTyping();
}

/// A widget that is hidden passes the focus on to the next one in the form, which would scroll there.
void LayerList::hideEdit() {
    if (edit_->hasFocus()) table_->setFocus();
    edit_->hide();
}

/// New layers follow each other until one stays empty.
void LayerList::onReturn() {
    const bool more = fresh_ && typed_ >= 0 && !texts_[typed_].trimmed().isEmpty();
    endTyping();
    if (more) addBehind(chosen_);
}

void LayerList::onEscape() {
    if (typed_ >= 0) texts_[typed_] = before_;
    endTyping();
}

void LayerList::showMenu(const QPoint& at) {
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    const auto entry = [&](const QString& text, const QKeySequence& key, bool possible, auto act) {
        QAction* action = menu->addAction(text, this, act);
        action->setShortcut(key);  // only shown: the list itself takes the keys
        action->setShortcutVisibleInContextMenu(true);
        action->setEnabled(possible);
    };
    const bool any = chosen_ >= 0;
    entry(tr("Edit"), Qt::Key_F2, any, [this] { beginTyping(chosen_, false); });
    entry(tr("Insert after"), Qt::Key_Return, true, [this] { addBehind(chosen_); });
    entry(tr("Duplicate"), Qt::CTRL | Qt::Key_D, any, [this] { repeat(); });
    entry(tr("Remove"), Qt::Key_Delete, any, [this] { removeChosen(); });
    entry(tr("Move up"), Qt::ALT | Qt::Key_Up, up_->isEnabled(), [this] { move(-1); });
    entry(tr("Move down"), Qt::ALT | Qt::Key_Down, down_->isEnabled(), [this] { move(+1); });
    menu->popup(at);
}

/// Later, when the form has made room for a new row.
void LayerList::bringIntoSight() {
    QMetaObject::invokeMethod(
        this,
        [this] {
            QWidget* above = parentWidget();
            while (above && !qobject_cast<QScrollArea*>(above)) above = above->parentWidget();
            auto* form = static_cast<QScrollArea*>(above);
            if (!form || !form->widget() || chosen_ < 0) return;
            const QRect row = placeOf(chosen_);
            const QPoint place = table_->mapTo(form->widget(), row.center());
            form->ensureVisible(place.x(), place.y(), 0, 2 * row.height());
        },
        Qt::QueuedConnection);
}

}  // namespace rondo::ui

#include "ui/views/inference/sample_list.h"

#include <algorithm>

#include "ui/kit/number_text.h"
#include "ui/kit/sample_picture.h"

namespace rondo::ui {

const ModelExamined* examined(const RunStore& store) {
    const auto& all = store.all<ModelExamined>();
    if (all.empty() || !all.back().problem.empty()) return nullptr;
    // A recording may hold anything.
    const auto classes = static_cast<std::size_t>(all.back().classes);
    return all.back().counts.size() == classes * classes ? &all.back() : nullptr;
}

SampleList::SampleList(const RunStore& store, const ClassNames& names, QWidget* parent)
    : Themed(parent), store_(store), names_(names) {
    setFrameShape(QFrame::NoFrame);
    setResizeMode(QListView::Adjust);
    setMovement(QListView::Static);
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setAccessibleName(tr("Samples of the test set"));
    const auto choose = [this](const QListWidgetItem* item) {
        Q_EMIT chosen(item->data(Qt::UserRole).toInt());
    };
    connect(this, &QListWidget::itemClicked, this, choose);
    connect(this, &QListWidget::itemActivated, this, choose);
}

void SampleList::themeChanged() {
    QPalette palette = paletteOf(theme());
    palette.setColor(QPalette::Base, theme().panel);
    setPalette(palette);
    present(places_, answers_);
}

QString SampleList::wordsOf(const ModelExamined& look, std::size_t place) const {
    const QString label = names_.of(look.labels[place]), answer = names_.of(look.answers[place]);
    if (!answers_) return tr("Sample %1: %2").arg(countText(look.samples[place]), label);
    const QString percent = QString::number(qRound(100 * look.shares[place]));
    const QString said = label == answer ? tr("%1, correct").arg(label) : tr("%1, not %2").arg(label, answer);
    return look.width > 0
               ? tr("%1\np = %2%").arg(said, percent)
               : tr("Sample %1: %2, %3% confidence").arg(countText(look.samples[place]), said, percent);
}

void SampleList::present(const std::vector<int>& places, bool answers) {
    places_ = places;
    answers_ = answers;
    clear();
    const ModelExamined* look = examined(store_);
    if (!look) return;
    const bool pictures = look->width > 0 && look->height > 0;
    const int side = 4 * theme().fontPixels;
    setViewMode(pictures ? QListView::IconMode : QListView::ListMode);
    setUniformItemSizes(pictures);
    setWordWrap(!pictures);
    setIconSize(pictures ? QSize(side, side) : QSize());
    setGridSize(pictures ? QSize(9 * theme().fontPixels, side + 3 * theme().fontPixels) : QSize());
    const std::size_t known =
        std::min({look->samples.size(), look->labels.size(), look->answers.size(), look->shares.size()});
    const PixelLayout layout =
        layoutOf(look->width, look->height, look->pixels.size(), look->samples.size(), store_.spec().data);
    for (const int place : places_) {
        const auto at = static_cast<std::size_t>(place);
        if (at >= known) continue;
        auto* item = new QListWidgetItem(wordsOf(*look, at), this);
        item->setData(Qt::UserRole, place);
        item->setToolTip(tr("Test sample %1. Click to ask the model about it.").arg(look->samples[at]));
        if (!pictures) continue;
        item->setTextAlignment(Qt::AlignHCenter | Qt::AlignTop);
        item->setSizeHint(gridSize());  // else all are as wide as the text of the last
        if ((at + 1) * layout.bytes() > look->pixels.size()) continue;
        const QImage picture = samplePicture(
            std::span(look->pixels).subspan(at * layout.bytes(), layout.bytes()), layout, theme());
        item->setIcon(QPixmap::fromImage(picture.scaled(side, side, Qt::KeepAspectRatio)));
    }
}

}  // namespace rondo::ui

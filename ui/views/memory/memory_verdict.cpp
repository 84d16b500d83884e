#include "ui/views/memory/memory_verdict.h"

#include <QFontMetrics>
#include <algorithm>
#include <functional>

#include "engine/estimate/memory/memory_ledger.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {
constexpr std::size_t kMaxRemedyButtons = 6;
}

MemoryVerdict::MemoryVerdict(QWidget* parent)
    : Themed(parent), label_(styledLabel({}, TextStyle::Title, this)) {
    setSurface(*this, Surface::Warning);
    buttons_.reserve(kMaxRemedyButtons);
    for (std::size_t i = 0; i < kMaxRemedyButtons; ++i) {
        QPushButton* button = buttons_.emplace_back(styledButton({}, ButtonStyle::Link, this));
        button->hide();
        connect(button, &QPushButton::clicked, this, [this, i] {
            // A copy, since the change replaces the remedies.
            if (i < remedies_.size()) Q_EMIT remedyChosen(RunSpec(remedies_[i].spec));
        });
    }
}

void MemoryVerdict::setShortfall(const RunSpec& spec, const std::vector<RankMemory>& ranks) {
    const Rank rank = fullestRank(ranks);
    const RankMemory& worst = ranks[rank.index()];
    const QString holder = QString::fromStdString(memoryHolderName(spec, rank));
    const QString excess = bytesText(static_cast<double>(worst.peak - *worst.capacity));
    const QString capacity = bytesText(static_cast<double>(*worst.capacity));
    wordings_ = QStringList{tr("Does not fit. %1 needs %2 more than its %3.").arg(holder, excess, capacity),
                            tr("Does not fit. %1 is %2 over.").arg(holder, excess),
                            tr("%1 is %2 over.").arg(holder, excess), tr("%1 over").arg(excess)};
    label_->setToolTip(tr("%1 The capacity is only simulated, so the run still starts.")
                           .arg(QString::fromStdString(judgeMemory(spec, ranks).shortfall)));
}

void MemoryVerdict::offerRemediesFor(const ResolvedRun& run) {
    if (offeredFor_ == run.spec()) return;
    // The buttons stay where they are until the new ones are known, unless they are for another model.
    if (offeredFor_ && offeredFor_->model != run.spec().model)
        for (QPushButton* button : buttons_) button->setText({});
    offeredFor_ = run.spec();
    remedies_.clear();
    const auto found = std::make_shared<std::vector<MemoryRemedy>>();
    job_.start(
        [run, found] {
            *found = memoryRemedies(run);
            return Problems{};
        },
        [this, found](const QString&) { showRemedies(*found); });
}

void MemoryVerdict::showRemedies(const std::vector<MemoryRemedy>& remedies) {
    remedies_ = remedies;
    // Changes that are not enough give way to those that are.
    std::ranges::stable_sort(remedies_, std::greater(), &MemoryRemedy::fits);
    for (std::size_t i = 0; i < buttons_.size(); ++i) {
        buttons_[i]->setText({});
        if (i >= remedies_.size()) continue;
        const MemoryRemedy& remedy = remedies_[i];
        const QString title = QString::fromStdString(remedy.title),
                      peak = bytesText(static_cast<double>(remedy.peak));
        const bool lowersPeak = remedy.spec.cluster == offeredFor_->cluster;
        buttons_[i]->setText(
            !lowersPeak ? title : (remedy.fits ? tr("%1: %2") : tr("%1: still %2")).arg(title, peak));
        buttons_[i]->setToolTip(
            tr("%1 Click to change the settings.").arg(QString::fromStdString(remedy.sentence())));
    }
    Q_EMIT remediesChanged();
}

int MemoryVerdict::arrange(int width, int remedyRows) {
    const int padding = theme().space(3), gap = theme().space(2), right = width - padding;
    const QFont font = fontOf(theme(), TextStyle::Title);
    const int line = QFontMetrics(font).height() + theme().space(1),
              margin = theme().space(remedyRows > 0 ? 2 : 1) - 1;
    const int reserved = remedyRows == 0 && !buttons_.front()->text().isEmpty()
                             ? buttons_.front()->sizeHint().width() + 2 * gap
                             : 0;
    const QString text = firstFitting(wordings_, font, right - padding - reserved - 2);
    label_->setText(text.isEmpty() ? wordings_.last() : text);
    label_->setGeometry(padding, margin, label_->sizeHint().width(), line);
    const QPoint rowStart(padding - theme().space(1), margin + line);
    QPoint at = remedyRows == 0 ? QPoint(label_->geometry().right() + gap, margin) : rowStart;
    int row = std::min(1, remedyRows), bottom = margin + line;
    for (QPushButton* button : buttons_) {
        const int needed = button->sizeHint().width();
        if (at.x() + needed > right && row < remedyRows && at.x() > rowStart.x())
            at = rowStart + QPoint(0, line * row++);
        const bool shown = !button->text().isEmpty() && at.x() + needed <= right;
        button->setVisible(shown);
        if (!shown) continue;
        button->setGeometry(at.x(), at.y(), needed, line);
        at.rx() += needed + gap;
        bottom = at.y() + line;
    }
    return bottom + margin;
}

}  // namespace rondo::ui

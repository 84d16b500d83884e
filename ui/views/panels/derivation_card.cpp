#include "ui/views/panels/derivation_card.h"

#include <QPainter>
#include <QPushButton>
#include <QRegularExpression>
#include <numeric>

#include "engine/results/speed_remedies.h"
#include "engine/results/verdict_remedies.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/strokes.h"
#include "ui/kit/widgets.h"
#include "ui/run/sources/preview_job.h"
#include "ui/run/store/run_forks.h"

namespace rondo::ui {

namespace {

/// The samples of each client; empty for other runs, and if some client does not tell them.
std::vector<std::int64_t> clientAmountsIn(const RunStore& store) {
    std::vector<std::int64_t> amounts;
    for (int client = 0; client < store.clients().count(); ++client) {
        const std::span<const std::int32_t> byLabel = store.clients().samplesOf(client);
        amounts.push_back(std::accumulate(byLabel.begin(), byLabel.end(), std::int64_t{0}));
        if (amounts.back() <= 0) return {};
    }
    return amounts;
}

/// Arithmetic wraps only before an operator, and never within a unit.
QString breakable(const std::string& arithmetic) {
    static const QRegularExpression kAfterOperator(QStringLiteral("(?<=[=×÷+−]) "));
    return QString::fromStdString(arithmetic)
        .replace(kAfterOperator, QStringLiteral("\u00a0"))
        .replace(u'/', QStringLiteral("/\u2060"));
}

/// Returns the bottom of the text.
double paintParagraph(QPainter* painter, const QRectF& area, double top, const QString& text,
                      const QFont& font, const QColor& colour) {
    const double height = wrappedHeight(text, font, area.width());
    if (painter) {
        painter->setFont(font);
        painter->setPen(colour);
        painter->drawText(QRectF(area.left(), top, area.width(), height), Qt::TextWordWrap, text);
    }
    return top + height;
}

}  // namespace

DerivationCard::DerivationCard(const RunStore& store, const Focus& focus, QWidget* parent)
    : Themed(parent),
      store_(store),
      focus_(focus),
      shown_(store),
      remedyButton_(styledButton({}, ButtonStyle::Secondary, this)) {
    setObjectName(QStringLiteral("derivationCard"));
    remedyButton_->setObjectName(QStringLiteral("bestRemedy"));
    remedyButton_->hide();
    connect(remedyButton_, &QPushButton::clicked, this, [this] {
        if (const std::optional<RunRemedy> chosen = remedy_) Q_EMIT remedyChosen(*chosen);
    });
    connect(&shown_, &ShownRun::changed, this, &DerivationCard::chooseSubject);
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state || changes.has<ClientsDescribed, FaultHappened>()) chooseSubject();
    });
    connect(&focus, &Focus::selectionChanged, this, &DerivationCard::derive);
}

bool DerivationCard::hasRun() const {
    return store_.hasRun();
}

bool DerivationCard::showsRun() const {
    return store_.hasRun() && !shown_.showsPreview();
}

const RunSpec* DerivationCard::spec() const {
    if (showsRun()) return &store_.spec();
    return shown_.preview() ? &shown_.preview()->spec() : nullptr;
}

bool DerivationCard::hasSubject() const {
    if (!spec() || !traitsOf(*spec()).trains || isOutside(*spec())) return false;
    return hasModelledTimes(*spec()) || (showsRun() && store_.result() && stepPartsOf(*store_.result()));
}

QString DerivationCard::title() const {
    const bool hasRounds = spec() && clientsOf(*spec());
    if (!parts_) return hasRounds ? tr("The time of a round") : tr("The time of a step");
    if (predicted_) return QString::fromStdString(derivationTitle(predicted_->run.spec(), parts_->step));
    return (hasRounds ? tr("Why a round takes %1") : tr("Why a step takes %1"))
        .arg(durationText(parts_->step));
}

void DerivationCard::selectSite(std::optional<int> site) {
    if (std::exchange(site_, site) != site) derive();
}

/// A hidden card predicts nothing.
void DerivationCard::chooseSubject() {
    predictor_.cancel();
    adviser_.cancel();
    remedyButton_->setEnabled(false);
    isOutdated_ = true;
    if (isVisible()) predict();
    Q_EMIT changed();
}

void DerivationCard::showEvent(QShowEvent* /*event*/) {
    if (isOutdated_) predict();
}

void DerivationCard::predict() {
    isOutdated_ = false;
    const bool leftItsSettings =
        showsRun() && (store_.faults().size() > store_.spec().faults.size() || isBranch(store_));
    if (!hasSubject() || !hasModelledTimes(*spec()) || leftItsSettings) return show(nullptr);
    const auto done = [this](std::shared_ptr<const Predicted> predicted) { show(std::move(predicted)); };
    if (showsRun()) {
        const Bottleneck found = store_.result() ? store_.result()->bottleneck : Bottleneck();
        const Predicted known{
            store_.resolved(), store_.prediction(), {}, namedCause(found, store_.prediction())};
        return predictor_.start(
            [known, amounts = clientAmountsIn(store_)](const std::stop_token&) {
                auto predicted = std::make_shared<Predicted>(known);
                predicted->work = predictedWork(known.run, known.prediction, amounts);
                return predicted;
            },
            done);
    }
    predictor_.start(
        [run = *shown_.preview()](const std::stop_token& stop) -> std::shared_ptr<const Predicted> {
            const auto step = predictStep(run, stop);
            if (!step) return nullptr;
            return std::make_shared<Predicted>(
                Predicted{run, step->prediction, predictedWork(run, step->prediction),
                          namedCause(step->verdict.bottleneck, step->prediction)});
        },
        done);
}

void DerivationCard::show(std::shared_ptr<const Predicted> predicted) {
    predicted_ = predicted && predicted->work ? std::move(predicted) : nullptr;
    parts_.reset();
    if (predicted_)
        parts_ = predicted_->work->parts;
    else if (showsRun() && store_.result())
        parts_ = stepPartsOf(*store_.result());
    const auto offer = [this](std::vector<RunRemedy> remedies) {
        remedy_ = remedies.empty() ? std::nullopt : std::optional(std::move(remedies.front()));
        remedyButton_->setEnabled(true);
        placeRemedy();
        update();
    };
    if (predicted_)
        adviser_.start([of = predicted_](
                           const std::stop_token& stop) { return speedRemedies(of->run, of->cause, stop); },
                       offer);
    else
        offer({});
    derive();
}

void DerivationCard::derive() {
    lines_.clear();
    isOfSelection_ = false;
    if (predicted_) {
        DerivationSubject subject{.rank = focus_.rank(), .site = site_};
        if (const auto link = focus_.link()) subject.connection = {link->from, link->to};
        if (const auto link = focus_.link(); link && link->from == link->to) subject = {.rank = link->from};
        lines_ = deriveStep(predicted_->run, predicted_->prediction, *predicted_->work, subject);
        isOfSelection_ = subject != DerivationSubject{} && !lines_.empty();
        if (lines_.empty()) lines_ = deriveStep(predicted_->run, predicted_->prediction, *predicted_->work);
    }
    QStringList texts;
    for (const DerivationLine& line : lines_) texts << QString::fromStdString(line.text());
    setAccessibleName(title());
    setAccessibleDescription(texts.join(u'\n'));
    update();
}

void DerivationCard::themeChanged() {
    placeRemedy();
    update();
}

void DerivationCard::resizeEvent(QResizeEvent* /*event*/) {
    placeRemedy();
}

void DerivationCard::placeRemedy() {
    const int margin = theme().space(3), height = theme().space(8);
    remedyButton_->setGeometry(margin, this->height() - margin - height, width() - 2 * margin, height);
    QString text;
    if (remedy_) {
        const QString whole = QString::fromStdString(remedy_->text()),
                      name = QString::fromStdString(remedy_->title);
        const QStringList wordings{whole, tr("%1: %2").arg(name, QString::fromStdString(remedy_->gain)),
                                   name};
        text = firstFitting(wordings, titleFont(theme()), remedyButton_->width() - theme().space(8));
        remedyButton_->setText(QString(text).replace(u'&', QStringLiteral("&&")));
        remedyButton_->setAccessibleName(whole);
        remedyButton_->setToolTip(plainTip(tr("%1. A click changes the settings.").arg(whole)));
    }
    remedyButton_->setVisible(!text.isEmpty());
}

QString DerivationCard::hint() const {
    if (!parts_ && predictor_.pending()) return {};
    if (!parts_)
        return tr(
            "There is no prediction for these settings. The measured parts appear when the run has "
            "finished.");
    if (!predicted_)
        return tr("These parts were measured. Only a simulation of the settings has the arithmetic.");
    return isOfSelection_ ? tr("Press Esc to see the largest part again.")
                          : tr("Select a link or a worker to see its time.");
}

double DerivationCard::paintParts(QPainter* painter, const QRectF& area) const {
    const Theme& style = theme();
    const StepParts& parts = *parts_;
    const QRectF bar(area.left(), area.top(), area.width(), style.space(5));
    const auto piece = [&](double from, double seconds) {
        return QRectF(bar.left() + bar.width() * from / parts.step, bar.top(),
                      bar.width() * seconds / parts.step, bar.height());
    };
    if (painter) {
        paintPhaseGround(*painter, bar, Phase::Wait, style);
        painter->fillRect(piece(parts.compute, parts.communication - parts.hidden()), style.communication);
        painter->fillRect(piece(0, parts.compute), style.forward);
        // Communication that overlap hides runs below the compute.
        painter->fillRect(
            piece(parts.compute - parts.hidden(), parts.hidden()).adjusted(0, bar.height() / 2, 0, 0),
            style.communication);
    }
    const double visible = 0.005 * parts.step;
    QString communication = tr("Communication %1").arg(durationText(parts.communication));
    if (parts.hidden() > visible)
        communication += tr(", %1 of it overlapped").arg(durationText(parts.hidden()));
    std::vector<std::pair<Phase, QString>> entries{
        {Phase::Forward, tr("Compute %1").arg(durationText(parts.compute))}};
    if (parts.communication > 0) entries.emplace_back(Phase::Synchronise, communication);
    if (parts.waiting() > visible)
        entries.emplace_back(Phase::Wait, tr("Waiting %1").arg(durationText(parts.waiting())));
    const QFontMetricsF metrics(captionFont(style));
    const double swatch = 0.7 * metrics.height(), indent = swatch + style.space(1);
    QPointF at(area.left(), bar.bottom() + style.space(1));
    double bottom = at.y();
    for (const auto& [phase, text] : entries) {
        const double width = indent + metrics.horizontalAdvance(text) + 2;
        if (at.x() > area.left() && at.x() + width > area.right()) at = {area.left(), bottom};
        if (painter)
            paintPhaseGround(*painter,
                             QRectF(at.x(), at.y() + (metrics.height() - swatch) / 2, swatch, swatch), phase,
                             style);
        const QRectF room(at.x() + indent, at.y(), std::min(width, area.right() - at.x()) - indent, 1);
        bottom = paintParagraph(painter, room, at.y(), text, captionFont(style), style.text);
        at.rx() += width + style.space(3);
    }
    return bottom;
}

double DerivationCard::paintLines(QPainter* painter, const QRectF& area, const Fit& fit) const {
    const Theme& style = theme();
    const double gap = style.space(fit.hasHint ? 3 : 1);
    double bottom = area.top();
    for (const DerivationLine& line : lines_) {
        if (line.isSymbolic && !fit.hasSymbols) continue;
        const QFont font = fontOf(style, line.isSymbolic ? TextStyle::Caption : fit.arithmetic);
        bottom = paintParagraph(painter, area, bottom + gap, QString::fromStdString(line.label),
                                captionFont(style), style.mutedText);
        bottom = paintParagraph(painter, area, bottom, breakable(line.arithmetic), font, style.text);
    }
    if (fit.hasHint || lines_.empty())
        bottom = paintParagraph(painter, area, bottom + gap, hint(), captionFont(style), style.mutedText);
    return bottom;
}

void DerivationCard::paintEvent(QPaintEvent* /*event*/) {
    const Theme& style = theme();
    QPainter painter(this);
    const int margin = style.space(3);
    QRectF area = QRectF(rect()).adjusted(margin, style.space(2), -margin, -style.space(1));
    if (!remedyButton_->isHidden()) area.setBottom(remedyButton_->y() - style.space(1));
    area.setTop(paintParagraph(&painter, area, area.top(), title(), titleFont(style), style.text) +
                style.space(2));
    if (parts_) area.setTop(paintParts(&painter, area));
    using enum TextStyle;
    for (const Fit fit : {Fit{true, true, Heading}, Fit{true, true, Title}, Fit{true, false, Title},
                          Fit{false, false, Title}, Fit{false, false, Body}, Fit{false, false, Caption}}) {
        if (paintLines(nullptr, area, fit) > area.bottom()) continue;
        paintLines(&painter, area, fit);
        return;
    }
}

}  // namespace rondo::ui

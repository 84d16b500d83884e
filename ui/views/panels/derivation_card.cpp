#include "ui/views/panels/derivation_card.h"

#include <QPainter>
#include <QPushButton>

#include "engine/results/speed_remedies.h"
#include "engine/results/verdict_remedies.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/run/sources/preview_job.h"

namespace rondo::ui {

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
    return hasModelledTimes(*spec()) ||
           (showsRun() && store_.result() && StepBar::measuredIn(*store_.result()));
}

QString DerivationCard::title() const {
    if (parts_ && predicted_)
        return QString::fromStdString(derivationTitle(predicted_->run.spec(), parts_->step));
    return measuredStepTitle(spec(), parts_);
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
    const bool leftItsSettings = showsRun() && !followsItsSettings(store_);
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
        parts_ = StepBar::of(predicted_->work->account);
    else if (showsRun() && store_.result())
        parts_ = StepBar::measuredIn(*store_.result());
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

void DerivationCard::paintEvent(QPaintEvent* /*event*/) {
    const Theme& style = theme();
    QPainter painter(this);
    const int margin = style.space(3);
    QRectF area = QRectF(rect()).adjusted(margin, style.space(2), -margin, -style.space(1));
    if (!remedyButton_->isHidden()) area.setBottom(remedyButton_->y() - style.space(1));
    DerivationPicture{title(), parts_, lines_, hint()}.paint(painter, area, style);
}

}  // namespace rondo::ui

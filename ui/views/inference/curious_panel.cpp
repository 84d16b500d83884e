#include "ui/views/inference/curious_panel.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QSpinBox>
#include <QToolButton>

#include "engine/algorithms/visible_updates.h"
#include "engine/settings/run_spec_json.h"
#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/views/inference/guess_view.h"

namespace rondo::ui {

CuriousPanel::CuriousPanel(const RunStore& store, QWidget* parent)
    : RunPanel(store, tr("Gradient inversion"), {.words = 20, .whole = 45, .stacks = true}, parent),
      distance_(addLine("title")) {
    auto* controls = new QWidget(this);
    sender_ = new QLabel(controls);
    client_ = new QSpinBox(controls);
    sender_->setBuddy(client_);
    button_ = textButton(controls, tr("Reconstruct"),
                         tr("Reconstructs a training image from the update that this client would send now"));
    button_->setProperty("accent", true);
    button_->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Fixed);  // as wide for "Stop"
    auto* row = new QHBoxLayout(controls);
    row->setContentsMargins(0, 2, 0, 2);
    row->addWidget(sender_);
    row->addWidget(client_);
    row->addWidget(button_, 1);
    addToColumn(controls);  // above the lines that come and go, so that the button stays under the mouse
    progress_ = addLine();
    sees_ = addLine();
    hint_ = addLine("muted");
    view_ = new GuessView(store, this);
    setPicture(view_);
    setFocusProxy(client_);
    connect(button_, &QToolButton::clicked, this, &CuriousPanel::press);
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (!attacked_ || !changes.has<PictureGuessed>() || store_.all<PictureGuessed>().empty()) return;
        const PictureGuessed& last = store_.all<PictureGuessed>().back();
        if (last.question == question_ && last.attempts >= last.mostAttempts && !last.guessed.empty())
            Q_EMIT reconstructed(RunSpec(*attacked_), last.distance);
    });
    applyTheme(*this);
    refreshInSight();
}

void CuriousPanel::setPreview(const ResolvedRun& next) {
    next_ = next;
    refreshInSight();
}

void CuriousPanel::setAbsence(const QString& why) {
    if (why == absence_) return;
    absence_ = why;
    refreshInSight();
}

void CuriousPanel::endSearch() {
    searching_ = false;
    refreshInSight();
}

bool CuriousPanel::concerns(const RunSpec& spec) {
    return serverReceivesUpdates(spec);
}

QString CuriousPanel::reason() const {
    if (!absence_.isEmpty()) return absence_;
    const SampleShape& shape = next_.data().shape;
    if (shape.isSequence() || shape.isPoint()) return tr("Gradient inversion needs image data.");
    if (next_.spec().weights.modelled) return tr("A shape-only model has no gradients to invert.");
    if (!serverReceivesUpdates(next_.spec()))
        return tr(
            "No server receives individual updates here. Choose the federated or parameter server strategy.");
    return {};
}

void CuriousPanel::attack() {
    if (!reason().isEmpty()) return;
    client_->setValue(0);
    searching_ = true;
    attacked_ = next_.spec();
    refreshInSight();
    ReconstructPicture question{++question_, 0};
    question.spec = toText(next_.spec());
    Q_EMIT asked(question);
}

void CuriousPanel::press() {
    attacked_.reset();
    searching_ = !searching_;
    ReconstructPicture question{searching_ ? ++question_ : question_, kNone};
    if (searching_) {
        question.client = client_->value();
        if (!store_.hasRun() || !(store_.spec() == next_.spec())) question.spec = toText(next_.spec());
    }
    refresh();
    Q_EMIT asked(question);
}

void CuriousPanel::refresh() {
    const QString why = reason();
    const ClientsSpec* clients = clientsOf(next_.spec());
    sender_->setText(clients ? tr("Client") : tr("Worker"));
    client_->setRange(0, static_cast<int>(clients ? clients->clients : next_.spec().workers) - 1);
    const auto& guesses = store_.all<PictureGuessed>();
    const PictureGuessed* last =
        guesses.empty() || guesses.back().question != question_ ? nullptr : &guesses.back();
    if (last && last->attempts >= last->mostAttempts) searching_ = false;
    button_->setText(searching_ ? tr("Stop") : tr("Reconstruct"));
    const bool drawn = last && !last->guessed.empty();
    showWords(why.isEmpty());
    showPicture(why.isEmpty(), why);
    say(distance_, drawn ? tr("Error %1").arg(numberText(last->distance, 0.0001)) : tr("Attack one update"));
    say(progress_, drawn ? tr("True label: %1. Reconstructed label: %2. Iteration %3 of %4")
                               .arg(last->label)
                               .arg(last->guessedLabel)
                               .arg(countText(last->attempts), countText(last->mostAttempts))
                         : QString());
    const auto sees = describeVisibleUpdate(next_.spec(), next_.data());
    QString seen = QString::fromStdString(drawn ? last->text : sees.value_or(""));
    if (!seen.isEmpty() && !seen.endsWith(u'.')) seen += u'.';
    say(sees_, isSparse() ? QString() : seen);
    say(hint_, isSparse() || !drawn
                   ? QString()
                   : tr("Try a larger batch, more local steps, compression or noise to defeat the attack."));
    view_->setInstead(
        drawn        ? QString()
        : last       ? QString::fromStdString(last->text)
        : searching_ ? tr("The client is training…")
                     : tr("Press Reconstruct to recover a training image from the client's update alone."));
}

void CuriousPanel::mirror(const CuriousPanel& shown) {
    next_ = shown.next_;
    question_ = shown.question_;
    client_->setValue(shown.client_->value());
    refresh();
    RunPanel::mirror(shown);
}

Sheet CuriousPanel::sheet() const {
    Sheet sheet{{QStringLiteral("attempt"), QStringLiteral("distance")}, {}};
    for (const PictureGuessed& one : store_.all<PictureGuessed>())
        if (one.mostAttempts > 0) sheet.rows.push_back({cellOf(one.attempts), cellOf(one.distance)});
    return sheet;
}

}  // namespace rondo::ui

#include "ui/pages/classroom/phones_bar.h"

#include <QBoxLayout>
#include <QCheckBox>
#include <QComboBox>
#include <QPushButton>
#include <cmath>

#include "ui/kit/cards.h"
#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"
#include "ui/run/settings/settings_document.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

namespace {

template <class Control>
Control* namedControl(Control* control, const char* name, const QString& tip) {
    control->setObjectName(QLatin1String(name));
    control->setToolTip(tip);
    return control;
}

}  // namespace

PhonesBar::PhonesBar(RoomKeeper& keeper, const RunController& controller, SettingsDocument& document,
                     QWidget* parent)
    : Themed(parent), keeper_(keeper), controller_(controller), document_(document) {
    setObjectName(QStringLiteral("phonesBar"));
    setAccessibleName(tr("Training on phones"));
    makeControls();
    QPushButton* code = namedControl(styledButton(tr("QR code"), ButtonStyle::Link), "phonesCode",
                                     tr("Shows the code in full screen"));
    QPushButton* end =
        namedControl(styledButton(tr("End"), ButtonStyle::Link), "endPhones",
                     tr("Stops the training and withdraws the invitation. The class stays open."));
    auto* content = new QWidget;
    auto* row = new QHBoxLayout(content);
    row->addWidget(status_, 1);
    for (QWidget* control :
         std::initializer_list<QWidget*>{start_, pace_, simulated_, attackers_, defended_, code, end})
        row->addWidget(control);
    auto* outer = new QHBoxLayout(this);
    outer->setContentsMargins(kCardGap, kCardGap, kCardGap, 0);
    outer->addWidget(cardAround("phonesCard", content));

    connect(start_, &QPushButton::clicked, this, &PhonesBar::startWanted);
    connect(code, &QPushButton::clicked, this, &PhonesBar::codeWanted);
    connect(end, &QPushButton::clicked, &keeper, &RoomKeeper::endInvitation);
    for (QComboBox* list : {pace_, attackers_}) connect(list, &QComboBox::activated, this, &PhonesBar::send);
    connect(simulated_, &QCheckBox::clicked, this, &PhonesBar::send);
    connect(defended_, &QCheckBox::clicked, this, &PhonesBar::defend);
    connect(&document, &SettingsDocument::changed, this, &PhonesBar::refresh);
    connect(&keeper, &RoomKeeper::phonesChanged, this, &PhonesBar::refresh);
    connect(&keeper.store(), &RoomStore::roomChanged, this, &PhonesBar::refresh);
    connect(&controller, &RunController::stateChanged, this, &PhonesBar::refresh);
    refresh();
}

void PhonesBar::makeControls() {
    status_ = new FittingLabel(this);
    status_->setObjectName(QStringLiteral("phonesStatus"));
    status_->setProperty("textStyle", "title");
    start_ =
        namedControl(styledButton(tr("Start training"), ButtonStyle::Primary), "startPhones",
                     tr("Trains the Lab's federated experiment on the phones. Phones can also join later."));
    pace_ = namedControl(new QComboBox, "phonesPace",
                         tr("The shortest time of a round. Pause and Step work too."));
    pace_->setAccessibleName(tr("Pace"));
    for (const double seconds : {5.0, 2.0, 1.0, 0.25})
        pace_->addItem(tr("%1 s a round").arg(seconds), seconds);
    simulated_ = namedControl(
        new QCheckBox(tr("Fill seats")), "simulatedPhones",
        tr("Simulated clients take the seats that no phone has, for a small class or a rehearsal."));
    attackers_ = namedControl(new QComboBox, "phoneAttackers",
                              tr("Invites volunteers to send sign-flipped updates scaled by 10. Simulated "
                                 "clients make up for missing ones."));
    attackers_->setAccessibleName(tr("Attackers"));
    attackers_->addItem(tr("No attack"), 0);
    for (const int count : {1, 2, 3, 5, 10})
        attackers_->addItem(countedText(count, tr("1 attacker"), tr("%1 attackers")), count);
    defended_ = namedControl(new QCheckBox(tr("Defence")), "phonesDefence",
                             tr("Starts the training again, with each update clipped to the median norm."));
}

void PhonesBar::themeChanged() {
    QLayout* row = status_->parentWidget()->layout();
    row->setContentsMargins(theme().space(3), theme().space(1), theme().space(2), theme().space(1));
    row->setSpacing(theme().space(theme().sparse ? 1 : 3));
}

void PhonesBar::send() {
    PhoneSettings settings = keeper_.phoneSettings();
    settings.roundSeconds = pace_->currentData().toDouble();
    settings.simulated = simulated_->isChecked();
    settings.attackers = attackers_->currentData().toInt();
    keeper_.invitePhones(settings);
}

/// An attack inflates the weights, which no defence can undo, so the training starts again.
void PhonesBar::defend(bool defended) {
    RunSpec spec = document_.validSpec();
    spec.defence = defended ? DefenceSpec(NormClippingDefence()) : DefenceSpec(NoDefence());
    // An automatic name would count the seats as clients.
    spec.name = (defended ? tr("Phones with a defence") : tr("Phones without a defence")).toStdString();
    document_.changeTo(spec, "defence");
    if (isTraining() || (start_->isEnabled() && controller_.store().clients().hasSeats()))
        Q_EMIT startWanted();
}

bool PhonesBar::isTraining() const {
    return controller_.busy() && controller_.source() == RunController::Source::Live &&
           !controller_.simulating();
}

QStringList PhonesBar::statusWordings() const {
    const PhonesChanged& phones = keeper_.phones();
    const PhoneSettings& settings = keeper_.phoneSettings();
    if (phones.connected == 0)
        return settings.simulated
                   ? QStringList{tr("Rehearsal with simulated clients"), tr("Rehearsal")}
                   : QStringList{tr("Waiting for phones to scan the code"), tr("No phones yet")};
    QStringList parts{tr("%1 of %2 ready")
                          .arg(phones.ready)
                          .arg(countedText(phones.connected, tr("1 phone"), tr("%1 phones")))};
    if (settings.simulated) parts << tr("other seats simulated");
    if (settings.attackers > 0) parts << tr("%1 attacking").arg(phones.attacking);
    if (std::isfinite(phones.accuracyAlone))
        parts << tr("one phone alone: %1").arg(shortPercentText(phones.accuracyAlone));
    return leadingParts(parts.join(QStringLiteral(" · "))) << tr("%1 ready").arg(phones.ready);
}

void PhonesBar::refresh() {
    const PhoneSettings& settings = keeper_.phoneSettings();
    setVisible(settings.invited);
    status_->setWordings(statusWordings());
    start_->setEnabled(keeper_.store().open() && !isTraining() &&
                       (keeper_.phones().ready > 0 || settings.simulated));
    pace_->setCurrentIndex(pace_->findData(settings.roundSeconds));
    simulated_->setChecked(settings.simulated);
    attackers_->setCurrentIndex(attackers_->findData(static_cast<int>(settings.attackers)));
    defended_->setChecked(!std::holds_alternative<NoDefence>(document_.validSpec().defence));
}

}  // namespace rondo::ui

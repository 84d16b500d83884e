#include "ui/pages/lab/training_place.h"

#include <QMessageBox>
#include <QPushButton>

#include "engine/results/memory_need.h"
#include "engine/settings/validate.h"
#include "ui/kit/number_text.h"
#include "ui/views/classroom/room_words.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

namespace {
const QString kPlaceQuestion = QStringLiteral("placeQuestion");
}

TrainingPlace::TrainingPlace(const RoomStore& room, SettingsDocument& document, MessageBar& messages,
                             QWidget& window)
    : QObject(&window), room_(room), document_(document), messages_(messages), window_(window) {
    connect(&room_, &RoomStore::changed, this, &TrainingPlace::withdrawOutdated);
    connect(&document_, &SettingsDocument::changed, this, &TrainingPlace::withdrawOutdated);
}

void TrainingPlace::follow(const RunSpec& started) {
    const RunSpec& spec = document_.validSpec();
    if (!room_.open() || started.runOn != RunOn::Lab || started.algorithm == spec.algorithm) return;
    const RunSpec changed = withMachinesAsClients(spec);
    if (changed.algorithm != started.algorithm || spec.runOn != RunOn::Lab) return;
    document_.changeTo(changed, "algorithm.clients");
    messages_.show(Severity::Information,
                   tr("Machines bring their own data, so each of them is now one client."));
}

void TrainingPlace::withdrawOutdated() {
    if (missing_.isEmpty()) return;
    const RunSpec& spec = document_.validSpec();
    if (spec.runOn == RunOn::Lab && whyNoLab(room_, static_cast<int>(spec.workers)) == missing_) return;
    messages_.withdraw(missing_);
    missing_.clear();
}

bool TrainingPlace::ready() {
    const RunSpec& spec = document_.validSpec();
    messages_.withdraw(missing_);
    missing_.clear();
    if (const auto problem = whyProcessesDoNotFit(spec)) {
        QString why = QString::fromStdString(problem->what);
        missing_ = why.replace(0, 1, why.left(1).toUpper()) + u'.';
        const auto simulate = [this] {
            document_.changeTo(asSimulation(document_.validSpec()), "run_on");
            Q_EMIT runWanted();
        };
        messages_.offer(missing_, tr("Simulate instead"), simulate, Severity::Error);
        return false;
    }
    if (spec.runOn != RunOn::Lab) return true;
    missing_ = whyNoLab(room_, static_cast<int>(spec.workers));
    if (missing_.isEmpty()) return true;
    if (const auto fewer =
            room_.open() && room_.ready() > 0 ? labOfferOf(spec, room_.ready()).settings : std::nullopt) {
        const auto accept = [this, workers = static_cast<int>(fewer->workers)] {
            document_.setWorkers(workers);
            Q_EMIT runWanted();
        };
        messages_.offer(missing_,
                        countedText(fewer->workers, tr("Train on 1 machine"), tr("Train on %1 machines")),
                        accept, Severity::Error);
    } else {
        messages_.show(Severity::Error, missing_);
    }
    Q_EMIT classWanted();
    return false;
}

void TrainingPlace::choose(const std::function<void()>& begin) {
    const RunSpec& spec = document_.validSpec();
    const QString code = QString::fromStdString(room_.place().code);
    if (spec.runOn == RunOn::Lab) settledFor_ = code;
    if (settledFor_ == code || !room_.open() || room_.ready() == 0) return begin();
    const LabOffer offer = labOfferOf(spec, room_.ready());
    if (!offer.settings) return begin();  // these settings can't train on the class
    // An example may be about its simulated cluster, so it never moves to the class unasked.
    const bool asksAgain = onClass_ && spec.runOn == RunOn::Virtual;
    if (answeredFor_ == code && !code.isEmpty() && !asksAgain) return apply(begin);
    const auto* asked = window_.findChild<QMessageBox*>(kPlaceQuestion);
    if (!asked || !asked->isVisible()) ask(offer.words, code, begin);
}

void TrainingPlace::ask(const QString& question, const QString& code, const std::function<void()>& begin) {
    auto* box = new QMessageBox(QMessageBox::Question, tr("Train on the class?"), question,
                                QMessageBox::Cancel, &window_);
    box->setObjectName(kPlaceQuestion);
    box->setInformativeText(tr("You can change this later under Cluster."));
    box->setAttribute(Qt::WA_DeleteOnClose);
    QPushButton* there = box->addButton(tr("On the &class's machines"), QMessageBox::AcceptRole);
    QPushButton* here = box->addButton(tr("On &this computer"), QMessageBox::ActionRole);
    box->setDefaultButton(there);
    connect(box, &QDialog::finished, this, [=, this] {
        const QAbstractButton* clicked = box->clickedButton();
        if (clicked != there && clicked != here) return;
        answeredFor_ = code;
        onClass_ = clicked == there;
        apply(begin);
    });
    box->open();  // returns at once: a script that started the run goes on
}

void TrainingPlace::apply(const std::function<void()>& begin) {
    settledFor_ = answeredFor_;
    const RunSpec& spec = document_.validSpec();
    // Machines may have come or gone while the question was open. Where none is left, `begin` says so.
    const int ready = room_.ready() > 0 ? room_.ready() : static_cast<int>(spec.workers);
    const LabOffer offer = labOfferOf(spec, ready);
    if (onClass_ && offer.settings) document_.changeTo(*offer.settings, "run_on");
    begin();
}

}  // namespace rondo::ui

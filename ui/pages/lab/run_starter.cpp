#include "ui/pages/lab/run_starter.h"

#include <utility>

#include "engine/training/branch/branch.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "engine/training/checkpoint/resumed_example.h"
#include "ui/pages/lab/training_place.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/form/table_sheet.h"
#include "ui/views/panels/message_bar.h"

namespace rondo::ui {

RunStarter::RunStarter(RunController& controller, SettingsDocument& document, TrainingPlace& place,
                       SetupForm& form, MessageBar& messages, QWidget& window)
    : QObject(&window),
      controller_(controller),
      document_(document),
      place_(place),
      form_(form),
      messages_(messages),
      window_(window) {
    connect(&document_, &SettingsDocument::changed, this, &RunStarter::onSettings);
    connect(&controller_, &RunController::runEnded, this, &RunStarter::onRunEnded);
}

bool RunStarter::mayBegin() const {
    const bool live = controller_.busy() && controller_.source() == RunController::Source::Live;
    return !live && !controller_.watching();
}

bool RunStarter::canRun() {
    if (document_.problems().empty()) return place_.ready();
    messages_.withdraw(problems_);
    problems_ = tr("Fix these settings before you run.\n%1").arg(document_.problemText());
    messages_.show(Severity::Error, problems_);
    form_.focusFirstProblem();
    return false;
}

void RunStarter::onSettings() {
    if (document_.problems().empty()) messages_.withdraw(problems_);
}

QString RunStarter::note() const {
    if (controller_.watching()) return tr("You are watching a class. The form shows your own settings.");
    const bool changed = !document_.problems().empty() || !(document_.validSpec() == latest_);
    return !mayBegin() && !forComparison_ && changed ? tr("Your changes apply to the next run.") : QString();
}

void RunStarter::prepare(const std::function<void()>& begin) {
    if (!canRun()) return;
    const auto proceed = [this, begin] { choosePlace(begin); };
    // Accepting the sheet names the label, and whoever has saved the settings has made these choices.
    const auto* table = std::get_if<CsvData>(&document_.validSpec().data);
    const bool isUnconfirmed = table && table->label.empty() && document_.file().isEmpty();
    if (!isUnconfirmed || !TableSheet::open(document_, window_, tr("&Run"), proceed)) proceed();
}

void RunStarter::choosePlace(const std::function<void()>& begin) {
    if (!canRun()) return;
    place_.choose([this, begin] {
        if (canRun()) begin();  // where to train is one of the settings, and machines may have left
    });
}

void RunStarter::start(const RunSpec& spec, Cause cause) {
    latest_ = spec;
    forComparison_ = cause == Cause::Comparison;
    form_.markFailure({}, {});
    controller_.setNextDemo(forComparison_ ? nullptr : document_.demo());
    Q_EMIT starting(forComparison_, cause == Cause::User);
}

void RunStarter::run() {
    prepare([this] { launch({}); });
}

void RunStarter::runAsSet(const QString& checkpoint) {
    std::optional<ResumedExample> example;
    if (const auto saved = readCheckpointHeader(checkpoint.toStdString());
        saved && document_.problems().empty())
        example = resumedEditedExample(*saved, document_.loadedName().toStdString(), document_.validSpec());
    if (example) {
        example->spec.name = document_.validSpec().name;
        document_.changeTo(example->spec, "data");
    }
    choosePlace([this, checkpoint, note = example ? example->note : std::string()] {
        launch(checkpoint);
        if (!note.empty()) messages_.show(Severity::Information, QString::fromStdString(note));
    });
}

void RunStarter::runAtOnce() {
    start(document_.validSpec(), Cause::Example);
    controller_.run(latest_);
}

void RunStarter::launch(const QString& checkpoint) {
    if (usesPhones() && checkpoint.isEmpty()) return runWithPhones();
    start(document_.validSpec(), Cause::User);
    controller_.run(latest_, checkpoint);
}

void RunStarter::step() {
    if (controller_.source() == RunController::Source::Replay || controller_.busy())
        return controller_.step(latest_);
    prepare([this] {
        if (usesPhones()) {
            runWithPhones();
            return controller_.pause();
        }
        start(document_.validSpec(), Cause::User);
        controller_.step(latest_);
    });
}

void RunStarter::runForComparison(const RunSpec& spec) {
    start(spec, Cause::Comparison);
    controller_.run(latest_);
}

void RunStarter::runWithPhones() {
    if (!canRun() || controller_.watching()) return;
    startsPhonesNext_ = !mayBegin();
    if (startsPhonesNext_) return controller_.stop();
    start(document_.validSpec(), Cause::User);
    controller_.runWithPhones(latest_);
}

void RunStarter::onRunEnded() {
    markFailure();
    // The other receivers of the signal still need the run that has ended.
    if (std::exchange(startsPhonesNext_, false) && phonesInvited_)
        QMetaObject::invokeMethod(this, &RunStarter::runWithPhones, Qt::QueuedConnection);
}

void RunStarter::runBranch(const QString& recording, const BranchChoice& choice) {
    start(choice.spec, Cause::Comparison);
    controller_.branch(recording, choice);
}

void RunStarter::markFailure() {
    const bool began = controller_.source() != RunController::Source::None;
    if (began || !(document_.validSpec() == latest_)) return;
    // Problem::text(): the setting, then what is wrong with it.
    const QString why = controller_.failure();
    const qsizetype colon = why.indexOf(QStringLiteral(": "));
    if (colon <= 0) return;
    form_.markFailure(why.left(colon).toStdString(), why.mid(colon + 2));
    form_.goTo(why.left(colon));
}

}  // namespace rondo::ui

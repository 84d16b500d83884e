#pragma once

#include <QAction>
#include <QObject>

#include "ui/pages/lab/form_agreement.h"
#include "ui/views/comparison/outcome.h"

namespace rondo::ui {

class Comparison;
class ExampleAnswers;
class Focus;
class LabPage;
class PresetHint;
class RemedyButton;
class RunPair;
class RunStarter;
class SettingsDocument;
class TopologyView;
struct DiagramBanner;

/// Fills the line above the Lab's cards. Beside an example's question it has the answer. Elsewhere it
/// states the outcome of a change, or else has the hint. Its one button leads to the next comparison. Thread:
/// GUI only.
class VerdictStrip final : public QObject {
    Q_OBJECT
  public:
    struct Parts {
        LabPage& lab;
        PresetHint& line;
        TopologyView& picture;
        Comparison& comparison;
        RunPair& pair;
        KeptRuns& kept;
        ExampleAnswers& answers;
        const RunStarter& starter;
        const SettingsDocument& document;
        const RunStore& store;
        const Focus& focus;
        QAction& explain;
    };
    explicit VerdictStrip(const Parts& parts);
    RemedyButton& button() const { return *button_; }
    /// Whether it also has the verdict while the topology is hidden.
    void setStandsInForPicture(bool on);
    /// The large chart has its own sentence.
    void setLeavesAnswerToChart(bool on);

  Q_SIGNALS:
    void agreementChanged(rondo::ui::FormAgreement agreement);

  private:
    void compareRuns();
    void showSideBySide();
    FormAgreement agreement() const;
    QStringList outdatedWordings(FormAgreement agreement) const;
    void showAnswer(const DiagramBanner& verdict);
    void refresh();

    const Parts parts_;
    QAction sideBySide_;
    RemedyButton* button_;
    ChangeOutcome outcome_;
    FormAgreement agreement_ = FormAgreement::Agrees;
    QStringList outdated_;  ///< the words for it
    bool differs_ = false;  ///< the run on the screen has other settings than the form
    bool standsIn_ = false, showsChart_ = false;
};

}  // namespace rondo::ui

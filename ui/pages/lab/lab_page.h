#pragma once

#include <QAction>
#include <QWidget>
#include <functional>
#include <optional>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/pages/lab/panel_tabs.h"
#include "ui/pages/session.h"

class QSplitter;
class QToolButton;
class QVBoxLayout;

namespace rondo::ui {

class DerivationCard;
class MetricsCard;
class Scrubber;
class SetupForm;
class ViewSwitch;

/// The Lab's cards: the form on the left; the main view and the curves beside it, with metrics if the run has
/// no training curves; the tabs below them. Featured curves swap cards with the topology. Sizes depend only
/// on the window, the theme and the user's dragging, never on a card's contents. The projector theme leaves
/// out the metrics, and the form unless it has a question. A narrow Lab leaves out the right column. While
/// the form shows an example's question, the other cards are compact. Thread: GUI only.
class LabPage final : public Themed<QWidget> {
    Q_OBJECT
  public:
    struct Parts {
        SetupForm* form;
        QWidget* hint;  ///< beside the switch of the main view
        MetricsCard* metrics;
        DerivationCard* derivation;  ///< takes the place of the curves before a run, and on request
        QWidget* samples;            ///< some images with their predicted classes
        PanelTabs* panels;
        Scrubber* scrubber;
        std::function<QWidget*()> makeNarration;  ///< for a picture that fills the Lab
    };
    LabPage(const Parts& parts, Session& session);
    /// Adds the entries that show or hide the form and the metrics.
    void fillMenu(QMenu& menu);
    /// Reads the cards' proportions from the session, where every drag stores them.
    void restore();

    /// The entries of fillMenu(), which the Cluster place follows too.
    const QAction& formAction() const { return formShown_; }
    const QAction& metricsAction() const { return metricsShown_; }
    bool showsForm() const { return formShown_.isChecked(); }
    void showForm(bool on) { formShown_.setChecked(on); }
    /// True while an example's question is on the screen.
    bool isCompact() const { return compact_; }
    /// The Lab is never compact around a run that does not belong to the question.
    void setShowsOtherRun(bool on);
    /// Shows the predictions, and the form and the metrics unless the theme leaves them out.
    void showUsualCards();
    /// Makes room for a question of the class. Predictions are hidden, as they would give the answers away.
    void showFewerCards();
    /// Lets one card fill the Lab; without a place, shows all cards again. A double click on a tab, the
    /// topology or the curves does the same.
    void enlarge(std::optional<PanelPlace> place);
    bool enlarged() const { return enlarged_.has_value(); }
    /// The derivation of a finished run, which the user opens in the place of the curves.
    bool showsDerivation() const;
    void showDerivation();
    /// Leaves only the question, the main view and the narration.
    void setPresenting(bool on);
    bool isPresenting() const { return presents_; }
    /// While a stop is narrated, the picture stays enlarged, also if the narration changes it.
    void setNarrating(bool on);
    /// What the Lab's mode changes about the cards. The page adopts both widgets.
    struct Arrangement {
        QWidget* cover = nullptr;  ///< stands in for all cards
        QWidget* substitute =
            nullptr;            ///< stands in for the form of a script or trace, which has no metrics card
        bool isSource = false;  ///< source code needs more room, and stays on a projector
        bool staysBesideCover = false;  ///< the substitute does
        bool hasCurves = true;
        bool offersDerivation = true;
        bool foldsTabs = false;     ///< the bottom card gives way to the picture while the Lab is compact
        bool widensCurves = false;  ///< two columns of plots, while the Lab is compact
        bool showsSamples = false;  ///< below the curves, while the Lab is compact
        bool fillsStage = false;    ///< the main view leaves room only for the form
        bool operator==(const Arrangement&) const = default;
    };
    void arrange(const Arrangement& next);
    /// Folds the bottom card away, if the arrangement has it so, until the user asks for a tab.
    void foldTabs();
    /// Shows a folded bottom card while a run is live. After the run, the results get that room back, unless
    /// the user is working with the card.
    void unfoldTabsForRun();
    void foldTabsAfterRun();
    /// The widgets that Tab stops at, in reading order.
    std::vector<QWidget*> tabStops() const;

  Q_SIGNALS:
    /// tabStops() has changed.
    void rebuilt();
    void compactChanged();
    void presentingChanged(bool on);
    /// Whether the cards of a single run are on the screen.
    void watchedChanged(bool watched);

  protected:
    void themeChanged() override;
    bool eventFilter(QObject* watched, QEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void showEvent(QShowEvent* event) override;
    void hideEvent(QHideEvent* event) override;

  private:
    /// The fractions of the width and the height that the right column and the bottom card take.
    struct Proportions {
        double right, bottom;
    };
    void makeCards();
    void showPredictions(bool on);
    void onFormPage();
    void watchDoubleClicks();
    void fillCards(bool curvesInCentre);
    void showCards();
    void showRightColumn(bool curvesInCentre);
    void showNarration(bool on);
    void updateCompactness();
    void sizeCards();
    /// 0 while it is left out.
    int leftCardWidth() const;
    bool hasRoomForRightColumn() const;
    void onDragged();
    Proportions& proportions();

    const Parts parts_;
    Session& session_;
    ViewSwitch* switch_;
    QToolButton *unfold_ = nullptr, *why_ = nullptr;
    QVBoxLayout* stage_ = nullptr;
    QWidget *formCard_ = nullptr, *strip_ = nullptr, *centreCard_ = nullptr, *rightColumn_ = nullptr;
    QWidget *sideCard_ = nullptr, *metricsCard_ = nullptr, *samplesCard_ = nullptr, *bottomCard_ = nullptr;
    QWidget *narrationCard_ = nullptr, *derivationCard_ = nullptr;
    QSplitter *columns_ = nullptr, *rows_ = nullptr;
    Proportions usual_{0.32, 0.31}, question_{0.32, 0.3}, learningQuestion_{0.44, 0.3},
        projected_{0.35, 0.27}, projectedQuestion_{0.34, 0.33};
    std::optional<PanelPlace> enlarged_;
    Arrangement arranged_;
    bool compact_ = false, showsOtherRun_ = false, hadQuestion_ = false, predicts_ = true, presents_ = false,
         unfoldedForRun_ = false, hadRun_ = false, narrates_ = false;
    QAction formShown_, metricsShown_;
};

}  // namespace rondo::ui

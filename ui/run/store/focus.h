#pragma once

#include <QMap>
#include <QObject>
#include <QString>
#include <optional>

#include "ui/run/store/run_store.h"

namespace rondo::ui {

/// The instant of a run that the Lab shows while nothing is hovered.
struct Playhead {
    enum class Mode {
        Live,    ///< it follows the run
        Replay,  ///< the run is too fast to watch, so it moves slowly through one recent step
        Held,    ///< the user has placed it
    };
    double seconds = 0;
    Mode mode = Mode::Live;
    bool operator==(const Playhead&) const = default;
};

/// What all views share: the time cursor, the selection, whose machines train, and whether it is a secret who
/// lies. Thread: GUI only.
class Focus final : public QObject {
    Q_OBJECT
  public:
    using QObject::QObject;
    /// The time that the user has chosen, in run seconds: the hovered time, or else a held playhead.
    std::optional<double> cursor() const;
    std::optional<Playhead> playhead() const { return playhead_; }
    /// The time that the picture, the timeline and the curves show: the cursor, or else the playhead.
    std::optional<double> instant() const;
    std::optional<int> rank() const { return rank_; }
    std::optional<LinkId> link() const { return link_; }
    std::optional<int> step() const { return step_; }
    /// Nothing on the screen may tell which clients or workers lie.
    bool liarsHidden() const { return liarsHidden_; }

    /// The name of the machine that a rank of the class's run is on; empty where there is none.
    QString machineOf(int rank) const { return machines_.value(rank); }

    void setCursor(std::optional<double> seconds);
    void setPlayhead(std::optional<Playhead> playhead);
    void selectRank(std::optional<int> rank);  ///< drops a selected link
    void selectLink(std::optional<LinkId> link);
    void selectStep(std::optional<int> step);
    void hideLiars(bool on);
    void setMachines(const QMap<int, QString>& names);  ///< by rank
    void mirror(const Focus& other);                    ///< takes over all of it
    /// Cursor and selection. True when a worker, link or step had been selected.
    bool clear();

  Q_SIGNALS:
    void cursorChanged();
    void instantChanged();  ///< also when only the playhead or its mode has changed
    void selectionChanged();
    void liarsHiddenChanged();
    void machinesChanged();

  private:
    std::optional<double> cursor_;
    std::optional<Playhead> playhead_;
    std::optional<int> rank_, step_;
    std::optional<LinkId> link_;
    bool liarsHidden_ = false;
    QMap<int, QString> machines_;
};

}  // namespace rondo::ui

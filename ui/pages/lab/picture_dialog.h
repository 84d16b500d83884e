#pragma once

#include <QDialog>
#include <vector>

#include "ui/kit/side_job.h"
#include "ui/pages/lab/view_picture.h"
#include "ui/pages/session.h"

class QCheckBox;
class QComboBox;
class QLabel;

namespace rondo::ui {

/// Asks for the view, the use and the format of a picture, and shows what it will look like. Use and format
/// are those of the last time. Thread: GUI only.
class PictureDialog final : public QDialog {
    Q_OBJECT
  public:
    /// `focus`: time cursor and selection that the picture shows. `run`: its name.
    PictureDialog(const std::vector<Panel>& panels, const Panel& first, const Focus& focus,
                  const QString& run, Session& session, QWidget* parent);

    const Panel& panel() const;
    PictureFormat format() const;
    /// The contents of a file: what the preview shows, even if the run went on meanwhile.
    QByteArray file(PictureFormat format) const;

    static PictureUse lastUse(const Session& session);

  private:
    PictureUse use() const;
    std::optional<CurveQuantity> plot() const;
    void offerPlots();
    void refresh();
    void showSize();

    const std::vector<Panel>& panels_;
    const Focus& focus_;
    const QString run_;
    Session& session_;
    QComboBox *views_, *plots_, *uses_, *formats_;
    QCheckBox* cursor_;
    QLabel *preview_, *size_;
    QImage image_;
    QString title_;
    QSizeF paper_;    ///< millimetres
    QByteArray png_;  ///< empty until it is packed
    QByteArray svg_, pdf_;
    SideJob packer_;
};

/// What a panel is called: its tab, or the first words for a screen reader.
QString titleOf(const Panel& panel);
/// The same after the name of a run, if there is one.
QString titleOf(const Panel& panel, const QString& run);

}  // namespace rondo::ui

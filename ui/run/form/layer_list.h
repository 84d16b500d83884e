#pragma once

#include <QStringList>
#include <QWidget>
#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "engine/model/layer_outline.h"
#include "ui/kit/themed.h"

class QPushButton;

namespace rondo::ui {

class LayerEdit;
class SettingsDocument;

/// The listed layers of a model in the form: below each other, with the shape that each gives, its parameters
/// and what is wrong with it. A layer is typed in its place, with a menu of all there are. Keys: Up and Down
/// choose a layer, Return or Insert adds one behind it, F2 edits it, letters replace it, Delete removes it,
/// Alt+Up and Alt+Down move it, Ctrl+D repeats it.
class LayerList final : public Themed<QWidget> {
    Q_OBJECT
  public:
    struct Row {
        QString text, shape, parameters;  ///< shape and parameters: empty if unknown
        QString note;                     ///< what is wrong, or a hint
        bool wrong = false;
    };

    explicit LayerList(QWidget* parent = nullptr);
    /// Follows the settings; what is being typed stays.
    void present(const SettingsDocument& document);

    /// Chooses the layer with this path, "model.layers.2", and brings it into sight.
    void reveal(const QString& path);

    /// The data's shape, the listed layers, the layer for the classes, and the total.
    const std::vector<Row>& rows() const { return rows_; }
    int chosen() const { return chosen_; }
    /// Of a listed layer, within the first widget of tabOrder().
    QRect placeOf(int layer) const;
    LayerEdit* edit() const { return edit_; }  ///< visible while a layer is being typed
    QPushButton* add() const { return add_; }
    QPushButton* remove() const { return remove_; }
    QPushButton* up() const { return up_; }
    QPushButton* down() const { return down_; }
    std::vector<QWidget*> tabOrder() const;

  Q_SIGNALS:
    void edited(const std::string& path, const boost::json::value& layers, bool typing);
    void finishedTyping();

  private:
    void themeChanged() override;

    class Table;
    void choose(int layer);
    void addBehind(int layer);
    void repeat();
    void removeChosen();
    void move(int by);
    void beginTyping(int layer, bool fresh);
    void onTyped(const QString& text);
    void endTyping();
    void hideEdit();
    void onReturn();
    void onEscape();
    QStringList listed() const;
    void tell(bool typing);
    void outline();
    void refresh();
    void showMenu(const QPoint& at);
    void bringIntoSight();

    QStringList texts_;     ///< as they are shown: one that is being typed may still be empty
    int chosen_ = -1;       ///< −1: there are none
    int typed_ = -1;        ///< the layer that is being typed; −1: none
    bool fresh_ = false;    ///< it is a new one
    QString before_;        ///< its text before
    LayersModel head_{{}};  ///< the settings of the output layer
    SampleShape input_;
    Problems problems_;  ///< of the settings
    std::vector<Row> rows_;
    Table* table_;
    LayerEdit* edit_;
    QPushButton *add_, *remove_, *up_, *down_;
};

}  // namespace rondo::ui

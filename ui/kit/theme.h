#pragma once

#include <QColor>
#include <QFont>
#include <QPalette>
#include <QString>
#include <array>

#include "engine/events/event.h"

namespace rondo::ui {

/// The design tokens: colours, type size and spacing. Views take every colour and font from here. The phase
/// colours stay distinct with the three common kinds of colour blindness, and always come with a name, hatch
/// or mark (phases.h).
struct Theme {
    QString name;                          ///< "light", "dark", "projector": as stored in settings
    QColor window, panel, raised;          ///< the page, the cards on it, and wells inside a card
    QColor text, mutedText, grid, border;  ///< mutedText has a contrast of 4.5:1 on all three surfaces
    QColor line;                           ///< idle links and node outlines in diagrams
    QColor accent, accentText;             ///< the main action and the selection, and text on them
    QColor accentSoft;                     ///< a background for text in `accent`
    QColor fault, good;                    ///< `fault` marks bottlenecks, faults and errors
    QColor faultSoft, faultText;           ///< a background for a warning, and text on it or on `panel`
    QColor forward, backwardInput, backwardWeight, update;
    QColor communication;  ///< transfers, in every view
    QColor load, evaluate, recompute;
    QColor wait, waitHatch;  ///< background and lines of the hatch
    QColor phaseOutline;     ///< around the light phase colours
    int fontPixels = 13;     ///< body text; the other styles scale with it
    double lineWidth = 1.5;  ///< of a curve, in logical pixels
    bool isDark = false;
    /// Read from the back of a room: views leave out secondary detail instead of shrinking or eliding it.
    bool sparse = false;

    /// The spacing scale: `steps` × 4 pixels at the usual type size. Cards are 2 apart and padded by 3.
    int space(int steps) const { return (steps * 4 * fontPixels + 6) / 13; }
    QColor colourOf(Phase phase) const;
    /// Black or white, whichever is easier to read on `ground`.
    static QColor inkOn(const QColor& ground);
    /// WCAG 2 contrast ratio, 1 to 21.
    static double contrast(const QColor& a, const QColor& b);

    static const Theme& light();
    static const Theme& dark();
    static const Theme& projector();  ///< light, high contrast, large type and thick lines
    /// Light when the name is unknown.
    static const Theme& byName(const QString& name);
};

inline constexpr int kFrameMs = 16;      ///< milliseconds between frames of an animation
inline constexpr int kScrollWidth = 10;  ///< pixels, for scroll bars beside painted views

inline constexpr int kCardRadius = 10, kControlRadius = 7;

/// The type scale, set in Inter.
enum class TextStyle {
    Caption,  ///< axes, legends and secondary text
    Section,  ///< small capitals above a group of controls
    Body,
    Title,    ///< the title of a card, and values beside their labels
    Heading,  ///< a section of a page
    Metric,   ///< a large number
    Display   ///< the title of a page
};
QFont fontOf(const Theme& theme, TextStyle style);
QFont bodyFont(const Theme& theme);
QFont captionFont(const Theme& theme);
QFont titleFont(const Theme& theme);

QPalette paletteOf(const Theme& theme);
/// The style sheets in resources/themes with the theme's tokens filled in. base.qss lists the properties that
/// style a widget.
QString windowSheet(const Theme& theme);

/// The same colour with another opacity, 0–255.
inline QColor faded(QColor colour, int alpha) {
    colour.setAlpha(alpha);
    return colour;
}

/// Between `a` (share 0) and `b` (share 1).
QColor mixed(const QColor& a, const QColor& b, double share);

/// Colours for the labels of a data set and the chunks of a ring, which appear beside the phases and so avoid
/// their hues. The first two also differ in lightness, for colour blindness. Further labels repeat them, so
/// something else must tell labels apart as well.
inline constexpr std::array<QRgb, 10> kClassColours{0x2bb5a0, 0xb02862, 0x8fa31e, 0xf59ac0, 0x14692f,
                                                    0x8c5a3c, 0xe4e65a, 0x858585, 0x8ce8e4, 0xc9b2f2};

inline QColor classColour(int label) {
    return QColor::fromRgb(kClassColours[static_cast<std::size_t>(label) % kClassColours.size()] |
                           0xff000000);
}

}  // namespace rondo::ui

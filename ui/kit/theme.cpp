#include "ui/kit/theme.h"

#include <QGuiApplication>
#include <cmath>

namespace rondo::ui {

namespace {

Theme makeLight() {
    Theme theme;
    theme.name = QStringLiteral("light");
    theme.window = QColor::fromRgb(0xf3f5f9);
    theme.panel = QColor::fromRgb(0xffffff);
    theme.raised = QColor::fromRgb(0xf3f5f9);
    theme.text = QColor::fromRgb(0x17202e);
    theme.mutedText = QColor::fromRgb(0x5d687a);
    theme.grid = QColor::fromRgb(0xeaedf2);
    theme.border = QColor::fromRgb(0xdde2ea);
    theme.line = QColor::fromRgb(0xa3aec0);
    theme.accent = QColor::fromRgb(0x2f55d4);
    theme.accentSoft = QColor::fromRgb(0xe8edfc);
    theme.accentText = QColor::fromRgb(0xffffff);
    theme.fault = QColor::fromRgb(0xd55e00);
    theme.faultSoft = QColor::fromRgb(0xfdeee3);
    theme.faultText = QColor::fromRgb(0x964000);
    theme.good = QColor::fromRgb(0x007a5a);
    theme.forward = QColor::fromRgb(0x0072b2);
    theme.backwardInput = QColor::fromRgb(0xe69f00);
    theme.backwardWeight = QColor::fromRgb(0xf7d98a);
    theme.update = QColor::fromRgb(0x3d4654);
    theme.communication = QColor::fromRgb(0x6232b0);
    theme.load = QColor::fromRgb(0x009e73);
    theme.evaluate = QColor::fromRgb(0xcc79a7);
    theme.recompute = QColor::fromRgb(0x7cc4ee);
    theme.wait = QColor::fromRgb(0xf0f2f6);
    theme.waitHatch = QColor::fromRgb(0xc3cad6);
    theme.phaseOutline = QColor::fromRgb(0x3a424c);
    return theme;
}

Theme makeDark() {
    Theme theme = makeLight();
    theme.name = QStringLiteral("dark");
    theme.isDark = true;
    theme.window = QColor::fromRgb(0x10141b);
    theme.panel = QColor::fromRgb(0x1a202a);
    theme.raised = QColor::fromRgb(0x242b37);
    theme.text = QColor::fromRgb(0xe8eaee);
    theme.mutedText = QColor::fromRgb(0x9aa4b2);
    theme.grid = QColor::fromRgb(0x272f3c);
    theme.border = QColor::fromRgb(0x333c4b);
    theme.line = QColor::fromRgb(0x66738a);
    theme.accent = QColor::fromRgb(0x8da4ff);
    theme.accentSoft = QColor::fromRgb(0x27304e);
    theme.accentText = QColor::fromRgb(0x10131a);
    theme.fault = QColor::fromRgb(0xff7f2a);
    theme.faultSoft = QColor::fromRgb(0x3a281b);
    theme.faultText = QColor::fromRgb(0xffb27d);
    theme.good = QColor::fromRgb(0x3fc79a);
    theme.forward = QColor::fromRgb(0x2f93d1);
    theme.update = QColor::fromRgb(0xe4e8ee);
    theme.communication = QColor::fromRgb(0x8250e8);
    theme.load = QColor::fromRgb(0x17b88a);
    theme.wait = QColor::fromRgb(0x232a35);
    theme.waitHatch = QColor::fromRgb(0x4b5567);
    theme.phaseOutline = QColor::fromRgb(0x0c0e12);
    return theme;
}

Theme makeProjector() {
    Theme theme = makeLight();
    theme.name = QStringLiteral("projector");
    theme.window = QColor::fromRgb(0xeceff4);
    theme.raised = QColor::fromRgb(0xeceff4);
    theme.text = QColor::fromRgb(0x000000);
    theme.mutedText = QColor::fromRgb(0x333333);
    theme.grid = QColor::fromRgb(0xd5d9e0);
    theme.border = QColor::fromRgb(0x9aa3b2);
    theme.line = QColor::fromRgb(0x667082);
    theme.accent = QColor::fromRgb(0x0b2fa8);
    theme.accentSoft = QColor::fromRgb(0xdfe6fb);
    theme.fault = QColor::fromRgb(0xb94700);
    theme.faultSoft = QColor::fromRgb(0xfde6d5);
    theme.faultText = QColor::fromRgb(0x7d3000);
    theme.waitHatch = QColor::fromRgb(0x8a8a8a);
    theme.phaseOutline = QColor::fromRgb(0x000000);
    theme.fontPixels = 19;
    theme.lineWidth = 3;
    theme.sparse = true;
    return theme;
}

double luminance(const QColor& colour) {
    const auto linear = [](double c) {
        return c <= 0.04045 ? c / 12.92 : std::pow((c + 0.055) / 1.055, 2.4);
    };
    return 0.2126 * linear(colour.redF()) + 0.7152 * linear(colour.greenF()) +
           0.0722 * linear(colour.blueF());
}

}  // namespace

QColor Theme::colourOf(Phase phase) const {
    switch (phase) {
        case Phase::Preprocess:
        case Phase::Partition:
        case Phase::Load:
            return load;
        case Phase::Forward:
            return forward;
        case Phase::BackwardInput:
            return backwardInput;
        case Phase::BackwardWeight:
            return backwardWeight;
        case Phase::Synchronise:
            return communication;
        case Phase::Update:
            return update;
        case Phase::Recompute:
            return recompute;
        case Phase::Evaluate:
            return evaluate;
        case Phase::Wait:
            return wait;
        case Phase::Compress:  // between computation and communication
            return mixed(evaluate, communication, 0.15);
        case Phase::Other:  // scripts and traces have no evaluations
            return mixed(evaluate, panel, 0.1);
    }
    return mutedText;
}

double Theme::contrast(const QColor& a, const QColor& b) {
    const double one = luminance(a) + 0.05, other = luminance(b) + 0.05;
    return one > other ? one / other : other / one;
}

QColor Theme::inkOn(const QColor& ground) {
    const QColor black(17, 17, 17), white(Qt::white);
    // White is preferred while its contrast is sufficient: on the middle blue of Forward black and white both
    // are, and white is usual there.
    return contrast(white, ground) >= 4.5 || contrast(white, ground) > contrast(black, ground) ? white
                                                                                               : black;
}

const Theme& Theme::light() {
    static const Theme theme = makeLight();
    return theme;
}
const Theme& Theme::dark() {
    static const Theme theme = makeDark();
    return theme;
}
const Theme& Theme::projector() {
    static const Theme theme = makeProjector();
    return theme;
}
const Theme& Theme::byName(const QString& name) {
    if (name == dark().name) return dark();
    if (name == projector().name) return projector();
    return light();
}

QColor mixed(const QColor& a, const QColor& b, double share) {
    const auto mix = [share](int x, int y) {
        return static_cast<int>(std::lround(x * (1 - share) + y * share));
    };
    return {mix(a.red(), b.red()), mix(a.green(), b.green()), mix(a.blue(), b.blue())};
}

QFont fontOf(const Theme& theme, TextStyle style) {
    // In the order of TextStyle, for 13-pixel body text.
    constexpr std::array<std::pair<int, QFont::Weight>, 7> kScale{{{12, QFont::Normal},
                                                                   {11, QFont::DemiBold},
                                                                   {13, QFont::Normal},
                                                                   {13, QFont::DemiBold},
                                                                   {17, QFont::Bold},
                                                                   {21, QFont::Bold},
                                                                   {32, QFont::Bold}}};
    const auto& [pixels, weight] = kScale[static_cast<std::size_t>(style)];
    QFont font = QGuiApplication::font();
    font.setFamilies({QStringLiteral("Inter"), font.family()});
    font.setHintingPreference(QFont::PreferVerticalHinting);
    font.setPixelSize(pixels * theme.fontPixels / 13);
    font.setWeight(weight);
    if (style == TextStyle::Section) font.setCapitalization(QFont::AllUppercase);
    return font;
}
QFont bodyFont(const Theme& theme) {
    return fontOf(theme, TextStyle::Body);
}
QFont captionFont(const Theme& theme) {
    return fontOf(theme, TextStyle::Caption);
}
QFont titleFont(const Theme& theme) {
    return fontOf(theme, TextStyle::Title);
}

QPalette paletteOf(const Theme& theme) {
    QPalette palette;
    palette.setColor(QPalette::Window, theme.window);
    palette.setColor(QPalette::WindowText, theme.text);
    palette.setColor(QPalette::Base, theme.panel);
    palette.setColor(QPalette::AlternateBase, theme.raised);
    palette.setColor(QPalette::Text, theme.text);
    palette.setColor(QPalette::PlaceholderText, theme.mutedText);
    palette.setColor(QPalette::Button, theme.raised);
    palette.setColor(QPalette::ButtonText, theme.text);
    palette.setColor(QPalette::BrightText, theme.fault);
    palette.setColor(QPalette::ToolTipBase, theme.raised);
    palette.setColor(QPalette::ToolTipText, theme.text);
    palette.setColor(QPalette::Highlight, theme.accent);
    palette.setColor(QPalette::HighlightedText, theme.accentText);
    palette.setColor(QPalette::Link, theme.accent);
    palette.setColor(QPalette::LinkVisited, theme.accent);
    palette.setColor(QPalette::Mid, theme.border);
    for (const auto role : {QPalette::WindowText, QPalette::Text, QPalette::ButtonText}) {
        palette.setColor(QPalette::Disabled, role, theme.mutedText);
    }
    return palette;
}

}  // namespace rondo::ui

#include "engine/base/svg.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "engine/base/text.h"

namespace rondo::svg {

std::string plain(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const char32_t character = takeCharacter(text);
        const bool control = character < 0x20 || (character >= 0x7F && character < 0xA0);
        const bool none = character == kNoCharacter || (character & 0xFFFE) == 0xFFFE;
        appendCharacter(out, control || none ? U'?' : character);
    }
    return out;
}

std::string escaped(std::string_view text) {
    std::string out;
    for (const char c : plain(text)) {
        if (c == '&')
            out += "&amp;";
        else if (c == '<')
            out += "&lt;";
        else if (c == '>')
            out += "&gt;";
        else if (c == '"')
            out += "&quot;";
        else
            out += c;
    }
    return out;
}

std::string number(double value) {
    char text[320];  // for the largest double
    std::string out(text, std::to_chars(text, std::end(text), value, std::chars_format::fixed, 2).ptr);
    while (out.back() == '0') out.pop_back();
    if (out.back() == '.') out.pop_back();
    return out;
}

std::string rectangle(double x, double y, double width, double height, std::string_view fill,
                      std::string_view inside) {
    std::string out = "<rect x=\"" + number(x) + "\" y=\"" + number(y) + "\" width=\"" + number(width) +
                      "\" height=\"" + number(height) + "\" fill=\"";
    out += fill;
    if (inside.empty()) return out + "\"/>\n";
    return (out += "\">").append(inside) + "</rect>\n";
}

std::string words(double x, double y, std::string_view what, std::string_view style) {
    std::string out = "<text x=\"" + number(x) + "\" y=\"" + number(y) + "\" ";
    return out.append(style) + ">" + escaped(what) + "</text>\n";
}

std::string hatched(double x, double y, double width, double height, std::string_view fill,
                    std::string_view stroke) {
    constexpr double apart = 7;
    std::string lines;
    // A line from (at, bottom) to (at + height, top), with x = 0 at the left edge, clipped to the rectangle.
    for (double at = apart / 2 - std::ceil(height / apart) * apart; at < width; at += apart) {
        const double from = std::max(at, 0.0), to = std::min(at + height, width);
        if (to <= from) continue;
        lines += "M" + number(x + from) + " " + number(y + height - (from - at)) + "L" + number(x + to) +
                 " " + number(y + height - (to - at));
    }
    std::string out = rectangle(x, y, width, height, fill);
    if (!lines.empty())
        (out += "<path d=\"" + lines + "\" stroke=\"").append(stroke) += "\" fill=\"none\"/>\n";
    return out;
}

}  // namespace rondo::svg

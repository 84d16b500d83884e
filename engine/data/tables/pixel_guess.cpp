#include "engine/data/tables/pixel_guess.h"

#include <algorithm>
#include <cmath>

#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/data/cells/categories.h"
#include "engine/data/tables/column_guess.h"

namespace rondo {

namespace {

/// The mean squared difference between columns that are `lag` apart, in the first rows.
double differenceAtLag(const std::vector<const TableColumn*>& pixels, std::size_t lag) {
    const std::size_t rows = std::min<std::size_t>(pixels.front()->size(), 200);
    double sum = 0;
    for (std::size_t i = 0; i + lag < pixels.size(); ++i)
        for (std::size_t row = 0; row < rows; ++row)
            sum += std::pow(pixels[i]->number(row) - pixels[i + lag]->number(row), 2);
    return sum / static_cast<double>(pixels.size() - lag);
}

/// In an image, a pixel resembles the one below it more than one that is half a row further on.
bool hasImageRows(const std::vector<const TableColumn*>& pixels, std::size_t side) {
    return differenceAtLag(pixels, side) < 0.8 * differenceAtLag(pixels, side + side / 2);
}

}  // namespace

void guessImage(DataSchema& schema, std::span<const TableColumn> cells, const CsvData& data) {
    if (data.readAs == ReadAs::Table) return;
    std::vector<const TableColumn*> pixels;
    bool numeric = true, bytes = true, numbered = true, calledPixels = true;
    for (std::size_t i = 0; i < cells.size(); ++i) {
        const ColumnSchema& column = schema.columns[i];
        if (column.role != ColumnRole::Feature) continue;
        pixels.push_back(&cells[i]);
        numeric = numeric && column.type == ColumnType::Number;
        bytes = bytes && !cells[i].bytes.empty();
        numbered =
            numbered && (column.name.empty() || column.name.find_first_of("0123456789") != std::string::npos);
        const std::string name = foldedSpelling(column.name);
        calledPixels = calledPixels && (name.starts_with("pix") || name.starts_with("px"));
    }
    const std::size_t side = sideOfImage(pixels.size());
    if (data.readAs == ReadAs::Image && (side < 2 || !numeric))
        throw BadInput(Problem{"data.read_as", "an image needs n × n numeric columns, but " + data.path +
                                                   " has " + counted(pixels.size(), "feature column") +
                                                   (numeric ? "" : ", and not all of them are numeric")});
    if (data.readAs == ReadAs::Auto && (side < kMinGuessedSide || !bytes)) return;

    double lowest = 0, highest = 0;
    for (const TableColumn* column : pixels)
        for (std::size_t row = 0; row < column->size(); ++row) {
            lowest = std::min(lowest, column->number(row));  // both skip NaN, which is the second argument
            highest = std::max(highest, column->number(row));
        }
    const bool fillsByte = highest > 127 && highest <= 255;
    const std::string size = std::to_string(side) + " × " + std::to_string(side);
    if (data.readAs == ReadAs::Auto && !calledPixels && !(numbered && hasImageRows(pixels, side))) {
        if (!numbered || !fillsByte) {
            schema.notes.push_back("The columns are read as separate features. If each row is an image of " +
                                   size + " pixels, set data.read_as to image");
            return;
        }
        schema.warnings.push_back("Each row is read as an image of " + size +
                                  " pixels. If the columns are separate features, set data.read_as to table");
    }
    const double white = data.pixelMax.value_or(fillsByte || highest == 0 ? 255 : highest);
    schema.image = ImageSchema{.black = lowest, .white = white};
    for (ColumnSchema& column : schema.columns)
        if (column.role == ColumnRole::Feature) column.type = ColumnType::Pixel;
    if (highest > white)
        schema.warnings.push_back("Pixel values reach " + plainNumber(highest) +
                                  ", but data.pixel_max clips them at " + plainNumber(white));
    else if (!data.pixelMax && white != 255)
        schema.notes.push_back("The largest pixel value, " + plainNumber(white) +
                               ", is taken as white; data.pixel_max changes this");
}

}  // namespace rondo

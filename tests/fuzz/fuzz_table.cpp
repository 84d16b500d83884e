#include "engine/base/result.h"
#include "engine/base/text_file.h"
#include "engine/data/cells/arff.h"
#include "engine/data/cells/table.h"
#include "tests/fuzz/targets.h"

namespace fuzz_table {

using namespace rondo;
using namespace rondo::fuzz;

/// Any text is either refused with BadInput or has a cell in each row and column.
static void check(Input input) {
    for (const bool cut : {false, true}) {
        try {
            const std::string text = textFrom(std::string(textOf(input)));
            const Table table(csvFromArff(text).value_or(text), cut);
            std::vector<Table::Wanted> wanted;
            for (const Table::Column& column : table.columns())
                wanted.push_back({wanted.size(), column.words > column.numbers, 255, column.dateOrder});
            for (const TableColumn& column : table.read(wanted))
                require(column.size() == static_cast<std::size_t>(table.rows()));
            if (table.columns().empty()) continue;
            std::vector<bool> odd;
            for (std::int64_t row = 0; row < table.rows(); ++row) odd.push_back(row % 2 == 1);
            for (const TableColumn& column : table.select(odd, true, {}).read(wanted))
                require(column.size() == odd.size() / 2);
        } catch (const BadInput& problem) {
            require(problem.problems().at(0).where.starts_with("line "));
        }
    }
}

static std::vector<std::string> seeds() {
    return {"a,b,c\n1.5,red,x\n2.5,\"blue, \"\"sky\"\"\",y\n",
            "sep=;\r\na;b\r\n1,5;x\r\n1.234,5;y\r\n",
            "Title\n\n1\t255\t0\n2\t3\t1\n",
            "1.234,x\n\"9,876\",y\n5,x\n",
            "a;b\n($1,200);₹1,23,456\n12 €;Rs. 5\n",
            "@relation r\n@attribute 'a b' real\n@attribute d date\n@data\n1,1/31/24\n?,'Jan 2, 2024'\n"};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_table

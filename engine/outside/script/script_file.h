#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.h"

namespace rondo {

/// The code in a Python file or a Jupyter notebook.
struct ScriptText {
    std::string code;
    bool isNotebook = false;
    std::size_t skippedCommands = 0;  ///< a notebook's lines and cells for IPython, such as "!pip install"
};

/// Begins a line in the cells of an exported exercise that install Rondo and check the solution. The rest of
/// the line is the solution's file name.
inline constexpr std::string_view kToolCellMark =
    "# Rondo does not grade this cell, only the one that writes ";

/// A notebook is recognised by its content. Its code cells are joined in their order. Of an exported
/// exercise, only the solution counts, so that the grade is the one that the notebook has shown.
Result<ScriptText> readScript(const std::string& file);

/// The name without its ending if that is .py or .ipynb, in any case and perhaps with .txt; otherwise empty.
std::string scriptStem(const std::string& name);

}  // namespace rondo

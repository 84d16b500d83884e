#pragma once

#include <string>

#include "engine/base/result.h"

namespace rondo {

/// The code in a Python file or a Jupyter notebook.
struct ScriptText {
    std::string code;
    bool isNotebook = false;
    std::size_t skippedCommands = 0;  ///< a notebook's lines and cells for IPython, such as "!pip install"
};

/// A notebook is recognised by its content. Its code cells are joined in their order.
Result<ScriptText> readScript(const std::string& file);

/// The name without its ending if that is .py or .ipynb, in any case and perhaps with .txt; otherwise empty.
std::string scriptStem(const std::string& name);

}  // namespace rondo

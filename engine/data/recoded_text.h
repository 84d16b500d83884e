#pragma once

#include <string>
#include <vector>

#include "engine/data/schema.h"

namespace rondo {

/// The files of a dataset that are not Unicode, and so were read with `data.encoding`.
struct RecodedFiles {
    std::vector<std::string> names;
    std::string example;  ///< a few of their characters beyond ASCII

    /// Converts the bytes of a file to text, and adds the file if it is not Unicode. Throws like textFrom().
    std::string textOf(const std::string& path, std::string bytes, const std::string& encoding);
    void add(const RecodedFiles& others);
    /// Adds a warning if the encoding is only the default, and otherwise a note.
    void describeIn(DataSchema& schema, const std::string& encoding) const;
};

}  // namespace rondo

#pragma once

#include "engine/spec/data_spec.h"

namespace rondo {

/// Replaces each path of data in files by what `change` makes of it.
template <class Change>
void changePaths(DataSpec& data, const Change& change) {
    std::visit(
        [&](auto& kind) {
            if constexpr (requires { kind.path; }) kind.path = change(kind.path);
            if constexpr (requires { kind.testPath; }) kind.testPath = change(kind.testPath);
        },
        data);
}

}  // namespace rondo

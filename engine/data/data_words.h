#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

// Recognising and quoting the names and values in users' data.

namespace rondo {

bool hasNameAmong(const std::string& name, std::initializer_list<const char*> names);

/// On one line, with single quotes, and cut behind `most` bytes.
std::string plainCell(std::string_view cell, std::size_t most = 40);

/// "a, b, c and 7 more"
std::string listOfNames(const std::vector<std::string>& names, std::size_t maxNamed = 6);

}  // namespace rondo

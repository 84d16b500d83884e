#pragma once

#include <string>
#include <vector>

namespace rondo::cli {

/// Replaces this process. Returns only if that fails, with the reason in errno.
void execute(const std::string& program, std::vector<std::string> arguments);

/// Runs the program that the first argument names, without a shell, and waits for it. Its standard output
/// goes to the descriptor `output`, and its input comes from `input`. Returns its exit code, or −1 if a
/// signal ended it.
int runProgram(const std::vector<std::string>& arguments, int output, int input = 0);

}  // namespace rondo::cli

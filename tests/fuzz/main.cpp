// SPDX-License-Identifier: MPL-2.0
// fuzz                          prints the names of all targets
// fuzz TARGET --examples DIR    writes the target's examples into the directory
// fuzz TARGET FILE...           runs it on these files
// fuzz TARGET DIR [-flag=...]   looks for new inputs, with the flags of libFuzzer, which has the main
// function
#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iostream>

#include <ctime>
#include <filesystem>
#include "core/base/log.h"
#include "tests/fuzz/target.h"

namespace {

// libFuzzer starts this program again to make an input smaller, with its own arguments only.
constexpr const char* kVariable = "NOMAD_FUZZ_TARGET";

fuzz::Target target;

std::vector<fuzz::Target> all_targets() {
  std::vector<fuzz::Target> all;
  for (const auto& some : {fuzz::text_targets(), fuzz::message_targets(), fuzz::file_targets(),
                           fuzz::connection_targets(), fuzz::image_targets(), fuzz::routing_targets(),
                           fuzz::copy_targets(), fuzz::branch_targets(), fuzz::mail_targets()})
    all.insert(all.end(), some.begin(), some.end());
  return all;
}

// Runs each example once. One that tests a limit is not kept: it would use up the time for mutations.
[[noreturn]] void write_examples(const std::string& directory) {
  int number = 0;
  for (const auto& example : target.examples()) {
    const auto path = directory + "/example-" + std::to_string(++number);
    std::ofstream(path, std::ios::binary) << example;
    const auto began = std::clock();
    target.run(example);
    if (std::clock() - began > CLOCKS_PER_SEC / 2) std::filesystem::remove(path);
  }
  std::exit(number == 0 ? 1 : 0);
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* count, char*** arguments) {
  auto& args = *arguments;
  if (std::getenv(kVariable) == nullptr && *count > 1) {
    setenv(kVariable, args[1], 1);
    std::rotate(args + 1, args + 2, args + *count);
    args[--*count] = nullptr;
  }
  const auto* const name = std::getenv(kVariable);
  for (const auto& one : all_targets()) {
    if (name == nullptr) std::cout << one.name << "\n";
    if (name != nullptr && one.name == name) target = one;
  }
  if (name == nullptr) std::exit(0);
  if (target.run == nullptr) {
    std::cerr << "there is no target \"" << name << "\"\n";
    std::exit(1);
  }
  if (*count == 3 && args[1] == std::string_view("--examples")) write_examples(args[2]);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const unsigned char* bytes, std::size_t size) {
  target.run({reinterpret_cast<const char*>(bytes), size});
  return 0;
}

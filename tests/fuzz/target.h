// SPDX-License-Identifier: MPL-2.0
// A parser of ours, as tests/fuzz feeds it: `run` gets any bytes, and ends the process (ASSERT, a sanitizer)
// if the parser does wrong. libFuzzer begins with the examples and changes them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.h"

namespace fuzz {

struct Target {
  std::string_view name;
  void (*run)(core::ByteView input);
  std::vector<core::Bytes> (*examples)();
};

std::vector<Target> text_targets();
std::vector<Target> message_targets();
std::vector<Target> file_targets();
std::vector<Target> connection_targets();
std::vector<Target> image_targets();
std::vector<Target> routing_targets();
std::vector<Target> copy_targets();
std::vector<Target> branch_targets();
std::vector<Target> mail_targets();

// All string literals in the unit tests below tests/unit/`path`: most are input of a parser, valid or not.
// REQUIRES: the working directory is the checkout.
std::vector<core::Bytes> literals_of(const std::string& path);
core::Bytes read_file(const std::string& path);

}  // namespace fuzz

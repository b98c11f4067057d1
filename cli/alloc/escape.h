// SPDX-License-Identifier: MPL-2.0
// The escape sequence of `alloc exec`, where everything typed goes to the remote terminal: the escape
// character and a full stop at the beginning of a line disconnect. The escape character typed twice is sent
// once.
#pragma once

#include <string>
#include <string_view>

namespace cli {

class Escape {
 public:
  explicit Escape(char character) : character_(character) {}  // 0: disabled

  // Returns the part of the input to send.
  std::string take(std::string_view typed);
  // Whether the user has disconnected; take() returns nothing that was typed after that.
  bool left() const { return left_; }

 private:
  char character_;
  bool begins_ = true;    // at the beginning of a line
  bool escaped_ = false;  // the previous character was the escape character
  bool left_ = false;
};

}  // namespace cli

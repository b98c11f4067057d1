// SPDX-License-Identifier: MPL-2.0
// The process's stdin, stdout and stderr. Control characters are escaped. Write errors are remembered,
// because a command whose output is lost must not report success.
#pragma once

#include <cstdio>

#include "cli/text/output.h"

namespace cli {

class Terminal final : public Ui {
 public:
  Terminal(std::FILE* in, std::FILE* out, std::FILE* err) : in_(in), out_(out), err_(err) {}

  void out(std::string_view line) override;
  void err(std::string_view line) override;
  std::optional<std::string> ask(std::string_view question) override;
  bool raw(std::string_view bytes) override;
  bool raw_err(std::string_view bytes) override;

  // The width of the terminal on stdout; 0 if stdout is not a terminal.
  std::size_t columns() const;
  bool errors_on_terminal() const;
  // The exit code: `code`, or 1 (and an error message) if output was lost.
  int end(int code);

 private:
  bool write(std::string_view bytes);

  std::FILE* in_;
  std::FILE* out_;
  std::FILE* err_;
  bool any_ = false;  // something was written
  int lost_ = 0;      // errno of the first failed write
};

}  // namespace cli

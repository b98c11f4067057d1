// SPDX-License-Identifier: MPL-2.0
#include "cli/terminal.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "cli/text/plain_text.h"
#include "cli/text/readable_error.h"

namespace cli {

bool Terminal::write(std::string_view bytes) {
  // Not through stdio, which does not tell whether a reader took a part before it left.
  while (lost_ == 0 && !bytes.empty()) {
    const auto written = ::write(::fileno(out_), bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) lost_ = errno;
    if (written <= 0) continue;
    any_ = true;
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return lost_ == 0;
}

void Terminal::out(std::string_view line) { write(plain_lines(line) + "\n"); }

void Terminal::err(std::string_view line) {
  const auto text = plain_lines(errors_on_terminal() ? readable_error(line) : std::string(line)) + "\n";
  std::fwrite(text.data(), 1, text.size(), err_);
  std::fflush(err_);
}

bool Terminal::raw(std::string_view bytes) { return write(bytes); }

bool Terminal::raw_err(std::string_view bytes) {
  return std::fwrite(bytes.data(), 1, bytes.size(), err_) == bytes.size() && std::fflush(err_) == 0;
}

std::optional<std::string> Terminal::ask(std::string_view question) {
  write(question);
  std::string line;
  int character = 0;
  while ((character = std::getc(in_)) != EOF && character != '\n') line += static_cast<char>(character);
  if (character == EOF && line.empty()) return std::nullopt;
  if (line.ends_with('\r')) line.pop_back();
  return line;
}

std::size_t Terminal::columns() const {
  constexpr std::size_t kUsual = 80;
  if (::isatty(::fileno(out_)) == 0) return 0;
  winsize size{};
  return ::ioctl(::fileno(out_), TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : kUsual;
}

bool Terminal::errors_on_terminal() const { return ::isatty(::fileno(err_)) != 0; }

int Terminal::end(int code) {
  // A closed pipe is fine if the reader got some output first, like `head`; else it is an error.
  if (lost_ == 0 || (lost_ == EPIPE && any_)) return code;
  err("Error writing the output: " + std::string(std::strerror(lost_)));
  return code == 0 ? 1 : code;
}

}  // namespace cli

// SPDX-License-Identifier: MPL-2.0
#include "cli/common/secret_input.h"

#include <termios.h>
#include <unistd.h>

namespace cli {

std::string ask_secret(Ui& ui, const std::string& prompt) {
  termios usual{};
  if (::tcgetattr(STDIN_FILENO, &usual) != 0) return ui.ask("").value_or("");
  auto silent = usual;
  silent.c_lflag = (silent.c_lflag & ~static_cast<tcflag_t>(ECHO)) | static_cast<tcflag_t>(ECHONL);
  ::tcsetattr(STDIN_FILENO, TCSANOW, &silent);
  auto secret = ui.ask(prompt).value_or("");
  ::tcsetattr(STDIN_FILENO, TCSANOW, &usual);
  return secret;
}

}  // namespace cli

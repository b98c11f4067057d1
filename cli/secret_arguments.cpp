// SPDX-License-Identifier: MPL-2.0
#include "cli/secret_arguments.h"

#include <algorithm>
#include <cstring>
#include <string_view>

namespace cli {

void hide_secret_arguments(int argc, char** argv) {
  constexpr std::size_t kTicketBytesMin = 80;
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    if (word.size() > kTicketBytesMin &&
        (word.starts_with("nomad-client-") || word.starts_with("nomad-server-")))
      std::fill_n(argv[i], word.size(), '*');
    const auto flag = word.substr(0, word.find('='));
    if (!flag.starts_with('-') ||
        !(flag.ends_with("-token") || flag.ends_with("-encrypt") || flag.ends_with("-consul-auth")))
      continue;
    if (flag.size() == word.size() && ++i == argc) return;
    char* const value = flag.size() == word.size() ? argv[i] : argv[i] + flag.size() + 1;
    std::fill_n(value, std::strlen(value), '*');
  }
}

}  // namespace cli

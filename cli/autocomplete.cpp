// SPDX-License-Identifier: MPL-2.0
#include "cli/autocomplete.h"

#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <vector>

#include "cli/common/job_file.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

struct Shell {
  std::string file;                // the shell's startup file
  std::vector<std::string> lines;  // that we add to it
};

std::vector<Shell> shells(const std::string& home, const std::string& program) {
  const auto complete = "complete -o default -C " + program + " nomad";
  return {{home + "/.bashrc", {complete}},
          {home + "/.zshrc", {"autoload -U +X bashcompinit && bashcompinit", complete}},
          {home + "/.config/fish/config.fish",
           {"complete -c nomad -a '(env COMP_LINE=(commandline -cp) " + program + ")'"}}};
}

std::optional<std::string> read(const std::string& path) {
  std::ifstream file(path);
  if (!file) return std::nullopt;
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

// The position of a whole line in the text, or npos.
std::size_t find(const std::string& text, const std::string& line) {
  for (auto at = text.find(line); at != std::string::npos; at = text.find(line, at + 1))
    if ((at == 0 || text[at - 1] == '\n') &&
        (at + line.size() == text.size() || text[at + line.size()] == '\n'))
      return at;
  return std::string::npos;
}

}  // namespace

core::Status install_completion(const std::string& home, const std::string& program) {
  bool found = false, changed = false;
  for (const auto& shell : shells(home, program)) {
    auto text = read(shell.file);
    if (!text) continue;
    found = true;
    const auto before = *text;
    for (const auto& line : shell.lines) {
      if (find(*text, line) != std::string::npos) continue;
      if (!text->empty() && text->back() != '\n') *text += '\n';
      *text += line + "\n";
    }
    if (*text == before) continue;
    TRY(replace_file(shell.file, *text));
    changed = true;
  }
  if (!found) return Error{Errc::not_found, "no shell startup file was found in " + home};
  if (!changed) return Error{Errc::conflict, "autocompletion is already installed for all shells"};
  return core::ok_status();
}

core::Status remove_completion(const std::string& home, const std::string& program) {
  bool changed = false;
  for (const auto& shell : shells(home, program)) {
    auto text = read(shell.file);
    if (!text) continue;
    const auto& line = shell.lines.back();  // other programs may need the lines before it
    const auto at = find(*text, line);
    if (at == std::string::npos) continue;
    text->erase(at, line.size() + 1);
    TRY(replace_file(shell.file, *text));
    changed = true;
  }
  if (!changed) return Error{Errc::not_found, "autocompletion is not installed for any shell"};
  return core::ok_status();
}

}  // namespace cli

// SPDX-License-Identifier: MPL-2.0
#include "cli/help.h"

#include <algorithm>
#include <array>

#include "cli/api.h"
#include "cli/feature.h"
#include "cli/text/output.h"

namespace cli::help {
namespace {

constexpr std::size_t kColumns = 80;
constexpr std::size_t kColumnOfTexts = 34;  // at most: the text of a longer flag starts on the next line

constexpr HelpGroup kGroups[] = {
    {"acl", "Access control: tokens, roles, policies and logins"},
    {"alloc", "Shows allocations, their files and logs, and stops them"},
    {"config", "Checks configurations"},
    {"context", "Stores clusters, and switches between them"},
    {"deployment", "Shows, promotes, pauses and fails deployments"},
    {"eval", "Shows evaluations"},
    {"job", "Registers, shows and stops jobs"},
    {"namespace", "Creates, deletes and shows namespaces"},
    {"node", "Shows, configures and drains nodes"},
    {"operator", "Keys, metrics, snapshots and voters of the servers"},
    {"plugin", "Shows the storage plugins of the cluster"},
    {"server", "Shows servers, and joins them to each other"},
    {"procedure", "Shows and cancels moves, restores, removals and other procedures"},
    {"scaling", "Shows scaling policies"},
    {"service", "Shows and deletes service registrations"},
    {"setup", "Prepares Consul and Vault for the identities of tasks"},
    {"state", "Shows and compares earlier states of the cluster"},
    {"system", "Runs garbage collection and rebalances allocations"},
    {"template", "Renders task templates"},
    {"tls", "Creates and shows certificates for https"},
    {"var", "Stores settings and secrets for tasks"},
    {"volume", "Creates, registers and shows volumes"}};
constexpr std::array<std::string_view, 7> kCommon{"run", "stop", "status", "alloc", "job", "node", "agent"};

std::string argument(std::string_view word) {
  const bool optional = word.starts_with('[');
  if (optional) word = word.substr(1, word.size() - 2);
  const bool endless = word.ends_with("...");
  if (endless) word.remove_suffix(3);
  const auto out = "<" + std::string(word) + ">" + (endless ? "..." : "");
  return optional ? "[" + out + "]" : out;
}

std::string usage(const Spec& spec, std::string_view spelling) {
  const bool options = !spec.flags.empty() || spec.asks != Asks::no_agent;
  return "nomad " + std::string(spelling) + (options ? " [options]" : "") +
         (spec.words.empty() ? "" : " " + arguments(spec));
}

std::string indented(std::string_view text, std::size_t by, std::size_t first) {
  std::string out(first, ' ');
  for (const char c : wrapped(text, kColumns - by)) {
    out += c;
    if (c == '\n') out.append(by, ' ');
  }
  return out;
}

// Two columns: command or flag, and its description.
std::string listed(const std::vector<std::pair<std::string, std::string>>& rows) {
  std::size_t widest = 0;
  for (const auto& [typed, does] : rows)
    if (typed.size() + 6 <= kColumnOfTexts) widest = std::max(widest, typed.size());
  const auto column = widest + 6;
  std::string out;
  for (const auto& [typed, does] : rows) {
    out += "\n    " + typed;
    const bool fits = typed.size() <= widest;
    out += fits ? indented(does, column, column - 4 - typed.size()) : "\n" + indented(does, column, column);
  }
  return out;
}

std::string options(const std::vector<Flag>& flags) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const auto& flag : flags)
    rows.emplace_back(typed(flag), flag.unused.empty() ? std::string(flag.about)
                                                       : "Changes nothing: " + std::string(flag.unused));
  return listed(rows);
}

std::string about(const Spec& spec, std::size_t indent) {
  return paragraphs(spec.about.empty() ? std::string(spec.synopsis) + "." : std::string(spec.about), indent);
}

std::vector<std::string_view> spellings(const Spec& spec) {
  std::vector<std::string_view> out{spec.name};
  out.insert(out.end(), spec.old.begin(), spec.old.end());
  out.insert(out.end(), spec.also.begin(), spec.also.end());
  return out;
}

// The description of a word in the list: that of the group, or of the command with this name.
std::string synopsis(const Commands& commands, std::string_view word) {
  for (const auto& group : kGroups)
    if (group.word == word) return std::string(group.synopsis);
  for (const auto* feature : features())
    for (const auto& group : feature->help_groups)
      if (group.word == word) return std::string(group.synopsis);
  for (const auto& command : commands)
    for (const auto spelling : spellings(command.spec))
      if (spelling == word) return std::string(command.spec.synopsis);
  return "";
}

}  // namespace

std::string arguments(const Spec& spec) {
  std::string out;
  for (const auto word : spec.words) out += (out.empty() ? "" : " ") + argument(word);
  return out;
}

std::string typed(const Flag& flag) {
  return "-" + std::string(flag.name) + (flag.value.empty() ? "" : "=<" + std::string(flag.value) + ">");
}

std::string paragraphs(std::string_view text, std::size_t indent) {
  std::string out;
  while (!text.empty()) {
    const auto end = std::min(text.find("\n\n"), text.size());
    out += (out.empty() ? "" : "\n\n") + indented(text.substr(0, end), indent, indent);
    text.remove_prefix(std::min(end + 2, text.size()));
  }
  return out;
}

std::string pointer(std::string_view spelling) {
  return "For additional help try 'nomad " + std::string(spelling) + " -help'";
}

std::string words_wanted(const Spec& spec) {
  const auto least = std::count_if(spec.words.begin(), spec.words.end(),
                                   [](std::string_view word) { return !word.starts_with('['); });
  const auto takes = [&]() -> std::string {
    if (spec.words.empty()) return "no arguments";
    if (spec.words.back().find("...") != std::string_view::npos) return "one or more arguments: ";
    if (least == 0) return "either no arguments or one: ";
    if (static_cast<std::size_t>(least) < spec.words.size()) return "one or two arguments: ";
    return least == 1 ? "one argument: " : "two arguments: ";
  };
  return "This command takes " + takes() + arguments(spec);
}

std::string text(const Spec& spec, std::string_view spelling) {
  auto out = "Usage: " + usage(spec, spelling) + "\n\n" + about(spec, 2);
  if (!spec.flags.empty()) out += "\n\nOptions:" + options(spec.flags);
  if (spec.asks != Asks::no_agent) out += "\n\nGeneral options:" + options(Api::flags());
  std::string others;
  for (const auto other : spellings(spec))
    if (other != spelling) others += (others.empty() ? "" : ", ") + std::string(other);
  return others.empty() ? out : out + "\n\nAlso spelled: " + others;
}

std::string overview(const Commands& commands) {
  std::vector<std::pair<std::string, std::string>> common, others;
  for (const auto word : kCommon) common.emplace_back(word, synopsis(commands, word));
  for (const auto& command : commands) {
    const std::string word(command.spec.name.substr(0, command.spec.name.find(' ')));
    const auto known = [&](const auto& row) { return row.first == word; };
    if (std::any_of(common.begin(), common.end(), known) || std::any_of(others.begin(), others.end(), known))
      continue;
    others.emplace_back(word, synopsis(commands, word));
  }
  std::sort(others.begin(), others.end());
  return "Usage: nomad [-version] [-help] <command> [args]\n\nCommon commands:" + listed(common) +
         "\n\nOther commands:" + listed(others) +
         "\n\n'nomad help <command>' describes a command, or lists its subcommands.\n"
         "'nomad help job-file' describes the blocks and keys of job files.";
}

std::string group(const Commands& commands, std::string_view word) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const auto& command : commands)
    if (command.spec.name.starts_with(std::string(word) + " "))
      rows.emplace_back(command.spec.name.substr(word.size() + 1), command.spec.synopsis);
  const auto says = synopsis(commands, word);
  return "Usage: nomad " + std::string(word) + " <subcommand> [options] [args]\n\n" +
         (says.empty() ? "" : "  " + says + ".\n\n") + "Subcommands:" + listed(rows);
}

std::string page(const Commands& commands) {
  std::string out =
      "<!-- SPDX-License-Identifier: MPL-2.0 -->\n# Commands\n\n"
      "Printed by `nomad help -markdown`. `nomad help <command>` shows one of them, `nomad help` lists them "
      "in "
      "groups.\n\n"
      "Into a pipe, the spellings of v0.1.2 print the columns of that release, which scripts read; on a "
      "terminal they\n"
      "print what the others do. Exit code 0: done; 1: an error, said on standard error; 2: not all could be "
      "placed.\n\n"
      "Commands that ask an agent take these flags too:\n\n```" +
      options(Api::flags()) + "\n```\n";
  for (const auto& command : commands) {
    const auto& spec = command.spec;
    out += "\n## " + std::string(spec.name) + "\n\n    " + usage(spec, spec.name) + "\n\n" + about(spec, 0) +
           "\n";
    if (!spec.flags.empty()) out += "\n```" + options(spec.flags) + "\n```\n";
    std::string old, also;
    for (const auto spelling : spec.old)
      old += (old.empty() ? "" : ", ") + ("`" + std::string(spelling) + "`");
    for (const auto spelling : spec.also)
      also += (also.empty() ? "" : ", ") + ("`" + std::string(spelling) + "`");
    if (!old.empty()) out += "\nv0.1.2: " + old + "\n";
    if (!also.empty()) out += "\nAlso: " + also + "\n";
  }
  return out;
}

}  // namespace cli::help

// SPDX-License-Identifier: MPL-2.0
#include "cli/help.h"

#include <algorithm>
#include <array>
#include <set>

#include "cli/api.h"
#include "cli/feature.h"
#include "cli/text/output.h"

namespace cli::help {
namespace {

constexpr std::size_t kColumns = 80;
constexpr std::size_t kColumnOfTexts = 34;  // at most: the text of a longer flag starts on the next line

constexpr HelpGroup kGroups[] = {
    {"why", "", HelpSection::start},
    {"doctor", "", HelpSection::start},
    {"status", "", HelpSection::start},
    {"ui", "", HelpSection::start},
    {"run", "", HelpSection::jobs},
    {"stop", "", HelpSection::jobs},
    {"fmt", "", HelpSection::jobs},
    {"top", "", HelpSection::watching},
    {"history", "", HelpSection::watching},
    {"monitor", "", HelpSection::watching},
    {"simulate", "", HelpSection::watching},
    {"agent", "", HelpSection::machines},
    {"version", "", HelpSection::machines},
    {"login", "", HelpSection::access},
    {"agent-info", "", HelpSection::machines},
    {"acl", "Access control: tokens, roles, policies and logins", HelpSection::access},
    {"alloc", "Shows allocations, their files and logs, and stops them", HelpSection::jobs},
    {"cluster", "Sets up a secured cluster, and adds and removes machines", HelpSection::machines},
    {"config", "Checks configurations", HelpSection::machines},
    {"context", "Stores clusters, and switches between them", HelpSection::access},
    {"deployment", "Shows, promotes, pauses and fails deployments", HelpSection::jobs},
    {"eval", "Shows evaluations", HelpSection::jobs},
    {"job", "Registers, shows and stops jobs", HelpSection::jobs},
    {"namespace", "Creates, deletes and shows namespaces", HelpSection::access},
    {"node", "Shows, configures and drains nodes", HelpSection::machines},
    {"operator", "Keys, metrics, snapshots and voters of the servers", HelpSection::machines},
    {"plugin", "Shows the storage plugins of the cluster", HelpSection::resources},
    {"server", "Shows servers, and joins them to each other", HelpSection::machines},
    {"procedure", "Shows and cancels moves, restores, removals and other procedures", HelpSection::watching},
    {"scaling", "Shows scaling policies", HelpSection::jobs},
    {"service", "Shows and deletes service registrations", HelpSection::resources},
    {"setup", "Prepares Consul and Vault for the identities of tasks", HelpSection::machines},
    {"state", "Shows and compares earlier states of the cluster", HelpSection::watching},
    {"system", "Runs garbage collection and rebalances allocations", HelpSection::machines},
    {"template", "Renders task templates", HelpSection::jobs},
    {"tls", "Creates and shows certificates for https", HelpSection::access},
    {"var", "Stores settings and secrets for tasks", HelpSection::resources},
    {"volume", "Creates, registers and shows volumes", HelpSection::resources}};
// By HelpSection.
constexpr std::array<std::string_view, 6> kSectionTitles{
    "Start here", "Jobs", "What applications use", "What happens and has happened", "Machines", "Access"};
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

// Those of the features come first.
std::vector<HelpGroup> all_groups() {
  std::vector<HelpGroup> out;
  for (const auto* feature : features())
    out.insert(out.end(), feature->help_groups.begin(), feature->help_groups.end());
  out.insert(out.end(), std::begin(kGroups), std::end(kGroups));
  return out;
}

// The description of a word in the list: that of the group, or of the command with this name.
std::string synopsis(const Commands& commands, std::string_view word) {
  for (const auto& group : all_groups())
    if (group.word == word && !group.synopsis.empty()) return std::string(group.synopsis);
  for (const auto& command : commands)
    for (const auto spelling : spellings(command.spec))
      if (spelling == word) return std::string(command.spec.synopsis);
  return "";
}

std::vector<std::string_view> words_of(HelpSection section) {
  std::vector<std::string_view> out;
  for (const auto& group : all_groups())
    if (group.section == section) out.push_back(group.word);
  if (section != HelpSection::start) std::ranges::sort(out);
  return out;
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

std::string overview(const Commands& commands, bool by_purpose) {
  std::set<std::string_view> others;
  for (const auto& command : commands)
    others.insert(command.spec.name.substr(0, command.spec.name.find(' ')));
  std::string sections;
  const auto add = [&](std::string_view title, const std::vector<std::string_view>& words) {
    std::vector<std::pair<std::string, std::string>> rows;
    for (const auto word : words) {
      rows.emplace_back(word, synopsis(commands, word));
      others.erase(word);
    }
    if (!rows.empty()) sections += "\n\n" + std::string(title) + ":" + listed(rows);
  };
  if (by_purpose)
    for (std::size_t i = 0; i < kSectionTitles.size(); ++i)
      add(kSectionTitles[i], words_of(static_cast<HelpSection>(i)));
  else
    add("Common commands", {kCommon.begin(), kCommon.end()});
  add("Other commands", {others.begin(), others.end()});
  return "Usage: nomad [-version] [-help] <command> [args]" + sections +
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

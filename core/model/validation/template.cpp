// SPDX-License-Identifier: MPL-2.0
// Rules for templates of a task. The template text is only checked for functions that this release cannot
// serve.
#include <algorithm>
#include <array>
#include <charconv>
#include <map>

#include "core/model/job/validation.h"

namespace core::model {
namespace {

struct Unanswered {
  std::string_view function, why;
};
constexpr std::string_view kNoVault = "asks Vault, and the task has no vault block",
                           kNotThere = "is not supported by this release";
constexpr std::array<Unanswered, 4> kUnanswered{
    {{"secret", kNoVault}, {"secrets", kNoVault}, {"pkiCert", kNotThere}, {"secretOrDefault", kNotThere}}};

bool is_in_word(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

// The first unsupported function that an action calls: a word that is no field, variable or part of a string.
const Unanswered* unanswered_in(std::string_view action, bool vault) {
  char quote = '\0';
  for (std::size_t at = 0; at < action.size(); ++at) {
    const char c = action[at];
    if (quote != '\0') {
      if (c == '\\' && quote == '"')
        ++at;
      else if (c == quote)
        quote = '\0';
    } else if (c == '"' || c == '`') {
      quote = c;
    } else if (is_in_word(c)) {
      const bool named = at > 0 && (action[at - 1] == '.' || action[at - 1] == '$');
      const auto end =
          std::find_if_not(action.begin() + static_cast<std::ptrdiff_t>(at), action.end(), is_in_word);
      const auto word = action.substr(at, static_cast<std::size_t>(end - action.begin()) - at);
      const auto found = std::find_if(kUnanswered.begin(), kUnanswered.end(),
                                      [&](const auto& one) { return one.function == word; });
      const bool answered = found == kUnanswered.end() || (vault && found->why == kNoVault);
      if (!named && !answered) return &*found;
      at += word.size() - 1;
    }
  }
  return nullptr;
}

void check_functions(const Template& wanted, bool vault, Faults& faults) {
  if (wanted.left_delimiter.empty() || wanted.right_delimiter.empty()) return;
  const std::string_view text = wanted.data;
  for (auto begin = text.find(wanted.left_delimiter); begin != text.npos;
       begin = text.find(wanted.left_delimiter, begin)) {
    begin += wanted.left_delimiter.size();
    const auto action = text.substr(begin, text.find(wanted.right_delimiter, begin) - begin);
    if (action.starts_with("/*") || action.starts_with("- /*")) continue;
    if (const auto* found = unanswered_in(action, vault))
      return faults.add("the function " + std::string(found->function) + " " + std::string(found->why));
  }
}

// Whether the path leads out of the allocation's directory. Paths with ${...} are checked by the client,
// which replaces it.
bool escapes(std::string_view path) {
  if (path.find("${") != path.npos) return false;
  int depth = 1;
  while (!path.empty() && depth >= 0) {
    const auto part = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(part.size() + 1, path.size()));
    if (!part.empty() && part != ".") depth += part == ".." ? -1 : 1;
  }
  return depth < 0;
}

void check_change(const Template& wanted, Faults& faults) {
  if (wanted.change_mode == ChangeMode::signal) {
    if (wanted.env) faults.add("cannot use signals with env var templates");
  } else if (wanted.change_mode == ChangeMode::script) {
    if (!wanted.change_script)
      faults.add("must specify change script configuration value when change mode is script");
    else if (wanted.change_script->command.empty())
      faults.add("must specify script path value when change mode is script");
    else if (wanted.change_script->timeout <= Duration::zero())
      faults.add("change_script timeout must be positive");
  } else if (!wanted.change_mode.known()) {
    faults.add("Invalid change mode. Must be one of the following: noop, signal, script, rolling, restart");
  }
}

void check_template(const Template& wanted, bool vault, Faults& faults) {
  if (wanted.source.empty() && wanted.data.empty())
    faults.add("Must specify a source path or have an embedded template");
  if (!wanted.source.empty() && !wanted.data.empty())
    faults.add("Cannot specify both a source path and an embedded template");
  if (wanted.destination.empty()) faults.add("Must specify a destination for the template");
  if (escapes(wanted.destination)) faults.add("destination escapes allocation directory");
  if (escapes(wanted.source)) faults.add("source escapes allocation directory");
  check_change(wanted, faults);
  if (wanted.splay < Duration::zero()) faults.add("Must specify positive splay value");
  unsigned mode = 0;
  const auto& perms = wanted.perms;
  const auto [end, code] = std::from_chars(perms.data(), perms.data() + perms.size(), mode, 8);
  if (code != std::errc{} || end != perms.data() + perms.size() || mode > 07777)
    faults.add("Failed to parse " + quoted(perms) + " as octal");
  if (wanted.wait && wanted.wait->min && wanted.wait->max && *wanted.wait->min > *wanted.wait->max)
    faults.add("wait min " + format_duration(*wanted.wait->min) + " is greater than max " +
               format_duration(*wanted.wait->max));
  check_functions(wanted, vault, faults);
}

}  // namespace

void check_templates(const std::vector<Template>& templates, bool vault, Faults& faults) {
  std::map<std::string, std::size_t> destinations;
  for (std::size_t i = 0; i < templates.size(); ++i) {
    Faults inner;
    check_template(templates[i], vault, inner);
    const auto name = "Template " + std::to_string(i + 1);
    faults.add_nested(name, inner);
    const auto [other, is_new] = destinations.emplace(templates[i].destination, i + 1);
    if (!is_new) faults.add(name + " has same destination as " + std::to_string(other->second));
  }
}

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
#include "cli/complete.h"

#include <algorithm>
#include <set>
#include <span>

#include "cli/api.h"
#include "cli/contexts.h"
#include "cli/job_reference.h"
#include "cli/lookup.h"
#include "core/base/text/integer.h"
#include "core/jobspec/reference/reference.h"

namespace cli {
namespace {

using Candidates = std::vector<std::string>;

// The shell is blocked while the agent is asked.
constexpr core::Duration kCompletionTimeout = std::chrono::seconds(2);

// Returns at least one word: the last one is being typed, and may be empty.
std::vector<std::string> words_of(std::string_view line) {
  std::vector<std::string> words{""};
  for (const char c : line) {
    if (c != ' ' && c != '\t')
      words.back() += c;
    else if (!words.back().empty())
      words.emplace_back();
  }
  return words;
}

std::vector<Flag> all_flags_of(const Spec& spec) {
  auto flags = spec.flags;
  if (spec.asks != Asks::no_agent) flags.insert(flags.end(), Api::flags().begin(), Api::flags().end());
  return flags;
}

Candidates flag_candidates(const Spec& spec) {
  Candidates out{"-help"};
  for (const auto& flag : all_flags_of(spec))
    if (flag.unused.empty()) out.push_back("-" + std::string(flag.name) + (flag.value.empty() ? "" : "="));
  return out;
}

// The words that follow `before` in the names of commands.
Candidates command_candidates(const std::string& before) {
  Candidates out;
  for (const auto& spelling : spellings())
    if (spelling.name.starts_with(before)) {
      const auto rest = spelling.name.substr(before.size());
      out.emplace_back(rest.substr(0, rest.find(' ')));
    }
  return out;
}

// `before` is the line after "help".
Candidates help_candidates(const std::string& before) {
  auto out = command_candidates(before);
  if (before.empty()) out.emplace_back(help::kJobFile);
  if (before == std::string(help::kJobFile) + " ")
    for (const auto& chapter : core::jobspec::reference::chapters())
      for (const auto& section : chapter.sections) out.emplace_back(section.name);
  return out;
}

// The complete words after a command's name.
struct TypedArguments {
  std::map<std::string, std::string, std::less<>> flags;  // "true" for a switch
  std::size_t positional = 0;
  std::optional<Flag> awaiting_value;  // the last word is this flag, and its value is the next word
};

// The flag that "-name" or "--name=value" sets.
std::optional<Flag> flag_in(const Spec& spec, std::string_view word) {
  word.remove_prefix(std::min(word.find_first_not_of('-'), word.size()));
  for (const auto& flag : all_flags_of(spec))
    if (flag.name == word.substr(0, word.find('='))) return flag;
  return std::nullopt;
}

TypedArguments typed_arguments(const Spec& spec, std::span<const std::string> words) {
  TypedArguments out;
  for (const auto& word : words) {
    if (const auto awaited = std::exchange(out.awaiting_value, std::nullopt)) {
      out.flags[std::string(awaited->name)] = word;
    } else if (!word.starts_with('-') || out.positional > 0) {
      ++out.positional;
    } else if (const auto flag = flag_in(spec, word)) {
      const auto equals = word.find('=');
      if (equals == word.npos && !flag->value.empty())
        out.awaiting_value = flag;
      else
        out.flags[std::string(flag->name)] = equals == word.npos ? "true" : word.substr(equals + 1);
    }
  }
  return out;
}

enum class NameKind { nothing, job, node, context };

NameKind named_by_flag(const Flag& flag) {
  if (flag.value == "job" || (flag.name == "job" && flag.value == "id")) return NameKind::job;
  return flag.value == "node" ? NameKind::node : NameKind::nothing;
}

NameKind named_by_argument(const Spec& spec, const TypedArguments& typed) {
  if (spec.words.empty()) return NameKind::nothing;
  auto word = spec.words[std::min(typed.positional, spec.words.size() - 1)];
  if (typed.positional >= spec.words.size() && word.find("...") == word.npos) return NameKind::nothing;
  if (word.starts_with('[')) word.remove_prefix(1);
  word = word.substr(0, word.find_first_of(".]"));
  if (word == "job" || (word == "allocation" && typed.flags.contains("job"))) return NameKind::job;
  if (spec.name.starts_with("context ")) return NameKind::context;
  if (spec.name.starts_with("server ")) return NameKind::nothing;  // its <node> is a server
  return word == "node" || spec.name == "cluster remove" ? NameKind::node : NameKind::nothing;
}

// The text member of each object in a list of the API.
core::Result<Candidates> names_from_agent(const Context& context, TypedArguments typed, const Kind& kind,
                                          std::string_view member, Api::Parameters parameters) {
  auto& flags = typed.flags;
  Api api;
  TRY(api.connect(context,
                  {.address = flags["address"],
                   .region = flags["region"],
                   .ns = flags["namespace"],
                   .token = flags["token"],
                   .ca_cert = flags["ca-cert"],
                   .ca_path = flags["ca-path"],
                   .client_cert = flags["client-cert"],
                   .client_key = flags["client-key"],
                   .tls_server_name = flags["tls-server-name"],
                   .tls_skip_verify = flags["tls-skip-verify"] == "true" || flags["insecure"] == "true"}));
  api.use_timeout(kCompletionTimeout);
  TRY(const auto reply, api.get(kind.path, std::move(parameters)));
  Candidates out;
  const auto list = reply.body.root();
  for (std::size_t i = 0; list.kind() == core::json::Kind::array && i < list.size(); ++i) {
    if (list.element(i).kind() != core::json::Kind::object) continue;
    const auto name = list.element(i).find(member);
    if (name.present) TRY(core::decode(name.value, out.emplace_back()));
  }
  return out;
}

core::Result<Candidates> names_of(const Context& context, NameKind named, const TypedArguments& typed,
                                  const std::string& prefix) {
  if (named == NameKind::job) return names_from_agent(context, typed, kJobs, "ID", {{"prefix", prefix}});
  if (named == NameKind::node) return names_from_agent(context, typed, kNodes, "Name", {});
  Candidates out;
  if (named != NameKind::context) return out;
  TRY(const auto contexts, read_contexts(contexts_path(context)));
  for (const auto& [name, stored] : contexts.all) out.push_back(name);
  return out;
}

// Other users choose the names of jobs, and bash inserts a candidate without quotes.
bool needs_no_quotes(std::string_view name) {
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("-_./:@+").find(c) != std::string_view::npos;
  };
  return !name.empty() && !name.starts_with('-') && std::all_of(name.begin(), name.end(), is_plain);
}

Candidates argument_candidates(const Context& context, const Spec& spec, std::span<const std::string> words,
                               const std::string& last) {
  const auto typed = typed_arguments(spec, words);
  auto named = typed.awaiting_value ? named_by_flag(*typed.awaiting_value) : named_by_argument(spec, typed);
  std::string lead;  // "-job=" in "-job=we"
  if (last.starts_with('-')) {
    const auto equals = last.find('=');
    if (equals == last.npos) return flag_candidates(spec);
    const auto flag = flag_in(spec, last);
    named = flag ? named_by_flag(*flag) : NameKind::nothing;
    lead = last.substr(0, equals + 1);
  }
  Candidates out;
  if (const auto names = names_of(context, named, typed, last.substr(lead.size())); names.ok())
    for (const auto& name : *names)
      if (needs_no_quotes(name)) out.push_back(lead + name);
  return out;
}

// `words` are those between the program's name and the last word.
Candidates all_candidates(const Context& context, std::span<const std::string> words,
                          const std::string& last) {
  const bool help = !words.empty() && words.front() == "help";
  std::string before;
  for (const auto& word : words.subspan(help ? 1 : 0)) before += word + " ";
  if (help) return help_candidates(before);
  auto out = command_candidates(before);
  if (before.empty()) out.emplace_back("help");
  const Spelling* longest = nullptr;
  for (const auto& spelling : spellings())
    if (before.starts_with(std::string(spelling.name) + " ") &&
        (longest == nullptr || spelling.name.size() > longest->name.size()))
      longest = &spelling;
  if (longest == nullptr) return out;
  const auto name_words = words_of(longest->name).size();
  for (auto& candidate :
       argument_candidates(context, longest->command->spec, words.subspan(name_words), last))
    out.push_back(std::move(candidate));
  return out;
}

}  // namespace

std::vector<std::string> complete(const Context& context, std::string_view line) {
  const auto words = words_of(line);
  if (words.size() < 2) return {};
  std::set<std::string> found;
  for (auto& candidate : all_candidates(context, std::span(words).subspan(1, words.size() - 2), words.back()))
    if (candidate.starts_with(words.back())) found.insert(std::move(candidate));
  return {found.begin(), found.end()};
}

std::string_view before_cursor(std::string_view line, std::string_view point) {
  auto characters = core::parse_integer<std::size_t>(point).value_or(line.size());
  std::size_t end = 0;
  for (; end < line.size(); ++end) {
    const bool begins_character = (static_cast<unsigned char>(line[end]) & 0xC0) != 0x80;
    if (begins_character && characters-- == 0) break;
  }
  return line.substr(0, end);
}

std::string_view for_bash(std::string_view candidate, std::string_view line, std::string_view piece) {
  const auto last = words_of(line).back();
  if (last.ends_with(piece) && candidate.starts_with(last))
    candidate.remove_prefix(last.size() - piece.size());
  return candidate;
}

}  // namespace cli

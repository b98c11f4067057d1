// SPDX-License-Identifier: MPL-2.0
#include "cli/command.h"

#include <algorithm>
#include <array>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/feature.h"
#include "cli/help.h"
#include "cli/job_reference.h"
#include "cli/man_page.h"
#include "cli/text/nearest.h"
#include "cli/text/readable_error.h"

namespace cli {
namespace {

bool is_any(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}
bool asks_version(std::string_view word) { return is_any(word, {"-v", "-version", "--version"}); }
bool asks_help(std::string_view word) { return is_any(word, {"-h", "-help", "--help"}); }

std::size_t words_in(std::string_view name) {
  return 1 + static_cast<std::size_t>(std::count(name.begin(), name.end(), ' '));
}

std::string begin_of(const std::vector<std::string>& arguments, std::size_t words) {
  std::string out;
  for (std::size_t i = 0; i < std::min(words, arguments.size()); ++i)
    out += (i > 0 ? " " : "") + arguments[i];
  return out;
}

// The longest command name that the arguments start with.
const Spelling* find(const std::vector<std::string>& arguments) {
  const Spelling* best = nullptr;
  for (const auto& spelling : spellings())
    if (begin_of(arguments, words_in(spelling.name)) == spelling.name &&
        (best == nullptr || words_in(spelling.name) > words_in(best->name)))
      best = &spelling;
  return best;
}

// The group of commands that the arguments name: "job" or "operator raft"; empty if there is none.
std::string group_of(const std::vector<std::string>& arguments) {
  std::string best;
  for (std::size_t words = 1; words <= arguments.size(); ++words) {
    const auto begin = begin_of(arguments, words);
    if (std::any_of(spellings().begin(), spellings().end(),
                    [&](const auto& one) { return one.name.starts_with(begin + " "); }))
      best = begin;
  }
  return best;
}

int unknown(const Context& context, const std::vector<std::string>& arguments);

// The file that a flag of `nomad help` prints, if it is such a flag.
std::optional<std::string> generated_page(std::string_view flag) {
  if (flag.starts_with("--")) flag.remove_prefix(1);
  if (flag == "-markdown") return help::page(commands());
  if (flag == "-routes") return ::agent::routes_page();
  if (flag == "-settings") return ::agent::settings_page();
  if (flag == "-job-file") return help::job_file_page();
  if (flag == "-man") return help::man_page(commands());
  return std::nullopt;
}

int show_job_file_help(const Context& context, const std::vector<std::string>& about) {
  // In "job-file group network", the last word names the block.
  const auto text = help::job_file(about.size() > 1 ? about.back() : "");
  if (text.ok())
    context.ui.raw(*text);
  else
    context.ui.err(text.error().detail);
  return text.ok() ? 0 : 1;
}

int show_help(const Context& context, std::vector<std::string> about) {
  if (const auto page = generated_page(about.back())) {
    context.ui.raw(*page);
    return 0;
  }
  std::erase_if(about, [](const std::string& word) { return word == "help" || word.starts_with('-'); });
  if (!about.empty() && about.front() == help::kJobFile) return show_job_file_help(context, about);
  if (const auto* named = find(about))
    return context.ui.out(help::text(named->command->spec, named->name)), 0;
  if (const auto group = group_of(about); !group.empty())
    return context.ui.out(help::group(commands(), group)), 0;
  if (!about.empty()) return unknown(context, about);
  context.ui.out(help::overview(commands(), context.columns > 0));
  return 0;
}

// Distinguishes commands of newer Nomad versions, which are not supported here, from typing errors.
std::string later_command(const std::vector<std::string>& arguments) {
  constexpr std::array kLaterCommands =
      std::to_array<std::string_view>({"alloc pause", "license", "node intro", "operator utilization",
                                       "quota", "recommendation", "sentinel", "setup"});
  for (const auto name : kLaterCommands)
    if (begin_of(arguments, words_in(name)) == name) return std::string(name);
  return "";
}

int unknown(const Context& context, const std::vector<std::string>& arguments) {
  const auto group = group_of(arguments);
  if (!group.empty() && words_in(group) == arguments.size())
    return context.ui.err(help::group(commands(), group)), 1;
  if (const auto later = later_command(arguments); !later.empty())
    return context.ui.err("This release has no \"nomad " + later + "\" yet; see 'nomad help'"), 1;
  const auto words = group.empty() ? 1 : words_in(group) + 1;
  const auto typed = begin_of(arguments, words);
  std::vector<std::string_view> known;
  for (const auto& spelling : spellings()) {
    auto end = std::string_view::npos;
    for (std::size_t i = 0, at = 0; i < words && at != std::string_view::npos; ++i)
      at = end = spelling.name.find(' ', at == 0 ? 0 : at + 1);
    known.push_back(spelling.name.substr(0, end));
  }
  auto text = "There is no command \"nomad " + typed + "\".";
  if (const auto meant = nearest(typed, known))
    text += " Did you mean \"nomad " + std::string(*meant) + "\"?";
  context.ui.err(text);
  context.ui.err(group.empty()
                     ? "usage: nomad [-version] [-help] <command> [args]; 'nomad help' lists the commands"
                     : help::group(commands(), group));
  return 1;
}

// Hints for errors that most new users run into.
std::string hint(const core::Error& error, const Api& api) {
  const auto says = [&](std::string_view part) { return error.detail.find(part) != std::string::npos; };
  // In an agent's answer, words about a connection are about another server, such as a webhook's.
  const bool has_answered = says("Unexpected response code");
  if (!api.address().empty() && says("connection refused") && error.code != core::Errc::rejected &&
      !has_answered)
    return "\nIs an agent running at " + api.address() +
           "? Start one with 'nomad agent -dev', or name another with -address or NOMAD_ADDR.";
  if (says("certificate signed by unknown authority"))
    return "\nName the CA certificate that signed the agent's certificate with -ca-cert or NOMAD_CACERT.";
  if (says("x509: certificate is valid for"))
    return "\nUse one of these names in the address, or set the expected name with -tls-server-name.";
  if (says("certificate has expired"))
    return "\nThe agent needs a new certificate, which it reads after a SIGHUP; 'nomad tls cert create' "
           "makes one. If the certificate is new, check the clocks.";
  if (says("server gave HTTP response to HTTPS client") && !has_answered)
    return "\nThis agent speaks plain HTTP: the address must begin with http://.";
  if (says("Client sent an HTTP request to an HTTPS server"))
    return "\nThis agent speaks https: the address must begin with https://.";
  if (says("tls: certificate required") || says("tls: handshake failure"))
    return "\nThe agent requires a client certificate: name the certificate and its key with -client-cert "
           "and -client-key, or NOMAD_CLIENT_CERT and NOMAD_CLIENT_KEY.";
  if (says("No cluster leader"))
    return "\nThe servers have no leader at the moment; 'nomad server members' shows the members.";
  return "";
}

std::string advice(const core::Error& error, const Api& api) {
  return fitted(hint(error, api), api.columns());
}

int run(const Context& context, const Spelling& spelling, const std::vector<std::string>& arguments) {
  Call call(context, spelling.command->spec, spelling.name, spelling.old && context.columns == 0);
  const auto failed = [&](const core::Error& error) {
    const auto whole = context.errors_on_terminal ? readable_error(error.detail) : error.detail;
    // Nested lists of errors end with several newlines: remove them.
    const auto text = fitted(whole.substr(0, whole.find_last_not_of('\n') + 1), context.columns);
    context.ui.err(std::string(text) + advice(error, call.api));
    return spelling.command->failed;
  };
  if (const auto parsed = call.parse(arguments); !parsed.ok()) return failed(parsed.error());
  const auto done = spelling.command->run(call);
  return done.ok() ? *done : failed(done.error());
}

}  // namespace

const std::vector<Spelling>& spellings() {
  static const auto all = [] {
    std::vector<Spelling> out;
    for (const auto& command : commands()) {
      out.push_back({command.spec.name, &command, false});
      for (const auto name : command.spec.old) out.push_back({name, &command, true});
      for (const auto name : command.spec.also) out.push_back({name, &command, false});
    }
    return out;
  }();
  return all;
}

std::optional<int> unless_confirmed(const Context& context, std::string_view question,
                                    std::string_view cancelled) {
  const auto fail = [&](std::string_view why) { return context.ui.err(why), 1; };
  const auto answer = context.ui.ask(plain_word(question) + " [y/N] ");
  if (!answer) return fail("Failed to parse answer: EOF");
  const auto first = answer->empty() ? 'n' : answer->front();
  if (first == 'n' || first == 'N') return context.ui.out(cancelled), 0;
  if (*answer == "y") return std::nullopt;
  if ((first == 'y' || first == 'Y') && answer->size() > 1)
    return context.ui.out("For confirmation, an exact 'y' is required."), 0;
  context.ui.out("No confirmation detected. For confirmation, an exact 'y' is required.");
  return 1;
}

int dispatch(const Context& context, const std::vector<std::string>& typed) {
  auto arguments = typed;
  for (const auto rewrite : feature_hooks(&Feature::rewrite_arguments)) arguments = rewrite(arguments);
  const auto before_dashes = std::find(arguments.begin(), arguments.end(), "--");
  const auto any = [&](auto asks) { return std::any_of(arguments.begin(), before_dashes, asks); };
  // Behind a command it is a flag of that command: of `job tag apply`, for one.
  if (!arguments.empty() && asks_version(arguments[0])) return run(context, *find({"version"}), {});
  if (any(asks_help) || (!arguments.empty() && arguments[0] == "help"))
    return show_help(context, {arguments.begin(), before_dashes});
  if (arguments.empty()) return context.ui.err(help::overview(commands(), context.errors_on_terminal)), 1;
  if (const auto* spelling = find(arguments))
    return run(context, *spelling,
               {arguments.begin() + static_cast<std::ptrdiff_t>(words_in(spelling->name)), arguments.end()});
  if (!arguments[0].starts_with('-')) return unknown(context, arguments);
  context.ui.err(
      "Invalid flags before the subcommand. If these flags are for\nthe subcommand, please put them after "
      "the "
      "subcommand.\n");
  context.ui.err(help::overview(commands(), context.errors_on_terminal));
  return 1;
}

}  // namespace cli

// SPDX-License-Identifier: MPL-2.0
// `compose env`. No message contains a value.
#include "cli/features/compose/commands.h"

#include <unistd.h>

#include "cli/common/secret_input.h"
#include "cli/features/compose/project/checkout_guard.h"
#include "cli/features/compose/project/stored_env.h"
#include "cli/features/compose/stack.h"
#include "core/base/text/utf8.h"
#include "core/features/compose/read/env_file.h"
#include "core/features/compose/stored_env.h"

namespace cli::compose {
namespace {

using core::model::Items;

struct EnvPlace {
  std::string project, path;
};

// The files need not be complete: the value that they require may be the one that is being set.
core::Result<std::string> env_project(const Call& call) {
  TRY(auto options, read_options(call));
  const auto demand =
      options.name.empty()
          ? core::compose::stored_demand(options, project::LocalFiles())
          : core::Result<core::compose::StoredDemand>(core::compose::StoredDemand{options.name});
  const auto name = demand.ok() ? demand->project : call.context.env("COMPOSE_PROJECT_NAME");
  if (!demand.ok() && (demand.error().code != core::Errc::not_found || name.empty())) return demand.error();
  TRY(core::compose::check_project_name(name));
  return name;
}

core::Result<EnvPlace> env_place(const Call& call) {
  TRY(const auto name, env_project(call));
  return EnvPlace{name, call.has("previews") ? core::compose::preview_env_variable(name)
                                             : core::compose::env_variable(name)};
}

// Also refuses the files of another project of the same name, if they and the job can be read.
core::Result<EnvPlace> own_env_place(const Call& call) {
  TRY(auto place, env_place(call));
  if (call.has("project-name")) return place;
  if (const auto stack = find_stack(call); stack.ok() && stack->files)
    TRY(project::check_checkout(call, *stack->files, stack->job));
  return place;
}

core::Status check_env_name(const std::string& name) {
  if (core::compose::is_compose_setting(name))
    return core::invalid(plain_word(name) +
                         " cannot be stored: COMPOSE_* variables choose the project; set it in the shell or "
                         "in .env");
  if (!core::compose::is_env_name(name))
    return core::invalid("invalid name " + core::quoted(name) + ": use letters, digits and _ . - [ ]");
  return core::ok_status();
}

core::Status check_env_item(const std::string& name, const std::string& value) {
  TRY(check_env_name(name));
  if (value.find('\0') != value.npos || core::utf8::find_invalid(value) != value.npos)
    return core::invalid("the value of " + name + " is not UTF-8 text; encode it, for example with base64");
  return core::ok_status();
}

// Applies `edit` to the stored values, and again if somebody else has written first. Returns whether they
// have changed.
core::Result<bool> edit_env(const Call& call, const EnvPlace& place,
                            const std::function<core::Status(Items&)>& edit) {
  constexpr auto kFailing = "Error storing the project's values";
  // Each lost attempt is another writer's success.
  constexpr int kTries = 50;
  for (int tries = 0; tries < kTries; ++tries) {
    TRY(const auto stored, project::exact_variable(call, place.path));
    auto items = stored.items;
    TRY(edit(items));
    if (items == stored.items) return false;
    if (stored.lock) return core::invalid("the variable " + place.path + " is locked; nothing was changed");
    if (const auto fits = core::model::check_variable_items(items); !items.empty() && !fits.ok())
      return core::within(kFailing, fits.error());
    auto reply = call.api.change("/v1/var/" + place.path,
                                 items.empty() ? "" : "{\"Items\":" + core::to_json(items) + "}",
                                 {{"cas", core::to_string(stored.modify_index)}});
    if (!reply.ok()) return core::within(kFailing, std::move(reply).error());
    if (!reply->conflict) return true;
  }
  return core::Error{core::Errc::conflict, "Others keep changing the project's values. Try again."};
}

void report_env_change(const Call& call, const EnvPlace& place, const std::string& verb, std::size_t count) {
  call.say(verb + " " + std::to_string(count) + (call.has("previews") ? " preview" : "") +
           (count == 1 ? " value" : " values") + " of project " + core::quoted(place.project) + ".");
  call.say(call.has("previews")
               ? "This takes effect at the next deployment of each preview."
               : "This takes effect at the next deployment: 'nomad compose up', or 'nomad git deploy " +
                     place.project + "' if the project follows a repository.");
}

core::Result<int> store_env(const Call& call, const EnvPlace& place, const Items& given) {
  for (const auto& [name, value] : given) TRY(check_env_item(name, value));
  const auto assign = [&](Items& items) {
    for (const auto& [name, value] : given) items[name] = value;
    return core::ok_status();
  };
  TRY(const bool changed, edit_env(call, place, assign));
  if (changed)
    report_env_change(call, place, "Stored", given.size());
  else
    call.say("Project " + core::quoted(place.project) + " has these values already.");
  return 0;
}

// No input is an error: a failed command before the pipe must not erase a password.
core::Result<std::string> env_value_from_input(const Call& call, const std::string& name) {
  TRY(check_env_name(name));
  std::string value;
  if (::isatty(STDIN_FILENO) != 0) {
    value = ask_secret(call.context.ui, "Value of " + name + ": ");
  } else {
    TRY(value, read_file("-"));
    if (value.ends_with('\n')) value.resize(value.size() - (value.ends_with("\r\n") ? 2 : 1));
  }
  if (value.empty()) return core::invalid("no value was given; write " + name + "= for an empty one");
  return value;
}

core::Result<int> env_set(Call& call) {
  Items given;
  for (const auto& word : call.words) {
    const auto equals = word.find('=');
    if (equals != word.npos)
      given[word.substr(0, equals)] = word.substr(equals + 1);
    else if (call.words.size() > 1)
      return call.misused("Write NAME=VALUE, or a single NAME to read its value from the standard input");
  }
  TRY(const auto place, own_env_place(call));
  if (given.empty()) {
    TRY(given[call.word(0)], env_value_from_input(call, call.word(0)));
  }
  return store_env(call, place, given);
}

core::Result<int> env_unset(Call& call) {
  const Names names(call.words.begin(), call.words.end());
  for (const auto& name : names)
    if (name.find('=') != name.npos) return call.misused("Write only the names, without values");
  TRY(const auto place, own_env_place(call));
  const auto erase = [&](Items& items) -> core::Status {
    for (const auto& name : names)
      if (items.erase(name) == 0)
        return core::invalid("project " + core::quoted(place.project) + " has no " +
                             (call.has("previews") ? "preview" : "stored") + " value " + core::quoted(name) +
                             "; nothing was changed");
    return core::ok_status();
  };
  TRY(edit_env(call, place, erase));
  report_env_change(call, place, "Removed", names.size());
  return 0;
}

core::Result<int> env_list(Call& call) {
  TRY(const auto place, env_place(call));
  TRY(const auto stored, project::exact_variable(call, place.path));
  std::string text;
  for (const auto& [name, value] : stored.items)
    text += (call.has("reveal") ? core::compose::env_line(plain_word(name), value) : plain_word(name)) + "\n";
  call.context.ui.raw(text);
  if (text.empty() && call.on_terminal())
    call.err("Project " + core::quoted(place.project) + " has no such values.");
  return 0;
}

core::Result<int> env_import(Call& call) {
  TRY(const auto place, own_env_place(call));
  TRY(const auto text, read_file(call.word(0)));
  TRY(const auto process, project::process_options());
  core::compose::Variables shell, found;
  for (const auto& [name, value] : process.environment) shell[name] = {value};
  const auto file = call.word(0) == "-" ? "stdin" : call.word(0);
  core::compose::Reading reading;
  TRY(core::compose::parse_env_file({text, file}, core::compose::lookup_in(shell), found, reading));
  Items given;
  for (const auto& [name, variable] : found) {
    if (core::compose::is_compose_setting(name)) {
      reading.warnings.push_back(file + ": " + name + " is skipped: COMPOSE_* variables cannot be stored");
      continue;
    }
    if (const auto valid = check_env_item(name, variable.value); !valid.ok())
      return core::within(file, valid.error());
    given[name] = variable.value;
  }
  if (given.empty()) return core::invalid(file + " has no value that can be stored");
  print_warnings(call, reading.warnings);
  return store_env(call, place, given);
}

std::vector<Flag> env_flags(std::vector<Flag> own = {}) {
  own.push_back(flag("previews", "The values for previews of branches, which never get the others."));
  return with_project_flags(std::move(own));
}

}  // namespace

Commands env_commands() {
  return {{{"compose env set",
            "Stores values of a Compose project in the cluster",
            {"name=value..."},
            env_flags(),
            "The next deployment uses them like lines of .env, where neither the shell nor .env has a value. "
            "A single name without a value takes it from the standard input, without the last line feed. On "
            "a terminal, the command asks for it without echo."},
           env_set},
          {{"compose env unset", "Removes stored values of a Compose project", {"name..."}, env_flags()},
           env_unset},
          {{"compose env list",
            "Lists the names of the stored values of a Compose project",
            {},
            env_flags({flag("reveal", "Also print the values, in the form of .env.")})},
           env_list},
          {{"compose env import",
            "Stores the values of a .env file in the cluster",
            {"path"},
            env_flags(),
            "Reads the file, or the standard input for -, as 'compose up' reads .env. Other stored values "
            "stay. COMPOSE_* variables are skipped."},
           env_import}};
}

}  // namespace cli::compose

// SPDX-License-Identifier: MPL-2.0
// `context list`, `use`, `set` and `delete`.

#include "cli/call.h"
#include "cli/contexts.h"
#include "core/base/text/ascii.h"
#include "core/base/text/join.h"
#include "core/model/access/members.h"
#include "net/tls/certificates.h"

namespace cli::enroll {
namespace {

core::Error no_context(const std::string& name) {
  return {core::Errc::not_found,
          "No context is called " + core::quoted(name) + "; `nomad context list` shows them"};
}

void warn_of_variables(const Call& call) {
  for (const char* name : {"NOMAD_ADDR", "NOMAD_TOKEN", "NOMAD_CONTEXT"})
    if (!call.context.env(name).empty())
      call.err(std::string("Warning: $") + name + " is set, and overrides the context");
}

core::Result<int> list_contexts(Call& call) {
  TRY(const auto contexts, read_contexts(contexts_path(call.context)));
  std::vector<Row> rows{{"Name", "Current", "Address", "Namespace", "Token", "Fallbacks"}};
  for (const auto& [name, context] : contexts.all)
    rows.push_back({name, name == contexts.current ? "true" : "false", context.address, context.ns,
                    context.token.empty()     ? ""
                    : call.has("show-tokens") ? context.token
                                              : "stored",
                    core::join(context.fallbacks, ",")});
  call.out(contexts.all.empty() ? "No contexts" : call.table(std::move(rows)));
  return 0;
}

core::Result<int> use_context(Call& call) {
  const auto path = contexts_path(call.context);
  TRY(auto contexts, read_contexts(path));
  if (!call.words.empty() && !contexts.all.contains(call.word(0))) return no_context(call.word(0));
  contexts.current = call.word(0);
  TRY(write_contexts(path, contexts));
  call.out(call.words.empty() ? "No context is in use"
                              : "Commands now ask " + contexts.all[contexts.current].address);
  warn_of_variables(call);
  return 0;
}

core::Result<int> set_context(Call& call) {
  const auto path = contexts_path(call.context);
  TRY(auto contexts, read_contexts(path));
  const auto name = call.words.empty() ? contexts.current : call.word(0);
  if (name.empty()) return call.misused("No context is in use: give a context name as the argument");
  TRY(core::model::check_member_name(name));
  auto& context = contexts.all[name];
  if (call.has("address")) {
    const auto given = call.text("address");
    const auto addresses = core::ascii::split(given, ',');
    if (std::ranges::count(addresses, std::string_view()) > 0)
      return call.misused("-address has an empty address");
    context.address = addresses.front();
    context.fallbacks = {addresses.begin() + 1, addresses.end()};
    context.follows_members = false;
  }
  if (call.has("tls-server-name")) context.tls_server_name = call.text("tls-server-name");
  if (call.has("namespace")) context.ns = call.text("namespace");
  if (call.has("region")) context.region = call.text("region");
  if (call.has("token"))
    context.token = core::ascii::trim(call.text("token") == "-" ? call.context.ui.ask("").value_or("")
                                                                : call.text("token"));
  if (call.has("ca-cert")) {
    TRY(context.authority, net::tls::read_pem(call.text("ca-cert")));
    if (const auto read = net::tls::read_certificate(context.authority); !read.ok())
      return core::within(call.text("ca-cert"), read.error());
  }
  if (context.address.empty()) return call.misused("A new context needs -address");
  for (const auto& address : context.addresses())
    TRY(Api::direct(address, "", {.ca_pem = context.authority}));
  if (contexts.current.empty()) contexts.current = name;
  TRY(write_contexts(path, contexts));
  call.out("Stored context " + name);
  return 0;
}

core::Result<int> delete_context(Call& call) {
  const auto path = contexts_path(call.context);
  TRY(auto contexts, read_contexts(path));
  if (contexts.all.erase(call.word(0)) == 0) return no_context(call.word(0));
  if (contexts.current == call.word(0)) contexts.current.clear();
  TRY(write_contexts(path, contexts));
  call.out("Deleted context " + call.word(0));
  return 0;
}

}  // namespace
}  // namespace cli::enroll

namespace cli {

Commands context_commands() {
  return {{{"context delete",
            "Deletes a context (a stored cluster address and token)",
            {"name"},
            {},
            {},
            {},
            {},
            Asks::no_agent},
           enroll::delete_context},
          {{"context list",
            "Lists the contexts (stored cluster addresses and tokens)",
            {},
            {flag("show-tokens", "Print the tokens too.")},
            {},
            {},
            {},
            Asks::no_agent},
           enroll::list_contexts},
          {{"context set",
            "Creates or updates a context",
            {"[name]"},
            {option("address", "url",
                    "The agent's address, or several with commas. Commands use the first that accepts a "
                    "connection."),
             option("tls-server-name", "name",
                    "The name in the agents' certificates, if it differs from their addresses."),
             option("ca-cert", "file", "The CA certificate that verifies the agent."),
             option("token", "secret", "The ACL token; \"-\" reads it from standard input."),
             option("namespace", "name", "The namespace to work in."),
             option("region", "name", "The region that handles requests.")},
            "Creates or updates a context: a stored agent address with its token and defaults. Contexts are "
            "kept in ~/.config/nomad/contexts.json. Flags and NOMAD_ variables override a context. "
            "A context's token is sent only to the context's addresses.",
            {},
            {},
            Asks::no_agent},
           enroll::set_context},
          {{"context use",
            "Selects the context that commands use",
            {"[name]"},
            {},
            "Selects the context that later commands use. Without a name, selects no context, so that "
            "commands use the local agent. $NOMAD_CONTEXT chooses the context "
            "for one command.",
            {},
            {},
            Asks::no_agent},
           enroll::use_context}};
}

}  // namespace cli

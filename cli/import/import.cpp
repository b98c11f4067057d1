// SPDX-License-Identifier: MPL-2.0
// `operator import`.

#include <algorithm>
#include <array>
#include <format>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/import/importer.h"
#include "cli/text/plain_text.h"
#include "core/base/text/ascii.h"
#include "core/base/text/join.h"

namespace cli::takeover {
namespace {

std::string one_line(const std::string& text) {
  return plain_word(core::join(core::ascii::fields(text), " "));
}

// Returns whether the files would be refused.
bool print_configuration(const Call& call) {
  const auto notes = agent::check_configuration(call.all("config"));
  if (!notes.ok()) {
    call.out("\nAn agent would refuse the configuration:\n" + notes.error().detail);
    return true;
  }
  call.out(notes->empty() ? "\nAn agent would take the configuration as it is."
                          : "\nAn agent would take the configuration, but:");
  for (const auto& note : *notes) call.say("* " + note);
  return false;
}

// Returns whether something was refused.
bool print_items(const Call& call, const Importer& importer) {
  const std::array<std::string, 6> words{importer.dry() ? "to carry" : "carried",
                                         importer.dry() ? "to update" : "updated",
                                         "same",
                                         "left out",
                                         "waits",
                                         "refused"};
  std::array<std::size_t, 6> counts{};
  std::vector<Row> rows{{"Kind", "Name", "Outcome", "Note"}};
  for (const auto& item : importer.items()) {
    const auto outcome = static_cast<std::size_t>(item.outcome);
    ++counts[outcome];
    if (item.outcome != Outcome::same || call.has("verbose"))
      rows.push_back({item.kind, one_line(item.name), words[outcome], one_line(item.note)});
  }
  std::vector<std::string> sums;
  for (std::size_t i = 0; i < words.size(); ++i) sums.push_back(std::format("{} {}", counts[i], words[i]));
  if (rows.size() > 1) call.out(call.table(std::move(rows), {}, "") + "\n");
  call.out(core::join(sums, ", "));
  return counts.back() != 0;
}

core::Result<Api> source_api(const Call& call) {
  net::tls::ClientOptions tls{.ca_file = call.text("from-ca-cert"),
                              .cert_file = call.text("from-client-cert"),
                              .key_file = call.text("from-client-key")};
  if (call.has("from-tls-server-name")) tls.names = {call.text("from-tls-server-name")};
  TRY(auto api,
      Api::direct(call.text("from"),
                  call.has("from-token") ? call.text("from-token") : call.context.env("NOMAD_FROM_TOKEN"),
                  std::move(tls)));
  // With a lesser token, lists would be silently incomplete.
  const auto tokens = api.get("/v1/acl/tokens", {{"per_page", "1"}});
  if (tokens.ok() || tokens.error().detail.ends_with("(ACL support disabled)")) return api;
  return core::within(tokens.error().code == core::Errc::unavailable
                          ? "Error reading the source"
                          : "The source needs a management token, in -from-token or $NOMAD_FROM_TOKEN",
                      tokens.error());
}

core::Result<int> import_cluster(Call& call) {
  if (!call.has("from")) return call.misused("-from must be the address of an agent of the source cluster");
  if (call.text("from") == call.api.address())
    return call.misused("-from names the target cluster: the source must be another cluster");
  if (call.has("overlap") && !call.has("start")) return call.misused("-overlap needs -start");
  TRY(auto source, source_api(call));
  auto target = call.api;
  target.use_namespace("");
  Importer importer(std::move(source), std::move(target), call.has("plan"));
  const auto carry_all = [&]() -> core::Status {
    TRY(import_settings(importer));
    TRY(import_volumes(importer));
    return import_jobs(importer, {call.api.name_space(), call.all("start"), call.has("overlap")});
  };
  const auto imported = carry_all();
  bool refused = print_items(call, importer);
  if (!imported.ok()) return core::within("The import is incomplete, and can be repeated", imported.error());
  if (call.has("config")) refused = print_configuration(call) || refused;
  return refused ? 2 : 0;
}

}  // namespace
}  // namespace cli::takeover

namespace cli {

Commands operator_import_commands() {
  return {{{"operator import",
            "Imports the objects of a running Nomad cluster",
            {},
            {option("from", "url", "The address of an agent of the source cluster."),
             option("from-token", "secret",
                    "A management token of the source cluster. Default: $NOMAD_FROM_TOKEN."),
             option("from-ca-cert", "file", "The CA certificate that verifies the source agent."),
             option("from-client-cert", "file", "The client certificate for the source agent."),
             option("from-client-key", "file", "The private key of the client certificate."),
             option("from-tls-server-name", "name", "The name in the source agent's certificate."),
             flag("plan", "Write nothing: list what would happen."),
             option("config", "path",
                    "Also report the settings in this configuration that an agent would refuse or ignore; "
                    "may be repeated."),
             option("start", "job", "Start this job of -namespace in the target cluster; may be repeated."),
             flag("overlap", "Start the job even if it still runs in the source."),
             flag("verbose", "List unchanged objects too.")},
            "Imports the objects of another running Nomad cluster. Reads namespaces, node pools, policies, "
            "roles, tokens, auth methods, binding rules, variables, "
            "scheduler settings, volumes and jobs, and writes those that differ in the target cluster. The "
            "import changes nothing in the source, deletes nothing in the target, and can be repeated. Jobs "
            "are imported stopped. Finished batch jobs are not imported.\n\nThe exit code is 2 if an object "
            "or setting was refused."},
           takeover::import_cluster}};
}

}  // namespace cli

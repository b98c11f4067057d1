// SPDX-License-Identifier: MPL-2.0
// The keys that encrypt variables and sign workload identities.
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"

namespace cli {
namespace {

struct RootKeyLine {
  std::string id, state;
  core::WallTime create_time, publish_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("KeyID", &RootKeyLine::id);
    visit("State", &RootKeyLine::state);
    visit("CreateTime", &RootKeyLine::create_time);
    visit("PublishTime", &RootKeyLine::publish_time);
  }
};
struct Rotated {
  RootKeyLine key;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Key", &Rotated::key);
  }
};

void show_keys(const Call& call, const std::vector<RootKeyLine>& keys) {
  std::vector<Row> rows{{"Key", "State", "Create Time", "Publish Time"}};
  for (const auto& key : keys)
    rows.push_back(
        {call.id(key.id), key.state, absolute_time(key.create_time), absolute_time(key.publish_time)});
  call.out(call.table(std::move(rows)));
}

core::Result<int> list_root_keys(Call& call) {
  TRY(const auto keys, call.read<std::vector<RootKeyLine>>("error", "/v1/operator/keyring/keys"));
  if (keys.empty())
    return call.out("There is no root key yet: the first variable or identity creates one."), 0;
  show_keys(call, keys);
  return 0;
}

core::Result<int> rotate_root_keys(Call& call) {
  const int ways = (call.has("full") ? 1 : 0) + (call.has("now") ? 1 : 0) + (call.has("prepublish") ? 1 : 0);
  if (ways != 1) return call.misused("One of -now, -prepublish and -full is needed");
  Api::Parameters parameters;
  if (call.has("full")) parameters.emplace_back("full", "true");
  if (call.has("prepublish")) {
    const auto wait = core::parse_duration(call.text("prepublish"));
    if (!wait.ok() || *wait <= core::Duration::zero())
      return core::invalid("-prepublish must be a duration, as in 24h");
    parameters.emplace_back("publish_time", std::to_string((call.context.now() + *wait).ns));
  }
  TRY(const auto reply, call.put("error", "/v1/operator/keyring/rotate", "", std::move(parameters)));
  TRY(const auto rotated, call.shown<Rotated>("error", reply.body.root()));
  show_keys(call, {rotated.key});
  return 0;
}

core::Result<int> remove_root_key(Call& call) {
  Api::Parameters parameters;
  if (call.has("force")) parameters.emplace_back("force", "true");
  const auto removed =
      call.api.remove("/v1/operator/keyring/key/" + path_id(call.word(0)), std::move(parameters));
  if (!removed.ok()) return core::within("error", removed.error());
  call.out("Removed encryption key " + call.word(0));
  return 0;
}

}  // namespace

Commands root_keyring_commands() {
  return {
      {{"operator root keyring list",
        "Lists the keys that encrypt variables",
        {},
        {kVerbose},
        "Lists the root keys: they encrypt variables and sign the identities of tasks."},
       list_root_keys},
      {{"operator root keyring rotate",
        "Creates a new root key",
        {},
        {flag("now", "Use the new key at once."),
         option("prepublish", "duration",
                "Publish the new key now, and use it after this duration. Verifiers of identities can fetch "
                "it meanwhile."),
         flag("full", "Use the new key at once, and re-encrypt all variables with it."), kVerbose},
        "Creates a new root key, as servers do every 30 days. Data encrypted with older keys stays "
        "readable."},
       rotate_root_keys},
      {{"operator root keyring remove",
        "Removes a root key",
        {"key"},
        {flag("force", "Remove the key even if variables are encrypted with it. These variables are lost.")}},
       remove_root_key}};
}

}  // namespace cli

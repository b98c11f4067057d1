// SPDX-License-Identifier: MPL-2.0
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "net/secure/credentials.h"

namespace cli {
namespace {

constexpr auto kFailing = "error";

struct Installed {
  std::map<std::string, std::int64_t> keys;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Keys", &Installed::keys);
  }
};

core::Result<int> print_gossip_keys(const Call& call) {
  call.out("Gathering installed encryption keys...");
  TRY(const auto installed, call.read<Installed>(kFailing, "/v1/agent/keyring/list"));
  std::vector<Row> rows{{"Key"}};
  for (const auto& [key, servers] : installed.keys) rows.push_back({key});
  call.out(call.table(rows));
  return 0;
}

core::Result<int> change(const Call& call, const std::string& action, const std::string& key) {
  core::json::Writer w;
  w.begin_object();
  w.key("Key");
  w.string(key);
  w.end_object();
  TRY(call.put(kFailing, "/v1/agent/keyring/" + action, w.take()));
  return 0;
}

core::Result<int> keygen(Call& call) {
  if (!call.has("clients-of")) return call.out(net::secure::generate_key()), 0;
  const auto key = net::secure::parse_key(call.text("clients-of"));
  if (!key.ok()) return core::within("Invalid encryption key", key.error());
  call.out(format_key(net::secure::client_key_of(*key)));
  return 0;
}

core::Result<int> keyring(Call& call) {
  constexpr std::pair<const char*, const char*> kActions[] = {
      {"install", "Installing new gossip encryption key..."},
      {"use", "Changing primary gossip encryption key..."},
      {"remove", "Removing gossip encryption key..."}};
  const auto given = std::count_if(std::begin(kActions), std::end(kActions),
                                   [&](const auto& action) { return call.has(action.first); }) +
                     (call.has("list") ? 1 : 0);
  if (given == 0)
    return call.misused("No actionable argument was passed: give -list, -install, -use or -remove");
  if (given > 1)
    return call.misused("Only a single action is allowed: give one of -list, -install, -use and -remove");
  for (const auto& [action, doing] : kActions) {
    if (!call.has(action)) continue;
    call.out(doing);
    return change(call, action, call.text(action));
  }
  return print_gossip_keys(call);
}

// The commands of newer releases take the key as a word.
core::Result<int> change_by_word(Call& call) {
  return change(call, std::string(call.spec.name.substr(call.spec.name.rfind(' ') + 1)), call.word(0));
}

core::Result<int> list_gossip_keys(Call& call) { return print_gossip_keys(call); }

}  // namespace

Commands operator_keyring_commands() {
  return {
      {{"operator keygen",
        "Generates a gossip encryption key",
        {},
        {option("clients-of", "key",
                "Print the clients' rpc_key that is derived from this cluster key, instead of a new key.")},
        "Prints a new cluster key: 32 random bytes in base64, for the servers' encrypt setting or for "
        "'operator "
        "keyring -install'.",
        {},
        {"keygen", "operator gossip keyring generate"},
        Asks::no_agent},
       keygen},
      {{"operator keyring",
        "Shows or changes the gossip encryption keys",
        {},
        {flag("list", "Show the keys that are installed."),
         option("install", "key", "Also accept messages that are encrypted with this key."),
         option("use", "key", "Encrypt with this key from now on; it must be installed."),
         option("remove", "key", "Remove this key; refused while it is in use.")},
        "Shows or changes the cluster keys of all servers, those of other regions too. A change is made on "
        "all servers or on none. To change the key: -install the new key, give clients their new rpc_key, "
        "-use the new key, and -remove the old key.",
        {},
        {"keyring"}},
       keyring},
      {{"operator gossip keyring install",
        "Installs an additional gossip key",
        {"key"},
        {},
        "Installs an additional gossip key on all servers, like 'nomad operator keyring -install'."},
       change_by_word},
      {{"operator gossip keyring list", "Lists the gossip keys", {}, {}}, list_gossip_keys},
      {{"operator gossip keyring remove",
        "Removes a gossip key",
        {"key"},
        {},
        "Removes a gossip key from all servers, like 'nomad operator keyring -remove'."},
       change_by_word},
      {{"operator gossip keyring use",
        "Changes the primary gossip key",
        {"key"},
        {},
        "Makes an installed gossip key the primary key, like 'nomad operator keyring -use'."},
       change_by_word}};
}

}  // namespace cli

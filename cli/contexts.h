// SPDX-License-Identifier: MPL-2.0
// The clusters that a user has stored: address, CA certificate and token of each, and which one commands ask.
// The file is nomad/contexts.json in $XDG_CONFIG_HOME or ~/.config.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/command.h"
#include "core/base/fields.h"

namespace cli {

struct StoredContext {
  std::string address, authority, token, ns, region;
  std::vector<std::string> fallbacks = {};  // tried in turn if `address` accepts no connection
  std::string tls_server_name = {};
  bool follows_members = false;  // the addresses come from the cluster's list of its servers

  std::vector<std::string> addresses() const {
    auto out = fallbacks;
    out.insert(out.begin(), address);
    return out;
  }
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Address", &StoredContext::address);
    visit("Authority", &StoredContext::authority);
    visit("Token", &StoredContext::token);
    visit("Namespace", &StoredContext::ns);
    visit("Region", &StoredContext::region);
    visit("Fallbacks", &StoredContext::fallbacks);
    visit("TLSServerName", &StoredContext::tls_server_name);
    visit("FollowsMembers", &StoredContext::follows_members);
  }
};

struct StoredContexts {
  std::string current;  // empty: none
  std::map<std::string, StoredContext> all;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Current", &StoredContexts::current);
    visit("Contexts", &StoredContexts::all);
  }
};

inline constexpr const char* kContextsInHome = "/.config/nomad/contexts.json";
// Empty if the user has no home.
std::string contexts_path(const Context& context);
// A file that is missing, or belongs to another user, has no contexts.
core::Result<StoredContexts> read_contexts(const std::string& path);
// Only the owner can read the file.
core::Status write_contexts(const std::string& path, const StoredContexts& contexts);
// Returns the context that $NOMAD_CONTEXT names, or else the current one.
using NamedContext = std::pair<std::string, StoredContext>;
core::Result<std::optional<NamedContext>> chosen_context(const Context& context);

// Replaces a file or makes it, durably and with this mode whatever the umask.
core::Status write_whole(const std::string& path, std::string_view text, mode_t mode);

}  // namespace cli

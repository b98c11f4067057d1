// SPDX-License-Identifier: MPL-2.0
#include <array>
#include <string>

#include "cli/call.h"
#include "cli/commands.h"
#include "cli/common/web_page.h"

namespace cli {
namespace {

struct PagePlace {
  const Kind& kind;
  std::string_view path;
};
constexpr std::array kPages{PagePlace{kJobs, "jobs/"}, PagePlace{kAllocs, "allocations/"},
                            PagePlace{kNodes, "clients/"}};

struct InNamespace {
  std::string ns;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &InNamespace::ns);
  }
};

// The path of the page about the object that the user named: the first kind that has it.
core::Result<std::string> page_of(const Call& call, const std::string& typed) {
  for (const auto& [kind, path] : kPages) {
    const auto id = resolve(call.api, kind, typed);
    // Servers refuse to look for an allocation by words that begin no id.
    if (!id.ok() && id.error().code != core::Errc::not_found && kind.path != kAllocs.path) return id.error();
    if (!id.ok()) continue;
    const auto found = call.api.get(std::string(kind.one) + path_id(*id));
    if (!found.ok()) continue;
    const auto page = std::string(path) + path_id(*id);
    if (kind.path != kJobs.path) return page;
    TRY(const auto job, call.shown<InNamespace>("Error reading job", found->body.root()));
    return job_page(*id, job.ns);
  }
  return core::Error{core::Errc::not_found,
                     "No job, allocation or node with prefix or id \"" + typed + "\" found"};
}

struct OneTime {
  std::string secret;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("OneTimeSecretID", &OneTime::secret);
  }
};
struct OneTimeAnswer {
  OneTime token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("OneTimeToken", &OneTimeAnswer::token);
  }
};

core::Result<int> open_ui(Call& call) {
  std::string page;
  if (!call.words.empty()) {
    TRY(page, page_of(call, call.word(0)));
  }
  TRY(const auto address, page_address(call.api, page));
  std::string with_token = address;
  // A printed link gets no secret that the user has not stored or asked for.
  const bool by_default = call.has("show-url") ? call.api.token_is_stored() : call.api.has_token();
  if (call.given("authenticate") ? call.has("authenticate") : by_default) {
    constexpr auto kFailing = "Error creating a one-time token";
    const auto reply = call.put(kFailing, "/v1/acl/token/onetime", "");
    const auto made = reply.ok() ? call.shown<OneTimeAnswer>(kFailing, reply->body.root()) : reply.error();
    if (!made.ok() && call.has("authenticate")) return made.error();
    if (made.ok()) with_token += "?ott=" + made->token.secret;
  }
  if (call.has("show-url")) return call.out(with_token), 0;
  call.out("Opening URL \"" + address + "\"" + (with_token != address ? " with a one-time token" : ""));
  TRY(open_browser(with_token));
  return 0;
}

}  // namespace

Commands ui_commands() {
  return {{{"ui",
            "Opens the web pages in a browser",
            {"[id]"},
            {flag("show-url", "Print the address and open nothing."),
             flag("authenticate",
                  "Sign in with the token in use. This is the default; with -show-url, it is the default "
                  "only for a context's token. The link is valid for 10 minutes.")},
            "Opens the agent's web pages with xdg-open. An ID or ID prefix of a job, an allocation or a node "
            "opens that object's page."},
           open_ui}};
}

}  // namespace cli

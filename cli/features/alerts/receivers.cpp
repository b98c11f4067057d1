// SPDX-License-Identifier: MPL-2.0
// `alert add` and `alert remove`: the receivers that the cluster stores.
#include "cli/call.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "cli/common/secret_input.h"
#include "core/base/text/ascii.h"
#include "core/features/alerts/receiver.h"

namespace cli {
namespace {

// The value of a flag, or what "@FILE" or "-" stands for. An empty one must not pass for a flag left out.
core::Result<std::string> secret_of_flag(const Call& call, const std::string& flag) {
  auto value = call.text(flag);
  if (value == "-") {
    value = ask_secret(call.context.ui, flag + ":");
  } else if (value.starts_with('@')) {
    TRY(value, read_file(value.substr(1)));
  }
  value.erase(value.find_last_not_of("\r\n") + 1);
  if (value.empty() && call.has(flag)) return call.misused("-" + flag + " is empty");
  return value;
}

std::vector<std::string> listed_in_flag(const Call& call, std::string_view flag) {
  std::vector<std::string> out;
  for (const auto& value : call.all(flag))
    for (const auto one : core::ascii::split(value, ',')) out.emplace_back(core::ascii::trim(one));
  return out;
}

core::Result<int> add_receiver(Call& call) {
  core::health::ReceiverRequest request;
  TRY(request.webhook, secret_of_flag(call, "webhook"));
  TRY(request.authorization, secret_of_flag(call, "authorization"));
  TRY(request.password, secret_of_flag(call, "password"));
  TRY(request.heartbeat, secret_of_flag(call, "heartbeat"));
  if (call.has("ca-file")) {
    TRY(request.ca, read_file(call.text("ca-file")));
    if (request.ca.empty()) return call.misused("the file of -ca-file is empty");
  }
  request.smtp = call.text("smtp");
  request.username = call.text("username");
  request.from = call.text("from");
  request.to = listed_in_flag(call, "to");
  request.format = call.text("format");
  request.hold = call.text("hold");
  request.link = call.text("link");
  request.namespaces = listed_in_flag(call, "namespaces");
  request.kinds = listed_in_flag(call, "kinds");
  request.replace = call.has("replace");
  if (call.has("namespace"))
    return call.misused("a receiver belongs to no namespace: filter with -namespaces");
  const auto name = call.word(0);
  TRY(call.put("Error storing the receiver", "/v1/alerts/receiver/" + path_id(name), core::to_json(request)));
  call.out("Stored the receiver " + core::quoted(name) + ". Test it: nomad alert test " + name);
  return 0;
}

core::Result<int> remove_receiver(Call& call) {
  if (const auto removed = call.api.remove("/v1/alerts/receiver/" + path_id(call.word(0))); !removed.ok())
    return core::within("Error removing the receiver", removed.error());
  call.out("Removed the receiver " + core::quoted(call.word(0)));
  return 0;
}

}  // namespace

Commands receiver_commands() {
  return {
      {{.name = "alert add",
        .synopsis = "Stores a receiver of alerts: a webhook, e-mail or a heartbeat",
        .words = {"name"},
        .flags = {option("webhook", "secret", "The URL that gets the messages."),
                  option("format", "format", "Of the webhook: json (default), slack, ntfy or alertmanager."),
                  option("authorization", "secret", "The webhook's Authorization header."),
                  option("smtp", "url", "The mail server: smtp://HOST:587 or smtps://HOST:465."),
                  option("username", "name", "The login at the mail server."),
                  option("password", "secret", "Its password."),
                  option("from", "address", "The sender. Default: the username."),
                  option("to", "list", "The recipients."),
                  option("heartbeat", "secret", "The URL to call each minute while the cluster works."),
                  option("ca-file", "path", "The CA certificate that verifies the receiver."),
                  option("hold", "duration", "How long a problem must last. Default: 30s."),
                  option("kinds", "list", "Only these: job, node, server, backup, certificate."),
                  option("namespaces", "list", "Only jobs in these namespaces."),
                  option("link", "url", "The address of the web pages in messages."),
                  flag("replace", "Replace all settings of an existing receiver.")},
        .about =
            "Needs a management token. The cluster stores addresses and logins encrypted, and never shows "
            "the secrets again. Write a secret as @FILE, or as - to read a line of the standard input; "
            "several lines are read in the order of the flags below. Commas separate the items of a list.",
        .flags_may_follow = true},
       add_receiver},
      {{"alert remove", "Removes a stored receiver and its unsent messages", {"name"}, {}}, remove_receiver}};
}

}  // namespace cli

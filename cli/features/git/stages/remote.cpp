// SPDX-License-Identifier: MPL-2.0
#include "cli/features/git/stages/remote.h"

#include <filesystem>
#include <format>

#include "cli/common/job_file.h"
#include "cli/contexts.h"
#include "cli/node/local_agent.h"
#include "core/base/text/ascii.h"
#include "core/base/text/join.h"
#include "core/features/git/model/names.h"
#include "net/uv/processes/child.h"

namespace cli::git {
namespace {

// /tmp is in memory, and ends with the stage.
constexpr const char *kKeyFile = "/tmp/key", *kKnownHostsFile = "/tmp/known_hosts",
                     *kTokenFile = "/tmp/credentials";

core::Result<core::model::Items> login_items(const Api& api, const core::model::VariableKey& key) {
  const auto reply = api.get("/v1/var/" + key.path, {{"namespace", key.ns}});
  if (!reply.ok()) return core::within("Error reading the repository's login", reply.error());
  core::model::Items out;
  TRY(core::decode(reply->body.root().find("Items").value, out));
  return out;
}

std::string percent_encoded(std::string_view text) {
  std::string out;
  for (const unsigned char c : text) out += std::format("%{:02x}", c);
  return out;
}

std::string last_lines(std::string_view output) {
  constexpr std::size_t kLines = 6;
  const auto lines = core::ascii::fields(output, "\r\n");
  const auto first = lines.size() - std::min(lines.size(), kLines);
  return core::join(std::span(lines).subspan(first), " ");
}

}  // namespace

core::Result<Remote> Remote::open(const Api& api, const std::string& source, const std::string& url,
                                  const std::string& known_hosts, bool sends_token) {
  Remote out;
  out.env_ = {"PATH=/usr/local/bin:/usr/bin:/bin",
              "HOME=/tmp",
              "GIT_TERMINAL_PROMPT=0",
              "GIT_ALLOW_PROTOCOL=ssh:https:http:git",
              "GIT_HTTP_LOW_SPEED_LIMIT=1",
              "GIT_HTTP_LOW_SPEED_TIME=60"};
  TRY(write_whole(kKnownHostsFile, known_hosts, 0600));
  TRY(const auto transport, core::git::transport_of(url));
  if (transport == core::git::Transport::ssh) {
    TRY(auto items, login_items(api, core::git::key_variable(source)));
    TRY(write_whole(kKeyFile, items["key"], 0600));
    out.env_.push_back(
        std::format("GIT_SSH_COMMAND=ssh -F /dev/null -i {} -o IdentitiesOnly=yes -o BatchMode=yes -o "
                    "UserKnownHostsFile={} "
                    "-o StrictHostKeyChecking={} -o UpdateHostKeys=no -o CheckHostIP=no -o LogLevel=ERROR -o "
                    "ConnectTimeout=20 "
                    "-o ServerAliveInterval=20",
                    kKeyFile, kKnownHostsFile, known_hosts.empty() ? "accept-new" : "yes"));
  } else if (sends_token) {
    // git gives a stored login only to the host that it is stored for, and so not after a redirect to
    // another.
    TRY(auto items, login_items(api, core::git::token_variable(source)));
    const auto rest = url.substr(url.find("//") + 2);
    TRY(write_whole(kTokenFile,
                    std::format("https://{}:{}@{}\n", percent_encoded(items["username"]),
                                percent_encoded(items["token"]), rest.substr(0, rest.find('/'))),
                    0600));
    out.env_.insert(out.env_.end(), {"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=credential.helper",
                                     std::string("GIT_CONFIG_VALUE_0=store --file ") + kTokenFile});
  }
  return out;
}

core::Result<std::string> Remote::git(const std::string& folder, std::vector<std::string> words,
                                      std::optional<core::Duration> patience) const {
  using net::uv::Child;
  words.insert(words.begin(), {"git", "-C", folder, "-c", "gc.autoDetach=false"});
  TRY(auto git,
      Child::start(
          {std::move(words), env_, {Child::kNull, Child::kOutput, Child::kOutput}, Child::Own::group}));
  auto output = git.read_all(patience);
  if (!output.ok()) return core::Error{core::Errc::timeout, "git gets no answer"};
  if (git.wait().ok()) return output;
  return core::Error{core::Errc::io, output->empty() ? "git has failed" : last_lines(*output)};
}

std::string Remote::known_hosts() const {
  auto text = read_file(kKnownHostsFile);
  return text.ok() ? std::move(*text) : "";
}

core::Status empty_folder(const std::string& folder) {
  std::error_code failed;
  for (const auto& entry : entries_of_folder(folder))
    if (std::filesystem::remove_all(entry, failed); failed)
      return core::Error{core::Errc::io, "Cannot delete " + entry.string() + ": " + failed.message()};
  return core::ok_status();
}

}  // namespace cli::git

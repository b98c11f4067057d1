// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/git.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <vector>

#include "agent/client/artifacts/authorities.h"
#include "agent/client/artifacts/http.h"
#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"
#include "core/base/text/base64.h"
#include "core/base/text/url_login.h"
#include "net/uv/processes/child.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;

// Messages of git after which a retry cannot succeed.
constexpr std::array<std::string_view, 9> kFinal = {"not found",
                                                    "does not exist",
                                                    "invalid reference",
                                                    "Authentication failed",
                                                    "Permission denied",
                                                    "could not read Username",
                                                    "Remote branch",
                                                    "not a git repository",
                                                    "not appear to be a git repository"};

// Finds the line with the reason: the last one with such a prefix, or else the last line.
std::string reason(std::string_view text) {
  std::string last, why;
  while (!text.empty()) {
    const auto line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.empty()) continue;
    last = line;
    if (line.starts_with("fatal: ") || line.starts_with("error: ")) why = line.substr(7);
  }
  return why.empty() ? last : why;
}

// Git would take the first "@" for the end of the login.
std::string encoded(std::string text) {
  for (auto at = text.find('@'); at != std::string::npos; at = text.find('@', at)) text.replace(at, 1, "%40");
  return text;
}

class Git {
 public:
  Git(std::string home, const std::string& url, bool insecure) : home_(std::move(home)) {
    environment_ = {"HOME=" + home_,
                    "PATH=/usr/local/bin:/usr/bin:/bin",
                    "LC_ALL=C",
                    "GIT_TERMINAL_PROMPT=0",
                    "GIT_ALLOW_PROTOCOL=http:https:ssh:git:file",
                    "GIT_HTTP_LOW_SPEED_LIMIT=1",
                    "GIT_HTTP_LOW_SPEED_TIME=60"};
    if (insecure) environment_.emplace_back("GIT_SSL_NO_VERIFY=1");
    if (const auto path = authorities(kAuthorityFile); !path.empty())
      environment_.push_back("GIT_SSL_CAINFO=" + path);
    if (const auto path = authorities(kAuthorityDirectory); !path.empty())
      environment_.push_back("GIT_SSL_CAPATH=" + path);
    for (auto& variable : proxy_variables_for_git(url)) environment_.push_back(std::move(variable));
  }

  // Allows repositories on this node that belong to other users.
  Status prepare(const std::string& key) {
    TRY(write(".gitconfig", "[safe]\n\tdirectory = *\n"));
    std::string ssh = "ssh -o StrictHostKeyChecking=accept-new -o BatchMode=yes -o UserKnownHostsFile='" +
                      home_ + "/known_hosts'";
    if (!key.empty()) {
      const auto text = core::from_base64(key);
      if (!text) return Error{Errc::invalid, "sshkey is not base64"};
      TRY(write("key", *text));
      ssh += " -o IdentitiesOnly=yes -i '" + home_ + "/key'";
    }
    environment_.push_back("GIT_SSH_COMMAND=" + ssh);
    return core::ok_status();
  }

  // Returns the URL without its login: every user of the node can read the arguments of git and its helpers.
  // Git gets the login from a credential helper instead, for that host only.
  Result<std::string> take_login(const std::string& url) {
    const auto login = core::split_login(url);
    if (login.url == url) return url;
    if (!url.starts_with("http://") && !url.starts_with("https://")) {
      if (login.password.empty()) return url;  // ssh needs the user's name
      return Error{Errc::invalid,
                   "only http and https take a password in the URL; ssh takes the option sshkey"};
    }
    const auto host = login.url.substr(0, login.url.find('/', login.url.find("://") + 3));
    environment_.insert(environment_.end(),
                        {"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=credential." + host + ".helper",
                         "GIT_CONFIG_VALUE_0=store --file='" + home_ + "/login'"});
    TRY(write("login", std::string(host).insert(host.find("://") + 3,
                                                encoded(login.user) + ":" + encoded(login.password) + "@") +
                           "\n"));
    return login.url;
  }

  Status run(std::vector<std::string> args) {
    args.insert(args.begin(), "git");
    using net::uv::Child;
    auto git = Child::start({.args = std::move(args),
                             .env = environment_,
                             .stdio = {Child::kNull, Child::kNull, Child::kOutput},
                             .death_signal = SIGKILL});
    if (!git.ok() && git.error().code == Errc::not_found)
      return Error{Errc::unsupported, "git is not installed on this node (Debian package git)"};
    if (!git.ok()) return git.error();
    std::string said;
    for (auto piece = git->read(); piece.ok() && !piece->empty(); piece = git->read())
      if (said.append(*piece).size() > 1 << 20) said.erase(0, said.size() / 2);  // the end is what matters
    if (git->wait().ok()) return core::ok_status();
    const bool final = std::any_of(kFinal.begin(), kFinal.end(),
                                   [&](auto words) { return said.find(words) != std::string::npos; });
    return Error{final ? Errc::not_found : Errc::unavailable, "git: " + reason(said)};
  }

 private:
  Status write(const std::string& name, std::string_view text) const {
    TRY(const auto home, paths::open_root(home_));
    return paths::replace_file(home.number(), name, text, {.mode = 0600, .uid = {}, .gid = {}});
  }

  std::string home_;
  std::vector<std::string> environment_;
};

// Refuses words that git would take for an option.
Status check_word(const std::string& word, const char* what) {
  if (!word.starts_with('-')) return core::ok_status();
  return Error{Errc::invalid,
               std::string(what) + " must not begin with a dash: git would read it as an option"};
}

}  // namespace

Status clone(const core::model::ArtifactSource& source, const std::string& name, const std::string& home,
             bool insecure) {
  const auto ref = source.option("ref"), depth = source.option("depth");
  TRY(check_word(ref, "ref"));
  if (!depth.empty() && depth.find_first_not_of("0123456789") != std::string::npos)
    return Error{Errc::invalid, "depth " + core::quoted(depth) + " is not a number"};
  Git git(home, source.url, insecure);
  TRY(git.prepare(source.option("sshkey")));
  TRY(const auto url, git.take_login(source.url));
  std::vector<std::string> args = {"clone", "--quiet"};
  const bool shallow = !depth.empty() && depth != "0";
  if (shallow) args.insert(args.end(), {"--depth", depth});
  if (shallow && !ref.empty()) args.insert(args.end(), {"--branch", ref});
  args.insert(args.end(), {"--", url, name});
  TRY(git.run(args));
  if (!shallow && !ref.empty()) TRY(git.run({"-C", name, "checkout", "--quiet", ref, "--"}));
  return git.run({"-C", name, "submodule", "--quiet", "update", "--init", "--recursive"});
}

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
#include "agent/client/artifacts/git.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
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

std::vector<char*> pointers(std::vector<std::string>& words) {
  std::vector<char*> out;
  for (auto& word : words) out.push_back(word.data());
  out.push_back(nullptr);
  return out;
}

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
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return posix::failure("pipe");
    const posix::Descriptor read(ends[0]);
    posix::Descriptor write(ends[1]);
    const int parent = ::getpid(), pid = ::fork();
    if (pid < 0) return posix::failure("fork");
    if (pid == 0) become(args, write.number(), parent);
    write = posix::Descriptor(-1);
    const auto said = read_all(read.number());
    int status = 0;
    while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return core::ok_status();
    if (WIFEXITED(status) && WEXITSTATUS(status) == 127)
      return Error{Errc::unsupported, "git is not installed on this node (Debian package git)"};
    const bool final = std::any_of(kFinal.begin(), kFinal.end(),
                                   [&](auto words) { return said.find(words) != std::string::npos; });
    return Error{final ? Errc::not_found : Errc::unavailable, "git: " + reason(said)};
  }

 private:
  [[noreturn]] void become(std::vector<std::string>& args, int err, int parent) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
    if (::getppid() != parent) ::_exit(126);
    const int nothing = ::open("/dev/null", O_RDWR);
    ::dup2(nothing, 0);
    ::dup2(nothing, 1);
    ::dup2(err, 2);
    ::execvpe("git", pointers(args).data(), pointers(environment_).data());
    ::_exit(127);
  }

  static std::string read_all(int from) {
    std::string text;
    char buffer[4096];
    for (;;) {
      const auto n = ::read(from, buffer, sizeof buffer);
      if (n < 0 && errno == EINTR) continue;
      if (n <= 0) return text;
      text.append(buffer, static_cast<std::size_t>(n));
      if (text.size() > 1 << 20) text.erase(0, text.size() / 2);  // the end is what matters
    }
  }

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

// SPDX-License-Identifier: MPL-2.0
#include "agent/features/git/stages.h"

#include <sys/file.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "agent/features/git/sandbox.h"
#include "core/features/git/model/order.h"

namespace agent::git {
namespace {

namespace cg = core::git;
using cg::Outcome;

class Stages {
 public:
  Stages(StagesRequest request, cg::Order order) : request_(std::move(request)), order_(std::move(order)) {}

  core::Result<Outcome> run() {
    TRY(client::posix::make_directories(folder("root"), 0700));
    TRY(const auto lock, client::posix::open_directory(request_.cache));
    if (::flock(lock.number(), LOCK_EX) != 0) return client::posix::failure("lock the cache");
    // The kernel opens /dev/stdout and /dev/stderr only for the owner of the pipe.
    for (const int stream : {STDOUT_FILENO, STDERR_FILENO})
      (void)!::fchown(stream, kSandboxFirstId, kSandboxFirstId);
    TRY(remove_scratch());
    for (const auto* name : {"src", "storage", "plan", "images", "tmp"}) {
      TRY(client::posix::make_directories(folder(name), 0755));
      if (::chown(folder(name).c_str(), kSandboxFirstId, kSandboxFirstId) != 0)
        return client::posix::failure("chown");
    }
    auto outcome = order_.run == 0 ? trusted("poll", {{folder("src"), cg::kCheckoutPath, true}}) : deploy();
    (void)remove_scratch();
    return outcome;
  }

 private:
  using Mounts = std::vector<Sandbox::Mount>;

  std::string folder(const char* name) const { return request_.cache + "/" + name; }

  core::Status remove_scratch() const {
    for (const auto* name : {"plan", "images", "tmp"})
      if (client::posix::exists(folder(name))) TRY(client::paths::remove_tree(folder(name)));
    return core::ok_status();
  }

  core::Result<Outcome> deploy() const {
    const Sandbox::Mount checkout{folder("src"), cg::kCheckoutPath}, plan{folder("plan"), cg::kPlanPath},
        images{folder("images"), cg::kImagesPath};
    const auto writable = [](Sandbox::Mount mount) { return mount.writable = true, mount; };
    TRY(auto outcome, trusted("fetch", {writable(checkout)}));
    if (outcome != Outcome::deployed) return outcome;
    TRY(outcome, trusted("plan", {checkout, writable(plan)}));
    if (outcome != Outcome::deployed) return outcome;
    TRY(outcome, build({checkout,
                        plan,
                        writable(images),
                        {folder("storage"), cg::kStoragePath, true},
                        {folder("tmp"), "/var/tmp", true}}));
    if (outcome != Outcome::deployed) return outcome;
    return trusted("deploy", {checkout, plan, images});
  }

  Sandbox sandbox_for(const char* stage, Mounts mounts) const {
    if (!request_.resolver_file.empty()) mounts.push_back({request_.resolver_file, "/etc/resolv.conf"});
    if (!request_.hosts_file.empty()) mounts.push_back({request_.hosts_file, "/etc/hosts"});
    Sandbox out{.root = folder("root"),
                .mounts = std::move(mounts),
                .args = {"nomad", "git", "stage", stage, request_.order},
                .env = {"PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "HOME=/tmp"}};
    if (order_.run > 0) out.timeout = order_.build_time;
    return out;
  }

  // Each returns `deployed` if the stage has succeeded.
  core::Result<Outcome> trusted(const char* stage, Mounts mounts) const {
    mounts.push_back({request_.socket, cg::kSocketPath, true});
    auto sandbox = sandbox_for(stage, std::move(mounts));
    const char* const token = std::getenv("NOMAD_TOKEN");
    sandbox.env.push_back(std::string("NOMAD_TOKEN=") + (token != nullptr ? token : ""));
    sandbox.env.push_back(std::string("NOMAD_ADDR=unix://") + cg::kSocketPath);
    TRY(const auto exit, run_in_sandbox(sandbox));
    return exit.signal != 0 ? Outcome::interrupted : cg::outcome_of(exit.status);
  }

  core::Result<Outcome> build(Mounts mounts) const {
    auto sandbox = sandbox_for("build", std::move(mounts));
    sandbox.builds = true;
    TRY(const auto exit, run_in_sandbox(sandbox));
    return exit.ok() ? Outcome::deployed : Outcome::build_failed;
  }

  StagesRequest request_;
  cg::Order order_;
};

}  // namespace

int stages_main(int argc, char** argv) {
  constexpr int kArguments = 6;
  auto order = argc == kArguments ? cg::decode_order(argv[1]) : core::invalid("only a node starts this");
  const auto outcome = order.ok()
                           ? Stages({argv[1], argv[2], argv[3], argv[4], argv[5]}, std::move(*order)).run()
                           : order.error();
  if (outcome.ok()) return cg::exit_code_of(*outcome);
  const bool timed_out = outcome.error().code == core::Errc::timeout;
  std::fprintf(stderr, "Error: %s%s\n", outcome.error().detail.c_str(),
               timed_out ? "; -build-time of `nomad git follow` allows more" : "");
  return cg::exit_code_of(timed_out ? Outcome::timed_out : Outcome::interrupted);
}

void remove_cache(const std::string& folder) {
  if (const auto lock = client::posix::open_directory(folder);
      lock.ok() && ::flock(lock->number(), LOCK_EX | LOCK_NB) == 0)
    (void)client::paths::remove_tree(folder);
}

}  // namespace agent::git

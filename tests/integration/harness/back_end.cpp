// SPDX-License-Identifier: MPL-2.0
#include "tests/integration/harness/back_end.h"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "tests/integration/harness/network.h"
#include "tests/integration/harness/work.h"

namespace integration {
namespace {

constexpr int kMirrorPort = 5100;
const std::string kMirror = "127.0.0.1:" + std::to_string(kMirrorPort);

}  // namespace

BackEnd::BackEnd(bool builtin) : builtin_(builtin), missing_(shared_engine().missing()) {
  if (!builtin_ || !missing_.empty()) return;
  const bool installed = ::access("/usr/share/containers/seccomp.json", R_OK) == 0;
  outside_ = ::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
  if (!installed) missing_ = "golang-github-containers-common is not installed";
  if (!enter_network(shared_engine().network_file())) missing_ = "the engine's network cannot be entered";
  if (shared_engine().start_registry(kMirrorPort, false)) name_image("busy:1");
}

BackEnd::~BackEnd() {
  if (outside_ < 0) return;
  ::setns(outside_, CLONE_NEWNET);
  ::close(outside_);
}

std::string BackEnd::config(const std::string& more) const {
  if (!builtin_) return shared_engine().config(more);
  return "plugin \"docker\" {\nconfig {\nengine = \"builtin\"\nregistry_mirrors = [\"http://" + kMirror +
         "\"]\n" + more + "\n}\n}\n";
}

void BackEnd::name_image(const std::string& name) const {
  const auto tag = builtin_ ? kMirror + "/library/" + name : name;
  shared_engine().docker({"tag", "busy:1", tag});
  if (!builtin_) return;
  shared_engine().docker({"push", tag});
  shared_engine().docker({"rmi", tag});
}

std::unique_ptr<OtherProcess> BackEnd::mirror_here() const {
  if (!builtin_) return nullptr;
  auto mirror = std::make_unique<OtherProcess>(shared_engine().registry_command(kMirrorPort));
  await([] { return run({"curl", "-s", "http://" + kMirror + "/v2/"}).code == 0; });
  return mirror;
}

std::size_t BackEnd::containers(const Agent& agent, const Directory& data) const {
  if (builtin_)
    return static_cast<std::size_t>(
        std::distance(std::filesystem::directory_iterator(data.path() + "/client/containers"), {}));
  const auto marks = shared_engine().docker(
      {"ps", "-a", "--format", "#", "--filter", "label=com.hashicorp.nomad.node_id=" + node_id_of(agent)});
  return static_cast<std::size_t>(std::ranges::count(marks, '#'));
}

bool BackEnd::has_image(const Agent& agent, const std::string& name) const {
  return builtin_ ? agent.get("/v1/client/images").body.find(name + "\"") != std::string::npos
                  : !shared_engine().docker({"images", "-q", name}).empty();
}

}  // namespace integration

// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/cgroup.h"
#include "agent/client/fingerprint/fingerprint.h"
#include "agent/client/posix.h"

namespace agent::client {

void fingerprint_cgroup(const FingerprintOptions& options, Fingerprint& out) {
  const auto text = posix::read_file(options.root + "/proc/self/mountinfo");
  if (!text.ok()) return;
  const auto tree = parse_cgroup_tree(*text);
  if (tree.mount_point().empty()) return;
  out.attributes["unique.cgroup.mountpoint"] = tree.mount_point();
  out.cores = confinable_cores(tree, options.root);
  out.attributes["unique.cgroup.version"] = tree.v2() ? "v2" : "v1";
  out.attributes["os.cgroups.version"] = tree.v2() ? "2" : "1";
}

}  // namespace agent::client

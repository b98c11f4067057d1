// SPDX-License-Identifier: MPL-2.0
// The interface that the HTTP API uses for the node in this agent: its allocations, their files and resource
// use, and commands from users. Called on the loop; never blocks on a disk.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "agent/client/driver.h"
#include "agent/client/fingerprint/node_meta.h"
#include "core/client/io.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/check.h"
#include "net/uv/done.h"

namespace agent::client {

class FeatureRole;
class KeptLogs;
namespace copy {
class CopySource;
}
namespace images {
class ImageStore;
}

// A command that a user wants to run in a task.
struct RemoteCommand {
  core::client::TaskId task;
  std::vector<std::string> words;
  bool terminal = false;
  std::string from;  // the user, for the log
  core::container::ExecChanges changes = {};
  std::optional<std::uint16_t> port = {};  // a connection in place of a command: networks/port_session.h
  bool has_secrets = false;  // a word ${secret.NAME.ITEM} stands for that secret or attachment of the task
};

class LocalNode {
 public:
  virtual ~LocalNode() = default;

  virtual const core::model::Node& node() const = 0;
  virtual const NodeMeta& meta() const = 0;
  // Answers when the changes are stored. Then the servers are told.
  virtual void change_meta(MetaChanges changes, net::uv::Done<NodeMeta> done) = 0;
  // Null if the allocation is not on this node, or no longer.
  virtual core::model::AllocPtr alloc(const core::AllocId& id) const = 0;
  // The allocations of the job and of its children, each with whether all its tasks are dead.
  virtual std::vector<std::pair<core::model::AllocPtr, bool>> allocs_of(const core::model::JobKey&) const {
    return {};
  }
  // Current states of the allocation's tasks; the servers may have older ones.
  virtual core::model::TaskStates task_states(const core::AllocId& id) const = 0;
  virtual AllocDir directory(const core::AllocId& id) const = 0;
  // Functions that read the resource use of each running task. Call them on a worker.
  virtual std::map<std::string, ReadUse> use(const core::AllocId& id) const = 0;
  // Results of the checks of its services.
  virtual core::model::CheckResults checks(const core::AllocId& id) const = 0;
  // Of containers without an engine; may be null.
  virtual images::ImageStore* image_store() { return nullptr; }
  // See find_role().
  virtual std::span<const std::unique_ptr<FeatureRole>> roles() const { return {}; }
  // The directory of a host volume that the node offers to the namespace. May be unset.
  std::function<std::optional<paths::Place>(const std::string& ns, const std::string& name)> find_volume;
  // Serves volumes and ephemeral disks to other nodes; may be null.
  virtual copy::CopySource* copy_source() { return nullptr; }
  // Of allocations that were removed; may be null.
  virtual const KeptLogs* kept_logs() const { return nullptr; }
  // The directory that holds the allocations' directories.
  virtual const std::string& alloc_root() const = 0;
  // See RunningTask::open_inside(). Errc::denied if the operator has disabled remote commands.
  virtual core::Result<std::unique_ptr<CommandSession>> open_inside(const RemoteCommand& command,
                                                                    SessionOutlets outlets) = 0;
  // Accepts RestartAsked and SignalAsked. Answers when the tasks' new phase and events are stored.
  virtual void ask(core::client::Input wish, std::function<void()> done) = 0;
  // Removes one allocation whose tasks are dead, or all such (no id). Answers when their records are
  // gone; a directory that cannot be removed is only logged.
  virtual void collect(const core::AllocId& only, std::function<void()> done) = 0;
};

}  // namespace agent::client

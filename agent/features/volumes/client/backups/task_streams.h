// SPDX-License-Identifier: MPL-2.0
// A dump on its way from a command in a task to restic, and from a file to a command in a task. Destroying a
// result ends the command. `done` is called once, later, and may destroy the result.
#pragma once

#include <memory>

#include "agent/client/local_node.h"
#include "agent/features/volumes/client/backups/restic_process.h"
#include "net/uv/lazy_worker.h"

namespace agent::client {

// restic sees the end of its input only if the command has ended with 0. `done` gets restic's end, and how
// many bytes the command has written.
using DumpDone = std::function<void(core::Result<core::client::backups::ResticEnd>, std::uint64_t bytes)>;
core::Result<std::shared_ptr<void>> dump_from_task(net::uv::Loop& loop, LocalNode& node,
                                                   const RemoteCommand& command, ResticCommand restic,
                                                   DumpDone done);
// `disk` must outlive the result.
core::Result<std::shared_ptr<void>> feed_to_task(net::uv::Loop& loop, LocalNode& node,
                                                 const RemoteCommand& command, net::uv::Descriptor dump,
                                                 net::uv::LazyWorker& disk, net::uv::Done<core::Unit> done);

}  // namespace agent::client

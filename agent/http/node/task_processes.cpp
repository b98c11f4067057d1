// SPDX-License-Identifier: MPL-2.0
#include "agent/http/node/task_processes.h"

#include "agent/client/usage/process_list.h"
#include "agent/http/own_node.h"
#include "core/base/json_members.h"

namespace agent::http {
namespace {

// `read` runs on the worker. A task that has ended meanwhile is left out.
template <class Read>
void answer_for_each_task(const Call& call, OwnNode& own, const core::AllocId& alloc, Read read) {
  const auto submitted = own.files.submit(
      [tasks = own.node.use(alloc), read]() -> core::Result<std::string> {
        core::json::Writer w;
        {
          core::JsonMembers out(w);
          for (const auto& [name, use] : tasks)
            if (const auto one = read(use); one.ok()) out.add(name.c_str(), *one);
        }
        return w.take();
      },
      [call](core::Result<std::string> answer) {
        answer.ok() ? call.ok(std::move(*answer)) : call.fail(answer.error());
      });
  if (!submitted.ok()) call.fail(submitted.error());
}

}  // namespace

void allocation_processes(const Call& call) {
  with_alloc(call, [](const Call& here, OwnNode& own, const core::model::AllocPtr& alloc) {
    answer_for_each_task(here, own, alloc->id, [now = own.loop.wall()](const client::ReadUse& use) {
      return client::list_processes(use, now);
    });
  });
}

void allocation_counters(const Call& call) {
  with_alloc(call, [](const Call& here, OwnNode& own, const core::model::AllocPtr& alloc) {
    const auto memory = static_cast<std::uint64_t>(own.node.node().resources.memory_mb) * core::limits::kMiB;
    answer_for_each_task(here, own, alloc->id, [memory](const client::ReadUse& use) {
      auto counters = client::read_counters(use);
      if (counters.ok()) counters->node_memory_bytes = memory;
      return counters;
    });
  });
}

}  // namespace agent::http

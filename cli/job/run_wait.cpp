// SPDX-License-Identifier: MPL-2.0
#include "cli/job/run_wait.h"

#include <set>

#include "cli/common/job_health.h"
#include "cli/common/log_stream.h"
#include "cli/text/plain_text.h"
#include "core/base/text/integer.h"
#include "core/model/alloc/task_end.h"

namespace cli {
namespace {

using core::model::Allocation;

constexpr auto kWaitFailing = "Error waiting for the job";
// How long to wait for logs after the job's end: a node may have removed them, or never had them.
constexpr core::Duration kLastLinesTimeout = std::chrono::seconds(5);

int exit_code_of(const core::model::TaskState& task) {
  for (auto event = task.events.rbegin(); event != task.events.rend(); ++event)
    if (const auto code = event->details.find("exit_code");
        event->type == "Terminated" && code != event->details.end())
      return std::max(core::parse_integer<int>(code->second).value_or(1) & 0xff, 1);
  return 1;
}

class BatchWait {
 public:
  BatchWait(const Call& call, const core::model::Job& job, const Registration& registered)
      : call_(call),
        api_(call.api),
        id_(job.id.text),
        from_(registered.version),
        submitted_(registered.request) {
    if (!job.ns.empty() && job.ns != "default") api_.use_namespace(job.ns);
    const auto& group = job.groups.front();
    marked_ =
        job.everywhere() || job.groups.size() > 1 || group.tasks.size() > 1 || group.count.value_or(1) > 1;
  }

  core::Result<int> run() {
    const auto streamed = stream_job_logs(api_, id_, {{"follow", "true"}, {"from_index", to_string(from_)}},
                                          [this](const auto& line) { return take(line); });
    if (!streamed.ok()) return core::within(kWaitFailing, streamed.error());
    if (!status_.ok()) return core::within(kWaitFailing, status_.error());
    if (!dead_at_)
      return core::Error{core::Errc::io,
                         std::string(kWaitFailing) + ": the stream has ended, but the job is still running"};
    auto code = outcome();
    if (nothing_ran())
      call_.err("==> Nothing ran: job " + plain_word(id_) +
                " had already ended, and has not changed. Output and exit code are "
                "those of the earlier run. To run it again, use `nomad job stop -purge " +
                plain_word(id_) + "` first");
    return code;
  }

 private:
  bool take(const core::logs::Line& line) {
    if (line.event == core::logs::kEnded) ended_.insert(line.alloc);
    if (line.event == core::logs::kNoAnswer)
      call_.err("==> No logs from node " + plain_word(line.node) + ": " + plain_word(line.text));
    if (!line.event.empty() || line.alloc.empty()) {
      status_ = poll_job();
      return status_.ok() && !is_over();
    }
    const auto text = (marked_ ? instance_of(line, id_) + " | " : "") +
                      (call_.context.columns > 0 ? plain_lines(line.text) : line.text);
    if (!line.is_stderr) return call_.context.ui.raw(text + "\n");
    call_.err(text);
    return true;
  }

  core::Status poll_job() {
    if (dead_at_) return core::ok_status();
    core::model::Job job;
    TRY(const auto reply, api_.get("/v1/job/" + path_id(id_)));
    TRY(decode_shown(reply.body.root(), job));
    if (job.job_modify_index != from_ && !job.stop)
      return core::Error{core::Errc::conflict, "a newer version of the job was registered during the wait"};
    if (job.status != core::model::JobStatus::dead) {
      report_problem();
      return core::ok_status();
    }
    TRY(const auto list, api_.get("/v1/job/" + path_id(id_) + "/allocations"));
    TRY(decode_shown(list.body.root(), allocs_));
    std::erase_if(allocs_, [&](const Allocation& alloc) { return alloc.create_index < from_; });
    stopped_ = job.stop;
    dead_at_ = call_.context.now();
    return core::ok_status();
  }

  void report_problem() {
    const auto health = health_of(api_, {api_.name_space(), {id_}});
    if (health && health->health == core::model::Health::blocked &&
        std::exchange(reported_, health->reason) != health->reason)
      call_.err("==> " + health->reason);
  }

  bool is_over() const {
    return dead_at_ && (call_.context.now() - *dead_at_ > kLastLinesTimeout ||
                        std::ranges::all_of(allocs_, [&](const Allocation& alloc) {
                          return ended_.contains(alloc.id.text);
                        }));
  }

  bool nothing_ran() const {
    return !stopped_ && from_ < submitted_ && std::ranges::all_of(allocs_, [&](const Allocation& alloc) {
      return alloc.modify_index < submitted_;
    });
  }

  core::Result<int> outcome() const {
    if (stopped_) return core::Error{core::Errc::rejected, "The job was stopped"};
    for (const auto& alloc : allocs_) {
      if (alloc.client_status == core::model::ClientStatus::complete || !alloc.next_allocation->empty())
        continue;
      for (const auto& [name, task] : alloc.task_states.unpack())
        if (task.failed) {
          call_.err("==> Task " + name + " failed: " + end_of(task));
          return exit_code_of(task);
        }
      return core::Error{core::Errc::rejected, "Allocation " + call_.id(alloc.id.text) + " is " +
                                                   std::string(core::to_word(alloc.client_status))};
    }
    return 0;
  }

  const Call& call_;
  Api api_;
  std::string id_, reported_;
  core::Index from_, submitted_;
  bool marked_ = false, stopped_ = false;
  core::Status status_ = core::ok_status();
  std::set<std::string> ended_;
  std::optional<core::WallTime> dead_at_;
  std::vector<Allocation> allocs_;  // once the job is dead
};

}  // namespace

core::Result<int> wait_for_batch(const Call& call, const core::model::Job& job,
                                 const Registration& registered) {
  return BatchWait(call, job, registered).run();
}

}  // namespace cli

// SPDX-License-Identifier: MPL-2.0
// /v1/client/job/:job/logs: the lines of all allocations of a job, and of its children, on this node.
#include <algorithm>

#include "agent/http/logs/line_reader.h"
#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streaming/file_stream.h"

namespace agent::http {
namespace {

namespace logs = core::logs;

// Limits of one turn on the worker, which all streams share.
constexpr std::size_t kTurnReadBytes = 1 << 20, kTurnSentBytes = 64 << 10;
constexpr core::Duration kLogHeartbeat = std::chrono::seconds(2);

class NodeLogs final : public FileSource {
 public:
  NodeLogs(OwnNode& own, LogRequest request) : own_(own), request_(std::move(request)) {}

  void prepare() override {
    now_ = own_.loop.now();
    if (in_round_) return;
    for (auto& [id, alloc] : allocs_) alloc.over = true;  // unless it is still on this node
    for (const auto& [alloc, over] : own_.node.allocs_of(request_.job)) {
      if (alloc->create_index.value < request_.from_index ||
          (!request_.group.empty() && alloc->task_group != request_.group))
        continue;
      const auto [known, fresh] = allocs_.try_emplace(alloc->id);
      known->second.over = over;
      known->second.present = true;
      if (fresh) add_readers(*alloc, known->second);
    }
    std::erase_if(allocs_, [](const auto& one) { return !one.second.present && one.second.reported; });
    for (auto& [id, alloc] : allocs_) alloc.present = false;
  }

  // A round reads all files to their ends; it may take several turns.
  core::Result<Batch> read() override {
    if (!std::exchange(in_round_, true))
      for (const auto& [source, reader] : readers_) {
        merge_.set_awaited(source, true);
        starved_.push_back(source);
      }
    std::string out;
    for (std::size_t bytes = 0; bytes < kTurnReadBytes && out.size() < kTurnSentBytes && in_round_;) {
      if (!starved_.empty()) {
        bytes += fill(starved_.back());
      } else if (auto next = merge_.pop()) {
        out += encode_line(next->second);
        if (merge_.bytes(next->first) == 0 && !readers_.at(next->first).at_end)
          starved_.push_back(next->first);
      } else {
        end_round(out);
      }
    }
    if (out.empty() && (in_round_ || now_ - sent_at_ >= kLogHeartbeat)) out = encode_line({});
    Batch batch{.frames = {}, .end = !in_round_};
    if (out.empty()) return batch;
    sent_at_ = now_;
    batch.frames.push_back({.data = std::move(out), .file = {}, .offset = 0, .event = {}});
    return batch;
  }

 private:
  struct Alloc {
    std::string name;
    bool over = false, reported = false, present = false;
  };
  struct Reader {
    std::unique_ptr<LineReader> lines;
    const Alloc* alloc;
    bool at_end = false;
  };

  void add_readers(const core::model::Allocation& alloc, Alloc& known) {
    known.name = alloc.name;
    for (const auto& [task, state] : own_.node.task_states(alloc.id))
      for (const bool is_stderr : {false, true})
        if ((request_.task.empty() || task == request_.task) &&
            (is_stderr ? request_.with_stderr : request_.with_stdout))
          readers_.emplace(++last_source_,
                           Reader{std::make_unique<LineReader>(own_.node.directory(alloc.id),
                                                               logs::Line{.alloc = alloc.id.text,
                                                                          .name = alloc.name,
                                                                          .task = task,
                                                                          .is_stderr = is_stderr}),
                                  &known});
  }

  std::size_t fill(logs::Merge::Source source) {
    auto& reader = readers_.at(source);
    auto piece = reader.lines->read(request_, reader.alloc->over || !request_.follow);
    if (piece.end || !piece.lines.empty()) starved_.pop_back();
    for (auto& line : piece.lines) merge_.push(source, std::move(line));
    reader.at_end = piece.end;
    merge_.set_awaited(source, !piece.end);
    return piece.bytes;
  }

  void end_round(std::string& out) {
    in_round_ = false;
    std::erase_if(readers_, [](const auto& reader) { return reader.second.alloc->over; });
    for (auto& [id, alloc] : allocs_)
      if (alloc.over && !std::exchange(alloc.reported, true) && request_.follow)
        out += encode_line({.alloc = id.text, .name = alloc.name, .event = logs::kEnded});
    if (std::exchange(caught_up_, true)) return;
    out += encode_line({.event = logs::kCaughtUp});
    request_.tail.reset();  // tasks that start from now on are shown whole
  }

  OwnNode& own_;  // only for prepare()
  LogRequest request_;
  std::map<core::AllocId, Alloc> allocs_;
  std::map<logs::Merge::Source, Reader> readers_;
  logs::Merge::Source last_source_ = 0;
  logs::Merge merge_;
  std::vector<logs::Merge::Source> starved_;  // awaited, and without a line
  bool in_round_ = false, caught_up_ = false;
  core::Instant now_, sent_at_;
};

}  // namespace

core::Status node_job_logs(const Call& call) {
  TRY(const auto request, log_request(call));
  with_node(call, [request](const Call& here, OwnNode& own) {
    stream_file(here, own.loop, own.files, std::make_unique<NodeLogs>(own, request),
                {.follow = request.follow, .plain = true, .head = log_stream_head()});
  });
  return core::ok_status();
}

}  // namespace agent::http

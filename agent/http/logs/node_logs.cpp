// SPDX-License-Identifier: MPL-2.0
// /v1/client/job/:job/logs: the lines of all allocations of a job, and of its children, on this node, and
// those that it has kept of removed ones.
#include <algorithm>

#include "agent/client/logs/kept_logs.h"
#include "agent/client/logs/line_reader.h"
#include "agent/http/logs/log_request.h"
#include "agent/http/own_node.h"
#include "agent/http/routes.h"
#include "agent/http/streaming/file_stream.h"
#include "core/base/limits.h"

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
    if (!std::exchange(prepared_, true) && request_.kept != LogRequest::Kept::without) add_kept();
    for (const auto& [alloc, over] : own_.node.allocs_of(request_.job)) {
      if (request_.kept == LogRequest::Kept::only || !is_wanted(alloc->create_index.value, alloc->task_group))
        continue;
      const auto [known, fresh] = allocs_.try_emplace(alloc->id);
      known->second.over = over;
      known->second.present = found_ = true;
      if (fresh) add_readers(client::logs_of(*alloc), own_.node.directory(alloc->id), known->second);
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
    auto out = std::exchange(notices_, {});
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
    std::unique_ptr<client::LineReader> lines;
    const Alloc* alloc;
    bool at_end = false;
  };

  bool is_wanted(std::uint64_t create_index, const std::string& group) const {
    return create_index >= request_.from_index && (request_.group.empty() || group == request_.group);
  }
  bool is_wanted(const logs::Stream& stream) const {
    return (request_.task.empty() || stream.task == request_.task) &&
           (stream.is_stderr ? request_.with_stderr : request_.with_stdout);
  }

  void add_readers(const logs::AllocLogs& of, const client::AllocDir& dir, Alloc& known) {
    known.name = of.name;
    for (const auto& stream : of.streams)
      if (is_wanted(stream))
        readers_.emplace(++last_source_, Reader{std::make_unique<client::LineReader>(
                                                    dir, logs::Line{.alloc = of.alloc,
                                                                    .name = of.name,
                                                                    .task = stream.task,
                                                                    .is_stderr = stream.is_stderr}),
                                                &known});
  }

  void add_kept() {
    if (own_.node.kept_logs() == nullptr) return;
    const auto kept = own_.node.kept_logs()->view();
    const auto records = kept->after();
    std::vector<const logs::AllocLogs*> wanted;
    for (const auto& one : records) {
      if (one->ns != request_.job.ns ||
          (one->job != request_.job.id.text && one->parent != request_.job.id.text))
        continue;
      found_ = true;
      // The times of files are a little behind the clock.
      if (is_wanted(one->create_index, one->group) &&
          one->written + std::chrono::seconds(1) >= request_.lines.since &&
          !request_.lines.is_past(one->begun) &&
          std::ranges::any_of(one->streams, [&](const auto& stream) { return is_wanted(stream); }))
        wanted.push_back(one.get());
    }
    // Servers pass on only what names an allocation.
    const auto say = [&](std::string text) {
      notices_ +=
          encode_line({.alloc = wanted.front()->alloc, .text = std::move(text), .event = logs::kGone});
    };
    if (auto missing = logs::missing_logs(wanted); !missing.empty()) say(std::move(missing));
    std::erase_if(wanted, [](const auto* one) { return one->gone; });
    if (const auto most = core::limits::kKeptLogsReadMax; wanted.size() > most) {
      say("only the last " + std::to_string(most) + " of " + std::to_string(wanted.size()) +
          " removed allocations are shown; -until shows earlier ones");
      wanted.erase(wanted.begin(), wanted.end() - static_cast<std::ptrdiff_t>(most));
    }
    for (const auto* one : wanted) {
      auto& known = allocs_[core::AllocId{one->alloc}];
      known.over = true;
      add_readers(*one, kept->directory(one->alloc), known);
    }
  }

  std::size_t fill(logs::Merge::Source source) {
    auto& reader = readers_.at(source);
    auto piece = reader.lines->read(request_.lines, reader.alloc->over || !request_.follow);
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
    out += encode_line({.text = found_ ? "" : logs::kNoAllocations, .event = logs::kCaughtUp});
    request_.lines.tail.reset();  // tasks that start from now on are shown whole
  }

  OwnNode& own_;  // only for prepare()
  LogRequest request_;
  std::map<core::AllocId, Alloc> allocs_;
  std::map<logs::Merge::Source, Reader> readers_;
  logs::Merge::Source last_source_ = 0;
  logs::Merge merge_;
  std::vector<logs::Merge::Source> starved_;  // awaited, and without a line
  std::string notices_;
  bool prepared_ = false, in_round_ = false, caught_up_ = false, found_ = false;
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

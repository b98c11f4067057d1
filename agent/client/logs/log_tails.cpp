// SPDX-License-Identifier: MPL-2.0
#include "agent/client/logs/log_tails.h"

#include "agent/client/posix.h"

namespace agent::client {
namespace {

constexpr std::size_t kForwardedBatchBytes = 256 << 10,
                      kForwardedTurnBytes = 64 << 10;  // the second: of one stream

struct SentPositions {
  core::WallTime seen;
  std::map<std::string, std::vector<std::uint64_t>> streams;  // file and offset
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Seen", &SentPositions::seen);
    visit("Streams", &SentPositions::streams);
  }
};

std::string tail_key(const std::string& alloc, const core::logs::Stream& stream) {
  return alloc + "/" + stream.task + "." + stream.type();
}

}  // namespace

LogTails::LogTails(KeptLogs::View kept, const std::string& receiver, Format format)
    : kept_(std::move(kept)), file_("sent-to-" + receiver), format_(std::move(format)) {
  load();
}

// A new receiver does not get the logs of allocations that were removed before.
void LogTails::load() {
  const auto text = posix::read_file(kept_->path() + "/" + file_);
  const auto sent = text.ok() ? core::from_json<SentPositions>(*text, {.bytes = text->size()}) : text.error();
  const auto records = kept_->after();
  if (sent.ok()) {
    seen_ = sent->seen;
    for (const auto& [key, at] : sent->streams)
      if (at.size() == 2) tails_[key].position = {at[0], at[1]};
  } else if (!records.empty()) {
    seen_ = records.back()->removed;
  }
  for (const auto& record : records)
    for (const auto& stream : record->streams)
      if (record->removed <= seen_ && tails_.contains(tail_key(record->alloc, stream)))
        open(record, stream, kept_->directory(record->alloc));
  save();
}

// If this fails, lines are sent again after a restart.
void LogTails::save() {
  SentPositions sent{seen_, {}};
  for (const auto& [key, tail] : tails_) sent.streams[key] = {tail.position.file, tail.position.offset};
  auto text = core::to_compact_json(sent);
  if (text != saved_ && posix::make_directories(kept_->path(), 0700).ok() &&
      posix::replace_file(kept_->path(), file_, text, false).ok())
    saved_ = std::move(text);
}

LogTails::Tail& LogTails::open(const LogArchive::Record& of, const core::logs::Stream& stream,
                               const AllocDir& dir) {
  auto& tail = tails_[tail_key(of->alloc, stream)];
  tail.of = of;
  tail.stream = stream;
  tail.kept = tail.over = of->removed.set();
  tail.finished = tail.paused = false;
  tail.reader =
      std::make_unique<LineReader>(dir, core::logs::Line{.task = stream.task, .is_stderr = stream.is_stderr});
  tail.reader->resume_at(tail.position);
  return tail;
}

// An allocation's logs are kept before it leaves the node, so each is in one of the two places.
void LogTails::look_for_streams(const std::vector<LiveLogs>& live) {
  for (const auto& record : kept_->after(seen_)) {
    for (const auto& stream : record->streams) open(record, stream, kept_->directory(record->alloc));
    seen_ = record->removed;
  }
  for (const auto& one : live) {
    const auto of = std::make_shared<const core::logs::AllocLogs>(logs_of(*one.alloc));
    const bool is_kept = kept_->find(of->alloc) != nullptr;
    for (const auto& stream : of->streams) {
      const auto known = tails_.find(tail_key(of->alloc, stream));
      if (known == tails_.end() ? is_kept : known->second.kept) continue;
      auto& tail = known != tails_.end() && known->second.of ? known->second : open(of, stream, one.dir);
      tail.present = true;
      tail.over = one.over;
      tail.finished = tail.finished && one.over;
      tail.paused = one.removing || is_kept;
    }
  }
  std::erase_if(tails_, [](const auto& one) {
    const Tail& tail = one.second;
    return tail.kept ? tail.finished && tail.untold_bytes == 0 : !tail.present;
  });
  for (auto& [key, tail] : tails_) tail.present = false;
}

void LogTails::count_losses(Tail& tail, core::logs::Forwarder::Read& out) const {
  if (tail.finished || tail.paused) return;
  const auto from = tail.position;
  if (const auto record = tail.kept ? kept_->find(tail.of->alloc) : tail.of; !record || record->gone) {
    tail.position = std::max(from, core::logs::Position{tail.stream.end_file, tail.stream.end_offset});
    tail.finished = true;
  } else if (!std::exchange(tail.settled, tail.kept) && tail.reader->skip_deleted()) {
    tail.position = tail.reader->position();
  }
  count_loss(tail, from, tail.position, out);
}

void LogTails::count_loss(Tail& tail, core::logs::Position from, core::logs::Position to,
                          core::logs::Forwarder::Read& out) {
  const auto bytes = core::logs::bytes_between(from, to, tail.stream.file_bytes);
  tail.untold_bytes += bytes;
  out.dropped_bytes += bytes;
}

// Returns the size of the messages.
std::size_t LogTails::read_from(Tail& tail, core::WallTime now, core::logs::Forwarder::Read& out) const {
  std::size_t size = 0;
  const auto add = [&](const core::logs::Line& line) {
    size += out.messages.emplace_back(format_(*tail.of, line)).size();
  };
  for (std::size_t bytes = 0;;) {
    count_losses(tail, out);
    if (const auto dropped = std::exchange(tail.untold_bytes, 0); dropped > 0)
      add({.time = {now},
           .task = tail.stream.task,
           .is_stderr = tail.stream.is_stderr,
           .text = "nomad: about " + std::to_string(dropped) +
                   " bytes of this log were dropped before they could be sent",
           .event = core::logs::kGone});
    if (tail.finished || tail.paused) return size;
    const auto piece = tail.reader->read({}, tail.over);
    for (const auto& line : piece.lines) add(line);
    if (piece.skipped) count_loss(tail, piece.skipped->first, piece.skipped->second, out);
    tail.position = tail.reader->position();
    tail.finished = piece.end && tail.over;
    if (tail.finished && tail.kept)  // its last file may not have been kept
      count_loss(tail, tail.position, {tail.stream.end_file, tail.stream.end_offset}, out);
    bytes += piece.bytes;
    out.more = out.more || !piece.end;
    if (piece.end || std::max(bytes, size) >= kForwardedTurnBytes) return size;
  }
}

// The streams take turns, so that a task with much output does not hold up the others.
core::logs::Forwarder::Read LogTails::read(KeptLogs::View kept, const std::vector<LiveLogs>& live,
                                           core::logs::Forwarder::Reading reading, core::WallTime now) {
  core::logs::Forwarder::Read out;
  kept_ = std::move(kept);
  look_for_streams(live);
  if (reading == core::logs::Forwarder::Reading::losses) {
    for (auto& [key, tail] : tails_) count_losses(tail, out);
    return out;
  }
  save();
  auto at = tails_.lower_bound(next_);
  for (std::size_t left = tails_.size(), size = 0; left > 0; --left, ++at) {
    if (at == tails_.end()) at = tails_.begin();
    if (size >= kForwardedBatchBytes) {
      next_ = at->first;
      out.more = true;
      break;
    }
    size += read_from(at->second, now, out);
  }
  return out;
}

}  // namespace agent::client

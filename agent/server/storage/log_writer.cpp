// SPDX-License-Identifier: MPL-2.0
#include "agent/server/storage/log_writer.h"

#include <utility>

#include "core/base/limits.h"
#include "store/log/tidy.h"

namespace agent::server {
namespace {

// 51 KiB per second: a log of 100 MiB is read in half an hour, and one step delays a save by half
// a millisecond.
constexpr core::Duration kScrubEvery = std::chrono::seconds(5);
constexpr std::size_t kScrubBytes = 256 * core::limits::kKiB;
constexpr std::size_t kMeasureEveryBytes = core::limits::kMiB;

}  // namespace

LogWriter::LogWriter(net::uv::Loop& loop, std::unique_ptr<store::log::RaftLog> log, Callbacks callbacks,
                     core::Logger logger)
    : loop_(loop),
      callbacks_(std::move(callbacks)),
      log_(logger.named("log")),
      disk_(std::move(log)),
      retry_(loop, [this] { next(); }),
      scrub_(loop, [this] { scrub(); }),
      worker_(loop, {.name = "log"}) {
  scrub_.arm(loop_.now() + kScrubEvery);
  measure();
}

void LogWriter::save(core::raft::Save save) {
  saving_.add(std::move(save));
  next();
}

void LogWriter::next() {
  for (auto step = saving_.next(loop_.now()); !std::holds_alternative<Saving::Rest>(step);
       step = saving_.next(loop_.now())) {
    if (const auto* tidy = std::get_if<Saving::Tidy>(&step))
      start(*tidy);
    else
      start(Saving::Write{});
  }
  if (const auto at = saving_.next_wake()) retry_.arm(*at);
}

// The batch is borrowed: it does not change before the answer, and the worker's destructor waits for its
// jobs.
void LogWriter::start(Saving::Write) {
  const std::span<const core::raft::Save> batch(saving_.batch());
  const auto submitted = worker_.submit(
      [disk = disk_, batch]() -> core::Result<bool> {
        TRY(disk->save(batch));
        return disk->wants_preparing();
      },
      lifetime_.guard([this](const core::Result<bool>& saved) { finish(saved); }));
  ASSERT(submitted.ok());  // one save at a time, and reads are bounded by Raft
}

void LogWriter::finish(const core::Result<bool>& saved) {
  const bool was_full = saving_.full();
  if (!saved.ok()) {
    if (!saving_.failed(saved.error(), loop_.now())) return callbacks_.on_failed(saved.error());
    next();
    if (!was_full) callbacks_.on_full(saved.error());
    return;
  }
  auto durable = saving_.saved(*saved);
  unmeasured_bytes_ += durable.bytes;
  if (unmeasured_bytes_ >= kMeasureEveryBytes) measure();
  next();
  if (was_full) callbacks_.on_full(std::nullopt);
  callbacks_.on_saved(std::move(durable.then_send), durable.saved);
}

void LogWriter::start(Saving::Tidy step) {
  const auto submitted =
      worker_.submit([disk = disk_, before = step.drop_before] { return store::log::tidy(*disk, before); },
                     lifetime_.guard([this, step](const core::Result<store::log::Tidied>& tidied) {
                       // Logged only once, since it is tried again after every save.
                       if (!tidied.ok() && !std::exchange(unprepared_, true))
                         LOG(log_, warn, "cannot prepare the next log segment", {"error", tidied.error()});
                       if (!tidied.ok()) return saving_.not_tidied();
                       unprepared_ = false;
                       saving_.tidied(step, tidied->dropped_all, tidied->more);
                       if (step.drop_before && tidied->dropped_all) measure();
                       next();
                     }));
  if (submitted.ok()) return;
  saving_.not_tidied();
  LOG(log_, debug, "log upkeep put off", {"error", submitted.error()});
}

void LogWriter::measure() {
  unmeasured_bytes_ = 0;
  if (!callbacks_.on_measured) return;
  run([disk = disk_] { return disk->space(); },
      lifetime_.guard([this](const core::Result<store::log::RaftLog::Space>& space) {
        if (space.ok()) callbacks_.on_measured(*space);
      }));
}

void LogWriter::scrub() {
  scrub_.arm(loop_.now() + kScrubEvery);
  measure();
  run([disk = disk_] { return disk->scrub(kScrubBytes); },
      lifetime_.guard([this](const core::Result<store::log::RaftLog::Scrubbed>& scrubbed) {
        if (!scrubbed.ok() && scrubbed.error().code == core::Errc::corrupt)
          callbacks_.on_damaged(scrubbed.error());
      }));
}

void LogWriter::read(core::raft::ReadLog ask, net::uv::Done<std::vector<core::raft::Entry>> done) {
  run([disk = disk_, ask] { return disk->read(ask.from, ask.last, ask.bytes_max); },
      lifetime_.guard(
          [this, done = std::move(done)](core::Result<std::vector<core::raft::Entry>> entries) mutable {
            if (!entries.ok() && entries.error().code == core::Errc::corrupt)
              callbacks_.on_damaged(entries.error());
            done(std::move(entries));
          }));
}

}  // namespace agent::server

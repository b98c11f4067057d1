// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/log_times.h"

#include <fcntl.h>

#include "agent/client/paths/beneath.h"

namespace agent::client {

namespace logs = core::logs;

void LogTimes::note(logs::Position position, core::WallTime now) {
  if (control_dir_.empty() || std::chrono::abs(now - last_) < logs::kMarkInterval) return;
  last_ = now;
  if (file_.number() < 0 || count_ >= logs::kMarksMax) rewrite(position);
  // After a short write the file is torn, and is repaired with the next mark.
  if (!posix::write_all(file_.number(), logs::encode_mark({position, now}), name_).ok())
    file_ = posix::Descriptor(-1);
  ++count_;
}

// Marks beyond the position belong to log files that the task has deleted.
void LogTimes::rewrite(logs::Position position) {
  file_ = posix::Descriptor(-1);
  const auto old = posix::read_file(control_dir_ + "/" + name_);
  auto marks = logs::thinned(logs::decode_marks(old.ok() ? *old : ""));
  std::erase_if(marks, [&](const logs::Mark& mark) { return mark.from > position; });
  std::string text(logs::kMarksMagic);
  for (const auto& mark : marks) text += logs::encode_mark(mark);
  count_ = marks.size();
  (void)posix::make_directories(control_dir_, 0700);
  const auto directory = posix::open_directory(control_dir_);
  if (!directory.ok() || !posix::replace_file(control_dir_, name_, text, false).ok()) return;
  if (auto opened = paths::open_file(directory->number(), name_, O_WRONLY | O_APPEND); opened.ok())
    file_ = std::move(*opened);
}

}  // namespace agent::client

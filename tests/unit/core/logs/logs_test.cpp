// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/base/rng.h"
#include "core/logs/marks.h"
#include "core/logs/merge.h"
#include "tests/support/printers.h"

using namespace core::logs;
using namespace std::chrono_literals;

namespace {

constexpr core::WallTime kFirstWrite{1'700'000'000'000'000'000};

Line line_at(core::Duration time) {
  return {.time = {kFirstWrite + time}, .text = core::format_duration(time)};
}

std::string drained(Merge& merge) {
  std::string out;
  while (const auto next = merge.pop()) out += next->second.text + " ";
  return out;
}

}  // namespace

TEST_CASE("lines come out by time, and wait for a source that is awaited", "[logs]") {
  Merge merge;
  merge.set_awaited(1, true);
  for (const auto time : {1s, 4s, 3s}) merge.push(0, line_at(time));  // its clock was set back
  CHECK(drained(merge).empty());
  merge.push(1, line_at(2s));
  CHECK(drained(merge) == "1s 2s ");
  CHECK(merge.bytes(0) > 0);
  merge.set_awaited(1, false);
  CHECK(drained(merge) == "4s 3s ");
  CHECK(merge.empty());
  CHECK(merge.bytes(0) == 0);
}

TEST_CASE("a file of marks is read up to where it is torn", "[logs]") {
  const auto file = std::string(kMarksMagic) + encode_mark({{0, 10}, kFirstWrite}) +
                    encode_mark({{1, 0}, kFirstWrite + 1s});
  for (std::size_t size = 0; size <= file.size(); ++size)
    CHECK(decode_marks(file.substr(0, size)).size() == std::max<std::size_t>(size / kMarkBytes, 1) - 1);
  CHECK(decode_marks("x" + file.substr(1)).empty());
  const auto marks = decode_marks(file);
  CHECK(mark_at(marks, {0, 9}) == nullptr);
  CHECK(mark_at(marks, {0, 5000}) == &marks[0]);
  CHECK(mark_at(marks, {1, 0}) == &marks[1]);
}

TEST_CASE("thinned marks stay few, and date each byte to within a small part of its age", "[logs]") {
  core::Rng rng(GENERATE(1U, 2U));
  std::vector<Mark> all, kept;
  auto now = kFirstWrite;
  for (std::uint64_t offset = 0; offset < 30'000; ++offset) {
    now = now + kMarkInterval + rng.jitter(offset % 100 == 0 ? core::Duration(1h) : core::Duration(50ms));
    all.push_back({{0, offset}, now});
    kept.push_back(all.back());
    if (kept.size() < kMarksMax) continue;
    kept = thinned(kept);
    REQUIRE(kept.size() < kMarksMax / 2);
  }
  CHECK(std::ranges::all_of(all, [&](const Mark& mark) {
    return mark.time - mark_at(kept, mark.from)->time <= (now - mark.time) / 16;
  }));
}

// SPDX-License-Identifier: MPL-2.0
#include "core/logs/cursor.h"

#include <catch2/catch.hpp>
#include <random>

namespace {

// A node's log: three files of ten bytes, read in pieces of four.
struct Rotating {
  std::string written, copied;
  core::logs::Cursor cursor;

  void write(std::size_t bytes) {
    for (; bytes > 0; --bytes) written += static_cast<char>(written.size() % 251);
  }
  std::size_t first() const { return (std::max<std::size_t>(written.size() / 10, 2) - 2) * 10; }
  // `meanwhile`: the bytes that are written after the first piece.
  bool copy(std::size_t meanwhile) {
    for (;;) {
      for (auto at = first() + cursor.begin_request(); at < written.size(); at = std::max(at, first())) {
        const auto piece = written.substr(at, std::min<std::size_t>(4, 10 - at % 10));
        const auto fresh = cursor.take(at / 10, at % 10 + piece.size(), piece);
        if (!fresh) break;
        copied += *fresh;
        at += piece.size();
        if (at == written.size()) break;
        write(std::exchange(meanwhile, 0));
      }
      if (const auto done = cursor.end_request(); !done.ok() || *done) return done.ok();
    }
  }
};

}  // namespace

TEST_CASE("a rotating log is read whole, or the loss is noticed", "[logs]") {
  const std::size_t most = GENERATE(9, 25);
  int losses = 0;
  for (unsigned seed = 1; seed <= 200; ++seed) {
    CAPTURE(most, seed);
    std::minstd_rand random(seed);
    Rotating log;
    bool whole = true;
    for (int round = 0; round < 20 && whole; ++round) {
      log.write(random() % most);
      whole = log.copy(random() % most);
      REQUIRE((whole ? log.written == log.copied : log.written.starts_with(log.copied)));
    }
    losses += whole ? 0 : 1;
  }
  CHECK((losses > 0) == (most > 10));
}

// SPDX-License-Identifier: MPL-2.0
#include "cli/terminal.h"

#include <catch2/catch.hpp>

#include <unistd.h>
#include <csignal>

namespace {

struct File {
  explicit File(const char* path, const char* mode = "w+") : stream(std::fopen(path, mode)) {}
  explicit File(std::FILE* opened) : stream(opened) {}
  ~File() { std::fclose(stream); }
  File(const File&) = delete;
  std::string text() const {
    std::string out;
    std::rewind(stream);
    for (int c = 0; (c = std::getc(stream)) != EOF;) out += static_cast<char>(c);
    return out;
  }
  std::FILE* stream;
};

}  // namespace

TEST_CASE("output that is lost on a full disk is an error", "[cli]") {
  File full("/dev/full", "w"), err(std::tmpfile());
  cli::Terminal terminal(stdin, full.stream, err.stream);
  terminal.out("much");
  CHECK(terminal.end(0) == 1);
  CHECK(err.text() == "Error writing the output: No space left on device\n");
}

TEST_CASE("output that arrives leaves the exit code as it is", "[cli]") {
  File out(std::tmpfile()), err(std::tmpfile());
  cli::Terminal terminal(stdin, out.stream, err.stream);
  terminal.out("a\x1b[1m\nb");
  CHECK(terminal.end(2) == 2);
  CHECK(out.text() == "a\\u001b[1m\nb\n");
  CHECK(terminal.columns() == 0);
}

TEST_CASE("a reader that has read enough is no error, one that was never there is", "[cli]") {
  ::signal(SIGPIPE, SIG_IGN);
  const bool read = GENERATE(true, false);
  int ends[2];
  REQUIRE(::pipe(ends) == 0);
  File err(std::tmpfile());
  {
    File out(::fdopen(ends[1], "w"));
    cli::Terminal terminal(stdin, out.stream, err.stream);
    if (read) terminal.out("first");
    ::close(ends[0]);
    terminal.out("second");
    CHECK(!terminal.raw("third"));
    CHECK(terminal.end(0) == (read ? 0 : 1));
  }
}

TEST_CASE("a reader may leave in the middle of the first line", "[cli]") {
  ::signal(SIGPIPE, SIG_IGN);
  std::FILE* const head = ::popen("head -c 1 >/dev/null", "w");
  REQUIRE(head != nullptr);
  File err(std::tmpfile());
  cli::Terminal terminal(stdin, head, err.stream);
  CHECK(!terminal.raw(std::string(1 << 20, 'x')));
  CHECK(terminal.end(0) == 0);
  ::pclose(head);
}

// SPDX-License-Identifier: MPL-2.0
// Both ends of a copy, without the network between them.
#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "agent/client/copy/tree_receiver.h"
#include "agent/client/copy/tree_sender.h"
#include "agent/client/posix.h"
#include "tests/unit/agent/client/rig.h"

namespace {

namespace fs = std::filesystem;
namespace copy = agent::client::copy;
using copy::kBlockBytes;

struct TwoTrees {
  test::TempDir root;
  std::string from = root / "from", to = root / "to";
  copy::TreeSender sender{"secret"};
  copy::TreeReceiver receiver{copy::Tree{{to, ""}}, "secret"};
  std::function<void()> after_scan = [] {}, before_finish = [] {};

  TwoTrees() {
    fs::create_directory(from);
    fs::create_directory(to);
  }
  static void put(const std::string& path, std::uint64_t offset, const std::string& data) {
    const agent::client::posix::Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
    REQUIRE(::pwrite(file.number(), data.data(), data.size(), static_cast<off_t>(offset)) ==
            std::ssize(data));
  }
  static struct stat info(const std::string& path) {
    struct stat out {};
    REQUIRE(::lstat(path.c_str(), &out) == 0);
    return out;
  }
  bool same(const std::string& name) const {
    return agent::client::posix::read_file(from + name).value() ==
           agent::client::posix::read_file(to + name).value();
  }
  core::Result<core::Bytes> ask(const copy::Request& request) {
    return sender.answer(copy::decode_request(encode(request)).value(), {copy::Tree{{from, ""}}});
  }
  // The bytes that were sent.
  core::Result<std::uint64_t> pass(bool last) {
    std::uint64_t bytes = 0;
    TRY(receiver.begin());
    for (std::optional<copy::Position> at = copy::Position{}; at;) {
      TRY(const auto batch, ask({.kind = copy::Request::Kind::scan, .last = last, .at = *at}));
      after_scan();
      TRY(const auto wanted, receiver.take(batch));
      for (const auto& ranges : wanted.reads) {
        TRY(const auto data, ask({.kind = copy::Request::Kind::read, .last = last, .ranges = ranges}));
        TRY(const auto written, receiver.write(ranges, data));
        bytes += written;
      }
      at = wanted.next;
    }
    before_finish();
    TRY(receiver.finish(last));
    return bytes;
  }
  std::uint64_t good_pass(bool last = true) {
    const auto bytes = pass(last);
    INFO((bytes.ok() ? std::string() : bytes.error().detail));
    REQUIRE(bytes.ok());
    return *bytes;
  }
};

}  // namespace

TEST_CASE("a copy keeps modes, times, links, attributes and holes", "[volumes][copy]") {
  TwoTrees t;
  fs::create_directories(t.from + "/dir/empty");
  t.put(t.from + "/dir/not utf-8 \xff", 0, "text");
  t.put(t.from + "/sparse", std::uint64_t{1} << 32, "end");
  fs::create_hard_link(t.from + "/dir/not utf-8 \xff", t.from + "/second");
  fs::create_symlink("/etc/passwd", t.from + "/link");
  REQUIRE(::mkfifo((t.from + "/pipe").c_str(), 0640) == 0);
  const bool has_attributes = ::setxattr((t.from + "/second").c_str(), "user.note", "a\0b", 3, 0) == 0;
  REQUIRE(::chmod((t.from + "/second").c_str(), 04551) == 0);
  const timespec times[] = {{1'000'000, 5}, {2'000'000, 7}};
  for (const char* name : {"/second", "/link", "/dir"})
    REQUIRE(::utimensat(AT_FDCWD, (t.from + name).c_str(), times, AT_SYMLINK_NOFOLLOW) == 0);

  CHECK(t.good_pass() < kBlockBytes);
  for (const char* name : {"", "/dir", "/dir/empty", "/second", "/link", "/pipe", "/sparse"}) {
    INFO(name);
    const auto source = t.info(t.from + name), made = t.info(t.to + name);
    CHECK(made.st_mode == source.st_mode);
    CHECK(made.st_mtim.tv_sec == source.st_mtim.tv_sec);
    CHECK(made.st_mtim.tv_nsec == source.st_mtim.tv_nsec);
  }
  CHECK(t.info(t.to + "/second").st_atim.tv_sec == 1'000'000);
  CHECK(t.info(t.to + "/second").st_ino == t.info(t.to + "/dir/not utf-8 \xff").st_ino);
  CHECK(fs::read_symlink(t.to + "/link").string() == "/etc/passwd");
  CHECK(t.info(t.to + "/sparse").st_size == t.info(t.from + "/sparse").st_size);
  CHECK(t.info(t.to + "/sparse").st_blocks < 1024);
  CHECK((::getxattr((t.to + "/second").c_str(), "user.note", nullptr, 0) == 3) == has_attributes);
}

TEST_CASE("a later pass sends what has changed, and removes what is gone", "[volumes][copy]") {
  TwoTrees t;
  t.put(t.from + "/table", 0, std::string(100 * kBlockBytes + 10, 'a'));
  t.put(t.from + "/short", 0, std::string(3 * kBlockBytes, 'b'));
  t.put(t.from + "/one", 0, "shared");
  fs::create_hard_link(t.from + "/one", t.from + "/two");
  fs::create_directories(t.from + "/becomes a file/inside");
  t.good_pass(false);
  CHECK(t.good_pass(false) == 0);

  const auto written = fs::last_write_time(t.from + "/table");
  t.put(t.from + "/table", 50 * kBlockBytes + 1, "x");
  fs::last_write_time(t.from + "/table", written);
  fs::resize_file(t.from + "/short", 5);
  fs::resize_file(t.from + "/short", 2 * kBlockBytes);
  fs::remove(t.from + "/two");
  t.put(t.from + "/two", 0, "SHARED");
  fs::remove_all(t.from + "/becomes a file");
  t.put(t.from + "/becomes a file", 0, "now");
  t.put(t.to + "/stray", 0, "x");
  CHECK(t.good_pass() < 3 * kBlockBytes);
  for (const char* name : {"/table", "/short", "/one", "/two", "/becomes a file"}) CHECK(t.same(name));
  CHECK_FALSE(fs::exists(t.to + "/stray"));
}

TEST_CASE("files may vanish during a pass, but the last one finds any difference", "[volumes][copy]") {
  TwoTrees t;
  t.put(t.from + "/file", 0, "before");
  SECTION("a task removes a file") {
    t.after_scan = [&] { fs::remove(t.from + "/file"); };
    t.good_pass(false);
    t.good_pass();
    CHECK(fs::is_empty(t.to));
    return;
  }
  SECTION("the source is not at rest") {
    t.after_scan = [&] { t.put(t.from + "/file", 0, "BEFORE"); };
  }
  SECTION("the copy is damaged") {
    t.before_finish = [&] { t.put(t.to + "/file", 0, "damaged"); };
  }
  const auto failed = t.pass(true);
  REQUIRE_FALSE(failed.ok());
  CHECK(failed.error().code == core::Errc::corrupt);
  t.after_scan = t.before_finish = [] {};
  t.good_pass();
  CHECK(t.same("/file"));
}

TEST_CASE("entries that lead out of the copy are refused", "[volumes][copy]") {
  TwoTrees t;
  copy::Batch batch;
  const auto add = [&](const std::string& path, std::uint32_t type, const std::string& same_as = "") {
    copy::Entry entry;
    entry.path = path;
    entry.mode = type | 0700;
    entry.target = type == S_IFLNK ? t.from : "";
    entry.same_as = same_as;
    batch.parts.push_back({entry, {batch.parts.size(), 0, 0}});
  };
  add(".", S_IFDIR);
  add("./link", S_IFLNK);
  SECTION("by its name") { add("./../from/new", S_IFREG); }
  SECTION("through a link") { add("./link/new", S_IFREG); }
  SECTION("as a hard link") { add("./new", S_IFREG, "../from"); }
  SECTION("as a device") { add("./disk", S_IFBLK); }
  REQUIRE(t.receiver.begin().ok());
  const auto taken = t.receiver.take(encode(batch));
  REQUIRE_FALSE(taken.ok());
  CHECK(taken.error().code == core::Errc::denied);
  CHECK(fs::is_empty(t.from));
}

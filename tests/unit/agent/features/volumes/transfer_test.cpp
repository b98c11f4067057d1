// SPDX-License-Identifier: MPL-2.0
// Both ends of imports and exports, without the network between them.
#include <catch2/catch.hpp>

#include <fcntl.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <filesystem>

#include "agent/client/posix.h"
#include "agent/features/volumes/client/transfer/node_end.h"
#include "agent/features/volumes/client/volume_disk.h"
#include "agent/features/volumes/volume_transfer.h"
#include "net/secure/keys.h"
#include "tests/support/temp_dir.h"

namespace {

namespace ends = agent::client::transfer;
using Catch::Contains;

struct TransferRig {
  test::TempDir root;
  std::shared_ptr<agent::client::VolumeDisk> disk = std::make_shared<agent::client::VolumeDisk>(
      agent::client::VolumePlaces{root / "volumes", "", {}}, root / "state", core::Logger());
  ends::NodeEnd node{disk, root / "volumes"};
  ends::NodeEnd::Request request{.ns = "default", .name = "data", .imports = true, .job = {"shop"}};
  core::WallTime now = core::WallTime{} + std::chrono::seconds(std::time(nullptr));
  agent::Transfer transfer;
  agent::TransferProgress progress;
  std::function<core::Status()> before_request = core::ok_status;

  TransferRig() {
    transfer.show = [this](const auto& shown) { progress = shown; };
    transfer.ask = [this](const core::Bytes& body) -> core::Result<core::Bytes> {
      REQUIRE(body.size() <= core::limits::kHttpBodyBytesMax);
      TRY(before_request());
      return node.answer(request, {request.offered ? request.offered->host_path : "", ""}, body, now);
    };
    shell("mkdir from");
  }
  void shell(const std::string& script) const {
    CAPTURE(script);
    REQUIRE(std::system(("set -e; cd " + root.path() + "; " + script).c_str()) == 0);
  }
  // All kinds of files, and more data than one batch of an archive has.
  void fill() const {
    shell(
        "cd from; mkdir -p d/e empty; echo one >d/e/f; ln d/e/f z; ln -s /etc/passwd link; mkfifo pipe; : "
        ">nothing;"
        "echo a >$(printf 'caf\\351'); echo b >$(printf 'e\\314\\201'); head -c 40000000 /dev/urandom >large;"
        "truncate -s 1G holes only-holes; echo end >>holes; chmod 0640 z; chmod 2750 d; chmod 0700 .;"
        "[ $(id -u) != 0 ] || chown -h 70:71 . z link; touch -d 2020-02-02 d/e/f d .");
    (void)::setxattr((root / "from/large").c_str(), "user.note", "a\0b", 3, 0);
  }
  core::Result<agent::Imported> import(const std::string& name) {
    progress = {};
    if (!name.ends_with("tar")) return agent::import_folder(root / name, transfer);
    const net::uv::Descriptor file(::open((root / name).c_str(), O_RDONLY | O_CLOEXEC));
    return agent::import_archive(file.number(), transfer);
  }
  core::Status export_to(const std::string& name) {
    progress = {};
    if (!name.ends_with("tar"))
      return shell("mkdir -p " + name), agent::export_folder(root / name, false, transfer);
    const net::uv::Descriptor file(::open((root / name).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    return agent::export_archive(file.number(), ".", transfer);
  }
  // The path of the trash's entry.
  std::string imported(const std::string& name) {
    const auto done = import(name);
    if (!done.ok()) FAIL(done.error().detail);
    return root / ("volumes/.nomad/trash/" + done->entry);
  }
  // Makes "from" the node's volume.
  void offer() {
    request.offered = core::client::volumes::imported_volume(request, net::secure::random_uuid());
    request.offered->host_path = root / ("volumes/" + request.offered->id);
    shell("mkdir -p volumes; mv from " + request.offered->host_path + "; ln -s " +
          request.offered->host_path + " from");
  }
  void break_after(std::uint64_t bytes) {
    before_request = [this, bytes]() -> core::Status {
      if (progress.sent < bytes) return core::ok_status();
      return core::Error{core::Errc::unavailable, "the connection is lost"};
    };
  }
  void check_same(const std::string& path) const {
    const auto described = [](const std::string& top) {
      std::vector<std::string> out;
      auto listing = agent::client::copy::list_tree({{top, ""}}).value();
      CHECK(listing.bytes < 50'000'000);
      for (auto& entry : listing.entries) {
        entry.accessed = {};
        out.push_back(entry.path + " " + core::to_hex(core::digest({encode(entry)})));
      }
      return out;
    };
    CHECK(described(path) == described(root / "from"));
    shell("for f in large z caf*; do cmp from/$f " + path + "/$f; done; [ $(tail -c 4 " + path +
          "/holes) = end ]");
  }
};

}  // namespace

TEST_CASE("an interrupted import leaves no volume, and continues with a source that has changed",
          "[volume]") {
  TransferRig rig;
  rig.fill();
  const std::string source = GENERATE("from", "from.tar");
  const auto pack = [&] { rig.shell("tar -C from --format=posix --xattrs -S -cf from.tar ."); };
  rig.shell("echo >from/a-gone");
  pack();
  rig.break_after(20'000'000);
  REQUIRE_FALSE(rig.import(source).ok());
  CHECK(rig.disk->trash()->empty());
  CHECK(agent::client::posix::list(rig.root / "volumes") == std::vector<std::string>{".nomad"});

  rig.node = ends::NodeEnd(rig.disk, rig.root / "volumes");
  rig.before_request = core::ok_status;
  rig.shell("rm from/a-gone; echo changed | dd of=from/large conv=notrunc status=none");
  pack();
  rig.check_same(rig.imported(source));
  CHECK(rig.progress.sent < 21'000'000);
  REQUIRE(rig.disk->trash()->size() == 1);
  CHECK(rig.disk->trash()->front().volume.created_by.text == "shop");
}

TEST_CASE("an interrupted export continues, and its archive can be imported", "[volume]") {
  TransferRig rig;
  rig.fill();
  rig.offer();
  rig.request.imports = false;
  const std::string target = GENERATE("to", "to.tar");
  rig.break_after(20'000'000);
  REQUIRE_FALSE(rig.export_to(target).ok());
  rig.before_request = core::ok_status;
  REQUIRE(rig.export_to(target).ok());
  CHECK(rig.progress.sent < 21'000'000);
  if (target != "to")
    rig.shell(
        "mkdir to; tar -C to --xattrs --warning=none -xpf to.tar; [ $(stat -c %s to.tar) -lt 41000000 ]");
  rig.check_same(rig.root / "to");
  rig.request.imports = rig.request.replace = true;
  rig.check_same(rig.imported(target));
}

TEST_CASE("a transfer fails if its source changes meanwhile, unless it is live", "[volume]") {
  TransferRig rig;
  rig.shell("echo one >from/file");
  rig.transfer.live = GENERATE(false, true);
  rig.transfer.show = [&](const auto&) { rig.shell("echo >>from/other"); };
  CHECK(rig.import("from").ok() == rig.transfer.live);
  CHECK(rig.disk->trash()->size() == (rig.transfer.live ? 1 : 0));
  rig.offer();
  rig.request.imports = false;
  CHECK(rig.export_to("to.tar").ok() == rig.transfer.live);
}

TEST_CASE("an import is refused while the volume has data, a user or a procedure", "[volume]") {
  TransferRig rig;
  rig.offer();
  CHECK(rig.import("from")->replaces);
  rig.shell("echo old >from/file");
  CHECK_THAT(rig.import("from").error().detail, Contains("-replace"));
  rig.request.replace = true;
  rig.request.offered->hold = core::model::VolumeHold::restore;
  CHECK_THAT(rig.import("from").error().detail, Contains("is being restored"));
  rig.request.offered->hold = core::model::VolumeHold::none;
  rig.transfer.confirm = [&] { return rig.request.in_use = true, core::ok_status(); };
  CHECK_THAT(rig.import("from").error().detail, Contains("in use"));
  rig.request.imports = false;
  CHECK_THAT(rig.export_to("to").error().detail, Contains("-live"));
  CHECK(rig.disk->trash()->size() == 1);
}

TEST_CASE("a faulty archive is refused before the node is asked", "[volume]") {
  const auto [script, said] = GENERATE(table<std::string, std::string>(
      {{"tar -P --transform s,f,../f, -cf bad.tar f", "outside the volume"},
       {"tar -P -cf bad.tar $PWD/f", "outside the volume"},
       {"ln -s /tmp d; tar --transform s,^f,d/f, -cf bad.tar d f", "with files below it"},
       {"ln f g; tar -P --transform s,f,../f,Rh -cf bad.tar f g", "outside the volume"},
       {"tar -cf bad.tar f; tar -rf bad.tar f", "occurs twice"},
       {"tar -C /dev -cf bad.tar null", "device file"},
       {"tar -cf bad.tar f; truncate -s 1024 bad.tar", "cut off"},
       {"tar -czf bad.tar f; truncate -s 60 bad.tar", "damaged"},
       {"cp f g; tar -cf bad.tar f g; dd if=/dev/zero of=bad.tar seek=2 count=1 conv=notrunc status=none",
        "damaged"},
       {"tar -cf one.tar f; cat one.tar one.tar >bad.tar", "occurs twice"},
       {"seq 1000 >bad.tar", "no tar archive"}}));
  TransferRig rig;
  rig.shell("echo text >f; " + script);
  rig.before_request = [] { return core::invalid("the node is asked"); };
  CHECK_THAT(rig.import("bad.tar").error().detail, Contains(said));
}

TEST_CASE("an archive may have any order, and keeps a set-user-id bit only on request", "[volume]") {
  TransferRig rig;
  rig.request.setuid = GENERATE(false, true);
  rig.shell(
      "cd from; mkdir -p a/b; echo x >a/b/z; chmod 4755 a/b/z; ln a/b/z a/b/c; chmod 0710 a;"
      "tar --no-recursion -czf ../any.tar a/b/z a/b/c a");
  rig.shell("cd " + rig.imported("any.tar") +
            "; [ \"$(echo $(stat -c %a . a a/b a/b/c) $(stat -c %h a/b/z))\" = '755 710 755 " +
            (rig.request.setuid ? "4755" : "755") + " 2' ]");
  CHECK(rig.progress.privileged == 2);
}

TEST_CASE("a node takes no step out of turn, and removes an import that is given up", "[volume]") {
  TransferRig rig;
  const auto ask = [&](ends::Step step, const char* secret) {
    return rig.transfer.ask(encode(ends::Message{step, secret, {}})).ok();
  };
  REQUIRE(ask(ends::Step::begin, "one"));
  REQUIRE(ask(ends::Step::begin, "two"));
  CHECK_FALSE(ask(ends::Step::write, "one"));
  CHECK(ask(ends::Step::write, "two"));
  CHECK_FALSE(ask(ends::Step::finish, "two"));
  for (const int days : {6, 8}) {
    rig.node.tidy(rig.now + std::chrono::hours(24 * days));
    CHECK(std::filesystem::is_empty(rig.root / "volumes/.nomad/imports") == (days == 8));
  }
}

// SPDX-License-Identifier: MPL-2.0
// Large attachments: their lists of files, and how the versions of a job keep their images.
#include <catch2/catch.hpp>

#include "core/base/limits/attachments.h"
#include "core/base/text/base64.h"
#include "core/features/images/model/event_images.h"
#include "core/features/machines/backup/saved_images.h"
#include "core/model/job/derived/stored_attachments.h"
#include "core/model/job/large_attachment.h"
#include "core/model/log/needed_level.h"
#include "core/server/commands/commands.h"
#include "tests/support/builders.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
using namespace core::server;

namespace {

ImageContent large_edition(int edition) {
  return {{"sha256:" + hex(sha256(std::to_string(edition))), 1}, {}};
}

struct LargeScene : test::Fed {
  Rng rng{1};
  UuidSeries ids{1};

  Status run(std::optional<int> edition, const std::string& destination = "/srv") {
    auto job = test::JobBuilder("shop").build();
    job.groups[0].tasks[0].driver = "exec";
    job.groups[0].tasks[0].attachments = {{.name = "site", .destination = destination}};
    AttachmentContents contents;
    if (edition) contents["site"] = large_content({large_edition(*edition).digest(), Bytes(32, 'k')});
    TRY(check_attachments(job, contents));
    const AttachmentKeys keys{
        [](const Variable& stored) -> Result<Bytes> { return *from_base64(stored.sealed.bytes); },
        [](const VariableKey&, ByteView plain) -> Result<SealedItems> {
          return SealedItems{"key", to_base64(plain)};
        },
        [this] { return make_uuid(rng); }};
    TRY(auto settled, settle_attachments(job, contents, view(), keys, true));
    Setting setting{.view = view(), .rng = rng, .eval_ids = ids, .now = {}, .region = "global"};
    TRY(const auto prepared,
        prepare(RegisterJob{.job = settled.job, .job_modify_index = {}, .attachments = settled.added},
                setting));
    done(std::get<Write>(prepared).event);
    return ok_status();
  }
  void push(int edition, const std::string& ns = "default") {
    done(ImagePushed{{ns, large_edition(edition).digest()},
                     "files:latest",
                     large_edition(edition),
                     NodeId{test::uuid(1)}});
  }
  bool outlasts_sweep(int edition) {
    const ImageKey image{"default", large_edition(edition).digest()};
    done(ImagesSwept{{image}});
    return view().record(image_key(image)) != nullptr;
  }
};

FileList listed_site() {
  auto files = list_of({{"", true, 0755}, {"index", false, 0644, "page"}});
  files.push_back({"latest", ListedFile::Kind::link, 0777, 0, "/etc"});
  assign_layers(files);
  return files;
}

}  // namespace

TEST_CASE("the image of a large attachment stays as long as a version has it", "[attachments]") {
  LargeScene s;
  s.push(0, "other");
  CHECK_FALSE(s.run(0).ok());
  for (int edition = 0; edition <= static_cast<int>(limits::kJobVersionsKept); ++edition) {
    s.push(edition);
    CHECK(s.outlasts_sweep(0));
    REQUIRE(s.run(edition).ok());
  }
  CHECK_FALSE(s.outlasts_sweep(0));
  REQUIRE(s.run(std::nullopt).ok());
  CHECK(s.outlasts_sweep(1));
  CHECK(backup::images_in_use(s.view()).size() == 1);
  CHECK_FALSE(s.run(std::nullopt, "local/site").ok());
}

TEST_CASE("a list of files that could write elsewhere, or without end, is refused", "[attachments]") {
  auto files = listed_site();
  REQUIRE((unpack_file_list(pack_file_list(files)).value() == files));
  auto more = files[1];
  SECTION("a path through a link, or outside") {
    more.path = GENERATE("latest/passwd", "m/../../x", "z/x", "latest");
    files.push_back(more);
  }
  SECTION("a link as the attachment itself") { files = {{"", ListedFile::Kind::link, 0777, 0, "/"}}; }
  SECTION("a setuid file") { files[1].mode = 04755; }
  SECTION("another kind") { files[2].kind = ListedFile::Kind{3}; }
  SECTION("too many bytes") { files[1].size = GENERATE(limits::kLargeBytesMax + 1, ~std::uint64_t{0}); }
  SECTION("no entry") { files.clear(); }
  CHECK_FALSE(unpack_file_list(pack_file_list(files)).ok());
}

TEST_CASE("only as many attachments become large as the log needs", "[attachments]") {
  const auto sized = [](std::size_t kib) { return attached_value(std::string(kib << 10U, 'x')); };
  AttachmentContents contents{{"a", sized(600)}, {"b", sized(700)}, {"value", sized(720)}};
  CHECK(choose_large(contents, {"a", "b"}).empty());
  contents["c"] = sized(100);
  CHECK(choose_large(contents, {"a", "b", "c"}) == std::vector<std::string>{"b"});
}

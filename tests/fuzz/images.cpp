// SPDX-License-Identifier: MPL-2.0
// What a registry sends.
#include <sys/mman.h>
#include <unistd.h>
#include <format>
#include <numeric>

#include "agent/client/drivers/oci/images/layer.h"
#include "agent/client/executor/rootfs.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/assert.h"
#include "core/oci/challenge.h"
#include "core/oci/runtime_config.h"
#include "core/oci/seccomp.h"
#include "core/oci/tar.h"
#include "tests/fuzz/target.h"

namespace fuzz {
namespace {

namespace posix = agent::client::posix;

void image_documents(core::ByteView in) {
  namespace oci = core::oci;
  if (const auto manifest = oci::parse_manifest(in); manifest.ok()) {
    for (const auto& one : manifest->config ? manifest->layers : manifest->manifests)
      ASSERT(oci::hex_of(one.digest).find_first_of("/.") == std::string::npos);
    (void)oci::choose_manifest(*manifest, "amd64");
  }
  if (const auto config = oci::parse_config(in, "arm64"); config.ok()) {
    (void)oci::mounts_of({}, *config);
    const auto user = oci::resolve_user(config->user, {}, {std::string(in), std::string(in)});
    if (const auto encoded = oci::runtime_config({}, *config, {}); encoded.ok() && user.ok())
      (void)oci::config_json(*encoded, *user);
  }
  oci::parse_challenge(in);
  oci::TarReader archive([rest = std::string_view(in)]() mutable {
    return core::Result<std::string_view>(std::exchange(rest, {}));
  });
  for (auto entry = archive.next(); entry.ok() && *entry; entry = archive.next())
    for (const auto& extent : (*entry)->extents) ASSERT(extent.offset + extent.size <= (*entry)->size);
  (void)oci::seccomp_for_runtime(in, {"amd64", {}, true});
}

// Changed bytes never have the checksums of tar, so every four describe an entry: its type, two parts of its
// name, and what it links to.
void write_layer(core::ByteView in, int file, const std::string& outside) {
  const std::string names[] = {
      "a", "b", "a/b", "..", ".", ".wh.a", ".wh.b", ".wh..wh..opq", "../../outside", outside, ".wh...", ""};
  constexpr std::string_view kTypes = "052631";  // file, directory, link, FIFO, device, hard link
  std::string archive;
  for (; in.size() >= 4; in.remove_prefix(4)) {
    const auto name = [&](std::size_t i) {
      return names[static_cast<unsigned char>(in[i]) % std::size(names)];
    };
    std::string header(512, '\0');
    const auto put = [&](std::size_t at, const std::string& text) { header.replace(at, text.size(), text); };
    put(0, name(1) + "/" + name(2));
    for (const std::size_t number : {108, 116, 124, 136}) put(number, "0");
    put(100, "755");
    put(148, std::string(8, ' ') + kTypes[static_cast<unsigned char>(in[0]) % kTypes.size()] + name(3));
    put(257, std::string("ustar\00000", 8));
    put(148, std::format("{:06o}", std::accumulate(header.begin(), header.end(), 0)) + '\0');
    archive += header;
  }
  ASSERT(posix::write_all(file, archive + std::string(1024, '\0'), "a layer").ok());
}

// Two layers are unpacked and applied, and nothing beside them changes. Without root none is unpacked.
void image_layers(core::ByteView in) {
  const auto work = "/tmp/nomad-fuzz-" + std::to_string(::getpid()), outside = work + "/outside";
  ASSERT(posix::make_directories(outside + "/a", 0777).ok() &&
         posix::make_directories(work + "/copy", 0755).ok());
  for (const auto part : {in.substr(0, in.size() / 2), in.substr(in.size() / 2)}) {
    const posix::Descriptor file(::memfd_create("layer", MFD_CLOEXEC));
    write_layer(part.substr(0, 64), file.number(), outside);
    if (agent::client::images::unpack_layer(file.number(), work + "/layer", 1 << 20).ok())
      (void)agent::client::copy_layer(work + "/layer/fs", work + "/copy");
    ASSERT(agent::client::paths::remove_tree(work + "/layer").ok());
  }
  ASSERT(posix::list(work).size() == 2 && posix::list(outside) == std::vector<std::string>{"a"} &&
         posix::list(outside + "/a").empty());
  ASSERT(agent::client::paths::remove_tree(work).ok());
}

}  // namespace

std::vector<Target> image_targets() {
  return {{"image-manifest", image_documents, [] { return literals_of("core/oci"); }},
          {"image-layers", image_layers,
           [] { return std::vector<core::Bytes>{core::Bytes("\2\4\0\11\0\0\5\0", 8)}; }}};
}

}  // namespace fuzz

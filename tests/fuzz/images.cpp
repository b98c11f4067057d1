// SPDX-License-Identifier: MPL-2.0
// What a registry sends.
#include <archive.h>
#include <archive_entry.h>
#include <sys/mman.h>
#include <unistd.h>

#include "agent/client/drivers/oci/images/layer.h"
#include "agent/client/executor/rootfs.h"
#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/assert.h"
#include "core/oci/challenge.h"
#include "core/oci/runtime_config.h"
#include "core/oci/seccomp.h"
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
    oci::Plan plan;
    plan.image = *config;
    (void)oci::mounts_of({}, *config);
    (void)oci::runtime_config(plan, {std::string(in), std::string(in)});
  }
  oci::parse_challenge(in);
  (void)oci::seccomp_for_runtime(in, {"amd64", {}, true});
}

// Changed bytes never have the checksums of tar, so every four describe an entry: its type, two parts of its
// name, and what it links to.
void write_layer(core::ByteView in, int file, const std::string& outside) {
  const std::string names[] = {
      "a", "b", "a/b", "..", ".", ".wh.a", ".wh.b", ".wh..wh..opq", "../../outside", outside, ".wh...", ""};
  constexpr unsigned kTypes[] = {AE_IFREG, AE_IFDIR, AE_IFLNK, AE_IFIFO, AE_IFCHR, 0};
  auto* out = archive_write_new();
  archive_write_set_format_pax_restricted(out);
  archive_write_open_fd(out, file);
  for (; in.size() >= 4; in.remove_prefix(4)) {
    const auto name = [&](std::size_t i) {
      return names[static_cast<unsigned char>(in[i]) % std::size(names)];
    };
    const auto type = kTypes[static_cast<unsigned char>(in[0]) % std::size(kTypes)];
    auto* entry = archive_entry_new();
    archive_entry_set_pathname(entry, (name(1) + "/" + name(2)).c_str());
    archive_entry_set_mode(entry, (type == 0 ? AE_IFREG : type) | 0755U);
    archive_entry_set_size(entry, 0);
    if (type == AE_IFLNK) archive_entry_set_symlink(entry, name(3).c_str());
    if (type == 0) archive_entry_set_hardlink(entry, name(3).c_str());
    archive_write_header(out, entry);
    archive_entry_free(entry);
  }
  archive_write_free(out);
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

// SPDX-License-Identifier: MPL-2.0
#include "cli/features/images/push.h"

#include <sys/utsname.h>

#include <format>

#include "cli/common/progress.h"
#include "core/base/limits/images.h"
#include "core/base/text/join.h"
#include "core/features/images/model/names.h"
#include "core/features/images/model/user_api.h"
#include "net/http/zip.h"

namespace cli::image {
namespace {

constexpr const char* kPushFails = "Error pushing the image";
// How often the node's offset may fail to advance. A concurrent push of the same layer can reset it.
constexpr int kPushSetbacks = 3;
constexpr std::uint64_t kAnnouncedLayerBytes = 16 << 20;

// Returns the bytes that were sent, before compression.
core::Result<std::uint64_t> send_blob(const Call& call, const core::NodeId& node, std::string_view bytes,
                                      core::model::BlobProgress at) {
  std::uint64_t sent = 0;
  const bool compressible = !bytes.starts_with("\x1f\x8b");
  bool worth_it = compressible;
  core::Duration packing{};  // the time that the last compression took
  int setbacks = 0;
  const auto digest = at.digest;
  do {
    if (at.offset > bytes.size() || setbacks > kPushSetbacks)
      return core::Error{core::Errc::conflict,
                         std::format("{}: the node does not keep layer {:.19}", kPushFails, digest)};
    const auto part = bytes.substr(at.offset, core::limits::kImagePieceBytesMax);
    const auto began = call.context.now();
    auto packed = worth_it ? net::http::gzip(part) : core::Bytes();
    const bool compresses = worth_it && packed.ok() && packed->size() < part.size();
    const auto ready = call.context.now();
    TRY(const auto reply,
        call.put(kPushFails, "/v1/client/images/blob", compresses ? std::move(*packed) : std::string(part),
                 {{"node_id", node.text},
                  {"digest", digest},
                  {"size", std::to_string(bytes.size())},
                  {"offset", std::to_string(at.offset)},
                  {"gzip", compresses ? "true" : "false"}}));
    const auto before = at.offset;
    TRY(at, call.shown<core::model::BlobProgress>(kPushFails, reply.body.root()));
    if (at.offset <= before) ++setbacks;
    sent += part.size();
    // Compress the next part only if sending takes longer than compressing, which is not so on a fast
    // network.
    if (worth_it) packing = ready - began;
    worth_it = compressible && call.context.now() - ready > packing;
  } while (at.offset != bytes.size());
  return sent;
}

// Sends the blobs that the node lacks, and returns a summary for the user.
core::Result<std::string> send_missing(const Call& call, const ArchivedImage& image,
                                       const core::NodeId& node) {
  TRY(const auto reply, call.put(kPushFails, "/v1/client/images/missing", core::to_json(image.content),
                                 {{"node_id", node.text}}));
  TRY(const auto missing, call.shown<std::vector<core::model::BlobProgress>>(kPushFails, reply.body.root()));
  std::uint64_t bytes = 0;
  std::size_t layers = 0;
  for (const auto& blob : missing) {
    const auto found = image.blobs.find(blob.digest);
    if (found == image.blobs.end()) continue;
    if (found->second.size() >= kAnnouncedLayerBytes)
      call.err(
          std::format("Sending layer {:.12} ({})", blob.digest.substr(7), size_text(found->second.size())));
    TRY(const auto sent, send_blob(call, node, found->second, blob));
    bytes += sent;
    if (blob.digest != image.content.config.digest) ++layers;
  }
  return std::format("sent {} of {} layers ({})", layers, image.blobs.size() - 1, size_text(bytes));
}

}  // namespace

std::string this_architecture() {
  utsname system{};
  ::uname(&system);
  const std::string machine = system.machine;
  return machine == "x86_64" ? "amd64" : machine == "aarch64" ? "arm64" : machine;
}

core::Result<Pushed> push(const Call& call, const ArchivedImage& image, const std::string& name,
                          bool detach) {
  TRY(const auto stored_name, core::model::pushed_name(name));
  core::model::ImagePush request{stored_name, image.content};
  TRY(const auto planned, call.put(kPushFails, "/v1/images/plan", core::to_json(request)));
  TRY(const auto plan, call.shown<core::model::ImagePushPlan>(kPushFails, planned.body.root()));
  for (const auto& warning : plan.warnings) call.err("Warning: " + warning);
  request.node = plan.node;
  TRY(const auto sent, send_missing(call, image, plan.node));
  TRY(const auto stored, call.put(kPushFails, "/v1/images", core::to_json(request)));
  TRY(auto shown, call.shown<core::model::ShownImage>(kPushFails, stored.body.root()));
  const auto summary = std::format("Pushed {} ({:.19}): {}", stored_name, image.content.digest(), sent);
  if (detach) return Pushed{stored_name, summary};
  TRY(poll_progress(std::chrono::milliseconds(100), [&]() -> core::Result<bool> {
    if (shown.settled) return true;
    TRY(shown, call.read<core::model::ShownImage>(kPushFails, "/v1/image", {{"name", stored_name}}));
    return shown.settled;
  }));
  std::vector<std::string> holders;
  for (const auto& copy : shown.copies) {
    if (copy.state == core::to_word(core::model::CopyState::complete)) holders.push_back(copy.node_name);
    if (!copy.error.empty()) call.err("Warning: node " + copy.node_name + " has no copy: " + copy.error);
  }
  if (holders.empty())
    return core::Error{core::Errc::unavailable,
                       std::string(kPushFails) + ": no node has a complete copy; push it again"};
  return Pushed{stored_name, std::format("{}; kept on {}", summary, core::join(holders, ", "))};
}

core::Result<OpenArchive> open_archive(const Call& call, const std::string& path, std::string architecture) {
  const auto read = [&]() -> core::Result<OpenArchive> {
    TRY(auto bytes, map_archive(path, scratch_root(call.context)));
    TRY(auto images, images_in(*bytes, architecture.empty() ? this_architecture() : architecture));
    return OpenArchive{std::move(bytes), std::move(images)};
  };
  auto archive = read();
  return archive.ok() ? archive : core::within("Error reading the image archive " + path, archive.error());
}

// The memory mapping keeps the archive readable after the scratch directory is deleted.
core::Result<OpenArchive> saved_by(const Call& call, const Builder& builder, const std::string& image) {
  Scratch scratch;
  TRY(scratch.make(call.context));
  const auto path = scratch.file("image.tar");
  if (const auto saved = run_builder(call.context, builder.saving(image, path), true); !saved.ok())
    return core::within("Error saving image " + image + " with " + builder.program, saved.error());
  TRY(auto archive, open_archive(call, path));
  if (archive.images.size() > 1)
    return core::invalid(builder.program + " has several images named " + image + "; give the tag");
  return archive;
}

}  // namespace cli::image

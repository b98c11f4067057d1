// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/project/uploads.h"

#include <filesystem>
#include <format>
#include <fstream>

#include "cli/common/attachments.h"
#include "cli/features/compose/project/seeds.h"
#include "cli/features/images/push.h"
#include "core/base/digests/digest.h"
#include "core/base/limits/attachments.h"
#include "core/base/text/base64.h"
#include "core/features/images/model/user_api.h"
#include "core/model/job/job.h"
#include "core/model/job/properties.h"
#include "net/secure/at_rest.h"

namespace cli::project {
namespace {

using core::jobspec::AttachmentSource;

struct PackedTree {
  LocalTree tree;
  net::secure::Key key;
  core::model::ImageContent content;
  std::string image_name;
};

// A cache of packed trees, by the purpose from which their key is derived. A command translates its job
// several times, and should read the files only once.
std::map<std::string, PackedTree>& packed_trees() {
  static std::map<std::string, PackedTree> all;
  return all;
}

core::Result<PackedTree*> packed_behind(const core::model::Attachment& content) {
  TRY(const auto reference, core::model::large_reference(content));
  for (auto& [purpose, packed] : packed_trees())
    if (packed.content.digest() == reference.digest) return &packed;
  return core::Error{core::Errc::conflict, "the files have changed meanwhile; try again"};
}

// The secret from which the keys of large attachments are derived. A token that may only plan gets a random
// one, since its plans show every attachment as changed anyway.
core::Result<net::secure::Key> namespace_secret(const Call& call) {
  constexpr auto kFailing = "cannot get the key for large files";
  const auto reply = call.put(kFailing, "/v1/images/attachment-secret", "{}");
  if (!reply.ok() && reply.error().code == core::Errc::denied) return net::secure::random_key();
  if (!reply.ok()) return reply.error();
  using Answer = std::map<std::string, std::string>;
  TRY(auto answer, call.shown<Answer>(kFailing, reply->body.root()));
  return net::secure::key_of(core::from_base64(answer["Secret"]).value_or(""));
}

// The jobs of `compose run` share the images of their project.
// A tree without a stamp is a selection of files, which is cached beside the whole tree.
core::Result<core::model::Attachment> reference_to(const Call& call, const core::model::Job& job,
                                                   const std::string& name, LocalTree tree) {
  const auto project = job.meta.find(core::model::kProjectMeta);
  const auto purpose = std::format("{}\n{}\n{}", call.api.name_space(),
                                   project != job.meta.end() ? project->second : job.id.text, name);
  auto known = tree.stamp.empty() ? packed_trees().end() : packed_trees().find(purpose);
  if (known == packed_trees().end() || known->second.tree.stamp != tree.stamp) {
    TRY(const auto secret, namespace_secret(call));
    const auto key = net::secure::derived(secret, purpose);
    TRY(auto content, pack_tree(tree, key, [](core::ByteView) {}));
    const auto image_name =
        std::format("attachment.local/{:.12}:latest", core::to_hex(core::digest({purpose})));
    const auto slot = tree.stamp.empty() ? content.digest() : purpose;
    known = packed_trees()
                .insert_or_assign(slot, PackedTree{std::move(tree), key, std::move(content), image_name})
                .first;
  }
  return core::model::large_content(
      {known->second.content.digest(), core::Bytes(net::secure::raw(known->second.key))});
}

core::Status push_packed(const Call& call, const std::string& name, PackedTree& packed) {
  image::Scratch scratch;
  TRY(scratch.make(call.context));
  const auto path = scratch.file("layers");
  std::ofstream file(path, std::ios::binary);
  TRY(const auto again, pack_tree(packed.tree, packed.key, [&](core::ByteView bytes) { file << bytes; }));
  file.close();
  if (!file)
    return core::Error{core::Errc::io, "cannot write " + path + "; set TMPDIR to a folder with more room"};
  if (again.digest() != packed.content.digest())
    return core::Error{core::Errc::conflict, "its files have changed while they were read; try again"};
  TRY(const auto mapped, image::map_archive(path, image::scratch_root(call.context)));
  image::ArchivedImage archive{{}, again, {}};
  auto rest = *mapped;
  const auto cut = [&](const core::model::ImageBlob& blob) {
    archive.blobs[blob.digest] = rest.substr(0, blob.size);
    rest.remove_prefix(blob.size);
  };
  cut(again.config);
  std::for_each(again.layers.begin() + 1, again.layers.end(), cut);
  cut(again.layers[0]);
  TRY(const auto pushed, image::push(call, archive, packed.image_name, false));
  call.err("==> Uploaded " + name + pushed.summary.substr(pushed.summary.find(')') + 1));
  return core::ok_status();
}

// Merges the attachments that are values, not files, into one entry. Values have their own limit on count, so
// only their bytes count against the limits for files. The entry has the empty name, which no attachment has.
core::model::AttachmentContents with_values_as_one(const core::model::Job& job,
                                                   core::model::AttachmentContents contents) {
  std::string bytes;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& use : task.attachments) {
        const auto value = contents.find(use.name);
        if (!use.destination.empty() || value == contents.end()) continue;
        bytes += use.name;
        for (const auto& entry : value->second) bytes += entry.data;
        contents.erase(value);
      }
  if (!bytes.empty()) contents[""] = core::model::attached_value(std::move(bytes));
  return contents;
}

}  // namespace

core::Result<core::model::Attachment> read_local(const std::string& path) {
  auto content = read_attachment(path);
  if (content.ok()) return content;
  TRY(const auto tree, scan_tree(path));
  std::uint64_t bytes = 0;
  for (const auto& file : tree.files) bytes += file.size;
  // A large folder can fail as invalid before it fails as too large, depending on the order of its entries.
  // So the error stands only if the folder is within the limits.
  if (content.error().code == core::Errc::invalid && bytes <= core::limits::kAttachedBytesMax &&
      tree.files.size() <= core::limits::kAttachedFilesMax)
    return content;
  auto outline = core::model::outline_of(tree.files);
  outline.front().mode |= core::model::kLargeMark;
  return outline;
}

core::Status refer_to_large(const Call& call, const core::jobspec::JobFile& file, const std::string& folder,
                            core::model::AttachmentContents& contents) {
  std::vector<std::string> candidates;
  for (const auto& source : file.attachments)
    if (source.kind == AttachmentSource::Kind::path && core::model::is_only_mounted(file.job, source.name))
      candidates.push_back(source.name);
  for (const auto& name : core::model::choose_large(with_values_as_one(file.job, contents), candidates)) {
    const auto& path = std::ranges::find(file.attachments, name, &AttachmentSource::name)->text;
    auto tree = scan_tree((std::filesystem::path(folder) / path).string());
    auto reference = tree.ok() ? reference_to(call, file.job, name, std::move(*tree)) : tree.error();
    if (!reference.ok()) return core::within("attachment " + core::quoted(name), reference.error());
    contents[name] = std::move(*reference);
  }
  return core::ok_status();
}

core::Status attach_tree(const Call& call, const core::model::Job& job, const std::string& name,
                         LocalTree tree, core::model::AttachmentContents& contents) {
  const auto is_in_memory = [&](const core::model::ListedFile& file) {
    return file.kind == core::model::ListedFile::Kind::folder || tree.in_memory.contains(file.path);
  };
  if (!core::model::is_large(contents[name]) && std::ranges::all_of(tree.files, is_in_memory)) {
    auto& content = contents[name] = core::model::outline_of(tree.files);
    for (auto& file : content)
      if (!file.folder) file.data = tree.in_memory.at(file.path);
    if (core::model::choose_large(with_values_as_one(job, contents), {name}).empty())
      return core::ok_status();
  }
  core::model::assign_layers(tree.files);
  TRY(contents[name], reference_to(call, job, name, std::move(tree)));
  return core::ok_status();
}

core::Status attach_files(Call& call, ReadJob& file, const std::string& path) {
  const auto is_mounted_path = [&](const AttachmentSource& source) {
    return source.kind == AttachmentSource::Kind::path && core::model::is_only_mounted(file.job, source.name);
  };
  if (std::ranges::none_of(file.attachments, is_mounted_path)) return core::ok_status();
  const auto folder = std::filesystem::path(path).parent_path();
  auto others = file.attachments;
  std::erase_if(others, is_mounted_path);
  TRY(file.attached, read_attachments(others, folder.string()));
  for (const auto& source : file.attachments) {
    if (!is_mounted_path(source)) continue;
    auto content = read_local((folder / source.text).string());
    if (!content.ok()) return core::within("attachment " + core::quoted(source.name), content.error());
    file.attached[source.name] = std::move(*content);
  }
  if (!file.job.ns.empty() && file.job.ns != "default") call.api.use_namespace(file.job.ns);
  if (!file.job.region.empty() && file.job.region != "global") call.api.use_region(file.job.region);
  TRY(refer_to_large(call, file, folder.string(), file.attached));
  if (file.job.meta.contains(core::model::kProjectMeta)) TRY(settle_converted(call, file, folder));
  // Sources with an inline value stay in the list, since their presence keeps the job file from being stored.
  std::erase_if(file.attachments,
                [](const auto& source) { return source.kind != AttachmentSource::Kind::value; });
  return core::ok_status();
}

core::Result<core::model::FileList> files_of(const core::model::Attachment& content) {
  if (!core::model::is_large(content)) return core::model::list_of(content);
  TRY(const auto* packed, packed_behind(content));
  return packed->tree.files;
}

// Errors are ignored: the next upload of the attachment reuses a name that is left behind.
Uploads::~Uploads() {
  for (const auto& name : names_) (void)call_.api.remove("/v1/image", {{"name", name}});
}

core::Status Uploads::send(const core::model::AttachmentContents& contents) {
  using Images = std::vector<core::model::ShownImage>;
  std::optional<Images> stored;
  for (const auto& [name, content] : contents) {
    if (!core::model::is_large(content)) continue;
    TRY(auto* packed, packed_behind(content));
    if (!stored) {
      TRY(stored, call_.read<Images>("Error listing images", "/v1/images"));
    }
    const auto image = std::ranges::find(*stored, packed->content.digest(), &core::model::ShownImage::digest);
    const bool kept = image != stored->end() &&
                      std::ranges::count(image->copies, core::to_word(core::model::CopyState::complete),
                                         &core::model::ShownImageCopy::state) > 0;
    if (!kept || std::ranges::count(image->names, packed->image_name) > 0)
      names_.push_back(packed->image_name);
    if (const auto pushed = kept ? core::ok_status() : push_packed(call_, name, *packed); !pushed.ok())
      return core::within("attachment " + core::quoted(name), pushed.error());
  }
  return core::ok_status();
}

}  // namespace cli::project

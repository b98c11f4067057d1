// SPDX-License-Identifier: MPL-2.0
// The images that users push to the cluster, and those that it keeps from registries.

#include <filesystem>
#include <set>

#include "cli/commands.h"
#include "cli/features/images/push.h"
#include "cli/volume/volume_file.h"
#include "core/base/text/join.h"
#include "core/features/images/model/names.h"
#include "core/features/images/model/user_api.h"

namespace cli {
namespace {

core::Result<image::OpenArchive> archive_to_push(const Call& call, const std::string& source) {
  std::error_code ignored;
  const auto status = std::filesystem::status(source, ignored);
  const auto platform = call.text("platform");
  const auto architecture = platform.substr(platform.starts_with("linux/") ? 6 : 0);
  if (source == "-" || (exists(status) && !is_directory(status)) || source.starts_with('/') ||
      source.starts_with('.') || source.ends_with(".tar") || source.ends_with(".tar.gz")) {
    const auto wanted = architecture.substr(0, architecture.find('/'));
    TRY(auto archive, image::open_archive(call, source, wanted));
    const auto preferred = wanted.empty() ? image::this_architecture() : wanted;
    std::set<std::vector<std::string>> found;
    for (const auto& one : archive.images)
      if (one.content.architecture == preferred) found.insert(one.names);
    std::erase_if(archive.images, [&](const auto& one) {
      return one.content.architecture != preferred && found.contains(one.names);
    });
    for (const auto& one : archive.images)
      if (!wanted.empty() && one.content.architecture != wanted)
        return core::invalid("the archive gives an image for " + core::quoted(one.content.architecture) +
                             ", not for " + platform + "; save it with \"docker save --platform\"");
    return archive;
  }
  if (!platform.empty()) return call.misused("-platform is only for archives");
  const bool by_digest = source.starts_with("sha256:") || source.find('@') != source.npos;
  if (by_digest && !call.has("name")) return call.misused("an image that is given by its digest needs -name");
  if (!by_digest) TRY(core::model::pushed_name(source));
  TRY(const auto builder, image::builder_with(call.context, source));
  // Given a name without a tag, `docker save` would save all its tags.
  const bool tagged = source.find(':', source.rfind('/') + 1) != source.npos;
  const bool is_id = source.size() >= 12 && source.find_first_not_of("0123456789abcdef") == source.npos;
  TRY(auto archive, image::saved_by(call, builder, tagged || is_id ? source : source + ":latest"));
  archive.images.front().names = is_id ? std::vector<std::string>() : std::vector{source};
  return archive;
}

core::Result<int> image_push(Call& call) {
  TRY(auto archive, archive_to_push(call, call.word(0)));
  if (call.has("name") && archive.images.size() > 1)
    return call.misused("the archive has several images, so -name does not say which is meant");
  for (auto& one : archive.images) {
    if (call.has("name")) one.names = {call.text("name")};
    if (one.names.empty()) return call.misused("the image has no name; give it one with -name");
    for (const auto& name : one.names) TRY(core::model::pushed_name(name));
  }
  for (const auto& one : archive.images)
    for (const auto& name : one.names) {
      TRY(const auto pushed, image::push(call, one, name, call.has("detach")));
      call.out(pushed.summary);
    }
  return 0;
}

std::string image_jobs_text(const std::vector<core::JobId>& jobs) {
  std::string out;
  for (const auto& job : jobs) out += (out.empty() ? "" : ", ") + job.text;
  return out;
}

std::string image_copies_text(const std::vector<core::model::ShownImageCopy>& copies) {
  std::vector<std::string> out;
  for (const auto& copy : copies)
    out.push_back(copy.node_name + (copy.state == core::to_word(core::model::CopyState::complete)
                                        ? ""
                                        : " (" + copy.state + ")"));
  return core::join(out, ", ");
}

using KeptImages = std::vector<core::model::ShownKeptImage>;
constexpr const char* kListingImages = "Error listing images";

core::Result<int> list_kept_images(Call& call) {
  TRY(const auto reply, call.get(kListingImages, "/v1/images/kept"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto images, call.shown<KeptImages>(kListingImages, reply.body.root()));
  const bool everywhere = call.api.name_space() == "*";
  const auto name_of = [&](const core::model::ShownKeptImage& image) {
    const auto digest = image.name.find('@');
    return call.has("verbose") || digest == std::string::npos ? image.name
                                                              : image.name.substr(0, digest + 20);
  };
  std::vector<Row> rows;
  for (const auto& one : images) {
    rows.push_back({name_of(one), one.architecture, one.bytes == 0 ? "" : size_text(one.bytes),
                    image_jobs_text(one.jobs), one.state, image_copies_text(one.copies)});
    if (everywhere) rows.back().insert(rows.back().begin(), one.ns);
  }
  std::ranges::sort(rows);
  rows.insert(rows.begin(), Row{"Name", "Architecture", "Size", "Jobs", "State", "Copies"});
  if (everywhere) rows.front().insert(rows.front().begin(), "Namespace");
  call.out(images.empty() ? "No kept images" : call.table(std::move(rows)));
  for (const auto& one : images)
    if (!one.error.empty()) call.err("The last attempt to keep " + name_of(one) + " failed: " + one.error);
  return 0;
}

void warn_of_unkept_images(const Call& call) {
  const auto reply = call.get(kListingImages, "/v1/images/kept");
  if (!reply.ok()) return;
  const auto images = call.shown<KeptImages>(kListingImages, reply->body.root());
  if (images.ok() && std::ranges::any_of(*images, &core::model::ShownKeptImage::is_missing))
    call.err("Warning: the cluster has no copy of an image that a job needs; see \"nomad image list -kept\"");
}

core::Result<int> image_budget(Call& call) {
  if (!call.word(0).empty()) {
    TRY(const auto bytes, bytes_in(call.word(0)));
    TRY(call.put("Error setting the budget", "/v1/images/budget", "", {{"bytes", std::to_string(bytes)}}));
    call.out(bytes == 0 ? "The cluster keeps no images from registries"
                        : "Kept images may take " + size_text(static_cast<std::uint64_t>(bytes)));
    return 0;
  }
  constexpr const char* kFailing = "Error reading the budget";
  TRY(const auto reply, call.get(kFailing, "/v1/images/budget"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto budget, call.shown<core::model::ShownImageBudget>(kFailing, reply.body.root()));
  call.out("Kept images take " + size_text(budget.used) + " of " + size_text(budget.bytes));
  return 0;
}

core::Result<int> image_list(Call& call) {
  if (call.has("kept")) return list_kept_images(call);
  TRY(const auto reply, call.get(kListingImages, "/v1/images"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto images, call.shown<std::vector<core::model::ShownImage>>(kListingImages, reply.body.root()));
  const bool everywhere = call.api.name_space() == "*";
  std::vector<Row> rows;
  for (const auto& one : images) {
    for (const auto& name : one.names.empty() ? std::vector{one.pushed_as + " (earlier)"} : one.names) {
      rows.push_back({name, call.has("verbose") ? one.digest : one.digest.substr(0, 19), size_text(one.bytes),
                      call.time(one.pushed.at), image_jobs_text(one.jobs), image_copies_text(one.copies)});
      if (everywhere) rows.back().insert(rows.back().begin(), one.ns);
    }
  }
  std::ranges::sort(rows);
  rows.insert(rows.begin(), Row{"Name", "Digest", "Size", "Pushed", "Jobs", "Copies"});
  if (everywhere) rows.front().insert(rows.front().begin(), "Namespace");
  call.out(images.empty() ? "No images" : call.table(std::move(rows)));
  for (const auto& one : images)
    for (const auto& copy : one.copies)
      if (!copy.error.empty())
        call.err(one.pushed_as + " has no copy on " + copy.node_name + ": " + copy.error);
  warn_of_unkept_images(call);
  return 0;
}

core::Result<int> image_delete(Call& call) {
  TRY(const auto name, core::model::pushed_name(call.word(0)));
  const auto reply =
      call.api.remove("/v1/image", {{"name", name}, {"force", call.has("force") ? "true" : "false"}});
  if (!reply.ok()) return core::within("Error deleting the image", reply.error());
  call.out("Deleted image " + name);
  return 0;
}

}  // namespace

Commands image_commands() {
  return {
      {{"image push",
        "Sends a container image to the cluster",
        {"name-or-archive"},
        {option("name", "name", "The name that the image gets in the cluster. The default is its own."),
         option("platform", "platform",
                "The image to take from an archive for several platforms, such as linux/arm64. The default "
                "is this machine's."),
         flag("detach", "Return without waiting until the nodes have verified their copies.")},
        "Takes an image from docker, podman or buildah on this machine, or from an archive such as \"docker "
        "save\" writes; \"-\" is the standard input. Only the layers that the cluster lacks are sent.\n\n"
        "Tasks of the namespace then get this image when they name it, and no registry is asked. A job gets "
        "a new push with its next \"job run\" or \"compose up\"."},
       image_push},
      {{"image list",
        "Lists the images that were pushed to the cluster",
        {},
        {flag("kept", "List the copies that the cluster keeps of images from registries instead."), kVerbose,
         kJson, kTemplate},
        "An image that is marked as earlier has lost its name, and is kept for the versions of jobs that use "
        "it.",
        {},
        {"image ls"}},
       image_list},
      {{"image budget",
        "Shows or sets the disk space for copies of images from registries",
        {"[size]"},
        {kJson, kTemplate},
        "The cluster keeps the registry images of each job's running and last stable version on two nodes, "
        "so "
        "that tasks start when a registry fails. The size, such as 20GiB, limits these images together; 0 "
        "keeps none."},
       image_budget},
      {{"image delete",
        "Deletes an image that was pushed to the cluster",
        {"name"},
        {flag("force", "Delete the name although a job uses it. That job's next update asks a registry.")},
        "The name goes at once. The layers go when no stored version of a job uses them.",
        {},
        {"image rm"}},
       image_delete}};
}

}  // namespace cli

// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/attachment.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/limits/attachments.h"
#include "core/base/text/base64.h"
#include "core/model/job/job.h"
#include "core/model/job/large_attachment.h"

namespace core::model {
namespace {

Status check_attached_value(const Attachment& files) {
  const auto& value = files.front();
  if (value.folder) return invalid("it is a folder, so its `attach` block needs a destination");
  if (value.data.find('\0') != std::string::npos)
    return invalid("it has a zero byte, so its `attach` block needs a destination");
  if (value.data.size() > limits::kAttachedVariableBytesMax)
    return Error{Errc::too_large,
                 std::format("a variable may have at most {} bytes", limits::kAttachedVariableBytesMax)};
  return ok_status();
}

Status check_reference(const Attachment& files) {
  TRY(large_reference(files));
  return ok_status();
}

}  // namespace

void encode(json::Writer& w, const AttachedFile& file) {
  w.begin_object();
  w.key("Path");
  w.string(file.path);
  w.key("Folder");
  w.boolean(file.folder);
  w.key("Mode");
  w.uint64(file.mode);
  w.key("Data");
  w.string(to_base64(file.data));
  w.end_object();
}

Status decode(json::Value value, AttachedFile& out) {
  std::string text;
  MemberReader reader(value);
  reader.read("Path", out.path);
  reader.read("Folder", out.folder);
  reader.read("Mode", out.mode);
  reader.read("Data", text);
  TRY(std::move(reader).status());
  auto data = from_base64(text);
  if (!data) return invalid("Data: expected base64");
  out.data = std::move(*data);
  return ok_status();
}

Status check_attached_files(const Attachment& files) {
  if (files.empty() || !files.front().path.empty())
    return invalid("its first entry must be the file or folder itself, with an empty path");
  std::set<std::string_view> folders, all;
  for (const auto& file : files) {
    const std::string_view path = file.path;
    if (path.size() > limits::kAttachedPathBytesMax)
      return invalid(std::format("a path is longer than {} bytes", limits::kAttachedPathBytesMax));
    const auto slash = path.rfind('/');
    const auto name = path.substr(slash + 1), above = path.substr(0, slash == path.npos ? 0 : slash);
    const bool plain =
        !name.empty() && name != "." && name != ".." && slash != 0 && path.find('\0') == path.npos;
    if (!all.empty() && (!plain || !folders.contains(above)))
      return invalid("the path " + quoted(path) + " is not in one of its folders");
    if (!all.insert(path).second) return invalid("the path " + quoted(path) + " is given twice");
    if ((file.mode & ~0777U) != 0)
      return invalid("the mode of " + quoted(path) + " has more than the bits 0777");
    if (file.folder && !file.data.empty()) return invalid("the folder " + quoted(path) + " has data");
    if (file.folder) folders.insert(path);
  }
  return ok_status();
}

Status check_attachments(const Job& job, const AttachmentContents& contents) {
  std::map<std::string_view, bool> as_value;
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& use : task.attachments) as_value[use.name] |= use.destination.empty();
  std::size_t bytes = 0, count = 0, values = 0;
  for (const auto& [name, files] : contents) {
    const auto where = "attachment " + quoted(name.substr(0, limits::kAttachmentNameBytesMax));
    const auto used = as_value.find(name);
    if (used == as_value.end()) return invalid(where + ": no task has an `attach` block for it");
    if (auto fit = is_large(files) ? check_reference(files) : check_attached_files(files); !fit.ok())
      return within(where, std::move(fit).error());
    if (auto fit = used->second ? check_attached_value(files) : ok_status(); !fit.ok())
      return within(where, std::move(fit).error());
    (used->second ? values : count) += files.size();
    if (values > limits::kAttachedValuesMax)
      return Error{Errc::too_large,
                   std::format("{}: a job may have {} attached values", where, limits::kAttachedValuesMax)};
    bytes += name.size();
    for (const auto& file : files) bytes += file.path.size() + file.data.size();
    if (bytes > limits::kAttachedBytesMax || count > limits::kAttachedFilesMax)
      return Error{
          Errc::too_large,
          std::format("{}: the attachments of a job may have {} MiB and {} files together, except for "
                      "files and folders that tasks only mount",
                      where, limits::kAttachedBytesMax / limits::kMiB, limits::kAttachedFilesMax)};
  }
  return ok_status();
}

bool has_attachments(const Job& job) {
  return std::ranges::any_of(job.groups, [](const TaskGroup& group) {
    return std::ranges::any_of(group.tasks, [](const Task& task) { return !task.attachments.empty(); });
  });
}

}  // namespace core::model

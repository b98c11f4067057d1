// SPDX-License-Identifier: MPL-2.0
// Rules for the `attach` blocks of a task.
#include <algorithm>
#include <set>

#include "core/base/limits/attachments.h"
#include "core/model/job/validation.h"
#include "core/model/volume/seeding.h"

namespace core::model {
namespace {

void check_attached_place(const Attach& use, const Task& task, Faults& faults) {
  const auto& path = use.destination;
  const auto framed = (path.starts_with('/') ? "" : "/") + path + "/";
  if (path.size() > limits::kAttachedPathBytesMax || path.find('\0') != path.npos ||
      framed.find("/../") != path.npos || framed.find("/./") != path.npos || framed.find("//") != path.npos)
    faults.add(R"(destination must name a file or folder, without ".", ".." or a final "/")");
  if (path.starts_with('/') && (task.driver == "raw_exec" || task.driver == "qemu"))
    faults.add("the driver " + quoted(task.driver) +
               R"( mounts nothing: use a destination in the task's directory, such as "secrets/NAME")");
  const auto digits = std::string_view(use.perms).substr(use.perms.starts_with('0') ? 1 : 0);
  if (digits.size() > 3 || digits.find_first_not_of("01234567") != digits.npos)
    faults.add(R"(perms must be a file mode up to "0777", such as "0640")");
  for (const auto& id : {use.uid, use.gid})
    if (id && (*id < 0 || *id >= std::int64_t{0xFFFFFFFF})) faults.add("uid and gid must be ids of 32 bits");
}

void check_attach(const Attach& use, const Task& task, Faults& faults) {
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7F; };
  if (use.name.empty() || use.name.size() > limits::kAttachmentNameBytesMax ||
      std::ranges::any_of(use.name, is_control))
    faults.add("the name must be printable text of at most " +
               std::to_string(limits::kAttachmentNameBytesMax) + " bytes");
  if (use.env.size() > limits::kAttachmentNameBytesMax || use.env.starts_with('$') ||
      use.env.find('=') != std::string::npos || std::ranges::any_of(use.env, is_control))
    faults.add("env is not the name of a variable");
  if (use.revision.size() > limits::kAttachmentNameBytesMax) faults.add("the revision is set by the servers");
  if (!use.env.empty() && !use.destination.empty())
    faults.add("env and destination exclude each other: write one block for each");
  if (!use.destination.empty())
    check_attached_place(use, task, faults);
  else if (!use.perms.empty() || use.uid || use.gid || use.writable)
    faults.add("perms, uid, gid and writable need a destination");
}

}  // namespace

void check_attach_blocks(const Task& task, Faults& faults) {
  if (task.attachments.size() > limits::kAttachedFilesMax)
    return faults.add("a task may have at most " + std::to_string(limits::kAttachedFilesMax) +
                      " attach blocks");
  std::set<std::string_view> variables, destinations;
  for (const auto& mount : task.volume_mounts) destinations.insert(mount.destination);
  for (const auto& use : task.attachments)
    if (seeded_mount(task, use) != nullptr) destinations.erase(use.destination);
  for (const auto& use : task.attachments) {
    Faults inner;
    check_attach(use, task, inner);
    if (!use.env.empty() && !variables.insert(use.env).second)
      inner.add("another attachment sets the variable " + quoted(use.env));
    if (!use.destination.empty() && !destinations.insert(use.destination).second)
      inner.add("another attachment or a volume has the destination " + quoted(use.destination));
    faults.add_nested("Attachment " + use.name.substr(0, limits::kAttachmentNameBytesMax), inner);
  }
}

}  // namespace core::model

// SPDX-License-Identifier: MPL-2.0
// Attachments: named values, files and folders that are submitted beside a job, and stored encrypted.
//
//   PUT /v1/jobs, PUT /v1/job/ID/plan:  {"Job": {...}, "Attachments": AttachmentContents}
//
// The job itself has only what its tasks do with them (Task::attachments), and for each a revision that the
// servers draw at random whenever the content differs from the stored one. So a changed content is a changed
// task, an unchanged one changes nothing, and each version of the job names its own contents. An attachment
// that is submitted without content keeps the stored one. Contents go when the last version that names them
// goes. core/base/limits/attachments.h has the limits, and core/jobspec/attachment_source.h the job file's
// blocks.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::model {

// An `attach` block of a task. With neither `env` nor `destination`, the task's `config` and `env` can use
// the value as ${secret.NAME.value}.
struct Attach {
  std::string name;
  std::string env = {};  // the variable that gets the value, as it is; it overrides the task's `env` block
  // Absolute: the file or folder is mounted there, read-only; for drivers with a root of their own.
  // Relative: it is written there in the task's directory.
  std::string destination = {};
  std::string perms = {};                          // octal, of all files; empty: as submitted
  std::optional<std::int64_t> uid = {}, gid = {};  // of all files and folders; unset: the agent's
  bool writable = false;      // a mount that the task may change; its changes last as long as the allocation
  std::string revision = {};  // set by the servers
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Attach::name);
    visit("Env", &Attach::env);
    visit("Destination", &Attach::destination);
    visit("Perms", &Attach::perms);
    visit("Uid", &Attach::uid);
    visit("Gid", &Attach::gid);
    visit("Writable", &Attach::writable);
    visit("Revision", &Attach::revision);
  }
  friend bool operator==(const Attach&, const Attach&) = default;
};

struct AttachedFile {
  std::string path = {};  // in the attachment, such as "conf.d/site.conf"; empty: the attachment itself
  bool folder = false;
  std::uint32_t mode = 0644;  // at most 0777
  std::string data = {};      // any bytes; base64 in JSON
  friend bool operator==(const AttachedFile&, const AttachedFile&) = default;
};
// A value or a file is one entry with an empty path. A folder begins with an entry for itself, and the others
// follow sorted by path, with an entry for each subfolder.
using Attachment = std::vector<AttachedFile>;
using AttachmentContents = std::map<std::string, Attachment>;  // by name

inline Attachment attached_value(std::string value) { return {{.data = std::move(value)}}; }

// {"Path": "", "Folder": false, "Mode": 420, "Data": "base64"}
void encode(json::Writer& w, const AttachedFile& file);
Status decode(json::Value value, AttachedFile& out);

struct Job;
// Errc::invalid or too_large, with the attachment's name: a content that is malformed, over a limit, used by
// no task, or unfit for its use. The texts never quote a content.
Status check_attachments(const Job& job, const AttachmentContents& contents);
bool has_attachments(const Job& job);

}  // namespace core::model

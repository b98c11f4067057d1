// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/derived/stored_attachments.h"

#include <algorithm>

#include "core/base/binary.h"
#include "core/base/limits/attachments.h"
#include "core/model/job/derived/revisions.h"
#include "core/model/job/large_attachment.h"

namespace core::model {
namespace {

constexpr std::size_t kAttachmentPadding = 128;

template <class SomeJob, class Visit>
void each_attach(SomeJob& job, Visit visit) {
  for (auto& group : job.groups)
    for (auto& task : group.tasks)
      for (auto& use : task.attachments) visit(use);
}

// By name; that of the stored job first.
using KnownRevisions = std::map<std::string, std::vector<std::string>>;
KnownRevisions known_revisions(const JobPtr& stored, const StateView& view) {
  KnownRevisions known;
  if (!stored) return known;
  std::set<Index> seen;
  const auto take = [&](const Job& job) {
    if (!seen.insert(job.job_modify_index).second) return;
    each_attach(job, [&](const Attach& use) {
      auto& revisions = known[use.name];
      if (std::ranges::find(revisions, use.revision) == revisions.end()) revisions.push_back(use.revision);
    });
  };
  take(*stored);
  for (const auto& alloc : view.pick_of(key(*stored), is_live))
    if (alloc->job) take(*alloc->job);
  return known;
}

// Whether a mount of the revision can take the files. Nodes keep large attachments in another place, and the
// servers cannot see whether one is a folder.
bool fits_mount_of(const JobKey& owner, const std::string& revision, const Attachment& files,
                   const StateView& view, const AttachmentKeys& keys) {
  const bool was_large = !image_of_revision(revision).empty();
  if (was_large || is_large(files)) return was_large && is_large(files);
  const auto variable = view.variable(attachment_key(owner, revision));
  if (!variable) return false;
  const auto opened = keys.open(*variable);
  const auto old = opened.ok() ? unpack_attachment(*opened) : opened.error();
  return old.ok() && old->front().folder == files.front().folder;
}

}  // namespace

JobKey attachment_owner(const Job& job) {
  return {job.ns, job.parent_id.empty() ? job.id : JobId{job.parent_id}};
}

VariableKey attachment_key(const JobKey& owner, std::string_view revision) {
  // A revision from a job's author may have any text, so its length says where it ends.
  return {owner.ns, "@attachments/" + std::to_string(revision.size()) + "/" + std::string(revision) + "/" +
                        owner.id.text};
}

std::set<std::string> revisions_of(const Job& job) {
  std::set<std::string> out;
  each_attach(job, [&](const Attach& use) { out.insert(use.revision); });
  return out;
}

RecordKey attachment_ledger_key(const JobKey& job) {
  return {RecordKind::job_attachments, job.ns + "/" + job.id.text};
}

Bytes pack_attachment(const Attachment& files) {
  Writer out;
  out.u32(static_cast<std::uint32_t>(files.size()));
  for (const auto& file : files) {
    out.string(file.path);
    out.boolean(file.folder);
    out.u32(file.mode);
    out.string(file.data);
  }
  auto packed = out.take();
  packed.resize((packed.size() / kAttachmentPadding + 1) * kAttachmentPadding);
  return packed;
}

Result<Attachment> unpack_attachment(ByteView packed) {
  Reader in(packed);
  Attachment files;
  TRY(const auto count, in.u32());
  for (std::uint32_t i = 0; i < count; ++i) {
    auto& file = files.emplace_back();
    TRY(file.path, in.string(limits::kAttachedPathBytesMax));
    TRY(file.folder, in.boolean());
    TRY(file.mode, in.u32());
    TRY(file.data, in.string(limits::kAttachedBytesMax));
  }
  if (files.empty()) return Error{Errc::corrupt, "a stored attachment is empty"};
  return files;
}

Result<JobWithAttachments> settle_attachments(Job job, const AttachmentContents& contents,
                                              const StateView& view, const AttachmentKeys& keys,
                                              bool may_compare) {
  const auto stored = view.job(key(job));
  const auto owner = stored ? attachment_owner(*stored) : key(job);
  auto known = known_revisions(stored, view);
  SealedAttachments added;
  std::map<std::string, std::string> settled;
  std::set<std::string> in_place;
  each_attach(job, [&](const Attach& use) {
    if (use.revision == kInPlaceRevision) in_place.insert(use.name);
  });
  for (const auto& [name, files] : contents) {
    const auto packed = pack_attachment(files);
    const auto& candidates = known[name];
    const auto same = std::ranges::find_if(candidates, [&](const std::string& revision) {
      const auto variable = may_compare ? view.variable(attachment_key(owner, revision)) : nullptr;
      if (!variable) return false;
      const auto opened = keys.open(*variable);  // one whose key is lost is replaced
      return opened.ok() && *opened == packed;
    });
    auto& revision = settled[name] = same != candidates.end() ? *same : keys.draw_revision();
    if (same != candidates.end()) continue;
    if (in_place.contains(name) && !candidates.empty() &&
        fits_mount_of(owner, candidates.front(), files, view, keys))
      revision = revision_after(candidates.front(), revision);
    revision += revision_suffix(files);
    TRY(added[revision], keys.seal(attachment_key(owner, revision), packed));
  }
  std::optional<std::string> missing, unmounted;
  each_attach(job, [&](Attach& use) {
    if (const auto given = settled.find(use.name); given != settled.end())
      use.revision = given->second;
    else if (use.revision.empty() && !known[use.name].empty())
      use.revision = known[use.name].front();
    if (!settled.contains(use.name) && !view.variable(attachment_key(owner, use.revision)))
      missing = use.name;
    if (!image_of_revision(use.revision).empty() && !use.destination.starts_with('/')) unmounted = use.name;
  });
  if (missing)
    return invalid("attachment " + quoted(*missing) +
                   " has no content: the job file needs an `attachment` block of that name");
  if (unmounted)
    return invalid("attachment " + quoted(*unmounted) +
                   " is large, so each of its `attach` blocks needs an absolute destination");
  return JobWithAttachments{std::move(job), std::move(added)};
}

}  // namespace core::model

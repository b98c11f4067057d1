// SPDX-License-Identifier: MPL-2.0
#include "store/state/apply/attachments.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace store::state {
namespace {

using model::AttachmentLedger;

// A ledger that cannot be read is left as it is, so the contents stay.
template <class Change>
void change_attachment_ledger(const model::JobKey& job, Draft& draft, Change change) {
  const auto key = model::attachment_ledger_key(job);
  const auto stored = draft.record(key);
  auto ledger = stored ? model::decode_record<AttachmentLedger>(*stored) : AttachmentLedger{};
  if (!ledger.ok()) return;
  change(*ledger);
  if (!ledger->versions.empty() || !ledger->holders.empty())
    draft.put(model::Record{.kind = key.kind,
                            .name = key.name,
                            .doc = {core::to_compact_json(*ledger)},
                            .create_index = {},
                            .modify_index = {}});
  else if (stored)
    draft.remove(stored);
}

}  // namespace

core::Status check_attached(const model::Job& job, const model::SealedAttachments& added,
                            const Draft& draft) {
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& use : task.attachments)
        if (!added.contains(use.revision) &&
            !draft.variable(model::attachment_key(model::attachment_owner(job), use.revision)))
          return core::Error{core::Errc::conflict, "the content of attachment " + core::quoted(use.name) +
                                                       " is not stored: submit it with the job"};
  return core::ok_status();
}

void put_attached(const model::Job& job, model::SealedAttachments added, Draft& draft) {
  if (added.empty()) return;
  for (const auto& revision : model::revisions_of(job)) {
    const auto key = model::attachment_key(model::attachment_owner(job), revision);
    if (auto content = added.extract(revision); content && !draft.variable(key))
      draft.put(key, std::move(content.mapped()), std::nullopt);
  }
}

void hold_attached(const model::Job& version, Draft& draft) {
  const auto revisions = model::revisions_of(version);
  if (revisions.empty()) return;
  const auto owner = model::attachment_owner(version);
  change_attachment_ledger(model::key(version), draft, [&](AttachmentLedger& ledger) {
    ledger.versions.push_back({version.job_modify_index, owner.id, {revisions.begin(), revisions.end()}});
  });
  change_attachment_ledger(owner, draft, [&](AttachmentLedger& ledger) {
    for (const auto& revision : revisions) ++ledger.holders[revision];
  });
}

void release_attached(const model::JobKey& job, const JobBook& book, Draft& draft) {
  if (!draft.record(model::attachment_ledger_key(job))) return;
  std::vector<AttachmentLedger::Version> gone;
  change_attachment_ledger(job, draft, [&](AttachmentLedger& ledger) {
    for (auto& one : std::exchange(ledger.versions, {})) {
      const bool kept = std::ranges::any_of(book.versions, [&](const Version& version) {
        return version.job_modify_index == one.job_modify_index;
      });
      (kept ? ledger.versions : gone).push_back(std::move(one));
    }
  });
  for (const auto& version : gone) {
    const model::JobKey owner{job.ns, version.owner};
    change_attachment_ledger(owner, draft, [&](AttachmentLedger& ledger) {
      for (const auto& revision : version.revisions) {
        const auto held = ledger.holders.find(revision);
        if (held == ledger.holders.end() || --held->second > 0) continue;
        ledger.holders.erase(held);
        if (const auto content = draft.variable(model::attachment_key(owner, revision)))
          draft.remove(content);
      }
    });
  }
}

}  // namespace store::state

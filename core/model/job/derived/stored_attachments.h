// SPDX-License-Identifier: MPL-2.0
// How the servers store attachments (core/model/job/attachment.h). Each revision is an internal variable, so
// it is encrypted, encrypted again after a rotation, and restored like every variable. A record for each job
// counts the versions that name a revision; the variable is deleted with the last of them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/model/job/job.h"
#include "core/model/view.h"

namespace core::model {

// The children of a periodic or parameterized job use its attachments.
JobKey attachment_owner(const Job& job);
// The key has the owner in it, so a job cannot get another's content by naming its revision.
VariableKey attachment_key(const JobKey& owner, std::string_view revision);
std::set<std::string> revisions_of(const Job& job);

// What is encrypted. It is padded, so that its size does not tell the length of a password.
Bytes pack_attachment(const Attachment& files);
Result<Attachment> unpack_attachment(ByteView packed);

// By revision: the contents that a registration adds.
using SealedAttachments = std::map<std::string, SealedItems>;
struct JobWithAttachments {
  Job job;
  SealedAttachments added;
};

struct AttachmentKeys {
  std::function<Result<Bytes>(const Variable&)> open;
  std::function<Result<SealedItems>(const VariableKey&, ByteView)> seal;
  std::function<std::string()> draw_revision;  // unpredictable
};
// Sets the revisions in a submitted job. A content keeps the revision under which the job, or one of its
// running allocations, has the same content; others are sealed under a new one. Without `may_compare` all
// contents count as new, because the result would tell whether a guess is right.
// Errc::invalid: an attachment has no content, neither submitted nor stored. REQUIRES: check_attachments().
Result<JobWithAttachments> settle_attachments(Job job, const AttachmentContents& contents,
                                              const StateView& view, const AttachmentKeys& keys,
                                              bool may_compare);

// The record of a job that has attachments, or whose children have.
struct AttachmentLedger {
  struct Version {
    Index job_modify_index;
    JobId owner;
    std::vector<std::string> revisions;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("JobModifyIndex", &Version::job_modify_index);
      visit("Owner", &Version::owner);
      visit("Revisions", &Version::revisions);
    }
  };
  std::vector<Version> versions;                 // of this job
  std::map<std::string, std::uint64_t> holders;  // of each revision that this job owns
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Versions", &AttachmentLedger::versions);
    visit("Holders", &AttachmentLedger::holders);
  }
};
RecordKey attachment_ledger_key(const JobKey& job);

}  // namespace core::model

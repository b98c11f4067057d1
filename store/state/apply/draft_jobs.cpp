// SPDX-License-Identifier: MPL-2.0
// The draft's jobs: their versions, statuses, and the counts of their children.
#include <algorithm>

#include "core/base/limits.h"
#include "core/model/alloc/chain.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/properties.h"
#include "store/state/apply/attachments.h"
#include "store/state/apply/draft.h"
#include "store/state/apply/marks.h"
#include "store/state/apply/summary.h"

namespace store::state {
namespace {

void freeze(Version& version, const model::Job& job) {
  version.status = job.status;
  version.status_description = job.status_description;
  version.stable = job.stable;
  version.tag = job.version_tag;
  version.modify_index = job.modify_index;
  version.changed = true;
}

// Tagged versions stay as long as the job.
bool is_retired_by_age(const Version& version) { return version.listed && !version.tag; }
std::size_t count_listed(const JobBook& book) {
  return static_cast<std::size_t>(
      std::count_if(book.versions.begin(), book.versions.end(), is_retired_by_age));
}

// The listed versions of a Compose project that only start the containers of their predecessors again.
std::set<std::uint64_t> restart_versions(const model::JobKey& key, const JobBook& book, Draft& draft) {
  std::set<std::uint64_t> out;
  if (!properties_of(*book.versions.back().body).keeps_containers) return out;
  model::JobPtr previous;
  for (const auto& version : book.versions) {
    if (!version.listed) continue;
    auto body = draft.version(key, version.number);
    if (previous && body && model::only_restarts(*previous, *body)) out.insert(version.number);
    previous = std::move(body);
  }
  return out;
}

}  // namespace

void Draft::put_version(model::Job&& next, std::size_t evals_coming,
                        const std::optional<model::JobSubmission>& submission, std::size_t kept) {
  const auto key = model::key(next);
  const auto before = job(key);
  auto& book = touch_job(key);
  if (before) {
    if (auto* const last = book.version(before->job_modify_index)) freeze(*last, *before);
  } else {
    book.summary = {.job_id = next.id,
                    .ns = next.ns,
                    .summary = {},
                    .children = {},
                    .create_index = index_,
                    .modify_index = index_};
    // The children of a purged job run on, and the launches of this one must not overlap them.
    if (next.periodic && next.periodic->prohibit_overlap && level() >= core::kLevel3)
      any_job([&](const model::Job& child) {
        if (child.ns == next.ns && child.parent_id == next.id.text && child.status != model::JobStatus::dead)
          ++count_of(book.summary.children, child.status);
        return false;
      });
  }
  if (before) note_follower(*before, false);
  note_follower(next, true);
  next.version = before ? before->version + 1 : 0;
  next.create_index = before ? before->create_index : index_;
  next.modify_index = next.job_modify_index = index_;
  next.stable = false;
  next.version_tag.reset();
  next.launched = next.periodic ? time_ : WallTime{};  // launches before now do not count as missed
  next.status = model::JobStatus::pending;
  next.status_description.clear();
  next.status = derive_status(next, book, evals_coming);

  auto now = std::make_shared<const model::Job>(std::move(next));
  note(dirty_.jobs, key, before, now, Extent::whole);
  Version version;
  version.job_modify_index = index_;
  version.number = now->version;
  version.body = now;
  if (submission)
    version.submission = std::make_shared<const std::string>(core::to_compact_json(*submission));
  freeze(version, *now);
  if (kept == 0) kept = std::max(core::limits::kJobVersionsKept, count_listed(book));
  book.versions.push_back(std::move(version));
  hold_attached(*now, *this);
  retire_versions(key, book, kept);
  add_groups(book.summary, *now);
  summary_changed(key, book);
  touch_table(Table::jobs);
  touch_table(Table::job_versions);
  count_child(*now, before ? std::optional(before->status) : std::nullopt, now->status);
  emit(model::JobChanged{std::move(now)});
}

void Draft::put_status(const model::Job& current, model::JobStatus status) {
  if (current.status == status) return;
  auto next = std::make_shared<model::Job>(current);
  next->status = status;
  next->modify_index = index_;
  count_child(*next, current.status, status);
  if (status == model::JobStatus::dead && !next->parent_id.empty()) {
    const auto parent = books_.jobs.find({next->ns, {next->parent_id}});
    if (parent != books_.jobs.end() && !parent->second.followers.empty()) ended_.push_back(next);
  }
  put_changed(std::move(next));
}

// For changes that leave the job's specification as it is.
void Draft::put_changed(const model::JobPtr& next) {
  note_job(model::key(*next), Extent::changing).now = next;
  touch_table(Table::jobs);
  emit(model::JobChanged{next});
}

void Draft::set_launched(const model::Job& job, WallTime launched) {
  auto next = std::make_shared<model::Job>(job);
  next->launched = launched;
  next->modify_index = index_;
  put_changed(std::move(next));
}

std::optional<std::uint64_t> Draft::stable_version(const model::JobKey& key) const {
  const auto book = books_.jobs.find(key);
  if (book == books_.jobs.end()) return std::nullopt;
  const auto& versions = book->second.versions;
  const auto at =
      std::find_if(versions.rbegin(), versions.rend(), [](const Version& v) { return v.listed && v.stable; });
  return at == versions.rend() ? std::nullopt : std::optional(at->number);
}

// Changes a listed version and, if it is the current one, the job.
template <class Change>
bool Draft::change_version(const model::JobKey& key, std::uint64_t number, Change change) {
  const auto book = books_.jobs.find(key);
  const auto current = job(key);
  if (book == books_.jobs.end() || !current) return false;
  auto& versions = book->second.versions;
  const auto at = std::find_if(versions.rbegin(), versions.rend(),
                               [&](const Version& v) { return v.number == number && v.listed; });
  if (at == versions.rend()) return false;
  change(*at);
  at->changed = true;
  note_job(key, Extent::changing);
  touch_table(Table::job_versions);
  if (current->version != number) return true;
  auto next = std::make_shared<model::Job>(*current);
  next->stable = at->stable;
  next->version_tag = at->tag;
  next->modify_index = index_;
  put_changed(std::move(next));
  return true;
}

bool Draft::set_stable(const model::JobKey& key, std::uint64_t number, bool stable) {
  return change_version(key, number, [&](Version& version) { version.stable = stable; });
}

bool Draft::set_tag(const model::JobKey& key, std::uint64_t number, std::optional<model::VersionTag> tag) {
  return change_version(key, number, [&](Version& version) { version.tag = std::move(tag); });
}

std::optional<std::uint64_t> Draft::tagged_version(const model::JobKey& key, const std::string& tag) const {
  const auto book = books_.jobs.find(key);
  if (book == books_.jobs.end()) return std::nullopt;
  for (const auto& version : book->second.versions)
    if (version.listed && version.tag && version.tag->name == tag) return version.number;
  return std::nullopt;
}

void Draft::remove(const model::JobPtr& gone) {
  const auto key = model::key(*gone);
  auto& book = touch_job(key);
  note(dirty_.jobs, key, gone, nullptr, Extent::whole);
  retire_versions(key, book, 0);
  book.summary = {};
  summarized_.erase(key);
  touch_table(Table::jobs);
  touch_table(Table::job_summary);
  touch_table(Table::job_versions);
  count_child(*gone, gone->status, std::nullopt);
  note_follower(*gone, false);
  if (const auto scaling = record(model::scaling_record(key.ns, key.id.text))) remove(scaling);
  emit(model::JobRemoved{key, gone});
}

void Draft::count_child(const model::Job& child, std::optional<model::JobStatus> from,
                        std::optional<model::JobStatus> to) {
  if (child.parent_id.empty() || from == to) return;
  const model::JobKey parent{child.ns, core::JobId{child.parent_id}};
  if (!child.dispatch_token.empty() && (!from || !to)) note_dispatched(parent, child, to.has_value());
  if (job(parent) == nullptr) return;
  auto& book = books_.jobs[parent];
  auto& children = book.summary.children;
  if (from && count_of(children, *from) > 0) --count_of(children, *from);
  if (to) ++count_of(children, *to);
  summary_changed(parent, book);
}

void Draft::note_dispatched(const model::JobKey& parent, const model::Job& child, bool there) {
  auto& dispatched = touch_job(parent).dispatched;
  if (there)
    dispatched.emplace(child.dispatch_token, child.id);
  else
    dispatched.erase(child.dispatch_token);
}

void Draft::note_follower(const model::Job& job, bool there) {
  for (const auto& id : model::jobs_followed(job)) {
    auto& followers = touch_job({job.ns, id}).followers;
    if (there)
      followers.insert(job.id);
    else
      followers.erase(job.id);
  }
}

// From kLevel6 on, failed deployments cannot push out the newest stable version, which counts among the kept
// ones as in Nomad. Restarts are counted apart, so that they push out no release.
void Draft::retire_versions(const model::JobKey& key, JobBook& book, std::size_t listed_kept) {
  const bool protects = listed_kept > 0 && count_listed(book) > listed_kept && level() >= core::kLevel6;
  const auto stable = protects ? stable_version(key) : std::nullopt;
  const auto restarts = protects ? restart_versions(key, book, *this) : std::set<std::uint64_t>();
  for (const bool of_restarts : {false, true}) {
    const auto counts = [&](const Version& v) {
      return (listed_kept == 0 ? v.listed : is_retired_by_age(v)) &&
             restarts.contains(v.number) == of_restarts;
    };
    auto listed = static_cast<std::size_t>(std::ranges::count_if(book.versions, counts));
    for (auto& version : book.versions) {
      if (listed <= listed_kept || (protects && &version == &book.versions.back())) break;
      if (!counts(version) || version.number == stable) continue;
      version.listed = false;
      version.changed = true;
      note_job(key, Extent::changing);
      --listed;
    }
  }
  forget_versions(key, book);
}

void Draft::forget_versions(const model::JobKey& key, JobBook& book) {
  // A version is kept as long as there are allocations that were placed from it.
  const auto forgotten = std::erase_if(book.versions, [&](const Version& version) {
    if (version.listed || version.allocs > 0) return false;
    if (version.stored) note_job(key, Extent::changing).dropped.push_back(version.job_modify_index);
    return true;
  });
  if (forgotten > 0) release_attached(key, book, *this);
}

model::JobPtr Draft::version(const model::JobKey& key, std::uint64_t number) {
  const auto book = books_.jobs.find(key);
  if (book == books_.jobs.end() || job(key) == nullptr) return nullptr;
  // Takes the newest version with that number: an older one belongs to a purged job.
  auto& versions = book->second.versions;
  const auto at =
      std::find_if(versions.rbegin(), versions.rend(), [&](const Version& v) { return v.number == number; });
  if (at == versions.rend()) return nullptr;
  if (!at->body) {
    auto loaded = load_body_(key, at->job_modify_index);
    if (loaded.ok())
      at->body = std::move(loaded).value();
    else
      failure_ = std::move(loaded).error();
  }
  return at->body;
}

std::optional<model::JobSubmission> Draft::inherited_submission(const model::JobKey& key,
                                                                std::uint64_t number) {
  if (level() < core::kLevel3) return std::nullopt;
  const auto& versions = books_.jobs.at(key).versions;
  const auto at =
      std::find_if(versions.rbegin(), versions.rend(), [&](const Version& v) { return v.number == number; });
  if (at == versions.rend()) return std::nullopt;
  const auto held = at->submission ? at->submission : at->submission_under_way.lock();
  auto text = held ? core::Result<std::string>(*held) : load_submission_(key, at->job_modify_index);
  if (text.ok() && text->empty()) return std::nullopt;
  auto read =
      text.ok() ? core::from_json<model::JobSubmission>(*text, {.bytes = text->size()}) : text.error();
  if (read.ok()) return std::move(read).value();
  failure_ = std::move(read).error();
  return std::nullopt;
}

}  // namespace store::state

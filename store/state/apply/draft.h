// SPDX-License-Identifier: MPL-2.0
// The changes since the last commit: objects as the applied entries left them, on top of the state of that
// commit. Later entries see these changes. Each row is written once per commit, however often its object
// changed.
//
// The apply_*.cpp files decide what an event does. The draft maintains what must be right after every event:
// indexes and times, counts, summaries, versions of jobs, derived job statuses, and the ordered list of
// Changes.
#pragma once

#include <bitset>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/model/log/change.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/view.h"
#include "store/state/books.h"

namespace store::state {

// Which columns a change of an object affects: those of a client's report, those that change often, or any.
enum class Extent { reported, changing, whole };

// What a commit must write.
struct Dirty {
  template <class Ptr>
  struct Mark {
    Ptr now;             // null: removed
    bool fresh = false;  // has no row in the file yet
    bool whole = false;
    bool only_reported = false;
  };
  using NodeMark = Mark<model::NodePtr>;
  using EvalMark = Mark<model::EvalPtr>;
  using AllocMark = Mark<model::AllocPtr>;
  using ServiceMark = Mark<model::RegistrationPtr>;
  using RecordMark = Mark<model::RecordPtr>;
  using DeploymentMark = Mark<model::DeploymentPtr>;
  using VariableMark = Mark<model::VariablePtr>;
  using RootKeyMark = Mark<model::RootKeyPtr>;
  struct JobMark : Mark<model::JobPtr> {
    std::vector<Index> dropped;  // versions whose rows are to be deleted
  };
  std::map<core::NodeId, NodeMark> nodes;
  std::map<model::JobKey, JobMark> jobs;
  std::map<core::EvalId, EvalMark> evals;
  std::map<core::AllocId, AllocMark> allocs;
  std::map<std::pair<core::AllocId, std::string>, ServiceMark> services;  // by allocation and id
  std::map<model::RecordKey, RecordMark> records;
  std::map<core::DeploymentId, DeploymentMark> deployments;
  std::map<model::VariableKey, VariableMark> variables;
  std::map<std::string, RootKeyMark> root_keys;           // by id
  std::map<core::RequestId, model::RequestPtr> requests;  // null: to be deleted
  Index requests_forgotten;                               // delete requests of entries up to this index
  std::set<std::string> collections;
  std::bitset<kTableCount> tables;
  std::vector<TimeStep> time_steps;
  bool configuration = false;
  struct Piece {
    std::string restore;
    std::uint64_t offset = 0;
    core::Bytes bytes;
  };
  bool drop_pieces = false;  // delete the pieces stored earlier
  std::vector<Piece> pieces;
};

class Draft {
 public:
  // Reads a job version that is only in the file.
  using LoadBody =
      std::function<core::Result<model::JobPtr>(const model::JobKey& key, Index job_modify_index)>;
  // Likewise the JSON of its submission; empty if it has none.
  using LoadSubmission =
      std::function<core::Result<std::string>(const model::JobKey& key, Index job_modify_index)>;
  // View and books must outlive the draft. The view is that of the last commit, which may still be being
  // written.
  Draft(const model::StateView& before, Books& books, LoadBody load_body, LoadSubmission load_submission)
      : before_(before),
        books_(books),
        load_body_(std::move(load_body)),
        load_submission_(std::move(load_submission)) {}

  // Everything that follows belongs to this entry.
  void begin_entry(const raft::Entry& entry);
  // Derives the status of every job that the entry affected.
  void end_entry();

  // The children of followed jobs (core/model/alloc/chain.h) that have become dead since the last call.
  std::vector<model::JobPtr> take_ended() { return std::exchange(ended_, {}); }

  Index index() const { return index_; }
  WallTime time() const { return time_; }
  // The level in force. A release that applies an event differently than the one before does so only from
  // its own level on.
  core::FeatureLevel level() const { return model::stored_level(record(model::kLevelRecord)); }
  // The entry has a request id: its proposer may send the same request again.
  bool named() const { return named_; }
  Books& books() const { return books_; }
  // Returns what must be written. The draft must not be used afterwards.
  Dirty take_dirty() { return std::move(dirty_); }
  std::vector<model::Change> take_changes() { return std::move(changes_); }
  // The summaries that have changed since the last call, without those of jobs that are gone. Valid until the
  // next entry.
  std::vector<const model::JobSummary*> take_summaries();

  // Objects including the changes of this draft; null if there is none.
  model::NodePtr node(const core::NodeId& id) const;
  model::JobPtr job(const model::JobKey& key) const;
  model::EvalPtr eval(const core::EvalId& id) const;
  model::AllocPtr alloc(const core::AllocId& id) const;
  model::RequestPtr request(const core::RequestId& id) const;
  model::DeploymentPtr deployment(const core::DeploymentId& id) const;
  std::vector<model::RegistrationPtr> services_of(const core::AllocId& alloc) const;
  std::vector<model::AllocPtr> allocs_of(const model::JobKey& job) const;
  model::RecordPtr record(const model::RecordKey& key) const;
  // Whether `is` returns true for any object. Goes through all of them.
  bool any_job(const std::function<bool(const model::Job&)>& is) const;
  bool any_node(const std::function<bool(const model::Node&)>& is) const;
  bool any_record(model::RecordKind kind, const std::function<bool(const model::Record&)>& is) const;
  // The state without this draft, and the records that the draft has written.
  const model::StateView& base() const { return before_; }
  void each_changed_record(model::RecordKind kind,
                           const std::function<void(const model::Record&)>& visit) const;
  // Only those that have not ended.
  void each_alloc_on(const core::NodeId& node,
                     const std::function<void(const model::Allocation&)>& visit) const;

  model::VariablePtr variable(const model::VariableKey& key) const;
  std::vector<model::RootKeyPtr> root_keys() const;
  // Whether any variable is encrypted with this key.
  bool needs_key(const std::string& id) const;

  // Sets modify_index, and create_index if the object is new.
  void put(model::Node next, Extent extent);
  void remove(const model::NodePtr& gone);
  // Sets modify_time, and create_time unless it is set, to the time of the entry.
  void put(model::Evaluation&& next);
  void remove(const model::EvalPtr& gone);
  // `before` is the stored allocation, null if there is none. alloc_modify_index is updated only if
  // server_side.
  void put(model::Allocation next, const model::AllocPtr& before, Extent extent, bool server_side = true);
  // A client's report. `stored` is what alloc() returned. It is changed in place; only an object that
  // somebody else still reads, such as an earlier Change, is replaced by a new one. `report` must not look
  // the allocation up, and with Extent::reported it sets only the client's status, description, task states
  // and health.
  void put_report(model::AllocPtr stored, Extent extent,
                  const std::function<void(model::Allocation&)>& report);
  void remove(const model::AllocPtr& gone);
  // Changes of allocations also change the counts in their deployments; count_deployments() stores these
  // counts, and end_entry() calls it. When a deployment becomes successful, its job version is marked stable.
  void put(model::Deployment next);
  void remove(const model::DeploymentPtr& gone);
  void count_deployments();
  // Services are removed with their allocation, and when the client reports that the allocation has ended.
  void put(model::ServiceRegistration next, bool even_if_same = false);
  void remove(const model::RegistrationPtr& gone);
  // A record with unchanged content is not written.
  void put(model::Record next);
  void remove(const model::RecordPtr& gone);
  // Times are set to the time of the entry.
  void put(const model::VariableKey& key, model::SealedItems items, std::optional<model::VariableLock> lock);
  void remove(const model::VariablePtr& gone);
  void put(model::RootKey next);
  void remove(const model::RootKeyPtr& gone);
  // Adds a new version of the job, or the first one. `evals_coming` is the number of pending evaluations of
  // the job that the same entry will add next; they are counted now so that the job's status is right at
  // once. `submission`: the text that it was written in. `kept`: so many versions stay; 0: the usual number,
  // or as many as there were.
  void put_version(model::Job&& next, std::size_t evals_coming,
                   const std::optional<model::JobSubmission>& submission = {}, std::size_t kept = 0);
  void remove(const model::JobPtr& gone);
  // All launches of the periodic job up to `launched` have been handled.
  void set_launched(const model::Job& job, WallTime launched);
  // The newest version that is marked stable.
  std::optional<std::uint64_t> stable_version(const model::JobKey& key) const;
  // Returns false if there is no such version.
  bool set_stable(const model::JobKey& key, std::uint64_t version, bool stable);
  // The listed version that has this tag.
  std::optional<std::uint64_t> tagged_version(const model::JobKey& key, const std::string& tag) const;
  // Likewise false if there is no such version. nullopt takes its tag away.
  bool set_tag(const model::JobKey& key, std::uint64_t version, std::optional<model::VersionTag> tag);

  // The given version of a job. Null if the job or the version does not exist, or if failure() is set.
  model::JobPtr version(const model::JobKey& key, std::uint64_t number);
  // The source text of that version, for a new version with the same specification. None before kLevel3.
  std::optional<model::JobSubmission> inherited_submission(const model::JobKey& key, std::uint64_t number);
  // Stores how many allocations per group an evaluation could not place.
  void set_queued(const model::JobKey& key, const std::map<std::string, std::int64_t>& by_group);
  // Set if the database could not be read. The batch must not be committed then.
  const std::optional<core::Error>& failure() const { return failure_; }

  // Remembers the outcome of the entry's request for the next limits::kRequestKeptEntries entries.
  void settle(model::SettledRequest request);
  void count_collection(const std::string& kind, const Collection& more);
  void set_configuration(raft::Configuration configuration);
  void set_cluster(std::string cluster_id, std::string region);
  // Stores the next piece of a snapshot.
  void add_piece(Dirty::Piece piece);
  // Deletes all pieces.
  void drop_pieces();

 private:
  void emit(model::Fact fact);
  void forget_requests();
  void drop_services(const core::AllocId& alloc);
  void touch_spared_services(const core::AllocId& alloc);
  void count_deployed(model::Allocation& next, bool joins, std::optional<bool> known);
  void touch_table(Table table);
  // The job's book, made if there is none. end_entry() will derive the job's status.
  JobBook& touch_job(const model::JobKey& key);
  Dirty::JobMark& note_job(const model::JobKey& key, Extent extent);
  void put_status(const model::Job& current, model::JobStatus status);
  void note_dispatched(const model::JobKey& parent, const model::Job& child, bool there);
  void note_follower(const model::Job& job, bool there);
  void put_changed(const model::JobPtr& next);
  template <class Change>
  bool change_version(const model::JobKey& key, std::uint64_t number, Change change);
  void count_child(const model::Job& child, std::optional<model::JobStatus> from,
                   std::optional<model::JobStatus> to);
  // Keeps that many versions that can be gone back to, and forgets others once no allocation needs them.
  void retire_versions(const model::JobKey& key, JobBook& book, std::size_t listed_kept);
  void forget_versions(const model::JobKey& key, JobBook& book);
  // The summary counts only allocations of the currently registered job, not of a purged one with the same
  // id.
  bool is_counted(const model::Allocation& alloc, const JobBook& book) const;
  void summary_changed(const model::JobKey& key, JobBook& book);

  const model::StateView& before_;
  Books& books_;
  LoadBody load_body_;
  LoadSubmission load_submission_;
  Index index_;
  WallTime time_;
  bool named_ = false;
  std::vector<model::Change> changes_;
  Dirty dirty_;
  std::map<core::DeploymentId, model::Deployment> counted_;  // deployments whose counts changed
  // Jobs whose status must be derived, and jobs whose summary has changed. Only end_entry() removes a book,
  // and only one without a job.
  std::map<model::JobKey, JobBook*> touched_, summarized_;
  std::vector<model::JobPtr> ended_;
  std::optional<core::Error> failure_;
};

}  // namespace store::state

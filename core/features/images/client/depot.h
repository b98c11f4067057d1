// SPDX-License-Identifier: MPL-2.0
// The step function for the blobs of pushed images on one node: it fetches those that the node has to keep
// or that a task needs, reports the copies to the servers, and removes the rest.
//
//   begin ─> [locating] ─> checking ─> [locating] ─> copying ─> done
//                             └───────────────────────────────────^
//
// Each source is tried at its own port, and then through the servers.
//
// Guarantees: a copy is reported complete, and a task gets an image, only after each blob has matched its
// digest. No blob is removed that the servers list for this node, that a task holds, or that a push relies
// on. The exception is a spare image, the copy of a registry's: it is given up, and reported as failed, when
// a pushed image needs the room or the disk fills. A node without images sends no request.
#pragma once

#include <map>

#include "core/base/backoff.h"
#include "core/client/orders/channel.h"
#include "core/features/images/client/exports.h"

namespace core::client::depot {

class Depot {
 public:
  using Input = depot::Input;
  using Output = depot::Output;
  using Wake = Woke;

  // `stocked`: the disk has blobs from an earlier run of the agent.
  explicit Depot(bool stocked) : stocked_(stocked) {
    if (stocked) channel_.fetch_by(Instant{});
  }
  Depot(const Depot&) = delete;
  Depot& operator=(const Depot&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;
  // Nothing is listed, needed or being fetched.
  bool empty() const { return listed_.empty() && work_.empty() && held_.empty() && exports_.empty(); }

 private:
  struct Listed {
    std::optional<model::CopyState> copy;  // as the servers have it
    std::optional<model::ImageContent> content = {};
    std::optional<bool> whole = {};  // whether the last check or fetch has succeeded
    Backoff retry{2s, 5min};
    bool spare = false;
    bool given_up = false;  // its blobs have made room; until its next check
  };
  enum class Stage { locating, checking, copying };
  struct Work {
    Stage stage = Stage::locating;
    CallId call = 0;
    std::set<Ticket> waiters = {};
    std::optional<model::ImageContent> content = {};
    std::optional<std::vector<model::ImageSource>> sources = {};
    std::optional<Missing> missing = {};
    std::size_t route = 0;  // 2 × the source's index, plus 1 if the data goes through the servers
    bool reached = false;   // a part has arrived over this route
    bool repeated = false;  // the source has had its second attempt at a blob that did not match
    std::string errors = {};
  };
  using Key = model::ImageKey;

  void on(const Announced& in);
  void on(const Need& in);
  void on(const Release& in);
  void on(const Uploading& in);
  void on(const NeedRoom& in) { make_room(in.bytes, false); }
  void on(const Replied& in);
  void on(const Woke&) {}
  void on_listed(const Result<model::ListedNodeImages>& answer);
  void on_reply(const Key& key, Work& work, const Replied& in);
  void on_copied(const Key& key, Work& work, const Result<Copied>& copied);
  Work& begin(const Key& key);
  void go_on(const Key& key, Work& work);
  void finish(const Key& key, const Status& outcome);
  void note_result(const Key& key, Listed& listed, const Status& outcome);
  void reserve(const std::string& ns, const Blobs& blobs, Duration time);
  void sweep();
  bool is_spare(const Key& key) const;
  void watch_disk();
  void report_given_up(const Key& key);
  // `in_part`: even if the spare images have less than that.
  void make_room(std::uint64_t bytes, bool in_part);

  Now now_ = {};
  Output out_;
  Outbox<Request> outbox_;
  OrderChannel<Request> channel_{outbox_, {{1s, 1min}}};
  Exports exports_{outbox_, channel_};
  std::optional<Instant> measure_at_;
  CallId measuring_ = 0;
  bool stocked_;  // there may be blobs on the disk
  std::string stamp_;
  std::optional<Instant> list_at_;  // when to list the images again, even if the stamp is unchanged
  bool must_sweep_ = false;
  CallId sweeping_ = 0;
  std::map<Key, Listed> listed_;
  Deadlines<Key> checks_;  // of listed images
  std::set<Key> queued_;   // their check is due
  std::map<Key, Work> work_;
  std::map<Ticket, std::pair<Key, model::ImageContent>> held_;
  std::map<BlobKey, Instant> reserved_;
};

}  // namespace core::client::depot

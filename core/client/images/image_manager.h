// SPDX-License-Identifier: MPL-2.0
// The step function for the images of one back end: it shares, repeats and limits pulls, and removes the
// images that nobody has used for a while.
//
//   want ─> queued ─> finding ─> fetching <─> pausing
//              └───────────────────^ └─> falling_back
//
// Guarantees: a pull is shared only by users with the same login; it ends when nobody waits for it; an image
// is not removed while it is held or fetched.
#pragma once

#include <map>
#include <optional>

#include "core/base/backoff.h"
#include "core/client/images/io.h"

namespace core::client::images {

class ImageManager {
 public:
  using Input = images::Input;
  using Output = images::Output;
  using Wake = Woke;
  struct Settings {
    // The back end lists its images, and shares layers without locks: no removal may overlap any pull.
    bool own_store = false;
    bool removes = true;
    Duration removal_delay{};
    Duration stall_timeout{};  // for a pull without Progress; zero: none
  };

  explicit ImageManager(Settings settings) : settings_(settings) {}
  ImageManager(const ImageManager&) = delete;
  ImageManager& operator=(const ImageManager&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;
  // Sets `in_use` for the images that are held.
  Listing with_holders(Listing images) const;
  // No image is wanted or held.
  bool empty() const { return pulls_.empty() && held_.empty(); }

 private:
  enum class Stage { queued, finding, fetching, pausing, falling_back };
  struct Waiter {
    Duration timeout;
    Instant since;
  };
  struct Pull {
    Wanted wanted;
    std::map<Ticket, Waiter> waiters = {};
    Stage stage = Stage::queued;
    CallId call = 0;  // 0: none
    Backoff retry{1s, 1min};
    std::optional<Instant> began = {};  // the first Fetch
    Instant heard_at = {}, report_at = {}, retry_at = {};
    std::string progress = {};
    Error missing = {};  // the registry's answer, while falling back
  };
  using Key = std::tuple<std::string, Wanted::From, std::string, Ticket>;  // the ticket only for an archive
  using Pulls = std::map<Key, Pull>;

  void on(const Want& in);
  void on(const Hold& in) { hold(in.ticket, in.image); }
  void on(const Release& in);
  void on(const Progress& in);
  void on(const Prune&) { ++prunes_asked_; }
  void on(const Replied& in);
  void on(const Woke&) {}
  void enter(Pull& pull, Stage stage);
  void on_reply(Pull& pull, const Result<Image>& image);
  void look_at(Pull& pull);
  std::optional<Instant> timeout_of(const Pull& pull, const Waiter& waiter) const;
  void say(const Pull& pull, const std::string& text);
  void fail(const Pull& pull, Ticket ticket, const Error& error);
  void finish(Pull& pull, Result<Image> image);
  void hold(Ticket ticket, const Image& image);
  bool overlaps(const Pull& pull, const Listing& removed) const;
  void collect();
  void on_surveyed(const Result<Stock>& stock);
  void end_collection(const Result<Listing>& removed);

  Settings settings_;
  Now now_ = {};
  Output out_;
  Outbox<Request> outbox_;
  Pulls pulls_;
  std::map<Ticket, Image> held_;
  std::map<std::pair<std::string, std::string>, WallTime> fetched_;  // name and id: the last use
  std::optional<Instant> collect_at_;
  CallId collecting_ = 0;            // a Survey or a Remove
  std::optional<Listing> removing_;  // during the Remove
  std::size_t prunes_asked_ = 0, prunes_begun_ = 0;
};

}  // namespace core::client::images

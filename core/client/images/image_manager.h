// SPDX-License-Identifier: MPL-2.0
// The step function for the images of one back end: it shares, repeats and limits pulls, and removes the
// images that nobody has used for a while.
//
//                       ┌─> confirming v─────────────── pausing <─┐
//   want ─> queued ─> finding ─> fetching ─> [falling_back] ─> [copying]
//              └───────────────────^
//
// `authorizing` asks the registry as `confirming` does, for an image of another namespace.
//
// Guarantees: a pull is shared only by users with the same login and namespace; it ends when nobody waits
// for it; an image is not removed while it is held or fetched; the cluster's copy is used only after the
// registry has failed; an image that came with a namespace's login goes to another namespace only after the
// registry has given or confirmed it to that one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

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

  explicit ImageManager(Settings settings, AccessList access = {})
      : settings_(settings), access_(std::move(access)) {}
  ImageManager(const ImageManager&) = delete;
  ImageManager& operator=(const ImageManager&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const;
  // Sets `in_use` for the images that are held.
  Listing with_holders(Listing images) const;
  // No image is wanted or held.
  bool empty() const { return pulls_.empty() && held_.empty(); }

 private:
  enum class Stage { queued, finding, confirming, authorizing, fetching, pausing, falling_back, copying };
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
    Error failure = {};  // the registry's answer, while falling back or copying
    Image found = {};    // while confirming or authorizing
  };
  // The ticket is set only for an archive.
  using Key = std::tuple<std::string, Wanted::From, std::string, std::string, std::string, bool, Ticket>;
  using Pulls = std::map<Key, Pull>;

  void on(const Want& in);
  void on(const Hold& in) { hold(in.ticket, in.image); }
  void on(const Adopt& in);
  void on(const Release& in);
  void on(const Progress& in);
  void on(const Prune&) { ++prunes_asked_; }
  void on(const Replied& in);
  void on(const Woke&) {}
  void enter(Pull& pull, Stage stage);
  void on_reply(Pull& pull, const Result<Image>& image);
  void on_found(Pull& pull, const Result<Image>& image);
  void on_confirmed(Pull& pull, const Status& answer);
  void on_authorized(Pull& pull, const Status& answer);
  void on_pulled(Pull& pull, const Image& image);
  void on_copied(Pull& pull, const Result<Image>& image);
  void on_failed(Pull& pull, const Error& error);
  void retry_or_finish(Pull& pull, const Error& error);
  void expire_waiters(Pull& pull);
  void look_at(Pull& pull);
  std::optional<Instant> timeout_of(const Pull& pull, const Waiter& waiter) const;
  void say(const Pull& pull, const std::string& text);
  void fail(const Pull& pull, Ticket ticket, const Error& error);
  void finish(Pull& pull, Result<Image> image);
  void hold(Ticket ticket, const Image& image);
  bool may_use(const Wanted& wanted, const Image& image) const;
  bool may_be_arriving(const Pull& pull, const Image& image) const;
  void grant(const std::string& id, const std::string& ns, Origin origin);
  void forget_access(const std::function<bool(const std::string& id)>& is_gone);
  bool overlaps(const Pull& pull, const Listing& removed) const;
  void collect();
  void on_surveyed(const Result<Stock>& stock);
  void end_collection(const Result<Listing>& removed);

  Settings settings_;
  AccessList access_;
  Now now_ = {};
  Output out_;
  Outbox<Request> outbox_;
  Pulls pulls_;
  std::map<Ticket, Image> held_;
  std::map<std::pair<std::string, std::string>, WallTime> fetched_;  // name and id: the last use
  // By the id of an engine's image: the namespaces to which the registry has given or confirmed it.
  std::map<std::string, std::set<std::string>> entitled_;
  std::optional<Instant> collect_at_;
  CallId collecting_ = 0;            // a Survey or a Remove
  std::optional<Listing> removing_;  // during the Remove
  std::size_t prunes_asked_ = 0, prunes_begun_ = 0;
};

}  // namespace core::client::images

// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/client/depot.h"

#include <algorithm>

#include "core/base/assert.h"
#include "core/base/limits/images.h"

namespace core::client::depot {
namespace {

using model::CopyState;

// The servers do not announce that the last allocation with an image has ended.
constexpr Duration kListEvery = 5min;
constexpr Duration kVerifyEvery = 24h;
constexpr Duration kMeasureDiskEvery = 15s;
constexpr std::size_t kChecksAtOnce = 2;
// A node's address may be unreachable, so the first part is small and has a short timeout.
constexpr std::uint64_t kFirstPartBytes = 16 << 10;
constexpr Duration kPortAnswersIn = 2s, kPartComesIn = 2min;

std::string fetch_progress(const model::ImageContent& content, const Missing& missing) {
  auto bytes = content.bytes();
  for (const auto& one : missing.blobs) bytes -= one.blob.size - one.offset;
  return std::to_string(bytes >> 20) + " of " + std::to_string(content.bytes() >> 20) + " MiB";
}

}  // namespace

Output Depot::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  if (list_at_ && *list_at_ <= now_.at) channel_.fetch_by(*std::exchange(list_at_, std::nullopt));
  if (channel_.is_fetch_due(now_.at)) channel_.fetch(List{});
  if (stocked_ && !list_at_) list_at_ = now_.at + kListEvery;
  for (auto& key : checks_.take_due(now_.at)) queued_.insert(std::move(key));
  // A check waits for running work on its image: that work may have read the blobs before the check became
  // necessary.
  for (auto at = queued_.begin(); at != queued_.end() && work_.size() < kChecksAtOnce;) {
    const bool waits = work_.contains(*at);
    if (!waits) begin(*at);
    at = waits ? std::next(at) : queued_.erase(at);
  }
  watch_disk();
  sweep();
  channel_.advance(now_.at);
  out_.calls = outbox_.take();
  return std::exchange(out_, {});
}

std::optional<Instant> Depot::next_deadline() const {
  return earlier(earlier(list_at_, channel_.next_deadline()), earlier(checks_.next(), measure_at_));
}

// ---- the servers' list ---------------------------------------------------------------------------

void Depot::on(const Announced& in) {
  if (std::exchange(stamp_, in.stamp) != in.stamp) channel_.fetch_by(now_.at);
}

void Depot::on_listed(const Result<model::ListedNodeImages>& answer) {
  if (!answer.ok()) return;
  auto before = std::exchange(listed_, {});
  for (const auto& image : answer->images) {
    auto known = before.extract(image.key);
    auto& listed = listed_[image.key] = known ? std::move(known.mapped()) : Listed{};
    listed.copy = image.copy;
    listed.spare = std::ranges::count(answer->spare, image.key) > 0;
    // The servers list a copy as pending after an export too, which has brought the blobs back.
    listed.given_up = listed.given_up && listed.spare && image.copy != CopyState::pending;
    if (listed.given_up && image.copy == CopyState::complete) report_given_up(image.key);
    const bool agreed =
        listed.whole &&
        (!image.copy || image.copy == (*listed.whole ? CopyState::complete : CopyState::failed));
    if (!agreed && !listed.given_up) checks_.set(image.key, now_.at);
  }
  for (const auto& [key, gone] : before) {
    checks_.erase(key);
    queued_.erase(key);
    if (const auto work = work_.find(key); work != work_.end() && work->second.waiters.empty()) {
      outbox_.cancel(work->second.call);
      work_.erase(work);
    }
  }
  exports_.on_listed(answer->exports);
  stocked_ = stocked_ || !exports_.empty();
  must_sweep_ = stocked_;
}

void Depot::note_result(const Key& key, Listed& listed, const Status& outcome) {
  ASSERT(listed.content);
  listed.whole = outcome.ok();
  if (outcome.ok()) listed.retry.reset();
  if (!outcome.ok() && listed.retry.failures() == 0) out_.failures.emplace_back(key, outcome.error());
  checks_.set(key, now_.at + (outcome.ok() ? kVerifyEvery : listed.retry.next()));
  if (!listed.copy) return;
  // The push that has sent these blobs is over.
  if (outcome.ok() && listed.copy == CopyState::pending)
    for (const auto& blob : listed.content->blobs()) reserved_.erase({key.ns, blob.digest});
  if (listed.copy != (outcome.ok() ? CopyState::complete : CopyState::failed))
    channel_.report(key.digest, Report{key, outcome.ok() ? "" : outcome.error().detail});
}

// ---- users ---------------------------------------------------------------------------------------

void Depot::on(const Need& in) {
  const auto work = work_.find(in.image);
  (work == work_.end() ? begin(in.image) : work->second).waiters.insert(in.ticket);
}

void Depot::on(const Release& in) {
  if (const auto held = held_.extract(in.ticket)) {
    const auto& [key, content] = held.mapped();
    if (!listed_.contains(key)) reserve(key.ns, content.blobs(), limits::kImageKeptAfterUse);
  }
  std::erase_if(work_, [&](auto& one) {
    const bool goes = one.second.waiters.contains(in.ticket) && one.second.waiters.size() == 1 &&
                      !listed_.contains(one.first);
    if (goes) outbox_.cancel(one.second.call);
    return goes;
  });
  for (auto& [key, work] : work_) work.waiters.erase(in.ticket);
}

// Any progress of a push in the namespace renews what the pushes there have asked about.
void Depot::on(const Uploading& in) {
  const auto until = now_.at + limits::kImageUploadIdleMax;
  for (auto at = reserved_.lower_bound({in.ns, ""}); at != reserved_.end() && at->first.first == in.ns; ++at)
    if (at->second > now_.at) at->second = until;
  reserve(in.ns, in.blobs, limits::kImageUploadIdleMax);
}

void Depot::reserve(const std::string& ns, const Blobs& blobs, Duration time) {
  stocked_ = true;
  sweeping_ = 0;  // its answer would be out of date
  for (const auto& blob : blobs) {
    auto& until = reserved_[{ns, blob.digest}];
    until = std::max(until, now_.at + time);
  }
}

// ---- fetching ------------------------------------------------------------------------------------

Depot::Work& Depot::begin(const Key& key) {
  ASSERT(!work_.contains(key));  // its call would be forgotten
  stocked_ = true;
  sweeping_ = 0;
  auto& work = work_[key];
  if (const auto listed = listed_.find(key); listed != listed_.end()) {
    work.content = listed->second.content;
    listed->second.given_up = false;
  }
  go_on(key, work);
  return work;
}

void Depot::on(const Replied& in) {
  if (channel_.take_fetched(in, now_.at)) return on_listed(in.as<model::ListedNodeImages>());
  if (channel_.take_reported(in, now_.at)) return;
  if (exports_.take(in)) {
    sweeping_ = 0;  // its answer would be out of date
    return;
  }
  if (in.call == measuring_) {
    measuring_ = 0;
    if (const auto shortage = in.as<Shortage>(); shortage.ok()) make_room(shortage->bytes, true);
  }
  if (in.call == sweeping_) {
    sweeping_ = 0;
    const auto swept = in.as<Swept>();
    if (swept.ok() && swept->empty && empty() && reserved_.empty()) {
      stocked_ = false;
      list_at_.reset();
    }
  }
  for (auto& [key, work] : work_)
    if (work.call == in.call) return on_reply(Key(key), work, in);
}

void Depot::on_reply(const Key& key, Work& work, const Replied& in) {
  if (work.stage == Stage::copying) return on_copied(key, work, in.as<Copied>());
  if (!in.result.ok()) {
    const auto& error = in.result.error();
    const bool lasts = work.stage == Stage::checking || error.code == Errc::not_found;
    return finish(key,
                  lasts ? error : Error{Errc::unavailable, "the servers do not answer: " + error.detail});
  }
  if (work.stage == Stage::checking) {
    work.missing = *in.as<Missing>();
    if (!is_spare(key)) make_room(work.missing->shortage, false);
  } else {
    auto located = *in.as<model::LocatedImage>();
    work.content = std::move(located.content);
    work.sources = std::move(located.sources);
    if (const auto listed = listed_.find(key); listed != listed_.end()) listed->second.content = work.content;
  }
  go_on(key, work);
}

void Depot::on_copied(const Key& key, Work& work, const Result<Copied>& copied) {
  ASSERT(work.content && work.missing && !work.missing->blobs.empty());
  ASSERT(work.sources && work.route / 2 < work.sources->size());
  auto& blobs = work.missing->blobs;
  if (copied.ok()) {
    work.reached = true;
    blobs.front().offset = copied->offset;
    if (copied->offset >= blobs.front().blob.size) blobs.erase(blobs.begin());
    for (const auto ticket : work.waiters)
      out_.progress.emplace_back(ticket, fetch_progress(*work.content, *work.missing));
    return go_on(key, work);
  }
  const auto& error = copied.error();
  if (error.code == Errc::no_space) return finish(key, error);
  const bool corrupt = error.code == Errc::corrupt;
  if (corrupt) blobs.front().offset = 0;
  // The beginning of the blob may have come from another source.
  if (corrupt && !std::exchange(work.repeated, true)) return go_on(key, work);
  if (work.route % 2 == 1 || corrupt) {
    work.errors +=
        (work.errors.empty() ? "" : "; ") + (*work.sources)[work.route / 2].name + ": " + error.detail;
    work.route |= 1U;
  }
  ++work.route;
  work.reached = work.repeated = false;
  go_on(key, work);
}

// Makes the next call of the work, or ends it.
void Depot::go_on(const Key& key, Work& work) {
  if (work.missing && work.missing->blobs.empty()) return finish(key, ok_status());
  if (!work.content || (work.missing && !work.sources)) {
    work.stage = Stage::locating;
    work.call = outbox_.call(Locate{key});
    return;
  }
  if (!work.missing) {
    work.stage = Stage::checking;
    work.call = outbox_.call(Check{key.ns, work.content->blobs()});
    return;
  }
  if (work.route / 2 >= work.sources->size())
    return finish(key, Error{Errc::unavailable,
                             work.errors.empty() ? "no node that is up has a copy of the image; push it again"
                                                 : "no node gives the image: " + work.errors});
  const auto& [blob, offset] = work.missing->blobs.front();
  const auto& from = (*work.sources)[work.route / 2];
  const auto token = from.tokens.find(blob.digest);
  const bool direct = work.route % 2 == 0, first = direct && !work.reached;
  work.stage = Stage::copying;
  work.call =
      outbox_.call(Copy{.ns = key.ns,
                        .blob = blob,
                        .offset = offset,
                        .length = std::min<std::uint64_t>(
                            blob.size - offset, first ? kFirstPartBytes : limits::kImagePieceBytesMax),
                        .source = {from.node,
                                   from.name,
                                   from.address,
                                   {{blob.digest, token == from.tokens.end() ? "" : token->second}}},
                        .through_servers = !direct,
                        .timeout = first ? kPortAnswersIn : kPartComesIn,
                        .spare = is_spare(key)});
}

void Depot::finish(const Key& key, const Status& outcome) {
  const auto ended = work_.extract(key);
  ASSERT(!ended.empty());
  const auto& work = ended.mapped();
  // A task gets an image, and a copy is reported complete, only when no blob is missing.
  ASSERT(!outcome.ok() || (work.content && work.missing && work.missing->blobs.empty()));
  for (const auto ticket : work.waiters) {
    if (outcome.ok()) held_[ticket] = {key, *work.content};
    out_.ready.emplace_back(ticket,
                            outcome.ok() ? Result<model::ImageContent>(*work.content) : outcome.error());
  }
  const auto listed = listed_.find(key);
  if (listed == listed_.end()) {
    // Keep the partial blobs, so that the next attempt can resume.
    if (!outcome.ok() && work.content) reserve(key.ns, work.content->blobs(), limits::kImageKeptAfterUse);
    return;
  }
  if (work.content) listed->second.content = work.content;
  // Without the servers' answer nothing is known of the blobs.
  if (!work.content) return checks_.set(key, now_.at + listed->second.retry.next());
  note_result(key, listed->second, outcome);
}

// ---- removal -------------------------------------------------------------------------------------

// A task that waits for a kept image, or holds it, makes it as important as a pushed one.
bool Depot::is_spare(const Key& key) const {
  const auto listed = listed_.find(key);
  const auto work = work_.find(key);
  return listed != listed_.end() && listed->second.spare &&
         (work == work_.end() || work->second.waiters.empty()) &&
         std::ranges::none_of(held_, [&](const auto& one) { return one.second.first == key; });
}

void Depot::watch_disk() {
  if (measure_at_ && *measure_at_ <= now_.at) {
    measure_at_.reset();
    measuring_ = outbox_.call(MeasureDisk{});
  }
  if (!measure_at_ && measuring_ == 0 &&
      std::ranges::any_of(listed_, [](const auto& one) { return one.second.spare && !one.second.given_up; }))
    measure_at_ = now_.at + kMeasureDiskEvery;
}

// The largest go first, so that few images lose a copy.
void Depot::make_room(std::uint64_t bytes, bool in_part) {
  if (bytes == 0) return;
  std::vector<std::pair<std::uint64_t, Key>> spare;
  std::uint64_t total = 0;
  for (const auto& [key, listed] : listed_)
    if (listed.content && !listed.given_up && is_spare(key))
      total += spare.emplace_back(listed.content->bytes(), key).first;
  if (total < bytes && !in_part) return;
  std::ranges::sort(spare, std::ranges::greater());
  for (const auto& [size, key] : spare) {
    if (bytes == 0) break;
    bytes -= std::min(bytes, size);
    if (const auto work = work_.extract(key)) outbox_.cancel(work.mapped().call);
    auto& listed = listed_.at(key);
    listed.given_up = must_sweep_ = true;
    listed.whole = false;
    queued_.erase(key);
    checks_.set(key, now_.at + limits::kImageUploadIdleMax);
    report_given_up(key);
  }
}

void Depot::report_given_up(const Key& key) {
  channel_.report(key.digest, Report{key, "the copy was given up for lack of disk space"});
}

// Waits until the blobs of all listed images are known.
void Depot::sweep() {
  if (!must_sweep_ || std::ranges::any_of(listed_, [](const auto& one) { return !one.second.content; }) ||
      std::ranges::any_of(work_, [](const auto& one) { return !one.second.content; }))
    return;
  must_sweep_ = false;
  Sweep request;
  const auto keep = [&](const Key& key, const model::ImageContent& content) {
    for (const auto& blob : content.blobs()) request.kept.emplace(key.ns, blob.digest);
  };
  for (const auto& [key, listed] : listed_)
    if (!listed.given_up) keep(key, *listed.content);
  exports_.add_blobs(request.kept);
  for (const auto& [key, work] : work_) keep(key, *work.content);
  for (const auto& [ticket, held] : held_) keep(held.first, held.second);
  std::erase_if(reserved_, [&](const auto& one) { return one.second <= now_.at; });
  for (const auto& [blob, until] : reserved_) request.kept.insert(blob);
  sweeping_ = outbox_.call(std::move(request));
}

}  // namespace core::client::depot

// SPDX-License-Identifier: MPL-2.0
#include "core/watch/disk_cause.h"

#include <algorithm>
#include <format>
#include <utility>

#include "core/base/text/size.h"

namespace core::watch {
namespace {

using model::DiskConsumer;

// Two readings of one disk differ by what was written between them.
constexpr std::uint64_t kSameDiskSlack = 64 << 20;
constexpr Duration kSecondSurveyAfter = 8s, kSurveysApart = 1min;
constexpr std::int64_t kSurveyRestFactor = 20;  // times the duration of the last one
// Pulls, builds and copies fill a disk for a while, and are no consumers.
constexpr Duration kUnexplainedLoss = 16min;
constexpr Duration kForecastsApart = 10min;
constexpr Duration kResumedChecksApart = 1min;
// Less growth between two surveys is noise.
constexpr std::uint64_t kGrowthNoticed = 256 << 10;
// A consumer that does not grow is named if it has a fifth of the used space.
constexpr std::uint64_t kLargeShare = 5;

const DiskSurvey::Size* size_in(const DiskSurvey& survey, const DiskConsumer& consumer) {
  const auto found = std::ranges::find(survey.sizes, consumer, &DiskSurvey::Size::consumer);
  return found == survey.sizes.end() ? nullptr : &*found;
}

// Null unless it explains half of what the disk has lost.
const DiskSurvey::Size* fastest_growing(const DiskSurvey& before, const DiskSurvey& after) {
  if (before.disk.free_bytes < after.disk.free_bytes + kGrowthNoticed) return nullptr;
  const DiskSurvey::Size* found = nullptr;
  auto most = (before.disk.free_bytes - after.disk.free_bytes) / 2;
  for (const auto& size : after.sizes) {
    const auto* earlier = size_in(before, size.consumer);
    if (earlier == nullptr || !earlier->complete || size.bytes < earlier->bytes + most) continue;
    most = size.bytes - earlier->bytes;
    found = &size;
  }
  return found;
}

std::string consumer_clause(const DiskSurvey::Size& size, bool grows) {
  const auto& name = size.consumer.name;
  const auto amount = (size.complete ? "" : "more than ") + format_size(size.bytes);
  const auto verb = grows ? "has grown to" : "holds";
  switch (size.consumer.kind) {
    case DiskConsumer::Kind::volume:
      return std::format("volume {} {} {}", name, verb, amount);
    case DiskConsumer::Kind::container:
      return std::format("a container of allocation {} {} {} outside its volumes", name.substr(0, 8), verb,
                         amount);
    case DiskConsumer::Kind::allocation:
      return std::format("the directory of allocation {} {} {}", name.substr(0, 8), verb, amount);
    case DiskConsumer::Kind::finished:
      return "allocations that have ended hold " + amount;
  }
  UNREACHABLE();
}

}  // namespace

bool is_same_disk(const DiskSpace& a, const DiskSpace& b) {
  return a.bytes == b.bytes &&
         std::max(a.free_bytes, b.free_bytes) - std::min(a.free_bytes, b.free_bytes) <= kSameDiskSlack;
}

void DiskCause::resume(const DiskForecast& forecast, Instant now) {
  suspect_ = Suspect{forecast.directory, now};
  suspect_->announced = Announced{forecast.bytes_per_second, forecast.full_at.at, now};
  suspect_->resumed = Resumed{now};
  if (forecast.kind)
    suspect_->named = Named{{{*forecast.kind, forecast.name, forecast.task}, forecast.bytes}, true};
}

std::optional<DiskForecast> DiskCause::forecast() const {
  if (!suspect_ || !suspect_->announced) return std::nullopt;
  DiskForecast out{
      suspect_->directory, suspect_->announced->bytes_per_second, {suspect_->announced->full_at}};
  if (const auto& named = suspect_->named; named && named->grows) {
    out.kind = named->size.consumer.kind;
    out.name = named->size.consumer.name;
    out.task = named->size.consumer.task;
    out.bytes = named->size.bytes;
  }
  return out;
}

std::optional<std::string> DiskCause::on_disks(const std::vector<DiskSpace>& disks,
                                               const model::Condition* shortage, Instant now, WallTime wall) {
  auto earlier = std::exchange(trends_, {});
  for (const auto& disk : disks) {
    if (auto known = earlier.extract(disk.directory)) trends_.insert(std::move(known));
    trends_[disk.directory].add(disk.free_bytes, now);
  }
  shortage_ = shortage != nullptr ? std::optional(*shortage) : std::nullopt;
  choose_suspect(disks, now);
  if (suspect_ && suspect_->resumed) follow_resumed(disks, now);
  if (suspect_) follow_forecast(now, wall);
  if (suspect_ && !shortage_ && !suspect_->filling.active()) suspect_.reset();
  if (!suspect_ || surveying_since_ || now < suspect_->survey_at) return std::nullopt;
  surveying_since_ = now;
  return suspect_->directory;
}

void DiskCause::choose_suspect(const std::vector<DiskSpace>& disks, Instant now) {
  const auto disk_of = [&](const std::string& directory) {
    const auto found = std::ranges::find(disks, directory, &DiskSpace::directory);
    return found == disks.end() || found->unwritable ? nullptr : &*found;
  };
  const auto* present = suspect_ ? disk_of(suspect_->directory) : nullptr;
  const auto* chosen = shortage_ ? disk_of(shortage_->subject) : present;
  if (!shortage_ && chosen == nullptr) {
    const auto fills = std::ranges::find_if(
        disks, [&](const DiskSpace& disk) { return trends_.at(disk.directory).forecast(false).has_value(); });
    if (fills != disks.end()) chosen = &*fills;
  }
  if (chosen == nullptr)
    suspect_.reset();
  else if (present == nullptr || !is_same_disk(*present, *chosen))
    suspect_ = Suspect{chosen->directory, now};
}

// A quarter of the announced loss is enough, since writers pause.
void DiskCause::follow_resumed(const std::vector<DiskSpace>& disks, Instant now) {
  auto& resumed = suspect_->resumed;
  if (resumed->free_bytes && now - resumed->at < kResumedChecksApart) return;
  const auto free_bytes = std::ranges::find(disks, suspect_->directory, &DiskSpace::directory)->free_bytes;
  const auto expected =
      suspect_->announced->bytes_per_second * static_cast<std::uint64_t>(kResumedChecksApart / 1s);
  if (resumed->free_bytes && free_bytes + expected / 4 >= *resumed->free_bytes)
    resumed.reset();
  else
    resumed = Resumed{now, free_bytes};
}

void DiskCause::follow_forecast(Instant now, WallTime wall) {
  auto& suspect = *suspect_;
  const auto forecast = trends_.at(suspect.directory).forecast(suspect.filling.active());
  if (forecast) suspect.resumed.reset();
  suspect.filling.observe(forecast || suspect.resumed, now);
  if (!suspect.filling.active()) suspect.announced.reset();
  if (!forecast) return;
  const auto& told = suspect.announced;
  const auto full_at = wall + forecast->left;
  // The first text should name the consumer, so it waits for the longer pause that follows the second survey.
  const bool unexplained =
      forecast->observed >= kUnexplainedLoss && suspect.survey_at - now > kSecondSurveyAfter;
  const bool due = told ? now - told->at >= kForecastsApart &&
                              std::chrono::abs(full_at - told->full_at) > forecast->left / 2
                        : (suspect.named && suspect.named->grows) || unexplained;
  if (due) suspect.announced = Announced{forecast->bytes_per_second, full_at, now};
}

void DiskCause::on_survey(DiskSurvey survey, Instant now) {
  ASSERT(surveying_since_);
  const auto took = now - *std::exchange(surveying_since_, std::nullopt);
  if (!suspect_ || suspect_->directory != survey.disk.directory) return;
  auto& last = suspect_->last;
  suspect_->survey_at = now + (last ? std::max(kSurveysApart, kSurveyRestFactor * took) : kSecondSurveyAfter);
  if (last) name_consumer(*last, survey);
  last = std::move(survey);
}

void DiskCause::name_consumer(const DiskSurvey& before, const DiskSurvey& after) {
  auto& named = suspect_->named;
  const auto* again = named ? size_in(after, named->size.consumer) : nullptr;
  if (again == nullptr || (again->complete && again->bytes < named->size.bytes / 2)) named.reset();
  // Every database grows a little. That is no cause while the disk is not expected to fill.
  if (const auto* growing = suspect_->filling.active() ? fastest_growing(before, after) : nullptr) {
    if (!named || !named->grows || named->size.consumer != growing->consumer) named = Named{*growing, true};
    return;
  }
  if (named || !shortage_ || after.sizes.empty()) return;
  const auto& largest = *std::ranges::max_element(after.sizes, {}, &DiskSurvey::Size::bytes);
  if (largest.bytes > (after.disk.bytes - after.disk.free_bytes) / kLargeShare) named = Named{largest};
}

std::optional<model::Condition> DiskCause::condition() const {
  if (!suspect_ || (!shortage_ && !suspect_->announced)) return shortage_;
  auto out = shortage_.value_or(
      model::Condition{.kind = model::ConditionKind::disk_full, .subject = suspect_->directory});
  // The directory only stands for its disk, and may be that of another volume.
  const auto disk = suspect_->named ? "its disk" : "the disk of " + out.subject;
  if (const auto& told = suspect_->announced)
    out.detail += std::format(
        "{} loses {}/s, and will be full at about {}", shortage_ ? "; it" : disk,
        format_size(told->bytes_per_second),
        format_rfc3339(WallTime{} + std::chrono::round<std::chrono::minutes>(told->full_at - WallTime{})));
  if (const auto& named = suspect_->named)
    out.detail = consumer_clause(named->size, named->grows) + "; " + out.detail;
  return out;
}

model::DiskReport DiskCause::report() const {
  if (!suspect_ || (!shortage_ && !suspect_->announced)) return {};
  return {!shortage_, suspect_->named ? std::optional(suspect_->named->size.consumer) : std::nullopt};
}

}  // namespace core::watch

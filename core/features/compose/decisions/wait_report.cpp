// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/wait_report.h"

#include <algorithm>
#include <format>

#include "core/base/text/join.h"

namespace core::compose {
namespace {

// A service without a healthcheck is healthy after three seconds, which is not worth a line.
constexpr Duration kSilenceAtFirst = 4s;
constexpr Duration kReviewInterval = 1s, kLineInterval = 4s, kReminderInterval = 1min;

std::string wait_sentence(const std::vector<std::string>& services, const Wait& wait) {
  const auto who = services.front().empty() ? "Waiting"
                                            : std::format("{} {}", join(services, ", "),
                                                          services.size() > 1 ? "each wait" : "waits");
  const auto detail = wait.detail.substr(0, wait.detail.find('\n'));
  return std::format("{} for {}{}{}", who, wait.subject, detail.empty() ? "" : ": ", detail);
}

bool is_stalled(const Wait& wait) {
  return wait.kind == Wait::Kind::stalled || wait.kind == Wait::Kind::unplaced;
}

// Services that wait for the same thing share a line.
std::vector<std::string> wait_sentences(std::vector<Wait> waits) {
  std::vector<std::string> out;
  while (!waits.empty()) {
    const auto first = waits.front();
    const auto is_alike = [&](const Wait& wait) {
      return wait.subject == first.subject && wait.detail == first.detail;
    };
    std::vector<std::string> services;
    for (const auto& wait : waits)
      if (is_alike(wait)) services.push_back(wait.service);
    std::erase_if(waits, is_alike);
    out.push_back(wait_sentence(services, first));
  }
  return out;
}

}  // namespace

// The clock may have been set back.
bool WaitReport::is_due(WallTime now) const {
  return now < std::max(began_, reviewed_) ||
         (now - began_ >= kSilenceAtFirst && now - reviewed_ >= kReviewInterval);
}

std::vector<std::string> WaitReport::news(const std::vector<Wait>& waits, WallTime now) {
  std::vector<Wait> due;
  for (const auto& wait : waits) {
    const auto said = said_.find({wait.service, wait.subject});
    if (now < quiet_until_[wait.service] || (said != said_.end() && now - said->second < kReminderInterval))
      continue;
    said_[{wait.service, wait.subject}] = now;
    quiet_until_[wait.service] = now + kLineInterval;
    due.push_back(wait);
  }
  return wait_sentences(std::move(due));
}

WaitReport::Remarks WaitReport::review(const std::vector<Wait>& waits, WallTime now) {
  if (now < std::max(began_, reviewed_)) *this = WaitReport(now);
  reviewed_ = now;
  Remarks out{news(waits, now)};
  std::map<std::string, Duration> stalled;
  if (std::ranges::count(waits, Wait::Kind::progressing, &Wait::kind) == 0)
    for (const auto& wait : waits)
      if (is_stalled(wait)) stalled[wait.service] = wait.patience;
  if (std::exchange(stalled_, stalled) != stalled) stalled_since_ = now;
  if (stalled.empty() ||
      std::ranges::any_of(stalled, [&](const auto& one) { return now - stalled_since_ < one.second; }))
    return out;

  auto lines = wait_sentences(waits);
  out.lines.clear();
  out.unplaced = std::ranges::count(waits, Wait::Kind::stalled, &Wait::kind) == 0;
  for (const auto& wait : waits)
    if (!wait.remedy.empty() && std::ranges::count(lines, wait.remedy) == 0) lines.push_back(wait.remedy);
  out.ending = std::format("Nothing is under way that would end this wait:\n  {}", join(lines, "\n  "));
  return out;
}

}  // namespace core::compose

// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/reaction.h"

#include <algorithm>

namespace core::client::hooks {

bool restarts_in_turn(const model::Task& task) {
  return std::any_of(task.templates.begin(), task.templates.end(),
                     [](const auto& file) { return file.change_mode == model::ChangeMode::rolling; });
}

void Reactions::changed(const std::vector<const model::Template*>& files, Instant now) {
  Duration splay{};
  bool matters = false;
  for (const auto* file : files) {
    if (file->change_mode == model::ChangeMode::noop) continue;
    matters = true;
    splay = std::max(splay, file->splay);
    if (file->change_mode == model::ChangeMode::restart)
      next_.restart = true;
    else if (file->change_mode == model::ChangeMode::rolling)
      next_.restart_in_turn = true;
    else if (file->change_mode == model::ChangeMode::signal)
      next_.signals.insert(file->change_signal);
    else if (file->change_script &&
             std::count(next_.scripts.begin(), next_.scripts.end(), *file->change_script) == 0)
      next_.scripts.push_back(*file->change_script);
  }
  if (!matters || at_) return;
  at_ = now + rng_.jitter(splay);
}

std::optional<Reaction> Reactions::take(Instant now) {
  if (!at_ || now < *at_) return std::nullopt;
  at_.reset();
  auto out = std::exchange(next_, {});
  if (out.restart) return Reaction{.restart = true, .signals = {}, .scripts = {}};
  return out;
}

void Debounce::changed(Instant now) {
  if (!first_) first_ = now;
  last_ = now;
}

std::optional<Instant> Debounce::next_deadline() const {
  if (!first_) return std::nullopt;
  return std::min(last_ + min_, *first_ + std::max(max_, min_));
}

}  // namespace core::client::hooks

// SPDX-License-Identifier: MPL-2.0
// A change of the proxies' settings is tried on one node first. If it fails there, the settings and the job
// are reverted.
#pragma once

#include "core/features/ingress/records.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Adds the record that is needed for a revert to the event that stores `next`.
void begin_settings_trial(const ingress::Settings& next, const Setting& s, model::RecordsChanged& event);
// Null if none is under way.
const ingress::SettingsTrial* running_settings_trial(const model::StateView& view);
// The events that end the trial. Empty while its outcome is not known.
std::vector<model::Event> judge_settings_trial(const ingress::SettingsTrial& trial, Setting& s);
// The job that the proxies should have. After a failed trial, this is the stored job from before the trial,
// which an earlier release may have generated or an operator may have changed.
model::Job wanted_proxy_job(const model::StateView& view);

}  // namespace core::server

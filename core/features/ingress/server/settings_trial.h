// SPDX-License-Identifier: MPL-2.0
// A change of the proxies is tried on one node. If it fails there, the settings and the job go back.
#pragma once

#include "core/features/ingress/records.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Adds to the event that stores `next` what is needed to take it back.
void begin_settings_trial(const ingress::Settings& next, const Setting& s, model::RecordsChanged& event);
// Null if none is under way.
const ingress::SettingsTrial* running_settings_trial(const model::StateView& view);
// The events that end it; none while its outcome is open.
std::vector<model::Event> judge_settings_trial(const ingress::SettingsTrial& trial, Setting& s);
// After a failed trial the one from before it, which an earlier release or an operator may have made.
model::Job wanted_proxy_job(const model::StateView& view);

}  // namespace core::server

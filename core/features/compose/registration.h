// SPDX-License-Identifier: MPL-2.0
// What the leader adds to a project's job when it is planned or registered.
#pragma once

#include "core/model/view.h"

namespace core::compose {

// Keeps what the stored version has and the job's sender does not know, and brings the job's notes up to
// date. Notes alone never make a new version.
void complete_project(model::Job& job, const model::StateView& view);

}  // namespace core::compose

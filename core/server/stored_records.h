// SPDX-License-Identifier: MPL-2.0
// The struct that each kind of record holds.
#pragma once

#include "core/model/record.h"

namespace core::server {

// The record as the state keeps it: with its contents decoded, so that no reader parses them again.
model::RecordPtr stored_record(model::Record record);

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
// The handlers of this folder that have no header of their own, for routes.cpp.
#pragma once

#include "agent/http/api.h"

namespace agent::http {

// host_volumes.cpp
void read_host_volume(const Call& call);
void create_host_volume(const Call& call);
void register_host_volume(const Call& call);
core::Status delete_host_volume(const Call& call);
void list_volume_claims(const Call& call);
void delete_volume_claim(const Call& call);
// trash.cpp
void list_volume_copies(const Call& call);
void list_trash(const Call& call);
void erase_trash_entry(const Call& call);
core::Status undelete_volume(const Call& call);
core::Status adopt_volume_copy(const Call& call);
void fail_over_host_volume(const Call& call);
// volume_moves.cpp
core::Status move_host_volume(const Call& call);
void cancel_volume_move(const Call& call);
void read_volume_move(const Call& call);
void list_volume_moves(const Call& call);
core::Status drain_with_volumes(const Call& call);

}  // namespace agent::http

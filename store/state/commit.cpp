// SPDX-License-Identifier: MPL-2.0
#include "store/state/commit.h"

#include "store/state/tables/rows.h"
#include "store/write_ahead.h"

namespace store::state {

void Commit::write() {
  if (!writes_) return;
  outcome_ = carry_out();
  if (!outcome_->ok()) return;
  with_older_versions_ = std::move(writes_->with_older_versions);
  writes_.reset();
  log_bytes_ = store::log_bytes(db_);
  if (log_bytes_ < kLargeLogBytes) return;
  // If this fails, the next commit tries again and reports it.
  if (empty_log(db_).ok()) log_bytes_ = store::log_bytes(db_);
}

Status Commit::check_log() {
  if (store::log_bytes(db_) < kLogBytesMax) return core::ok_status();
  TRY(empty_log(db_));
  if (store::log_bytes(db_) < kLogBytesMax) return core::ok_status();
  return core::Error{core::Errc::busy,
                     "cannot truncate the write-ahead log: another program keeps a read transaction open"};
}

Status Commit::carry_out() {
  TRY(check_log());
  TRY(auto transaction, Transaction::begin(db_, Transaction::Kind::write));
  TRY(write_rows(db_, *writes_));
  return transaction.commit();
}

}  // namespace store::state

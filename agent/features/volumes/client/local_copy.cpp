// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/local_copy.h"

#include "net/secure/keys.h"

namespace agent::client {

LocalCopy::LocalCopy(paths::Place from, paths::Place to)
    : from_(std::move(from)),
      secret_(net::secure::random_uuid()),
      sender_(secret_),
      receiver_({std::move(to)}, secret_) {}

core::Status LocalCopy::begin(bool last) {
  last_ = last;
  wanted_ = {{}, copy::Position{}};
  return receiver_.begin();
}

core::Result<core::Bytes> LocalCopy::ask(copy::Request request) {
  request.last = last_;
  return sender_.answer(request, {copy::Tree{from_}});
}

core::Result<bool> LocalCopy::advance() {
  if (!wanted_.reads.empty()) {
    TRY(const auto data, ask({.kind = copy::Request::Kind::read, .ranges = wanted_.reads.front()}));
    TRY(receiver_.write(wanted_.reads.front(), data));
    wanted_.reads.erase(wanted_.reads.begin());
  } else if (wanted_.next) {
    TRY(const auto batch, ask({.kind = copy::Request::Kind::scan, .at = *wanted_.next}));
    TRY(wanted_, receiver_.take(batch));
  } else {
    TRY(receiver_.finish(last_));
    return true;
  }
  return false;
}

}  // namespace agent::client

// SPDX-License-Identifier: MPL-2.0
#include "agent/client/copy/copy_source.h"

namespace agent::client::copy {

void CopySource::serve(const std::string& id, const std::string& token, core::ByteView body, const Find& find,
                       net::uv::Done<core::Bytes> done) {
  auto request = decode_request(body);
  if (!request.ok()) return done(core::invalid(request.error().detail));
  const auto offer = find(request->last);
  if (!offer.ok()) return done(offer.error());
  if (request->kind == Request::Kind::end) forget(id);
  if (request->kind == Request::Kind::end || request->kind == Request::Kind::probe)
    return done(core::Bytes(id));
  auto& sender = senders_[id];
  if (!sender) sender = std::make_shared<TreeSender>(token);
  if (!worker_) worker_.emplace(loop_, net::uv::Worker::Options{.name = "copy-source"});
  worker_->submit_or_refuse(
      [sender, request = *request, offer = *offer]() -> core::Result<core::Bytes> {
        return sender->answer(request, offer.trees);
      },
      // The tree may have been deleted meanwhile, and a part of it must not pass for the whole.
      lifetime_.guard(
          [find, last = request->last, done = std::move(done)](core::Result<core::Bytes> answer) mutable {
            const auto still = find(last);
            still.ok() ? done(std::move(answer)) : done(still.error());
          }));
}

}  // namespace agent::client::copy

// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/query.h"

namespace core::server {

WatchKey watch_key(const Query& query) {
  const auto& question = about(query.ask);
  switch (question.about) {
    case Question::About::all:
      return {question.topic, ""};
    case Question::About::id:
      return {question.topic, query.id};
    case Question::About::job:
      return {question.topic, watch_id({query.ns, JobId{query.id}})};
  }
  UNREACHABLE();
}

}  // namespace core::server

// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

void write_room(json::Writer& w, const char* name, const model::Amount& amount) {
  w.key(name);
  w.begin_object();
  w.key("CPU");
  w.int64(amount.cpu);
  w.key("MemoryMB");
  w.int64(amount.memory_mb);
  w.key("DiskMB");
  w.int64(amount.disk_mb);
  w.end_object();
}

void write_node_use(json::Writer& w, const model::Node& node, const model::Amount& used) {
  const auto member = [&w](const char* name, const auto& value) {
    w.key(name);
    encode(w, value);
  };
  w.begin_object();
  member("ID", node.id);
  member("Name", node.name);
  member("Datacenter", node.datacenter);
  member("Status", node.status);
  member("Drain", node.drain.has_value());
  member("SchedulingEligibility", node.eligibility);
  write_room(w, "Capacity", model::capacity(node));
  write_room(w, "Allocated", used);
  w.end_object();
}

}  // namespace

Result<QueryAnswer> view_answer(const model::StateView& view, const ListNodeUsage&, const Query&) {
  json::Writer w;
  w.begin_array();
  view.each_node([&](const model::NodePtr& node) { write_node_use(w, *node, view.used_on(node->id)); });
  w.end_array();
  QueryAnswer answer;
  answer.json = std::make_shared<const std::string>(w.take());
  answer.index = view.index();
  return answer;
}

}  // namespace core::server
